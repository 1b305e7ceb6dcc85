import Drawing
import Engine
import Sessions
import TUI
import Wording

extension Scene {
  /// The scene as one node can know it: its memory and its timers, in the time of its own clock.
  func seen(by id: NodeID, _ own: OwnClock) -> Scene {
    var scene = self
    scene.now = own.reading(at: now)
    scene.nodes = nodes.map { $0.id == id ? $0.seenByItself(own) : $0.unknown }
    scene.flights = []
    scene.losses = []
    scene.links = [:]
    scene.sides = []
    scene.history = history.filter { $0.client == id }.map { $0.dated(own) }
    return scene
  }
}

extension NodeView {
  /// All that others can know of it without having heard from it: its name.
  fileprivate var unknown: NodeView {
    NodeView(
      id: id, name: name, isClient: isClient, condition: .up, since: .zero, slowness: 1, clock: .zero,
      clockError: .zero, driftPPM: 0, inspection: nil, timers: [], lamport: 0, vector: [], waiting: 0)
  }
  /// Frozen and slow it is without knowing; what its clock shows it takes for the time.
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
  /// The operation with the times of its client's clock.
  fileprivate func dated(_ own: OwnClock) -> Operation {
    Operation(
      number: number, client: client, words: words, kind: kind, effect: effect, key: key, input: input,
      invoked: own.reading(at: invoked), node: node, returned: returned.map(own.reading), status: status,
      output: output, attempts: attempts, begun: begun, ended: ended)
  }
}

extension Play {
  /// What there is to see: all, or in fog what one node can know.
  var seenScene: Scene {
    let scene = Scene(world)
    guard let fog else { return scene }
    let own = OwnClock(of: fog, in: world)
    var seen = scene.seen(by: fog, own)
    seen.heard = heard(by: fog, own)
    seen.named = named(by: fog)
    return seen
  }
  /// The first list of nodes in which a node names each of the others.
  private func named(by id: NodeID) -> [NodeID: String] {
    let inspection = world.node(id).inspection
    var named: [NodeID: String] = [:]
    for field in world.schema.nodeFields where field.type == .list(.node) {
      guard case .list(let names)? = inspection?[field.name] else { continue }
      for case .text(let name) in names {
        if let other = roster.id(named: name), named[other] == nil { named[other] = field.name }
      }
    }
    return named
  }
  /// What a node heard last from each of the others, dated by its own clock; of one that was silent for very
  /// long nothing, so that a frame stays cheap.
  private func heard(by id: NodeID, _ own: OwnClock) -> [NodeID: Heard] {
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
  /// An instant as whoever looks would date it.
  func localTime(_ instant: Instant) -> Instant {
    fog.map { OwnClock(of: $0, in: world).reading(at: instant) } ?? instant
  }
  /// What time it is for whoever looks.
  var localNow: Instant { fog.map { world.node($0).clock } ?? session.now }

  /// Actions that tell, by what they do or by whether they can, what no node can know.
  private static let foggy: Set<Action> = [
    .nextMessage, .previousMessage, .nextLink, .cutOrMend, .slowLink, .drop, .duplicate, .holdOrRelease,
    .view(.mark(isNext: true)), .view(.mark(isNext: false)),
  ]
  func fogReason(against action: Action) -> String? {
    guard let fog, Self.foggy.contains(action) else { return nil }
    return "is off: \(roster.name(fog)) can't see links, messages or markers. Press V to exit"
  }

  /// How far ahead a step looks for a node's next event. A node that is down may never have one.
  private static let stepHorizon = Duration.seconds(10)

  /// Advances to the node's next event, since stopping at any other would reveal that it happened.
  mutating func step(toEventKnownTo id: NodeID) {
    let horizon = session.now + Self.stepHorizon
    let limit = min(horizon, (isReplay ? session.end : lesson?.playEnd) ?? horizon)
    var ahead = session
    for _ in 0..<Self.atOnce {
      let first = ahead.world.traceCount
      guard let next = ahead.nextTime, next <= limit, ahead.step() else { break }
      if (first..<ahead.world.traceCount).contains(where: { ahead.world.traceEvent($0).isKnown(to: id) }) {
        session = ahead
        status = lastEvent
        return
      }
    }
    status = "\(roster.name(id)) has no event coming up soon. Press > to skip ahead one second."
  }

  /// Rewinds to the node's last event before this instant, or to the start if it has none.
  mutating func stepBack(toEventKnownTo id: NodeID) {
    let now = session.now
    session.seek(to: latestEvent { $0.time < now && $0.isKnown(to: id) }?.time ?? .zero)
    status = now == .zero ? "You're at the start of the run." : lastEvent
  }

  private func latestEvent(where fits: (TraceEvent) -> Bool) -> TraceEvent? {
    let world = world
    return (0..<world.traceCount).suffix(50_000).last { fits(world.traceEvent($0)) }.map(world.traceEvent)
  }

  /// The last event that the node in whose fog we are knows of.
  func lastEvent(knownTo id: NodeID) -> String {
    let known = latestEvent { $0.isKnown(to: id) }
    guard let known else { return "\(roster.name(id)) hasn't seen any events yet." }
    let time = clock(localTime(known.time))
    return "The last event \(roster.name(id)) saw, at \(time) s: "
      + world.traceLine(known.index).sentence
  }

  /// Whether a prompt's completions would list what fog hides.
  func isFoggy(_ prompt: Prompt) -> Bool {
    let verb = prompt.text.split(separator: " ").first.map(String.init) ?? ""
    return fog != nil && CommandTarget(of: verb) == .message
  }
}
