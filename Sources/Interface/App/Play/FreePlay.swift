import Engine
import Figures
import Panels
import Sessions

extension Scenario {
  /// The most that a clock is off when a system opens.
  private static let maxOffsetMilliseconds = 15

  /// Creates the scenario in which a system opens for free play, with its background workload, and with every
  /// clock a little off.
  ///
  /// If the system's playground doesn't parse, the scenario has no workload.
  package init(playground system: SystemEntry, seed: UInt64) {
    self.init(playground: system, seed: seed, roster: system.schema.roster())
    // A system that's about wall clocks sets its own, and the learner's programs get only what they ask for.
    let setsClocks = script.contains { $0.content.kind == .clock }
    if !setsClocks, !system.schema.isExternal { maxClockOffset = .milliseconds(Self.maxOffsetMilliseconds) }
  }

  private init(playground system: SystemEntry, seed: UInt64, roster: Roster) {
    let bare = Scenario(system: system, seed: seed, roster: roster)
    let lines = ScenarioText.print(bare) + system.makeWorld(bare.setup).playground.scenarioLines
    self = (try? ScenarioText.read(lines, systems: Catalog([system]))) ?? bare
  }

  /// Returns the scenario with some initial settings changed. If they resize it, and it has the playground's
  /// traffic, then it gets the traffic for the new size, so that new nodes take part.
  package func startingFreePlay(with settings: [Command]) -> Scenario {
    var result = settings.reduce(self) { $0.starting(with: $1) }
    guard result.roster != roster, result.settingConflict == nil, !workload.requests.isEmpty,
      workload.requests == playgroundRequests
    else { return result }
    let requests = result.playgroundRequests
    if !requests.isEmpty { result.workload.requests = requests }
    return result
  }

  private var playgroundRequests: [Command] {
    Scenario(playground: system, seed: seed, roster: roster).workload.requests
  }
}

extension PlayScreen {
  /// Opens a system for free play, already running under its background workload.
  package init(playground system: SystemEntry, seed: UInt64) {
    self.init(playground: Scenario(playground: system, seed: seed))
  }

  /// The system's experiments, unless they're withheld.
  var experiments: [Experiment] { course.withholdsExperiments ? [] : world.playground.experiments }

  var experimentTip: StatusLine? {
    guard let first = experiments.first else { return nil }
    var tip = StatusLine(text: "\(press: .experiments) for experiments, such as \"\(first.title)\".")
    tip.topic = .experiments
    return tip
  }
}

/// Experiments, and the other reasons that free play starts a new run.
extension RunController {
  /// How long a run plays before an experiment, at the system's usual speed, so that there's state to break.
  private static let warmUpTime = Duration.seconds(5)

  /// Carries out an experiment and starts playing it.
  ///
  /// It continues the current run if it can. An earlier experiment's damage would spoil it, though, so in
  /// that case it gets a new run. So it does if the run began without the traffic that it counts on.
  mutating func run(_ experiment: Experiment) -> CommandOutcome {
    let startsAtZero = experiment.needsNewRun || session.scenario.workload.restartDelay != nil
    let wasResized = self.experiment.map {
      $0.scenario == session.scenario && $0.scenario.roster != $0.originalScenario.roster
    }
    let followsAnother = wasResized == true || session.branches.commands.contains(where: isPartOfExperiment)
    let lacksTraffic = session.scenario != session.scenario.startingWithTraffic(true)
    let needsNewRun = startsAtZero || followsAnother || lacksTraffic
    for isNewRun in needsNewRun ? [true] : [false, true] {
      var controller = self
      if isNewRun { controller.startNewRun(seed: session.scenario.seed) }
      let warmUp = startsAtZero ? .zero : session.world.playground.simulatedTime(in: Self.warmUpTime)
      if controller.session.now < .zero + warmUp {
        controller.session.advance(by: .zero + warmUp - controller.session.now)
      }
      guard var run = ExperimentRun(experiment, in: &controller.session) else { continue }
      if isNewRun || run.scenario != session.scenario {
        saveForUndo()
        run.replacedRun = true
        run.replacedMoves = !session.branches.commands.allSatisfy(isPartOfExperiment)
      }
      session = controller.session
      if run.replacedRun { didOpenRun() }
      continueAttempt()
      self.experiment = run
      playback.play()
      return .message(about: session, run.caption)
    }
    return .invalid("This experiment doesn't work with the current nodes and settings.")
  }

  /// Starts a new run for a setting that changes the number of nodes, which is fixed during a run.
  mutating func restart(with setting: Command, nodeCount: Int) -> CommandOutcome {
    let scenario = session.scenarioForNewRun.startingFreePlay(with: chosenSettings + [setting])
    if let conflict = scenario.settingConflict {
      return .invalid("With \(counted(nodeCount, "node")), \(conflict).")
    }
    let skipped = SkippedMoves(
      among: session.scenario.script, from: session.scenario.roster, to: scenario.roster)
    saveForUndo()
    if !session.scenario.hasWorkload { playback.pause() }
    session.start(scenario, name: session.name)
    didOpenRun()
    let report =
      skipped.sentence(about: "The new run") ?? "Started a new run with \(counted(nodeCount, "node"))."
    return .message("\(report) \(press: .undo) to undo.")
  }

  /// Starts the next run if the workload asks for one, and the learner has only been watching.
  mutating func restartIfFinished() {
    guard case .free = mode, awaitsRestart, let delay = session.scenario.workload.restartDelay,
      session.isAtLatest, session.now >= .zero + delay
    else { return }
    startNewRun(seed: session.scenario.seed &+ 1)
    didOpenRun()
  }

  /// Whether playback should carry on although nothing is scheduled, because a new run is coming.
  var awaitsRestart: Bool {
    session.scenario.workload.restartDelay != nil && session.world.isWorkloadOn && !isKeptByLearner
      && session.branches.commands.isEmpty && session.bookmarks.isEmpty
  }

  func isPartOfExperiment(_ command: Timed<Command>) -> Bool {
    experiment?.commands.contains(command) == true
  }

  /// Starts a new run that keeps the settings that the learner chose, but not those of an experiment.
  private mutating func startNewRun(seed: UInt64) {
    var scenario = session.scenario.startingWithTraffic(true)
    if let experiment, experiment.scenario == scenario { scenario = experiment.originalScenario }
    scenario.seed = seed
    session.start(chosenSettings.reduce(scenario) { $0.starting(with: $1) }, name: session.name)
  }

  /// Starts over with the same seed, keeping the settings and the traffic as the learner has them.
  mutating func restartFreePlay() -> CommandOutcome {
    let settings = chosenSettings
    let scenario = mainLine.restoringSkippedFaults(of: session.scenario, in: session.scenarioForNewRun)
    session.start(settings.reduce(scenario) { $0.starting(with: $1) }, name: session.name)
    let kept = settings.isEmpty ? "the same seed" : "your settings"
    let traffic = session.world.isWorkloadOn ? "" : ", and the traffic still off"
    return .message("Started over with \(kept)\(traffic). \(press: .undo) to undo.")
  }

  /// The learner's own changes to the system's settings, oldest first.
  private var chosenSettings: [Command] {
    session.branches.commands.filter { !isPartOfExperiment($0) }.map(\.content).filter { command in
      guard case .set(let name, _) = command else { return false }
      return session.world.schema.parameters.contains { $0.name == name }
    }
  }
}
