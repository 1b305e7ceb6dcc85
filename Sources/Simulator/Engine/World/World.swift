/// A simulation with its system's types erased, which is how everything outside the engine sees it.
///
/// A world is a value, so a copy is a snapshot. Converting an `any World` to a narrower `any` type makes such
/// a copy, so code that runs after every event takes `some` narrower type instead, or keeps the world.
public protocol World: WorldView, Runnable, GuaranteeSource, ChangeSource, StorySource {}

extension World {
  public var audience: Audience { .everyone }

  public func firstTraceIndex(after time: Instant) -> Int {
    (0..<traceCount).partitioningIndex { traceEvent($0).time > time }
  }
}

/// A run that can advance and take commands.
public protocol Runnable {
  /// The number of events executed since the start of the run.
  var eventCount: Int { get }

  /// The number of events executed at the instant `now`.
  var eventsAtNow: Int { get }

  /// When the next event is due, or nil if none is scheduled.
  var nextEventTime: Instant? { get }

  /// The error to report if the run has hit its memory limit or a node has halted it, and otherwise nil. Time
  /// still advances in a stopped run, but no events execute.
  var stopReason: CommandError? { get }

  /// The estimated size in bytes of the state that a snapshot has to copy. The trace is shared, so it
  /// doesn't count.
  var stateBytes: Int { get }

  /// The size in bytes of the trace's records and messages, excluding any heap objects that they refer to.
  var traceBytes: Int { get }

  /// The commands that were refused or have had no effect so far, oldest first.
  var ignoredCommands: [IgnoredCommand] { get }

  /// A new run of the same system, with the current parameter values and no commands applied.
  var restarted: any World { get }

  /// Executes all events up to and including `end`, then advances the time to `end`.
  mutating func run(until end: Instant)

  /// Executes events up to and including `end`, but stops once `eventCount` reaches `maxEvents`. Leaves `now`
  /// at the last executed event instead of advancing it to `end`.
  ///
  /// - Returns: False if it stopped before executing every event that was due.
  mutating func run(until end: Instant, maxEvents: Int) -> Bool

  /// Throws if the command can't be executed in the current state.
  func validate(_ command: Command) throws(CommandError)

  /// Applies a command at the current time.
  ///
  /// - Throws: A `CommandError` if the command is refused, in which case the world is unchanged.
  mutating func apply(_ command: Command, by origin: Origin) throws(CommandError)

  /// Applies a command from a script or an earlier run. A refusal is recorded in the trace instead of thrown.
  mutating func replay(_ command: Command, by origin: Origin)
}

extension Runnable {
  /// Executes the next event. Returns false if there is none.
  public mutating func step() -> Bool {
    guard let time = nextEventTime else { return false }
    _ = run(until: time, maxEvents: eventCount + 1)
    return true
  }
}

/// Whether a run is keeping its system's guarantees.
public protocol GuaranteeSource {
  /// The descriptions of the invariants that have been violated so far.
  var violations: [String] { get }

  /// The descriptions of the eventual invariants that don't hold right now. They only have to hold once all
  /// faults have healed and the system has settled.
  var unmetEventualInvariants: [String] { get }

  /// The refused operations that took effect anyway, oldest first. No system may have any.
  var falseRefusals: [FalseRefusal] { get }

  /// How many times each progress property's event has occurred, in the order of
  /// `Guarantees.progressProperties`.
  var progressCounts: [Int] { get }

  /// How long the system needs to recover fully after the last fault, given its current parameters.
  var recoveryTime: Duration { get }

  /// Explains why the guarantees may not hold under faults with the current parameters. Nil if the parameters
  /// meet the system's assumptions.
  var unmetAssumption: String? { get }

  /// Explains each setting that the system can't honor, given the run's nodes and the other settings.
  ///
  /// - Parameter changes: New values to assume, by name. Those that `apply` would reject are ignored.
  func settingConflicts(assuming changes: [String: Value]) -> [String]
}

/// What it takes to tell whether two moments or two runs differ.
public protocol ChangeSource {
  /// Captures a node's in-memory state for a later call to `isUnchanged`. Returns nil for a client.
  func memory(of id: NodeID) -> NodeMemory?

  /// Returns true if the node's state definitely matches `memory`, and false if it may have changed.
  func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool

  /// Returns `node(_:)`'s Lamport clock, cheaply enough to call after every event.
  func lamport(of id: NodeID) -> Int

  /// Returns `node(_:)`'s timers, cheaply enough to call after every event.
  func timers(of id: NodeID) -> [TimerView]

  /// Returns the changes made to a node's local clock, oldest first.
  func clockChanges(of id: NodeID) -> [ClockChange]

  /// Returns a hash of the run. To be fast for a long one, it hashes only one in every `stride` trace records
  /// in full, and just the times of the others.
  func digest(of scope: DigestScope, stride: Int) -> UInt64
}

extension ChangeSource {
  /// A 64-bit hash of the trace (except for notes) and of every node's current visible state.
  public var digest: UInt64 { digest(of: .everything, stride: 1) }

  /// The hash that a run's report ends with.
  package var reportedDigest: UInt64 { digest(of: .eventsAndState, stride: 1) }
}

/// Who issued a command: the learner, a script, random fault injection, or the background workload.
public enum Origin: UInt8, Sendable, CaseIterable { case learner, script, faultInjector, workload }
