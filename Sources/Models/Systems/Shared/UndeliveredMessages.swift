import Engine

extension Simulation {
  /// The messages between nodes that are in flight, or queued at a frozen or busy node. Nil if some of the
  /// queued ones were sent too long ago to search for in every frame.
  var undeliveredMessages: [N.Message]? {
    let inFlight = inFlightMessages
    let count = replicas.reduce(0) { $0 + arrivalTimes(queuedAt: $1.id).count }
    let messages = inFlight.compactMap(S.message)
    guard count > 0 else { return messages }
    var accountedFor = Set(inFlight.map(\.name))
    var queued: [Int] = []
    for index in (0..<traceCount).suffix(4_000).reversed() {
      let event = traceEvent(index)
      guard let name = event.message, accountedFor.insert(name).inserted else { continue }
      if event.kind == .send, !roster.isClient(name.to) { queued.append(index) }
      if queued.count == count { return messages + queued.compactMap { content(ofRecord: $0)?.message } }
    }
    return nil
  }
}
