import Engine
import ServiceParts

extension APIGateway {
  /// The gateway or one of its two services. Any additional nodes are idle.
  ///
  /// Each request holds a thread until the service responds or `timeout` expires, and fails immediately if no
  /// thread is free. With `bulkhead`, each service gets its own half of the threads. With `breaker`, each
  /// service has a `CircuitBreaker` that counts errors, timeouts and rejected requests as failures. With
  /// `fallback`, a list of popular movies replaces a failed response from recs.
  struct Server: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      case request(Int), response(Int, ok: Bool)

      var callTag: CallTag? {
        switch self {
        case .request(let number): .call(number)
        case .response(let number, let isOK): .answer(number, failure: isOK ? nil : "internal error")
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case arrive(NodeID), timeout(Int), done(Int)
    }

    /// An outstanding call to a service.
    struct Call: Sendable {
      let number: Int
      let start: Int64
      /// Zero if it has none.
      let timeout: Duration
      /// Nil if breakers were disabled when the call started.
      let permit: CircuitBreaker.Permit?
    }

    /// The gateway's state for one service. Each outstanding call holds a thread.
    struct Dependency: Sendable {
      let node: NodeID
      var calls: [Call] = []
      var breaker = CircuitBreaker()
      var recentCalls = SlidingWindowCounter()
      var recentFailures = SlidingWindowCounter()
      /// The failures that were due to an open breaker, and those that were due to a lack of threads.
      var recentShortCircuits = SlidingWindowCounter()
      var recentRejections = SlidingWindowCounter()
      /// The failures in which the service answered with an error.
      var recentErrors = SlidingWindowCounter()
      /// The size of the bulkhead at the last rejection, or nil if the threads were shared.
      var fullBulkheadSize: Int?
      /// When a request last failed, and what its user got.
      var lastFailure: (time: Int64, outcome: Outcome)?

      /// How long a call can hold its thread before it counts as blocked, in microseconds.
      static let blockedAge: Int64 = 200_000

      func isBlocked(at now: Int64) -> Bool { calls.contains { now - $0.start > Self.blockedAge } }
    }

    private(set) var settings: APIGateway
    /// The number of calls made so far. It's persisted so that a late response can't match a newer call.
    private(set) var disk: Int
    private(set) var dependencies: [Dependency] = []
    private(set) var workers = WorkerPool<Int>()
    private(set) var longestWait = LongestWait()
    private(set) var now: Int64 = 0
    private(set) var playbackRequests = SlidingWindowCounter()
    private(set) var playbackStarts = SlidingWindowCounter()
    private(set) var tallies = Outcome.allCases.map { _ in 0 }

    init(_ id: NodeID, _ nodeCount: Int, _ settings: APIGateway, calls: Int) {
      self.settings = settings
      disk = calls
      guard id == APIGateway.gateway else { return }
      let services = [APIGateway.recs, APIGateway.playback].filter { $0.index < nodeCount }
      dependencies = services.map { Dependency(node: $0) }
    }

    var busyThreadCount: Int { dependencies.reduce(0) { $0 + $1.calls.count } }

    mutating func start(_ io: inout Effects<Self>) {
      for dependency in dependencies {
        schedule(.arrive(dependency.node), within: APIGateway.arrivalInterval, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .arrive(let service):
        startCall(service == APIGateway.recs ? 0 : 1, &io)
        schedule(timer, within: APIGateway.arrivalInterval, &io)
      case .timeout(let number): finishCall(number, .timeout, &io)
      case .done(let worker):
        guard let number = workers.finish(worker) else { return }
        let isError = io.id == APIGateway.recs && io.random.chance(ppm: settings.recsErrorPercent * 10_000)
        io.send(.response(number, ok: !isError), to: APIGateway.gateway)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .request(let number):
        let worker = workers.start(number)
        schedule(.done(worker), within: settings.serviceTime(of: io.id), &io)
      case .response(let number, let isOK):
        io.cancel(.timeout(number))
        finishCall(number, isOK ? .success : .error, &io)
      }
    }

    private func schedule(_ timer: Timer, within range: ClosedRange<Int64>, _ io: inout Effects<Self>) {
      let delay = io.random.microseconds(range.lowerBound, through: range.upperBound)
      io.setTimer(timer, after: .microseconds(delay))
    }

    /// Calls the dependency at `index` if its breaker admits the call and a thread is free. Hystrix makes
    /// these two checks in the same order.
    private mutating func startCall(_ index: Int, _ io: inout Effects<Self>) {
      // A request that's turned away leaves its number to the next one.
      let number = disk + 1
      io.beginSample(number, index == 0 ? "a request for recommendations" : "a request to play a movie")
      var permit: CircuitBreaker.Permit?
      if settings.usesBreakers {
        permit = dependencies[index].breaker.admit(at: now, settings.breakerSettings)
        if permit == nil {
          dependencies[index].recentShortCircuits.record(now)
          let state = dependencies[index].breaker.state.rawValue
          let service = index == 0 ? "recs" : "playback"
          let reason = "gateway made no call, because its circuit breaker for \(service) was \(state)."
          io.endSample(number, failure(index, after: reason))
          recordOutcome(index, nil, succeeded: false, &io)
          return
        }
      }
      let hasFreeThread =
        settings.usesBulkheads
        ? dependencies[index].calls.count < settings.threadCount / 2 : busyThreadCount < settings.threadCount
      guard hasFreeThread else {
        dependencies[index].recentRejections.record(now)
        dependencies[index].fullBulkheadSize = settings.usesBulkheads ? settings.threadCount / 2 : nil
        io.endSample(
          number, failure(index, after: "gateway made no call, because it had no free thread for it."))
        recordOutcome(index, permit, succeeded: false, &io)
        return
      }
      disk = number
      dependencies[index].recentCalls.record(now)
      dependencies[index].calls.append(
        Call(number: disk, start: now, timeout: settings.timeout, permit: permit))
      io.send(.request(disk), to: dependencies[index].node)
      if settings.timeout > .zero { io.setTimer(.timeout(disk), after: settings.timeout) }
    }

    private enum CallResult { case success, error, timeout }

    private mutating func finishCall(_ number: Int, _ result: CallResult, _ io: inout Effects<Self>) {
      for index in dependencies.indices {
        guard let position = dependencies[index].calls.firstIndex(where: { $0.number == number }) else {
          continue
        }
        let call = dependencies[index].calls.remove(at: position)
        longestWait.record(from: Instant(microseconds: call.start), to: io.monotonic)
        if result == .error { dependencies[index].recentErrors.record(now) }
        io.endSample(number, result == .success ? .served : failure(index))
        recordOutcome(index, call.permit, succeeded: result == .success, &io)
      }
    }

    /// Says what a user got when the dependency at `index` didn't serve them, after any sentence on why.
    private func failure(_ index: Int, after reason: String? = nil) -> SampleOutcome {
      let lead = reason.map { $0 + " " } ?? ""
      guard index == 0, settings.usesFallback else { return .failed(lead + "The user got an error.") }
      return .degraded(lead + "The user got popular movies instead.")
    }

    /// Records a request's outcome in the tallies and in the dependency's breaker.
    private mutating func recordOutcome(
      _ index: Int, _ permit: CircuitBreaker.Permit?, succeeded: Bool, _ io: inout Effects<Self>
    ) {
      let service = dependencies[index].node
      let outcome: Outcome
      if service == APIGateway.recs {
        let failure: Outcome = settings.usesFallback ? .popular : .error
        outcome = succeeded ? .personal : failure
      } else {
        outcome = succeeded ? .started : .failed
        playbackRequests.record(now)
        if succeeded { playbackStarts.record(now) }
      }
      if !succeeded {
        dependencies[index].recentFailures.record(now)
        dependencies[index].lastFailure = (now, outcome)
      }
      tallies[outcome.rawValue] += 1
      guard let permit, settings.usesBreakers else { return }
      let previousState = dependencies[index].breaker.state
      dependencies[index].breaker.record(permit, succeeded: succeeded, at: now, settings.breakerSettings)
      let breaker = dependencies[index].breaker
      if breaker.state != previousState {
        io.report(APIGatewayDecision(service: service, breaker: breaker, previousState: previousState))
      }
    }

    mutating func reconfigure(_ settings: APIGateway) {
      self.settings = settings
      guard !settings.usesBreakers else { return }
      for index in dependencies.indices { dependencies[index].breaker = CircuitBreaker() }
    }

    mutating func inheritStatistics(from previous: Server) { tallies = previous.tallies }

    /// Returns the percentage of the last second's playback requests that succeeded, if there were any.
    func playbackPercent(at now: Int64) -> Int? {
      let total = playbackRequests.count(at: now)
      return total == 0 ? nil : playbackStarts.count(at: now) * 100 / total
    }
  }

  /// The outcome of a request: `started` or `failed` for playback, and one of the other three for recs.
  enum Outcome: Int, CaseIterable { case started, failed, personal, popular, error }

  static let recs = NodeID(0)
  static let gateway = NodeID(1)
  static let playback = NodeID(2)
  /// The interval between requests for one service, in microseconds. This range yields an average of 15
  /// requests per second.
  private static let arrivalInterval: ClosedRange<Int64> = 33_333...100_000

  private var breakerSettings: CircuitBreaker.Settings {
    CircuitBreaker.Settings(
      window: rollingWindow.inMicroseconds, volumeThreshold: volumeThreshold, errorThreshold: errorThreshold,
      sleepWindow: sleepWindow.inMicroseconds)
  }

  func meanServiceTime(of service: NodeID) -> Duration {
    service == Self.recs ? recsLatency : .milliseconds(50)
  }

  /// Returns the range of a service's processing time, in microseconds.
  private func serviceTime(of service: NodeID) -> ClosedRange<Int64> {
    let mean = meanServiceTime(of: service).inMicroseconds
    let spread = mean / 5
    return (mean - spread)...(mean + spread)
  }

  /// Returns an upper bound on a fault-free call's duration, in microseconds.
  private func maxCallDuration(to service: NodeID) -> Int64 {
    serviceTime(of: service).upperBound + 4 * Self.latency.inMicroseconds
  }

  /// Returns whether, with these settings and no faults, every request for the service succeeds.
  func isHealthy(_ service: NodeID) -> Bool {
    if service == Self.recs, recsErrorPercent > 0 { return false }
    if timeout > .zero, timeout.inMicroseconds <= maxCallDuration(to: service) { return false }
    let maxDuration = max(maxCallDuration(to: service), usesBulkheads ? 0 : maxCallDuration(to: Self.recs))
    return Int(maxDuration / Self.arrivalInterval.lowerBound) < threadCount / 2
  }
}
