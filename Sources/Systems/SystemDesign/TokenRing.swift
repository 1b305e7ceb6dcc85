import Engine

/// At most one station at a time holds the token, and only the holder may use what the stations share.
///
/// The stations form a ring and pass the token on. A station sends the token again until the next one
/// confirms it, so that no lost message stops the ring. Each pass gives the token a new number, so that a
/// station recognises a duplicate. With `check off` it accepts duplicates too, and one token becomes two (the
/// classic bug).
struct TokenRing: System {
  var hold = Duration.milliseconds(200)
  var check = true

  init() {}
  static let description = SystemDescription(
    name: "token-ring", version: 2, title: "Token ring",
    summary: "Three stations pass a token around. Only the holder may use the shared resource.",
    sources: ["Le Lann, Distributed Systems: Towards a Formal Approach, IFIP Congress 1977"],
    leftOut: "bypassing a station that stays down, and regenerating a token lost with a disk",
    shape: .ring, nodes: ["n1", "n2", "n3"],
    clients: [Client(name: "user", near: "n1", timeout: .seconds(2))], examples: ["use"])
  static let parameters: [Parameter<Self>] = [
    .time("hold", \.hold, .milliseconds(10)...(.seconds(1)), "how long a station holds or resends the token"),
    .flag("check", \.check, "whether a station ignores a token whose number it has already seen"),
  ]
  /// The faults that `chaos` and `prove` try. A weaker system lists fewer: `[FaultKind.crash, .loss]`.
  static let survives = FaultKind.usual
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

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Station.Disk>) -> Station {
    let next = nodes[(id.index + 1) % nodes.count]
    return switch power {
    case .first where id == nodes[0]: Station(next: next, ring: self, disk: .init(state: .holds, number: 1))
    case .first, .wiped: Station(next: next, ring: self, disk: .init(state: .waits, number: 0))
    case .restart(let disk): Station(next: next, ring: self, disk: disk)
    }
  }
  func adjust(_ node: inout Station) { node.ring = self }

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

  struct Station: Node {
    enum Message: NamedKinds {
      case token(Int), taken(Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case pass }
    enum State: String, Sendable { case waits, holds, passes }
    /// The state that must survive a crash, because otherwise the token could be lost or taken twice.
    struct Disk: Sendable { var state: State, number: Int }

    let next: NodeID
    fileprivate(set) var ring: TokenRing
    private(set) var disk: Disk
    /// The requests that wait here for the token.
    private var calls: [CallID] = []

    init(next: NodeID, ring: TokenRing, disk: Disk) {
      self.next = next
      self.ring = ring
      self.disk = disk
    }

    static let fields: [NodeField<Station>] = [
      NodeField("state", .symbol(["waits", "holds", "passes"]), "what it's doing with the token") {
        .text($0.disk.state.rawValue)
      },
      NodeField("number", .int, "the number of the last token it accepted") { .int($0.disk.number) },
    ]
    var badge: Badge { disk.state == .holds ? Badge("TOKEN", tone: .strong) : Badge() }
    mutating func start(_ io: inout Effects<Self>) {
      if disk.state != .waits { io.setTimer(.pass, after: ring.hold) }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      disk.state = .passes
      io.send(.token(disk.number + 1), to: next)
      io.setTimer(.pass, after: ring.hold)
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .token(let number):
        if number > disk.number || !ring.check { take(number, &io) }
        io.send(.taken(number), to: sender)
      case .taken(let number):
        guard disk.state == .passes, number == disk.number + 1 else { return }
        disk.state = .waits
        io.cancel(.pass)
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if disk.state == .holds { io.reply(.int(disk.number), to: call) } else { calls.append(call) }
    }

    private mutating func take(_ number: Int, _ io: inout Effects<Self>) {
      disk = Disk(state: .holds, number: number)
      for call in calls { io.reply(.int(number), to: call) }
      calls = []
      io.setTimer(.pass, after: ring.hold)
    }
  }
}
