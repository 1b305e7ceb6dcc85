/// Checks a run's invariants, without looking again at the nodes that haven't changed.
struct InvariantChecker<N: Node>: Sendable {
  private var invariants: [Invariant<N>]
  /// What each invariant last read from the nodes, if it's over readings.
  private var readings: [NodeReadings<N>?]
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
    for index in 0..<invariants.count { invariants[index].observe(step) }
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
    for index in 0..<invariants.count where !core.violationFlags[index] && !holds(index, &processes) {
      core.recordViolation(of: index)
    }
    changedNodes.removeAll(keepingCapacity: true)
  }

  /// - Precondition: The invariant held at the last check.
  private mutating func holds(_ index: Int, _ processes: inout UniqueBuffer<N>) -> Bool {
    switch invariants[index].scope {
    case .allNodes:
      guard !changedNodes.isEmpty else { return true }
      var holds = true
      processes.withElements(at: { wasRunning[$0] }, { holds = invariants[index].holds($0) })
      return holds
    case .eachNode(let holds):
      return changedNodes.allSatisfy { !wasRunning[$0] || lend(&processes[$0], to: holds) }
    case .readings:
      guard let change = readings[index]?.update(changedNodes, &processes, wasRunning) else { return true }
      readings[index] = change.readings
      return change.holds
    case .steps: return invariants[index].holds([])
    }
  }
}

/// What an invariant last read from each node. A closure hides the readings' type, because the compiler
/// specializes closures, but not a generic type behind a protocol.
struct NodeReadings<N: Node>: Sendable {
  typealias Change = (readings: NodeReadings, holds: Bool)

  /// Reads some nodes again, given which are running, and returns nil if no reading has changed.
  let update: @Sendable ([Int], inout UniqueBuffer<N>, [Bool]) -> Change?

  /// - Parameters:
  ///   - latest: The readings of the nodes that were running, in order.
  ///   - wasRunning: Which nodes those were. It's empty until the first check.
  init<Reading: Equatable & Sendable>(
    _ latest: [Reading] = [], of wasRunning: [Bool] = [], read: @escaping @Sendable (N) -> Reading,
    check: @escaping @Sendable ([Reading]) -> Bool
  ) {
    update = { nodes, processes, running in
      var hasChanged: Bool = running != wasRunning
      var current: [Reading] = latest
      if hasChanged {
        current = running.indices.filter { running[$0] }.map { lend(&processes[$0], to: read) }
      }
      for node in nodes where running[node] {
        let reading: Reading = lend(&processes[node], to: read)
        let index: Int = (0..<node).count { running[$0] }
        guard reading != current[index] else { continue }
        current[index] = reading
        hasChanged = true
      }
      guard hasChanged else { return nil }
      return (NodeReadings(current, of: running, read: read, check: check), check(current))
    }
  }
}

/// Passes a node to a closure without copying it. Only `inout` tells the compiler that nothing else can
/// change the node meanwhile.
@inline(never)
private func lend<N, Output>(_ node: inout N, to body: (N) -> Output) -> Output { body(node) }
