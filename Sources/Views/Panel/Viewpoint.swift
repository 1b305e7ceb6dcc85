import Engine
import Wording

extension Scene {
  /// Creates the scene as one node knows it: its own state, and what it has heard, dated by its own clock.
  init(_ world: any World, seenBy id: NodeID) {
    self.init(world)
    let own = OwnClock(of: id, in: world)
    now = own.reading(at: now)
    nodes = nodes.map { $0.id == id ? $0.seenByItself(own) : $0.unknown }
    flights = []
    losses = []
    links = [:]
    sides = []
    history = history.filter { $0.client == id }.map { $0.dated(own) }
    heard = Self.lastMessages(to: id, own, in: world)
    named = Self.mentions(by: id, in: world)
  }

  /// Returns, for each other node, the first of a node's fields that lists it.
  private static func mentions(by id: NodeID, in world: any World) -> [NodeID: String] {
    let inspection = world.node(id).inspection
    var named: [NodeID: String] = [:]
    for field in world.schema.nodeFields where field.type == .list(.node) {
      guard case .list(let names)? = inspection?[field.name] else { continue }
      for case .text(let name) in names {
        if let other = world.roster.id(named: name), named[other] == nil { named[other] = field.name }
      }
    }
    return named
  }

  /// Returns the last message from each other node. Only recent events are searched, to keep frames fast.
  private static func lastMessages(to id: NodeID, _ own: OwnClock, in world: any World) -> [NodeID: Heard] {
    var heard: [NodeID: Heard] = [:]
    let count = world.traceCount
    for index in stride(from: count - 1, through: max(0, count - 5_000), by: -1) {
      guard world.traceKind(index) == .receive else { continue }
      let event = world.traceEvent(index)
      guard event.node == id, let other = event.other, heard[other] == nil else { continue }
      guard let payload = world.traceLine(index).payload else { continue }
      // `heartbeat 26` for `heartbeat count=26`.
      let words = [payload.name] + payload.parts.prefix(1).map(\.words)
      heard[other] = Heard(words.joined(separator: " "), at: own.reading(at: event.time))
      if heard.count == world.roster.count - 1 { break }
    }
    return heard
  }
}

extension NodeView {
  /// The node as others know it before they hear from it, which is only by name.
  fileprivate var unknown: NodeView {
    NodeView(
      id: id, name: name, isClient: isClient, condition: .up, since: .zero, slowness: 1, clock: .zero,
      clockError: .zero, driftPPM: 0, inspection: nil, timers: [], lamport: 0, vector: [], waiting: 0)
  }

  /// Returns the node as it knows itself. It can't tell that it's frozen or slow, or that its clock is off.
  fileprivate func seenByItself(_ own: OwnClock) -> NodeView {
    let isDown = condition == .down
    return NodeView(
      id: id, name: name, isClient: isClient, condition: isDown ? .down : .up,
      since: isDown ? own.reading(at: since) : .zero, slowness: 1, clock: clock, clockError: .zero,
      driftPPM: 0,
      inspection: isDown ? nil : inspection,
      timers: timers.map {
        TimerView(name: $0.name, about: $0.about, set: own.reading(at: $0.set), due: own.reading(at: $0.due))
      }, lamport: 0, vector: [], waiting: 0)
  }
}

extension Operation {
  /// Returns the operation with its times read from the client's clock.
  fileprivate func dated(_ own: OwnClock) -> Operation {
    Operation(
      number: number, client: client, words: words, kind: kind, effect: effect, key: key, input: input,
      invoked: own.reading(at: invoked), node: node, returned: returned.map(own.reading), status: status,
      output: output, attempts: attempts, begun: begun, ended: ended)
  }
}
