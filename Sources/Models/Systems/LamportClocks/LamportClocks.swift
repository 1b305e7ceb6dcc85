import Engine

/// Nodes that exchange messages, and timestamp them with Lamport clocks.
///
/// The algorithm is in `LamportClocksMember.swift`.
///
/// The engine already assigns Lamport and vector clocks to every system's events. This system also keeps its
/// own Lamport clock, by the same rules, so that each message can carry a timestamp. The two
/// Lamport clocks agree as long as no client is involved (client messages carry no timestamp) and no disk is
/// wiped.
struct LamportClocks: System {
  var processCount = 3
  private var chosenSenderCount: Int?
  var chatInterval = Duration.seconds(2)

  /// Every node is a sender, unless a number has been set.
  var senderCount: Int {
    get { chosenSenderCount ?? processCount }
    set { chosenSenderCount = newValue }
  }

  init() {}

  static let description = SystemDescription(
    name: "lamport-clocks", version: 5, title: "Lamport clocks",
    summary: "p, q and r exchange occasional messages, and use Lamport clocks to order events.",
    sources: ["Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 1978"],
    omissions: "the paper's lock and its physical clocks; multicast, since each send has one receiver; "
      + "timestamps on clients' messages; a wiped disk's effect on vector clocks",
    algorithmFile: "Systems/LamportClocks/LamportClocksMember.swift",
    nodes: ["p", "q", "r"], examples: ["tell p", "tell q", "tell r"])

  static let latency = Duration.milliseconds(100)

  static let parameters: [Parameter<LamportClocks>] = [
    .count(
      "senders", \.senderCount, 0...10, "how many nodes send messages on their own, starting from the first"
    )
    .countingNodes(),
    .time(
      "every", label: "Send interval", \.chatInterval, .milliseconds(50)...(.seconds(3_600)),
      "the average time between a node's messages, give or take 50%"),
    .nodes("processes", \.processCount, 2...6, "how many nodes there are"),
  ]

  static let tables = [
    Table<Self>(
      "named", "the events that requests have given names to",
      [
        FieldSchema("name", .text, "the event's name"), FieldSchema("node", .node, "where it happened"),
        FieldSchema("lamport", .int, "its Lamport timestamp"),
        FieldSchema("vector", .clock, "its vector timestamp"),
      ]
    ) { run in
      run.namedEvents.map { [.text($0.name), .node($0.node), .int($0.time), .clock($0.vector)] }
    }
  ]

  static let witness: (any Witness<Member>)? = NamedEvents()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Member.Disk>) -> Member {
    switch power {
    case .first: Member(id: id, nodes: nodes, settings: self, disk: Member.Disk())
    case .wiped: Member(id: id, nodes: nodes, settings: self, disk: Member.Disk(), hasStartedOver: true)
    case .restart(let disk): Member(id: id, nodes: nodes, settings: self, disk: disk)
    }
  }

  func reconfigure(_ node: inout Member) { node.settings = self }

  enum Request: ClientRequest {
    case tell(peer: String, EventNames)
    case local(name: String?)

    static var usages: [Usage] {
      [
        Usage("tell", ["PEER", "[SEND]", "[RECEIVE]"], "sends a message, and can name both events"),
        Usage("local", ["[NAME]"], "records a local event, which adds 1 to the clock"),
      ]
    }

    init?(words: [Word]) {
      func word(_ index: Int) -> String? { words.dropFirst(index).first?.text }
      switch (words.first?.text, words.count) {
      case ("tell", 2...4): self = .tell(peer: words[1].text, EventNames(send: word(2), receive: word(3)))
      case ("local", 1...2): self = .local(name: word(1))
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension LamportClocks.Member {
  static let fields: [NodeField<Self>] = [
    NodeField("counter", .int, "its Lamport clock, which timestamps its messages") {
      .int($0.disk.time)
    }
  ]

  var badge: Badge { Badge(isSender ? "TALK" : "QUIET") }
}
