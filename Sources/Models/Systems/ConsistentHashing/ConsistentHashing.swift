import Engine

/// Shards 1,000 keys across servers by hash, and rebalances them when servers join or leave.
///
/// The algorithm is in `ConsistentHashingServer.swift`.
///
/// With `placement mod`, a key's owner is its hash modulo the number of servers, so almost every key moves
/// when that number changes. That's the classic mistake. With `placement ring`, the owner is the first server
/// after the key's hash on a ring, so a new server takes over only the keys between itself and its
/// predecessor. With few `virtual_nodes`, the servers' shares of the ring are very uneven.
///
/// Virtual nodes, and giving more of them to more powerful servers, follow §4.2 of the Dynamo paper.
struct ConsistentHashing: System {
  enum Placement: String, CaseIterable, Sendable { case mod, ring }

  var placement = Placement.ring
  var virtualNodes = 100
  /// The maximum number of keys in one message.
  var batchSize = 10
  /// Whether a server keeps a key until the new owner confirms that it's stored.
  var waitsForConfirmation = true
  var ackTimeout = Duration.milliseconds(500)
  var serverCount = 6

  /// Each key's position on the ring. The keys are named "1" through "1000".
  static let keyPositions = (1...1_000).map { HashRing.position(of: "\($0)") }

  /// The keys in each eighth of the ring.
  static let keysByEighth = (0..<8).map { eighth in
    KeySet(keyPositions.indices.filter { keyPositions[$0].multipliedFullWidth(by: 8).high == eighth })
  }

  /// How many servers, counting from the first, are members at the start.
  static let initialMemberCount = 4

  init() {}

  static let description = SystemDescription(
    name: "consistent-hashing", version: 5, title: "Consistent hashing",
    summary: "Four servers share 1,000 keys, which move as servers join and leave.",
    sources: [
      "Karger et al., Consistent Hashing and Random Trees, STOC 1997",
      "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
    ],
    omissions:
      "replication, writes during a move, hot keys, and failure detection (a crashed server stays a "
      + "member)",
    algorithmFile: "Systems/ConsistentHashing/ConsistentHashingServer.swift",
    nodes: ["A", "B", "C", "D", "E", "F"], clients: [Client(name: "admin", near: "A")],
    examples: ["join E", "leave B", "reweight E 2", "find 17"], stripField: "ring")

  static let latency = Duration.milliseconds(50)

  static let labels = Labels([.choice("mod"): "hash mod N"])

  static let parameters: [Parameter<ConsistentHashing>] = [
    .choice("placement", \.placement, "how keys are placed: hash mod N, or a hash ring"),
    .count("virtual_nodes", \.virtualNodes, 1...200, "how many positions each server has on the ring"),
    .count("batch", label: "Batch size", \.batchSize, 1...100, "how many keys move in one message"),
    .flag(
      "confirm", label: "Confirm moves", \.waitsForConfirmation,
      "whether a server keeps a key until its new owner confirms it"),
    .time(
      "ack_timeout", \.ackTimeout, .milliseconds(10)...(.seconds(10)),
      "how long a server waits for confirmation before resending keys"),
    .nodes(
      "servers", \.serverCount, 5...26, "how many servers exist; the first four start out with the keys"),
  ]

  static let metrics: [Metric<ConsistentHashing>] = [
    Metric("moved", .percent, "keys moved since the last membership change") { run in
      share(of: run.keyTransfers.reduce(into: KeySet()) { $0.formUnion($1.keys) }.count)
    },
    Metric("misses", .percent, "keys that aren't yet where clients look for them") { run in
      let reachableKeys = run.replicas.compactMap(\.process).reduce(into: KeySet()) {
        $0.formUnion($1.correctlyPlacedKeys)
      }
      return share(of: keyPositions.count - reachableKeys.count)
    },
    Metric("lost", .int, "keys that aren't on any disk") { run in
      let storedKeys = run.replicas.compactMap(\.disk?.keys).reduce(into: KeySet()) { $0.formUnion($1) }
      return .int(keyPositions.count - storedKeys.count)
    },
  ]

  private static func share(of count: Int) -> Value { .percent(ppm: count * 1_000_000 / keyPositions.count) }

  static let tables: [Table<ConsistentHashing>] = [
    Table(
      "moves", "key transfers since the last membership change",
      [
        FieldSchema("from", .node, "the old owner"), FieldSchema("to", .node, "the new owner"),
        FieldSchema("keys", .int, "how many"),
      ]
    ) { run in
      run.keyTransfers.map { [.node($0.from), .node($0.to), .int($0.keys.count)] }
    }
  ]

  static let invariants = [
    Invariant<Server>("no key is lost") { servers in
      // While a server is down, the missing keys may be on its disk.
      servers.count < (servers.first?.nodes.count ?? 1)
        || servers.reduce(into: KeySet()) { $0.formUnion($1.disk.keys) }.count == keyPositions.count
    }
  ]

  static let eventualInvariants = [
    Invariant<Server>("all servers agree on the membership") { servers in
      servers.allSatisfy { $0.disk.membership == servers[0].disk.membership }
    },
    Invariant<Server>("every key is stored only on its owner") { servers in
      servers.allSatisfy { $0.correctlyPlacedKeys == $0.disk.keys }
    },
  ]

  /// Allows time for one server to hand off every key.
  var recoveryTime: Duration {
    Self.defaultRecoveryTime + .milliseconds(200) * (Self.keyPositions.count / batchSize)
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    Server(id: id, nodes: nodes, settings: self, power)
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
}

extension ConsistentHashing.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("keys", .int, "how many keys are on its disk") { .int($0.disk.keys.count) },
    NodeField("leaving", .int, "how many of them belong to other servers") { .int($0.misplacedCount) },
    NodeField("weight", .int, "its weight: 0 if not a member, 2 for twice the virtual nodes") {
      .int($0.disk.membership[$0.id])
    },
    NodeField("ring", .list(.percent), "how much of each eighth of the ring it owns") {
      $0.disk.membership[$0.id] == 0 || $0.settings.placement == .mod ? .none : .list($0.ringShares)
    },
  ]

  var badge: Badge {
    if misplacedCount > 0 { return Badge("MOVE", tone: .waiting) }
    return Badge(disk.membership[id] == 0 ? "OUT" : "")
  }

  /// This server's share of each eighth of the ring, in whole percent. A share is 0 only if the server owns
  /// no keys in that eighth.
  private var ringShares: [Value] {
    let ownedKeys = keyMap.keys(of: id)
    return ConsistentHashing.keysByEighth.map { eighth in
      let count = eighth.intersection(ownedKeys).count
      return Value.percent(ppm: count == 0 ? 0 : max(1, 100 * count / eighth.count) * 10_000)
    }
  }
}

extension ConsistentHashing {
  /// A client's request to change the membership or to look up a key's owner.
  enum Request: ClientRequest {
    /// Sets a server's weight. A weight of 0 removes it from the cluster.
    case change(server: String, weight: Int)
    case find(key: String)

    static var usages: [Usage] {
      [
        Usage("join", ["SERVER"], "adds a server to the cluster"),
        Usage("leave", ["SERVER"], "removes a server from the cluster"),
        Usage("reweight", ["SERVER", "TIMES"], "multiplies a server's virtual nodes by 1 to 9"),
        Usage("find", ["KEY"], "returns the server that owns a key"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("join", 2): self = .change(server: words[1].text, weight: 1)
      case ("leave", 2): self = .change(server: words[1].text, weight: 0)
      case ("reweight", 3):
        guard let weight = Int(words[2].text), (1...9).contains(weight) else { return nil }
        self = .change(server: words[1].text, weight: weight)
      case ("find", 2): self = .find(key: words[1].text)
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension Simulation<ConsistentHashing> {
  /// Every server, including those that are down.
  var servers: [ConsistentHashing.Server] {
    setup.roster.nodes.indices.compactMap { latestProcess(at: NodeID($0)) }
  }

  /// The keys that have moved between each pair of servers since the last membership change. Servers that
  /// haven't learned of that change yet are skipped, because they've received nothing since.
  var keyTransfers: [(from: NodeID, to: NodeID, keys: KeySet)] {
    let latestVersion = servers.map(\.disk.membership.version).max()
    return servers.filter { $0.disk.membership.version == latestVersion }.flatMap { server in
      server.receivedKeys.enumerated().filter { !$0.element.isEmpty }.map { (NodeID($0), server.id, $1) }
    }
  }
}
