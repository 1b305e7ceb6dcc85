import Engine

/// A server with a request queue, which recovers from an overload only if its load is bounded.
///
/// The algorithm is in `QueueServerParticipant.swift`.
///
/// New clients arrive whether or not earlier ones were served. A client waits `timeout` for a
/// response and retries up to `max_retries` times. The server can't tell that a client has given up, so it
/// processes abandoned requests too. With an unbounded queue (`queue_cap 0`) and no retry budget, retries can
/// therefore keep the server overloaded long after a brief stall, which is the classic bug. Bounding the load
/// breaks the cycle, either with a retry budget (`budget on`) or by rejecting requests when the queue is full
/// (`queue_cap 80`). Another fix is to favor the clients that are still waiting (`order lifo`,
/// `drop_late on`).
///
/// On its own, the queue is M/M/1, or M/D/1 with `work fixed`. The retry budget follows chapter 21 of "Site
/// Reliability Engineering".
struct QueueServer: System {
  enum ServiceTime: String, CaseIterable, Sendable { case exponential, fixed }
  enum Backoff: String, CaseIterable, Sendable { case none, exponential }
  enum Order: String, CaseIterable, Sendable { case fifo, lifo }

  var rate = 80
  var capacity = 100
  var work = ServiceTime.exponential
  var timeout = Duration.seconds(1)
  var maxRetries = 3
  var backoff = Backoff.none
  var usesRetryBudget = false
  var queueCap = 80
  var order = Order.fifo
  var dropsLateRequests = false

  init() {}

  static let description = SystemDescription(
    name: "queue-server", version: 2, title: "Overload and retry storms",
    summary: "Clients time out after one second and retry, but the server still processes every request.",
    sources: [
      "Bronson, Aghayev, Charapko & Zhu, Metastable Failures in Distributed Systems, HotOS 2021",
      "Beyer, Jones, Petoff & Murphy (eds.), Site Reliability Engineering, 2016, chapter 21",
    ],
    omissions: "multiple servers, and the cost of rejecting a request",
    algorithmFile: "Systems/QueueServer/QueueServerParticipant.swift",
    nodes: ["clients", "server"])

  static let latency = Duration.milliseconds(1)

  static let labels = Labels([.choice("fifo"): "FIFO", .choice("lifo"): "LIFO"])

  static let parameters: [Parameter<QueueServer>] = [
    .count("max_retries", \.maxRetries, 0...10, "how many times a client retries"),
    .choice("backoff", \.backoff, "the delay before a retry: none, or random up to 1s, 2s, 4s ..."),
    .flag(
      "budget", label: "Retry budget", \.usesRetryBudget,
      "whether retries are limited to one per ten requests"),
    .count(
      "queue_cap", label: "Queue limit", \.queueCap, 0...100_000,
      "the queue length at which requests are rejected; 0 for no limit"
    ),
    .choice("order", label: "Queue order", \.order, "which request is served next: the oldest or the newest"),
    .flag(
      "drop_late", \.dropsLateRequests,
      "whether the server drops requests that have used 90% of their timeout"),
    .time(
      "timeout", \.timeout, .milliseconds(10)...(.seconds(86_400)), "how long a client waits for a response"),
    .count("rate", label: "Request rate", \.rate, 1...1_000, "new requests per second"),
    .count("capacity", \.capacity, 1...1_000, "how many requests the server can handle per second"),
    .choice("work", label: "Service times", \.work, "whether service times are exponential or constant"),
  ]

  static let metrics: [Metric<QueueServer>] = [
    Metric("goodput", .int, "on-time responses in the last second") { run in
      .int(run.witness(Traffic.self).onTimeResponses.count(at: run.now.microseconds))
    },
    Metric("retries", .int, "how many times clients have retried") { .int($0.clients?.retryCount ?? 0) },
    Metric("wasted", .int, "responses that arrived after the client gave up") {
      .int($0.measuredClients?.lateResponseCount ?? 0)
    },
    Metric("queue", .int, "requests queued at the server, even while it's frozen") {
      .int(($0.server?.queue.count ?? 0) + $0.arrivalTimes(queuedAt: $0.serverID).count)
    },
    Metric("rejected", .int, "requests the server rejected") {
      .int($0.measuredServer?.rejectedCount ?? 0)
    },
  ]

  static let invariants = [
    Invariant<Participant>.atEachNode("every client has a response, has given up, or is still trying") {
      $0.clients.map { $0.callCount == $0.accountedCallCount } ?? true
    },
    .atEachNode("the server is idle only when its queue is empty") {
      $0.server.map { $0.isBusy || $0.queue.isEmpty } ?? true
    },
  ]

  static let eventualInvariants = [
    Invariant<Participant>("most requests get a timely response again") { nodes in
      nodes.compactMap(\.clients).allSatisfy(\.isWellServed)
    }
  ]

  var unmetAssumption: String? {
    if rate > capacity { return "requests arrive faster than the server can handle them" }
    let isProtected = usesRetryBudget || dropsLateRequests || order == .lifo
    guard !isProtected, Duration.seconds(queueCap) >= timeout * capacity else { return nil }
    return "a full queue of \(queueCap) takes longer to drain than the client timeout"
  }

  static let witness: (any Witness<Participant>)? = Traffic()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Participant.Disk>) -> Participant {
    var disk = Participant.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    // The first node runs all the clients, and the second is the server. Any others are idle.
    switch id.index {
    case 0 where nodes.count > 1: return Participant(disk: disk, clients: Clients(self, server: nodes[1]))
    case 1: return Participant(disk: disk, server: Server(self))
    default: return Participant(disk: disk)
    }
  }

  func reconfigure(_ node: inout Participant) {
    node.reconfigure(with: self)
  }
}

extension QueueServer.Participant {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "responses", .int, "responses in the last second: on-time ones on clients, all of them on the server"
    ) {
      ($0.clients?.responsesInLastSecond ?? $0.server?.responsesInLastSecond).map(Value.int) ?? .none
    },
    NodeField("waiting", .int, "clients waiting for a response; on the server: queued requests") {
      ($0.clients?.pendingCount ?? $0.server?.queue.count).map(Value.int) ?? .none
    },
    NodeField("retries", .int, "on clients: how many times they have retried") { node in
      node.clients.map { .int($0.retryCount) } ?? .none
    },
    NodeField("tokens", .int, "on clients: how many retries the budget has left") { node in
      guard let clients = node.clients, clients.settings.usesRetryBudget else { return .none }
      return .int(clients.retryBudget.tokens)
    },
    NodeField("wait", .time, "on the server: how long its latest request spent in the queue") { node in
      node.server.map { .time(.microseconds($0.lastQueueTime)) } ?? .none
    },
  ]

  var badge: Badge {
    if clients != nil { return Badge("CALL") }
    return server?.badge ?? Badge("")
  }
}

extension Simulation<QueueServer> {
  var clients: QueueServer.Clients? { replicas.first?.process?.clients }
  var server: QueueServer.Server? { replicas.dropFirst().first?.process?.server }
  /// The clients' current state or, if their node is down, their state when it crashed.
  var measuredClients: QueueServer.Clients? { latestProcess(at: clientsID)?.clients }
  /// The server's current state or, if it's down, its state when it crashed.
  var measuredServer: QueueServer.Server? { latestProcess(at: serverID)?.server }
  var clientsID: NodeID { NodeID(0) }
  var serverID: NodeID { NodeID(1) }
}
