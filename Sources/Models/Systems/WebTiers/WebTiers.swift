import Engine

/// A multi-tier web application, whose throughput is limited by its most heavily loaded tier.
///
/// Users arrive at `rate` per second, whether or not earlier ones have been served. Each requests a page from
/// a web server, which does some work and then queries a database. Every server has a queue and handles one
/// request per worker at a time. It rejects new requests once `queue_cap` are waiting.
///
/// Requests are distributed across the web servers according to `policy`, either by the users themselves or,
/// with `balancers`, by load balancers. Whoever distributes requests checks each server's health every
/// second, but a server with a failing disk (`slow_web`) still passes the check. That makes
/// `policy round_robin` the classic mistake: it sends the slow server as many requests as the others. More
/// workers don't help that server, because they all wait for the same disk.
///
/// Each server is an M/M/c queue, and together the tiers form a Jackson network.
struct WebTiers: System {
  enum Policy: String, CaseIterable, Sendable {
    case roundRobin = "round_robin"
    case random
    case twoChoices = "two_choices"
    case leastConnections = "least_connections"
  }

  enum Tier: Sendable { case users, balancers, web, databases }

  var rate = 60
  var webServerCount = 4
  var workersPerServer = 1
  var databaseCount = 2
  var hasCache = false
  var balancerCount = 0
  var policy = Policy.twoChoices
  /// Which web server is slow, counting from 1, or 0 if none is.
  var slowServerNumber = 0
  var queueCap = 200
  var timeout = Duration.seconds(10)

  /// The mean service time of a page, in microseconds. Each worker can serve 50 pages per second.
  static let pageServiceTime: Int64 = 20_000
  /// The mean service time of a query, in microseconds. A database can serve 120 queries per second.
  static let queryServiceTime: Int64 = 8_333
  /// How many times longer the slow web server takes.
  static let slowdownFactor: Int64 = 10
  /// The percentage of pages whose query result is in the cache.
  static let cacheHitPercent: Int64 = 60

  init() {}

  static let description = SystemDescription(
    name: "web-tiers", version: 6, title: "Scaling a web application",
    summary: "Users request pages from web servers, which query a database. Every server has a queue.",
    sources: [
      "Kleinrock, Queueing Systems, volume 1, 1975, chapter 3",
      "Jackson, Networks of Waiting Lines, Operations Research 5(4), 1957",
      "Mitzenmacher, The Power of Two Choices in Randomized Load Balancing, IEEE TPDS 12(10), 2001",
    ],
    omissions:
      "writes (which every database replica has to apply), and user retries. Our load balancer sends "
      + "health checks, but open-source nginx doesn't, so it keeps using a silent server until a request "
      + "times out, after 60 seconds by default",
    nodes: ["users"] + (1...8).map { "web\($0)" } + ["db1", "db2", "lb1", "lb2"], accepts: .count(6...105))

  static let latency = Duration.milliseconds(1)

  static let labels = Labels([
    .field("rps"): "requests/s", .field("latency_p50"): "p50 latency", .field("latency_p99"): "p99 latency",
  ])

  static let parameters: [Parameter<WebTiers>] = [
    .count("web", label: "Web servers", \.webServerCount, 1...1_000, "how many web servers are in use")
      .countingNodes(except: 5),
    .count("workers", \.workersPerServer, 1...100, "how many requests a web server handles at once"),
    .count("databases", \.databaseCount, 0...2, "how many databases are in use; 0 if pages don't need one"),
    .flag("cache", \.hasCache, "whether web servers cache database results, with a 60% hit rate"),
    .choice("policy", label: "Balancing", \.policy, "which web server gets the next request"),
    .count(
      "balancers", label: "Load balancers", \.balancerCount, 0...2,
      "how many load balancers are in use; with 0, users pick a web server"),
    .count(
      "slow_web", label: "Slow web server", \.slowServerNumber, 0...1_000,
      "which web server has a failing disk, and is ten times slower; 0 for none"
    )
    .countingNodes(except: 5),
    .count("rate", label: "Request rate", \.rate, 1...10_000, "requests per second"),
    .count(
      "queue_cap", label: "Queue limit", \.queueCap, 0...100_000,
      "the queue length at which a server rejects requests; 0 for no limit"),
    .time("timeout", \.timeout, .seconds(1)...(.seconds(86_400)), "how long a user waits for a page"),
  ]

  static let metrics: [Metric<WebTiers>] = [
    Metric("pages", .int, "pages served per second, averaged over the last 5 s") {
      .int($0.users?.averagePagesPerSecond ?? 0)
    },
    Metric("latency_p50", .time, "median latency over the last 5 s") {
      $0.users?.medianLatency.map { .time(.microseconds($0)) } ?? .none
    },
    Metric("latency_p99", .time, "p99 latency over the last 5 s") {
      $0.users?.p99Latency.map { .time(.microseconds($0)) } ?? .none
    },
    Metric("cost", .int, "the price of all servers and the cache, in coins") { .int($0.system.cost) },
  ]

  static let invariants = [
    Invariant<Machine>("every request is served, failed or still pending") { machines in
      // This runs after every event, and only the first node has users.
      machines.first?.areUsersAccountedFor ?? true
    },
    Invariant("no server is idle while requests are in its queue") { machines in
      machines.allSatisfy { $0.station.busyWorkerCount > 0 || $0.station.queueLength == 0 }
    },
  ]

  static let eventualInvariants = [
    Invariant<Machine>("p99 latency is under a second") { machines in
      machines.allSatisfy { machine in
        guard let users = machine.users else { return true }
        guard let p99 = users.p99Latency else { return false }
        return p99 < 1_000_000
      }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(30)

  /// A web server's made-up price in coins. A large server costs more than two of half the size.
  var webServerPrice: Int { workersPerServer * (workersPerServer + 1) / 2 }

  /// The total cost in coins.
  var cost: Int { webServerCount * webServerPrice + balancerCount + 5 * databaseCount + (hasCache ? 2 : 0) }

  /// Returns the nodes that are in use in a tier.
  ///
  /// The first node represents the users, and the last four are two databases and two load balancers. The
  /// rest are web servers. Settings take nodes in and out of use, but never change their roles.
  func nodes(of tier: Tier, in nodes: [NodeID]) -> [NodeID] {
    let servers = nodes.dropFirst()
    return switch tier {
    case .users: Array(nodes.prefix(1))
    case .web: Array(servers.dropLast(4).prefix(webServerCount))
    case .databases: Array(servers.dropLast(2).suffix(2).prefix(databaseCount))
    case .balancers: Array(servers.suffix(2).prefix(balancerCount))
    }
  }

  /// A lost request affects the latency only once its user times out, so recovery has to outlast `timeout`.
  var recoveryTime: Duration { max(Self.defaultRecoveryTime, timeout + .seconds(20)) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Machine {
    var forwardedCount = 0
    if case .restart(let savedCount) = power { forwardedCount = savedCount }
    return Machine(id: id, nodes: nodes, settings: self, forwardedCount: forwardedCount)
  }

  func reconfigure(_ node: inout Machine) { node.reconfigure(with: self) }
}

extension Simulation<WebTiers> {
  /// The users and their measurements, even if their node is down.
  var users: WebTiers.Users? { latestProcess(at: NodeID(0))?.users }
}

extension WebTiers {
  /// One node: the users, a load balancer, a web server or a database.
  struct Machine: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// `request` and `response` carry the request number that the requester assigned. The trace ID
      /// is the number that the users gave it, so it's the same in every tier.
      case request(Int, trace: Int), response(Int)
      /// The server's queue is full, or no server is healthy.
      case reject(Int)
      case check, healthy

      var callTag: CallTag? {
        switch self {
        case .request(let number, let trace): CallTag(number, isAnswer: false, traceID: trace)
        case .response(let number): CallTag(number, isAnswer: true)
        case .reject(let number): CallTag(number, isAnswer: true, failure: "no server could take it")
        case .check, .healthy: nil
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case arrive, second, check
      /// The worker with this index has finished its request.
      case done(Int)
    }

    private let id: NodeID
    private let nodes: [NodeID]
    private var settings: WebTiers
    /// Nil if the node is not in use.
    private(set) var tier: Tier?
    /// The mean service time of a request, in microseconds.
    private var meanServiceTime: Int64 = 0
    /// When a failing disk will have finished the work that's waiting for it.
    private var diskIdleTime = Instant.zero
    private(set) var dispatcher: Dispatcher
    private(set) var station = Station()
    private(set) var users: Users?
    /// When a full queue last turned a request away, and what its limit was then.
    private(set) var lastOverflow: (time: Instant, limit: Int)?

    init(id: NodeID, nodes: [NodeID], settings: WebTiers, forwardedCount: Int) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      dispatcher = Dispatcher(forwardedCount: forwardedCount, nodeCount: nodes.count)
      if id.index == 0 { users = Users() }
      reconfigure(with: settings)
    }

    /// How many requests this node has forwarded. It's persisted so that request numbers are never reused,
    /// and a late response can't match a newer request.
    var disk: Int { dispatcher.forwardedCount }

    static let fields: [NodeField<Machine>] = [
      NodeField("busy", .percent, "on a server: worker utilization over the last second") { node in
        guard node.isServer, let percent = node.station.utilization else { return .none }
        return .percent(ppm: percent * 10_000)
      },
      NodeField("queue", .int, "on a server: how many requests are queued") {
        $0.isServer ? .int($0.station.queueLength) : .none
      },
      NodeField(
        "rps", .int, "requests served in the last second; on users: pages received"
      ) { node in
        if node.isServer { return .int(node.station.throughput) }
        return node.users.map { .int($0.pagesLastSecond) } ?? .none
      },
      NodeField("price", .int, "on a web server: what it costs, in coins") {
        $0.tier == .web ? .int($0.settings.webServerPrice) : .none
      },
    ]

    var badge: Badge {
      let loadLabel = isSaturated ? "FULL" : ""
      return Badge(tier == nil ? "OFF" : loadLabel, tone: isSaturated ? .bad : .plain)
    }

    /// Whether this node processes requests itself. Load balancers only forward them.
    private var isServer: Bool { tier == .web || tier == .databases }

    /// Whether a new request can expect to wait at least half a second.
    var isSaturated: Bool {
      Int64(station.queueLength) * meanServiceTime >= 500_000 * Int64(parallelism)
    }

    /// Whether every user who has arrived has either finished or is still waiting. Always true on nodes other
    /// than the users' node.
    var areUsersAccountedFor: Bool {
      guard let users else { return true }
      return users.arrivedCount == users.finishedCount + dispatcher.outstandingCount
    }

    var workerCount: Int { tier == .web ? settings.workersPerServer : 1 }

    /// How many requests can make progress at once.
    private var parallelism: Int { isSlow ? 1 : workerCount }

    /// How many requests per second the workers can serve between them.
    var capacity: Int { parallelism * 1_000_000 / Int(meanServiceTime) }

    var isSlow: Bool { meanServiceTime > WebTiers.pageServiceTime }

    /// Applies new settings, which can take this node or the servers that it forwards to in or out of use.
    mutating func reconfigure(with settings: WebTiers) {
      self.settings = settings
      tier = [Tier.users, .balancers, .web, .databases].first {
        settings.nodes(of: $0, in: nodes).contains(id)
      }
      let balancers = settings.nodes(of: .balancers, in: nodes)
      let webServers = settings.nodes(of: .web, in: nodes)
      let isSlow =
        settings.slowServerNumber > 0 && webServers.dropFirst(settings.slowServerNumber - 1).first == id
      let pageTime = WebTiers.pageServiceTime * (isSlow ? WebTiers.slowdownFactor : 1)
      meanServiceTime = tier == .databases ? WebTiers.queryServiceTime : pageTime
      switch tier {
      case .users where !balancers.isEmpty: dispatcher.setServers(balancers)
      case .users, .balancers: dispatcher.setServers(webServers)
      case .web: dispatcher.setServers(settings.nodes(of: .databases, in: nodes))
      case .databases, nil: dispatcher.setServers([])
      }
    }

    mutating func start(_ io: inout Effects<Self>) {
      users?.start(&io.random)
      station.start(at: io.monotonic.microseconds)
      io.setTimer(.second, after: .seconds(1))
      io.setTimer(.check, after: .milliseconds(500))
      scheduleNextArrival(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      switch timer {
      case .arrive:
        users?.recordArrival()
        // The request originates here, so there's no upstream request number, and 0 is a placeholder.
        forward(.init(sender: id, number: 0, trace: dispatcher.forwardedCount + 1), &io)
        scheduleNextArrival(&io)
      case .second:
        io.setTimer(.second, after: .seconds(1))
        station.measure(at: now, workers: workerCount)
        dispatcher.measure()
        let timeout = settings.timeout.inMicroseconds
        let expiredCount = dispatcher.expireRequests(sentBefore: now - timeout)
        if users != nil, expiredCount > 0 {
          io.report(WebTiersDecision.giveUp(count: expiredCount, after: settings.timeout))
        }
        users?.recordTimeouts(expiredCount, after: timeout)
        users?.measure()
      case .check: checkHealth(&io)
      case .done(let worker):
        if let job = station.finish(worker, at: now) {
          let isCacheHit = settings.hasCache && io.random.below(100) < WebTiers.cacheHitPercent
          if dispatcher.servers.isEmpty || isCacheHit {
            io.send(.response(job.number), to: job.sender)
          } else {
            forward(job, &io)
          }
        }
        startQueuedJobs(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number, let trace):
        let job = Station.Job(sender: sender, number: number, trace: trace)
        if tier == .balancers { return forward(job, &io) }
        guard station.enqueue(job, capacity: settings.queueCap) else {
          lastOverflow = (io.monotonic, settings.queueCap)
          io.send(.reject(number), to: sender)
          return
        }
        startQueuedJobs(&io)
      case .response(let number): complete(number, succeeded: true, &io)
      case .reject(let number): complete(number, succeeded: false, &io)
      case .check: io.send(.healthy, to: sender)
      case .healthy: dispatcher.recordHealthResponse(from: sender)
      }
    }

    private mutating func checkHealth(_ io: inout Effects<Self>) {
      io.setTimer(.check, after: .seconds(1))
      let previouslyHealthy = dispatcher.healthyServers
      for server in dispatcher.rotateHealthChecks() { io.report(WebTiersDecision.markUnhealthy(server)) }
      if dispatcher.healthyServers != previouslyHealthy {
        for server in dispatcher.healthyServers where !previouslyHealthy.contains(server) {
          io.report(WebTiersDecision.markHealthy(server))
        }
      }
      io.broadcast(.check, to: dispatcher.servers)
    }

    private mutating func scheduleNextArrival(_ io: inout Effects<Self>) {
      if let delay = users?.nextArrivalDelay(rate: settings.rate) { io.setTimer(.arrive, after: delay) }
    }

    /// Assigns queued requests to idle workers.
    private mutating func startQueuedJobs(_ io: inout Effects<Self>) {
      while let worker = station.startNextJob(maxWorkers: workerCount, at: io.monotonic.microseconds) {
        let start = isSlow ? max(io.monotonic, diskIdleTime) : io.monotonic
        let end = start + io.random.exponential(mean: .microseconds(meanServiceTime))
        if isSlow { diskIdleTime = end }
        io.setTimer(.done(worker), after: end - io.monotonic)
      }
    }

    /// Forwards a request to a server in the next tier, or rejects it if none is healthy.
    private mutating func forward(_ job: Station.Job, _ io: inout Effects<Self>) {
      let (number, sender) = (job.number, job.sender)
      let now = io.monotonic.microseconds
      if let server = dispatcher.forward(number, from: sender, policy: settings.policy, at: now, &io.random) {
        io.send(.request(dispatcher.forwardedCount, trace: job.trace), to: server)
      } else if sender == id {
        users?.recordRejection(latency: 0)
      } else {
        io.send(.reject(number), to: sender)
      }
    }

    /// Relays a response or rejection to the original requester, unless the request has already completed or
    /// timed out.
    private mutating func complete(_ number: Int, succeeded: Bool, _ io: inout Effects<Self>) {
      guard let request = dispatcher.complete(number) else { return }
      let now = io.monotonic.microseconds
      if request.sender != id {
        io.send(succeeded ? .response(request.number) : .reject(request.number), to: request.sender)
      } else if succeeded {
        users?.recordSuccess(latency: now - request.sentAt, at: now)
      } else {
        users?.recordRejection(latency: now - request.sentAt)
      }
    }
  }
}
