import Engine

/// Checks the session guarantees (read your writes, monotonic reads, monotonic writes and writes follow
/// reads), to the extent that clients can observe them.
///
/// Each write creates a version of its key. Processes may disagree about the order of those versions, as long
/// as a write is newer than anything its process had written to or read from that key. Every read adds the
/// edges that the guarantee requires. If they form a cycle, no version order explains the reads, and the
/// guarantee is violated.
///
/// A history doesn't record which server handled a request, so anything a process has seen constrains all of
/// its later reads.
extension Consistency.Accesses {
  /// The oldest version of a key that a process is still allowed to read.
  private struct LowerBound {
    let write: Int
    /// A clause that explains where the bound comes from, such as `c1 had seen write x 2 by c2`.
    let reason: String
  }

  /// What a process has observed so far. The arrays are indexed by key.
  private struct SessionState {
    var order: Consistency.PartialOrder
    var lowerBounds: [[LowerBound]]
    /// The writes that the process has read. Tracked only for monotonic writes.
    var observedWrites: [[Int]]
    /// Whether a violation has been found on each key. At most one is reported per process and key.
    var hasViolation: [Bool]
    /// The writes that have already been used to derive lower bounds.
    var visitedWrites: Set<Int> = []

    init(_ order: Consistency.PartialOrder, keyCount: Int) {
      self.order = order
      lowerBounds = Array(repeating: [], count: keyCount)
      observedWrites = Array(repeating: [], count: keyCount)
      hasViolation = Array(repeating: false, count: keyCount)
    }
  }

  /// Finds violations of one of the four session guarantees.
  func sessionFindings(
    of guarantee: Consistency, _ sources: [Consistency.Source?], _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> [Finding] {
    let (versionOrder, contradictions) = try inferVersionOrder(sources, &budget)
    var findings = guarantee == .writesFollowReads ? contradictions : []
    for session in sessions {
      var state = SessionState(versionOrder, keyCount: keys.count)
      for access in session {
        if all[access].isWrite {
          if guarantee == .readYourWrites, all[access].isDefinite {
            let reason = "\(processName(of: access)) had issued \(describeOperation(access))"
            state.lowerBounds[all[access].key] = [LowerBound(write: access, reason: reason)]
          }
          continue
        }
        if let finding = try checkLowerBounds(guarantee, read: access, sources, &state, &budget) {
          findings.append(finding)
        }
        guard case .write(let write)? = sources[access] else { continue }
        if let finding = recordRead(guarantee, access, saw: write, sources, &state) {
          findings.append(finding)
        }
      }
    }
    return findings
  }

  /// Checks a read against every lower bound on its key, and returns the first violation.
  private func checkLowerBounds(
    _ guarantee: Consistency, read: Int, _ sources: [Consistency.Source?], _ state: inout SessionState,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> Finding? {
    let key = all[read].key
    if state.hasViolation[key] { return nil }
    for bound in state.lowerBounds[key] {
      let finding = try checkLowerBound(
        guarantee, requiredWrite: bound.write, reason: bound.reason, read: read, sources, &state.order,
        &budget)
      guard let finding else { continue }
      state.hasViolation[key] = true
      return finding
    }
    return nil
  }

  /// Records the lower bounds implied by a read. Returns a finding if the read saw writes out of order.
  private func recordRead(
    _ guarantee: Consistency, _ read: Int, saw write: Int, _ sources: [Consistency.Source?],
    _ state: inout SessionState
  ) -> Finding? {
    let key = all[read].key
    let reason = "\(processName(of: read)) had seen \(describe(write))"
    var finding: Finding?
    switch guarantee {
    case .monotonicReads: state.lowerBounds[key] = [LowerBound(write: write, reason: reason)]
    case .monotonicWrites:
      if !state.hasViolation[key],
        let laterWrite = state.observedWrites[key].first(where: { precedesInSession(write, $0) })
      {
        state.hasViolation[key] = true
        finding = outOfOrderFinding(read, saw: write, after: laterWrite)
      }
      state.observedWrites[key].append(write)
      for earlierWrite in sessionPredecessors(of: write).reversed()
      where all[earlierWrite].isWrite && state.visitedWrites.insert(earlierWrite).inserted {
        let reason =
          "\(reason), before which \(processName(of: write)) had issued \(describeOperation(earlierWrite))"
        state.lowerBounds[all[earlierWrite].key].append(LowerBound(write: earlierWrite, reason: reason))
      }
    case .writesFollowReads: addTransitiveBounds(LowerBound(write: write, reason: reason), sources, &state)
    default: break
    }
    return finding
  }

  private func outOfOrderFinding(_ read: Int, saw earlierWrite: Int, after laterWrite: Int) -> Finding {
    let reason = "\(processName(of: read)) had seen \(describe(laterWrite))"
    let cycle = [
      Consistency.Edge(laterWrite, earlierWrite, .sessionGuarantee(read: read, reason)),
      Consistency.Edge(earlierWrite, laterWrite, .sessionOrder),
    ]
    return Finding(
      "monotonic writes", key: keys[all[read].key], calls: callIndices(of: [laterWrite, read, earlierWrite]),
      "\(processName(of: read)) saw the writes of \(processName(of: earlierWrite)) in the wrong order: "
        + explain(cycle),
      cycle: dependencies(cycle))
  }

  /// Adds a lower bound for every version that a write transitively depends on: what its writer had read,
  /// what those versions' writers had read, and so on.
  private func addTransitiveBounds(
    _ start: LowerBound, _ sources: [Consistency.Source?], _ state: inout SessionState
  ) {
    guard state.visitedWrites.insert(start.write).inserted else { return }
    var queue = [start]
    var head = 0
    while head < queue.count {
      let bound = queue[head]
      head += 1
      for read in sessionPredecessors(of: bound.write) {
        guard case .write(let earlierWrite)? = sources[read] else { continue }
        let reason =
          "\(bound.reason), before which \(processName(of: read)) had seen \(describe(earlierWrite))"
        state.lowerBounds[all[earlierWrite].key].append(LowerBound(write: earlierWrite, reason: reason))
        if state.visitedWrites.insert(earlierWrite).inserted {
          queue.append(LowerBound(write: earlierWrite, reason: reason))
        }
      }
    }
  }

  /// Returns a finding if the read returned a version older than `requiredWrite`. Otherwise, records in
  /// `order` that the version it returned is at least as new.
  private func checkLowerBound(
    _ guarantee: Consistency, requiredWrite: Int, reason: String, read: Int,
    _ sources: [Consistency.Source?], _ order: inout Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> Finding? {
    try budget.countStep()
    let name = guarantee.rawValue.map { $0 == "-" ? " " : String($0) }.joined()
    let key = keys[all[read].key]
    guard case .write(let observedWrite)? = sources[read] else {
      return Finding(
        name, key: key, calls: callIndices(of: [requiredWrite, read]),
        "\(reason), and then \(describe(read)) saw the initial value, as if nothing had been written")
    }
    guard observedWrite != requiredWrite, !order.orders(requiredWrite, before: observedWrite) else {
      return nil
    }
    let edge = Consistency.Edge(requiredWrite, observedWrite, .sessionGuarantee(read: read, reason))
    guard let cycle = try order.insert(edge, &budget) else { return nil }
    return Finding(
      name, key: key, calls: callIndices(of: [requiredWrite, read, observedWrite]),
      "\(reason), and then \(describe(read)) saw an older version: \(explain(Array(cycle.dropFirst())))",
      cycle: dependencies(cycle))
  }

  /// Infers the version order and reports any contradictions in it.
  ///
  /// Only one rule can cause a contradiction: a write is newer than whatever its process had already read.
  /// That rule is dropped for any key on which it does.
  private func inferVersionOrder(
    _ sources: [Consistency.Source?], _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> (order: Consistency.PartialOrder, contradictions: [Finding]) {
    var order = try Consistency.PartialOrder(self, includesSessionOrder: false, budget)
    for keyWrites in writesByKey {
      for (index, write) in keyWrites.enumerated() {
        // Going from the newest leaves the older writes already ordered, so their edges cost little.
        for earlierWrite in keyWrites[..<index].reversed() {
          try budget.countStep()
          if precedesInSession(earlierWrite, write) {
            _ = try order.insert(.init(earlierWrite, write, .sessionOrder), &budget)
          }
        }
      }
    }
    let writeOrder = order
    var contradictions: [Finding] = []
    var isContradictory = Array(repeating: false, count: keys.count)
    for edge in writeFollowsReadEdges(sources) {
      guard let cycle = try order.insert(edge, &budget) else { continue }
      isContradictory[all[edge.to].key] = true
      contradictions.append(contradictionFinding(cycle))
    }
    if !contradictions.isEmpty {
      order = writeOrder
      for edge in writeFollowsReadEdges(sources) where !isContradictory[all[edge.to].key] {
        _ = try order.insert(edge, &budget)
      }
    }
    return (order, contradictions)
  }

  /// Returns an edge to each write from every version of the same key that its process had already read.
  private func writeFollowsReadEdges(_ sources: [Consistency.Source?]) -> [Consistency.Edge] {
    writesByKey.joined().flatMap { write in
      sessionPredecessors(of: write).compactMap { read in
        guard all[read].key == all[write].key, case .write(let observedWrite)? = sources[read] else {
          return nil
        }
        return Consistency.Edge(observedWrite, write, .writeFollowsRead(read))
      }
    }
  }

  /// Builds the finding for a cycle in the inferred version order.
  private func contradictionFinding(_ edges: [Consistency.Edge]) -> Finding {
    var cycle = edges
    // A self-loop means that a process read its own write before issuing it.
    if case .writeFollowsRead(let read) = edges[0].reason, edges[0].from == edges[0].to {
      cycle = [.init(read, edges[0].to, .sessionOrder), .init(edges[0].to, read, .readsFrom)]
    }
    return Finding(
      "writes follow reads", key: keys[all[cycle[0].from].key], calls: callIndices(of: cycle.map(\.from)),
      "no version order puts every write after what its writer had read: \(explain(cycle))",
      cycle: dependencies(cycle))
  }
}
