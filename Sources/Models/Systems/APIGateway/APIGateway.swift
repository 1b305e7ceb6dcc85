import Engine
import ServiceParts

/// An API gateway in which one slow service can tie up every thread, causing even the requests for other
/// services to fail.
///
/// The algorithm is in `APIGatewayServer.swift`.
///
/// The second node is the gateway. It receives 15 requests per second for recs (recommendations) and another
/// 15 for playback. The classic mistakes are sharing one thread pool (`bulkhead off`) and waiting forever
/// (`timeout 0s`).
///
/// The timeout and the circuit breaker use the defaults of Netflix's Hystrix library.
struct APIGateway: System {
  var timeout = Duration.seconds(1)
  var usesBulkheads = true
  var usesBreakers = true
  var usesFallback = true
  var sleepWindow = Duration.seconds(5)
  var rollingWindow = Duration.seconds(10)
  var errorThreshold = 50
  var volumeThreshold = 20
  var threadCount = 10
  var recsLatency = Duration.milliseconds(50)
  var recsErrorPercent = 0

  init() {}

  static let description = SystemDescription(
    name: "api-gateway", version: 3, title: "Circuit breakers and bulkheads",
    summary: "A gateway calls recs and playback, with timeouts, bulkheads, circuit breakers and a fallback.",
    sources: ["Nygard, Release It!, Pragmatic Bookshelf, 2007", "Netflix, Hystrix wiki: How it Works"],
    omissions: "retries, adaptive concurrency limits, and services that get slower under load",
    algorithmFile: "Systems/APIGateway/APIGatewayServer.swift",
    nodes: ["recs", "gateway", "playback"], accepts: .defaultNames)

  static let latency = Duration.microseconds(500)

  static let parameters: [Parameter<Self>] = [
    .time(
      "timeout", \.timeout, .zero...(.seconds(10)),
      "how long a thread waits for a response; 0s for no timeout"),
    .flag("bulkhead", \.usesBulkheads, "whether each service gets its own half of the thread pool"),
    .flag(
      "breaker", label: "Circuit breaker", \.usesBreakers,
      "whether the gateway stops calling a failing service"),
    .flag("fallback", \.usesFallback, "whether popular movies are shown when recs fails"),
    .time(
      "sleep", label: "Open period", \.sleepWindow, .milliseconds(100)...(.seconds(30)),
      "how long a breaker stays open before a trial request"),
    .time(
      "window", label: "Rolling window", \.rollingWindow, .seconds(1)...(.seconds(30)),
      "the length of a breaker's rolling window"),
    .count(
      "threshold", label: "Error limit (%)", \.errorThreshold, 1...100,
      "the failure percentage that opens a breaker"),
    .count(
      "volume", label: "Minimum requests", \.volumeThreshold, 1...1_000,
      "the minimum requests in the window before a breaker can open"),
    .count("threads", \.threadCount, 2...400, "how many threads the gateway has"),
    .time("recs_latency", \.recsLatency, .milliseconds(1)...(.seconds(10)), "how long recs takes on average"),
    .count(
      "recs_errors", label: "Recs errors (%)", \.recsErrorPercent, 0...100,
      "the percentage of calls to recs that return an error"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("plays_failed", .int, "playback requests that the gateway failed") {
      .int($0.tally(.failed))
    },
    Metric("popular_pages", .int, "requests for recs that got the fallback") {
      .int($0.tally(.popular))
    },
    Metric("error_pages", .int, "requests for recs that got an error") { .int($0.tally(.error)) },
  ]

  static let invariants: [Invariant<Server>] = [
    Invariant("no service starves another of threads", monitor: StarvationMonitor())
  ]

  static let eventualInvariants: [Invariant<Server>] = [
    Invariant("no thread waits forever for a response") { $0.allSatisfy { !$0.hasLeakedThread } },
    Invariant("a healthy service's breaker is closed") { $0.allSatisfy(\.areHealthyBreakersClosed) },
  ]

  static let defaultRecoveryTime = APIGateway().recoveryTime

  /// Includes the breaker's whole rolling window, because a failure counts toward opening the breaker until
  /// it leaves that window.
  var recoveryTime: Duration {
    let drainTime: Duration = max(timeout, recsLatency) * 3
    return drainTime + rollingWindow + sleepWindow + Duration.seconds(2)
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Server {
    guard case .restart(let callCount) = power else { return Server(id, nodes.count, self, calls: 0) }
    return Server(id, nodes.count, self, calls: callCount)
  }

  func reconfigure(_ node: inout Server) { node.reconfigure(self) }
}

extension APIGateway.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("pool", .text, "the threads: r is waiting on recs, p on playback, and a dot is idle") {
      $0.dependencies.isEmpty ? .none : .text($0.poolDiagram)
    },
    NodeField("plays", .percent, "successful playback requests in the last second") {
      $0.playbackPercent(at: $0.now).map { .percent(ppm: $0 * 10_000) } ?? .none
    },
    NodeField("circuit", .text, "the breaker for recs: closed, open or half-open") { node in
      node.dependencies.first.map { .text($0.breaker.state.rawValue) } ?? .none
    },
    NodeField("busy", .int, "on a service: calls in progress, including abandoned ones") {
      $0.dependencies.isEmpty ? .int($0.workers.busyCount) : .none
    },
  ]

  var badge: Badge {
    guard let state = dependencies.first?.breaker.state else { return Badge() }
    let isFailing = playbackStarts.count(at: now) < playbackRequests.count(at: now)
    if state == .closed { return Badge("", tone: isFailing ? .bad : .plain) }
    return Badge(state == .open ? "OPEN" : "TRIAL", tone: isFailing ? .bad : .waiting)
  }

  /// The thread pool as text, such as `rrr.....pp`. Calls to recs fill it from the left, and calls to
  /// playback fill it from the right.
  private var poolDiagram: String {
    let recsCount = dependencies[0].calls.count
    let idleThreads = String(repeating: ".", count: max(0, settings.threadCount - busyThreadCount))
    return String(repeating: "r", count: recsCount) + idleThreads
      + String(repeating: "p", count: busyThreadCount - recsCount)
  }

  /// Whether a call has held its thread for nearly all of `recoveryTime`, and so is presumed stuck.
  fileprivate var hasLeakedThread: Bool {
    let maxAge = settings.recoveryTime.inMicroseconds - 1_000_000
    return dependencies.contains { $0.calls.contains { now - $0.start > maxAge } }
  }

  fileprivate var areHealthyBreakersClosed: Bool {
    dependencies.allSatisfy { $0.breaker.state == .closed || !settings.isHealthy($0.node) }
  }
}

extension Simulation<APIGateway> {
  func tally(_ outcome: APIGateway.Outcome) -> Int {
    let gateway = replicas.count > 1 ? latestProcess(at: APIGateway.gateway) : nil
    return gateway?.tallies[outcome.rawValue] ?? 0
  }
}
