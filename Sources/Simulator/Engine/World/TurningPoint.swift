/// A decision that a node made, with its reason, for the run's story. See `Effects.report`.
public struct TurningPoint: Equatable, Sendable {
  /// When a turning point is worth telling.
  public enum Scope: Equatable, Sendable {
    case always

    /// Only if the operation with this `CallID.number` is the learner's, as opposed to background traffic.
    case request(Int)

    /// Only while there's no background traffic. This is for the steps of a protocol's normal case, which
    /// are interesting once, and routine at ten times a second.
    case withoutTraffic

    /// Only as the reason that a guarantee broke, because it's usually harmless. If it has a `CallID.number`,
    /// it can explain only what went wrong with that request. See `Telling.skipping(_:)`.
    case breach(request: Int? = nil)
  }

  public let node: NodeID
  public let telling: Telling

  public internal(set) var time = Instant.zero

  /// The index of the latest trace record when the node made its decision.
  public internal(set) var record = 0
}

/// What the story of a run needs, beyond its trace.
public protocol StorySource {
  /// Starts collecting turning points. Until then, no `Telling` is built. The run itself is the same
  /// either way.
  mutating func collectTurningPoints()

  /// Removes and returns the turning points that have been collected, oldest first.
  mutating func takeTurningPoints() -> [TurningPoint]

  /// Returns the indices of the commands, violations and outcomes among some trace records.
  func notableRecords(in range: Range<Int>) -> [Int]

  /// Returns the indices of those among some trace records that match a pattern.
  func records(matching pattern: EventPattern, in range: Range<Int>) -> [Int]

  /// Returns who issued the command at a trace index, or nil if that record isn't a command.
  func origin(ofRecord index: Int) -> Origin?

  /// Returns the number of the operation that ended at a trace index, or nil if that record isn't an outcome.
  func operationNumber(endingAt index: Int) -> Int?

  /// Returns whether an operation is a read that missed a write which was acknowledged before it began.
  func isStaleRead(_ number: Int) -> Bool

  /// The acknowledged writes that the system would no longer serve, oldest first.
  var lostWrites: [Operation] { get }
}

/// A stand-in for a simulation has no turning points, and loses nothing.
extension StorySource {
  public mutating func collectTurningPoints() {}
  public mutating func takeTurningPoints() -> [TurningPoint] { [] }
  public func notableRecords(in range: Range<Int>) -> [Int] { [] }
  public func records(matching pattern: EventPattern, in range: Range<Int>) -> [Int] { [] }
  public func origin(ofRecord index: Int) -> Origin? { nil }
  public func operationNumber(endingAt index: Int) -> Int? { nil }
  public func isStaleRead(_ number: Int) -> Bool { false }
  public var lostWrites: [Operation] { [] }
}
