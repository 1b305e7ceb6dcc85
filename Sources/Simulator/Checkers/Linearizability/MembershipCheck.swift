import Engine

/// Finds the violations of a log that need no search: a read that's missing an acknowledged element,
/// or that contains an element nobody added. Finding none doesn't prove linearizability.
struct MembershipCheck {
  private let history: History

  /// The acknowledged additions, in response order.
  private let additions: [Int]

  /// The successful reads, in response order.
  private let reads: [Int]

  /// The elements that some client tried to add, whether or not the addition was acknowledged.
  private var attemptedElements: Set<Value> = []

  /// - Parameter calls: The operations on one key that didn't fail, as indices into `History.calls`.
  init(_ calls: [Int], of history: History) {
    self.history = history
    let addFunctions = ["append", "write"]
    for call in calls.map({ history.calls[$0] }) {
      if addFunctions.contains(call.function) { attemptedElements.insert(call.input) }
    }
    let acknowledgedCalls = calls.filter { history.calls[$0].outcome == .ok }
      .sorted { history.calls[$0].returned ?? .max < history.calls[$1].returned ?? .max }
    additions = acknowledgedCalls.filter { addFunctions.contains(history.calls[$0].function) }
    reads = acknowledgedCalls.filter { history.calls[$0].function == "read" }
  }

  /// The violation in the earliest offending read, or nil if there is none.
  var violation: DirectViolation? {
    for index in reads {
      let read = history.calls[index]
      let elements: [Value] = if case .list(let values) = read.output { values } else { [] }
      if let element = elements.first(where: { !attemptedElements.contains($0) }) {
        return .unexpectedElement(element, read: index)
      }
      let observedElements = Set(elements)
      for write in additions {
        guard history.calls[write].precedes(read) else { break }
        let element = history.calls[write].input
        if !observedElements.contains(element) { return .missingElement(element, read: index, write: write) }
      }
    }
    return nil
  }
}
