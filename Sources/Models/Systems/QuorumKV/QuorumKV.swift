import Engine

/// A key-value store with N replicas, in which a write waits for W acknowledgments and a read returns the
/// newest of R responses.
///
/// The algorithm is in `QuorumKVServer.swift`.
///
/// With `reads quorum`, a read queries the replicas and waits for R of them. If R + W > N, every read quorum
/// includes a replica that has the last acknowledged write. Otherwise a read can miss that write, and the
/// classic mistake is to expect strong consistency anyway. With `reads leader`, a read queries only the
/// leader, which is the first replica (DynamoDB's `ConsistentRead`). With `reads any`, the coordinator
/// responds from its own disk. With `reads leader` or `reads any`, a write also needs the leader's
/// acknowledgment.
struct QuorumKV: System {
  /// Which nodes serve a read.
  enum ReadMode: String, CaseIterable, Sendable { case quorum, leader, any }

  var n = 3
  var w = 2
  var r = 2
  var readMode = ReadMode.quorum
  var retryInterval = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "quorum-kv", version: 4, title: "Quorum reads and writes",
    summary: "Writes wait for W of N replicas and reads wait for R. The node far holds one extra copy.",
    sources: [
      "Gifford, Weighted Voting for Replicated Data, SOSP 1979",
      "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
      "Elhemali et al., Amazon DynamoDB, USENIX ATC 2022",
    ],
    omissions:
      "read repair, anti-entropy, leader failover, and having the leader order the writes (the "
      + "coordinators' clocks do)",
    algorithmFile: "Systems/QuorumKV/QuorumKVServer.swift",
    nodes: ["n1", "n2", "n3", "far"], accepts: .count(2...10),
    clients: [
      Client(name: "west", near: "n1"), Client(name: "mid", near: "n3"), Client(name: "east", near: "far"),
    ],
    examples: ["read price", "write price 90", "write price 900"])

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([.field("stamps"): "timestamps", .field("open"): "open requests"])

  static let parameters: [Parameter<QuorumKV>] = [
    .count(
      "n", label: "Replicas (N)", \.n, 1...9, "how many nodes count as replicas, starting from the first"
    )
    .addingNodes(trailing: 1),
    .count(
      "w", label: "Write quorum (W)", \.w, 1...9,
      "how many replicas must have a write before it's acknowledged"
    )
    .countingNodes(),
    .count("r", label: "Read quorum (R)", \.r, 1...9, "how many replicas a read waits for")
      .countingNodes(),
    .choice(
      "reads", \.readMode, "who serves a read: R replicas, the leader, or any node from its local copy"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long a node waits for a reply before resending"),
  ]

  static let invariants = [
    Invariant<Server>(
      "no two values share a timestamp", reading: { $0.disk.values }, StampedDisk.haveUniqueStamps),
    Invariant<Server>("a replica that acknowledged a write holds it or a newer one", reading: Holdings.init) {
      servers in
      servers.flatMap { $0.acknowledgedWrites }.allSatisfy { write in
        servers.allSatisfy { !write.responders.contains($0.id) || $0.has(atLeast: write.value) }
      }
    },
  ]

  /// What a replica stores, and what it has told its clients is stored.
  private struct Holdings: Equatable {
    let id: NodeID
    let values: [StampedValue]
    let acknowledgedWrites: [Server.AcknowledgedWrite]

    init(of server: Server) {
      id = server.id
      values = server.disk.values
      acknowledgedWrites = server.acknowledgedWrites
    }

    func has(atLeast value: StampedValue) -> Bool {
      values.first { $0.key == value.key }?.stamp ?? Stamp() >= value.stamp
    }
  }

  static let witness: (any Witness<Server>)? = ReplicaHistory()

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("all nodes hold the same values") { servers in
      servers.allSatisfy { $0.disk.values == servers.first?.disk.values }
    },
    Invariant<Server>("no request is left waiting") { servers in servers.allSatisfy(\.pending.isEmpty) },
  ]

  /// Excludes clock faults, because a slow clock can give a later write a lower timestamp.
  static let survives = FaultKind.defaultKinds.filter { $0 != .clock }

  var unmetAssumption: String? {
    r + w > n ? nil : "R + W isn't greater than N, so a read quorum can miss the latest write"
  }

  var settingConflicts: [String] {
    oversizedQuorums(n: n, w: w, r: r)
  }

  mutating func adopt(_ roster: Roster) { n = min(n, roster.nodes.count) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<StampedDisk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: StampedDisk())
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    // Values are resent until every node has them, so the highest timestamp on any disk will win.
    var winners: [StampedValue] = []
    for replica in replicas {
      for value in replica.disk?.values ?? [] { winners.merge(value) }
    }
    return .numbers(winners.compactMap(\.callNumber))
  }
}

extension QuorumKV.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("values", .list(.text), "the values that it holds") { node in
      .list(node.disk.values.map { .text($0.description) })
    },
    NodeField("stamps", .list(.any), "each value's timestamp, and the node that accepted the write") {
      .list($0.disk.values.map($0.timestampValue(of:)))
    },
    NodeField("open", .int, "its pending requests") { .int($0.pending.count) },
  ]

  var badge: Badge {
    guard pending.isEmpty else { return Badge("WAIT", tone: .waiting) }
    guard replicas.contains(id) else { return Badge("FAR") }
    return Badge(settings.readMode != .quorum && id == leader ? "LEAD" : "")
  }

  private func timestampValue(of entry: StampedValue) -> Value {
    .list([.time(.microseconds(Int64(entry.stamp.number))), .node(entry.stamp.node)])
  }
}

extension QuorumKV: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] { readMode == .quorum ? [] : [NodeID(0)] }
}
