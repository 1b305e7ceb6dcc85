/// Tells whether anything that the invariants depend on may have changed since they were last checked.
///
/// In a quiet Raft cluster, checking them after every heartbeat took two thirds of the time.
struct SafetyStates<N: Node>: Sendable {
  /// Each node's `Node.safetyState` after its last handler. It's empty if every event counts as a change.
  private var states: [N.SafetyState?] = []
  private var hasChanged = true

  init(nodeCount: Int, for invariants: [Invariant<N>]) {
    // A monitor watches steps, and not states.
    guard N.SafetyState.self != Never.self, invariants.allSatisfy({ $0.monitor == nil }) else { return }
    states = Array(repeating: nil, count: nodeCount)
  }

  @inline(__always)
  mutating func update(after handlerCall: HandlerCall, in processes: UniqueBuffer<N>) {
    guard !states.isEmpty, handlerCall.node >= 0, handlerCall.node < states.count else {
      hasChanged = true
      return
    }
    let latest = processes[handlerCall.node].safetyState
    // A node that restarts may be just as it was, but the others have moved on while it wasn't checked.
    let isStarting = handlerCall.event == .boot || handlerCall.event == .start
    guard isStarting || latest == nil || latest != states[handlerCall.node] else { return }
    states[handlerCall.node] = latest
    hasChanged = true
  }

  /// Returns whether there has been a change since the last call.
  @inline(__always)
  mutating func takeChange() -> Bool {
    defer { hasChanged = false }
    return hasChanged
  }
}
