/// A position in a run: an instant, and how many of its events have happened.
public struct Position: Hashable, Comparable, Sendable {
  public var instant: Instant
  /// The number of events; nil stands for all events of the instant.
  public var events: Int?
  public init(_ instant: Instant, events: Int? = nil) {
    self.instant = instant
    self.events = events
  }
  public static let start = Position(.zero, events: 0)
  public static func < (a: Position, b: Position) -> Bool {
    (a.instant.microseconds, a.events ?? .max) < (b.instant.microseconds, b.events ?? .max)
  }
  /// The position as commands write it: `4s`, `4s/2`.
  public var text: String {
    let time = (instant - .zero).text
    return events.map { "\(time)/\($0)" } ?? time
  }
}

/// Something that happens at a position in a run.
public struct Timed<Content: Equatable & Sendable>: Equatable, Sendable {
  public var position: Position
  public var content: Content
  public init(_ position: Position, _ content: Content) {
    self.position = position
    self.content = content
  }
}
