import Engine

/// A breadth-first search of every schedule within a problem's bounds, which finds the shortest run that
/// violates a guarantee.
package struct Search {
  package enum Outcome {
    /// No run within the bounds violates a guarantee. If `isExhausted`, more steps would reach no new state.
    case holds(isExhausted: Bool)
    case violated(Counterexample)
    /// No run violates a guarantee, but the bounds don't even leave room for the system's normal work.
    case tooShort(Shortfall)
    /// The search ended early, so it says nothing about runs with more than `depth` steps.
    case outOfMemory, interrupted
  }

  /// What no run within the bounds got far enough to do.
  package enum Shortfall: Equatable {
    case unfinishedRequests
    /// There are no requests to go by, and no message ever arrived at this node.
    case unreachedNode(name: String)
  }

  /// The largest supported limit on memory.
  package static let maxMegabytes = StateSet.maxBytes >> 20

  private let space: StateSpace
  private var states = StateSet()
  /// Whether any one run has finished all of the requests.
  private var hasFinishedRequests = false
  /// For each node, whether it has received a message in any run.
  private var isReached: [Bool]
  /// Every run with up to this many steps has been checked.
  package private(set) var depth = 0

  package init(_ problem: SearchProblem) {
    space = StateSpace(problem)
    isReached = Array(repeating: false, count: problem.roster.count)
  }

  /// The number of distinct states so far.
  package var stateCount: Int { states.count }

  /// Runs the search. Call it only once.
  ///
  /// - Parameter shouldContinue: Called every thousand states or so, with `stateCount` and `depth`.
  package mutating func run(
    megabytes: Int = 1_024, while shouldContinue: (_ stateCount: Int, _ depth: Int) -> Bool = { _, _ in true }
  ) -> Outcome {
    var next = space.initialState
    states.insert(next[...])
    if let guarantee = space.violation(in: next) {
      return .violated(Counterexample(guarantee, [], in: space))
    }
    var address = 0
    var nextCheck = 0
    while depth < space.problem.steps {
      let levelEnd = states.endAddress
      while address < levelEnd {
        if states.count >= nextCheck {
          nextCheck = states.count + 1_000
          if states.bytes + space.bytes > min(megabytes, Self.maxMegabytes) << 20 { return .outOfMemory }
          if !shouldContinue(states.count, depth) { return .interrupted }
        }
        let (state, _, nextAddress) = states.member(at: address)
        for action in space.actions(in: state) {
          if case .message = action.input { isReached[action.node] = true }
          // Copying into the same buffer saves an allocation for each step.
          next.replaceSubrange(next.indices, with: state)
          guard space.apply(action, to: &next), states.insert(next[...], parent: address) else { continue }
          if space.hasFinishedRequests(in: next) { hasFinishedRequests = true }
          guard let guarantee = space.violation(in: next) else { continue }
          return .violated(Counterexample(guarantee, path(to: address) + [action], in: space))
        }
        address = nextAddress
      }
      if states.endAddress == levelEnd { return outcomeWithoutViolation(isExhausted: true) }
      depth += 1
    }
    return outcomeWithoutViolation(isExhausted: false)
  }

  private func outcomeWithoutViolation(isExhausted: Bool) -> Outcome {
    if space.problem.requests.isEmpty, let node = isReached.firstIndex(of: false) {
      return .tooShort(.unreachedNode(name: space.problem.roster.nodes[node]))
    }
    // Some requests can never succeed, such as an overdraft, and then more steps wouldn't help.
    return hasFinishedRequests || isExhausted
      ? .holds(isExhausted: isExhausted) : .tooShort(.unfinishedRequests)
  }

  /// Returns the steps that lead to a state. Only its parent is stored, so this looks for each step again.
  private func path(to address: Int) -> [SearchStep] {
    guard address != 0 else { return [] }
    let (state, parentAddress, _) = states.member(at: address)
    let parent = states.member(at: parentAddress).elements
    let steps = space.actions(in: parent).filter { action in
      var next = parent
      return space.apply(action, to: &next) && next == state
    }
    return path(to: parentAddress) + steps.prefix(1)
  }
}
