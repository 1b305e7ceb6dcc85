import Engine

/// Explains a violation by narrowing it down to a small set of operations that has no valid order. It starts
/// from the stuck operation, the one whose response the original search couldn't get past.
///
/// Operations are relaxed as long as the history remains non-linearizable. To relax an operation is to remove
/// it if it's read-only, and otherwise to let it take effect at any time or not at all. The ones that can't
/// be relaxed explain the violation. An operation is blamed only if relaxing it was shown to permit a valid
/// order.
struct ViolationExplainer {
  private let subhistory: Subhistory

  /// The original search's cache, which later searches reuse and extend.
  private var transitions: TransitionCache

  /// The operation whose response rules out every order, as an index into `subhistory.actions`.
  let stuckCall: Int

  /// The other operations shown to contribute to the violation, in invocation order.
  private(set) var culprits: [Int] = []

  /// Whether minimization finished, so that `culprits` is complete. False if the searches hit their bounds.
  private(set) var isMinimal = false

  /// Whether the violation depends on when the stuck operation was invoked.
  private(set) var dependsOnInvocationTime = true

  /// How an operation is treated in the next search.
  private enum Role {
    /// It keeps its original timing.
    case constrained

    /// It may take effect at any time or not at all.
    case unconstrained

    case removed
  }

  /// The role of each element of `subhistory.actions`.
  private var roles: [Role]

  /// The position at which the stuck operation returned.
  private let stuckPosition: Int

  /// The bounds for each individual search.
  private var bounds: Bounds

  /// The number of steps remaining across all searches.
  private var remainingSteps: Int

  /// - Parameter searchSteps: The number of steps that the original search took.
  init(
    _ subhistory: Subhistory, _ transitions: TransitionCache, stuckCall: Int, searchSteps: Int,
    within bounds: Bounds
  ) {
    self.subhistory = subhistory
    self.transitions = transitions
    self.stuckCall = stuckCall
    self.bounds = bounds
    self.bounds.steps = 4 * searchSteps + 10_000
    remainingSteps = 20 * self.bounds.steps
    let stuckPosition = subhistory.actions[stuckCall].returned ?? .max
    self.stuckPosition = stuckPosition
    // Operations invoked after the stuck one returned can't have contributed.
    roles = subhistory.actions.map { $0.invoked <= stuckPosition ? .constrained : .removed }
    minimize()
  }

  private var canSearch: Bool { remainingSteps > 0 && !bounds.hasTimedOut() }

  /// Relaxes operations in chunks of decreasing size. It starts with the oldest, because recent operations
  /// make a more intuitive explanation.
  private mutating func minimize() {
    var candidates = roles.indices.filter { roles[$0] == .constrained && $0 != stuckCall }
    var chunkSize = max(1, candidates.count / 4)
    while true {
      for start in stride(from: 0, to: candidates.count, by: chunkSize) {
        guard canSearch else { break }
        let chunk = candidates[start..<min(candidates.count, start + chunkSize)]
        for call in chunk {
          roles[call] =
            subhistory.model.isReadOnly(subhistory.actions[call].actionNumber) ? .removed : .unconstrained
        }
        let result = search()
        if case .notLinearizable = result { continue }
        for call in chunk { roles[call] = .constrained }
        if case .linearizable = result, chunkSize == 1 { culprits += chunk }
      }
      candidates.removeAll { roles[$0] != .constrained }
      if chunkSize == 1 { break }
      chunkSize = max(1, chunkSize / 4)
    }
    isMinimal = culprits.count == candidates.count
    if canSearch, case .notLinearizable = search(invokingStuckCallFirst: true) {
      dependsOnInvocationTime = false
    }
  }

  /// Searches for an order of the operations in their current roles.
  private mutating func search(invokingStuckCallFirst: Bool = false) -> LinearizationSearch.Result {
    var actions: [TimedOperation] = []
    for (call, role) in roles.enumerated() where role != .removed {
      var action = subhistory.actions[call]
      // An operation that returned after the stuck one is equivalent to one that never returned.
      if action.returned ?? .max > stuckPosition { action.returned = nil }
      if role == .unconstrained {
        action.invoked = -1
        action.returned = nil
      }
      if invokingStuckCallFirst, call == stuckCall { action.invoked = -1 }
      actions.append(action)
    }
    var search = LinearizationSearch(actions)
    let result = search.run(on: &transitions, within: bounds)
    remainingSteps -= search.steps + actions.count
    // Relaxing more operations only makes later searches harder. Charge extra for a search that hits its
    // bounds, so that we give up after a few of them.
    if case .unknown = result { remainingSteps -= 4 * bounds.steps }
    return result
  }

  // MARK: - Explanation

  /// Returns a sentence such as `read x -> 1 by c2 started after write x 2 by c1 was acknowledged; no order
  /// of the operations lets it see 1`.
  ///
  /// It mentions at most two of the operations that completed before the stuck one was invoked.
  func explanation(in history: History) -> String {
    let calls = subhistory.calls
    let call = history.calls[calls[stuckCall]]
    let summary = history.summary(of: calls[stuckCall])
    let conclusion = "no order of the operations lets it \(call.effectPhrase)"
    guard isMinimal else { return "\(summary): \(conclusion)" }
    func precedes(_ a: Int, _ b: Int) -> Bool { history.calls[calls[a]].precedes(history.calls[calls[b]]) }
    let predecessors = culprits.filter { precedes($0, stuckCall) }
    let latestPredecessors = predecessors.filter { earlier in
      !predecessors.contains { precedes(earlier, $0) }
    }
    if !latestPredecessors.isEmpty {
      let clauses = latestPredecessors.suffix(2).map {
        history.summary(of: calls[$0]) + " " + history.calls[calls[$0]].completionPhrase
      }
      return "\(summary) started after \(clauses.joined(separator: " and ")); \(conclusion)"
    }
    if let concurrentCall = culprits.last {
      return "\(summary) ended while \(history.summary(of: calls[concurrentCall])) was open; \(conclusion)"
    }
    return dependsOnInvocationTime
      ? "\(summary): \(conclusion) at the time it was invoked"
      : "\(summary): no operation invoked before it returned lets it \(call.effectPhrase)"
  }
}

extension Call {
  /// A verb phrase for what the operation claims to have done, such as `see 1`.
  fileprivate var effectPhrase: String {
    switch function {
    case "read", "get": return "see \(output.reportText)"
    case "cas": return outcome == .fail ? "fail" : "succeed"
    default: return "take effect"
    }
  }

  /// A verb phrase for the operation's completion: `was acknowledged` for an update, and `had returned` for a
  /// query or a failed operation.
  fileprivate var completionPhrase: String {
    switch function {
    case "read", "get": "had returned"
    default: outcome == .fail ? "had returned" : "was acknowledged"
    }
  }
}
