import Conditions
import Engine
import Sessions

/// Checks a lesson's claims by simulation.
///
/// Every goal must start out unmet and be reached by its solution, answer keys must match what happens, runs
/// and contrasts must be playable, and watches must fire.
package enum Proof {
  /// The default seeds for the random fault plans that are played against goals.
  package static let seeds: Range<UInt64> = 0..<200

  /// The result of checking one of a lesson's claims.
  package struct Finding: Equatable, Sendable {
    /// The claim's line number in the lesson file.
    package let line: Int
    /// The fence that makes the claim, such as `goal g1`.
    package let subject: String
    /// The item within the fence, if any: the label of a goal part or watch, or the text of an option.
    package let label: String?
    package let holds: Bool
    /// A one-sentence description of the result.
    package let sentence: String
    /// A random script that reaches the goal, if the finding is about one.
    package var counterexample: Counterexample?

    /// The finding on one line, such as `goal g1, "label": message`.
    package var text: String {
      subject + (label.map { ", " + quotedForMessage($0) } ?? "") + ": " + sentence
    }
  }

  /// Checks all of a lesson's claims and returns the findings in line order.
  ///
  /// - Parameters:
  ///   - eventLimit: The maximum number of events across all scripted runs, replays and solutions.
  ///   - seeds: The seeds for the random fault plans that are played against goals.
  package static func of(
    _ lesson: Lesson, eventLimit: Int = LessonLimits.events, seeds: Range<UInt64> = Proof.seeds
  ) -> [Finding] {
    var prover = ProofWalk(lesson, PlayedRuns(eventLimit: eventLimit), seeds)
    prover.walk()
    let sortedFindings = prover.findings.enumerated().sorted {
      ($0.element.line, $0.offset) < ($1.element.line, $1.offset)
    }
    return sortedFindings.map(\.element)
  }
}

/// Walks through a lesson like a learner who does everything right, collecting findings along the way.
struct ProofWalk {
  /// An option's `truth:` condition, which may have to wait for a later run before it can be checked.
  private struct OpenTruth {
    let subject: String
    let option: Question.Option
    let truth: CheckedCondition
  }

  let lesson: Lesson
  let scope: ConditionScope
  let played: PlayedRuns
  let seeds: Range<UInt64>
  private(set) var findings: [Proof.Finding] = []
  private var open: [OpenTruth] = []
  /// The run that the learner would have on screen, and its final state.
  var present: (run: Run, world: any World)?
  var evidence = LearnerState()
  /// The current step's watches. Once a watch fires, `firing` describes when and in which run.
  private var watches: [(watch: Watch, line: Int, firing: String?)] = []
  var start = Start()

  /// The prover's state at the start of a step.
  struct Start {
    var present: Run?
    var runCount = 0
    var evidence = LearnerState()
  }

  init(_ lesson: Lesson, _ playedRuns: PlayedRuns, _ seeds: Range<UInt64>) {
    self.lesson = lesson
    self.played = playedRuns
    self.seeds = seeds
    scope = ConditionScope(of: lesson)
  }

  var runs: RunsSoFar { RunsSoFar(played: played, count: played.runs.count) }

  mutating func find(
    _ line: Int, _ subject: String, _ label: String? = nil, _ holds: Bool, _ message: String,
    counterexample: Counterexample? = nil
  ) {
    findings.append(
      Proof.Finding(
        line: line, subject: subject, label: label, holds: holds, sentence: message,
        counterexample: counterexample))
  }

  mutating func pass(_ subject: String, line: Int, _ message: String) {
    find(line, subject, nil, true, message)
  }

  mutating func fail(_ subject: String, line: Int, _ message: String) {
    find(line, subject, nil, false, message)
  }

  func observer(_ goal: Goal? = nil, _ state: LearnerState = LearnerState()) -> ProofObserver {
    ProofObserver(goal, watches: watches.map(\.watch), evidence: state, scope: scope)
  }

  mutating func walk() {
    for step in lesson.steps {
      guard walk(step) else { return }
    }
    for entry in open { settle(entry) }
    if let scorecard = lesson.scorecard { prove(scorecard) }
  }

  /// Checks that a learner who follows the solutions passes the lesson.
  private mutating func prove(_ scorecard: Scorecard) {
    guard let run = played.runs.last(where: { scorecard.runs.contains($0.run.name) })?.run else {
      fail("scorecard", line: scorecard.line, "no solution plays any of its runs")
      return
    }
    let isPassed = scorecard.grade(run).isPassed
    find(scorecard.line, "scorecard", nil, isPassed, "the run \(run.name) \(isPassed ? "passes" : "fails")")
  }

  /// Checks one step. Returns false if the event budget runs out.
  private mutating func walk(_ step: Step) -> Bool {
    start = Start(present: present?.run, runCount: played.runs.count, evidence: evidence)
    watches = step.blocks.compactMap { block in
      if case .watch(let watch) = block.content { (watch, block.line, nil) } else { nil }
    }
    var activity: Allowed?
    for block in step.blocks {
      switch block.content {
      case .act(let newActivity):
        activity = newActivity
        continue
      case .run(let run): play(run, block.line)
      case .contrast(let contrast): play(contrast, block.line)
      case .predict(let question): ask(question, "predict \(question.id)", isPrediction: true)
      case .quiz(let question): ask(question, "quiz \(question.id)", isPrediction: false)
      case .goal(let goal): prove(goal, block.line, activity, isStretch: false)
      case .stretch(let goal): prove(goal, block.line, activity, isStretch: true)
      case .await: break
      default: continue
      }
      activity = nil
      guard !played.isSpent else {
        let problem = "its runs have too many events to prove"
        fail("step \(step.id)", line: block.line, "\(problem); end them earlier or lighten the workload")
        return false
      }
    }
    for watch in watches {
      let message = watch.firing.map { "fires \($0)" } ?? "never fires in a run of its step"
      find(watch.line, "watch", watch.watch.label, watch.firing != nil, message)
    }
    return true
  }

  // MARK: Runs

  private mutating func play(_ scripted: ScriptedRun, _ line: Int) {
    let end = Position(lesson.end(of: scripted))
    let run = Run(name: scripted.name, scenario: lesson.scenario(of: scripted), branches: Branches(end: end))
    play(run, "run \(scripted.name)", line)
  }

  private mutating func play(_ contrast: ReplayWithChange, _ line: Int) {
    let subject = "contrast \(contrast.name)"
    guard let original = runs.run(contrast.original) else {
      fail(subject, line: line, "the run \(contrast.original) is not defined before it")
      return
    }
    let replay = Session.replay(original, as: contrast.name, with: contrast.command)
    // Try the command on its own first. It could be invalid, for example by changing which nodes exist.
    var world = Playback(replay.scenario).world
    do {
      try world.apply(contrast.command, by: .script)
    } catch {
      fail(subject, line: line, error.sentence(in: world.roster))
      return
    }
    play(replay, subject, line, isContrast: true)
  }

  /// Plays a run, bookmarks it and makes it the current run.
  private mutating func play(_ run: Run, _ subject: String, _ line: Int, isContrast: Bool = false) {
    guard let playback = played.play(run, observer()) else { return }
    let world = playback.world
    if let refusal = Self.refused(world), !isContrast {
      fail(subject, line: line, refusal)
    } else {
      let end = (world.now - .zero).text
      pass(subject, line: line, "plays to \(end), \(world.eventCount) events")
    }
    note(playback, "in \(subject)")
    keep(run, world, isNamed: true)
  }

  /// Describes the first scripted command that was refused, or returns nil if none was.
  private static func refused(_ world: any World) -> String? {
    for index in 0..<world.traceCount where world.traceKind(index) == .note {
      let record = world.traceLine(index)
      guard case .refusal(let error, let command) = record.content else { continue }
      return
        "at \((record.time - .zero).text) \(CommandText(roster: world.roster).print(command)) does nothing: "
        + error.sentence(in: world.roster, of: command)
    }
    return nil
  }

  /// Records which watches fired. `context` names the run, as in "in run first".
  mutating func note(_ playback: Playback, _ context: String) {
    guard let observer = playback.observer as? ProofObserver else { return }
    for (index, instant) in observer.fired.enumerated() where watches[index].firing == nil {
      watches[index].firing = instant.map { "at \(($0 - .zero).text) \(context)" }
    }
  }

  /// Makes a finished run the current one, and checks the options that were waiting for it.
  mutating func keep(_ run: Run, _ world: any World, isNamed: Bool) {
    present = (run, world)
    if isNamed { played.add(run, world) }
    let runNames = runs.names
    let isReady = { (entry: OpenTruth) in entry.truth.runs.allSatisfy(runNames.contains) }
    let readyEntries = open.filter(isReady)
    open.removeAll(where: isReady)
    for entry in readyEntries { settle(entry) }
  }

  // MARK: Questions

  /// Answers a question correctly, and checks its options now or queues them until their runs exist.
  private mutating func ask(_ question: Question, _ subject: String, isPrediction: Bool) {
    let runNames = runs.names
    for (index, option) in question.options.enumerated() {
      if option.isRight { evidence.answers.append((id: question.id, value: .int(index + 1))) }
      guard let truth = option.truth else { continue }
      let entry = OpenTruth(subject: subject, option: option, truth: truth)
      let isReady = !isPrediction && present != nil && truth.runs.allSatisfy { runNames.contains($0) }
      if isReady {
        settle(entry)
      } else {
        open.append(entry)
      }
    }
  }

  /// Checks that an option's `truth:` condition holds if and only if the option is marked correct.
  private mutating func settle(_ entry: OpenTruth) {
    let runNames = runs.names
    if let missingRun = entry.truth.runs.first(where: { !runNames.contains($0) }) {
      find(entry.option.line, entry.subject, entry.option.text, false, "no run \(missingRun) is ever played")
      return
    }
    let part = Goal.Part(label: "", condition: entry.truth, line: entry.option.line)
    let emptyRun = Run(name: "main", scenario: lesson.scenario, branches: Branches(end: Position(.zero)))
    let initialObserver = ProofObserver(Goal(id: nil, parts: [part]), scope: scope)
    guard let playback = played.play(present?.run ?? emptyRun, initialObserver),
      var observer = playback.observer as? ProofObserver
    else { return }
    observer.refresh(playback.world, runs)
    let holds = observer.page.marks(playback.world)[0]
    let measurements = observer.measured(part: 0, playback.world, runs)
    let isRight = entry.option.isRight
    let verdict =
      switch (isRight, holds) {
      case (true, true): "marked right, confirmed"
      case (false, false): "marked wrong, confirmed"
      case (true, false): "marked right, but it is false"
      case (false, true): "marked wrong, but it is true"
      }
    find(
      entry.option.line, entry.subject, entry.option.text, isRight == holds,
      measurements.isEmpty ? verdict : "\(verdict): \(measurements)")
  }
}
