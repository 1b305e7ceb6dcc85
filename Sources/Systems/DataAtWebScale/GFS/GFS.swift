import Engine

/// Each chunk has copies on three of six servers, so no crash loses what a client was told ok for.
///
/// The master knows which servers have which chunk, and never carries data. The app of the clients asks it
/// where a chunk is. Then it reads from one of the servers, or sends a record to the first of them, the
/// primary. The primary decides the order of the records, and sends them along the chain of the others. The
/// client is told ok when all of them have the record.
///
/// Servers report to the master what they have. Its answer is a lease: without one, a server is no longer a
/// primary, and counts as dead. Then its chunks get new copies, one after the other: with `repair fewest`,
/// those first that have the fewest. With `repair number`, a chunk with one copy has to wait for its turn.
/// Each change of a chunk's servers gives it a new version, by which a copy is known that has missed
/// something.
///
/// A flipped bit is found by its checksum when somebody reads the copy. With `checksum off`, it is read and
/// copied as if it were right (the classic mistake).
///
/// In the GFS paper, see §3.1 and §3.2 for leases, ordering and the chain, §4.2 and §4.3 for racks and
/// re-replication, §4.5 for versions and §5.2 for checksums. Here, an append carries all the records of its
/// chunk, so a server that missed some catches up.
struct GFS: System {
  enum Placement: String, CaseIterable, Sendable { case any, racks }
  enum Repair: String, CaseIterable, Sendable { case number, fewest }
  var placement = Placement.racks
  var repair = Repair.fewest
  var checksum = true
  var copying = Duration.milliseconds(500)
  var lease = Duration.seconds(2)

  static let chunks = 1...24
  static let copies = 3
  static let servers = (0..<6).map(NodeID.init)
  static let master = NodeID(6)
  static let app = NodeID(7)
  /// Two servers stand in each rack.
  static func rack(of server: NodeID) -> Int { server.index / 2 + 1 }
  /// A number is that of a chunk. Any other name has a chunk as well, which it may share.
  static func chunk(of key: String) -> Int {
    if let number = Int(key), chunks.contains(number) { return number }
    return 1 + key.utf8.reduce(0) { $0 + Int($1) } % chunks.count
  }
  /// The first servers of a chunk: all of them get as many chunks, and are primary of as many.
  func firstServers(of chunk: Int) -> [NodeID] {
    let (group, place) = (chunk - 1).quotientAndRemainder(dividingBy: 8)
    let servers: [Int]
    switch placement {
    case .racks:
      // Each way to take one server of each rack comes three times.
      let way = [0, 5, 3, 6, 1, 7, 2, 4][(place + 3 * group) % 8]
      servers = [way & 1, 2 + way >> 1 & 1, 4 + way >> 2]
    case .any:
      let steps = [[0, 1, 2], [0, 1, 3], [0, 2, 3], [0, 2, 4]][(chunk - 1) / 6]
      servers = steps.map { ($0 + chunk) % 6 }
    }
    return (0..<Self.copies).map { NodeID(servers[($0 + group) % Self.copies]) }
  }

  init() {}
  static let description = SystemDescription(
    name: "gfs", version: 2, title: "Google File System",
    summary: "Six servers store 24 chunks, three replicas each. A master re-replicates any that are lost.",
    sources: ["Ghemawat, Gobioff & Leung, The Google File System, SOSP 2003"],
    leftOut: "master replication, multi-chunk files, and clients that cache chunk locations",
    shape: .tiers, nodes: ["s1", "s2", "s3", "s4", "s5", "s6", "master", "app"],
    clients: [Client(name: "user", near: "app")], examples: ["read 7", "append 7 ana"])
  static let keepsOnlyLastWrite = false
  static let parameters: [Parameter<GFS>] = [
    .choice("placement", \.placement, "where replicas go: any servers, or different racks when possible"),
    .choice("repair", \.repair, "which chunk is re-replicated first: by number, or fewest replicas"),
    .flag("checksum", \.checksum, "whether a server uses checksums to detect flipped bits"),
    .time(
      "copying", \.copying, .milliseconds(10)...(.seconds(60)), "how long it takes to copy a whole chunk"),
    .time(
      "lease", \.lease, .milliseconds(500)...(.seconds(60)),
      "how long a server can be silent before it's declared dead"),
  ]
  static let invariants = [
    Invariant<Server>("replicas with the same version have the same records, in the same order") { nodes in
      let disks = nodes.map(\.disk)
      return chunks.allSatisfy { chunk in
        let copies = disks.compactMap { $0[chunk] }.filter { !$0.records.isEmpty && !$0.isDamaged }
        return copies.allSatisfy { copy in
          copies.allSatisfy { $0.version != copy.version || zip($0.records, copy.records).allSatisfy(==) }
        }
      }
    }
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]
  static let eventualInvariants = [
    Invariant<Server>("every chunk has three replicas, and no stale ones remain") { nodes in
      nodes.flatMap(\.disk.places).allSatisfy { place in
        let having = nodes.filter { $0.disk[place.chunk] != nil }.map(\.id)
        return having.count == copies && Set(having) == Set(place.holders)
      }
    }
  ]
  /// Each chunk may lack a copy.
  var recovery: Duration { Self.settling + copying * Self.chunks.count }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, settings: self, disk: disk) }
    var disk = Server.Disk()
    if id == Self.master {
      disk.places = Self.chunks.map { Place(chunk: $0, holders: firstServers(of: $0)) }
    } else if case .first = power {
      for chunk in Self.chunks where firstServers(of: chunk).contains(id) { disk[chunk] = Copy() }
    }
    return Server(id: id, settings: self, disk: disk)
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    // The first of its servers that has the chunk is the next primary, also while it is down.
    .numbers(
      replicas.places.flatMap { place -> [Int] in
        let copies = place.holders.compactMap { replicas.disk(of: $0)?[place.chunk] }
        return copies.first?.records.map(\.call) ?? []
      })
  }

  enum Request: ClientRequest {
    case read(key: String)
    case append(key: String, value: String)
    /// A fault that no command of the program has: it is given at a server.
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
  /// A read returns all values, so this list is empty.
  static func initial(of key: String) -> Value { .list([]) }
}

// MARK: - What is seen from outside

extension [Replica<GFS.Server>] {
  fileprivate func disk(of node: NodeID) -> GFS.Server.Disk? {
    self[node.index].process?.disk ?? self[node.index].disk
  }
  fileprivate var places: [GFS.Place] { disk(of: GFS.master)?.places ?? [] }
}

extension GFS {
  /// How many copies a chunk has that can be read, and what follows from that.
  fileprivate struct State {
    let chunk: Int
    let signs: [Character]
    var copies: Int { signs.count { $0 == "■" } }
    var word: String {
      switch copies {
      case GFS.copies...: "healthy"
      case 1...: "degraded"
      default: signs.contains("×") ? "offline" : "lost"
      }
    }
  }
  /// ■: a copy that can be read; ×: one on a server that is down; ?: one with a flipped bit; +: on its way.
  fileprivate static func states(in replicas: [Replica<Server>]) -> [State] {
    // Conditions read this after every event, so each disk is copied only once.
    let disks = servers.map { replicas.disk(of: $0) }
    let down = servers.map { replicas[$0.index].process == nil }
    return replicas.places.map { place in
      var signs = Array(repeating: Character("·"), count: servers.count)
      for server in place.holders {
        guard let copy = disks[server.index]?[place.chunk] else { continue }
        signs[server.index] = copy.isDamaged ? "?" : down[server.index] ? "×" : "■"
      }
      if let joining = place.joining {
        signs[joining.index] = disks[joining.index]?[place.chunk] == nil ? "+" : "■"
      }
      return State(chunk: place.chunk, signs: signs)
    }
  }
  static let metrics: [Metric<GFS>] = [
    Metric("degraded", .int, "chunks with fewer than three readable replicas") { run in
      .int(states(in: run.replicas).count { $0.copies < copies })
    },
    Metric("lost", .int, "chunks that are no longer on any disk") { run in
      .int(states(in: run.replicas).count { $0.word == "lost" })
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
          "healthy: three replicas; offline: only on servers that are down; lost: not on any disk"),
      ]
    ) { run in
      states(in: run.replicas).map { [.int($0.chunk), .int($0.copies), .text($0.word)] }
    },
    Table(
      "disks", "which chunks are on which disk",
      [
        FieldSchema("server", .text, "its name; the all row counts each chunk's readable replicas"),
        FieldSchema("rack", .text, "its rack"),
        FieldSchema(
          "chunks", .text,
          "1 to 24: ■ a replica, × server down, ? corrupted, + being copied"
        ),
        FieldSchema("note", .text, "anything unusual about the server or its chunks"),
      ]
    ) { run in
      let replicas = run.replicas
      let states = states(in: replicas)
      let rows = servers.map { server -> [Value] in
        let process = replicas[server.index].process
        let gets = process?.arriving.first?.place.chunk
        let note = process == nil ? "down" : gets.map { "copying chunk \($0)" } ?? ""
        return [
          .node(server), .text("\(rack(of: server))"), .text(row(states.map { $0.signs[server.index] })),
          .text(note),
        ]
      }
      let copies = row(states.map { Character("\($0.copies)") })
      return rows + [[.text("all"), .text(""), .text(copies), .text(sum(states))]]
    },
  ]
  /// In groups of eight, so that a chunk can be found.
  private static func row(_ signs: [Character]) -> String {
    stride(from: 0, to: signs.count, by: 8).map { String(signs[$0..<min($0 + 8, signs.count)]) }
      .joined(separator: " ")
  }
  private static func sum(_ states: [State]) -> String {
    let lost = states.count { $0.word == "lost" }
    let lacking = states.count { $0.copies < copies }
    return lost > 0 ? "\(lost) lost" : lacking > 0 ? "\(lacking) degraded" : "all have 3"
  }
}
