import Engine

/// A shop gives its users as many pages a second as its fullest tier can serve.
///
/// `rate` users come each second, whether earlier ones were served or not. Each gets a page from one of the
/// web servers, which works on it and then asks a database. Every server has a queue, and works on as many
/// requests at once as it has workers. Who comes when `queue_cap` requests wait there is turned away.
///
/// Users share out their requests among the web servers by `policy`. With `balancers`, these do it for them,
/// and the web servers need no database. Whoever shares out asks each server every second whether it runs. A
/// server that is slow says yes (`slow_web`). So `policy round_robin` is the classic mistake: it sends a
/// slow server as many requests as the others.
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
  var web = 4
  var workers = 1
  var databases = 2
  var cache = false
  var balancers = 0
  var policy = Policy.twoChoices
  var slowWeb = 0
  var queueCap = 200
  var timeout = Duration.seconds(10)

  /// The mean work for one request, in microseconds: 50 pages a second, and 120 answers of a database.
  static let pageWork: Int64 = 20_000
  static let queryWork: Int64 = 8_333
  /// How many times longer the slow web server takes.
  static let slowness: Int64 = 10
  /// For how many of a hundred pages the cache has what the database would say.
  static let cacheHits: Int64 = 60

  init() {}
  static let description = SystemDescription(
    name: "web-tiers", version: 3, title: "Scaling a web application",
    summary: "Users request pages from web servers, which query a database. Every server has a queue.",
    sources: [
      "Kleinrock, Queueing Systems, volume 1, 1975, chapter 3",
      "Jackson, Networks of Waiting Lines, Operations Research 5(4), 1957",
      "Mitzenmacher, The Power of Two Choices in Randomized Load Balancing, IEEE TPDS 12(10), 2001",
    ],
    leftOut: "writes (which every database replica has to apply), and user retries",
    shape: .tiers, nodes: ["users"] + (1...8).map { "web\($0)" } + ["db1", "db2"])
  static let latency = Duration.milliseconds(1)
  static let parameters: [Parameter<WebTiers>] = [
    .count("web", \.web, 1...1_000, "how many web servers are in use"),
    .count("workers", \.workers, 1...100, "how many requests a web server handles at once"),
    .count("databases", \.databases, 0...2, "how many databases are in use; 0 if pages don't need one"),
    .flag("cache", \.cache, "whether web servers cache database results, with a 60% hit rate"),
    .choice("policy", \.policy, "which web server gets the next request"),
    .count(
      "balancers", \.balancers, 0...2, "how many load balancers are in use; with 0, users pick a web server"),
    .count("slow_web", \.slowWeb, 0...1_000, "which web server is ten times slower; 0 for none"),
    .count("rate", \.rate, 1...10_000, "requests per second"),
    .count(
      "queue_cap", \.queueCap, 0...100_000,
      "the queue length at which a server rejects requests; 0 for no limit"),
    .time("timeout", \.timeout, .seconds(1)...(.seconds(86_400)), "how long a user waits for a page"),
  ]
  static let metrics: [Metric<WebTiers>] = [
    Metric("pages", .int, "pages served per second, averaged over the last 5 s") {
      .int($0.users?.pages ?? 0)
    },
    Metric("latency_p50", .time, "median latency over the last 5 s") {
      $0.users?.median.map { .time(.microseconds($0)) } ?? .none
    },
    Metric("latency_p99", .time, "p99 latency over the last 5 s") {
      $0.users?.slowest.map { .time(.microseconds($0)) } ?? .none
    },
    Metric("cost", .int, "the price of all servers and the cache, in coins") { .int($0.system.cost) },
  ]
  static let series: [Series<WebTiers>] = [
    Series("pages", "users who got a page", unit: .perSecond, chart: "Users") {
      $0.users?.served.series(until: $0.now) ?? []
    },
    Series("failed", "users who were rejected or gave up", unit: .perSecond, chart: "Users") {
      $0.users?.failures.series(until: $0.now) ?? []
    },
    Series("p99", "p99 latency", unit: .milliseconds, chart: "Latency") {
      $0.users?.latencies.series(until: $0.now) ?? []
    },
  ]
  static let invariants = [
    Invariant<Computer>("every request is served, failed or still pending") { computers in
      computers.allSatisfy { $0.areUsersAccountedFor }
    },
    Invariant("no server is idle while requests are in its queue") { computers in
      computers.allSatisfy { $0.station.working > 0 || $0.station.waiting == 0 }
    },
  ]
  static let eventualInvariants = [
    Invariant<Computer>("p99 latency is under a second") { computers in
      computers.allSatisfy { computer in
        computer.users.map { $0.slowest.map { $0 < 1_000_000 } ?? false } ?? true
      }
    }
  ]
  static let settling = Duration.seconds(30)

  /// Toy prices: a web server that is twice as large costs more than two small ones.
  var cost: Int {
    web * workers * (workers + 1) / 2 + (balancers == 0 ? 5 * databases + (cache ? 2 : 0) : balancers)
  }
  /// The nodes of a tier that are in use. The first node has the users. If there are balancers, the next two
  /// are kept for them, and else the last two for databases. The rest is for web servers.
  func nodes(of tier: Tier, in nodes: [NodeID]) -> [NodeID] {
    let isBalanced = balancers > 0
    let servers = nodes.dropFirst()
    switch tier {
    case .users: return Array(nodes.prefix(1))
    case .balancers: return Array(servers.prefix(isBalanced ? min(2, balancers) : 0))
    case .web: return Array((isBalanced ? servers.dropFirst(2) : servers.dropLast(2)).prefix(web))
    case .databases: return Array(servers.suffix(2).prefix(isBalanced ? 0 : databases))
    }
  }
  /// A request that was lost counts as slow only when its user gives up.
  var recovery: Duration { max(Self.settling, timeout + .seconds(20)) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Computer {
    var passed = 0
    if case .restart(let kept) = power { passed = kept }
    return Computer(id, nodes, self, passed: passed)
  }
  func adjust(_ node: inout Computer) { node.adjust(self) }
}

extension Simulation<WebTiers> {
  /// What the users have measured, also if their node is down.
  fileprivate var users: WebTiers.Users? { process(lastAt: NodeID(0))?.users }
}

extension WebTiers {
  /// One node: the users, a balancer, a web server or a database.
  struct Computer: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      /// The number is that of the sender.
      case request(Int), response(Int)
      /// Too many wait at the server, or no server runs.
      case reject(Int)
      case check, healthy
    }
    enum Timer: Hashable, NamedKinds {
      case arrive, second, check
      /// A worker has finished.
      case done(Int)
    }

    private let id: NodeID
    private let nodes: [NodeID]
    private var settings: WebTiers
    /// Nil if the node is not in use.
    private var tier: Tier?
    /// The mean work for one request, in microseconds.
    private var work: Int64 = 0
    private var dealer: Dealer
    private(set) var station = Station()
    private(set) var users: Users?

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: WebTiers, passed: Int) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      dealer = Dealer(passed: passed, nodes: nodes.count)
      if id.index == 0 { users = Users() }
      adjust(settings)
    }
    /// How many requests it has passed on. It is on disk, so that a late answer never matches a newer
    /// request.
    var disk: Int { dealer.count }
    static let fields: [NodeField<Computer>] = [
      NodeField("busy", .percent, "on a server: worker utilization over the last second") { node in
        node.isServer ? node.station.busy.map { .percent(ppm: $0 * 10_000) } ?? .none : .none
      },
      NodeField("queue", .int, "on a server: how many requests are queued") {
        $0.isServer ? .int($0.station.waiting) : .none
      },
      NodeField(
        "rps", .int, "requests served in the last second; on users: pages received"
      ) { node in node.isServer ? .int(node.station.answers) : node.users.map { .int($0.last) } ?? .none },
    ]
    var badge: Badge {
      Badge(tier == nil ? "OFF" : isFull ? "FULL" : "", tone: isFull ? .bad : .plain)
    }
    private var isServer: Bool { tier == .web || tier == .databases }
    /// Whether a request that comes now has to wait for half a second or longer.
    private var isFull: Bool { Int64(station.waiting) * work >= 500_000 * Int64(workers) }
    var areUsersAccountedFor: Bool { users.map { $0.all == $0.over + dealer.waiting } ?? true }

    private var workers: Int { tier == .web ? settings.workers : 1 }

    mutating func adjust(_ settings: WebTiers) {
      self.settings = settings
      tier = [Tier.users, .balancers, .web, .databases].first {
        settings.nodes(of: $0, in: nodes).contains(id)
      }
      let balancers = settings.nodes(of: .balancers, in: nodes)
      let web = settings.nodes(of: .web, in: nodes)
      let isSlow = settings.slowWeb > 0 && web.dropFirst(settings.slowWeb - 1).first == id
      work = tier == .databases ? WebTiers.queryWork : WebTiers.pageWork * (isSlow ? WebTiers.slowness : 1)
      switch tier {
      case .users where !balancers.isEmpty: dealer.serve(by: balancers)
      case .users, .balancers: dealer.serve(by: web)
      case .web: dealer.serve(by: settings.nodes(of: .databases, in: nodes))
      case .databases, nil: dealer.serve(by: [])
      }
    }
    mutating func keepMeasures(of last: Computer) {
      if let last = last.users { users?.keepMeasures(of: last) }
    }

    mutating func start(_ io: inout Effects<Self>) {
      users?.start(&io.random)
      io.setTimer(.second, after: .seconds(1))
      io.setTimer(.check, after: .milliseconds(500))
      awaitUser(&io)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      switch timer {
      case .arrive:
        users?.come()
        pass(0, of: id, &io)
        awaitUser(&io)
      case .second:
        io.setTimer(.second, after: .seconds(1))
        station.measure(at: now, workers: workers)
        let timeout = settings.timeout.inMicroseconds
        let lost = dealer.giveUp(before: now - timeout)
        users?.giveUp(lost, after: timeout, at: now)
        users?.measure(at: now)
      case .check:
        io.setTimer(.check, after: .seconds(1))
        for server in dealer.check() { io.note("marks \(server) unhealthy: no response") }
        io.broadcast(.check, to: dealer.servers)
      case .done(let worker):
        if let job = station.finish(worker, at: now) {
          let isKnown = settings.cache && io.random.below(100) < WebTiers.cacheHits
          if dealer.servers.isEmpty || isKnown {
            io.send(.response(job.number), to: job.sender)
          } else {
            pass(job.number, of: job.sender, &io)
          }
        }
        begin(&io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number) where tier == .balancers: pass(number, of: sender, &io)
      case .request(let number):
        guard station.take(.init(sender: sender, number: number), most: settings.queueCap) else {
          return io.send(.reject(number), to: sender)
        }
        begin(&io)
      case .response(let number): close(number, isAnswered: true, &io)
      case .reject(let number): close(number, isAnswered: false, &io)
      case .check: io.send(.healthy, to: sender)
      case .healthy: dealer.hear(sender)
      }
    }

    private mutating func awaitUser(_ io: inout Effects<Self>) {
      if let time = users?.next(rate: settings.rate) { io.setTimer(.arrive, after: time) }
    }
    private mutating func begin(_ io: inout Effects<Self>) {
      while let worker = station.begin(workers: workers, at: io.monotonic.microseconds) {
        io.setTimer(.done(worker), after: io.random.exponential(mean: .microseconds(work)))
      }
    }
    /// Passes a request on to a server of the next tier.
    private mutating func pass(_ number: Int, of sender: NodeID, _ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      if let server = dealer.pass(number, of: sender, settings.policy, at: now, &io.random) {
        io.send(.request(dealer.count), to: server)
      } else if sender == id {
        users?.turnAway(at: now)
      } else {
        io.send(.reject(number), to: sender)
      }
    }
    /// Gives an answer or a refusal to whoever asked, if that is not over yet.
    private mutating func close(_ number: Int, isAnswered: Bool, _ io: inout Effects<Self>) {
      guard let request = dealer.close(number) else { return }
      let now = io.monotonic.microseconds
      if request.sender != id {
        io.send(isAnswered ? .response(request.number) : .reject(request.number), to: request.sender)
      } else if isAnswered {
        users?.get(after: now - request.since, at: now)
      } else {
        users?.turnAway(at: now)
      }
    }
  }
}
