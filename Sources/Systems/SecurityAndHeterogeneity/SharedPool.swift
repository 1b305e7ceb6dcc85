import Engine

/// Tenants who share servers need fewer of them than tenants with servers of their own, because they are
/// seldom busy at the same time.
///
/// The shop is busy by day, and the reports are written at night. At noon, videos sends `burst` jobs in an
/// hour. With `policy fifo`, the others wait behind these jobs (the classic mistake). With `policy fair`, the
/// tenants have their turns: each gets an equal share of the servers while it needs them, and the shop gets
/// `weight` times as much. What one of them does not use is there for the others. With `policy quota`, a
/// tenant can never use more than a third of the servers, even if the others are idle.
///
/// A second of a run is an hour of the day, and a run begins at 8 o'clock.
///
/// Turns are tracked as in Goyal, Vin & Cheng.
struct SharedPool: System {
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
    Invariant<Party>("every request is served, timed out or still pending") { parties in
      parties.allSatisfy { party in party.tenant.map(\.isAccountedFor) ?? true }
    },
    Invariant("the pool is never idle while requests are queued") { parties in
      parties.allSatisfy { party in party.pool.map { $0.working > 0 || $0.waiting == 0 } ?? true }
    },
  ]
  static let eventualInvariants = [
    Invariant<Party>("the shop's p99 latency is under a second") { parties in
      parties.allSatisfy { party in
        party.id.index > 0 || (party.tenant?.users.slowest).map { $0 < 1_000_000 } ?? true
      }
    }
  ]
  static let settling = Duration.seconds(30)

  /// The hour of the day, from 0 to 23.
  static func hour(at time: Int64) -> Int { Int((time / 1_000_000 + 8) % 24) }
  /// How many requests a tenant sends in a second.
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
  /// A request that was lost counts as slow only when its tenant gives up.
  var recovery: Duration { max(Self.settling, patience + .seconds(15)) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Party {
    var sent = 0
    if case .restart(let kept) = power { sent = kept }
    return Party(id, nodes, self, sent: sent)
  }
  func adjust(_ node: inout Party) { node.settings = self }
}

extension Simulation<SharedPool> {
  /// A tenant as it was last, also if its node is down.
  fileprivate func tenant(_ index: Int) -> SharedPool.Tenant? {
    index < replicas.count ? process(lastAt: NodeID(index))?.tenant : nil
  }
  fileprivate func answers(to index: Int) -> [Int] { tenant(index)?.users.served.series(until: now) ?? [] }
  fileprivate var idlePPM: Int {
    guard let pool = process(lastAt: NodeID(replicas.count - 1))?.pool, pool.offered > 0 else { return 0 }
    return Int((pool.offered - pool.spent) * 100 / pool.offered) * 10_000
  }
}

extension SharedPool {
  /// One node: a tenant, or the pool of servers, which is the last one.
  struct Party: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      /// The number is that of the tenant.
      case request(Int), response(Int)
    }
    enum Timer: Hashable, NamedKinds {
      case arrive, second
      /// A server has finished.
      case done(Int)
    }

    let id: NodeID
    fileprivate(set) var settings: SharedPool
    fileprivate private(set) var tenant: Tenant?
    fileprivate private(set) var pool: Pool?
    private var now: Int64 = 0
    private var nextSecond: Int64 = 0

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: SharedPool, sent: Int) {
      self.id = id
      self.settings = settings
      if id == nodes.last {
        pool = Pool(tenants: nodes.count)
      } else {
        tenant = Tenant(pool: nodes[nodes.count - 1], nodes: nodes.count, sent: sent)
      }
    }
    /// How many requests it has sent. It is on disk, so that a late answer never matches a newer request.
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
    mutating func keepMeasures(of last: Party) {
      if let last = last.tenant { tenant?.keepMeasures(of: last) }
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
    /// Draws when the next request comes, and waits for it if it comes in this second. What comes later is
    /// drawn anew, with the rate of then. This is right, because such a time does not depend on how long one
    /// has waited.
    private mutating func awaitNext(_ io: inout Effects<Self>) {
      let rate = settings.rate(of: id.index, at: now)
      guard rate > 0, let time = tenant?.users.next(rate: rate) else { return }
      if now + time.inMicroseconds < nextSecond { io.setTimer(.arrive, after: time) }
    }
    private mutating func begin(_ io: inout Effects<Self>) {
      while let server = pool?.begin(settings) {
        let work = io.random.microseconds(20_000, through: 60_000)
        pool?.spend(work)
        io.setTimer(.done(server), after: .microseconds(work))
      }
    }
  }

  /// One who sends requests without waiting for the answers to earlier ones.
  struct Tenant: Sendable {
    fileprivate var users = WebTiers.Users()
    fileprivate private(set) var requests: WebTiers.Dealer
    /// The largest p99 so far, in microseconds.
    fileprivate private(set) var worst: Int64 = 0

    fileprivate init(pool: NodeID, nodes: Int, sent: Int) {
      requests = WebTiers.Dealer(passed: sent, nodes: nodes)
      requests.serve(by: [pool])
    }
    fileprivate var isAccountedFor: Bool { users.all == users.over + requests.waiting }
    fileprivate mutating func keepMeasures(of last: Tenant) {
      users.keepMeasures(of: last.users)
      worst = last.worst
    }
    /// Returns whom to ask.
    fileprivate mutating func ask(_ id: NodeID, at now: Int64, _ random: inout Random) -> NodeID? {
      users.come()
      return requests.pass(0, of: id, .random, at: now, &random)
    }
    fileprivate mutating func close(_ number: Int, at now: Int64) {
      if let request = requests.close(number) { users.get(after: now - request.since, at: now) }
    }
    fileprivate mutating func measure(at now: Int64, patience: Int64) {
      users.giveUp(requests.giveUp(before: now - patience), after: patience, at: now)
      users.measure(at: now)
      worst = max(worst, users.slowest ?? 0)
    }
  }

  /// The servers, and a queue for each tenant.
  struct Pool: Sendable {
    struct Job: Sendable {
      let sender: NodeID
      let number: Int
      /// How many requests had come before it.
      let place: Int
    }
    private var queues: [Deque<Job>]
    /// When each tenant has its next turn, and when the last turn was. This is no time of a clock: it goes on
    /// by `turn` with each request of a tenant, and by less for one with more weight.
    private var next: [Int]
    private var last = 0
    private static let turn = 2_520
    private var servers = Workers<Job>()
    private(set) var waiting = 0
    private var count = 0
    /// The time that the servers had since the start, and how much of it they worked, in microseconds.
    private(set) var offered: Int64 = 0
    private(set) var spent: Int64 = 0

    var working: Int { servers.working }

    init(tenants: Int) {
      queues = Array(repeating: Deque(), count: tenants)
      next = Array(repeating: 0, count: tenants)
    }

    mutating func take(_ number: Int, of sender: NodeID) {
      // Who did not use its turns has no claim to them later.
      if queues[sender.index].isEmpty { next[sender.index] = max(next[sender.index], last) }
      queues[sender.index].append(Job(sender: sender, number: number, place: count))
      (count, waiting) = (count + 1, waiting + 1)
    }
    /// Returns the server that begins with the next request; nil if all are busy or nobody may use one.
    mutating func begin(_ settings: SharedPool) -> Int? {
      guard working < settings.servers, let tenant = choose(settings), let job = queues[tenant].popFirst()
      else { return nil }
      last = next[tenant]
      next[tenant] += Self.turn / (tenant == 0 ? settings.weight : 1)
      waiting -= 1
      return servers.begin(job)
    }
    private func choose(_ settings: SharedPool) -> Int? {
      let ready = queues.indices.filter { !queues[$0].isEmpty }
      func oldest(of tenants: [Int]) -> Int? {
        tenants.min { (queues[$0].first?.place ?? 0) < (queues[$1].first?.place ?? 0) }
      }
      switch settings.policy {
      case .fifo: return oldest(of: ready)
      case .fair: return ready.min { next[$0] < next[$1] }
      case .quota:
        let quota = max(1, settings.servers / 3)
        return oldest(
          of: ready.filter { tenant in servers.current.count { $0.sender.index == tenant } < quota })
      }
    }
    mutating func finish(_ server: Int) -> Job? { servers.finish(server) }
    mutating func spend(_ work: Int64) { spent += work }
    /// Ends a second.
    mutating func measure(servers: Int) { offered += Int64(servers) * 1_000_000 }
    /// `sssv.....`: three servers work for the shop, and one for videos.
    func signs(of count: Int) -> String {
      let names = SharedPool.description.nodes
      let busy = servers.current.map(\.sender.index).sorted().map { names[$0].prefix(1) }.joined()
      return busy + String(repeating: ".", count: max(0, count - working))
    }
  }
}
