import Engine

/// Finds the violations of a set or a log that need no search: a read that lacks an acknowledged element, or
/// that has one nobody added. Finding none doesn't prove that the history is linearizable.
struct Membership {
  private let history: History
  /// The acknowledged additions and reads, in the order in which they returned.
  private let additions: [Int]
  private let reads: [Int]
  /// The elements that may have been added.
  private var attempted: Set<Value> = []
  /// For each element that may have been removed: the position at which its first removal began.
  private var removals: [Value: Int] = [:]

  /// - Parameter calls: the operations on one key that didn't fail, as indices of `History.calls`.
  init(_ calls: [Int], of history: History) {
    self.history = history
    let adding = ["add", "append", "write"]
    for call in calls.map({ history.calls[$0] }) {
      if adding.contains(call.function) { attempted.insert(call.input) }
      if call.function == "remove", removals[call.input] == nil { removals[call.input] = call.invoked }
    }
    let acknowledged = calls.filter { history.calls[$0].outcome == .ok }
      .sorted { history.calls[$0].returned ?? .max < history.calls[$1].returned ?? .max }
    additions = acknowledged.filter { adding.contains(history.calls[$0].function) }
    reads = acknowledged.filter { history.calls[$0].function == "read" }
  }

  /// The violation of the first read that has one.
  var violation: RegisterViolation? {
    for index in reads {
      let read = history.calls[index]
      let elements = read.output.elements
      if let stranger = elements.first(where: { !attempted.contains($0) }) {
        return .unexpected(stranger, read: index)
      }
      let seen = Set(elements)
      for write in additions {
        guard history.calls[write].precedes(read) else { break }
        let element = history.calls[write].input
        let mayBeRemoved = removals[element].map { $0 <= read.returned ?? .max } ?? false
        if !seen.contains(element), !mayBeRemoved { return .missing(element, read: index, write: write) }
      }
    }
    return nil
  }
}
