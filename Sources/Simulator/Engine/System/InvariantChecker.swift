/// Checks a run's invariants, without looking again at the nodes that haven't changed.
struct InvariantChecker<N: Node>: Sendable {
  private var invariants: [Invariant<N>]
  /// What each invariant last read from the nodes, if it's over readings.
  private var readings: [(any NodeReadings<N>)?]
  /// Whether each node was running at the last check.
  private var wasRunning: [Bool]
  /// The nodes that may have changed since the last check.
  private var changedNodes: [Int] = []

  init(_ invariants: [Invariant<N>], nodeCount: Int) {
    self.invariants = invariants
    readings = invariants.map { if case .readings(let initial) = $0.scope { initial } else { nil } }
    wasRunning = Array(repeating: false, count: nodeCount)
  }

  var isEmpty: Bool { invariants.isEmpty }
  var hasMonitors: Bool { invariants.contains { $0.monitor != nil } }

  mutating func observe(_ step: Step<N>) {
    for index in invariants.indices { invariants[index].observe(step) }
  }

  /// - Parameter node: -1 for an event that involves no node.
  mutating func noteChange(at node: Int) {
    if wasRunning.indices.contains(node) { changedNodes.append(node) }
  }

  mutating func noteChangeAtEveryNode() { changedNodes = Array(wasRunning.indices) }

  /// Records a violation of each invariant that has stopped holding.
  @inline(never)
  mutating func check(_ processes: inout UniqueBuffer<N>, in core: inout Core) {
    // A node can crash without running a handler.
    for node in wasRunning.indices where wasRunning[node] != (core.nodes[node].condition != .down) {
      wasRunning[node].toggle()
      changedNodes.append(node)
    }
    for index in invariants.indices where !core.violationFlags[index] && !holds(index, &processes) {
      core.recordViolation(of: index)
    }
    changedNodes.removeAll(keepingCapacity: true)
  }

  /// - Precondition: The invariant held at the last check.
  private mutating func holds(_ index: Int, _ processes: inout UniqueBuffer<N>) -> Bool {
    switch invariants[index].scope {
    case .allNodes:
      var holds = true
      processes.withElements(at: { wasRunning[$0] }, { holds = invariants[index].holds($0) })
      return holds
    case .eachNode(let holds): return changedNodes.allSatisfy { !wasRunning[$0] || holds(processes[$0]) }
    case .readings:
      return readings[index]?.holds(afterChangesAt: changedNodes, in: processes, running: wasRunning) != false
    case .steps: return invariants[index].holds([])
    }
  }
}

/// Hides the type of what an invariant reads from each node.
protocol NodeReadings<N>: Sendable {
  associatedtype N: Node

  /// Reads some nodes again, and returns false if that shows that the invariant has stopped holding.
  mutating func holds(afterChangesAt nodes: [Int], in processes: UniqueBuffer<N>, running: [Bool]) -> Bool
}

struct LatestReadings<N: Node, Reading: Equatable & Sendable>: NodeReadings {
  let read: @Sendable (N) -> Reading
  let check: @Sendable ([Reading]) -> Bool
  /// Indexed by node, with nil for one that's down. It's empty until the first check.
  var latest: [Reading?] = []

  mutating func holds(afterChangesAt nodes: [Int], in processes: UniqueBuffer<N>, running: [Bool]) -> Bool {
    var hasChanged = latest.isEmpty
    if hasChanged { latest = Array(repeating: nil, count: running.count) }
    for node in nodes {
      let reading: Reading? = running[node] ? read(processes[node]) : nil
      guard reading != latest[node] else { continue }
      latest[node] = reading
      hasChanged = true
    }
    return !hasChanged || check(latest.compactMap { $0 })
  }
}
