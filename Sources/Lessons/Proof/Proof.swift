import Conditions
import Engine
import Sessions

/// Checks the claims of a lesson by simulation. Each goal must be open at first and reached by its solution.
/// Answer keys must be true, runs and contrasts must be playable, and watches must fire.
package enum Proof {
  /// The seeds of the random faults against goals that are marked as impossible.
  package static let seeds: Range<UInt64> = 0..<200

  /// One claim of a lesson, and what the simulation says about it.
  package struct Finding: Equatable, Sendable {
    /// The line of the claim in the lesson.
    package let line: Int
    /// The fence of the claim, such as `goal g1`.
    package let subject: String
    /// The line inside the fence: the label of a goal's part, or the text of an option.
    package let label: String?
    package let holds: Bool
    /// The claim and the result, in one sentence.
    package let sentence: String
    /// Commands that reach the goal: a short way to it, or one although it is marked as impossible.
    package var counterexample: Counterexample?

    /// The finding as text, such as `goal g1, "label": sentence`.
    package var text: String {
      subject + (label.map { ", " + quotedForMessage($0) } ?? "") + ": " + sentence
    }
  }

  /// Checks all claims of a lesson, and returns the findings in the order of its file.
  ///
  /// - Parameter seeds: The seeds of the random commands and faults that are played against goals.
  package static func of(
    _ lesson: Lesson, eventLimit: Int = LessonLimits.events, seeds: Range<UInt64> = Proof.seeds
  ) -> [Finding] {
    var walk = ProofWalk(lesson, PlayedRuns(eventLimit: eventLimit), seeds)
    walk.walk()
    let order = walk.findings.enumerated().sorted {
      ($0.element.line, $0.offset) < ($1.element.line, $1.offset)
    }
    return order.map(\.element)
  }
}

/// Goes through a lesson as a learner would who does everything right.
struct ProofWalk {
  /// An option whose truth can be checked only after a later run.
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
  /// The run that is on the screen, and the world at its end.
  var present: (run: Run, world: any World)?
  var evidence = LearnerState()
  /// The watches of the step with their lines. `fired` says when and in which run a watch fired.
  private var watches: [(watch: Watch, line: Int, fired: String?)] = []
  /// The state at the beginning of the step.
  var start = Start()
  struct Start {
    var present: Run?
    var runCount = 0
    var evidence = LearnerState()
  }

  init(_ lesson: Lesson, _ played: PlayedRuns, _ seeds: Range<UInt64>) {
    self.lesson = lesson
    self.played = played
    self.seeds = seeds
    scope = ConditionScope(of: lesson)
  }

  var runs: RunsSoFar { RunsSoFar(played: played, count: played.runs.count) }

  mutating func find(
    _ line: Int, _ subject: String, _ label: String? = nil, _ holds: Bool, _ sentence: String,
    counterexample: Counterexample? = nil
  ) {
    findings.append(
      Proof.Finding(
        line: line, subject: subject, label: label, holds: holds, sentence: sentence,
        counterexample: counterexample))
  }

  func observer(_ goal: Goal? = nil, _ evidence: LearnerState = LearnerState()) -> ProofObserver {
    ProofObserver(goal, watches: watches.map(\.watch), evidence: evidence, scope: scope)
  }

  mutating func walk() {
    for step in lesson.steps {
      guard walk(step) else { return }
    }
    for truth in open { settle(truth) }
    if let scorecard = lesson.scorecard { prove(scorecard) }
  }

  /// Checks that a learner who follows the solutions passes the lesson.
  private mutating func prove(_ scorecard: Scorecard) {
    guard let run = played.runs.last(where: { scorecard.runs.contains($0.run.name) })?.run else {
      return find(scorecard.line, "scorecard", nil, false, "no solution plays any of its runs")
    }
    let isPassed = scorecard.grade(run).isPassed
    find(scorecard.line, "scorecard", nil, isPassed, "the run \(run.name) \(isPassed ? "passes" : "fails")")
  }

  /// Checks one step. Returns false if the lesson's runs execute too many events.
  private mutating func walk(_ step: Step) -> Bool {
    start = Start(present: present?.run, runCount: played.runs.count, evidence: evidence)
    watches = step.blocks.compactMap { block in
      if case .watch(let watch) = block.content { (watch, block.line, nil) } else { nil }
    }
    var allowed: Allowed?
    for block in step.blocks {
      switch block.content {
      case .act(let act):
        allowed = act
        continue
      case .run(let run): play(run, block.line)
      case .contrast(let contrast): play(contrast, block.line)
      case .predict(let question): ask(question, "predict \(question.id)", isPrediction: true)
      case .quiz(let question): ask(question, "quiz \(question.id)", isPrediction: false)
      case .goal(let goal): prove(goal, block.line, allowed, isStretch: false)
      case .stretch(let goal): prove(goal, block.line, allowed, isStretch: true)
      case .await: break
      default: continue
      }
      allowed = nil
      guard !played.isSpent else {
        let limit = "its runs have too many events to prove"
        find(block.line, "step \(step.id)", nil, false, "\(limit); end them earlier or lighten the workload")
        return false
      }
    }
    for watch in watches {
      let sentence = watch.fired.map { "fires \($0)" } ?? "never fires in a run of its step"
      find(watch.line, "watch", watch.watch.label, watch.fired != nil, sentence)
    }
    return true
  }

  // MARK: runs

  private mutating func play(_ run: ScriptedRun, _ line: Int) {
    let end = Position(lesson.end(of: run))
    play(
      Run(name: run.name, scenario: lesson.scenario(of: run), branches: Branches(end: end)),
      "run \(run.name)",
      line)
  }

  private mutating func play(_ contrast: ReplayWithChange, _ line: Int) {
    let subject = "contrast \(contrast.name)"
    guard let original = runs.run(contrast.original) else {
      return find(line, subject, nil, false, "the run \(contrast.original) is not defined before it")
    }
    let replay = Session.replay(original, as: contrast.name, with: contrast.command)
    // The command may have said who takes part, which another run cannot change any more.
    var world = Playback(replay.scenario).world
    do {
      try world.apply(contrast.command, by: .script)
    } catch { return find(line, subject, nil, false, error.sentence(in: world.roster)) }
    play(replay, subject, line, isContrast: true)
  }

  /// Plays and bookmarks a run, which is then on the screen.
  private mutating func play(_ run: Run, _ subject: String, _ line: Int, isContrast: Bool = false) {
    guard let playback = played.play(run, observer()) else { return }
    let world = playback.world
    let refused = ProofWalk.refused(world)
    if let refused, !isContrast {
      find(line, subject, nil, false, refused)
    } else {
      let end = (world.now - .zero).text
      find(line, subject, nil, true, "plays to \(end), \(world.eventCount) events")
    }
    note(playback, "in \(subject)")
    keep(run, world, isNamed: true)
  }

  /// Returns the first command of a script that had no effect, with the reason.
  private static func refused(_ world: any World) -> String? {
    for index in 0..<world.traceCount where world.traceKind(index) == .note {
      let line = world.traceLine(index)
      guard case .refusal(let error, let command) = line.content else { continue }
      return
        "at \((line.time - .zero).text) \(CommandText(roster: world.roster).print(command)) does nothing: "
        + error.sentence(in: world.roster, of: command)
    }
    return nil
  }

  /// Records the watches that fired.
  mutating func note(_ playback: Playback, _ place: String) {
    guard let observer = playback.observer as? ProofObserver else { return }
    for (index, instant) in observer.fired.enumerated() where watches[index].fired == nil {
      watches[index].fired = instant.map { "at \(($0 - .zero).text) \(place)" }
    }
  }

  /// Puts a finished run on the screen, and checks the truths that waited for it.
  mutating func keep(_ run: Run, _ world: any World, isNamed: Bool) {
    present = (run, world)
    if isNamed { played.add(run, world) }
    let known = runs.names
    let ready = open.filter { truth in truth.truth.runs.allSatisfy { known.contains($0) } }
    open.removeAll { truth in truth.truth.runs.allSatisfy { known.contains($0) } }
    for truth in ready { settle(truth) }
  }

  // MARK: questions

  private mutating func ask(_ question: Question, _ subject: String, isPrediction: Bool) {
    let known = runs.names
    for (index, option) in question.options.enumerated() {
      if option.isRight { evidence.answers.append((id: question.id, value: .int(index + 1))) }
      guard let truth = option.truth else { continue }
      let entry = OpenTruth(subject: subject, option: option, truth: truth)
      let isReady = !isPrediction && present != nil && truth.runs.allSatisfy { known.contains($0) }
      if isReady { settle(entry) } else { open.append(entry) }
    }
  }

  private mutating func settle(_ entry: OpenTruth) {
    let known = runs.names
    if let missing = entry.truth.runs.first(where: { !known.contains($0) }) {
      return find(
        entry.option.line, entry.subject, entry.option.text, false, "no run \(missing) is ever played")
    }
    let part = Goal.Part(label: "", condition: entry.truth, line: entry.option.line)
    let begin = Position(.zero)
    let fresh = Run(name: "main", scenario: lesson.scenario, branches: Branches(end: begin))
    let follower = ProofObserver(Goal(id: nil, parts: [part]), scope: scope)
    guard let playback = played.play(present?.run ?? fresh, follower),
      var observer = playback.observer as? ProofObserver
    else { return }
    observer.refresh(playback.world, runs)
    let holds = observer.page.marks(playback.world)[0]
    let measured = observer.measured(part: 0, playback.world, runs)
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
      measured.isEmpty ? verdict : "\(verdict): \(measured)")
  }
}
