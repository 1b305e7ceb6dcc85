/// A snapshot of a whole system that need not be of one instant: one place on the line of each node. What a
/// node did up to its place is in the snapshot, and what it did later is not.
///
/// It is consistent if no message was received in it that was sent only after it. Then the system could have
/// been in this state, although perhaps it never was.
/// Source: Chandy & Lamport, Distributed Snapshots: Determining Global States of Distributed Systems, TOCS
/// 1985, section 2.
package struct GlobalSnapshot: Hashable, Sendable {
  /// The last event of each node that is in the snapshot. What a node does at one instant is one step: either
  /// all of it is in the snapshot or nothing.
  package private(set) var events: [EventName]
  package init(_ events: [EventName]) { self.events = events }

  /// The snapshot of one instant; nil while a node has done nothing.
  package init?(at time: Instant, in world: any World) {
    let last = world.roster.nodes.indices.map { node in
      (0..<world.traceCount).lazy.map(world.traceEvent).last {
        $0.isCounted && $0.node == NodeID(node) && $0.time <= time
      }
    }
    let names = last.compactMap { $0.flatMap(world.name(of:)) }
    guard names.count == last.count else { return nil }
    self.init(names)
  }

  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    events = [try EventName(&reader)]
    while !reader.isAtEnd { events.append(try EventName(&reader)) }
  }
  package var text: String { events.map(\.text).joined(separator: " ") }

  /// Moves the place of the event's node to this event.
  package mutating func move(to event: EventName) {
    guard let place = events.firstIndex(where: { $0.node == event.node }) else { return }
    events[place] = event
  }
}

extension GlobalSnapshot {
  /// What a snapshot shows of a run.
  package struct Content: Hashable, Sendable {
    /// When each node did its last step in the snapshot, by the index of the node.
    package fileprivate(set) var times: [Instant] = []
    /// The first message that was received in the snapshot, and sent only after it; nil if it is consistent.
    package fileprivate(set) var effectWithoutCause: MessageName?
    /// The conserved quantity on the nodes, and in messages that were sent and not yet received. Both are 0
    /// if the system has none.
    package fileprivate(set) var held = 0
    package fileprivate(set) var moving = 0
    package var isConsistent: Bool { effectWithoutCause == nil }
    package var total: Int { held + moving }
    /// When the first node did something after its place; nil if none has.
    fileprivate var next: Instant?
    /// The least time from its first place to its last; zero if the system was in this state at one instant.
    package var span: Duration { max(.zero, next.map { (times.max() ?? .zero) - $0 } ?? .zero) }
  }

  /// Reads the snapshot from a run; nil if a node is missing or named twice, or an event has not happened.
  ///
  /// - Complexity: O(length of the trace).
  package func content(in world: any World) -> Content? {
    let roster = world.roster
    let wanted = roster.nodes.map { name in events.filter { $0.node == name }.map(\.number) }
    guard events.count == roster.nodes.count, wanted.allSatisfy({ $0.count == 1 }) else { return nil }
    var reader = SnapshotReader(world, last: wanted.map { $0[0] })
    for index in 0..<world.traceCount { reader.read(world.traceEvent(index)) }
    return reader.content
  }
}

/// Reads a run from its start, and sorts its events into those before a snapshot's line and those after it.
private struct SnapshotReader {
  private let world: any World
  /// The number of each node's last event before the line, and of its events so far.
  private let last: [Int]
  private var counts: [Int]
  private var times: [Instant?]
  /// The clients that have heard of something after the line. They have no place in a snapshot, but influence
  /// can pass through them.
  private var informed: Set<NodeID> = []
  private var sentBefore: Set<MessageName> = []
  private var sentAfter: Set<MessageName> = []
  private var result = GlobalSnapshot.Content()

  init(_ world: any World, last: [Int]) {
    self.world = world
    self.last = last
    counts = last.map { _ in 0 }
    times = last.map { _ in nil }
    guard let name = world.schema.description.conserved else { return }
    // From what the nodes hold now, all later messages are taken back.
    for node in last.indices {
      if case .int(let amount)? = world.node(NodeID(node)).inspection?[name] { result.held += amount }
    }
  }

  /// nil if an event of the snapshot has not happened.
  var content: GlobalSnapshot.Content? {
    guard zip(counts, last).allSatisfy({ $0 >= $1 }) else { return nil }
    var content = result
    content.times = times.compactMap { $0 }
    return content
  }

  mutating func read(_ event: TraceEvent) {
    guard event.isCounted, let node = event.node else { return }
    let isBefore = isBefore(event, node)
    guard let message = event.message?.original else { return }
    if event.kind == .send {
      if isBefore { sentBefore.insert(message) } else { sentAfter.insert(message) }
      let amount = amount(event)
      if isBefore { result.moving += amount } else { result.held += amount }
    } else if event.kind == .receive {
      if sentAfter.contains(message) {
        if world.roster.isClient(node) {
          informed.insert(node)
        } else if isBefore, result.effectWithoutCause == nil {
          result.effectWithoutCause = event.message
        }
      }
      let amount = amount(event)
      if !isBefore {
        result.held -= amount
      } else if sentBefore.remove(message) != nil {
        result.moving -= amount
      }
    }
  }

  private mutating func isBefore(_ event: TraceEvent, _ node: NodeID) -> Bool {
    guard counts.indices.contains(node.index) else { return !informed.contains(node) }
    counts[node.index] += 1
    if counts[node.index] <= last[node.index] { times[node.index] = event.time }
    if times[node.index] == event.time { return true }
    result.next = min(result.next ?? event.time, event.time)
    return false
  }

  /// How much of the conserved quantity a message carries.
  private func amount(_ event: TraceEvent) -> Int {
    guard let name = world.schema.description.conserved, event.message?.kind == name,
      case .int(let amount)? = world.traceLine(event.index).payload?.parts.first?.value
    else { return 0 }
    return amount
  }
}
