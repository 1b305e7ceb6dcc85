import Engine

/// Primary-backup replication with manual failover. With `mode sync`, a failover never loses an acknowledged
/// write.
///
/// The algorithm is in `PrimaryBackupServer.swift`.
///
/// Asynchronous replication is the classic mistake, because a failover loses the most recent writes.
///
/// Synchronous mode follows Alsberg & Day, where a client only gets a response once two hosts know about its
/// request.
struct PrimaryBackup: System {
  /// Whether the primary acknowledges a write before or after replicating it.
  enum Mode: String, CaseIterable, Sendable { case async, sync }

  var mode = Mode.sync
  var batchInterval = Duration.milliseconds(500)
  var retryInterval = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "primary-backup", version: 4, title: "Primary-backup replication",
    summary: "n1 accepts writes and replicates them to n2. An operator can promote n2.",
    sources: [
      "Alsberg & Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976",
      "Budhiraja, Marzullo, Schneider & Toueg, The Primary-Backup Approach, in Distributed Systems, 1993",
    ],
    omissions:
      "automatic failover, shutting down the old primary, continuous streaming (async writes go in "
      + "batches), and a second backup (a new primary acknowledges writes alone, even in sync mode). Our old "
      + "primary steps down when it hears of the new one, but PostgreSQL's comes back writable, so you have "
      + "to keep it down until it's been rewound or rebuilt. In sync mode, our reads wait for the backup, "
      + "and PostgreSQL's don't",
    algorithmFile: "Systems/PrimaryBackup/PrimaryBackupServer.swift",
    nodes: ["n1", "n2"],
    clients: [Client(name: "user", near: "n1", maxAttempts: 2)], examples: ["add ana", "read", "promote"],
    epochField: "epoch", leaderRole: "primary", stripField: "log")

  static let latency = Duration.milliseconds(20)
  static let keepsOnlyLastWrite = false

  static let labels = Labels([.field("open"): "open requests"])

  static let parameters: [Parameter<PrimaryBackup>] = [
    .choice(
      "mode", label: "Replication", \.mode,
      "when a write is acknowledged: once both have it (sync), or the primary does (async)"),
    .time(
      "interval", label: "Batch interval", \.batchInterval, .milliseconds(1)...(.seconds(60)),
      "with async: how long the primary batches writes before replicating them"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long the primary waits before resending unacknowledged writes"),
  ]

  static let invariants = [
    Invariant<Server>("at most one node is primary in each epoch") { replicas in
      let epochs = replicas.filter { $0.disk.role == .primary }.map(\.disk.epoch)
      return Set(epochs).count == epochs.count
    }
  ]

  static var witness: (any Witness<Server>)? { ErasureWitness() }

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("there is one primary, and no request is left waiting") { replicas in
      replicas.count { $0.disk.role == .primary } == 1 && replicas.allSatisfy(\.pending.isEmpty)
    },
    Invariant<Server>("both nodes hold the same log") { replicas in
      replicas.allSatisfy { $0.disk.log == replicas.first?.disk.log }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    switch power {
    case .first:
      disk = Server.Disk(epoch: 1, role: id == nodes.first ? .primary : .backup, isPaired: true)
    case .restart(let savedDisk): disk = savedDisk
    case .wiped: break
    }
    return Server(peer: nodes.first { $0 != id } ?? id, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }
  func epoch(of node: Server) -> Int? { node.disk.epoch }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(Self.authority(among: run.replicas.compactMap(\.disk))?.log.map(\.callNumber) ?? [])
  }

  /// Returns the disk whose log the system continues from. That's the latest primary's, even while it's down,
  /// or its backup's if the primary has lost its disk.
  static func authority(among disks: [Server.Disk]) -> Server.Disk? {
    disks.max { ($0.epoch, $0.role == .primary ? 1 : 0) < ($1.epoch, $1.role == .primary ? 1 : 0) }
  }

  /// A read returns the whole log, which starts out empty.
  static func initialValue(of key: String) -> Value { .list([]) }

  /// A request from a client, or from the operator in the case of `promote`.
  enum Request: ClientRequest {
    case add(String)
    case read, promote

    static var usages: [Usage] {
      [
        Usage("add", ["VALUE"], "adds a value to the log"),
        Usage("read", [], "returns all values"),
        Usage("promote", [], "promotes the backup to primary"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("add", 2): self = .add(words[1].text)
      case ("read", 1): self = .read
      case ("promote", 1): self = .promote
      default: return nil
      }
    }

    var effect: Operation.Effect {
      switch self {
      case .add: .write
      case .read: .read
      case .promote: .none
      }
    }

    var key: String? { if case .promote = self { nil } else { "log" } }
    var input: Value? { if case .add(let value) = self { .text(value) } else { nil } }
  }
}

extension PrimaryBackup.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(["primary", "backup"]), "the role it thinks it has") {
      .text($0.disk.role.rawValue)
    },
    // `believes: .latest` makes the inspector check whether another node has a later epoch.
    NodeField("epoch", .int, "how many primaries there have been, as far as it knows", believes: .latest) {
      .int($0.disk.epoch)
    },
    NodeField("log", .list(.text), "the writes that it holds, oldest first") { node in
      .list(node.disk.log.map { .text($0.value) })
    },
    NodeField("open", .int, "its pending requests") { .int($0.pending.count) },
    NodeField("lag", .int, "on the primary: writes the backup hasn't acknowledged") {
      $0.isPrimary ? .int($0.disk.log.count - $0.ackedCount) : .none
    },
  ]

  var badge: Badge { isPrimary ? Badge("PRIM", tone: .strong) : Badge("BACK") }
}
