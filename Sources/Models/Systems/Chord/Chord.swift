import Engine

/// A distributed hash table's lookup protocol: it finds the owner of a key on a hash ring, although each node
/// knows only a few of the others.
///
/// The algorithm is in `ChordNode.swift`.
///
/// The ring starts out with every pointer correct. A lookup can name the wrong owner while a successor
/// pointer is wrong, as it is after a node has lost its whole successor list, so the guarantees are eventual.
struct Chord: System {
  /// Where a node forwards a lookup.
  enum Routing: String, CaseIterable, Sendable {
    case beforeKey = "before_key"
    case upToKey = "up_to_key"
    case successor
  }

  var bits = 6
  var listLength = 2
  var routing = Routing.beforeKey
  var takesLastHop = false
  var interval = Duration.seconds(1)
  var timeout = Duration.milliseconds(300)
  var rejoins = true
  var newcomerCount = 0
  private var numbers = NodeNumbers(description.nodes)

  init() {}

  static let description = SystemDescription(
    name: "chord", version: 2, title: "Chord",
    summary: "Nodes on a hash ring find a key's owner in a few hops, using finger tables. "
      + "A node's ID is the number in its name. Select a node to see its table.",
    sources: [
      "Stoica et al., Chord: A Scalable Peer-to-peer Lookup Protocol for Internet Applications, "
        + "IEEE/ACM Transactions on Networking, 2003",
      "Zave, How to Make Chord Correct, 2015",
    ],
    omissions: "stored data, graceful departures, iterative lookups, and routing by the successor list. "
      + "As in the paper, fingers are numbered from 1, and a lookup ends at the key's predecessor. "
      + "Some textbooks go on to the owner (the \"Last hop\" setting), or also follow a finger that equals "
      + "the key (\"Routing\"). The ring is maintained as in Zave's correction. We've added a ping "
      + "before an owner is named, and \"Rejoin\", without which a ring that has split stays split",
    algorithmFile: "Systems/Chord/ChordNode.swift",
    nodes: ["N1", "N8", "N14", "N21", "N32", "N38", "N42", "N48", "N51", "N56"], accepts: .count(2...14),
    examples: ["lookup 54", "lookup 30", "lookup 2"])

  static let parameters: [Parameter<Self>] = [
    .count("successors", \.listLength, 1...5, "how many successors each node keeps in its list (r)")
      .fixedAfterStart,
    .choice(
      "routing", \.routing,
      "where a lookup goes next: the last finger before the key, the last one up to and including it, "
        + "or always the successor"),
    .flag(
      "last_hop", \.takesLastHop, "whether a lookup ends at the key's owner, instead of at its predecessor"),
    .time(
      "stabilize", label: "Stabilize every", \.interval, .milliseconds(500)...(.seconds(60)),
      "how often a node checks its successor and refreshes a finger"),
    .time(
      "timeout", \.timeout, .milliseconds(100)...(.seconds(2)),
      "how long a node waits for another before it assumes a crash"),
    .flag(
      "rejoin", \.rejoins,
      "whether nodes keep asking a well-known node for their place, which merges rings that have split"),
    .count("bits", \.bits, 3...10, "the length of an ID or a key (m), so 6 allows 0 to 63").fixedAfterStart,
    .count(
      "newcomers", \.newcomerCount, 0...4,
      "how many of the nodes, from the end of the list, stay off the ring until they're told to join"
    ).countingNodes(except: 1).fixedAfterStart,
  ]

  static let eventualInvariants = [
    Invariant<ChordNode>("every node knows its true successor") { ChordNode.misled(among: $0).isEmpty },
    Invariant<ChordNode>("every finger points to the owner of its start") { nodes in
      let members = nodes.filter(\.isMember)
      return members.allSatisfy { $0.fingers == $0.space.fingers(of: $0.id, among: members.map(\.id)) }
    },
  ]

  static let defaultRecoveryTime = Chord().recoveryTime

  /// Rings merge one node at a time, and then each finger waits for its turn.
  var recoveryTime: Duration { interval * (10 + 2 * bits) + timeout * 10 }

  var unmetAssumption: String? {
    rejoins ? nil : "without rejoining, the ring can split for good if a node loses all of its successors"
  }

  var settingConflicts: [String] { numbers.conflicts(in: 0...space.size - 1, widenedBy: "bits") }

  var space: ChordSpace { ChordSpace(bits: bits, numbers: numbers) }

  /// The nodes that are on the ring from the start.
  var founders: [NodeID] { (0..<max(1, numbers.all.count - newcomerCount)).map(NodeID.init) }

  static let witness: (any Witness<ChordNode>)? = ChordLookups()

  static let metrics: [Metric<Self>] = [
    Metric("misled", .int, "how many nodes have the wrong successor", needsGlobalView: true) {
      .int(ChordNode.misled(among: $0.runningProcesses).count)
    },
    Metric("rings", .int, "how many separate rings the successors form", needsGlobalView: true) {
      .int(ChordNode.ringCount(among: $0.runningProcesses))
    },
  ]

  static let tables = [ChordLookups.table]

  static func losesRequests(in crash: CrashKind) -> Bool { true }

  mutating func adopt(_ roster: Roster) { numbers = NodeNumbers(roster.nodes) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> ChordNode {
    if case .first = power { ChordNode(founding: id, settings: self) } else { ChordNode(id, settings: self) }
  }

  func reconfigure(_ node: inout ChordNode) {
    let old = node.settings
    node.settings = self
    // These can only change before any time has passed.
    if old.bits != bits || old.listLength != listLength || old.newcomerCount != newcomerCount {
      node.takeInitialPlace()
    }
  }

  enum Request: ClientRequest {
    case lookup(Int)
    case join

    static var usages: [Usage] {
      [
        Usage("lookup", ["KEY"], "returns the node that owns a key, which is a number on the ring"),
        Usage("join", [], "has one of the newcomers start to join the ring"),
      ]
    }

    init?(words: [Word]) {
      if words.map(\.text) == ["join"] {
        self = .join
      } else if words.count == 2, words[0].text == "lookup", let key = Int(words[1].text), key >= 0 {
        self = .lookup(key)
      } else {
        return nil
      }
    }

    var effect: Operation.Effect { .none }
    var isReadOnly: Bool { if case .lookup = self { true } else { false } }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension ChordNode {
  static let fields: [NodeField<Self>] = [
    NodeField("status", .symbol(Status.allCases.map(\.rawValue)), "whether it's on the ring") {
      .text($0.status.rawValue)
    },
    NodeField("successor", .node, "the next node clockwise, as far as it knows") {
      $0.isMember ? .node($0.successor) : .none
    },
    NodeField("predecessor", .node, "the node before it, as far as it knows") {
      $0.predecessor.map(Value.node) ?? .none
    },
    NodeField("fingers", .list(.node), "its finger table, nearest first") {
      .list($0.fingers.map { $0.map(Value.node) ?? .none })
    },
    NodeField("successor_list", .list(.node), "its next few successors") {
      .list($0.successors.map(Value.node))
    },
  ]

  // MARK: The ring as a whole

  /// Returns the members whose successor isn't the next member clockwise.
  static func misled(among nodes: [ChordNode]) -> [NodeID] {
    let ring = nodes.filter(\.isMember).map { (place: $0.space[$0.id], id: $0.id, next: $0.successor) }
      .sorted { $0.place < $1.place }
    return ring.indices.filter { ring[$0].next != ring[($0 + 1) % ring.count].id }.map { ring[$0].id }
  }

  /// Returns how many cycles the members' successors form.
  static func ringCount(among nodes: [ChordNode]) -> Int {
    let next = Dictionary(uniqueKeysWithValues: nodes.filter(\.isMember).map { ($0.id, $0.successor) })
    // Each cycle is counted at its lowest node.
    return next.count { node, successor in
      sequence(first: successor) { next[$0] }.prefix(next.count).min() == node
    }
  }
}
