import Conditions
import Documents
import Engine
import Sessions

/// An `impossible under:` line, which asserts that no sequence of faults can reach a goal under a particular
/// setting.
package struct ImpossibilityAssertion: Equatable, Sendable {
  /// The `set` command that applies the setting.
  package var command: Command
  /// The command as written in the lesson, with its whitespace normalized.
  package var text: String
  package var line: Int
}

extension LessonReader {
  static let impossibleKey = "impossible under"

  /// Parses the rest of a line such as `impossible under: set rule majority`.
  mutating func impossibilityAssertion(_ text: String, at location: SourceLocation) -> ImpossibilityAssertion?
  {
    setting(text, at: location, after: Self.impossibleKey).map {
      ImpossibilityAssertion(command: $0, text: Self.normalizingWhitespace(text), line: location.line)
    }
  }

  static func normalizingWhitespace(_ text: String) -> String {
    text.words.map(\.text).joined(separator: " ")
  }

  /// Reports an error if a goal that's marked impossible queries other runs, since random faults in the
  /// current run can't affect them.
  mutating func checkImpossibilityAssertions(of goal: Goal) {
    guard let assertion = goal.impossibleUnder.first,
      let run = goal.parts.flatMap(\.condition.runs).first
    else { return }
    report(assertion.line, 1, "this goal queries the run \(run), which random faults can't affect")
  }
}

extension Prover {
  /// Tries to refute the assertion that a goal is impossible, using random faults and client operations.
  mutating func proveImpossible(_ goal: Goal, assertion: ImpossibilityAssertion, subject: String) {
    let printer = CommandText(roster: lesson.scenario(of: goal).roster)
    let setting = printer.print(assertion.command)
    var search = GoalSearch(goal, under: assertion.command, in: lesson)
    for seed in seeds {
      guard let solution = search.counterexample(seed: seed) else { continue }
      let message =
        "is marked as impossible under \(setting), but the faults of seed \(seed) reach it at "
        + "\((solution.reachedAt - .zero).text)"
      let lines = ScriptText.print(Script(commands: solution.commands), commandText: printer)
      addFinding(
        line: assertion.line, subject: subject, label: nil, holds: false, message,
        counterexample: UnexpectedWin(seed: seed, lines: lines))
      return
    }
    let count = "\(search.playedCount) of \(seeds.count)"
    if search.isExhausted {
      fail(
        subject, line: assertion.line, "only \(count) random fault scripts could be played: too many events")
    } else {
      pass(subject, line: assertion.line, "is not reached under \(setting) by \(count) random fault scripts")
    }
  }
}

/// Searches for runs that reach a goal by playing the lesson's scenario against one random fault plan per
/// seed, with one setting changed.
///
/// Plans consist of client operations and the faults that the system is designed to survive. The search
/// assumes that the learner has used every view command and answered every question correctly.
struct GoalSearch {
  private let goal: Goal
  private let scenario: Scenario
  private let learnerState: LearnerState
  /// The time at which the learner takes over.
  private let start: Instant
  /// The time at which each random run ends.
  private let end: Instant
  /// The number of plans that were played to completion.
  private(set) var playedCount = 0
  private var eventsLeft = LessonLimits.maxFaultScriptEvents
  var isExhausted: Bool { eventsLeft <= 0 }

  init(_ goal: Goal, under setting: Command, in lesson: Lesson) {
    self.goal = goal
    start = lesson.activity(of: goal)?.start ?? .zero
    let scenario = lesson.scenario(of: goal)
    self.scenario = scenario.starting(with: setting)
    var state = LearnerState(commandNames: CommandNames.tracked.filter { !CommandNames.world.contains($0) })
    state.goals = lesson.steps.flatMap(\.blocks).compactMap { block in
      if case .goal(let other) = block.content, other.id != goal.id { other.id } else { nil }
    }
    learnerState = state
    // Inject faults for at least as long as the author's solution takes, then give the system time to settle.
    let solutionEnd = lesson.solution(of: goal.id)?.script.commands.last?.position.instant
    let faultDuration = max((solutionEnd ?? .zero) - .zero, .seconds(10))
    let settlingTime = scenario.system.schema.guarantees.recoveryTime + scenario.roster.maxOperationTime * 2
    end = .zero + faultDuration * 4 / 3 + settlingTime
  }

  /// Like `solution(seed:)`, but removes the commands that aren't needed.
  mutating func counterexample(seed: UInt64) -> (commands: [Timed<Command>], reachedAt: Instant)? {
    guard var result = solution(seed: seed) else { return nil }
    if let reachedAt = shrink(&result.commands) { result.reachedAt = reachedAt }
    return result
  }

  /// Plays the fault plan for a seed, and returns its commands up to the moment the goal is reached. Returns
  /// nil if the goal is never reached, or if the event budget runs out.
  private mutating func solution(seed: UInt64) -> (commands: [Timed<Command>], reachedAt: Instant)? {
    guard !isExhausted,
      let plan = try? FaultPlan(
        seed: seed, schema: scenario.system.schema, roster: scenario.roster, until: end)
    else { return nil }
    let settings = scenario.script.prefix { $0.position == .start }.map(\.content)
    let plannedRun = FaultPlanRun(plan, of: scenario.system, setup: scenario.setup, settings: settings)
    eventsLeft -= plannedRun.world.eventCount
    var commands = plannedRun.commands.filter { $0.position.instant >= start }
    let reachedAt = play(commands)
    if !isExhausted || reachedAt != nil { playedCount += 1 }
    guard let reachedAt else { return nil }
    commands.removeAll { $0.position.instant > reachedAt }
    return (commands, reachedAt)
  }

  /// Plays the commands and returns the time at which they reach the goal, if they do.
  private mutating func play(_ commands: [Timed<Command>]) -> Instant? {
    guard !isExhausted else { return nil }
    let setupCommandCount = scenario.script.count { $0.position == .start }
    let observer = GoalObserver(goal, learnerState: learnerState, setupCommandCount: setupCommandCount)
    var driver = WorldDriver(scenario, observer: observer)
    let didFinish = driver.run(commands, to: Position(end), maxEvents: eventsLeft)
    eventsLeft -= driver.world.eventCount
    if !didFinish { eventsLeft = 0 }
    return (driver.observer as? GoalObserver)?.reachedAt
  }

  /// Removes commands that aren't needed to reach the goal, first in large chunks and then one at a time.
  ///
  /// - Returns: The time at which the remaining commands reach the goal, or nil if none could be removed.
  private mutating func shrink(_ commands: inout [Timed<Command>]) -> Instant? {
    var reachedAt: Instant?
    // The list is reversed so that the earliest commands are the first to go.
    DeltaDebugging.removeChunks(from: Array(commands.reversed())) { reversed in
      let candidate = Array(reversed.reversed())
      guard let instant = play(candidate) else { return false }
      commands = candidate
      reachedAt = instant
      return true
    }
    return reachedAt
  }
}

/// Finds the first time at which all parts of a goal hold simultaneously.
struct GoalObserver: Observer {
  private var parts: [Evaluator]
  private var setbacks: SetbackDetector
  private var learnerState: LearnerState
  private(set) var reachedAt: Instant?
  private var traceCount = 0
  /// The number of the scenario's setup commands that have yet to appear in the trace. They don't count as
  /// the learner's.
  private var setupCommandsLeft: Int

  init(_ goal: Goal, learnerState: LearnerState, setupCommandCount: Int) {
    parts = goal.checkingOrder.map { Evaluator(goal.parts[$0].condition) }
    setbacks = SetbackDetector(goal)
    self.learnerState = learnerState
    setupCommandsLeft = setupCommandCount
  }

  mutating func observe(_ world: any World) {
    guard reachedAt == nil, setbacks.setback == nil else { return }
    for index in traceCount..<world.traceCount where world.traceKind(index) == .command {
      if setupCommandsLeft > 0 {
        setupCommandsLeft -= 1
        continue
      }
      if let name = world.traceView(index).command?.name, !learnerState.commandNames.contains(name) {
        learnerState.commandNames.append(name)
      }
    }
    traceCount = world.traceCount
    parts.observe(world, learnerState: learnerState)
    setbacks.observe(world, learnerState: learnerState)
    setbacks.check(parts, in: world, learnerState: learnerState)
    guard setbacks.setback == nil else { return }
    if parts.allSatisfy({ $0.holds(in: world, learnerState: learnerState) }) { reachedAt = world.now }
  }
}
