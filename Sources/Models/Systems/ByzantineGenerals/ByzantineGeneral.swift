import Engine

extension ByzantineGenerals {
  /// What a message's sender says that the commander ordered. A traitor's claim may be false.
  struct Claim: Sendable, CustomStringConvertible {
    let battle: Int64
    let order: Order
    /// The order that the attached signature is valid for. Signing requires the commander's key.
    let signature: Order?
    var isGenuine: Bool { signature == order }
    var description: String { order.rawValue }
  }

  /// The commander or a lieutenant.
  ///
  /// The commander sends an order to each lieutenant, who relays it to the other lieutenants and then follows
  /// the majority, treating a missing message as an order to retreat. This is the oral-message algorithm
  /// OM(1) of Lamport, Shostak & Pease, which needs four generals. With three (the classic mistake), a
  /// traitor can defeat every `tie` rule.
  ///
  /// With `signed on`, an order only counts if it carries the commander's signature. A lieutenant obeys its
  /// signed orders if they all agree, and retreats if they conflict or there are none. This is the paper's
  /// signed-message algorithm SM(1), which needs only three generals.
  ///
  /// Both algorithms assume that every message arrives within its round, so they tolerate few network faults.
  struct General: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case order(Claim), report(Claim)
    }

    enum Timer: String, CaseIterable, NamedKinds { case begin, report, decide }

    let id: NodeID
    let nodes: [NodeID]
    var settings: ByzantineGenerals
    /// The settings at the start of this battle, so that no general switches sides midway.
    private var battleSettings: ByzantineGenerals
    /// The current battle's number, or 0 before the first one.
    private(set) var battle: Int64 = 0
    /// The claim received from each general in this battle, indexed by node.
    private var claims: [Claim?]
    /// Nil until the general has decided, and always nil for a traitor, whose decision doesn't matter.
    private(set) var decision: Order?
    private(set) var decisionCount = 0
    private(set) var exposedTraitor: NodeID?
    /// What this general has told each lieutenant in this battle.
    private(set) var sentOrders: [(to: NodeID, order: Order?)] = []
    /// The order that this general sent to each lieutenant in this battle, with nil for no message. The whole
    /// array is nil if the general didn't lie.
    private var currentLie: [Order?]?
    /// The distinct lies that this general has told in completed battles.
    private(set) var pastLies: Set<[Order?]> = []
    private static let roundDuration = Duration.milliseconds(350)

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: ByzantineGenerals) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      battleSettings = settings
      claims = nodes.map { _ in nil }
    }

    var isCommander: Bool { id.index == 0 }
    var activeSettings: ByzantineGenerals { battle == 0 ? settings : battleSettings }
    var isLoyal: Bool { activeSettings.isLoyal(id) }
    var peers: [NodeID] { nodes.filter { $0 != id } }

    mutating func start(_ io: inout Effects<Self>) {
      scheduleBattle(after: (io.monotonic.microseconds + 900_000) / 1_000_000, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .begin:
        battle = io.monotonic.microseconds / 1_000_000 + 1
        battleSettings = settings
        decision = nil
        exposedTraitor = nil
        currentLie = nil
        sentOrders = []
        claims = nodes.map { _ in nil }
        if isCommander {
          sendToLieutenants(battleSettings.order, &io)
        } else {
          io.setTimer(.report, after: Self.roundDuration)
        }
        io.setTimer(.decide, after: Self.roundDuration * 2)
        scheduleBattle(after: battle, &io)
      case .report:
        let defaultOrder: Order? = battleSettings.isSigned ? nil : .retreat
        if isLoyal, claims[0] == nil { io.report(ByzantineDecision.missOrder(relaying: defaultOrder)) }
        sendToLieutenants(claims[0]?.order ?? defaultOrder, &io)  // OM(1), step 2
      case .decide: decide(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .order(let claim), .report(let claim):
        if claim.battle == battle, decision == nil { claims[sender.index] = claim }
      }
    }

    /// Schedules a battle to start 100 ms after the given second, so that no battle is in progress at a whole
    /// second.
    private func scheduleBattle(after second: Int64, _ io: inout Effects<Self>) {
      io.setTimer(.begin, after: Instant(microseconds: second * 1_000_000 + 100_000) - io.monotonic)
    }

    /// Sends `trueOrder` to the other lieutenants. A traitor sends whatever the settings specify instead.
    private mutating func sendToLieutenants(_ trueOrder: Order?, _ io: inout Effects<Self>) {
      // Traitors share their keys, so a traitorous lieutenant can sign for a traitorous commander.
      let hasCommanderKey = isCommander || (!isLoyal && battleSettings.traitor == .both)
      sentOrders = []
      for lieutenant in peers where lieutenant.index > 0 {
        let order = isLoyal ? trueOrder : battleSettings.falseOrder(for: lieutenant, &io.random)
        sentOrders.append((lieutenant, order))
        guard let order else { continue }
        let claim = Claim(
          battle: battle, order: order, signature: hasCommanderKey ? order : claims[0]?.signature)
        io.send(isCommander ? .order(claim) : .report(claim), to: lieutenant)
      }
      // A commander is free to give any order, so it only lies by giving conflicting ones.
      let orders = sentOrders.map(\.order)
      let isLie = isCommander ? Set(orders).count > 1 : orders.contains { $0 != trueOrder }
      guard isLie else { return }
      currentLie = orders
      // A fixed lie is worth spelling out, however often it's told.
      let isRandom = sentOrders.contains { battleSettings.strategy(for: $0.to) == .random }
      io.report(ByzantineDecision.lie(self, isRandom: isRandom))
    }

    private mutating func decide(_ io: inout Effects<Self>) {
      if let lie = currentLie { pastLies.insert(lie) }
      guard isLoyal else { return }
      let order =
        if isCommander {
          battleSettings.order
        } else if battleSettings.isSigned {
          checkSignatures()
        } else {
          majorityOrder
        }
      decision = order
      decisionCount += 1
      if let traitor = exposedTraitor { io.report(ByzantineDecision.expose(traitor)) }
      io.report(ByzantineDecision.decide(order, by: self))
    }

    private var majorityOrder: Order {
      let attacks = claims.count { $0?.order == .attack }
      let retreats = peers.count - attacks
      if attacks != retreats { return attacks > retreats ? .attack : .retreat }  // OM(1), step 3
      switch battleSettings.tieBreaker {
      case .retreat: return .retreat
      case .attack: return .attack
      case .obey: return claims[0]?.order ?? .retreat
      }
    }

    /// Records any traitor that the signatures expose, and returns the order to follow.
    private mutating func checkSignatures() -> Order {
      let orders = Set(claims.compactMap { $0 }.filter(\.isGenuine).map(\.order))
      exposedTraitor = orders.count > 1 ? nodes[0] : nodes.first { claims[$0.index]?.isGenuine == false }
      return orders == [.attack] ? .attack : .retreat  // SM(1), step 3
    }

    func vote(from general: NodeID) -> Vote {
      guard let claim = claims[general.index] else { return .missing }
      return battleSettings.isSigned && !claim.isGenuine ? .forged : .order(claim.order)
    }
  }

  private func strategy(for id: NodeID) -> Lie {
    switch id.index {
    case 1: toAnn
    case 2: toBob
    default: toCal
    }
  }

  /// Returns the order that a traitor sends to this lieutenant, or nil if it stays silent.
  private func falseOrder(for id: NodeID, _ random: inout Random) -> Order? {
    switch strategy(for: id) {
    case .attack: .attack
    case .retreat: .retreat
    case .nothing: nil
    case .random: [Order.attack, .retreat, nil][Int(random.below(3))]
    }
  }

  /// What one general has told another in a battle.
  enum Vote: Equatable {
    case order(Order)
    case forged
    /// The sender chose to say nothing.
    case withheld
    /// The receiver has heard nothing so far.
    case missing

    var word: String {
      switch self {
      case .order(let order): order.rawValue
      case .forged: "forged"
      case .withheld: "nothing"
      case .missing: "?"
      }
    }

    var letter: String { self == .forged ? "X" : word.prefix(1).uppercased() }
  }
}
