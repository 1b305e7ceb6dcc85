/// The name of an event: its node, and its number among the events of this node. `n2 5` is the fifth event of
/// n2, and n2's own entry in the vector stamp of this event is 5.
package struct EventName: Hashable, Sendable {
  package let node: String
  /// The number of the event, counted from 1.
  package let number: Int
  package init(_ node: String, _ number: Int) {
    self.node = node
    self.number = number
  }

  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    reader.offer(.endpoint)
    node = try reader.name("a node or client").text
    number = try reader.integer("the number of one of its events", in: 1...1_000_000_000)
  }
  package var text: String { "\(node) \(number)" }
}

/// What somebody claims about the causal order of two events: `n1 3 n2 5 before`.
package struct EventLabel: Hashable, Sendable {
  package let first: EventName
  package let second: EventName
  package let order: CausalOrder
  package init(_ first: EventName, _ second: EventName, _ order: CausalOrder) {
    self.first = first
    self.second = second
    self.order = order
  }

  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    first = try EventName(&reader)
    second = try EventName(&reader)
    order = try reader.choice(of: CausalOrder.self)
  }
  package var text: String { "\(first.text) \(second.text) \(order.rawValue)" }

  /// The true causal order. It is nil while one event has not happened, and if both are the same one.
  package func truth(in world: any World) -> CausalOrder? {
    guard first != second, let a = world.event(first), let b = world.event(second) else { return nil }
    return Causality(world, from: a.index, to: b.index).order(a.index, b.index)
  }
}

extension CausalOrder {
  package static let words = allCases.map(\.rawValue)
}

extension World {
  /// The event with this name; nil while it has not happened.
  ///
  /// - Complexity: O(length of the trace up to the event).
  package func event(_ name: EventName) -> TraceEvent? {
    guard let node = roster.id(named: name.node) else { return nil }
    var number = 0
    for index in 0..<traceCount {
      let event = traceEvent(index)
      guard event.isCounted, event.node == node else { continue }
      number += 1
      if number == name.number { return event }
    }
    return nil
  }

  /// The name of an event; nil if logical clocks do not count it.
  ///
  /// - Complexity: O(length of the trace up to the event).
  package func name(of event: TraceEvent) -> EventName? {
    guard event.isCounted, let node = event.node else { return nil }
    let number = (0...event.index).count { index in
      let other = traceEvent(index)
      return other.isCounted && other.node == node
    }
    return EventName(roster.name(node), number)
  }
}
