import Engine

/// Explains a violation by narrowing it down to a small set of operations that has no valid order.
///
/// Operations are relaxed one by one, for as long as the history remains non-linearizable. Relaxing removes a
/// read-only operation, and lets any other take effect at any time or not at all. The ones that can't be
/// relaxed explain the violation. An operation is blamed only if relaxing it was shown to permit a valid
/// order.
struct Reason {
  private let part: Part

  /// The original search's cache, which later searches reuse and extend.
  private var steps: Steps

  /// The operation whose response rules out every order, as an index into `subhistory.actions`.
  let stuck: Int

  /// The other operations shown to contribute to the violation, in invocation order.
  private(set) var others: [Int] = []

  /// Whether `culprits` is complete. It isn't if the searches hit their bounds.
  private(set) var isMinimal = false

  /// Whether the violation depends on when the stuck operation was invoked.
  private(set) var beginningMatters = true

  /// How an operation is treated in the next search.
  private enum Role {
    /// It keeps its original timing.
    case kept

    /// It may take effect at any time or not at all.
    case free

    case removed
  }

  /// The role of each element of `subhistory.actions`.
  private var roles: [Role]

  /// The position at which the stuck operation returned.
  private let end: Int

  /// The bounds for each individual search.
  private var bounds: Bounds

  /// The number of steps remaining across all searches.
  private var budget: Int

  /// - Parameter searchSteps: The number of steps that the original search took.
  init(_ subhistory: Part, _ transitions: Steps, stuck: Int, after searchSteps: Int, within bounds: Bounds) {
    self.part = subhistory
    self.steps = transitions
    self.stuck = stuck
    self.bounds = bounds
    self.bounds.steps = 4 * searchSteps + 10_000
    budget = 20 * self.bounds.steps
    let stuckPosition = subhistory.items[stuck].returned ?? .max
    self.end = stuckPosition
    // Operations invoked after that point can't have contributed.
    roles = subhistory.items.map { $0.invoked <= stuckPosition ? .kept : .removed }
    minimize()
  }

  private var canSearch: Bool { budget > 0 && !bounds.isTimeOver() }

  /// Relaxes operations in chunks of decreasing size. It starts with the oldest, because recent operations
  /// make a more intuitive explanation.
  private mutating func minimize() {
    var candidates = roles.indices.filter { roles[$0] == .kept && $0 != stuck }
    var chunkSize = max(1, candidates.count / 4)
    while true {
      for start in stride(from: 0, to: candidates.count, by: chunkSize) {
        guard canSearch else { break }
        let chunk = candidates[start..<min(candidates.count, start + chunkSize)]
        for call in chunk { roles[call] = part.model.isReadOnly(part.items[call].action) ? .removed : .free }
        let result = search()
        if case .noOrder = result { continue }
        for call in chunk { roles[call] = .kept }
        if case .order = result, chunkSize == 1 { others += chunk }
      }
      candidates.removeAll { roles[$0] != .kept }
      if chunkSize == 1 { break }
      chunkSize = max(1, chunkSize / 4)
    }
    isMinimal = others.count == candidates.count
    if canSearch, case .noOrder = search(stuckBeginsFirst: true) {
      beginningMatters = false
    }
  }

  /// Searches for an order of the operations in their current roles.
  private mutating func search(stuckBeginsFirst: Bool = false) -> Search.Result {
    var actions: [Item] = []
    for (call, role) in roles.enumerated() where role != .removed {
      var action = part.items[call]
      // An operation that returned after the stuck one is equivalent to one that never returned.
      if action.returned ?? .max > end { action.returned = nil }
      if role == .free {
        action.invoked = -1
        action.returned = nil
      }
      if stuckBeginsFirst, call == stuck { action.invoked = -1 }
      actions.append(action)
    }
    var search = Search(actions)
    let result = search.run(on: &steps, within: bounds)
    budget -= search.steps + actions.count
    // Further relaxation only widens the search, so give up after a few searches hit their bounds.
    if case .unknown = result { budget -= 4 * bounds.steps }
    return result
  }

  // MARK: - Explanation

  /// Returns a sentence such as `read x -> 1 by c2 started after write x 2 by c1 was acknowledged; no order
  /// of the operations lets it see 1`.
  ///
  /// It mentions at most two of the operations that completed before the stuck one was invoked.
  ///
  /// - Parameter lastState: The state after the longest valid order, which is shown if minimization didn't
  ///   finish.
  func sentence(_ history: History, lastState: String?) -> String {
    let calls = part.calls
    let call = history.calls[calls[stuck]]
    let name = history.words(of: calls[stuck])
    let conclusion = "no order of the operations lets it \(call.aim)"
    guard isMinimal else {
      let state = lastState.map { "; after the longest valid order, the state is \(Value.shortened($0))" }
      return "\(name): \(conclusion)\(state ?? "")"
    }
    func precedes(_ a: Int, _ b: Int) -> Bool { history.calls[calls[a]].precedes(history.calls[calls[b]]) }
    let predecessors = others.filter { precedes($0, stuck) }
    let latestPredecessors = predecessors.filter { earlier in
      !predecessors.contains { precedes(earlier, $0) }
    }
    if !latestPredecessors.isEmpty {
      let clauses = latestPredecessors.suffix(2).map {
        history.words(of: calls[$0]) + " " + history.calls[calls[$0]].ended
      }
      return "\(name) started after \(clauses.joined(separator: " and ")); \(conclusion)"
    }
    if let concurrentCall = others.last {
      return "\(name) ended while \(history.words(of: calls[concurrentCall])) was open; \(conclusion)"
    }
    return beginningMatters
      ? "\(name): \(conclusion) at the time it was invoked"
      : "\(name): no operation invoked before it returned lets it \(call.aim)"
  }
}

extension Call {
  /// A verb phrase for what the operation claims to have done, such as `see 1`.
  fileprivate var aim: String {
    let value = output.inHistory
    switch function {
    case "read", "get": return "see \(value)"
    case "contains": return "answer \(value)"
    case "dequeue": return output == .none ? "find it empty" : "take \(value)"
    case "cas": return outcome == .fail ? "fail" : "succeed"
    case "acquire": return output == .none ? "get the lock" : "get the lock with \(value)"
    case "release": return "release the lock"
    default: return "take effect"
    }
  }

  /// A verb phrase for the operation's completion: a write `was acknowledged`, and a read `had returned`.
  fileprivate var ended: String {
    switch function {
    case "read", "get", "contains", "dequeue": "had returned"
    default: outcome == .fail ? "had returned" : "was acknowledged"
    }
  }
}
