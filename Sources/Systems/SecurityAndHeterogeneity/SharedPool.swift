import Engine

/// A pool of servers shared by several tenants. They need fewer servers together than separately, because
/// they're rarely busy at the same time.
///
/// The shop is busy during the day, and reports run at night. At noon, videos submits `burst` jobs in one
/// hour.
/// - With `policy fifo`, the other tenants queue behind those jobs (the classic mistake).
/// - With `policy fair`, every tenant with queued work gets an equal share of the servers, except that the
///   shop gets `weight` times as much. Unused capacity goes to the others.
/// - With `policy quota`, a tenant can never use more than a third of the servers, even if the rest are idle.
///
/// One second of a run represents one hour, and a run starts at 8 a.m.
///
/// The fair policy is start-time fair queuing (Goyal, Vin & Cheng).
struct SharedPool: System {
  /// How the pool chooses the next request to serve.
  enum Policy: String, CaseIterable, Sendable { case fifo, fair, quota }

  var policy = Policy.fair
  var servers = 9
  var weight = 1
  var burst = 750
  var patience = Duration.seconds(15)

  init() {}

  static let description = SystemDescription(
    name: "shared-pool", version: 3, title: "Multi-tenant server pool",
    summary: "A shop, a reporting service and a video studio share nine servers. One second is one hour.",
    sources: [
      "Demers, Keshav & Shenker, Analysis and Simulation of a Fair Queueing Algorithm, SIGCOMM 1989",
      "Goyal, Vin & Cheng, Start-time Fair Queuing, SIGCOMM 1996",
    ],
    leftOut: "contention for memory, disk and network",
    shape: .row, nodes: ["shop", "reports", "videos", "pool"])

  static let latency = Duration.microseconds(500)

  static let parameters: [Parameter<SharedPool>] = [
    .choice("policy", \.policy, "scheduling policy: oldest request first, round-robin by tenant, or quotas"),
    .count("servers", \.servers, 1...100, "how many servers there are; each costs a coin"),
    .count(
      "weight", \.weight, 1...10,
      "with the fair policy: how many turns the shop gets for each of another tenant's"),
    .count("burst", \.burst, 0...10_000, "how many jobs the video studio submits at noon"),
    .time("timeout", \.patience, .seconds(1)...(.seconds(86_400)), "how long a tenant waits for a response"),
  ]

  static let metrics: [Metric<SharedPool>] = [
    Metric("shop_worst", .time, "the shop's worst p99 latency so far") {
      .time(.microseconds($0.tenant(0)?.worst ?? 0))
    },
    Metric("unfinished", .int, "how many of the video studio's jobs are unfinished") {
      .int($0.tenant(2)?.requests.waiting ?? 0)
    },
    Metric("unused", .percent, "the share of server time spent idle since the start") {
      .percent(ppm: $0.idlePPM)
    },
  ]

  static let series: [Series<SharedPool>] = [
    Series("shop", "responses to the shop", unit: .perSecond, chart: "Responses") { $0.answers(to: 0) },
    Series(
      "reports",
      "responses to the reporting service", unit: .perSecond, chart: "Responses"
    ) { $0.answers(to: 1) },
    Series("videos", "responses to the video studio", unit: .perSecond, chart: "Responses") {
      $0.answers(to: 2)
    },
    Series("shop_p99", "the shop's p99 latency", unit: .milliseconds, chart: "Shop latency") {
      $0.tenant(0)?.users.latencies.series(until: $0.now) ?? []
    },
  ]

  static let invariants = [
    Invariant<Party>("every request is served, timed out or still pending") { participants in
      participants.compactMap(\.tenant).allSatisfy(\.isAccountedFor)
    },
    Invariant("the pool is never idle while requests are queued") { participants in
      participants.compactMap(\.pool).allSatisfy { $0.working > 0 || $0.waiting == 0 }
    },
  ]

  static let eventualInvariants = [
    Invariant<Party>("the shop's p99 latency is under a second") { participants in
      participants.allSatisfy { participant in
        guard participant.id.index == 0, let p99 = participant.tenant?.users.slowest else { return true }
        return p99 < 1_000_000
      }
    }
  ]

  static let settling = Duration.seconds(30)

  /// Returns the hour of the day, from 0 to 23, at a time given in microseconds.
  static func hour(at time: Int64) -> Int { Int((time / 1_000_000 + 8) % 24) }

  /// Returns a tenant's request rate per second.
  fileprivate func rate(of tenant: Int, at time: Int64) -> Int {
    let hour = Self.hour(at: time)
    let isDay = (8..<20).contains(hour)
    switch tenant {
    case 0: return isDay ? 70 : 10
    case 1: return isDay ? 10 : 70
    case 2: return hour == 12 ? burst : 0
    default: return 0
    }
  }

  /// A lost request only affects the measured latency once its tenant times out.
  var recovery: Duration { max(Self.settling, patience + .seconds(15)) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Party {
    if case .restart(let requestCount) = power { return Party(id, nodes, self, sent: requestCount) }
    return Party(id, nodes, self, sent: 0)
  }

  func adjust(_ node: inout Party) { node.settings = self }
}

extension Simulation<SharedPool> {
  /// Returns a tenant's last known state, even if its node is down.
  fileprivate func tenant(_ index: Int) -> SharedPool.Tenant? {
    index < replicas.count ? process(lastAt: NodeID(index))?.tenant : nil
  }

  fileprivate func answers(to index: Int) -> [Int] { tenant(index)?.users.served.series(until: now) ?? [] }

  /// The share of server time spent idle, in parts per million, rounded down to a whole percent.
  fileprivate var idlePPM: Int {
    guard let pool = process(lastAt: NodeID(replicas.count - 1))?.pool, pool.offered > 0 else { return 0 }
    return Int((pool.offered - pool.spent) * 100 / pool.offered) * 10_000
  }
}

extension SharedPool {
  /// A node of the system. The last one is the server pool, and the others are tenants.
  struct Party: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      /// Both carry the tenant's sequence number for the request.
      case request(Int), response(Int)
    }

    enum Timer: Hashable, NamedKinds {
      case arrive, second
      /// The server with this index has finished its job.
      case done(Int)
    }

    let id: NodeID
    fileprivate(set) var settings: SharedPool
    fileprivate private(set) var tenant: Tenant?
    fileprivate private(set) var pool: Pool?
    private var now: Int64 = 0
    private var nextSecond: Int64 = 0

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: SharedPool, sent requestCount: Int) {
      self.id = id
      self.settings = settings
      if id == nodes.last {
        pool = Pool(tenants: nodes.count)
      } else {
        tenant = Tenant(pool: nodes[nodes.count - 1], nodes: nodes.count, sent: requestCount)
      }
    }

    /// The number of requests sent. It's persisted so that a late response never matches a newer request.
    var disk: Int { tenant?.requests.count ?? 0 }

    static let fields: [NodeField<Party>] = [
      NodeField(
        "p99", .time, "on a tenant: p99 latency over the last 5 s"
      ) { node in (node.tenant?.users.slowest).map { .time(.microseconds($0)) } ?? .none },
      NodeField(
        "waiting", .int, "on a tenant: pending requests; on the pool: queued requests"
      ) { .int($0.pool?.waiting ?? $0.tenant?.requests.waiting ?? 0) },
      NodeField("work", .text, "on the pool: the initial of the tenant each server is working for") { node in
        node.pool.map { .text($0.signs(of: node.settings.servers)) } ?? .none
      },
    ]

    var badge: Badge { Badge(pool == nil ? "" : "\(SharedPool.hour(at: now)):00") }

    mutating func keepMeasures(of previous: Party) {
      if let previousTenant = previous.tenant { tenant?.keepMeasures(of: previousTenant) }
    }

    mutating func start(_ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      tenant?.users.start(&io.random)
      beginSecond(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .arrive:
        if let pool = tenant?.ask(id, at: now, &io.random) { io.send(.request(disk), to: pool) }
        awaitNext(&io)
      case .second:
        tenant?.measure(at: now, patience: settings.patience.inMicroseconds)
        pool?.measure(servers: settings.servers)
        beginSecond(&io)
      case .done(let server):
        if let job = pool?.finish(server) { io.send(.response(job.number), to: job.sender) }
        begin(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .request(let number):
        pool?.take(number, of: sender)
        begin(&io)
      case .response(let number): tenant?.close(number, at: now)
      }
    }

    private mutating func beginSecond(_ io: inout Effects<Self>) {
      nextSecond = now + 1_000_000
      io.setTimer(.second, after: .seconds(1))
      awaitNext(&io)
    }

    /// Samples the time until the next request, and sets a timer if it falls within the current second.
    /// Otherwise it's resampled at the next second's rate, which is valid because interarrival times are
    /// memoryless.
    private mutating func awaitNext(_ io: inout Effects<Self>) {
      let rate = settings.rate(of: id.index, at: now)
      guard rate > 0, let delay = tenant?.users.next(rate: rate) else { return }
      if now + delay.inMicroseconds < nextSecond { io.setTimer(.arrive, after: delay) }
    }

    /// Starts queued jobs for as long as the policy allows.
    private mutating func begin(_ io: inout Effects<Self>) {
      while let server = pool?.begin(settings) {
        let serviceTime = io.random.microseconds(20_000, through: 60_000)
        pool?.spend(serviceTime)
        io.setTimer(.done(server), after: .microseconds(serviceTime))
      }
    }
  }

  /// An open-loop client, which sends requests without waiting for earlier responses.
  struct Tenant: Sendable {
    fileprivate var users = WebTiers.Users()
    fileprivate private(set) var requests: WebTiers.Dealer
    /// The highest p99 latency so far, in microseconds.
    fileprivate private(set) var worst: Int64 = 0

    fileprivate init(pool: NodeID, nodes: Int, sent requestCount: Int) {
      requests = WebTiers.Dealer(passed: requestCount, nodes: nodes)
      requests.serve(by: [pool])
    }

    fileprivate var isAccountedFor: Bool { users.all == users.over + requests.waiting }

    fileprivate mutating func keepMeasures(of previous: Tenant) {
      users.keepMeasures(of: previous.users)
      worst = previous.worst
    }

    /// Records a new request and returns the node to send it to.
    fileprivate mutating func ask(_ id: NodeID, at now: Int64, _ random: inout Random) -> NodeID? {
      users.come()
      return requests.pass(0, of: id, .random, at: now, &random)
    }

    fileprivate mutating func close(_ number: Int, at now: Int64) {
      if let request = requests.close(number) { users.get(after: now - request.since, at: now) }
    }

    fileprivate mutating func measure(at now: Int64, patience timeout: Int64) {
      users.giveUp(requests.giveUp(before: now - timeout), after: timeout, at: now)
      users.measure(at: now)
      worst = max(worst, users.slowest ?? 0)
    }
  }

  /// The shared servers, with one queue per tenant.
  struct Pool: Sendable {
    /// A tenant's request, either queued or running.
    struct Job: Sendable {
      let sender: NodeID
      let number: Int
      /// The number of requests that arrived at the pool before this one.
      let place: Int
    }

    private var queues: [Deque<Job>]
    /// The virtual time at which each tenant's next job is due. Starting a job advances it by `jobCost`
    /// divided by the tenant's weight.
    private var next: [Int]
    /// The start tag of the most recently started job.
    private var last = 0
    /// Divisible by every weight from 1 to 10.
    private static let turn = 2_520
    private var servers = Workers<Job>()
    private(set) var waiting = 0
    private var count = 0
    /// The total server time available since the start, in microseconds.
    private(set) var offered: Int64 = 0
    /// How much of `availableTime` went to jobs.
    private(set) var spent: Int64 = 0

    var working: Int { servers.working }

    init(tenants: Int) {
      queues = Array(repeating: Deque(), count: tenants)
      next = Array(repeating: 0, count: tenants)
    }

    mutating func take(_ number: Int, of sender: NodeID) {
      // An idle tenant doesn't accumulate credit.
      if queues[sender.index].isEmpty { next[sender.index] = max(next[sender.index], last) }
      queues[sender.index].append(Job(sender: sender, number: number, place: count))
      count += 1
      waiting += 1
    }

    /// Starts the next job and returns its server's index, or nil if all servers are busy or no job is
    /// eligible.
    mutating func begin(_ settings: SharedPool) -> Int? {
      guard working < settings.servers, let tenant = choose(settings), let job = queues[tenant].popFirst()
      else { return nil }
      last = next[tenant]
      next[tenant] += Self.turn / (tenant == 0 ? settings.weight : 1)
      waiting -= 1
      return servers.begin(job)
    }

    private func choose(_ settings: SharedPool) -> Int? {
      let backlogged = queues.indices.filter { !queues[$0].isEmpty }
      func oldest(of tenants: [Int]) -> Int? {
        tenants.min { (queues[$0].first?.place ?? 0) < (queues[$1].first?.place ?? 0) }
      }
      switch settings.policy {
      case .fifo: return oldest(of: backlogged)
      case .fair: return backlogged.min { next[$0] < next[$1] }
      case .quota:
        let quota = max(1, settings.servers / 3)
        return oldest(
          of: backlogged.filter { tenant in servers.current.count { $0.sender.index == tenant } < quota })
      }
    }

    mutating func finish(_ server: Int) -> Job? { servers.finish(server) }
    mutating func spend(_ microseconds: Int64) { spent += microseconds }

    /// Accounts for one second of server time.
    mutating func measure(servers: Int) { offered += Int64(servers) * 1_000_000 }

    /// Returns one character per server. `sssv.....` means three are working for the shop and one for videos.
    func signs(of serverCount: Int) -> String {
      let names = SharedPool.description.nodes
      let busy = servers.current.map(\.sender.index).sorted().map { names[$0].prefix(1) }.joined()
      return busy + String(repeating: ".", count: max(0, serverCount - working))
    }
  }
}
