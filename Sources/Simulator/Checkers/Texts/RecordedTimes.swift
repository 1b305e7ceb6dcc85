/// Compares the times in a history file with the order of its lines, which is what the checkers go by.
extension History {
  /// An invocation or a response that has a position.
  private struct TimedEvent {
    let call: Int
    let isResponse: Bool
    let position: Int
    var time: Int64?
  }

  /// The history with its events in order of their times, or nil if they already are. `witness` is the index
  /// in `calls` of an operation whose time is earlier than the one before it.
  package var sortedByTime: (history: History, witness: Int)? {
    var events: [TimedEvent] = []
    for (index, call) in calls.enumerated() {
      events.append(
        TimedEvent(call: index, isResponse: false, position: call.invoked, time: call.invokedTime))
      guard let returned = call.returned else { continue }
      events.append(TimedEvent(call: index, isResponse: true, position: returned, time: call.returnedTime))
    }
    events.sort { $0.position < $1.position }
    var witness: Int?
    var previousTime = Int64.min
    for index in events.indices {
      // An event without a time stays right after the one before it.
      let time = events[index].time ?? previousTime
      if time < previousTime { witness = witness ?? events[index].call }
      events[index].time = time
      previousTime = time
    }
    guard let witness else { return nil }
    var history = self
    events.sort { ($0.time ?? .min, $0.position) < ($1.time ?? .min, $1.position) }
    for (position, event) in events.enumerated() {
      if event.isResponse {
        history.calls[event.call].returned = position
      } else {
        history.calls[event.call].invoked = position
      }
    }
    history.calls.sort { $0.invoked < $1.invoked }
    return (history, witness)
  }

  /// Whether every operation ends after it begins, and before its process starts another.
  package var isWellFormed: Bool {
    var busyUntil = [Int](repeating: -1, count: processes.count)
    return calls.allSatisfy { call in
      guard let returned = call.returned else { return true }
      defer { busyUntil[call.process] = returned }
      return busyUntil[call.process] < call.invoked && call.invoked < returned
    }
  }
}
