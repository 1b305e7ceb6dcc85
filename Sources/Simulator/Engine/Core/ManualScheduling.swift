extension ParameterSchema {
  /// Returns the built-in `scheduling` parameter, which every system has in addition to its own.
  package static func scheduling(isManual: Bool) -> ParameterSchema {
    ParameterSchema(
      name: "scheduling", type: .symbol(["automatic", "manual"]),
      summary: "Who delivers messages: the network, automatically, or you, one by one.",
      rangeText: "automatic, manual", value: .text(isManual ? "manual" : "automatic"))
  }
}

/// Manual scheduling, in which each message waits at its destination until a command delivers it. Timers
/// still fire as usual. `set scheduling manual` turns it on, and `set scheduling automatic` turns it off.
extension Core {
  var schedulingParameter: ParameterSchema { .scheduling(isManual: isManual) }

  /// Returns whether a value of the `scheduling` parameter means manual, or nil if the value is invalid.
  func isManual(whenSetTo value: Value) -> Bool? {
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
    let waitingSlots = inFlight.indices.filter { inFlight[$0].state == .awaitingDelivery }
      .sorted { inFlight[$0].sequence < inFlight[$1].sequence }
    for slot in waitingSlots { deliverNow(slot) }
  }

  /// Parks a message at its destination until a command delivers it.
  mutating func parkAtDestination(_ slot: Int) {
    inFlight[slot].state = .awaitingDelivery
    inFlight[slot].sequence = nextSequence()
    inFlight[slot].due = 0
  }

  /// Returns the number of manual deliveries since the message at this index in `Trace.messages` was sent.
  func manualDeliveryCount(since message: UInt32) -> Int {
    guard let lastBeforeSend = manualDeliveries.lastIndex(where: { $0 <= message }) else {
      return manualDeliveries.count
    }
    return manualDeliveries.count - lastBeforeSend - 1
  }

  /// Schedules a message to arrive immediately, regardless of its remaining delay.
  mutating func deliverNow(_ slot: Int) {
    inFlight[slot].state = .inTransit
    inFlight[slot].isClearedForDelivery = true
    inFlight[slot].due = now.microseconds
    inFlight[slot].sequence = schedule(.arrive, index: slot, at: now.microseconds)
  }
}
