import Engine

/// A piece of a run's state whose most recent change `Session.lastChange(of:while:)` can find.
package enum ObservedValue: Hashable, Sendable {
  /// One of a node's visible fields.
  case field(NodeID, String)
  /// A field on a node's disk.
  case disk(NodeID, String)
  /// All of a node's fields, plus its condition.
  case node(NodeID)
  /// Whether a node is up, frozen or down.
  case condition(NodeID)
  /// A node's Lamport clock.
  case lamport(NodeID)
  /// When the named timer was set and when it's due.
  case timer(NodeID, String)
  /// The settings of a directed link that commands can change.
  case link(from: NodeID, to: NodeID)
}

extension ObservedValue {
  /// Returns true if the value can't have changed between two snapshots. False means only that it might have.
  /// This doesn't replay any events.
  fileprivate func isCertainlyUnchanged(from earlier: any World, to later: any World) -> Bool {
    switch self {
    // Only a command can change a link, and `landmarkCount` counts every command.
    case .link: earlier.landmarkCount == later.landmarkCount
    case .condition(let id): later.node(id).since < earlier.now
    default: false
    }
  }
}

/// An event that changed an observed value.
package struct ValueChange: Hashable, Sendable {
  package var instant: Instant
  /// The index of the trace record that caused the change, or nil if the event left no record, as when a
  /// freeze expires.
  package var causeIndex: Int?
  /// The indices of all the trace records that the event produced.
  package var recordIndices: Range<Int>
  package let old: ValueReading
  package let new: ValueReading
}

/// The contents of an `ObservedValue` at one moment.
package enum ValueReading: Hashable, Sendable {
  case value(Value?)
  case condition(NodeCondition)
  case node(NodeCondition, [Field])
  case timer(setAt: Instant, due: Instant)
  case noTimer
  /// A link's settings as text. They're only ever compared for equality.
  case link([String])
}

/// An observer that tracks the most recent change to a value.
struct ChangeFinder: Observer {
  let observedValue: ObservedValue
  private(set) var lastChange: ValueChange?
  /// The most recently read contents of the value, or nil before the first observation.
  private var reading: ValueReading?
  /// The node's state as of that reading, which lets us skip events that didn't touch the node.
  private var memory: NodeMemory?
  /// The length of the trace at the previous observation.
  private var traceCount = 0
  /// When the observed link stops holding back messages, if a `clog` command is in effect.
  private var clogEnd: Instant?

  init(_ observedValue: ObservedValue) { self.observedValue = observedValue }

  mutating func observe(_ world: any World) {
    defer { traceCount = world.traceCount }
    guard let old = reading else {
      reading = read(world)
      return
    }
    guard mayHaveChanged(in: world) else { return }
    let new = read(world)
    guard new != old else { return }
    reading = new
    let records = traceCount..<world.traceCount
    lastChange = ValueChange(
      instant: world.now, causeIndex: world.cause(in: records), recordIndices: records, old: old, new: new)
  }

  /// Returns false if a cheap check shows that the value is unchanged.
  private mutating func mayHaveChanged(in world: any World) -> Bool {
    switch observedValue {
    case .field(let id, _):
      guard let memory else { return true }
      return !world.isUnchanged(memory, id)
    case .node(let id):
      if case .node(let condition, _)? = reading, condition != world.condition(of: id) { return true }
      guard let memory else { return !world.roster.isClient(id) }
      return !world.isUnchanged(memory, id)
    case .disk(let id, _):
      // The disk is first written when the node's first handler returns, even if its memory is unchanged.
      if hasNewCommand(in: world) || reading == .value(nil) { return true }
      guard let memory else { return true }
      return !world.isUnchanged(memory, id)
    case .link:
      if hasNewCommand(in: world) { return true }
      // A clog expiring doesn't count as a change, so update `reading` without reporting it.
      if let expiry = clogEnd, expiry <= world.now { reading = read(world) }
      return false
    case .condition, .lamport, .timer: return true
    }
  }

  private func hasNewCommand(in world: any World) -> Bool {
    (traceCount..<world.traceCount).contains { world.traceKind($0) == .command }
  }

  private mutating func read(_ world: any World) -> ValueReading {
    switch observedValue {
    case .field(let id, let name):
      memory = world.memory(of: id)
      return .value(world.node(id).inspection?[name])
    case .disk(let id, let name):
      memory = world.memory(of: id)
      return .value(world.disk(of: id).first { $0.name == name }?.value)
    case .node(let id):
      memory = world.memory(of: id)
      return .node(world.condition(of: id), world.node(id).inspection?.fields ?? [])
    case .condition(let id): return .condition(world.condition(of: id))
    case .lamport(let id): return .value(.int(world.lamport(of: id)))
    case .timer(let id, let name):
      guard let timer = world.timers(of: id).first(where: { $0.name == name }) else { return .noTimer }
      return .timer(setAt: timer.setAt, due: timer.due)
    case .link(let from, let to):
      let link = world.link(from: from, to: to)
      clogEnd = link.cloggedUntil
      return .link(Self.settings(of: link))
    }
  }

  private static func settings(of link: LinkSnapshot) -> [String] {
    [
      "\(link.isCut)", "\(link.isPartitioned)", delayText(link.delay), "\(link.lossPPM)",
      "\(link.duplicatePPM)",
      "\(link.reorderPPM)", link.cloggedUntil.map { "\($0.microseconds)" } ?? "",
    ] + link.cutKinds
  }
}

extension TraceSource {
  /// Given the trace records of one event, returns the index of the record that caused the others: a command,
  /// boot, receive, request or timer. Falls back to the first record.
  package func cause(in records: Range<Int>) -> Int? {
    let causes: [TraceEntry.Kind] = [.command, .boot, .receive, .serve, .timer]
    return records.first { causes.contains(traceKind($0)) } ?? records.first
  }
}

extension Session {
  /// Finds the most recent change to a value at or before the playhead. The search replays the run one
  /// snapshot interval at a time, newest first, and leaves the session unchanged.
  ///
  /// - Parameter shouldContinue: Receives the progress, from 0 to 1. Return false to cancel the search.
  /// - Returns: The change, or nil if the value has never changed or the search was canceled.
  package func lastChange(
    of value: ObservedValue, while shouldContinue: (Double) -> Bool = { _ in true }
  ) -> ValueChange? {
    let eventCount = driver.world.eventCount
    var nextSnapshot: WorldDriver?
    for snapshot in snapshots.reversed() {
      // Skip any snapshots that are ahead of the playhead.
      guard snapshot.world.eventCount <= eventCount, !driver.position.precedes(snapshot.position) else {
        continue
      }
      let remainingFraction =
        Double(nextSnapshot?.world.eventCount ?? eventCount) / Double(max(1, eventCount))
      guard shouldContinue(1 - remainingFraction) else { return nil }
      defer { nextSnapshot = snapshot }
      if value.isCertainlyUnchanged(from: snapshot.world, to: nextSnapshot?.world ?? world) { continue }
      if let change = change(of: value, from: snapshot, to: nextSnapshot) { return change }
    }
    return nil
  }

  /// Returns the last change between `snapshot` and `next`, or up to the playhead if `next` is nil.
  private func change(of value: ObservedValue, from snapshot: WorldDriver, to next: WorldDriver?)
    -> ValueChange?
  {
    let commands = branches.commands
    let endEventCount = next?.world.eventCount ?? driver.world.eventCount
    var finder = ChangeFinder(value)
    finder.observe(snapshot.world)
    var copy = snapshot
    copy.observer = finder
    copy.applyDueCommands(commands)
    while copy.world.eventCount < endEventCount, copy.step(commands, limit: nil) {}
    if next == nil { copy.run(commands, to: driver.position) }
    return (copy.observer as? ChangeFinder)?.lastChange
  }

  /// Moves the playhead back to just after the event that produced the trace record at `index`.
  package mutating func seek(toRecord index: Int) {
    guard index < driver.world.traceCount else { return }
    let time = driver.world.traceEvent(index).time
    seek(to: max(.zero, time - .microseconds(1)))
    // Limit the steps to the record's instant. Otherwise, if the record is a command between two events, the
    // step that applies it would also execute the next event.
    while driver.world.traceCount <= index, driver.step(branches.commands, limit: Position(time)) {}
  }
}
