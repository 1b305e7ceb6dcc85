import Engine

/// Bigtable's tablet servers, which keep nothing on their own disks, so any of them can take over another's
/// rows.
///
/// The algorithm is in `BigtableServer.swift`.
///
/// A table is split into row ranges called tablets. Each cell, named by a row and a column, has timestamped
/// versions. A tablet's recent writes are in memory, in its memtable. A full memtable is flushed to an
/// SSTable in GFS, which lets GFS discard the log so far, and reads merge the memtable with the SSTables. A
/// deletion is a tombstone, which has to stay until a compaction includes the oldest SSTable. With
/// `tombstones off`, any merge drops it, and the deleted data comes back.
///
/// A server may serve only while it holds a lease. One that was paused may have lost it without noticing, so
/// it checks its own record of the lease before it handles any event. With `check off` (the classic bug), it
/// skips that check and serves stale reads from its memtable.
struct Bigtable: System {
  var checksLock = true
  var lease = Duration.seconds(2)
  var replayTime = Duration.milliseconds(500)
  var memtableSize = 8
  var keepsTombstones = true

  static let tablets = ["a-d", "e-h", "i-l", "m-p", "q-t", "u-z"]
  static let tabletServers = [NodeID(0), NodeID(1), NodeID(2)]
  /// Each tablet's server at the start of a run.
  static let initialLocations = tablets.indices.map { tabletServers[$0 % tabletServers.count] }
  static let master = NodeID(3)
  static let chubby = NodeID(4)
  static let gfs = NodeID(5)

  /// Returns the index of the tablet that holds a row, based on its first letter.
  static func tablet(of row: String) -> Int {
    let letter = Int(row.lowercased().utf8.first ?? 0) - Int(UInt8(ascii: "a"))
    return min(max(0, letter / 4), tablets.count - 1)
  }

  init() {}

  static let description = SystemDescription(
    name: "bigtable", version: 5, title: "Bigtable",
    summary:
      "Three tablet servers split a table. Their logs are in a shared file system, so any can take over.",
    sources: [
      "Chang et al., Bigtable: A Distributed Storage System for Structured Data, OSDI 2006",
      "Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, OSDI 2006",
    ],
    omissions:
      "column families, tablet splits, the cost of reading an SSTable, one log per server (ours is per "
      + "tablet), a client library (our servers cache locations and forward requests), metadata tablets "
      + "(locations are read from GFS), realistic leases and memtables (ours are tiny), and replication of "
      + "GFS, Chubby and the master",
    algorithmFile: "Systems/Bigtable/BigtableServer.swift",
    nodes: ["t1", "t2", "t3", "master", "chubby", "gfs"],
    clients: [Client(name: "west", near: "t1"), Client(name: "east", near: "t2")],
    examples: [
      "write ana 20", "read ana", "write tom 5", "write ana:pet cat", "scan ana", "delete ana", "flush ana",
      "compact ana",
    ])

  /// Leases assume that all clocks run at about the same rate.
  static let survives = FaultKind.defaultKinds.filter { $0 != .clock }

  static let labels = Labels([.field("sstables"): "SSTables"])

  static let parameters: [Parameter<Bigtable>] = [
    .flag(
      "check", label: "Check the lock", \.checksLock,
      "whether a server checks that it still holds its lock before acting"),
    .time(
      "lease", \.lease, .milliseconds(500)...(.seconds(60)),
      "how long a server's lock lasts without renewal"),
    .time(
      "replay", label: "Log replay time", \.replayTime, .milliseconds(1)...(.seconds(60)),
      "how long it takes to replay a log"),
    .count(
      "memtable", label: "Memtable size", \.memtableSize, 1...100,
      "how many writes a memtable holds before it's flushed"),
    .flag(
      "tombstones", label: "Keep tombstones", \.keepsTombstones,
      "whether merging the newest SSTables keeps their tombstones"),
  ]

  static let invariants = [
    Invariant<Server>("every write in a memtable is also in the commit log or has been flushed") { nodes in
      guard let storedTablets = nodes.first(where: { $0.id == gfs })?.disk.storedTablets else { return true }
      return nodes.allSatisfy { node in
        node.serving.allSatisfy { tablet in
          let stored = storedTablets[tablet.index]
          return stored.log.starts(with: tablet.memtable.drop { $0.timestamp <= stored.files.redoPoint })
        }
      }
    }
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads, .linearizable]

  static let eventualInvariants = [
    Invariant<Server>("each tablet has one server") { nodes in
      nodes.flatMap { $0.serving.map(\.index) }.sorted() == Array(tablets.indices)
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first: Server(id: id, settings: self, disk: Server.Disk(), isFirstBoot: true)
    case .restart(let disk): Server(id: id, settings: self, disk: disk)
    case .wiped: Server(id: id, settings: self, disk: Server.Disk())
    }
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  static func initialValue(of key: String) -> Value { nothing }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(run.replicas.storedTablets.flatMap(\.timestamps.keys).sorted())
  }
}

extension Bigtable.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("serves", .list(.text), "the tablets a server thinks it owns") {
      Bigtable.tabletServers.contains($0.id) ? .list($0.servedTablets) : .none
    },
    NodeField("sstables", .int, "on the file system: how many SSTables it holds") {
      $0.id == Bigtable.gfs ? .int($0.disk.storedTablets.map(\.files.sstables.count).reduce(0, +)) : .none
    },
    NodeField("locked", .list(.node), "on the lock service: who holds a lock") {
      $0.id == Bigtable.chubby ? .list($0.lockHolders.map(Value.node)) : .none
    },
  ]

  var badge: Badge { replaying.isEmpty ? Badge() : Badge("LOAD", tone: .waiting) }

  func isLoading(_ tabletIndex: Int) -> Bool { (opening + replaying).contains { $0.index == tabletIndex } }

  private var lockHolders: [NodeID] { Bigtable.tabletServers.filter { disk.locks[$0.index].isHeld } }
  private var servedTablets: [Value] { serving.map { .text(Bigtable.tablets[$0.index]) } }
}

// MARK: - Metrics and tables

extension [Replica<Bigtable.Server>] {
  func disk(of node: NodeID) -> Bigtable.Server.Disk {
    self[node.index].process?.disk ?? self[node.index].disk ?? Bigtable.Server.Disk()
  }

  var storedTablets: [Bigtable.StoredTablet] { disk(of: Bigtable.gfs).storedTablets }
}

extension Bigtable {
  static let metrics: [Metric<Bigtable>] = [
    Metric("late_writes", .int, "writes that arrived after another server had opened the log") { run in
      .int(run.replicas.disk(of: gfs).rejectedWriteCount)
    }
  ]

  static let tables: [Table<Bigtable>] = [
    Table(
      "versions", "every version of a cell that's stored in GFS",
      [
        FieldSchema("cell", .text, "its row and column"),
        FieldSchema("timestamp", .int, "when it was written"),
        FieldSchema("value", .text, "its value, or nil for a tombstone"),
        FieldSchema(
          "sstable", .int, "which of its tablet's SSTables it's in, oldest first, or nil for the log"),
      ]
    ) { run in
      func rows(of versions: [Version], in sstable: Value) -> [[Value]] {
        versions.map {
          [.text($0.cell.description), .int($0.timestamp), $0.value.map(Value.text) ?? .none, sstable]
        }
      }
      return run.replicas.storedTablets.flatMap { stored in
        stored.files.sstables.enumerated().flatMap { rows(of: $1, in: .int($0 + 1)) }
          + rows(of: stored.log, in: .none)
      }
    },
    Table(
      "tablets", "every tablet, its log, and who serves it",
      [
        FieldSchema("rows", .text, "its row range, by first letter"),
        FieldSchema("server", .node, "the server the master assigned it to"),
        FieldSchema("state", .symbol(["served", "loading", "offline"]), "whether its server is serving it"),
        FieldSchema("log", .text, "the writes in its log, oldest first"),
        FieldSchema("memtable", .text, "the writes in its server's memtable"),
        FieldSchema("sstables", .int, "how many SSTables it has"),
        FieldSchema("stale_owner", .node, "another server that thinks it owns the tablet"),
        FieldSchema("moves", .int, "how many times it has been reassigned"),
      ]
    ) { run in
      let replicas = run.replicas
      let storedTablets = replicas.storedTablets
      return replicas.disk(of: master).owners.enumerated().map { tabletIndex, owner in
        let process = replicas[owner.server.index].process
        let tablet = process?.serving.first { $0.index == tabletIndex && $0.token == owner.token }
        let state =
          if tablet != nil {
            "served"
          } else if let process, process.isLoading(tabletIndex) {
            "loading"
          } else {
            "offline"
          }
        let staleOwner = tabletServers.first { server in
          let servedTablets = replicas[server.index].process?.serving ?? []
          return server != owner.server && servedTablets.contains { $0.index == tabletIndex }
        }
        return [
          .text(tablets[tabletIndex]), .node(owner.server), .text(state),
          .text(describe(storedTablets[tabletIndex].log)), .text(describe(tablet?.memtable ?? [])),
          .int(storedTablets[tabletIndex].files.sstables.count),
          staleOwner.map(Value.node) ?? .none, .int(owner.token - 1),
        ]
      }
    },
  ]

  private static func describe(_ versions: [Version]) -> String {
    versions.isEmpty ? "-" : versions.map(\.description).joined(separator: " ")
  }
}

extension Bigtable: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] { [Self.master] }
}
