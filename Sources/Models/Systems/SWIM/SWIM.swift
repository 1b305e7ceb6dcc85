import Engine

/// SWIM group membership: every member learns who is up, at a cost per member that doesn't grow with the
/// group.
///
/// The algorithm is in `SWIMMember.swift`.
///
/// With `refute off`, a single long silence gets a member declared dead forever, which is the classic bug.
/// With `detector all_to_all`, every member sends heartbeats to every other, and there are no rumors.
///
/// In the SWIM paper, see §3.1 for pings, §4.1 for rumors, §4.2 for suspicion and §4.3 for the ping order.
/// Death is permanent in the paper. Here, as in HashiCorp's memberlist and Serf, a member can refute its own
/// death, and everyone pings one dead member after each pass through the list, so partitions heal.
struct SWIM: System {
  enum Detector: String, CaseIterable, Sendable { case swim, allToAll = "all_to_all" }
  enum Order: String, CaseIterable, Sendable { case roundRobin = "round_robin", random }

  var members = 12
  var detector = Detector.swim
  var indirect = 3
  var suspicion = Duration.seconds(3)
  var order = Order.roundRobin
  var refute = true

  /// The protocol period: the time between a member's pings.
  static let period = Duration.milliseconds(500)
  /// How long a member waits for a direct ack before it asks others to ping the target.
  static let ackTimeout = Duration.milliseconds(150)
  /// The maximum number of queued rumors piggybacked on a message. A rumor about the receiver may be added on
  /// top of these.
  static let maxRumorsPerMessage = 6

  /// Returns how many times a member retransmits a rumor: 3 × ⌈log₁₀(members + 1)⌉.
  ///
  /// This is `retransmitLimit` in HashiCorp's memberlist. The paper (§4.1) uses λ log n.
  static func retransmitLimit(members: Int) -> Int {
    // The number of decimal digits in `members` equals ⌈log₁₀(members + 1)⌉.
    members < 1 ? 0 : 3 * String(members).utf8.count
  }

  init() {}

  static let description = SystemDescription(
    name: "swim", version: 3, title: "SWIM membership",
    summary: "Members take turns pinging each other, and gossip about who is suspected or dead.",
    sources: [
      "Das, Gupta & Motivala, SWIM: Scalable Weakly-consistent Infection-style Process Group Membership "
        + "Protocol, DSN 2002"
    ],
    omissions:
      "members joining and leaving, timeouts that adapt to delays and cluster size, and the paper's rule "
      + "that death is final (a member can refute it)",
    algorithmFile: "Systems/SWIM/SWIMMember.swift",
    nodes: (1...12).map { "n\($0)" })

  static let labels = Labels([
    .choice("swim"): "SWIM", .choice("all_to_all"): "all-to-all", .message("pingReq"): "ping-req",
  ])

  static let parameters: [Parameter<SWIM>] = [
    .nodes("members", \.members, 6...64, "how many members there are"),
    .choice("detector", \.detector, "who monitors whom: one member at a time, or all-to-all"),
    .count(
      "indirect", label: "Indirect pings", \.indirect, 0...3,
      "how many members are asked to ping an unresponsive one"),
    .time(
      "suspicion", label: "Suspicion time", \.suspicion, .zero...(.seconds(60)),
      "how long a suspected member has to refute the suspicion"),
    .choice(
      "order", label: "Ping order", \.order, "how the next ping target is picked: round-robin or at random"),
    .flag(
      "refute", label: "Refute rumors", \.refute,
      "whether a member refutes rumors that it's suspected or dead"),
  ]

  static let eventualInvariants = [
    Invariant<Member>("every member knows exactly which members are down") { members in
      let liveMembers = Set(members.map(\.id))
      return members.allSatisfy { member in
        member.suspects.isEmpty && member.deadMembers.count == member.nodes.count - liveMembers.count
          && liveMembers.isDisjoint(with: member.deadMembers)
      }
    }
  ]

  /// Slow enough for a viewer to follow a message on screen, but fast enough for an indirect ack to arrive
  /// within one period.
  static let latency = Duration.milliseconds(40)
  /// Enough for two of the longest passes through the ping list, plus the suspicion timeout.
  static let defaultRecoveryTime = Duration.seconds(40)

  static let metrics = [
    Metric<SWIM>("load", .int, "average messages per member per second") { run in
      let seconds = Int((run.now - .zero).inMicroseconds / 1_000_000)
      let messageCount = messagesPerSecond(in: run).prefix(seconds).reduce(0, +)
      let memberSeconds = max(1, seconds * run.setup.roster.nodes.count)
      return .int((messageCount + memberSeconds / 2) / memberSeconds)
    },
    Metric<SWIM>(
      "wrongly_dead", .int, "live members that another member considers dead", needsGlobalView: true
    ) { run in
      let members = run.replicas.compactMap(\.process)
      let liveMembers = Set(members.map(\.id))
      return .int(Set(members.flatMap(\.deadMembers)).intersection(liveMembers).count)
    },
    Metric<SWIM>(
      "spread_time", .time, "how long news of a crash took to reach everyone; nil until it has",
      needsGlobalView: true
    ) { run in
      let members = run.replicas.compactMap(\.process)
      let spreads = run.replicas.filter { $0.process == nil }.map { spread(ofDeathOf: $0.id, among: members) }
      return spreads.contains(nil) ? .none : spreads.compactMap(\.self).max().map(Value.time) ?? .none
    },
  ]

  static let tables = [
    Table<SWIM>(
      "rumors", "members that any live member suspects or considers dead",
      [
        FieldSchema("member", .node, "who the rumor is about"),
        FieldSchema("up", .bool, "whether it's up (frozen counts as up)", needsGlobalView: true),
        FieldSchema("suspect", .int, "how many suspect it"),
        FieldSchema("dead", .int, "how many consider it dead"),
        FieldSchema(
          "spread", .time,
          "the time from the first to the last member declaring it dead; nil until all have"),
      ], rumorRows)
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Member {
    Member(id: id, nodes: nodes, settings: self)
  }

  func reconfigure(_ node: inout Member) { node.settings = self }

  private static func messagesPerSecond(in run: Simulation<SWIM>) -> [Int] {
    var sums: [Int] = []
    for node in run.setup.roster.nodes.indices {
      for (second, count) in (run.latestProcess(at: NodeID(node))?.sentMessages.values ?? []).enumerated() {
        if second < sums.count { sums[second] += count } else { sums.append(count) }
      }
    }
    return sums
  }

  private static func rumorRows(in run: Simulation<SWIM>) -> [[Value]] {
    let members = run.replicas.compactMap(\.process)
    let subjects = Set(members.flatMap { $0.suspects + $0.deadMembers }).sorted()
    return subjects.map { id in
      let isUp = members.contains { $0.id == id }
      return [
        .node(id), .bool(isUp), .int(members.count { $0.suspects.contains(id) }),
        .int(members.count { $0.deadMembers.contains(id) }),
        spread(ofDeathOf: id, among: members).map(Value.time) ?? .none,
      ]
    }
  }

  /// Returns the time from the first declaration that a member is dead to the last, once all have made one.
  private static func spread(ofDeathOf id: NodeID, among members: [Member]) -> Duration? {
    let times = members.filter { $0.deadMembers.contains(id) }.map { $0.membership[id.index].since }
    guard times.count == members.count(where: { $0.id != id }), let first = times.min(),
      let last = times.max()
    else { return nil }
    return last - first
  }
}

extension SWIM.Member {
  static let fields: [NodeField<Self>] = [
    NodeField("suspects", .list(.node), "the members it suspects") { .list($0.suspects.map(Value.node)) },
    NodeField("dead", .list(.node), "the members it considers dead") {
      .list($0.deadMembers.map(Value.node))
    },
    NodeField("pings", .node, "the member whose ack it's waiting for; nil if none") {
      $0.probeTarget.map(Value.node) ?? .none
    },
    NodeField("incarnation", .int, "how many times it has refuted a rumor about itself") {
      .int($0.membership[$0.id.index].incarnation)
    },
  ]

  var badge: Badge {
    guard suspects.isEmpty else { return Badge("ALERT", tone: .waiting) }
    return deadMembers.isEmpty ? Badge() : Badge("EVICT", tone: .strong)
  }
}
