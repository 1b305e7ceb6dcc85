import Conditions
import Engine
import Sessions

/// A setting under which a goal cannot be reached, whatever happens.
package struct ImpossibleUnder: Equatable, Sendable {
  /// The command that changes the setting. It is always a `set` command.
  package var command: Command
  /// The command as the lesson writes it, with one blank between two words.
  package var text: String
  package var line: Int
}

/// A script of faults that reaches a goal although the lesson calls the goal impossible.
package struct Counterexample: Equatable, Sendable {
  /// The seed of the fault plan from which the script was made.
  package let seed: UInt64
  /// The timed commands. Unnecessary ones have been removed.
  package let lines: [String]
}

extension LessonReader {
  static let impossibleKey = "impossible under"

  /// Parses the rest of a line such as `impossible under: set rule majority`.
  mutating func impossible(_ text: String, at place: SourceLocation) -> ImpossibleUnder? {
    setting(text, at: place, after: Self.impossibleKey).map {
      ImpossibleUnder(command: $0, text: Self.words(text), line: place.line)
    }
  }

  static func words(_ text: String) -> String { text.words.map(\.text).joined(separator: " ") }

  /// Reports an impossible goal that reads other runs, because random fault scripts do not create those runs.
  mutating func checkImpossible(_ goal: Goal) {
    guard let mark = goal.impossible.first,
      let part = goal.parts.first(where: \.condition.asksRuns)
    else { return }
    let run = part.condition.runs.first.map { "the run \($0)" } ?? "the bookmarked runs"
    report(mark.line, 1, "this goal queries \(run), which random faults can't affect")
  }
}

/// Tests goals that the lesson calls impossible with random faults and operations.
extension ProofWalk {
  mutating func proveImpossible(_ goal: Goal, _ mark: ImpossibleUnder, _ subject: String) {
    let rule = CommandText(roster: lesson.scenario.roster).print(mark.command)
    var search = GoalSearch(goal, under: mark.command, in: lesson)
    for seed in seeds {
      guard let found = search.counterexample(seed) else { continue }
      let sentence =
        "is marked as impossible under \(rule), but the faults of seed \(seed) reach it at "
        + "\((found.at - .zero).text)"
      let script = ScriptText.print(
        Script(commands: found.commands), text: CommandText(roster: lesson.scenario.roster))
      return find(
        mark.line, subject, nil, false, sentence, counterexample: Counterexample(seed: seed, lines: script))
    }
    let count = "\(search.played) of \(seeds.count)"
    if search.isSpent {
      return find(
        mark.line, subject, nil, false, "only \(count) random fault scripts could be played: too many events")
    }
    find(mark.line, subject, nil, true, "is not reached under \(rule) by \(count) random fault scripts")
  }
}

/// Searches for runs that reach a goal. It plays the lesson's scenario with the fault plan of one seed after
/// the other, for a goal that is impossible under a setting with that setting.
///
/// A plan has client operations, and only faults that the system claims to survive. The search assumes that
/// the learner has used all view commands and answered all questions correctly.
struct GoalSearch {
  private let goal: Goal
  private let scenario: Scenario
  /// The names of the commands that the learner may use; nil for all.
  private let allowed: [String]?
  private let evidence: LearnerState
  private let end: Instant
  /// The number of plans that were played to their end.
  private(set) var played = 0
  private var eventsLeft: Int
  var isSpent: Bool { eventsLeft <= 0 }

  init(
    _ goal: Goal, under rule: Command? = nil, allowed: [String]? = nil, in lesson: Lesson,
    mostEvents: Int = LessonLimits.scriptEvents
  ) {
    self.goal = goal
    self.allowed = allowed
    eventsLeft = mostEvents
    let scenario = lesson.scenario(of: goal)
    self.scenario = rule.map(scenario.beginning) ?? scenario
    var evidence = LearnerState(verbs: Verbs.noted.filter { !Verbs.world.contains($0) })
    evidence.answers = lesson.questions.compactMap { question in
      question.options.firstIndex(where: \.isRight).map { (id: question.id, value: .int($0 + 1)) }
    }
    evidence.goals = lesson.steps.flatMap(\.blocks).compactMap { block in
      if case .goal(let other) = block.content, other.id != goal.id { other.id } else { nil }
    }
    self.evidence = evidence
    // The faults last at least as long as the solution, and then the system has time to settle.
    let solution = goal.id.flatMap { lesson.solution(of: $0)?.script.commands.last?.position.instant }
    let faults = max((solution ?? .zero) - .zero, .seconds(10))
    end = .zero + scenario.system.schema.guarantees.settling + faults * 4 / 3 + scenario.roster.grace * 2
  }

  /// Returns the needed commands with which the plan of a seed reaches the goal, and the time. Returns nil if
  /// the plan does not reach it, or if the limit of events is used up.
  mutating func counterexample(_ seed: UInt64) -> (commands: [Timed<Command>], at: Instant)? {
    guard var found = way(seed) else { return nil }
    if let at = shorten(&found.commands) { found.at = at }
    return found
  }

  /// The same with all commands of the plan up to that time.
  mutating func way(_ seed: UInt64) -> (commands: [Timed<Command>], at: Instant)? {
    guard !isSpent,
      let plan = try? FaultPlan(
        seed: seed, schema: scenario.system.schema, roster: scenario.roster, until: end)
    else { return nil }
    let settings = scenario.script.prefix { $0.position == .start }.map(\.content)
    let planned = PlannedRun(plan, of: scenario.system, setup: scenario.setup, settings: settings)
    eventsLeft -= planned.world.eventCount
    var commands = planned.commands.filter { allowed?.contains($0.content.name) ?? true }
    let reached = play(commands)
    if !isSpent { played += 1 }
    guard let reached else { return nil }
    commands.removeAll { $0.position.instant > reached }
    return (commands, reached)
  }

  /// Returns the first time at which all parts of the goal hold together if the learner gives these commands.
  private mutating func play(_ commands: [Timed<Command>]) -> Instant? {
    guard !isSpent else { return nil }
    let starting = scenario.script.count { $0.position == .start }
    let observer = GoalObserver(goal, evidence: evidence, passing: starting)
    var playback = Playback(scenario, observer: observer)
    let isWhole = playback.run(commands, to: Position(end), mostEvents: eventsLeft)
    eventsLeft -= playback.world.eventCount
    if !isWhole { eventsLeft = 0 }
    return (playback.observer as? GoalObserver)?.reachedAt
  }

  /// Removes commands that are not needed to reach the goal, first in large groups and then one by one.
  @discardableResult
  mutating func shorten(_ commands: inout [Timed<Command>]) -> Instant? {
    var at: Instant?
    var size = commands.count / 2
    while size > 0 {
      var index = 0
      while index < commands.count {
        var fewer = commands
        fewer.removeSubrange(index..<min(index + size, fewer.count))
        if let instant = play(fewer) { (commands, at) = (fewer, instant) } else { index += size }
      }
      size /= 2
    }
    return at
  }
}

/// Finds the first time at which all parts of a goal hold together.
struct GoalObserver: Observer {
  private var parts: [Evaluator]
  private var evidence: LearnerState
  private(set) var reachedAt: Instant?
  private var traceCount = 0
  /// The number of commands at the scenario's start that are still to come. The learner did not give them.
  private var passing: Int

  init(_ goal: Goal, evidence: LearnerState, passing: Int) {
    // Traced conditions are cheap to read, so they come first. If one fails, the others are not evaluated.
    let conditions = goal.parts.map(\.condition)
    parts = (conditions.filter(\.needsTrace) + conditions.filter { !$0.needsTrace }).map { Evaluator($0) }
    self.evidence = evidence
    self.passing = passing
  }

  mutating func observe(_ world: any World) {
    guard reachedAt == nil else { return }
    for index in traceCount..<world.traceCount where world.traceKind(index) == .command {
      if passing > 0 {
        passing -= 1
        continue
      }
      if let verb = world.traceLine(index).command?.name, !evidence.verbs.contains(verb) {
        evidence.verbs.append(verb)
      }
    }
    traceCount = world.traceCount
    parts.observe(world, evidence: evidence)
    if parts.allSatisfy({ $0.holds(in: world, evidence: evidence) }) { reachedAt = world.now }
  }
}
