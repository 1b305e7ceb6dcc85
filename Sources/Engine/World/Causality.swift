/// The causal order of two events: the first happened before the second, after it, or they are concurrent.
package enum CausalOrder: String, CaseIterable, Hashable, Sendable {
  case before, after, concurrent
  /// The number key that chooses this answer.
  package var number: Int { (Self.allCases.firstIndex(of: self) ?? 0) + 1 }
}

/// The happened-before relation between events of a trace. The events of one node are ordered, and the
/// sending of a message happens before its receipt.
///
/// All events of a causal chain lie between its ends in the trace. So a part of the trace is enough to
/// compare the events in this part.
///
/// Source: Lamport 1978.
package struct Causality: Sendable {
  /// Oldest first.
  private let events: [TraceEvent]

  /// - Parameter events: a part of a trace, oldest first. Events that logical clocks do not count are
  ///   ignored.
  package init(_ events: [TraceEvent]) { self.events = events.filter(\.isCounted) }

  /// Takes the part of a trace from one event to another, including both.
  package init(_ world: any World, from first: Int, to last: Int) {
    self.init((min(first, last)...max(first, last)).map(world.traceEvent))
  }

  /// The causal past and future of an event: what can have influenced it, and what it can have influenced.
  package struct Cones: Sendable {
    package fileprivate(set) var past: Set<Int> = []
    package fileprivate(set) var future: Set<Int> = []
    package init() {}
  }

  /// The causal past and future of the event with this index, without the event itself.
  package func cones(of index: Int) -> Cones {
    var cones = Cones()
    guard let place = events.firstIndex(where: { $0.index == index }) else { return cones }
    var nodes: Set<NodeID> = []
    var messages: Set<MessageName> = []
    func follow(_ event: TraceEvent, _ end: TraceView.Kind) {
      if let node = event.node { nodes.insert(node) }
      if event.kind == end, let message = event.message { messages.insert(message.original) }
    }
    func isReached(_ event: TraceEvent, by end: TraceView.Kind) -> Bool {
      if let node = event.node, nodes.contains(node) { return true }
      return event.kind == end && event.message.map { messages.contains($0.original) } ?? false
    }
    follow(events[place], .receive)
    for event in events[..<place].reversed() where isReached(event, by: .send) {
      cones.past.insert(event.index)
      follow(event, .receive)
    }
    nodes = []
    messages = []
    follow(events[place], .send)
    for event in events[(place + 1)...] where isReached(event, by: .receive) {
      cones.future.insert(event.index)
      follow(event, .send)
    }
    return cones
  }

  /// The causal order of two events, which are given by their indexes.
  package func order(_ first: Int, _ second: Int) -> CausalOrder {
    let cones = cones(of: first)
    if cones.future.contains(second) { return .before }
    return cones.past.contains(second) ? .after : .concurrent
  }

  /// The messages of a causal chain from the event `first` to the event `second`, in order. It is empty if
  /// both are events of one node, and nil if there is no chain.
  package func chain(from first: Int, to second: Int) -> [MessageName]? {
    guard let start = events.first(where: { $0.index == first })?.node,
      let place = events.firstIndex(where: { $0.index == first })
    else { return nil }
    // For each node, and for each sent message, the chain of messages by which it first depends on the event.
    var known: [NodeID: [MessageName]] = [start: []]
    var carried: [MessageName: [MessageName]] = [:]
    for event in events[place...] {
      guard let node = event.node else { continue }
      if event.kind == .receive, let message = event.message, known[node] == nil,
        let way = carried[message.original]
      {
        known[node] = way + [message]
      }
      if event.kind == .send, let message = event.message, let way = known[node] {
        carried[message.original] = way
      }
      if event.index == second { return known[node] }
    }
    return nil
  }
}

/// The logical clock beside the events of the space-time diagram.
package enum Stamps: String, CaseIterable, Hashable, Sendable { case none, lamport, vector }
