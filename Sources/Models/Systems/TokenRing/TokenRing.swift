import Engine

/// Mutual exclusion with a token: at most one station holds it, and only the holder may use the shared
/// resource.
///
/// The algorithm is in `TokenRingStation.swift`.
///
/// The stations form a ring and pass the token around it. A station resends the token until its successor
/// acknowledges it, so a lost message can't stall the ring. Every pass increments the token's number, which
/// lets a station recognize duplicates. With `check off`, stations accept duplicates too, and one token
/// becomes two (the classic bug).
struct TokenRing: System {
  var holdTime = Duration.milliseconds(200)
  var ignoresDuplicates = true
  var stationCount = 3

  init() {}

  static let description = SystemDescription(
    name: "token-ring", version: 2, title: "Token ring",
    summary: "Three stations pass a token around. Only the holder may use the shared resource.",
    sources: ["Le Lann, Distributed Systems: Towards a Formal Approach, IFIP Congress 1977"],
    omissions: "bypassing a station that stays down, and regenerating a token lost with a disk",
    algorithmFile: "Systems/TokenRing/TokenRingStation.swift",
    nodes: ["n1", "n2", "n3"],
    clients: [Client(name: "user", near: "n1", timeout: .seconds(2))], examples: ["use"])

  static let labels = Labels([.message("taken"): "ack"])

  static let parameters: [Parameter<Self>] = [
    .time(
      "hold", label: "Hold time", \.holdTime, .milliseconds(10)...(.seconds(1)),
      "how long a station holds or resends the token"),
    .flag(
      "check", label: "Check numbers", \.ignoresDuplicates,
      "whether a station ignores a token whose number it has already seen"),
    .nodes("stations", \.stationCount, 2...7, "how many stations form the ring"),
  ]

  /// The faults that `chaos` and `prove` inject. A weaker system lists fewer: `[FaultKind.crash, .loss]`.
  static let survives = FaultKind.defaultKinds

  static let invariants = [
    Invariant<Station>("at most one station holds the token") { stations in
      stations.count { $0.disk.state == .holds } <= 1
    }
  ]

  static let progressProperties = [
    ProgressProperty<Station>("the token arrives somewhere", atLeastEvery: .seconds(5)) { stations in
      stations.map(\.disk.number).max() ?? 0
    }
  ]

  static let witness: (any Witness<Station>)? = Handoffs()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Station.Disk>) -> Station {
    let next = nodes[(id.index + 1) % nodes.count]
    return switch power {
    case .first where id == nodes[0]:
      Station(next: next, settings: self, disk: .init(state: .holds, number: 1))
    case .first, .wiped: Station(next: next, settings: self, disk: .init(state: .waits, number: 0))
    case .restart(let disk): Station(next: next, settings: self, disk: disk)
    }
  }

  func reconfigure(_ node: inout Station) { node.settings = self }

  /// A client's request to use the shared resource.
  enum Request: ClientRequest {
    case use
    static var usages: [Usage] { [Usage("use", [], "waits for the token and returns its number")] }

    init?(words: [Word]) {
      guard words.map(\.text) == ["use"] else { return nil }
      self = .use
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

/// What the inspector, the cards and the lessons can see of a station.
extension TokenRing.Station {
  static let fields: [NodeField<Self>] = [
    NodeField("state", .symbol(["waits", "holds", "passes"]), "what it's doing with the token") {
      .text($0.disk.state.rawValue)
    },
    NodeField("number", .int, "the number of the last token it accepted") { .int($0.disk.number) },
  ]

  var badge: Badge { disk.state == .holds ? Badge("TOKEN", tone: .strong) : Badge() }
}

/// Lets `netsplit model-check` try every schedule. The stations' `stateKey` has to list whatever changes.
extension TokenRing: Searchable {
  static let searchDefaults = SearchDefaults(requests: [], nodeCounts: 2...7, steps: 30, timers: 6)
}
