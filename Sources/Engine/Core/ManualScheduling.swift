extension ParameterSchema {
  /// Returns the built-in `scheduling` parameter, which every system has in addition to its own.
  package static func scheduling(isManual: Bool) -> ParameterSchema {
    ParameterSchema(
      name: "scheduling", type: .symbol(["automatic", "manual"]),
      sentence: "Who delivers messages: the network, automatically, or you, one by one.",
      range: "automatic, manual", value: .text(isManual ? "manual" : "automatic"))
  }
}

/// Manual scheduling, in which each message waits at its destination until a command delivers it. Timers
/// still fire as usual. `set scheduling manual` turns it on, and `set scheduling automatic` turns it off.
extension Core {
  var scheduling: ParameterSchema { .scheduling(isManual: isManual) }

  /// Returns whether a value of the `scheduling` parameter means manual, or nil if the value is invalid.
  func isManual(after value: Value) -> Bool? {
    switch value {
    case .text("manual"): true
    case .text("automatic"): false
    default: nil
    }
  }

  mutating func setManual(_ isManual: Bool) {
    self.isManual = isManual
    guard !isManual else { return }
    // Deliver the waiting messages now, in the order they arrived.
    let waitingSlots = flights.indices.filter { flights[$0].state == .ready }
      .sorted { flights[$0].order < flights[$1].order }
    for slot in waitingSlots { handOver(slot) }
  }

  /// Parks a message at its destination until a command delivers it.
  mutating func stayAtEnd(_ slot: Int) {
    flights[slot].state = .ready
    flights[slot].order = nextOrder()
    flights[slot].due = 0
  }

  /// Returns the number of manual deliveries since the message at this index in `Trace.messages` was sent.
  func deliveries(since message: UInt32) -> Int {
    guard let lastBeforeSend = deliveries.lastIndex(where: { $0 <= message }) else { return deliveries.count }
    return deliveries.count - lastBeforeSend - 1
  }

  /// Schedules a message to arrive immediately, regardless of its remaining delay.
  mutating func handOver(_ slot: Int) {
    flights[slot].state = .flying
    flights[slot].isHandedOver = true
    flights[slot].due = now.microseconds
    flights[slot].order = schedule(.arrive, index: slot, at: now.microseconds)
  }
}
