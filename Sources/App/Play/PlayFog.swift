import Views
import Engine
import Sessions

extension Play {
  /// Actions that tell, by what they do or by whether they can, what no node can know.
  private static let foggy: Set<Action> = [
    .nextMessage, .previousMessage, .nextLink, .cutOrMend, .slowLink, .drop, .duplicate, .holdOrRelease,
    .view(.mark(isNext: true)), .view(.mark(isNext: false)),
  ]
  func fogReason(against action: Action) -> String? {
    guard let viewpoint, Self.foggy.contains(action) else { return nil }
    return "is off: \(roster.name(viewpoint)) can't see links, messages or markers. Press V to exit"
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
        status = playhead.lastEvent
        return
      }
    }
    status = "\(roster.name(id)) has no event coming up soon. Press > to skip ahead one second."
  }

  /// Rewinds to the node's last event before this instant, or to the start if it has none.
  mutating func stepBack(toEventKnownTo id: NodeID) {
    let now = session.now
    session.seek(to: world.recentEvent { $0.time < now && $0.isKnown(to: id) }?.time ?? .zero)
    status = now == .zero ? "You're at the start of the run." : playhead.lastEvent
  }

  /// Whether a prompt's completions would list what fog hides.
  func isFoggy(_ prompt: Prompt) -> Bool {
    let verb = prompt.text.split(separator: " ").first.map(String.init) ?? ""
    return viewpoint != nil && CommandTarget(of: verb) == .message
  }
}
