import Engine

/// A value of a run whose last change can be found.
package enum ObservedValue: Hashable, Sendable {
  /// One field of a node's inspection.
  case field(NodeID, String)
  /// A field on a node's disk.
  case disk(NodeID, String)
  /// Any field of a node, or its condition.
  case node(NodeID)
  case condition(NodeID), lamport(NodeID)
  /// The times at which a named timer was set and is due.
  case timer(NodeID, String)
  /// The settings of a directed link that commands can change.
  case link(from: NodeID, to: NodeID)
}

extension ObservedValue {
  /// Whether nothing can have changed the value between two moments of a run. This looks at no event.
  fileprivate func isCertainlyUnchanged(from earlier: any World, to later: any World) -> Bool {
    switch self {
    case .link: earlier.landmarkCount == later.landmarkCount
    case .condition(let id): later.node(id).since < earlier.now
    default: false
    }
  }
}

/// The last event that changed a watched value.
package struct Change: Hashable, Sendable {
  package let instant: Instant
  /// The record that describes the event; nil if it left none, such as the end of a freeze.
  package let record: Int?
  /// The indices of all trace records of the event.
  package let records: Range<Int>
  package let old: Reading
  package let new: Reading
}

/// The watched value at one moment.
package enum Reading: Hashable, Sendable {
  case value(Value?)
  case condition(Condition)
  case node(Condition, [Field])
  case timer(set: Instant, due: Instant)
  case noTimer
  case link([String])
}

/// Reads a value after every event and command, and remembers its last change.
struct ChangeFinder: Observer {
  let observed: ObservedValue
  private(set) var last: Change?
  private var reading: Reading?
  private var memory: NodeMemory?
  private var traceCount = 0
  /// The time at which the link's clog ends by itself, without a command.
  private var clog: Instant?

  init(_ observed: ObservedValue) { self.observed = observed }

  mutating func observe(_ world: any World) {
    defer { traceCount = world.traceCount }
    guard let old = reading else {
      reading = read(world)
      return
    }
    guard mayDiffer(world) else { return }
    let new = read(world)
    guard new != old else { return }
    reading = new
    let records = traceCount..<world.traceCount
    last = Change(
      instant: world.now, record: world.cause(in: records), records: records, old: old, new: new)
  }

  /// Returns false if a cheap check shows that the value is unchanged.
  private mutating func mayDiffer(_ world: any World) -> Bool {
    switch observed {
    case .field(let id, _): return memory.map { !world.isUnchanged($0, id) } ?? true
    case .node(let id):
      if case .node(let condition, _)? = reading, condition != world.condition(of: id) { return true }
      return memory.map { !world.isUnchanged($0, id) } ?? !world.roster.isClient(id)
    case .disk(let id, _):
      // The first write to a disk comes when the node's first handler ends, even if its memory is unchanged.
      return hasCommand(world) || reading == .value(nil) || memory.map { !world.isUnchanged($0, id) } ?? true
    case .link:
      if hasCommand(world) { return true }
      // The end of a clog is not a change by a command, so it only updates the old value.
      if let clog, clog <= world.now { reading = read(world) }
      return false
    case .condition, .lamport, .timer: return true
    }
  }

  private func hasCommand(_ world: any World) -> Bool {
    (traceCount..<world.traceCount).contains { world.traceKind($0) == .command }
  }

  private mutating func read(_ world: any World) -> Reading {
    switch observed {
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
      let timer = world.timers(of: id).first { $0.name == name }
      return timer.map { .timer(set: $0.set, due: $0.due) } ?? .noTimer
    case .link(let from, let to):
      let link = world.link(from: from, to: to)
      clog = link.cloggedUntil
      return .link(Self.words(link))
    }
  }
  private static func words(_ link: LinkView) -> [String] {
    [
      "\(link.isCut)", "\(link.isParted)", delayText(link.delay), "\(link.lossPPM)", "\(link.duplicatePPM)",
      "\(link.reorderPPM)", link.cloggedUntil.map { "\($0.microseconds)" } ?? "",
    ] + link.cutKinds
  }
}

extension World {
  /// Returns the record that describes an event: a command or an event of a node, but none of its effects.
  package func cause(in records: Range<Int>) -> Int? {
    let causes: [TraceView.Kind] = [.command, .boot, .receive, .serve, .timer]
    return records.first { causes.contains(traceKind($0)) } ?? records.first
  }
}

extension Session {
  /// Returns the last event up to now that changed a value; nil if it has not changed since the start. The
  /// search replays a copy of the run, from the latest snapshot backwards.
  ///
  /// - Parameter goesOn: gets how much is done, from 0 to 1. When it returns false, the search stops.
  package func lastChange(
    of observed: ObservedValue, while goesOn: (Double) -> Bool = { _ in true }
  ) -> Change? {
    let present = playback.world.eventCount
    var ahead: Playback?
    for snapshot in snapshots.reversed() {
      // After a seek into the past, there are also snapshots of the future.
      guard snapshot.world.eventCount <= present, !playback.position.isPast(of: snapshot.position) else {
        continue
      }
      let left = Double((ahead?.world.eventCount ?? present)) / Double(max(1, present))
      guard goesOn(1 - left) else { return nil }
      defer { ahead = snapshot }
      if observed.isCertainlyUnchanged(from: snapshot.world, to: ahead?.world ?? world) { continue }
      if let change = change(of: observed, from: snapshot, to: ahead) { return change }
    }
    return nil
  }

  /// Returns the last change between a snapshot and the next one. Without a next one, the search ends now.
  private func change(of observed: ObservedValue, from snapshot: Playback, to next: Playback?) -> Change? {
    let commands = branches.commands
    let goal = next?.world.eventCount ?? playback.world.eventCount
    var finder = ChangeFinder(observed)
    finder.observe(snapshot.world)
    var copy = snapshot
    copy.observer = finder
    copy.applyDue(commands)
    while copy.world.eventCount < goal, copy.step(commands, limit: nil) {}
    if next == nil { copy.run(commands, to: playback.position) }
    return (copy.observer as? ChangeFinder)?.last
  }

  /// Moves to the moment just after the event with this record.
  package mutating func seek(toRecord index: Int) {
    guard index < playback.world.traceCount else { return }
    let time = playback.world.traceEvent(index).time
    seek(to: max(.zero, time - .microseconds(1)))
    // The limit is this instant, because a command between two events must not bring the next event with it.
    while playback.world.traceCount <= index, playback.step(branches.commands, limit: Position(time)) {}
  }
}
