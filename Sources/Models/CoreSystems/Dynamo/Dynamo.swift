import Checkers
import Engine

/// An always-writable store of shopping carts that merges conflicting versions on read.
///
/// The algorithm is in `DynamoServer.swift`.
///
/// Consistent hashing assigns each cart N home replicas, or "homes", and any node can coordinate a request.
/// The coordinator reads the cart from R nodes, modifies it, and responds once W nodes have stored it. If a
/// home doesn't respond, the next node on the ring substitutes for it (a sloppy quorum). The substitute
/// stores a hint and hands the cart off when the home is reachable again. That happens even if the write
/// already has its W responses, so that there are still N copies. The coordinator itself keeps trying any
/// home that has no substitute.
///
/// Each write carries a context that lists the versions the coordinator just read, and it supersedes only
/// those versions. Concurrent versions remain as siblings, and a read returns the union of their items. An
/// added item is therefore never lost, but a removed one can reappear.
///
/// With `handoff off`, only homes count toward a quorum, so a side of a partition that has too few homes
/// can't accept writes, and a home that misses a write stays behind until the cart is next used. With
/// `context off`, writes carry no context and supersede nothing, so items can never be removed (the classic
/// client mistake).
///
/// A read repairs the homes that return outdated versions, including those that reply up to `timeout` after
/// the client got its answer. With `late_repair off`, it repairs only the first R.
///
/// The model follows §4.2 to §4.6 of the Dynamo paper, and §5 for read repair.
struct Dynamo: System {
  var serverCount = 5
  var n = 3
  var r = 2
  var w = 2
  var usesHandoff = true
  var sendsContext = true
  var repairsLateReplies = true
  var timeout = Duration.milliseconds(100)
  var retryInterval = Duration.seconds(1)

  init() {}

  static let description = SystemDescription(
    name: "dynamo", version: 5, title: "Dynamo",
    summary: "A ring of five nodes stores shopping carts and always accepts writes.",
    sources: ["DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007"],
    omissions:
      "membership changes, gossip, anti-entropy with Merkle trees, clients that keep a context (our "
      + "coordinator reads and merges the cart before each write), and noticing a lost disk write (after an "
      + "unsynced crash, a node can reuse a version number)",
    algorithmFile: "CoreSystems/Dynamo/DynamoServer.swift",
    nodes: ["A", "B", "C", "D", "E"],
    clients: [Client(name: "mia", near: "A"), Client(name: "tom", near: "D")],
    examples: ["add cart book", "add cart hat", "remove cart pen", "read cart"])

  static let latency = Duration.milliseconds(10)
  /// An acknowledged write may only disappear when a write that has seen it supersedes it.
  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false

  static let labels = Labels([.message("getReply"): "versions"])

  static let parameters: [Parameter<Dynamo>] = [
    .count("n", label: "Replicas (N)", \.n, 1...5, "how many home replicas each cart has"),
    .count("r", label: "Read quorum (R)", \.r, 1...5, "how many nodes a read waits for"),
    .count(
      "w", label: "Write quorum (W)", \.w, 1...5,
      "how many nodes must store a write before it's acknowledged"),
    .flag(
      "handoff", label: "Hinted handoff", \.usesHandoff,
      "whether other nodes cover for unreachable replicas"),
    .flag(
      "context", label: "Write context", \.sendsContext,
      "whether a write replaces the versions its coordinator just read"),
    .flag(
      "late_repair", label: "Late read repair", \.repairsLateReplies,
      "whether a read also repairs replicas that reply after the first R"),
    .time(
      "timeout", \.timeout, .milliseconds(10)...(.seconds(10)),
      "how long a node waits for a home replica before trying another node"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long a node waits before retrying a handoff"),
    .nodes("servers", \.serverCount, 3...8, "how many nodes are on the ring"),
  ]

  static let tables: [Table<Dynamo>] = [
    Table(
      "siblings", "concurrent versions of the same cart on each node",
      [
        FieldSchema("node", .node, "the node"), FieldSchema("key", .text, "the name of the cart"),
        FieldSchema("items", .list(.text), "the items in this version"),
        FieldSchema("vector", .clock, "its version vector"),
      ]
    ) { run in
      run.replicas.flatMap { replica in
        (replica.disk?.carts ?? []).filter { $0.versions.count > 1 }.flatMap { cart in
          cart.versions.map { version in
            [
              .node(replica.id), .text(cart.key), .list(version.items.map(Value.text)),
              .clock(version.clock.causalHistory.counts),
            ]
          }
        }
      }
    },
    Table(
      "hints", "every cart a node is holding for an unreachable replica",
      [
        FieldSchema("node", .node, "the node holding it"), FieldSchema("key", .text, "the name of the cart"),
        FieldSchema("home", .node, "the replica it's meant for"),
      ]
    ) { run in
      run.replicas.flatMap { replica in
        (replica.disk?.handoffs ?? []).filter(\.isHint).map {
          [.node(replica.id), .text($0.key), .node($0.home)]
        }
      }
    },
  ]

  static let invariants = [
    Invariant<Server>.atEachNode("the siblings on a node are all concurrent") { server in
      server.disk.carts.allSatisfy { $0.versions == $0.versions.withoutSuperseded }
    },
    Invariant<Server>("no two versions share a write number", reading: { $0.disk.carts }) { carts in
      let versions = Set(carts.flatMap { $0.flatMap { $0.versions } })
      return Set(versions.map { WriteID(key: $0.key, dot: $0.clock.dot) }).count == versions.count
    },
  ]

  /// Identifies a write across all carts.
  private struct WriteID: Hashable {
    let key: String
    let dot: Dot
  }

  static let historyGuarantees = [HistoryGuarantee.lostAcked]

  static let eventualInvariants = [
    Invariant<Server>("all replicas of a cart hold the same versions") { servers in
      servers.allSatisfy { server in
        server.disk.carts.allSatisfy { cart in
          let homes = servers.filter { server.homes(of: cart.key).contains($0.id) }
          return homes.allSatisfy { $0.disk.versions(of: cart.key) == homes[0].disk.versions(of: cart.key) }
        }
      }
    },
    Invariant<Server>("no handoff is pending") { servers in servers.allSatisfy(\.disk.handoffs.isEmpty) },
  ]

  /// How many homes each cart really has, since a script can set N to more than there are nodes.
  var homeCount: Int { min(n, serverCount) }

  var unmetAssumption: String? {
    if max(r, w) > homeCount {
      return "R or W is more than the number of replicas, so a request can wait forever"
    }
    return usesHandoff ? nil : "a replica that misses a write stays behind until the cart is next used"
  }

  var settingConflicts: [String] {
    let shortage = "N can't be more than the number of servers, so add servers or lower N first"
    return (n > serverCount ? [shortage] : []) + oversizedQuorums(n: n, w: w, r: r)
  }

  static func ring(of nodes: [NodeID]) -> HashRing { HashRing(nodes: nodes, virtualNodes: 8) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first: Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
    case .restart(let disk): Server(id: id, nodes: nodes, settings: self, disk: disk)
    case .wiped: Server(id: id, nodes: nodes, settings: self, disk: Server.Disk(), isWiped: true)
    }
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  /// A write survives as long as some node stores it or a version that descends from it.
  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let versions = run.replicas.flatMap { $0.disk?.carts.flatMap(\.versions) ?? [] }
    let current = Dictionary(grouping: versions, by: \.key).mapValues(\.withoutSuperseded)
    return .writes { write in
      current[write.key ?? "", default: []].contains { $0.lineage.contains(write.number) }
    }
  }

  /// The contents of a cart after one write.
  struct Version: CallRecord, Versioned, CustomStringConvertible {
    let key: String
    let items: [String]
    let clock: DottedVersionVector
    /// The call number of the request that wrote this version, which lets the coordinator drop duplicates.
    let callNumber: Int
    /// Only the checkers use this, never the protocol. The clock can't replace it, because only the
    /// coordinator's disk says which request a dot belongs to.
    let lineage: Lineage
    /// Whether the write was sent without a context. Only the diagram uses this.
    let omitsContext: Bool
    /// The items formatted for display, such as `book+pen`.
    var itemsText: String { items.isEmpty ? "nothing" : items.joined(separator: "+") }
    var description: String { "\(itemsText) \(clock)" }
    var loggedCall: Int? { callNumber }
  }
}

extension Dynamo: SetStore {}

extension Dynamo.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("cart", .text, "the items under the key cart") { node in
      node.cartVersions.first.map { .text($0.itemsText) } ?? .none
    },
    NodeField("siblings", .text, "the items in its sibling versions") { $0.siblingsValue },
    NodeField("hints", .list(.node), "the replicas it's holding hints for") { node in
      .list(node.disk.handoffs.filter(\.isHint).map { .node($0.home) })
    },
    NodeField("clocks", .list(.text), "the version vectors of these versions") { node in
      .list(node.cartVersions.map { .text($0.clock.description) })
    },
  ]

  var badge: Badge {
    if disk.handoffs.contains(where: \.isHint) { return Badge("HINT", tone: .waiting) }
    return Badge(homes(of: "cart").contains(id) ? "HOME" : "")
  }

  /// The versions under the key `cart`, which is the only cart that the fields display.
  private var cartVersions: [Dynamo.Version] { disk.versions(of: "cart") }

  private var siblingsValue: Value {
    let others = cartVersions.dropFirst().map { "or \($0.itemsText)" }
    return others.isEmpty ? .none : .text(others.joined(separator: " "))
  }
}

extension Dynamo {
  /// A client's request to read or change a cart.
  enum Request: ClientRequest {
    case read(key: String)
    case add(key: String, item: String)
    case remove(key: String, item: String)

    static var usages: [Usage] {
      [
        Usage("add", ["CART", "ITEM"], "adds an item to a cart"),
        Usage("remove", ["CART", "ITEM"], "removes an item from a cart"),
        Usage("read", ["CART"], "returns the items from all versions, merged"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("read", 2): self = .read(key: words[1].text)
      case ("add", 3): self = .add(key: words[1].text, item: words[2].text)
      case ("remove", 3): self = .remove(key: words[1].text, item: words[2].text)
      default: return nil
      }
    }

    var effect: Operation.Effect { if case .read = self { .read } else { .write } }
    /// The key that the engine sees. It's nil for a read, because the engine would otherwise expect the read
    /// to return every item ever added. The checkers judge reads by the rules of a `SetStore`.
    var key: String? { if case .read = self { nil } else { cart } }

    var input: Value? {
      switch self {
      case .read: nil
      case .add(_, let item), .remove(_, let item): .text(item)
      }
    }

    /// The cart's name, for reads as well as writes.
    var cart: String {
      switch self {
      case .read(let key), .add(let key, _), .remove(let key, _): key
      }
    }

    /// Returns the cart's sorted items after this request, given the union of the versions that were read.
    func applied(to items: Set<String>) -> [String] {
      switch self {
      case .read: items.sorted()
      case .add(_, let item): items.union([item]).sorted()
      case .remove(_, let item): items.subtracting([item]).sorted()
      }
    }
  }
}
