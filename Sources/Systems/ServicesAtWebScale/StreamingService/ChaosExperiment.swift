import Engine

/// The two active roles in `StreamingService`: the `api` front end and the chaos monkey.
extension StreamingService {
  /// The fault that `api` is currently injecting.
  struct Injection: Sendable {
    /// The experiment's number, or 0 between experiments.
    var number = 0
    /// The node that should ignore the affected viewers' requests, which are tagged with its ID. Nil if no
    /// node should.
    var victim: NodeID?
    /// The percentage of viewers who are in the experiment.
    var percent = 100
  }

  /// The `api` node, which calls each service in turn on behalf of a viewer.
  struct FrontEnd: Sendable {
    /// The video server that `api` is using, and when it last refreshed that address and its configuration.
    private struct Cache: Sendable {
      var videoServer = StreamingService.east
      var addressTime = Instant.zero
      var configTime = Instant.zero
    }

    /// A viewer whose movie hasn't started yet.
    private struct Viewer: Sendable {
      let number: Int
      /// Nil if the viewer isn't in the experiment.
      let injection: Injection?
      var awaitedNode = StreamingService.recs
      var videoTimeoutCount = 0
      /// The viewer's index into `caches`.
      var cacheIndex: Int { injection?.victim == nil ? 0 : 1 }
    }

    private let nodeCount: Int
    /// Viewers whose requests are tagged with a victim use the second cache, and all others use the first.
    /// This keeps an experiment from affecting the viewers who aren't in it.
    private var caches = [Cache(), Cache()]
    private var waitingViewers: [Int: Viewer] = [:]
    private var injection = Injection()
    private var lastProbeTime = Instant.zero
    private var viewerCount = 0
    /// The number of the experiment's viewers whose movie has started since the previous report.
    private var startedCount = 0
    /// The number of the experiment's viewers who have gotten an error since the previous report.
    private var failedCount = 0
    private(set) var outcomes = OutcomeCounter()
    private static let viewerInterval = Duration.milliseconds(50)
    private static let timeout = Duration.milliseconds(45)
    private static let addressTTL = Duration.seconds(30)
    private static let configTTL = Duration.seconds(6)

    init(nodeCount: Int) { self.nodeCount = nodeCount }

    /// The video server for the viewers who aren't in an experiment.
    var videoServer: NodeID { caches[0].videoServer }
    mutating func inheritStatistics(from previous: FrontEnd) { outcomes = previous.outcomes }

    mutating func start(_ io: inout Effects<Server>) {
      caches[0] = Cache(addressTime: io.monotonic, configTime: io.monotonic)
      io.setTimer(.viewer, after: .milliseconds(1))
      refreshConfig(&io)
    }

    mutating func refreshConfig(_ io: inout Effects<Server>) {
      // Stop injecting the fault if the monkey is no longer supervising it.
      if injection.number > 0, io.monotonic - lastProbeTime > .seconds(1) {
        injection = Injection()
        startedCount = 0
        failedCount = 0
      }
      send(.request(0, without: nil), to: config, &io)
      if let victim = injection.victim { send(.request(1, without: victim), to: config, &io) }
      io.setTimer(.refresh, after: .seconds(1))
    }

    /// Sends the latest outcomes to the monkey, and switches to the injection that the monkey asked for.
    mutating func handleProbe(_ next: Injection, _ io: inout Effects<Server>) {
      send(.report(injection.number, started: startedCount, failed: failedCount), to: monkey, &io)
      if next.number != injection.number { caches[1] = caches[0] }
      injection = next
      lastProbeTime = io.monotonic
      startedCount = 0
      failedCount = 0
    }

    mutating func admitViewer(_ settings: StreamingService, _ io: inout Effects<Server>) {
      io.setTimer(.viewer, after: Self.viewerInterval)
      viewerCount += 1
      let isInExperiment = viewerCount * injection.percent % 100 < injection.percent
      let viewer = Viewer(number: viewerCount, injection: isInExperiment ? injection : nil)
      if settings.staleConfigPolicy == .expire,
        io.monotonic - caches[viewer.cacheIndex].configTime > Self.configTTL
      {
        finish(viewer, error: "its cached config has expired", &io)
        return
      }
      call(recs, for: viewer, &io)
    }

    /// `number` identifies a viewer or, in a response from `config`, is an index into `caches`.
    mutating func handleResponse(_ number: Int, from sender: NodeID, _ io: inout Effects<Server>) {
      if sender == config {
        caches[number].configTime = io.monotonic
        return
      }
      guard let viewer = waitingViewers[number], viewer.awaitedNode == sender else { return }
      if sender == recs || sender == profile {
        call(caches[viewer.cacheIndex].videoServer, for: viewer, &io)
        return
      }
      if isAddressExpired(for: viewer, at: io.monotonic) {
        caches[viewer.cacheIndex].addressTime = io.monotonic
      }
      finish(viewer, error: nil, &io)
    }

    mutating func handleTimeout(_ number: Int, _ settings: StreamingService, _ io: inout Effects<Server>) {
      guard var viewer = waitingViewers[number] else { return }
      if viewer.awaitedNode == recs {
        call(settings.fallback == .remote ? profile : caches[viewer.cacheIndex].videoServer, for: viewer, &io)
        return
      }
      if viewer.awaitedNode == profile {
        finish(viewer, error: "the fallback needs \(profile)", &io)
        return
      }
      viewer.videoTimeoutCount += 1
      if viewer.videoTimeoutCount == 2 {
        finish(viewer, error: "no video server responds", &io)
        return
      }
      guard settings.addressPolicy == .failover || isAddressExpired(for: viewer, at: io.monotonic) else {
        finish(viewer, error: "it's still using \(viewer.awaitedNode)'s address", &io)
        return
      }
      let otherServer = viewer.awaitedNode == east ? west : east
      caches[viewer.cacheIndex].videoServer = otherServer
      caches[viewer.cacheIndex].addressTime = io.monotonic
      call(otherServer, for: viewer, &io)
    }

    private func isAddressExpired(for viewer: Viewer, at now: Instant) -> Bool {
      now - caches[viewer.cacheIndex].addressTime >= Self.addressTTL
    }

    /// Sends a message, or drops it if the scenario doesn't include the node.
    private func send(_ message: Server.Message, to node: NodeID, _ io: inout Effects<Server>) {
      if node.index < nodeCount { io.send(message, to: node) }
    }

    private mutating func call(_ node: NodeID, for viewer: Viewer, _ io: inout Effects<Server>) {
      var viewer = viewer
      viewer.awaitedNode = node
      waitingViewers[viewer.number] = viewer
      send(.request(viewer.number, without: viewer.injection?.victim), to: node, &io)
      io.setTimer(.timeout(viewer.number), after: Self.timeout)
    }

    private mutating func finish(_ viewer: Viewer, error: Note?, _ io: inout Effects<Server>) {
      waitingViewers[viewer.number] = nil
      io.cancel(.timeout(viewer.number))
      // Log only the first in a series of errors. Skip the note if the scenario doesn't include the awaited
      // node, because a note can only mention nodes that exist.
      if let error, viewer.awaitedNode.index < nodeCount, !outcomes.recent.contains(false) {
        io.note("can't start playback because \(error)")
      }
      outcomes.record(succeeded: error == nil, at: io.monotonic)
      guard viewer.injection?.number == injection.number else { return }
      if error == nil { startedCount += 1 } else { failedCount += 1 }
    }
  }

  /// The result of an experiment. `unclear` means that the monkey couldn't observe the experiment to the end,
  /// or that no viewers took part.
  enum Verdict: String, CaseIterable, Sendable { case running, passed, refuted, unclear }

  /// A test of the hypothesis that playback still works without `victim`.
  struct Experiment: Sendable {
    let victim: NodeID
    let percent: Int
    let start: Instant
    let end: Instant
    var viewerCount = 0
    var errorCount = 0
    var verdict = Verdict.running
    /// Whether the victim is really crashed, instead of ignoring a share of the requests.
    var isCrash: Bool { percent == 100 }

    var tableRow: [Value] {
      [.node(victim), .time(start - .zero), .int(viewerCount), .int(errorCount), .text(verdict.rawValue)]
    }
  }

  /// The monkey's persistent state. It ensures that a monkey that has aborted its experiments doesn't resume
  /// them after a crash.
  struct Schedule: Sendable {
    /// How many experiments have started. They're numbered from 1, so this also identifies the latest one.
    var begun = 0
    /// Whether another experiment should run.
    var isDue = true
  }

  /// The chaos monkey, which runs one experiment at a time.
  struct Monkey: Sendable {
    var schedule = Schedule()
    private var current: Experiment?
    private var past: [Experiment] = []
    /// The services that `target random` hasn't picked yet in this round.
    private var remainingTargets: [NodeID] = []
    private var cooldownEnd = Instant.zero
    private var lastReportTime = Instant.zero
    private static let probeInterval = Duration.milliseconds(250)
    private static let cooldown = Duration.seconds(1)
    /// The service is in its steady state when at least this percentage of viewers start a movie.
    private static let steadyStatePercent = 95
    private static let maxPastExperiments = 49

    init(_ power: PowerOn<Schedule>) {
      if case .restart(let savedSchedule) = power { schedule = savedSchedule }
    }

    var experiments: [Experiment] { current.map { past + [$0] } ?? past }

    mutating func inheritStatistics(from previous: Monkey) {
      past = previous.past
      current = previous.current
      endExperiment(as: .unclear)
    }

    mutating func start(_ settings: StreamingService, _ io: inout Effects<Server>) {
      // After a restart, the previous experiment's victim may still be down.
      cooldownEnd = io.monotonic + (schedule.begun == 0 ? Self.cooldown : Self.cooldown + settings.outage)
      probe(&io)
    }

    mutating func tick(_ io: inout Effects<Server>) {
      if let current, io.monotonic - lastReportTime > .seconds(1) {
        io.note("abandons the experiment on \(current.victim): api stopped reporting")
        endExperiment(as: .unclear)
      }
      probe(&io)
    }

    /// Evaluates a report from `api`, and starts, continues or ends an experiment accordingly.
    mutating func evaluateReport(
      _ number: Int, started: Int, failed: Int, _ settings: StreamingService, _ io: inout Effects<Server>
    ) {
      let now = io.monotonic
      let isSteady = started * 100 >= (started + failed) * Self.steadyStatePercent
      guard var experiment = current else {
        // Only start an experiment from the steady state, with no fault being injected.
        if number == 0, isSteady, started > 0, schedule.isDue, now >= cooldownEnd {
          startExperiment(settings, &io)
        }
        return
      }
      guard number == schedule.begun else { return }
      lastReportTime = now
      experiment.viewerCount += started + failed
      experiment.errorCount += failed
      if !isSteady, experiment.verdict == .running {
        experiment.verdict = .refuted
        io.note("finds a weakness: playback fails without \(experiment.victim)")
        if settings.abortsOnFailure { schedule.isDue = false }
      }
      current = experiment
      let isAborted = settings.abortsOnFailure && !isSteady && !experiment.isCrash
      guard isAborted || now >= experiment.end else { return }
      io.note("\(isAborted ? "aborts" : "ends") the experiment on \(experiment.victim)")
      endExperiment(as: experiment.viewerCount > 0 ? .passed : .unclear)
      cooldownEnd = now + Self.cooldown
      probe(&io)
    }

    private mutating func startExperiment(_ settings: StreamingService, _ io: inout Effects<Server>) {
      guard let victim = chooseVictim(settings.target, &io.random) else { return }
      let now = io.monotonic
      let experiment = Experiment(
        victim: victim, percent: settings.blastRadius, start: now, end: now + settings.outage)
      schedule = Schedule(begun: schedule.begun + 1, isDue: settings.target == .random)
      current = experiment
      lastReportTime = now
      cooldownEnd = experiment.end + Self.cooldown
      io.note("takes down \(victim) for \(settings.blastRadius)% of viewers")
      if experiment.isCrash { io.crash(victim, for: settings.outage) }
      probe(&io)
    }

    private mutating func chooseVictim(_ target: Target, _ random: inout Random) -> NodeID? {
      switch target {
      case .nobody: return nil
      case .random:
        if remainingTargets.isEmpty { remainingTargets = services }
        return remainingTargets.remove(at: Int(random.below(Int64(remainingTargets.count))))
      default: return Target.allCases.firstIndex(of: target).map { NodeID($0) }
      }
    }

    private func probe(_ io: inout Effects<Server>) {
      let number = current == nil ? 0 : schedule.begun
      let taggedVictim = current?.isCrash == true ? nil : current?.victim
      io.send(.probe(number, without: taggedVictim, percent: current?.percent ?? 100), to: api)
      io.setTimer(.probe, after: Self.probeInterval)
    }

    /// Ends the current experiment with `verdict`, unless it has already been refuted.
    private mutating func endExperiment(as verdict: Verdict) {
      guard var experiment = current else { return }
      if experiment.verdict == .running { experiment.verdict = verdict }
      past = Array((past + [experiment]).suffix(Self.maxPastExperiments))
      current = nil
    }
  }
}
