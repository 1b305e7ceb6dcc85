import Engine

/// The two active roles in `StreamingService`: the `api` front end and the chaos monkey.
extension StreamingService {
  /// The fault that `api` is currently injecting.
  struct Injection: Sendable {
    /// The experiment's number, or 0 between experiments.
    var number = 0
    /// The node that should ignore the affected viewers' requests, or nil if no requests are tagged.
    var victim: NodeID?
    /// The percentage of viewers who are in the experiment.
    var percent = 100
  }

  /// The `api` node, which calls each service in turn on behalf of a viewer.
  struct Front: Sendable {
    /// The video server that `api` is using, and when it last refreshed that address and its configuration.
    private struct Cache: Sendable {
      var video = StreamingService.east
      var resolved = Instant.zero
      var configured = Instant.zero
    }

    /// A viewer whose movie hasn't started yet.
    private struct Viewer: Sendable {
      let number: Int
      /// Nil if the viewer isn't in the experiment.
      let injection: Injection?
      var awaited = StreamingService.recs
      var silentVideoServers = 0
      var group: Int { injection?.victim == nil ? 0 : 1 }
    }

    private let nodes: Int
    /// Tagged viewers use the second cache, so that an experiment can't affect anyone else.
    private var caches = [Cache(), Cache()]
    private var waiting: [Int: Viewer] = [:]
    private var injection = Injection()
    private var probed = Instant.zero
    private var viewers = 0
    /// The experiment's successful playback requests since the previous report.
    private var started = 0
    /// The experiment's failed playback requests since the previous report.
    private var failed = 0
    private(set) var outcomes = Outcomes()
    private static let interval = Duration.milliseconds(50)
    private static let timeout = Duration.milliseconds(45)
    private static let addressLife = Duration.seconds(30)
    private static let settingsLife = Duration.seconds(6)

    init(nodes: Int) { self.nodes = nodes }
    mutating func keepMeasures(of previous: Front) { outcomes = previous.outcomes }

    mutating func start(_ io: inout Effects<Party>) {
      caches[0] = Cache(resolved: io.monotonic, configured: io.monotonic)
      io.setTimer(.viewer, after: .milliseconds(1))
      refresh(&io)
    }

    mutating func refresh(_ io: inout Effects<Party>) {
      // Stop injecting the fault if the monkey is no longer supervising it.
      if injection.number > 0, io.monotonic - probed > .seconds(1) {
        injection = Injection()
        started = 0
        failed = 0
      }
      send(.request(0, without: nil), to: config, &io)
      if let victim = injection.victim { send(.request(1, without: victim), to: config, &io) }
      io.setTimer(.refresh, after: .seconds(1))
    }

    /// Reports to the monkey, and switches to the injection that it asked for.
    mutating func follow(_ next: Injection, _ io: inout Effects<Party>) {
      send(.report(injection.number, started: started, failed: failed), to: monkey, &io)
      if next.number != injection.number { caches[1] = caches[0] }
      injection = next
      probed = io.monotonic
      started = 0
      failed = 0
    }

    mutating func welcome(_ settings: StreamingService, _ io: inout Effects<Party>) {
      io.setTimer(.viewer, after: Self.interval)
      viewers += 1
      let isInExperiment = viewers * injection.percent % 100 < injection.percent
      let viewer = Viewer(number: viewers, injection: isInExperiment ? injection : nil)
      if settings.expiry == .expire, io.monotonic - caches[viewer.group].configured > Self.settingsLife {
        finish(viewer, error: "its cached config has expired", &io)
        return
      }
      ask(recs, for: viewer, &io)
    }

    mutating func hear(_ number: Int, from sender: NodeID, _ io: inout Effects<Party>) {
      if sender == config {
        caches[number].configured = io.monotonic
        return
      }
      guard let viewer = waiting[number], viewer.awaited == sender else { return }
      if sender == recs || sender == profile {
        ask(caches[viewer.group].video, for: viewer, &io)
        return
      }
      if isAddressOld(for: viewer, at: io.monotonic) { caches[viewer.group].resolved = io.monotonic }
      finish(viewer, error: nil, &io)
    }

    mutating func miss(_ number: Int, _ settings: StreamingService, _ io: inout Effects<Party>) {
      guard var viewer = waiting[number] else { return }
      if viewer.awaited == recs {
        ask(settings.fallback == .remote ? profile : caches[viewer.group].video, for: viewer, &io)
        return
      }
      if viewer.awaited == profile {
        finish(viewer, error: "the fallback needs \(profile)", &io)
        return
      }
      viewer.silentVideoServers += 1
      if viewer.silentVideoServers == 2 {
        finish(viewer, error: "no video server responds", &io)
        return
      }
      guard settings.address == .failover || isAddressOld(for: viewer, at: io.monotonic) else {
        finish(viewer, error: "it's still using \(viewer.awaited)'s address", &io)
        return
      }
      let other = viewer.awaited == east ? west : east
      caches[viewer.group].video = other
      caches[viewer.group].resolved = io.monotonic
      ask(other, for: viewer, &io)
    }

    private func isAddressOld(for viewer: Viewer, at now: Instant) -> Bool {
      now - caches[viewer.group].resolved >= Self.addressLife
    }

    /// Sends a message, or drops it if the scenario doesn't include the node.
    private func send(_ message: Party.Message, to node: NodeID, _ io: inout Effects<Party>) {
      if node.index < nodes { io.send(message, to: node) }
    }

    private mutating func ask(_ node: NodeID, for viewer: Viewer, _ io: inout Effects<Party>) {
      var viewer = viewer
      viewer.awaited = node
      waiting[viewer.number] = viewer
      send(.request(viewer.number, without: viewer.injection?.victim), to: node, &io)
      io.setTimer(.timeout(viewer.number), after: Self.timeout)
    }

    private mutating func finish(_ viewer: Viewer, error: Note?, _ io: inout Effects<Party>) {
      waiting[viewer.number] = nil
      io.cancel(.timeout(viewer.number))
      // Log only the first in a series of errors. A note can only mention a node that exists.
      if let error, viewer.awaited.index < nodes, !outcomes.recent.contains(false) {
        io.note("can't start playback because \(error)")
      }
      outcomes.count(isServed: error == nil, at: io.monotonic)
      guard viewer.injection?.number == injection.number else { return }
      if error == nil { started += 1 } else { failed += 1 }
    }
  }

  /// The result of an experiment. It's `unclear` if the monkey couldn't observe it to the end.
  enum Verdict: String, CaseIterable, Sendable { case running, passed, refuted, unclear }

  /// A test of the hypothesis that playback still works without `victim`.
  struct Experiment: Sendable {
    let victim: NodeID
    let percent: Int
    let begin: Instant
    let end: Instant
    var viewers = 0
    var errors = 0
    var verdict = Verdict.running
    var isCrash: Bool { percent == 100 }

    var row: [Value] {
      [.node(victim), .time(begin - .zero), .int(viewers), .int(errors), .text(verdict.rawValue)]
    }
  }

  /// The monkey's persistent state, which keeps an abort in effect across a crash.
  struct Orders: Sendable {
    /// The number of experiments started so far, which is also the latest one's number.
    var begun = 0
    /// Whether another experiment should run.
    var isDue = true
  }

  /// The chaos monkey, which runs one experiment at a time.
  struct Monkey: Sendable {
    var orders = Orders()
    private var current: Experiment?
    private var past: [Experiment] = []
    /// The services that `target random` hasn't picked yet in this round.
    private var undrawn: [NodeID] = []
    private var restsUntil = Instant.zero
    private var reported = Instant.zero
    private static let interval = Duration.milliseconds(250)
    private static let rest = Duration.seconds(1)
    private static let steadyStatePercent = 95
    private static let maxPastExperiments = 49

    init(_ power: PowerOn<Orders>) {
      if case .restart(let savedState) = power { orders = savedState }
    }

    var experiments: [Experiment] { current.map { past + [$0] } ?? past }

    mutating func keepMeasures(of previous: Monkey) {
      past = previous.past
      current = previous.current
      close(as: .unclear)
    }

    mutating func start(_ settings: StreamingService, _ io: inout Effects<Party>) {
      // After a restart, the previous experiment's victim may still be down.
      restsUntil = io.monotonic + (orders.begun == 0 ? Self.rest : Self.rest + settings.outage)
      probe(&io)
    }

    mutating func tick(_ io: inout Effects<Party>) {
      if let current, io.monotonic - reported > .seconds(1) {
        io.note("abandons the experiment on \(current.victim): api stopped reporting")
        close(as: .unclear)
      }
      probe(&io)
    }

    /// Evaluates a report from `api`, and starts, continues or ends an experiment accordingly.
    mutating func judge(
      _ number: Int, started: Int, failed: Int, _ settings: StreamingService, _ io: inout Effects<Party>
    ) {
      let now = io.monotonic
      let isSteady = started * 100 >= (started + failed) * Self.steadyStatePercent
      guard var experiment = current else {
        if number == 0, isSteady, started > 0, orders.isDue, now >= restsUntil { begin(settings, &io) }
        return
      }
      guard number == orders.begun else { return }
      reported = now
      experiment.viewers += started + failed
      experiment.errors += failed
      if !isSteady, experiment.verdict == .running {
        experiment.verdict = .refuted
        io.note("finds a weakness: playback fails without \(experiment.victim)")
        if settings.abort { orders.isDue = false }
      }
      current = experiment
      let isAborted = settings.abort && !isSteady && !experiment.isCrash
      guard isAborted || now >= experiment.end else { return }
      io.note("\(isAborted ? "aborts" : "ends") the experiment on \(experiment.victim)")
      close(as: experiment.viewers > 0 ? .passed : .unclear)
      restsUntil = now + Self.rest
      probe(&io)
    }

    private mutating func begin(_ settings: StreamingService, _ io: inout Effects<Party>) {
      guard let victim = choose(settings.target, &io.random) else { return }
      let now = io.monotonic
      let experiment = Experiment(
        victim: victim, percent: settings.blast, begin: now, end: now + settings.outage)
      orders = Orders(begun: orders.begun + 1, isDue: settings.target == .random)
      current = experiment
      reported = now
      restsUntil = experiment.end + Self.rest
      io.note("takes down \(victim) for \(settings.blast)% of viewers")
      if experiment.isCrash { io.crash(victim, for: settings.outage) }
      probe(&io)
    }

    private mutating func choose(_ target: Target, _ random: inout Random) -> NodeID? {
      switch target {
      case .nobody: return nil
      case .random:
        if undrawn.isEmpty { undrawn = services }
        return undrawn.remove(at: Int(random.below(Int64(undrawn.count))))
      default: return Target.allCases.firstIndex(of: target).map { NodeID($0) }
      }
    }

    private func probe(_ io: inout Effects<Party>) {
      let number = current == nil ? 0 : orders.begun
      let taggedVictim = current?.isCrash == true ? nil : current?.victim
      io.send(.probe(number, without: taggedVictim, percent: current?.percent ?? 100), to: api)
      io.setTimer(.probe, after: Self.interval)
    }

    /// Ends the current experiment with `verdict`, unless it has already been refuted.
    private mutating func close(as verdict: Verdict) {
      guard var experiment = current else { return }
      if experiment.verdict == .running { experiment.verdict = verdict }
      past = Array((past + [experiment]).suffix(Self.maxPastExperiments))
      current = nil
    }
  }
}
