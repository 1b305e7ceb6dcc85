import Engine
import Figures

/// The messages in one stretch of a trace, and which of them led to which.
///
/// A handler runs to completion, so every record belongs to the last message, timer or command before it.
/// That's much narrower than happened-before, in which every heartbeat precedes everything.
package struct MessageLog {
  package let records: Range<Int>

  /// In the order in which they were sent, except that a duplicate comes where it first turns up.
  package let transits: [Transit]

  /// The same, with those that ended after these records, or are queued at their receivers.
  let transitsIncludingUnended: [Transit]

  private let events: [TraceEvent]
  /// For each record, the index of the one that started its handler.
  private var handlers: [Int] = []
  /// For each record, the index of the timer or command that its chain of messages started from.
  private var origins: [Int] = []
  /// Each message's place in `transits`, by the index of the record that ended it.
  private var transitsByEnding: [Int: Int] = [:]

  package init(_ world: any WorldView, records requested: Range<Int>) {
    records = requested.clamped(to: 0..<world.traceCount)
    events = records.map(world.traceEvent)
    // A message that has neither ended nor is in flight is queued at its receiver, but that only follows if
    // nothing came after these records.
    let isComplete = records.upperBound == world.traceCount
    transitsIncludingUnended = world.transits(among: events).filter { $0.send != nil }
    transits = transitsIncludingUnended.filter { isComplete || $0.ending != nil || $0.inFlight != nil }
    for (place, transit) in transits.enumerated() {
      if let ending = transit.ending { transitsByEnding[ending.index] = place }
    }
    var current: TraceEvent?
    for event in events {
      let handler = current.flatMap { Self.isPart(event, ofHandler: $0) ? $0 : nil } ?? event
      current = handler
      handlers.append(handler.index)
      origins.append(trigger(of: event.index).map { origin(of: $0.sendIndex) } ?? handler.index)
    }
  }

  private static func isPart(_ event: TraceEvent, ofHandler handler: TraceEvent) -> Bool {
    switch event.kind {
    case .command, .receive, .timer, .boot: false
    case .serve: handler.kind == .command && handler.index + 1 == event.index
    case .lost: true
    default: handler.time == event.time && (handler.kind == .command || handler.node == event.node)
    }
  }

  /// Returns the event that a record is a reaction to, which is the record itself if it isn't one.
  package func handler(of record: Int) -> TraceEvent {
    events[handlers[record - records.lowerBound] - records.lowerBound]
  }

  /// Returns the index of the timer or command that led to a record, by way of any number of messages.
  package func origin(of record: Int) -> Int { origins[record - records.lowerBound] }

  /// Returns the message that a record is a reaction to, if any.
  private func trigger(of record: Int) -> Transit? {
    let handler = handler(of: record)
    return handler.kind == .receive ? transitsByEnding[handler.index].map { transits[$0] } : nil
  }

  /// Returns the messages that led to a record, one after another, nearest first.
  package func chain(to record: Int) -> some Sequence<Transit> {
    sequence(state: record) { record in
      guard let transit = trigger(of: record) else { return nil }
      record = transit.sendIndex
      return transit
    }
  }
}
