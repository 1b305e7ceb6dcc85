import Engine
import Wording

extension Scene {
  /// Creates the scene from one node's point of view: its own state and the messages it has received, with
  /// times read from its local clock.
  init(_ world: any World, seenBy id: NodeID) {
    self.init(world)
    let localClock = ClockHistory(of: id, in: world)
    now = localClock.reading(at: now)
    nodes = nodes.map { $0.id == id ? $0.seenByItself(clock: localClock) : $0.redacted }
    inFlightMessages = []
    losses = []
    lastDelivery = nil
    links = [:]
    sides = []
    history = history.filter { $0.client == id }.map { $0.withLocalTimes(from: localClock) }
    lastHeard = Self.lastMessages(to: id, localClock, in: world)
  }

  /// Returns the last message received from each peer. Only recent events are searched, to keep frames fast.
  private static func lastMessages(
    to id: NodeID, _ localClock: ClockHistory, in world: any World
  ) -> [NodeID: HeardMessage] {
    var messages: [NodeID: HeardMessage] = [:]
    let count = world.traceCount
    let maxRecords = 5_000
    for index in stride(from: count - 1, through: max(0, count - maxRecords), by: -1) {
      guard world.traceKind(index) == .receive else { continue }
      let event = world.traceEvent(index)
      guard event.node == id, let peer = event.peer, messages[peer] == nil else { continue }
      guard let payload = world.traceView(index).payload else { continue }
      // Shorten `heartbeat count=26` to `heartbeat 26`.
      let words = [payload.name] + payload.parts.prefix(1).map(\.roundedText)
      messages[peer] = HeardMessage(words.joined(separator: " "), at: localClock.reading(at: event.time))
      if messages.count == world.roster.count - 1 { break }
    }
    return messages
  }
}

extension NodeView {
  /// A copy with everything but the node's identity removed.
  fileprivate var redacted: NodeView {
    NodeView(
      id: id, name: name, isClient: isClient, condition: .up, since: .zero, slowdown: 1, clock: .zero,
      clockError: .zero, driftPPM: 0, inspection: nil, timers: [], lamport: 0, vector: [], queueLength: 0)
  }

  /// Returns the node as it knows itself. It can't tell that it's frozen or slow, or that its clock is off.
  fileprivate func seenByItself(clock localClock: ClockHistory) -> NodeView {
    let isDown = condition == .down
    return NodeView(
      id: id, name: name, isClient: isClient, condition: isDown ? .down : .up,
      since: isDown ? localClock.reading(at: since) : .zero, slowdown: 1, clock: clock, clockError: .zero,
      driftPPM: 0,
      inspection: isDown ? nil : inspection,
      timers: timers.map {
        TimerView(
          name: $0.name, detail: $0.detail, setAt: localClock.reading(at: $0.setAt),
          due: localClock.reading(at: $0.due))
      }, lamport: 0, vector: [], queueLength: 0)
  }
}

extension Operation {
  /// Returns the operation with its times read from the client's clock.
  fileprivate func withLocalTimes(from localClock: ClockHistory) -> Operation {
    Operation(
      number: number, client: client, words: words, kind: kind, effect: effect, key: key, input: input,
      invoked: localClock.reading(at: invoked), node: node, returned: returned.map(localClock.reading),
      status: status,
      output: output, attempts: attempts, startTraceIndex: startTraceIndex, endTraceIndex: endTraceIndex)
  }
}
