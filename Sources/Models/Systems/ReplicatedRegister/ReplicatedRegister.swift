import Engine

/// A register with three replicas, which is either linearizable (`mode majority`) or always available
/// (`mode local`).
///
/// The algorithm is in `ReplicatedRegisterServer.swift`.
///
/// `majority` is the single-writer algorithm of Attiya, Bar-Noy & Dolev. The query phase for writes, which
/// allows multiple writers, is from Lynch & Shvartsman.
struct ReplicatedRegister: System {
  /// Whether a request involves a majority of the replicas, or only the one that received it.
  enum Mode: String, CaseIterable, Sendable { case majority, local }

  var mode = Mode.majority
  var writesBack = true
  var retryInterval = Duration.milliseconds(500)
  var replicaCount = 3

  init() {}

  static let description = SystemDescription(
    name: "replicated-register", version: 2, title: "Replicated register",
    summary: "n1, n2 and n3 replicate one value. Requests go through a majority or are served locally.",
    sources: [
      "Attiya, Bar-Noy & Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 42(1), 1995",
      "Lynch & Shvartsman, Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts, "
        + "FTCS 1997",
      "Gilbert & Lynch, Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant "
        + "Web Services, SIGACT News 33(2), 2002",
    ],
    omissions: "clients that retry a write on a second replica",
    algorithmFile: "Systems/ReplicatedRegister/ReplicatedRegisterServer.swift",
    nodes: ["n1", "n2", "n3"],
    clients: [
      Client(name: "west", near: "n1"), Client(name: "mid", near: "n2"), Client(name: "east", near: "n3"),
    ],
    examples: ["read phone", "write phone safe", "write phone stolen"], firstVoter: 0)

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([.field("stamps"): "timestamps", .field("open"): "open requests"])

  static let parameters: [Parameter<ReplicatedRegister>] = [
    .choice("mode", \.mode, "who serves a request: a majority of replicas, or each replica alone"),
    .flag("write_back", \.writesBack, "whether a read writes its value back to a majority before returning"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long a replica waits for a reply before resending"),
    .nodes("replicas", \.replicaCount, 2...7, "how many replicas store the value"),
  ]

  static let metrics = [
    Metric<ReplicatedRegister>(
      "unanswered", .int,
      "requests that timed out at the client even though the replica was up"
    ) { .int(unansweredCount(in: $0)) }
  ]

  /// Counts the requests that a replica is still working on although their clients have given up.
  static func unansweredCount(in run: Simulation<ReplicatedRegister>) -> Int {
    let operations = run.replicas.flatMap { $0.process?.pending ?? [] }
    return operations.count { run.operation($0.call.number).status == .timeout }
  }

  static let invariants = [
    Invariant<Server>(
      "no two values share a timestamp", reading: { $0.disk.values }, StampedDisk.haveUniqueStamps),
    // This invariant holds even with `write_back off`, because that bug only affects what reads return.
    Invariant<Server>("a write that a majority acknowledged is on the disks of a majority") { servers in
      servers.allSatisfy { server in
        // A crashed replica may have the write on its disk too.
        let crashedCount = server.nodes.count - servers.count
        return server.acknowledgedWrites.allSatisfy { write in
          servers.count { $0.disk.value(of: write.key).stamp >= write.stamp } + crashedCount
            >= server.majority
        }
      }
    },
  ]

  /// These hold with `mode majority`. With `mode local`, a partition can violate all three.
  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads, .linearizable]

  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      servers.allSatisfy { $0.disk.values == servers.first?.disk.values }
    },
    Invariant<Server>("no request is left waiting") { servers in servers.allSatisfy(\.pending.isEmpty) },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    // Values are resent until every replica has them, so the highest timestamp on any disk will win.
    var winners: [StampedValue] = []
    for replica in replicas {
      for version in replica.disk?.values ?? [] { winners.merge(version) }
    }
    return .numbers(winners.compactMap(\.callNumber))
  }
}

extension ReplicatedRegister.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("values", .list(.text), "the values that it holds") { node in
      .list(node.disk.values.map { .text($0.description) })
    },
    NodeField("stamps", .list(.any), "each value's timestamp: a counter and the replica that wrote it") {
      .list($0.disk.values.map(\.stamp.value))
    },
    NodeField("open", .int, "its pending requests") { .int($0.pending.count) },
  ]

  var badge: Badge { pending.isEmpty ? Badge() : Badge("WAIT", tone: .waiting) }
}

extension ReplicatedRegister: Searchable {
  static let searchDefaults = SearchDefaults(
    requests: ["n1 write phone safe", "n2 read phone", "n3 read phone"], nodeCounts: 2...5, steps: 12,
    timers: 0)
}
