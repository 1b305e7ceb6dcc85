/// Whether a node or client is running. A frozen one keeps its memory but handles no events.
public enum NodeCondition: String, Sendable { case up, frozen, down }

/// The current state of a node or client.
public struct NodeSnapshot: Sendable {
  public let id: NodeID
  public let name: String
  public let isClient: Bool
  public let condition: NodeCondition

  /// When the node entered its current condition.
  public let since: Instant

  /// How many times slower than normal the node is running, or 1 at normal speed.
  public let slowdown: Int

  /// The reading of the node's local clock.
  public let clock: Instant

  /// How far the local clock is ahead of true time. Negative if it's behind.
  public let clockError: Duration

  /// The clock's error when the run began, before any fault or correction.
  public let initialClockError: Duration

  /// How fast the local clock drifts, in parts per million.
  public let driftPPM: Int

  /// How fast the node is slewing (gradually correcting) its clock, in parts per million. This is in
  /// addition to the drift.
  public let slewRatePPM: Int

  /// The node's visible state, or nil for a client. For a node that's down, this is its state before the
  /// crash.
  public let inspection: Inspection?

  /// The timers that are running.
  public let timers: [TimerView]

  /// The node's Lamport clock.
  public let lamport: Int

  /// The node's vector clock, indexed by `NodeID`. Empty if the run has too many nodes and clients to track
  /// vector clocks.
  public let vector: [Int]

  /// The number of messages, timers and requests queued at the node.
  public let queueLength: Int

  /// How many of those are messages.
  public let queuedMessageCount: Int

  /// How the node crashed, or nil if it isn't down.
  public let crash: CrashKind?

  public init(
    id: NodeID, name: String, isClient: Bool, condition: NodeCondition, since: Instant, slowdown: Int,
    clock: Instant, clockError: Duration, driftPPM: Int, inspection: Inspection?, timers: [TimerView],
    lamport: Int, vector: [Int], queueLength: Int, queuedMessageCount: Int = 0, crash: CrashKind? = nil,
    slewRatePPM: Int = 0, initialClockError: Duration = .zero
  ) {
    self.id = id
    self.name = name
    self.isClient = isClient
    self.condition = condition
    self.since = since
    self.slowdown = slowdown
    self.clock = clock
    self.clockError = clockError
    self.initialClockError = initialClockError
    self.driftPPM = driftPPM
    self.inspection = inspection
    self.timers = timers
    self.lamport = lamport
    self.vector = vector
    self.queueLength = queueLength
    self.queuedMessageCount = queuedMessageCount
    self.crash = crash
    self.slewRatePPM = slewRatePPM
  }
}

/// A running timer. Its instants are in true time, not the node's local time.
public struct TimerView: Sendable {
  public let name: String

  /// The value that distinguishes this timer from others with the same name, such as the `2` in
  /// `.retry(2)`. Empty unless the timer has exactly one associated value of a simple type.
  public let detail: String

  public let setAt: Instant
  public let due: Instant

  public init(name: String, detail: String = "", setAt: Instant, due: Instant) {
    self.name = name
    self.detail = detail
    self.setAt = setAt
    self.due = due
  }
}
