import Engine

/// An API gateway in which one slow service can tie up every thread, and so fail requests that never needed
/// it.
///
/// The second node is the gateway. It receives 15 requests per second for recs and another 15 for playback.
/// Each request holds a thread until the service responds or `timeout` expires, and fails immediately if no
/// thread is free. With `bulkhead`, each service gets its own half of the threads. With `breaker`, each
/// service has a `CircuitBreaker` that counts errors, timeouts and rejected requests as failures. With
/// `fallback`, a list of popular movies replaces a failed response from recs. The classic mistakes are
/// sharing one thread pool (`bulkhead off`) and waiting forever (`timeout 0s`).
///
/// The timeout and the breaker use Hystrix's defaults.
struct APIGateway: System {
  var timeout = Duration.seconds(1)
  var bulkhead = true
  var breaker = true
  var fallback = true
  var sleep = Duration.seconds(5)
  var window = Duration.seconds(10)
  var threshold = 50
  var volume = 20
  var threads = 10
  var recsTakes = Duration.milliseconds(50)
  var recsErrors = 0

  init() {}

  static let description = SystemDescription(
    name: "api-gateway", version: 3, title: "Circuit breakers and bulkheads",
    summary: "A gateway calls recs and playback, with timeouts, bulkheads, circuit breakers and a fallback.",
    sources: ["Nygard, Release It!, Pragmatic Bookshelf, 2007", "Netflix, Hystrix wiki: How it Works"],
    leftOut: "retries, adaptive concurrency limits, and services that get slower under load",
    shape: .row, nodes: ["recs", "gateway", "playback"])

  static let latency = Duration.microseconds(500)

  static let parameters: [Parameter<Self>] = [
    .time(
      "timeout", \.timeout, .zero...(.seconds(10)),
      "how long a thread waits for a response; 0s for no timeout"),
    .flag("bulkhead", \.bulkhead, "whether each service gets its own half of the thread pool"),
    .flag("breaker", \.breaker, "whether the gateway stops calling a failing service"),
    .flag("fallback", \.fallback, "whether popular movies are shown when recs fails"),
    .time(
      "sleep", \.sleep, .milliseconds(100)...(.seconds(30)),
      "how long a breaker stays open before a trial request"),
    .time("window", \.window, .seconds(1)...(.seconds(30)), "the length of a breaker's rolling window"),
    .count("threshold", \.threshold, 1...100, "the failure percentage that opens a breaker"),
    .count("volume", \.volume, 1...1_000, "the minimum requests in the window before a breaker can open"),
    .count("threads", \.threads, 2...400, "how many threads the gateway has"),
    .time("recs_latency", \.recsTakes, .milliseconds(1)...(.seconds(10)), "how long recs takes on average"),
    .count("recs_errors", \.recsErrors, 0...100, "the percentage of calls to recs that return an error"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("plays_started", .int, "successful playback requests") { .int($0.tally(.started).total) },
    Metric("plays_failed", .int, "failed playback requests") { .int($0.tally(.failed).total) },
    Metric("popular_pages", .int, "requests for recs that got the fallback") {
      .int($0.tally(.popular).total)
    },
    Metric("error_pages", .int, "requests for recs that got an error") { .int($0.tally(.error).total) },
  ]

  static let series: [Series<Self>] = [
    Series("started", "movies that started", unit: .perSecond, chart: "Playback") { $0.seconds(.started) },
    Series("failed", "movies that failed to start", unit: .perSecond, chart: "Playback") {
      $0.seconds(.failed)
    },
    Series("personal", "personalized pages", unit: .perSecond, chart: "Pages") {
      $0.seconds(.personal)
    },
    Series("popular", "pages with the fallback", unit: .perSecond, chart: "Pages") { $0.seconds(.popular) },
    Series("error", "pages with an error", unit: .perSecond, chart: "Pages") { $0.seconds(.error) },
  ]

  static let invariants: [Invariant<Server>] = [
    Invariant("no service starves another of threads", monitor: StarvationMonitor())
  ]

  static let eventualInvariants: [Invariant<Server>] = [
    Invariant("no thread waits forever for a response") { $0.allSatisfy { !$0.hasLeaked } },
    Invariant("a healthy service's breaker is closed") { $0.allSatisfy(\.callsHealthyServices) },
  ]

  static let settling = APIGateway().recovery

  /// Includes a full window, because the last failure can trip a breaker until it ages out.
  var recovery: Duration {
    let drainTime: Duration = max(timeout, recsTakes) * 3
    return drainTime + window + sleep + Duration.seconds(2)
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Server {
    guard case .restart(let calls) = power else { return Server(id, nodes.count, self, calls: 0) }
    return Server(id, nodes.count, self, calls: calls)
  }

  func adjust(_ node: inout Server) { node.adopt(self) }
}

extension Simulation<APIGateway> {
  fileprivate func tally(_ outcome: APIGateway.Outcome) -> APIGateway.Tally {
    let gateway = replicas.count > 1 ? process(lastAt: APIGateway.gateway) : nil
    return gateway?.tallies[outcome.rawValue] ?? APIGateway.Tally()
  }

  fileprivate func seconds(_ outcome: APIGateway.Outcome) -> [Int] {
    tally(outcome).seconds.series(until: now)
  }
}

extension APIGateway {
  /// The outcome of a request: `started` or `failed` for playback, and one of the other three for recs.
  fileprivate enum Outcome: Int, CaseIterable { case started, failed, personal, popular, error }

  /// How often an outcome has occurred, in total and per second.
  fileprivate struct Tally: Sendable {
    var total = 0
    var seconds = EachSecond()
  }

  static let recs = NodeID(0)
  static let gateway = NodeID(1)
  static let playback = NodeID(2)
  /// The interval between requests for one service, in microseconds. It averages 15 requests per second.
  private static let gap: ClosedRange<Int64> = 33_333...100_000

  private var breakerSettings: CircuitBreaker.Settings {
    CircuitBreaker.Settings(
      window: window.inMicroseconds, volumeThreshold: volume, errorThreshold: threshold,
      sleepWindow: sleep.inMicroseconds)
  }

  /// Returns the range of a service's processing time, in microseconds.
  private func work(of service: NodeID) -> ClosedRange<Int64> {
    let mean = service == Self.recs ? recsTakes.inMicroseconds : 50_000
    let spread = mean / 5
    return (mean - spread)...(mean + spread)
  }

  /// Returns an upper bound on a fault-free call's duration, in microseconds.
  private func longestCall(to service: NodeID) -> Int64 {
    work(of: service).upperBound + 4 * Self.latency.inMicroseconds
  }

  /// Returns whether, with these settings and no faults, every request for the service succeeds.
  private func isHealthy(_ service: NodeID) -> Bool {
    if service == Self.recs, recsErrors > 0 { return false }
    if timeout > .zero, timeout.inMicroseconds <= longestCall(to: service) { return false }
    let maxDuration = max(longestCall(to: service), bulkhead ? 0 : longestCall(to: Self.recs))
    return Int(maxDuration / Self.gap.lowerBound) < threads / 2
  }

  /// The gateway or one of its two services. Any additional nodes are idle.
  struct Server: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case request(Int), response(Int, ok: Bool)
    }

    enum Timer: Hashable, NamedKinds {
      case arrive(NodeID), timeout(Int), done(Int)
    }

    /// An outstanding call to a service.
    private struct Call: Sendable {
      let number: Int
      let since: Int64
      /// Nil if breakers were disabled when the call started.
      let permit: CircuitBreaker.Permit?
    }

    /// The gateway's state for one service. Each outstanding call holds a thread.
    private struct Dependency: Sendable {
      let node: NodeID
      var calls: [Call] = []
      var breaker = CircuitBreaker()
    }

    private(set) var settings: APIGateway
    /// The number of calls made so far. It's persisted so that a late response can't match a newer call.
    private(set) var disk: Int
    private var dependencies: [Dependency] = []
    private var workers = Workers<Int>()
    private var now: Int64 = 0
    private var requested = SlidingWindowCounter()
    private var started = SlidingWindowCounter()
    fileprivate private(set) var tallies = Outcome.allCases.map { _ in Tally() }

    init(_ id: NodeID, _ nodeCount: Int, _ settings: APIGateway, calls: Int) {
      self.settings = settings
      disk = calls
      guard id == APIGateway.gateway else { return }
      let services = [APIGateway.recs, APIGateway.playback].filter { $0.index < nodeCount }
      dependencies = services.map { Dependency(node: $0) }
    }

    fileprivate mutating func adopt(_ settings: APIGateway) {
      self.settings = settings
      guard !settings.breaker else { return }
      for index in dependencies.indices { dependencies[index].breaker = CircuitBreaker() }
    }

    mutating func keepMeasures(of previous: Server) { tallies = previous.tallies }

    private var busyThreads: Int { dependencies.reduce(0) { $0 + $1.calls.count } }

    fileprivate var hasLeaked: Bool {
      let maxAge = settings.recovery.inMicroseconds - 1_000_000
      return dependencies.contains { $0.calls.contains { now - $0.since > maxAge } }
    }

    fileprivate var callsHealthyServices: Bool {
      dependencies.allSatisfy { $0.breaker.state == .closed || !settings.isHealthy($0.node) }
    }

    /// The thread pool as text, such as `rrr.....pp`. Calls to recs fill it from the left, and calls to
    /// playback from the right.
    private var signs: String {
      let recsCount = dependencies[0].calls.count
      let busyCount = busyThreads
      let idleThreads = String(repeating: ".", count: max(0, settings.threads - busyCount))
      return String(repeating: "r", count: recsCount) + idleThreads
        + String(repeating: "p", count: busyCount - recsCount)
    }

    static let fields: [NodeField<Server>] = [
      NodeField("pool", .text, "the threads: r is waiting on recs, p on playback, and a dot is idle") {
        $0.dependencies.isEmpty ? .none : .text($0.signs)
      },
      NodeField("plays", .percent, "successful playback requests in the last second") {
        $0.dependencies.isEmpty ? .none : $0.startedShare
      },
      NodeField("circuit", .text, "the breaker for recs: closed, open or half-open") { node in
        node.dependencies.first.map { .text($0.breaker.state.rawValue) } ?? .none
      },
      NodeField("busy", .int, "on a service: calls in progress, including abandoned ones") {
        $0.dependencies.isEmpty ? .int($0.workers.working) : .none
      },
    ]

    var badge: Badge {
      guard let state = dependencies.first?.breaker.state else { return Badge() }
      let isFailing = started.count(at: now) < requested.count(at: now)
      if state == .closed { return Badge("", tone: isFailing ? .bad : .plain) }
      return Badge(state == .open ? "OPEN" : "TRIAL", tone: isFailing ? .bad : .waiting)
    }

    private var startedShare: Value {
      let total = requested.count(at: now)
      let successes = started.count(at: now)
      return total == 0 ? .none : .percent(ppm: successes * 100 / total * 10_000)
    }

    mutating func start(_ io: inout Effects<Self>) {
      for dependency in dependencies { set(.arrive(dependency.node), within: APIGateway.gap, &io) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .arrive(let service):
        begin(service == APIGateway.recs ? 0 : 1, &io)
        set(timer, within: APIGateway.gap, &io)
      case .timeout(let number): end(number, succeeded: false, &io)
      case .done(let worker):
        guard let number = workers.finish(worker) else { return }
        let isError = io.id == APIGateway.recs && io.random.chance(ppm: settings.recsErrors * 10_000)
        io.send(.response(number, ok: !isError), to: APIGateway.gateway)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .request(let number):
        let worker = workers.begin(number)
        set(.done(worker), within: settings.work(of: io.id), &io)
      case .response(let number, let isOK):
        io.cancel(.timeout(number))
        end(number, succeeded: isOK, &io)
      }
    }

    private func set(_ timer: Timer, within range: ClosedRange<Int64>, _ io: inout Effects<Self>) {
      let delay = io.random.microseconds(range.lowerBound, through: range.upperBound)
      io.setTimer(timer, after: .microseconds(delay))
    }

    /// Calls the dependency at `index` if its breaker and then the pool allow it, the same order as in
    /// Hystrix.
    private mutating func begin(_ index: Int, _ io: inout Effects<Self>) {
      var permit: CircuitBreaker.Permit?
      if settings.breaker {
        permit = dependencies[index].breaker.admit(at: now, settings.breakerSettings)
        if permit == nil {
          respond(index, nil, succeeded: false, &io)
          return
        }
      }
      let hasFreeThread =
        settings.bulkhead
        ? dependencies[index].calls.count < settings.threads / 2 : busyThreads < settings.threads
      guard hasFreeThread else {
        respond(index, permit, succeeded: false, &io)
        return
      }
      disk += 1
      dependencies[index].calls.append(Call(number: disk, since: now, permit: permit))
      io.send(.request(disk), to: dependencies[index].node)
      if settings.timeout > .zero { io.setTimer(.timeout(disk), after: settings.timeout) }
    }

    private mutating func end(_ number: Int, succeeded: Bool, _ io: inout Effects<Self>) {
      for index in dependencies.indices {
        guard let position = dependencies[index].calls.firstIndex(where: { $0.number == number }) else {
          continue
        }
        let call = dependencies[index].calls.remove(at: position)
        respond(index, call.permit, succeeded: succeeded, &io)
      }
    }

    /// Records a request's outcome in the tallies and in the dependency's breaker.
    private mutating func respond(
      _ index: Int, _ permit: CircuitBreaker.Permit?, succeeded: Bool, _ io: inout Effects<Self>
    ) {
      let service = dependencies[index].node
      let outcome: Outcome
      if service == APIGateway.recs {
        let failure: Outcome = settings.fallback ? .popular : .error
        outcome = succeeded ? .personal : failure
      } else {
        outcome = succeeded ? .started : .failed
        requested.note(now)
        if succeeded { started.note(now) }
      }
      tallies[outcome.rawValue].total += 1
      tallies[outcome.rawValue].seconds.count(at: now)
      guard let permit, settings.breaker else { return }
      let previousState = dependencies[index].breaker.state
      dependencies[index].breaker.record(permit, succeeded: succeeded, at: now, settings.breakerSettings)
      let state = dependencies[index].breaker.state
      if state != previousState {
        io.note("\(state == .open ? "opens" : "closes") the breaker for \(service)")
      }
    }
  }
}
