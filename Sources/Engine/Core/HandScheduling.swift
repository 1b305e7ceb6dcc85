/// Scheduling by hand: each message waits at its receiver's end until a command delivers it. Timers go off as
/// usual. `set scheduling manual` switches this on in every system, and `set scheduling automatic` ends it.
extension ParameterSchema {
  /// The parameter `scheduling`, which every system has in addition to its own.
  package static func scheduling(isManual: Bool) -> ParameterSchema {
    ParameterSchema(
      name: "scheduling", type: .symbol(["automatic", "manual"]),
      sentence: "Who delivers messages: the network, automatically, or you, one by one.",
      range: "automatic, manual", value: .text(isManual ? "manual" : "automatic"))
  }
}

extension Core {
  var scheduling: ParameterSchema { .scheduling(isManual: isManual) }

  /// Whether scheduling is by hand after the parameter is set to a value; nil if the value is not allowed.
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
    // The waiting messages are delivered now, in the order in which they came.
    let waiting = flights.indices.filter { flights[$0].state == .ready }
      .sorted { flights[$0].order < flights[$1].order }
    for index in waiting { handOver(index) }
  }

  /// Makes a message wait at its receiver's end.
  mutating func stayAtEnd(_ index: Int) {
    flights[index].state = .ready
    flights[index].order = nextOrder()
    flights[index].due = 0
  }

  /// How many messages were delivered by commands since the message with this index was sent.
  func deliveries(since message: UInt32) -> Int {
    deliveries.count - (deliveries.lastIndex { $0 <= message } ?? -1) - 1
  }

  /// Delivers a message now, wherever it is on its way.
  mutating func handOver(_ index: Int) {
    flights[index].state = .flying
    flights[index].isHandedOver = true
    flights[index].due = now.microseconds
    flights[index].order = schedule(.arrive, index: index, at: now.microseconds)
  }
}
