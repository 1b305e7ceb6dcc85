import Engine

/// Replicas that converge on the right value without coordination, however badly the network has behaved.
///
/// The algorithm is in `CRDTServer.swift`.
///
/// A replica holds a like counter and a shopping cart. `type` selects which of the two is displayed and how
/// it's implemented: `g-counter` (no unlikes) or `pn-counter` for the likes, and `lww-set` or `or-set` for
/// the cart. The one that isn't displayed uses its default type, `pn-counter` or `or-set`. An `lww-set`
/// converges, but not always on the right value, because clocks decide which change wins.
///
/// With `type counter`, a replica sends just the number of new likes, and the others add it to their totals.
/// This is the classic mistake: a duplicated message counts twice, and the likes in a lost message are never
/// counted.
struct CRDT: System {
  /// The replicated data types that a learner can choose from.
  enum DataType: String, CaseIterable, Sendable {
    case counter
    case gCounter = "g-counter"
    case pnCounter = "pn-counter"
    case lwwSet = "lww-set"
    case orSet = "or-set"

    var isSet: Bool { self == .lwwSet || self == .orSet }
  }

  var type = DataType.pnCounter {
    didSet { if type != oldValue { generation += 1 } }
  }

  /// How many times `type` has changed. A change starts from empty, so older disks and updates are ignored.
  private(set) var generation = 0
  let interval = Duration.seconds(1)
  var replicaCount = 3

  init() {}

  static let description = SystemDescription(
    name: "crdt", version: 4, title: "CRDTs",
    summary: "n1, n2 and n3 accept likes or cart items independently, then merge their states.",
    sources: [
      "Shapiro, Preguiça, Baquero & Zawirski, Conflict-free Replicated Data Types, SSS 2011",
      "Shapiro, Preguiça, Baquero & Zawirski, A Comprehensive Study of Convergent and Commutative Replicated "
        + "Data Types, INRIA RR-7506, 2011",
    ],
    omissions:
      "garbage collection of tombstones, deltas (replicas send their whole state), and a new ID for a "
      + "replica that loses its disk",
    algorithmFile: "Systems/CRDT/CRDTServer.swift",
    nodes: ["n1", "n2", "n3"],
    clients: [
      Client(name: "ann", near: "n1"), Client(name: "ben", near: "n2"), Client(name: "eve", near: "n3"),
    ],
    examples: ["like", "read", "unlike", "add milk", "remove milk"])

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([
    .choice("g-counter"): "G-Counter", .choice("pn-counter"): "PN-Counter", .choice("lww-set"): "LWW-Set",
    .choice("or-set"): "OR-Set",
  ])

  static let parameters: [Parameter<CRDT>] = [
    .choice("type", label: "Data type", \.type, "the data type; switching types starts from empty"),
    .nodes("replicas", \.replicaCount, 2...5, "how many replicas accept updates"),
  ]

  static let metrics: [Metric<CRDT>] = [
    Metric("likes", .int, "likes minus unlikes", needsGlobalView: true) { run in
      .int(acceptedLikes(in: run).reduce(0, +))
    },
    Metric("converged", .bool, "whether all running replicas hold the same values", needsGlobalView: true) {
      run in
      let values = run.replicas.compactMap { $0.process?.disk.values }
      return .bool(values.allSatisfy { $0 == values.first })
    },
  ]

  static let witness: (any Witness<Server>)? = LikeTally()

  /// Returns the net likes that each replica has accepted from its clients, whether or not it remembers them.
  static func acceptedLikes(in run: Simulation<CRDT>) -> [Int] {
    let tally = run.witness(LikeTally.self)
    return run.replicas.map { tally.generation == run.system.generation ? tally.likes[$0.id] ?? 0 : 0 }
  }

  /// Counts the likes that each replica accepts, so that losing a disk doesn't change the right answer.
  private struct LikeTally: Witness {
    private(set) var generation = 0
    private(set) var likes: [NodeID: Int] = [:]
    private var likesOnDisk: [NodeID: Int] = [:]

    mutating func observe(_ step: Step<Server>) {
      let disk = step.process.disk
      if disk.generation != generation {
        self = LikeTally()
        generation = disk.generation
      }
      let previous = likesOnDisk.updateValue(disk.likes, forKey: step.node) ?? 0
      if case .request = step.trigger { likes[step.node, default: 0] += disk.likes - previous }
    }
  }

  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      servers.allSatisfy { $0.disk.values == servers.first?.disk.values }
    },
    Invariant("every like counts once") { servers in
      let likes = servers.reduce(0) { $0 + $1.disk.likes }
      return servers.allSatisfy { $0.disk.counter.value == .int(likes) }
    },
    Invariant("an item is present unless a remove observed its last add") { servers in
      let removedTags = servers.flatMap(\.disk.removed)
      let additions = servers.flatMap(\.disk.added).filter { !removedTags.contains($0.tag) }
      let items = Set(additions.map(\.item)).sorted()
      return servers.allSatisfy { server in
        if case .orSet(let set) = server.disk.set { set.items == items } else { true }
      }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var server = Server(id: id, nodes: nodes, settings: self)
    if case .restart(let disk) = power {
      server.disk = disk
      reconfigure(&server)
    }
    return server
  }

  func reconfigure(_ node: inout Server) {
    if node.disk.generation == generation {
      node.settings = self
    } else {
      let refusals = node.disk.refusals
      node = Server(id: node.id, nodes: node.nodes, settings: self)
      node.disk.refusals = refusals
    }
  }
}

extension CRDT.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("value", .any, "what clients see: the like count or the items") {
      $0.disk.visibleState.value
    },
    NodeField("state", .any, "what it merges: a count per replica, or the items and their tags") {
      $0.disk.visibleState.details
    },
  ]
}

extension CRDT {
  /// A client's request to read or change the likes or the cart.
  enum Request: ClientRequest, Equatable {
    case like, unlike, read
    case add(String), remove(String)

    static var usages: [Usage] {
      [
        Usage("like", [], "adds a like"), Usage("unlike", [], "removes a like", mayBeRefused: true),
        Usage("add", ["ITEM"], "adds an item to the cart"),
        Usage("remove", ["ITEM"], "removes an item from the cart"),
        Usage("read", [], "returns the like count or the cart's contents"),
      ]
    }

    init?(words: [Word]) {
      switch words.map(\.text) {
      case ["like"]: self = .like
      case ["unlike"]: self = .unlike
      case ["read"]: self = .read
      case let words where words.count == 2 && words[0] == "add": self = .add(words[1])
      case let words where words.count == 2 && words[0] == "remove": self = .remove(words[1])
      default: return nil
      }
    }

    var effect: Operation.Effect { if case .read = self { .read } else { .none } }
    var key: String? { nil }
    var input: Value? { nil }
  }
}
