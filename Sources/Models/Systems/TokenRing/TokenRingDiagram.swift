import Engine
import Figures

/// What the stage shows. A diagram only describes the state, and the views lay it out.
extension TokenRing: Illustrated {
  /// Counts the handoffs from outside the stations, so that the total survives the loss of a disk.
  struct Handoffs: Witness {
    private(set) var count = 0
    private var heldNumbers: [NodeID: Int] = [:]

    mutating func observe(_ step: Step<Station>) {
      let held = step.process.disk.state == .holds ? step.process.disk.number : nil
      if case .message = step.trigger, held != nil, held != heldNumbers[step.node] { count += 1 }
      heldNumbers[step.node] = held
    }
  }

  static func diagram(of run: Simulation<Self>) -> Diagram {
    let stations = run.replicas
    let cards = run.roster.ids.map { id in
      stations.first { $0.id == id }?.disk.map { card(of: id, disk: $0) }
        ?? Card(id, tag: run.roster.isClient(id) ? Caption("client", state: .muted) : nil)
    }
    var ring = RingFigure(
      .cycle(stations.map(\.id)), members: cards.map { RingFigure.Member($0) },
      inscription: [Caption("Token ring", state: .strong), "only the holder may use the resource"])
    let tokenCount = tokenCount(in: run)
    ring.remark =
      switch tokenCount {
      case 0: Caption("The token is lost", state: .bad)
      case 1: carriers(in: run).first.flatMap { obstacle(at: $0, in: run) }
      default: Caption("The token was duplicated", state: .bad)
      }
    let passCount = run.witness(Handoffs.self).count
    let tokens = Headline(
      count: tokenCount, "token", "in the ring", state: ring.remark == nil ? .normal : .bad)
    let passes = Headline(count: passCount, "handoff", "so far")
    let captions = MessageCaptions(caption: caption)
    return Diagram(headlines: [tokens, passes], ring, messages: captions)
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .token: Caption("token", state: .good)
    case .taken: Caption("ack", state: .muted)
    case nil: Caption(view.isRequest ? "request" : "reply", state: .muted)
    }
  }

  /// Returns how many tokens there are, which should always be 1.
  static func tokenCount(in run: Simulation<Self>) -> Int {
    let carriers = carriers(in: run)
    guard !carriers.isEmpty else { return isTokenUndelivered(in: run) ? 1 : 0 }
    // A station that mistakes a duplicate for a token holds one again while the real one is on its way.
    let senders = newTokensInFlight(in: run).map(\.name.from)
    return carriers.count + carriers.count { $0.disk?.state == .holds && senders.contains($0.id) }
  }

  /// Returns the stations that have a token, including any that are down.
  static func carriers(in run: Simulation<Self>) -> [Replica<Station>] {
    let stations = run.replicas
    let carriers = stations.filter { hasToken($0, among: stations) }
    guard carriers.isEmpty, !run.system.ignoresDuplicates else { return carriers }
    // Without the check, resending an old token brings it back to life.
    return stations.filter { $0.disk?.state == .passes }
  }

  /// Returns the station that keeps a carrier's token from moving on: the carrier, its successor, or neither.
  static func blocker(of carrier: Replica<Station>, in run: Simulation<Self>) -> NodeID? {
    guard run.condition(of: carrier.id) == .up else { return carrier.id }
    let next = NodeID((carrier.id.index + 1) % run.roster.nodes.count)
    return carrier.disk?.state == .passes && !run.canSend("token", from: carrier.id, to: next) ? next : nil
  }

  /// Returns whether a station holds the token, or is passing it to a successor that hasn't accepted it yet.
  private static func hasToken(_ station: Replica<Station>, among stations: [Replica<Station>]) -> Bool {
    guard let disk = station.process?.disk ?? station.disk, disk.state != .waits else { return false }
    let successor = stations[(station.id.index + 1) % stations.count]
    return disk.state == .holds || (successor.disk?.number ?? 0) <= disk.number
  }

  /// Returns whether a new token is on its way to a station, or is waiting for a frozen one to read it.
  private static func isTokenUndelivered(in run: Simulation<Self>) -> Bool {
    let latest = run.replicas.compactMap(\.disk?.number).max() ?? 0
    let isQueued = run.undeliveredMessages.contains { message in
      if case .token(let number) = message { number > latest } else { false }
    }
    return isQueued || !newTokensInFlight(in: run).isEmpty
  }

  /// Returns the messages that carry a new token, even if the sender has lost its disk since.
  private static func newTokensInFlight(in run: Simulation<Self>) -> [MessageSnapshot] {
    run.inFlightMessages.filter { view in
      guard case .token(let number) = message(in: view) else { return false }
      return number > run.replicas[view.name.to.index].disk?.number ?? 0
    }
  }

  private static func card(of id: NodeID, disk: Station.Disk) -> Card {
    switch disk.state {
    case .holds:
      Card(id, [Card.Line("◆ holds token \(disk.number)", or: "◆ token", state: .good)], state: .good)
    case .passes: Card(id, [Card.Line("◆ passing token", or: "◆ passing", state: .waiting)], state: .waiting)
    case .waits: Card(id, [Card.Line("waiting its turn", state: .muted)])
    }
  }

  /// Says what's keeping the token from moving on, if anything.
  private static func obstacle(at station: Replica<Station>, in run: Simulation<Self>) -> Caption? {
    guard let blocker = blocker(of: station, in: run) else { return nil }
    let stuck = "The token is stuck at \(run.roster.name(station.id))"
    if blocker == station.id { return Caption(stuck, state: .bad) }
    let name = run.roster.name(blocker)
    let reason = run.condition(of: blocker) == .down ? "because \(name) is down" : "which can't reach \(name)"
    return Caption("\(stuck), \(reason)", or: stuck, state: .bad)
  }
}
