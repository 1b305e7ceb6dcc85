import Engine

/// A server with a queue that serves most callers in time again after an overload, if the load is bounded.
///
/// Callers arrive whether earlier ones were served or not. With `population`, there are only so many, and
/// each comes again only after its last call is over. Each waits `timeout` for its answer, and tries again up
/// to `max_retries` times. The server cannot know that a caller has left, so it works for that caller too.
/// Therefore retries can keep the queue full long after a short stall: the classic bug, with `queue_cap 0`
/// and no retry budget. A bound on the load ends this state: a retry budget (`budget on`), or a server that
/// refuses requests when its queue is full (`queue_cap 80`). So does working for callers who still wait
/// (`order lifo`, `drop_late on`).
///
/// The queue by itself is M/M/1, or M/D/1 with `work fixed`. The retry budget follows chapter 21 of "Site
/// Reliability Engineering".
struct QueueServer: System {
  enum Work: String, CaseIterable, Sendable { case exponential, fixed }
  enum Backoff: String, CaseIterable, Sendable { case none, exponential }
  enum Order: String, CaseIterable, Sendable { case fifo, lifo }
  var rate = 80
  var population = 0
  var capacity = 100
  var work = Work.exponential
  var timeout = Duration.seconds(1)
  var maxRetries = 3
  var backoff = Backoff.none
  var budget = false
  var queueCap = 80
  var order = Order.fifo
  var dropLate = false

  init() {}
  static let description = SystemDescription(
    name: "queue-server", version: 2, title: "Overload and retry storms",
    summary: "Clients time out after one second and retry, but the server still processes every request.",
    sources: [
      "Bronson, Aghayev, Charapko & Zhu, Metastable Failures in Distributed Systems, HotOS 2021",
      "Beyer, Jones, Petoff & Murphy (eds.), Site Reliability Engineering, 2016, chapter 21",
    ],
    leftOut: "multiple servers, and the cost of rejecting a request",
    shape: .row, nodes: ["clients", "server"])
  static let latency = Duration.milliseconds(1)
  static let parameters: [Parameter<QueueServer>] = [
    .count("max_retries", \.maxRetries, 0...10, "how many times a client retries"),
    .choice("backoff", \.backoff, "the delay before a retry: none, or random up to 1s, 2s, 4s ..."),
    .flag("budget", \.budget, "whether retries are limited to one per ten requests"),
    .count(
      "queue_cap", \.queueCap, 0...100_000, "the queue length at which requests are rejected; 0 for no limit"
    ),
    .choice("order", \.order, "which request is served next: the oldest or the newest"),
    .flag("drop_late", \.dropLate, "whether the server drops requests that have used 90% of their timeout"),
    .time(
      "timeout", \.timeout, .milliseconds(10)...(.seconds(86_400)), "how long a client waits for a response"),
    .count("rate", \.rate, 1...1_000, "new requests per second"),
    .count(
      "population", \.population, 0...100_000,
      "how many clients there are, each returning after its response; 0 for an open loop"),
    .count("capacity", \.capacity, 1...1_000, "how many requests the server can handle per second"),
    .choice("work", \.work, "whether service times are exponential or constant"),
  ]
  static let metrics: [Metric<QueueServer>] = [
    Metric("goodput", .int, "on-time responses in the last second") { run in
      guard let clients = run.clients else { return .int(0) }
      let clock = run.now + run.clockError(of: NodeID(0))
      return .int(clients.inTime.count(at: clock.microseconds))
    },
    Metric("retries", .int, "how many times clients have retried") { .int($0.clients?.retries ?? 0) },
    Metric("wasted", .int, "responses that arrived after the client gave up") {
      .int($0.measuredClients?.late ?? 0)
    },
    Metric("queue", .int, "requests queued at the server, even while it's frozen") {
      .int(($0.server?.queue.count ?? 0) + $0.arrivals(waitingAt: $0.serverID).count)
    },
    Metric("rejected", .int, "requests the server rejected") {
      .int($0.measuredServer?.refused ?? 0)
    },
  ]
  static let series: [Series<QueueServer>] = [
    Series("offered", "requests sent, including retries", unit: .perSecond, chart: "Offered") {
      $0.measuredClients?.offered.series(until: $0.now) ?? []
    },
    Series("goodput", "on-time responses", unit: .perSecond, chart: "Responses") {
      $0.measuredClients?.goodput.series(until: $0.now) ?? []
    },
    Series("wasted", "responses after the client gave up", unit: .perSecond, chart: "Responses") {
      $0.measuredClients?.wasted.series(until: $0.now) ?? []
    },
    Series(
      "queue", "requests queued at the server, even while it's frozen", unit: .count, chart: "Queue"
    ) { $0.queueLengths },
  ]
  static let invariants = [
    Invariant<Participant>("every client has a response, has given up, or is still trying") { parties in
      parties.allSatisfy { party in party.clients.map { $0.callers == $0.accountedFor } ?? true }
    },
    Invariant("the server is idle only when its queue is empty") { parties in
      parties.allSatisfy { party in party.server.map { $0.isBusy || $0.queue.isEmpty } ?? true }
    },
  ]
  static let eventualInvariants = [
    Invariant<Participant>("most requests get a timely response again") { parties in
      parties.allSatisfy { party in party.clients.map(\.isWellServed) ?? true }
    }
  ]
  var unmetAssumption: String? {
    if population == 0, rate > capacity { return "requests arrive faster than the server can handle them" }
    let isProtected = budget || dropLate || order == .lifo
    guard !isProtected, Duration.seconds(queueCap) >= timeout * capacity else { return nil }
    return "a full queue of \(queueCap) takes longer to drain than the client timeout"
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Participant.Disk>) -> Participant {
    var disk = Participant.Disk()
    if case .restart(let kept) = power { disk = kept }
    // The first node has the callers, and the second is the server. Further nodes do nothing.
    switch id.index {
    case 0 where nodes.count > 1: return Participant(disk: disk, clients: Callers(self, server: nodes[1]))
    case 1: return Participant(disk: disk, server: Server(self))
    default: return Participant(disk: disk)
    }
  }
  func adjust(_ node: inout Participant) {
    node.adjust(self)
  }

  struct Participant: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      /// `number` counts the tries of all callers, and `timeout` is the time that this caller waits.
      case request(Int, timeout: Duration)
      case response(Int)
      /// The queue is full.
      case reject(Int)
    }
    enum Timer: NamedKinds {
      case arrive, timeout, retry, done
    }
    struct Disk: Sendable {
      /// The number of tries so far. It is on disk, so that a late answer never matches a newer try.
      var tries = 0
    }

    private(set) var disk: Disk
    private(set) var clients: Callers?
    private(set) var server: Server?

    init(disk: Disk, clients: Callers? = nil, server: Server? = nil) {
      self.disk = disk
      self.clients = clients
      self.server = server
    }
    fileprivate mutating func adjust(_ settings: QueueServer) {
      clients?.settings = settings
      server?.settings = settings
    }
    static let fields: [NodeField<Participant>] = [
      NodeField(
        "responses", .int, "responses in the last second: on-time ones on clients, all of them on the server"
      ) {
        ($0.clients?.answers ?? $0.server?.answers).map(Value.int) ?? .none
      },
      NodeField("waiting", .int, "clients waiting for a response; on the server: queued requests") {
        ($0.clients?.open ?? $0.server?.queue.count).map(Value.int) ?? .none
      },
      NodeField("retries", .int, "on clients: how many times they have retried") { node in
        node.clients.map { .int($0.retries) } ?? .none
      },
      NodeField("tokens", .int, "on clients: how many retries the budget has left") { node in
        node.clients.map { $0.settings.budget ? .int($0.bucket.tokens) : .none } ?? .none
      },
      NodeField("wait", .time, "on the server: how long its latest request spent in the queue") { node in
        node.server.map { .time(.microseconds($0.lastWait)) } ?? .none
      },
    ]
    var badge: Badge {
      Badge(clients != nil ? "CALL" : server?.badge ?? "", tone: server?.tone ?? .plain)
    }
    mutating func start(_ io: inout Effects<Self>) {
      clients?.start(&disk, &io)
      server?.start(io)
    }
    mutating func keepMeasures(of last: Participant) {
      if let last = last.clients { clients?.keepMeasures(of: last) }
      if let last = last.server { server?.keepMeasures(of: last) }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      clients?.wake(timer, &disk, &io)
      server?.wake(&io)
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      clients?.receive(message, &disk, &io)
      server?.receive(message, from: sender, &io)
    }
  }
}

extension Simulation<QueueServer> {
  var clients: QueueServer.Callers? { replicas.first?.process?.clients }
  var server: QueueServer.Server? { replicas.dropFirst().first?.process?.server }
  /// The state with the last measurements, even if the node is down now.
  fileprivate var measuredClients: QueueServer.Callers? { process(lastAt: NodeID(0))?.clients }
  fileprivate var measuredServer: QueueServer.Server? { process(lastAt: serverID)?.server }
  fileprivate var serverID: NodeID { NodeID(1) }

  /// The length of the queue at the end of each second, including requests that arrived at a frozen server.
  fileprivate var queueLengths: [Int] {
    var lengths = measuredServer?.lengths.series(until: now, rest: server?.queue.count ?? 0) ?? []
    var arrived = Array(repeating: 0, count: lengths.count)
    for arrival in arrivals(waitingAt: serverID) {
      let second = Int(arrival.microseconds / 1_000_000)
      if arrived.indices.contains(second) { arrived[second] += 1 }
    }
    var waiting = 0
    for second in lengths.indices {
      waiting += arrived[second]
      lengths[second] += waiting
    }
    return lengths
  }
}
