/// A point in a run, precise enough to fall between two events that happen at the same instant.
public struct Position: Hashable, Comparable, Sendable {
  public var instant: Instant
  /// How many of the events at `instant` have already happened, or nil if all of them have.
  public var eventCount: Int?

  public init(_ instant: Instant, eventCount: Int? = nil) {
    self.instant = instant
    self.eventCount = eventCount
  }

  /// The start of a run, before any event.
  public static let start = Position(.zero, eventCount: 0)

  public static func < (a: Position, b: Position) -> Bool {
    (a.instant.microseconds, a.eventCount ?? .max) < (b.instant.microseconds, b.eventCount ?? .max)
  }

  /// The position in command syntax: `4s`, or `4s/2` for the point after the second event at 4 s.
  public var text: String {
    let time = (instant - .zero).text
    guard let count = eventCount else { return time }
    return "\(time)/\(count)"
  }
}

/// A value, such as a command, paired with its position in a run.
public struct Timed<Content: Equatable & Sendable>: Equatable, Sendable {
  public var position: Position
  public var content: Content

  public init(_ position: Position, _ content: Content) {
    self.position = position
    self.content = content
  }
}
