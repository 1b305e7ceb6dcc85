import Engine

/// Loyal generals all do the same, and obey a loyal commander, though one general is a traitor.
///
/// There is a battle every second. The first node is the commander, and sends an order to the others, its
/// lieutenants. Each of them reports to the other lieutenants what it has heard, and then does what most have
/// said. Silence counts as retreat. This is the algorithm OM(1), which needs four generals. With three (the
/// classic mistake), a traitor wins under every rule for a `tie`.
/// With `signed on`, a word counts only with the commander's signature. A lieutenant who has exactly one such
/// order obeys it, and any other one retreats. This is SM(1), for which three generals are enough.
/// Both algorithms assume that every message arrives in its round, so they survive few faults of the network.
struct ByzantineGenerals: System {
  enum Order: String, CaseIterable, Sendable { case attack, retreat }
  enum Traitor: String, CaseIterable, Sendable { case nobody, commander, bob, both }
  enum Tie: String, CaseIterable, Sendable { case retreat, attack, obey }
  /// What a traitor tells one lieutenant.
  enum Tale: String, CaseIterable, Sendable { case attack, retreat, nothing, random }
  var generals = 4
  var traitor = Traitor.bob
  var toAnn = Tale.random
  var toBob = Tale.random
  var toCal = Tale.random
  var order = Order.attack
  var tie = Tie.retreat
  var isSigned = false

  init() {}
  static let description = SystemDescription(
    name: "generals", version: 3, title: "Byzantine generals",
    summary: "A commander and the lieutenants must all attack or all retreat, but one of them is a traitor.",
    sources: ["Lamport, Shostak & Pease, The Byzantine Generals Problem, ACM TOPLAS 4(3), 1982"],
    leftOut: "the extra rounds needed for more traitors, and the math behind signatures",
    shape: .ring, nodes: ["commander", "ann", "bob", "cal"])
  static let latency = Duration.milliseconds(200)
  static let parameters: [Parameter<Self>] = [
    .choice("traitor", \.traitor, "who lies: nobody, commander, bob, or both of them"),
    .choice("to_ann", \.toAnn, "what a traitor tells ann"),
    .choice("to_bob", \.toBob, "what a traitor tells bob"),
    .choice("to_cal", \.toCal, "what a traitor tells cal"),
    .choice("order", \.order, "what a loyal commander orders"),
    .choice("tie", \.tie, "what a lieutenant does without a majority"),
    .flag("signed", \.isSigned, "whether orders must carry the commander's signature"),
    .nodes("generals", \.generals, 3...4, "how many generals there are, including the commander"),
  ]
  static let metrics = [
    Metric<Self>("betrayed", .bool, "whether one loyal general attacks while another retreats", god: true) {
      .bool(!agree($0.replicas.compactMap(\.process)))
    }
  ]
  static let invariants = [
    Invariant<General>("all loyal lieutenants agree") { agree($0.filter { !$0.isCommander }) },  // IC1
    Invariant<General>("loyal lieutenants obey a loyal commander") { generals in  // IC2
      guard let commander = generals.first(where: \.isCommander) else { return true }
      return generals.allSatisfy { agree([commander, $0]) }
    },
  ]
  static let progressProperties = [
    ProgressProperty<General>("a general decides", atLeastEvery: .seconds(2)) {
      $0.reduce(0) { $0 + $1.decisions }
    }
  ]
  static let survives = [FaultKind.duplicate]
  static let settling = Duration.seconds(2)
  var unmetAssumption: String? {
    generals > 3 || isSigned || traitor == .nobody
      ? nil : "without signatures, tolerating one traitor takes four generals"
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> General {
    General(id, nodes, self)
  }
  func adjust(_ node: inout General) { node.settings = self }

  private static func agree(_ generals: [General]) -> Bool {
    !generals.contains { one in
      one.decision == .attack && generals.contains { $0.battle == one.battle && $0.decision == .retreat }
    }
  }
  private func isLoyal(_ id: NodeID) -> Bool {
    switch traitor {
    case .nobody: true
    case .commander: id.index != 0
    case .bob: id.index != 2
    case .both: id.index != 0 && id.index != 2
    }
  }
  /// What a traitor tells this lieutenant; nil for nothing.
  private func tale(for id: NodeID, _ random: inout Random) -> Order? {
    switch id.index == 1 ? toAnn : id.index == 2 ? toBob : toCal {
    case .attack: .attack
    case .retreat: .retreat
    case .nothing: nil
    case .random: [Order.attack, .retreat, nil][Int(random.below(3))]
    }
  }

  /// What somebody says that the commander has ordered.
  struct Claim: Sendable, CustomStringConvertible {
    let battle: Int64
    let order: Order
    /// The order for which the enclosed signature was made. Only the commander's key makes one.
    let signature: Order?
    var isGenuine: Bool { signature == order }
    var description: String { order.rawValue }
  }

  struct General: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      case order(Claim), report(Claim)
    }
    enum Timer: String, CaseIterable, NamedKinds { case begin, report, decide }

    private let id: NodeID
    private let nodes: [NodeID]
    fileprivate var settings: ByzantineGenerals
    /// The settings when this battle began, so that nobody changes sides in the middle of one.
    private var rules: ByzantineGenerals
    fileprivate private(set) var battle: Int64 = 0
    /// What each general has told this one, by its index.
    private var claims: [Claim?]
    /// Nil for a traitor, of whom nothing is demanded.
    fileprivate private(set) var decision: Order?
    fileprivate private(set) var decisions = 0
    private var caught: NodeID?
    /// What it has told the lieutenants in this battle, if that was a lie, and in the earlier ones.
    private var trick: [Order?]?
    private var tricks: Set<[Order?]> = []
    private static let round = Duration.milliseconds(350)

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: ByzantineGenerals) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      rules = settings
      claims = nodes.map { _ in nil }
    }
    fileprivate var isCommander: Bool { id.index == 0 }
    private var isLoyal: Bool { (battle == 0 ? settings : rules).isLoyal(id) }
    private var others: [NodeID] { nodes.filter { $0 != id } }

    static let fields: [NodeField<General>] = [
      NodeField(
        "votes", .text, "a letter from each other general: A attack, R retreat, X forged, ? nothing"
      ) { $0.isCommander ? .none : .text($0.others.map($0.letter).joined(separator: " ")) },
      NodeField("decision", .text, "on a loyal general: attack or retreat, once it has decided") { node in
        node.decision.map { .text($0.rawValue) } ?? .none
      },
      NodeField("caught", .node, "the traitors that signatures have exposed in this battle") {
        $0.caught.map(Value.node) ?? .none
      },
      NodeField("loyal", .bool, "whether it follows the protocol in this battle") { .bool($0.isLoyal) },
      NodeField("tricks", .int, "how many different ways it has lied in past battles") {
        .int($0.tricks.count)
      },
    ]
    var badge: Badge { isLoyal ? Badge() : Badge("LIAR", tone: .bad) }
    private func letter(from general: NodeID) -> String {
      guard let claim = claims[general.index] else { return "?" }
      if rules.isSigned, !claim.isGenuine { return "X" }
      return claim.order == .attack ? "A" : "R"
    }

    mutating func start(_ io: inout Effects<Self>) {
      awaitBattle(after: (io.monotonic.microseconds + 900_000) / 1_000_000, &io)
    }
    /// A battle begins a little after the full second, so that each full second shows how one has ended.
    private func awaitBattle(after second: Int64, _ io: inout Effects<Self>) {
      io.setTimer(.begin, after: Instant(microseconds: second * 1_000_000 + 100_000) - io.monotonic)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .begin:
        (battle, rules) = (io.monotonic.microseconds / 1_000_000 + 1, settings)
        decision = nil
        caught = nil
        trick = nil
        claims = nodes.map { _ in nil }
        if isCommander { tell(rules.order, &io) } else { io.setTimer(.report, after: Self.round) }
        io.setTimer(.decide, after: Self.round * 2)
        awaitBattle(after: battle, &io)
      case .report:
        let byDefault: Order? = rules.isSigned ? nil : .retreat
        tell(claims[0]?.order ?? byDefault, &io)  // OM(1), step 2
      case .decide: decide(&io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .order(let claim), .report(let claim):
        if claim.battle == battle, decision == nil { claims[sender.index] = claim }
      }
    }

    /// Tells the other lieutenants the truth, or as a traitor what the dials say.
    private mutating func tell(_ truth: Order?, _ io: inout Effects<Self>) {
      // Traitors share their keys.
      let hasKey = isCommander || (!isLoyal && rules.traitor == .both)
      var told: [Order?] = []
      for lieutenant in others where lieutenant.index > 0 {
        let word = isLoyal ? truth : rules.tale(for: lieutenant, &io.random)
        told.append(word)
        guard let word else { continue }
        let claim = Claim(battle: battle, order: word, signature: hasKey ? word : claims[0]?.signature)
        io.send(isCommander ? .order(claim) : .report(claim), to: lieutenant)
      }
      // A commander may order what it likes. It lies when it does not tell all the same.
      let isLie = isCommander ? Set(told).count > 1 : told.contains { $0 != truth }
      if isLie { trick = told }
    }
    private mutating func decide(_ io: inout Effects<Self>) {
      if let trick { tricks.insert(trick) }
      guard isLoyal else { return }
      let order = isCommander ? rules.order : rules.isSigned ? checkSignatures() : majority
      (decision, decisions) = (order, decisions + 1)
      if let caught { io.note("knows from the signatures that \(caught) is a traitor") }
      io.note("decides to \(order.rawValue)")
    }
    private var majority: Order {
      let attacks = claims.count { $0?.order == .attack }
      let retreats = others.count - attacks
      if attacks != retreats { return attacks > retreats ? .attack : .retreat }  // OM(1), step 3
      switch rules.tie {
      case .retreat: return .retreat
      case .attack: return .attack
      case .obey: return claims[0]?.order ?? .retreat
      }
    }
    /// Notes who has lied, and returns what to do.
    private mutating func checkSignatures() -> Order {
      let orders = Set(claims.compactMap { $0 }.filter(\.isGenuine).map(\.order))
      caught = orders.count > 1 ? nodes[0] : nodes.first { claims[$0.index]?.isGenuine == false }
      return orders == [.attack] ? .attack : .retreat  // SM(1), step 3
    }
  }
}
