import Conditions
import Documents
import Engine
import Figures
import Sessions

/// Verifies a lesson by simulation, for `netsplit prove`.
///
/// Every goal must start out unmet and be reached by its solution, the options marked correct must match what
/// happens, scripted runs and replays must be playable, and every watch (a condition that pauses the run)
/// must fire.
package enum Proof {
  /// The default seeds for the random fault plans that are played against goals.
  package static let defaultSeeds: Range<UInt64> = 0..<200

  /// Returns why a callout has nothing to point at in a world, or nil if it has. Only the views can tell.
  package typealias CalloutJudge = (Pause.Callout, any World, _ picture: PictureChoice?) -> String?

  /// Runs every check on a lesson and returns the findings in line order.
  ///
  /// - Parameters:
  ///   - eventLimit: The maximum number of events across all scripted runs, replays and solutions.
  ///   - seeds: The seeds for the random fault plans that are played against goals.
  ///   - triesNearMisses: Whether to also play each solution slightly wrong, and check the verdicts.
  ///   - calloutJudge: What checks the callouts' targets. Without it, they aren't checked.
  package static func findings(
    for lesson: Lesson, eventLimit: Int = LessonLimits.maxEvents, seeds: Range<UInt64> = Proof.defaultSeeds,
    triesNearMisses: Bool = false, calloutJudge: CalloutJudge? = nil
  ) -> [ProofFinding] {
    if let design = lesson.design {
      return DesignProof(design).findings(seeds: seeds.prefix(3), calloutJudge: calloutJudge)
    }
    var prover = Prover(lesson, PlayedRuns(eventLimit: eventLimit), seeds)
    prover.triesNearMisses = triesNearMisses
    prover.calloutJudge = calloutJudge
    prover.proveLesson()
    let sortedFindings = prover.findings.enumerated().sorted {
      ($0.element.line, $0.offset) < ($1.element.line, $1.offset)
    }
    return sortedFindings.map(\.element)
  }
}

/// Walks through a lesson like a learner who does everything right, collecting findings along the way.
struct Prover {
  /// An option's `truth:` condition, which may have to wait for a later run before it can be checked.
  private struct PendingOption {
    let subject: String
    let option: Question.Option
    let truth: CheckedCondition
  }

  let lesson: Lesson
  /// The index of the current step's scenario.
  private var part = 0
  let playedRuns: PlayedRuns
  let seeds: Range<UInt64>
  var triesNearMisses = false
  var calloutJudge: Proof.CalloutJudge?
  private(set) var findings: [ProofFinding] = []
  private var pendingOptions: [PendingOption] = []
  /// The run that the learner would have on screen, and its final state.
  var current: (run: Run, world: any World)?
  var learnerState = LearnerState()
  /// The current step's watches, which are conditions that pause the run. Once a watch fires, `firing` says
  /// when and in which run.
  private var watches: [(watch: Watch, line: Int, firing: (context: String, world: any World)?)] = []
  /// The state at the start of the current step.
  var stepStart = StepStart()

  /// The prover's state at the start of a step.
  struct StepStart {
    var currentRun: Run?
    var runCount = 0
    var learnerState = LearnerState()
  }

  init(_ lesson: Lesson, _ playedRuns: PlayedRuns, _ seeds: Range<UInt64>) {
    self.lesson = lesson
    self.playedRuns = playedRuns
    self.seeds = seeds
  }

  var scope: ConditionScope { ConditionScope(of: lesson, part: part) }
  /// A run of the current step's scenario in which nothing has happened yet.
  var emptyRun: Run {
    Run(name: "main", scenario: lesson.scenarios[part], branches: Branches(end: Position(.zero)))
  }
  var runs: RunsSoFar { RunsSoFar(playedRuns: playedRuns, count: playedRuns.runs.count) }

  mutating func addFinding(
    line: Int, subject: String, label: String? = nil, holds: Bool, _ message: String,
    counterexample: UnexpectedWin? = nil
  ) {
    findings.append(
      ProofFinding(
        line: line, subject: subject, label: label, holds: holds, message: message,
        counterexample: counterexample))
  }

  mutating func add(_ newFindings: [ProofFinding]) { findings += newFindings }

  /// Records a check that passed.
  mutating func pass(_ subject: String, line: Int, _ message: String) {
    addFinding(line: line, subject: subject, label: nil, holds: true, message)
  }

  /// Records a check that failed.
  mutating func fail(_ subject: String, line: Int, _ message: String) {
    addFinding(line: line, subject: subject, label: nil, holds: false, message)
  }

  func makeObserver(_ goal: Goal? = nil, _ state: LearnerState = LearnerState()) -> ProofObserver {
    ProofObserver(goal, watches: watches.map(\.watch), learnerState: state, scope: scope)
  }

  mutating func proveLesson() {
    for step in lesson.steps {
      if step.part != part {
        finishPart()
        part = step.part
      }
      guard proveStep(step) else { return }
    }
    finishPart()
  }

  private mutating func finishPart() {
    for pending in pendingOptions { check(pending) }
    pendingOptions = []
    current = nil
  }

  /// Checks one step. Returns false if the event budget runs out.
  private mutating func proveStep(_ step: LessonStep) -> Bool {
    stepStart = StepStart(
      currentRun: current?.run, runCount: playedRuns.runs.count, learnerState: learnerState)
    watches = step.blocks.compactMap { block in
      if case .watch(let watch) = block.content { (watch, block.line, nil) } else { nil }
    }
    var activity: Activity?
    for block in step.blocks {
      switch block.content {
      case .activity(let newActivity):
        activity = newActivity
        continue
      case .scene(let scene):
        show(scene, of: step, line: block.line)
        continue
      case .run(let run): play(run, line: block.line)
      case .contrast(let replay): play(replay, line: block.line)
      case .predict(let question): check(question, subject: "predict \(question.id)", isPrediction: true)
      case .quiz(let question): check(question, subject: "quiz \(question.id)", isPrediction: false)
      case .goal(let goal): prove(goal, line: block.line, activity: activity)
      default: continue
      }
      activity = nil
      guard !playedRuns.isExhausted else {
        let problem = "its runs have too many events to prove"
        fail("step \(step.id)", line: block.line, "\(problem); end them earlier or lighten the workload")
        return false
      }
    }
    recordWatchesOfNearMisses(in: step)
    for (watch, line, firing) in watches {
      let message =
        firing.map { "fires at \(($0.world.now - .zero).text) \($0.context)" }
        ?? "never fires in a run of its step"
      addFinding(line: line, subject: "watch", label: watch.label, holds: firing != nil, message)
      if let firing { check(watch.pause.callout, in: firing.world, of: step, line: line) }
    }
    return true
  }

  /// Looks for the watches that only coach a mistake, and so don't fire in the solution.
  private mutating func recordWatchesOfNearMisses(in step: LessonStep) {
    guard watches.contains(where: { $0.firing == nil }) else { return }
    for puzzle in Page.pages(of: step).compactMap({ Puzzle($0, in: step, of: lesson) }) {
      // A solution that can't be played has been reported already. A move that's one turn off may still win.
      for miss in (try? NearMiss.all(in: puzzle, maxShift: 2)) ?? [] {
        guard let driver = playedRuns.play(miss.game.session.run, makeObserver()) else { return }
        recordFiredWatches(in: driver, context: "in a near miss")
      }
    }
  }

  /// Reports a callout whose target isn't on the stage.
  private mutating func check(_ callout: Pause.Callout?, in world: any World, of step: LessonStep, line: Int)
  {
    guard let callout, let index = lesson.steps.firstIndex(where: { $0.id == step.id }),
      let problem = calloutJudge?(callout, world, lesson.layout(at: index).picture)
    else { return }
    let message = "at \((world.now - .zero).text), \(problem)"
    addFinding(line: line, subject: "callout", label: callout.text, holds: false, message)
  }

  // MARK: Runs

  private mutating func play(_ scripted: ScriptedRun, line: Int) {
    let end = Position(lesson.end(of: scripted))
    let run = Run(name: scripted.name, scenario: lesson.scenario(of: scripted), branches: Branches(end: end))
    play(run, subject: "run \(scripted.name)", line: line)
  }

  /// Puts a scene on the screen, where the page's quiz can ask about it.
  private mutating func show(_ scene: LessonScene, of step: LessonStep, line: Int) {
    guard let run = lesson.run(of: scene) else {
      fail("scene", line: line, "its run has no solution, or never reaches that moment")
      return
    }
    guard let world = playedRuns.play(run, nil)?.world else { return }
    if case .script = scene.source, let refusal = Self.firstRefusal(in: world) {
      fail("scene", line: line, refusal)
    } else if scene.start != nil, lesson.start(of: scene, in: run) == nil {
      fail(
        "scene", line: line, "it has nothing to play; start it before its end at \((world.now - .zero).text)")
    } else {
      pass("scene", line: line, "shows \((world.now - .zero).text)")
    }
    check(scene.callout, in: world, of: step, line: line)
    current = (run, world)
  }

  private mutating func play(_ replay: ReplayWithChange, line: Int) {
    let subject = "contrast \(replay.name)"
    guard let original = runs.run(named: replay.originalName) else {
      fail(subject, line: line, "the run \(replay.originalName) is not defined before it")
      return
    }
    let run = Session.makeReplay(of: original, named: replay.name, with: replay.command)
    // Try the command on its own first. It could be invalid, for example by changing which nodes exist.
    var world = WorldDriver(run.scenario).world
    do {
      try world.apply(replay.command, by: .script)
    } catch {
      fail(subject, line: line, error.message(in: world.roster))
      return
    }
    play(run, subject: subject, line: line, allowingRefusals: true)
  }

  /// Plays a run, bookmarks it and makes it the current run.
  ///
  /// - Parameter allowingRefusals: Whether commands may be refused without failing the check. In a replay,
  ///   the changed setting can make one of the original commands invalid.
  private mutating func play(_ run: Run, subject: String, line: Int, allowingRefusals: Bool = false) {
    guard let driver = playedRuns.play(run, makeObserver()) else { return }
    let world = driver.world
    if let refusal = Self.firstRefusal(in: world), !allowingRefusals {
      fail(subject, line: line, refusal)
    } else {
      let end = (world.now - .zero).text
      pass(subject, line: line, "plays to \(end), \(world.eventCount) events")
    }
    recordFiredWatches(in: driver, context: "in \(subject)")
    finishRun(run, world: world, shouldBookmark: true)
  }

  /// Describes the first scripted command that was refused, or returns nil if none was.
  static func firstRefusal(in world: any World) -> String? {
    for index in 0..<world.traceCount where world.traceKind(index) == .note {
      let record = world.traceView(index)
      guard case .refusal(let error, let command) = record.content else { continue }
      return
        "at \((record.time - .zero).text) \(CommandText(roster: world.roster).print(command)) does nothing: "
        + error.message(in: world.roster, of: command)
    }
    return nil
  }

  /// Records which watches fired. `context` names the run, as in "in run first".
  mutating func recordFiredWatches(in driver: WorldDriver, context: String) {
    guard let observer = driver.observer as? ProofObserver else { return }
    for (index, world) in observer.firings.enumerated() where watches[index].firing == nil {
      watches[index].firing = world.map { (context, $0) }
    }
  }

  /// Makes a finished run the current one, and checks the options that were waiting for it.
  mutating func finishRun(_ run: Run, world: any World, shouldBookmark: Bool) {
    current = (run, world)
    if shouldBookmark { playedRuns.add(run, world) }
    let runNames = runs.names
    let isReady = { (pending: PendingOption) in pending.truth.runs.allSatisfy(runNames.contains) }
    let readyOptions = pendingOptions.filter(isReady)
    pendingOptions.removeAll(where: isReady)
    for pending in readyOptions { check(pending) }
  }

  // MARK: Questions

  /// Checks a question's options now or queues them until their runs exist.
  private mutating func check(_ question: Question, subject: String, isPrediction: Bool) {
    let runNames = runs.names
    for option in question.options {
      guard let truth = option.truth else { continue }
      let pending = PendingOption(subject: subject, option: option, truth: truth)
      let isReady = !isPrediction && current != nil && truth.runs.allSatisfy { runNames.contains($0) }
      if isReady {
        check(pending)
      } else {
        pendingOptions.append(pending)
      }
    }
  }

  /// Checks that an option's `truth:` condition holds if and only if the option is marked correct.
  private mutating func check(_ pending: PendingOption) {
    let runNames = runs.names
    if let missingRun = pending.truth.runs.first(where: { !runNames.contains($0) }) {
      addFinding(
        line: pending.option.line, subject: pending.subject, label: pending.option.text, holds: false,
        "no run \(missingRun) is ever played")
      return
    }
    let part = Goal.Part(label: "", condition: pending.truth, line: pending.option.line)
    let initialObserver = ProofObserver(Goal(id: pending.subject, parts: [part]), scope: scope)
    guard let driver = playedRuns.play(current?.run ?? emptyRun, initialObserver),
      var observer = driver.observer as? ProofObserver
    else { return }
    observer.refresh(driver.world, runs)
    let holds = observer.lessonObserver.partResults(in: driver.world)[0]
    let measurements = observer.measurements(ofPart: 0, in: driver.world, runs: runs)
    let isCorrect = pending.option.isCorrect
    let verdict =
      switch (isCorrect, holds) {
      case (true, true): "marked right, confirmed"
      case (false, false): "marked wrong, confirmed"
      case (true, false): "marked right, but it is false"
      case (false, true): "marked wrong, but it is true"
      }
    addFinding(
      line: pending.option.line, subject: pending.subject, label: pending.option.text,
      holds: isCorrect == holds,
      measurements.isEmpty ? verdict : "\(verdict): \(measurements)")
  }
}
