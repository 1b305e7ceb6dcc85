import Engine

/// A message's trip across the network, in true time.
public struct Transit: Sendable {
  public enum Outcome: Sendable { case inFlight, received, lost }

  public let name: MessageName
  public let start: Instant

  /// The send, or nil if it's older than the events that were read. A duplicate shares its original's.
  public let send: TraceEvent?

  /// The receive or the loss, or nil if neither is among the events that were read.
  public fileprivate(set) var ending: TraceEvent?

  /// The message, if it's still in the network. One that's queued at a busy receiver isn't.
  public fileprivate(set) var inFlight: MessageSnapshot?

  /// When the message was received or lost, or when it's due. Nil while it's held up.
  public var end: Instant? { ending?.time ?? inFlight?.due }

  /// The trace index of the send, or 0 if it wasn't read.
  public var sendIndex: Int { send?.index ?? 0 }

  /// The trace index of the receive or the loss, or `Int.max` if there hasn't been one.
  public var endIndex: Int { ending?.index ?? .max }

  public var outcome: Outcome {
    guard let ending else { return .inFlight }
    return ending.kind == .lost ? .lost : .received
  }
}

extension Transit {
  /// Stands for a lost message whose send wasn't read. Fails if the event isn't about a message.
  init?(loss: TraceEvent) {
    guard let name = loss.message else { return nil }
    self.init(name: name, start: loss.time, send: nil, ending: loss)
  }
}

extension WorldView {
  /// Pairs each send among some events with its receive or loss, and adds any other messages in flight.
  ///
  /// - Parameter events: Part of the trace, oldest first.
  public func transits(among events: [TraceEvent]) -> [Transit] {
    var transits: [Transit] = []
    var indices: [MessageName: Int] = [:]
    func add(_ name: MessageName, at start: Instant, send: TraceEvent?) -> Int {
      indices[name] = transits.count
      transits.append(Transit(name: name, start: start, send: send))
      return transits.count - 1
    }
    // A duplicate has no send of its own, so it's added when it first turns up.
    func index(of name: MessageName) -> Int? {
      if let index = indices[name] { return index }
      guard let original = indices[name.original].map({ transits[$0] }) else { return nil }
      return add(name, at: original.start, send: original.send)
    }
    for event in events {
      guard let name = event.message else { continue }
      if event.kind == .send {
        _ = add(name, at: event.time, send: event)
      } else if let index = index(of: name) {
        transits[index].ending = event
      }
    }
    for message in inFlightMessages {
      let index = index(of: message.name) ?? add(message.name, at: message.sentAt, send: nil)
      transits[index].inFlight = message
    }
    return transits
  }

  /// Returns the messages sent since `start`, oldest first and without duplicates. Searches only the last
  /// `maxRecords` records.
  public func transits(since start: Instant = .zero, inLast maxRecords: Int) -> [Transit] {
    let events = (firstTraceIndex(atOrAfter: start)..<traceCount).suffix(maxRecords).map(traceEvent)
    return transits(among: events).filter { $0.send != nil && $0.name.copy == nil }
  }
}

extension Simulation {
  /// Returns what a message carries, or nil if its send wasn't read.
  public func content(of transit: Transit) -> TypedContent<N>? {
    transit.send.flatMap { content(ofRecord: $0.index) }
  }
}
