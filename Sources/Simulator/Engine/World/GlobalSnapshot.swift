/// A global snapshot, defined by a cut through the run: one point on each node's timeline.
///
/// The snapshot includes everything a node did up to its point, and the points don't have to be simultaneous.
/// A snapshot is consistent if every message received before the cut was also sent before the cut. The system
/// could have been in a consistent snapshot's state, even if it never actually was.
///
/// Source: Chandy & Lamport, Distributed Snapshots: Determining Global States of Distributed Systems, TOCS
/// 1985, section 2.
package struct GlobalSnapshot: Hashable, Sendable {
  /// Each node's last event before the cut. A node's events at one instant form an atomic step, so the
  /// snapshot includes all of them or none.
  package private(set) var events: [EventName]

  package init(_ events: [EventName]) { self.events = events }

  /// Creates the snapshot that cuts every node at `time`. Returns nil if any node has no events by then.
  package init?(at time: Instant, in world: any WorldView) {
    let lastEvents = world.roster.nodes.indices.map { node in
      (0..<world.traceCount).lazy.map(world.traceEvent).last {
        $0.isOnTimeline && $0.node == NodeID(node) && $0.time <= time
      }
    }
    let names = lastEvents.compactMap { $0.flatMap(world.name(of:)) }
    guard names.count == lastEvents.count else { return nil }
    self.init(names)
  }

  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    events = [try EventName(&reader)]
    while !reader.isAtEnd { events.append(try EventName(&reader)) }
  }

  package var text: String { events.map(\.text).joined(separator: " ") }

  /// Moves the cut on the event's node to that event.
  package mutating func move(to event: EventName) {
    guard let index = events.firstIndex(where: { $0.node == event.node }) else { return }
    events[index] = event
  }
}

extension GlobalSnapshot {
  /// The state that a snapshot captures in a particular run.
  package struct Content: Hashable, Sendable {
    /// The time of each node's last step before the cut, indexed by node.
    package fileprivate(set) var times: [Instant] = []

    /// The first message that was received before the cut but sent after it, or nil if there is none.
    package fileprivate(set) var orphanMessage: MessageName?

    /// How much of `SystemDescription.conservedQuantity`, such as coins, the nodes hold. Zero if the system
    /// has no such quantity.
    package fileprivate(set) var amountOnNodes = 0

    /// How much of the conserved quantity is in messages that cross the cut.
    package fileprivate(set) var amountInFlight = 0

    /// The messages that make up `amountInFlight`.
    package fileprivate(set) var transfersInFlight: Set<MessageName> = []

    package var isConsistent: Bool { orphanMessage == nil }
    package var total: Int { amountOnNodes + amountInFlight }

    /// The time of the earliest node event after the cut, or nil if there is none.
    fileprivate var nextEventTime: Instant?

    /// How far the cut is from being simultaneous: the time from the first event after the cut to the last
    /// event before it. Zero if the system really was in this state at some instant.
    package var span: Duration {
      guard let nextEventTime else { return .zero }
      return max(.zero, (times.max() ?? .zero) - nextEventTime)
    }
  }

  /// Evaluates the snapshot against a run.
  ///
  /// - Returns: Nil if a node is missing or listed twice, or if one of the events hasn't happened yet.
  /// - Complexity: O(n), where n is the length of the trace.
  package func content(in world: any WorldView) -> Content? {
    let roster = world.roster
    let numbersByNode = roster.nodes.map { name in events.filter { $0.node == name }.map(\.number) }
    guard events.count == roster.nodes.count, numbersByNode.allSatisfy({ $0.count == 1 }) else { return nil }
    var reader = SnapshotReader(world, lastEventNumbers: numbersByNode.map { $0[0] })
    for index in 0..<world.traceCount { reader.read(world.traceEvent(index)) }
    return reader.content
  }
}

/// Scans a trace from the start and classifies each event as before or after a snapshot's cut.
private struct SnapshotReader {
  private let world: any WorldView

  /// For each node, the number of its last event before the cut, starting at 1.
  private let lastEventNumbers: [Int]

  /// How many events of each node have been read so far.
  private var eventCounts: [Int]

  /// The time of each node's latest event before the cut, or nil until one has been read.
  private var times: [Instant?]

  /// The clients that have received a message sent after the cut. Clients aren't part of a snapshot, but
  /// causality can flow through them.
  private var clientsPastCut: Set<NodeID> = []

  private var sentBeforeCut: Set<MessageName> = []
  private var sentAfterCut: Set<MessageName> = []
  private var result = GlobalSnapshot.Content()

  init(_ world: any WorldView, lastEventNumbers: [Int]) {
    self.world = world
    self.lastEventNumbers = lastEventNumbers
    eventCounts = lastEventNumbers.map { _ in 0 }
    times = lastEventNumbers.map { _ in nil }
    guard let name = world.schema.description.conservedQuantity else { return }
    // Start from the nodes' current amounts. `read` then undoes every transfer made after the cut.
    for node in lastEventNumbers.indices {
      if case .int(let amount)? = world.node(NodeID(node)).inspection?[name] {
        result.amountOnNodes += amount
      }
    }
  }

  /// The result, or nil if one of the snapshot's events hasn't happened yet.
  var content: GlobalSnapshot.Content? {
    guard zip(eventCounts, lastEventNumbers).allSatisfy({ $0 >= $1 }) else { return nil }
    var content = result
    content.times = times.compactMap { $0 }
    return content
  }

  mutating func read(_ event: TraceEvent) {
    guard event.isOnTimeline, let node = event.node else { return }
    let isBeforeCut = countEvent(event, on: node)
    guard let message = event.message?.original else { return }
    if event.kind == .send {
      if isBeforeCut {
        sentBeforeCut.insert(message)
        result.amountInFlight += amount(carriedBy: event)
        if amount(carriedBy: event) > 0 { result.transfersInFlight.insert(message) }
      } else {
        sentAfterCut.insert(message)
        result.amountOnNodes += amount(carriedBy: event)
      }
    } else if event.kind == .receive {
      if sentAfterCut.contains(message) {
        if world.roster.isClient(node) {
          clientsPastCut.insert(node)
        } else if isBeforeCut, result.orphanMessage == nil {
          result.orphanMessage = event.message
        }
      }
      let amount = amount(carriedBy: event)
      if !isBeforeCut {
        result.amountOnNodes -= amount
      } else if sentBeforeCut.remove(message) != nil {
        result.amountInFlight -= amount
        result.transfersInFlight.remove(message)
      }
    }
  }

  /// Counts an event toward its node's total, and returns whether it's before the cut.
  private mutating func countEvent(_ event: TraceEvent, on node: NodeID) -> Bool {
    // Only nodes have event counts, so an index out of range is a client.
    guard eventCounts.indices.contains(node.index) else { return !clientsPastCut.contains(node) }
    eventCounts[node.index] += 1
    if eventCounts[node.index] <= lastEventNumbers[node.index] { times[node.index] = event.time }
    if times[node.index] == event.time { return true }
    result.nextEventTime = min(result.nextEventTime ?? event.time, event.time)
    return false
  }

  /// Returns how much of the conserved quantity the event's message carries.
  private func amount(carriedBy event: TraceEvent) -> Int {
    guard let name = world.schema.description.conservedQuantity, event.message?.kind == name,
      case .int(let amount)? = world.traceView(event.index).payload?.parts.first?.value
    else { return 0 }
    return amount
  }
}
