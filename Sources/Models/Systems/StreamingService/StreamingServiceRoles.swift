import Engine

/// The viewers of `StreamingService`, and the services that they use.
extension StreamingService {
  /// The gateway or a service behind it. Each calls its dependencies one at a time, and then responds.
  struct Service: Sendable {
    /// A request that's waiting for a dependency.
    private struct Job: Sendable {
      let viewer: Int
      let caller: NodeID
      let tag: Tag?
      var callee = StreamingService.api
      var callCount = 0
      var picks: Picks?
    }

    /// A call to a dependency that has been answered or has timed out.
    struct Call: Sendable {
      let callee: NodeID
      let end: Instant
      let isAnswered: Bool
    }

    private(set) var handledCount = 0
    /// The calls that ended within a second of the latest one, oldest first.
    private(set) var recentCalls: [Call] = []
    private(set) var lastFailure: Failure?
    private var jobs: [Int: Job] = [:]
    /// On `api`, when the keys were last refreshed.
    private(set) var keyTime: Instant?
    /// On `api`, the same for the viewers who have to do without `auth`. Keeping it apart stops an experiment
    /// from affecting anyone else.
    private var experimentalKeys: (tag: Tag, time: Instant?)?
    /// On `playback`, how many viewers have been sent to an edge, outside and inside the experimental group.
    /// With a single count, a group of every third viewer would always get the same edge.
    private var turns = [0, 0]
    static let keyTTL = Duration.seconds(6)

    func fetchKeys(_ io: inout Effects<Server>) {
      io.send(.fetchKeys, to: auth)
      io.setTimer(.refresh, after: .seconds(1))
    }

    mutating func receive(
      _ message: Server.Message, from sender: NodeID, _ settings: StreamingService,
      _ io: inout Effects<Server>
    ) {
      switch message {
      case .request(let viewer, let tag) where tag?.victim != io.id && jobs[viewer] == nil:
        begin(Job(viewer: viewer, caller: sender, tag: tag), settings, &io)
      case .response(let viewer, let picks):
        guard var job = jobs[viewer], job.callee == sender else { return }
        record(Call(callee: sender, end: io.monotonic, isAnswered: true))
        job.picks = job.picks ?? picks
        resume(job, &io)
      case .failure(let viewer, let failure):
        guard let job = jobs[viewer], job.callee == sender else { return }
        record(Call(callee: sender, end: io.monotonic, isAnswered: true))
        finish(job, failure, &io)
      case .signIn where io.id == api: io.send(message, to: auth)
      case .signIn(let number, let tag) where tag?.victim != auth:
        handledCount += 1
        io.send(.token(number), to: sender)
      case .token: io.send(message, to: viewers)
      case .fetchKeys: io.send(.keys, to: sender)
      case .keys: keyTime = io.monotonic
      default: break
      }
    }

    private mutating func begin(_ job: Job, _ settings: StreamingService, _ io: inout Effects<Server>) {
      switch io.id {
      case api:
        guard let time = keyTime(for: job.tag) else { return finish(job, .noKeys, &io) }
        let isExpired = settings.staleKeyPolicy == .expire && io.monotonic - time > Self.keyTTL
        if isExpired { finish(job, .expiredKeys, &io) } else { call(recs, for: job, &io) }
      case recs: call(profile, for: job, &io)
      case playback:
        let group = job.tag == nil ? 0 : 1
        call(edges[turns[group] % edges.count], for: job, &io)
        turns[group] += 1
      default: finish(job, nil, &io)
      }
    }

    private mutating func record(_ call: Call) {
      recentCalls.removeFirst(recentCalls.prefix { call.end - $0.end > .seconds(1) }.count)
      recentCalls.append(call)
    }

    private mutating func keyTime(for tag: Tag?) -> Instant? {
      guard let tag, tag.victim == auth else { return keyTime }
      if experimentalKeys?.tag != tag { experimentalKeys = (tag, keyTime) }
      return experimentalKeys?.time
    }

    /// Takes the next step after a dependency has responded.
    private mutating func resume(_ job: Job, _ io: inout Effects<Server>) {
      switch (io.id, job.callee) {
      case (api, recs): call(playback, for: job, &io)
      case (api, profile): call(playback, for: job, with: .popular, &io)
      case (recs, profile): call(ml, for: job, with: .personal, &io)
      default: finish(job, nil, &io)
      }
    }

    mutating func handleTimeout(_ viewer: Int, _ settings: StreamingService, _ io: inout Effects<Server>) {
      guard var job = jobs[viewer] else { return }
      record(Call(callee: job.callee, end: io.monotonic, isAnswered: false))
      switch (io.id, job.callee) {
      case (api, recs): call(settings.fallback == .remote ? profile : playback, for: job, with: .popular, &io)
      case (api, profile): finish(job, .fallbackSilent, &io)
      case (api, _): finish(job, .playbackSilent, &io)
      case (recs, profile):
        // With no history, there's nothing to recommend. The gateway will time out and use its fallback.
        jobs[viewer] = nil
      case (recs, _):
        job.picks = .unranked
        finish(job, nil, &io)
      default:
        let failsOver = settings.addressPolicy == .failover
        guard job.callCount < edges.count else {
          return finish(job, failsOver ? .allEdgesSilent : .edgeSilent, &io)
        }
        let nextEdge = edges.first { $0 > job.callee } ?? edges[0]
        call(failsOver ? nextEdge : job.callee, for: job, &io)
      }
    }

    /// Calls a dependency. `picks` is what the job will respond with if all goes well from here on.
    private mutating func call(
      _ callee: NodeID, for job: Job, with picks: Picks? = nil, _ io: inout Effects<Server>
    ) {
      var job = job
      job.callee = callee
      job.callCount += 1
      job.picks = picks ?? job.picks
      jobs[job.viewer] = job
      io.send(.request(job.viewer, tag: job.tag), to: callee)
      io.setTimer(.timeout(job.viewer), after: Self.timeout(calling: callee))
    }

    /// A service that has dependencies of its own needs time for those calls to time out.
    static func timeout(calling callee: NodeID) -> Duration {
      switch callee {
      case playback: .milliseconds(120)
      case recs: .milliseconds(80)
      default: .milliseconds(30)
      }
    }

    private mutating func finish(_ job: Job, _ failure: Failure?, _ io: inout Effects<Server>) {
      if jobs.removeValue(forKey: job.viewer) != nil { io.cancel(.timeout(job.viewer)) }
      if let failure {
        lastFailure = failure
        return io.send(.failure(job.viewer, failure), to: job.caller)
      }
      handledCount += 1
      io.send(.response(job.viewer, picks: job.picks), to: job.caller)
    }
  }

  /// The viewers' devices, which measure what the viewers experience and report it to the monkey.
  struct Audience: Sendable {
    /// The monkey's latest instructions, and the outcomes that haven't been reported yet.
    private struct Injection: Sendable {
      /// The experiment's number, or 0 between experiments.
      var number = 0
      /// Nil unless a node should ignore the experimental group's requests.
      var victim: NodeID?
      var percent = 100
      var startedCount = 0
      var failedCount = 0

      func includes(_ viewer: Int) -> Bool { viewer * percent % 100 < percent }

      func tag(for viewer: Int) -> Tag? {
        includes(viewer) ? victim.map { Tag(experiment: number, victim: $0) } : nil
      }
    }

    private(set) var plays = Visitors(interval: .milliseconds(50))
    private(set) var signIns = Visitors(interval: .milliseconds(500))
    /// Whether each viewer got both a movie and personal picks.
    private(set) var personalized = OutcomeCounter()
    private(set) var lastFailure: Failure?
    /// What came with the last movie that started.
    private(set) var lastPicks = Picks.personal
    private var injection = Injection()
    /// The last viewer to arrive before the current experiment.
    private var lastEarlierViewer = 0
    private var lastProbeTime = Instant.zero
    /// Longer than all the timeouts that one request can run into behind the gateway.
    static let timeout = Duration.milliseconds(300)
    private static let viewersPerSignIn = 10

    mutating func start(_ io: inout Effects<Server>) {
      plays.start(at: io.monotonic)
      signIns.start(at: io.monotonic)
      // Give api time to fetch its first keys.
      io.setTimer(.viewer, after: plays.interval / 2)
    }

    mutating func admitViewer(_ io: inout Effects<Server>) {
      // Stop injecting the fault if the monkey is no longer supervising it.
      if io.monotonic - lastProbeTime > .seconds(1) { injection = Injection() }
      let viewer = plays.arrive()
      io.beginSample(viewer, "a request to play a movie")
      io.send(.request(viewer, tag: injection.tag(for: viewer)), to: api)
      io.setTimer(.timeout(viewer), after: Self.timeout)
      io.setTimer(.viewer, after: plays.interval)
      guard viewer % Self.viewersPerSignIn == 1 else { return }
      let number = signIns.arrive()
      io.beginSample(-number, "a sign-in")
      io.send(.signIn(number, tag: injection.tag(for: number)), to: api)
      io.setTimer(.signInTimeout(number), after: Self.timeout)
    }

    mutating func receive(_ message: Server.Message, _ io: inout Effects<Server>) {
      switch message {
      case .response(let viewer, let picks):
        guard finishPlay(viewer, picks: picks, &io) else { return }
        lastPicks = picks ?? .popular
        io.endSample(
          viewer, picks == .personal ? .served : .degraded("The movie started, without personal picks."))
      case .failure(let viewer, let failure):
        // Log only the first in a series of errors.
        let isFirst = !plays.outcomes.recent.contains(false)
        guard finishPlay(viewer, picks: nil, &io) else { return }
        lastFailure = failure
        io.endSample(viewer, failure == .gatewaySilent ? .timedOut : .failed("The movie didn't start."))
        if isFirst { io.note("sees a movie fail to start") }
      case .token(let number): finishSignIn(number, succeeded: true, &io)
      case .probe(let number, let victim, let percent):
        io.send(
          .report(injection.number, started: injection.startedCount, failed: injection.failedCount),
          to: monkey)
        if number != injection.number { lastEarlierViewer = plays.lastNumber }
        injection = Injection(number: number, victim: victim, percent: percent)
        lastProbeTime = io.monotonic
      default: break
      }
    }

    mutating func finishSignIn(_ number: Int, succeeded: Bool, _ io: inout Effects<Server>) {
      io.cancel(.signInTimeout(number))
      guard signIns.finish(number, succeeded: succeeded, at: io.monotonic) else { return }
      io.endSample(-number, succeeded ? .served : .timedOut)
    }

    /// Records a viewer's outcome, which is an error if there are no picks. Returns false if it's late.
    private mutating func finishPlay(_ viewer: Int, picks: Picks?, _ io: inout Effects<Server>) -> Bool {
      guard plays.finish(viewer, succeeded: picks != nil, at: io.monotonic) else { return false }
      io.cancel(.timeout(viewer))
      personalized.record(succeeded: picks == .personal, at: io.monotonic)
      if viewer > lastEarlierViewer, injection.includes(viewer) {
        if picks == nil { injection.failedCount += 1 } else { injection.startedCount += 1 }
      }
      return true
    }

    var degradedCount: Int { personalized.failedCount - plays.outcomes.failedCount }

    mutating func inheritStatistics(from previous: Audience) {
      plays.inheritStatistics(from: previous.plays)
      signIns.inheritStatistics(from: previous.signIns)
      personalized = previous.personalized
      lastFailure = previous.lastFailure
    }
  }
}
