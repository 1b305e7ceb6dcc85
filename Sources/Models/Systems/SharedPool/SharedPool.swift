import Engine

/// A pool of servers shared by several tenants. The tenants are rarely busy at the same time, so they need
/// fewer servers together than they would separately.
///
/// The algorithm is in `SharedPoolParticipant.swift`.
///
/// The tenants are a shop (index 0), a reporting service (1) and a video studio (2). The shop is busy during
/// the day, and reports run at night. At noon, the studio submits `burst` jobs in one hour.
/// - With `policy fifo`, the other tenants queue behind those jobs (the classic mistake).
/// - With `policy fair`, every tenant with queued work gets an equal share of the servers, except that the
///   shop gets `weight` times as much. Unused capacity goes to the others.
/// - With `policy quota`, a tenant is limited to `cap` servers, even if the rest are idle. By default, that's
///   a third of the servers (but at least one).
///
/// One second of a run represents one hour, and a run starts at 8 a.m.
struct SharedPool: System {
  /// How the pool chooses the next request to serve.
  enum Policy: String, CaseIterable, Sendable { case fifo, fair, quota }

  var policy = Policy.fair
  var serverCount = 9
  var shopWeight = 1
  /// Zero means a third of the servers.
  var cap = 0
  var burstSize = 750
  var timeout = Duration.seconds(15)

  /// The only tenant that sends bursts.
  static let studio = NodeID(2)
  /// The queue length above which there's a backlog to explain.
  static let backlogLength = 50

  init() {}

  static let description = SystemDescription(
    name: "shared-pool", version: 3, title: "Multi-tenant server pool",
    summary: "A shop, a reporting service and a video studio share nine servers. One second is one hour.",
    sources: [
      "Demers, Keshav & Shenker, Analysis and Simulation of a Fair Queueing Algorithm, SIGCOMM 1989",
      "Goyal, Vin & Cheng, Start-time Fair Queuing, SIGCOMM 1996",
    ],
    omissions: "contention for memory, disk and network",
    algorithmFile: "Systems/SharedPool/SharedPoolParticipant.swift",
    nodes: ["shop", "reports", "videos", "pool"], accepts: .defaultNames)

  static let latency = Duration.microseconds(500)

  static let labels = Labels([.choice("fifo"): "FIFO", .field("p99"): "p99 latency"])

  static let parameters: [Parameter<SharedPool>] = [
    .choice("policy", \.policy, "how servers are shared: in turn (fair), by quota, or oldest request first"),
    .count("servers", \.serverCount, 1...100, "how many servers there are to pay for"),
    .count(
      "weight", label: "Shop's weight", \.shopWeight, 1...10,
      "with the fair policy: how many turns the shop gets for each of another tenant's"),
    .count(
      "cap", label: "Tenant quota", \.cap, 0...100,
      "with quotas: the most servers that a tenant may use (0 means a third of them)"),
    .count(
      "burst", label: "Burst size", \.burstSize, 0...10_000,
      "how many jobs the video studio submits at noon"),
    .time("timeout", \.timeout, .seconds(1)...(.seconds(86_400)), "how long a tenant waits for a response"),
  ]

  static let metrics: [Metric<SharedPool>] = [
    Metric("shop_worst", .time, "the shop's worst p99 latency so far") {
      .time(.microseconds($0.tenant(0)?.worstP99 ?? 0))
    },
    Metric("unfinished", .int, "how many of the video studio's jobs are unfinished") {
      .int($0.tenant(2)?.dispatcher.outstandingCount ?? 0)
    },
    Metric("unused", .percent, "the share of server time spent idle since the start") {
      .percent(ppm: $0.idlePPM)
    },
  ]

  static let invariants = [
    Invariant<Participant>.atEachNode("every request is served, timed out or still pending") {
      $0.tenant?.isAccountedFor ?? true
    },
    .atEachNode("the pool is never idle while requests are queued") {
      $0.pool.map { $0.busyCount > 0 || $0.queuedCount == 0 } ?? true
    },
  ]

  static let eventualInvariants = [
    Invariant<Participant>("the shop's p99 latency is under a second") { participants in
      participants.allSatisfy { participant in
        guard participant.id.index == 0, let p99 = participant.tenant?.users.p99Latency else { return true }
        return p99 < 1_000_000
      }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(30)

  /// Returns the hour of the day, from 0 to 23, at a time given in microseconds.
  static func hour(at time: Int64) -> Int { Int((time / 1_000_000 + 8) % 24) }

  /// Returns a tenant's request rate per second.
  func rate(of tenant: Int, at time: Int64) -> Int {
    let hour = Self.hour(at: time)
    let isDay = (8..<20).contains(hour)
    switch tenant {
    case 0: return isDay ? 70 : 10
    case 1: return isDay ? 10 : 70
    case 2: return hour == 12 ? burstSize : 0
    default: return 0
    }
  }

  /// The requests per second that one server can handle. A job takes 40 ms on average.
  static let jobsPerServer = 25

  /// The requests per second that the servers can handle between them.
  var capacity: Int { serverCount * Self.jobsPerServer }

  /// The most servers that one tenant may use under the quota policy.
  var quota: Int { cap > 0 ? cap : max(1, serverCount / 3) }

  /// Includes `timeout`, because a lost request only affects the measured latency once its tenant times out.
  var recoveryTime: Duration { max(Self.defaultRecoveryTime, timeout + .seconds(15)) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Participant {
    if case .restart(let requestCount) = power {
      return Participant(id, nodes, self, requestCount: requestCount)
    }
    return Participant(id, nodes, self, requestCount: 0)
  }

  func reconfigure(_ node: inout Participant) { node.settings = self }
}

extension SharedPool.Participant {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "p99", .time, "on a tenant: p99 latency over the last 5 s"
    ) { node in (node.tenant?.users.p99Latency).map { .time(.microseconds($0)) } ?? .none },
    NodeField(
      "waiting", .int, "on a tenant: pending requests; on the pool: queued requests"
    ) { .int($0.pool?.queuedCount ?? $0.tenant?.dispatcher.outstandingCount ?? 0) },
    NodeField("work", .text, "on the pool: the initial of the tenant each server is working for") { node in
      node.pool.map { .text($0.usageText(serverCount: node.settings.serverCount)) } ?? .none
    },
  ]

  var badge: Badge { Badge(pool == nil ? "" : "\(SharedPool.hour(at: now)):00") }
}

extension Simulation<SharedPool> {
  /// Returns a tenant's last known state, even if its node is down.
  func tenant(_ index: Int) -> SharedPool.Tenant? {
    index < replicas.count ? latestProcess(at: NodeID(index))?.tenant : nil
  }

  /// The share of server time spent idle, in parts per million, rounded down to a whole percent.
  fileprivate var idlePPM: Int {
    guard let pool = latestProcess(at: NodeID(replicas.count - 1))?.pool, pool.availableTime > 0 else {
      return 0
    }
    return Int((pool.availableTime - pool.busyTime) * 100 / pool.availableTime) * 10_000
  }
}
