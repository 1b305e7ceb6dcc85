import Engine
import Figures

/// The Google File System, which stores each chunk on three of six chunkservers so that a crash loses no
/// acknowledged record.
///
/// The algorithm is in `GFSServer.swift`.
///
/// A master knows which servers hold each chunk. One of them, the primary, orders the chunk's appends and
/// passes them along a chain of the others.
///
/// Chunkservers list their chunks in heartbeats, and the master responds with a lease. A server whose lease
/// expires can't act as primary and is declared dead. Its chunks are then re-replicated one at a time.
/// `repair fewest` starts with the chunks that have the fewest replicas, while `repair number` goes in chunk
/// order, so a chunk that's down to one replica has to wait its turn. The master increments a chunk's version
/// whenever it picks a new replica set, which is how stale replicas are detected. A server that comes back
/// keeps each replica until the chunk has three others, and it counts again if it has missed no append.
///
/// Checksums catch a flipped bit when the replica is read. With `checksum off` (the classic bug), corrupt
/// data is served and replicated as if it were intact.
///
/// In the GFS paper, see §3.1 and §3.2 for leases, ordering and the chain, §4.2 and §4.3 for racks and
/// re-replication, §4.5 for versions and §5.2 for checksums. In this model, an append carries all of its
/// chunk's records, so a server that missed earlier appends catches up.
struct GFS: System {
  enum Placement: String, CaseIterable, Sendable { case any, racks }
  enum RepairOrder: String, CaseIterable, Sendable { case number, fewest }

  var placement = Placement.racks
  var repair = RepairOrder.fewest
  var usesChecksums = true
  let copyTime = Duration.milliseconds(500)
  var lease = Duration.seconds(2)

  static let chunks = 1...24
  static let replicationFactor = 3
  static let heartbeatInterval = Duration.milliseconds(250)
  static let servers = (0..<6).map(NodeID.init)
  static let master = NodeID(6)
  static let app = NodeID(7)

  /// Returns the server's rack, numbered from 1. Each rack holds two servers.
  static func rack(of server: NodeID) -> Int { server.index / 2 + 1 }

  /// Returns the chunk that stores `key`. A key from "1" to "24" names its chunk directly, and any other key
  /// is hashed.
  static func chunk(of key: String) -> Int {
    if let number = Int(key), chunks.contains(number) { return number }
    return 1 + key.utf8.reduce(0) { $0 + Int($1) } % chunks.count
  }

  /// Returns a chunk's initial replicas, primary first. Replicas and primaries are spread evenly over the
  /// servers.
  func initialReplicas(of chunk: Int) -> [NodeID] {
    let (group, position) = (chunk - 1).quotientAndRemainder(dividingBy: 8)
    let servers: [Int]
    switch placement {
    case .racks:
      // There are eight ways to pick one server per rack (one bit each), and each is used three times.
      let combination = [0, 5, 3, 6, 1, 7, 2, 4][(position + 3 * group) % 8]
      servers = [combination & 1, 2 + combination >> 1 & 1, 4 + combination >> 2]
    case .any:
      let offsets = [[0, 1, 2], [0, 1, 3], [0, 2, 3], [0, 2, 4]][(chunk - 1) / 6]
      servers = offsets.map { ($0 + chunk) % 6 }
    }
    return (0..<Self.replicationFactor).map { NodeID(servers[($0 + group) % Self.replicationFactor]) }
  }

  init() {}

  static let description = SystemDescription(
    name: "gfs", version: 5, title: "Google File System",
    summary: "Six servers store 24 chunks, three replicas each. A master re-replicates any that are lost.",
    sources: ["Ghemawat, Gobioff & Leung, The Google File System, SOSP 2003"],
    omissions:
      "files, master replication, cached primaries (every append here asks the master), gaps "
      + "left by failed appends (our replicas catch up), background checksum scans, keeping a corrupt "
      + "replica until it's replaced, parallel repairs, and 60-second leases (ours default to 2 seconds)",
    algorithmFile: "CoreSystems/GFS/GFSServer.swift",
    nodes: ["s1", "s2", "s3", "s4", "s5", "s6", "master", "app"],
    clients: [Client(name: "user", near: "app")], examples: ["read 7", "append 7 ana"])

  static let keepsOnlyLastWrite = false

  static let labels = Labels([.field("gets"): "receiving", .field("open"): "open requests"])

  static let parameters: [Parameter<GFS>] = [
    .choice("placement", \.placement, "where replicas go: any servers, or different racks when possible"),
    .choice(
      "repair", label: "Repair order", \.repair,
      "which chunk is re-replicated first: by number, or fewest replicas"),
    .flag("checksum", \.usesChecksums, "whether a server uses checksums to detect flipped bits"),
    .time(
      "lease", \.lease, .milliseconds(500)...(.seconds(60)),
      "how long a server can be silent before it's declared dead"),
  ]

  static let invariants = [
    Invariant<Server>(
      "replicas with the same version have the same records, in the same order", reading: { $0.disk.replicas }
    ) { disks in
      chunks.allSatisfy { chunk in
        let replicas = disks.compactMap { $0[chunk - 1] }.filter { !$0.records.isEmpty && !$0.isCorrupt }
        return replicas.allSatisfy { replica in
          replicas.allSatisfy {
            $0.version != replica.version || $0.records.hasPrefix(replica.records)
              || replica.records.hasPrefix($0.records)
          }
        }
      }
    }
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("every chunk has three replicas, and no stale ones remain") { nodes in
      nodes.flatMap(\.disk.locations).allSatisfy { location in
        let actualHolders = nodes.filter { $0.disk[location.chunk] != nil }.map(\.id)
        return actualHolders.count == replicationFactor && Set(actualHolders) == Set(location.holders)
      }
    }
  ]

  /// In the worst case, every chunk has to be re-replicated.
  var recoveryTime: Duration { Self.defaultRecoveryTime + copyTime * Self.chunks.count }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, settings: self, disk: disk) }
    var disk = Server.Disk()
    if id == Self.master {
      disk.locations = Self.chunks.map { ChunkLocation(chunk: $0, holders: initialReplicas(of: $0)) }
    } else if case .first = power {
      for chunk in Self.chunks where initialReplicas(of: chunk).contains(id) { disk[chunk] = ChunkReplica() }
    }
    return Server(id: id, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    // Losing the master's disk destroys no records.
    guard !replicas.locations.isEmpty else {
      let copies = Self.servers.compactMap(replicas.disk).flatMap { disk in
        Self.chunks.compactMap { disk[$0] }
      }
      return .numbers(copies.flatMap(\.records).map(\.callNumber))
    }
    // The first of a chunk's servers that still has a replica will be the next primary, even if it's down
    // right now.
    return .numbers(
      replicas.locations.flatMap { location -> [Int] in
        let copies = location.upToDateServers.compactMap { replicas.disk(of: $0)?[location.chunk] }
        return copies.first?.records.map(\.callNumber) ?? []
      })
  }

  /// A client operation.
  enum Request: ClientRequest {
    case read(key: String)
    case append(key: String, value: String)
    /// Corrupts the receiving server's replica. This is a request because the engine has no fault that flips
    /// a bit on disk.
    case flip(chunk: Int)

    static var usages: [Usage] {
      [
        Usage("read", ["KEY"], "returns the key's values; keys 1 to 24 are chunks"),
        Usage("append", ["KEY", "VALUE"], "appends a value to the key's chunk"),
        Usage("flip", ["CHUNK"], "flips a bit in this chunk on the receiving server's disk"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("read", 2): self = .read(key: words[1].text)
      case ("append", 3): self = .append(key: words[1].text, value: words[2].text)
      case ("flip", 2):
        guard let chunk = Int(words[1].text), GFS.chunks.contains(chunk) else { return nil }
        self = .flip(chunk: chunk)
      default: return nil
      }
    }

    var effect: Operation.Effect {
      switch self {
      case .read: .read
      case .append: .write
      case .flip: .none
      }
    }

    var key: String? {
      switch self {
      case .read(let key), .append(let key, _): key
      case .flip: nil
      }
    }

    var input: Value? { if case .append(_, let value) = self { .text(value) } else { nil } }
  }

  /// A read returns every value appended to the key, so the initial value is an empty list.
  static func initialValue(of key: String) -> Value { .list([]) }
}

extension GFS.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("copies", .int, "on a server: how many chunks are on its disk") { node in
      GFS.servers.contains(node.id) ? .int(node.disk.versions.count { $0 > 0 }) : .none
    },
    NodeField("gets", .int, "on a server: the chunk being copied to it") { node in
      node.transfers.first.map { .int($0.location.chunk) } ?? .none
    },
    NodeField("dead", .list(.node), "on the master: the servers it considers dead") {
      $0.id == GFS.master ? .list($0.deadServers.map(Value.node)) : .none
    },
    NodeField("open", .int, "on the app: its pending requests") {
      $0.id == GFS.app ? .int($0.pendingRequests.count) : .none
    },
  ]

  var badge: Badge { transfers.isEmpty ? Badge() : Badge("COPY", tone: .waiting) }
}

// MARK: - Metrics and tables

extension [Replica<GFS.Server>] {
  func disk(of node: NodeID) -> GFS.Server.Disk? {
    self[node.index].process?.disk ?? self[node.index].disk
  }

  var locations: [GFS.ChunkLocation] { disk(of: GFS.master)?.locations ?? [] }
}

extension GFS {
  /// The state of one server's replica of a chunk.
  enum ReplicaState {
    case readable
    case unreachable
    case corrupt
    case copying
    /// On the disk, but it has missed a write or been replaced, so the master no longer counts it.
    case outdated
    case absent
  }

  /// The condition of a chunk's replicas, as shown in tables and metrics.
  struct ChunkHealth {
    enum Status: String { case healthy, degraded, offline, lost }

    let chunk: Int
    /// Indexed by server.
    let replicaStates: [ReplicaState]
    var readableCount: Int { replicaStates.count { $0 == .readable } }

    var status: Status {
      switch readableCount {
      case GFS.replicationFactor...: .healthy
      case 1...: .degraded
      default: replicaStates.contains { $0 == .unreachable || $0 == .copying } ? .offline : .lost
      }
    }
  }

  /// Returns whether a chunkserver is running, and has a working link to the master or to the app.
  static func isReachable(_ server: NodeID, in run: Simulation<GFS>) -> Bool {
    run.condition(of: server) == .up
      && [master, app].contains {
        !run.link(from: server, to: $0).isBlocked && !run.link(from: $0, to: server).isBlocked
      }
  }

  /// Returns the health of every chunk, in chunk order.
  static func chunkHealth(in run: Simulation<GFS>) -> [ChunkHealth] {
    // Metrics may be read after every event, so look up each server only once.
    let replicas = run.replicas
    let disks = servers.map(replicas.disk)
    let reachable = servers.map { isReachable($0, in: run) }
    // The chunks outlive the master's disk, so go by the last thing that it knew.
    let locations = run.latestProcess(at: master)?.disk.locations ?? []
    return locations.map { location in
      let states = servers.map { server -> ReplicaState in
        if let replica = disks[server.index]?[location.chunk],
          location.upToDateServers.contains(server) || replica.version >= location.version
        {
          if replica.isCorrupt { return .corrupt }
          return reachable[server.index] ? .readable : .unreachable
        }
        let transfers = replicas[server.index].process?.transfers ?? []
        if transfers.contains(where: { $0.location.chunk == location.chunk }) { return .copying }
        return disks[server.index]?[location.chunk] == nil ? .absent : .outdated
      }
      return ChunkHealth(chunk: location.chunk, replicaStates: states)
    }
  }

  static let metrics: [Metric<GFS>] = [
    Metric("degraded", .int, "chunks with fewer than three readable replicas") { run in
      .int(chunkHealth(in: run).count { $0.readableCount < replicationFactor })
    },
    Metric("lost", .int, "chunks that are no longer on any disk") { run in
      .int(chunkHealth(in: run).count { $0.status == .lost })
    },
  ]

  static let tables: [Table<GFS>] = [
    Table(
      "chunks", "every chunk and its replicas",
      [
        FieldSchema("chunk", .int, "its number"),
        FieldSchema("copies", .int, "how many replicas are readable"),
        FieldSchema(
          "state", .symbol(["healthy", "degraded", "offline", "lost"]),
          "healthy: three replicas; offline: only on unreachable servers; lost: not on any disk"),
      ]
    ) { run in
      chunkHealth(in: run).map {
        [.int($0.chunk), .int($0.readableCount), .text($0.status.rawValue)]
      }
    }
  ]
}

extension GFS: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] { [Self.master] }
}
