/// The ways to violate causal memory. The raw values are the names in Bouajjani et al., On Verifying Causal
/// Consistency, POPL 2017, where CO is the causal order and HB is one process's happens-before order.
private enum BadPattern: String {
  /// The causal order has a cycle.
  case cyclicCausalOrder = "CyclicCO"
  /// A read returned the initial value, although a write to its key causally precedes it.
  case initialReadAfterCausalWrite = "WriteCOInitRead"
  /// A read returned a value that had already been overwritten in its causal past.
  case overwrittenRead = "WriteCORead"
  /// One process's reads require contradictory orders of the writes.
  case cyclicHappensBefore = "CyclicHB"
  /// A read returned the initial value, although its process's other reads put a write before it.
  case initialReadAfterOrderedWrite = "WriteHBInitRead"

  /// Whether a single read is at fault, so the finding can name that read's key.
  var blamesOneRead: Bool { self != .cyclicCausalOrder && self != .cyclicHappensBefore }
}

/// Checks causal consistency, in the form known as causal memory.
extension Consistency.Accesses {
  /// Finds violations of causal memory. First checks the causal order itself. Then checks, for each process,
  /// whether one order of the writes explains all of its reads.
  ///
  /// - Parameter sources: The write or initial value that each read saw, indexed by access. Nil for writes.
  func causalFindings(
    _ sources: [Consistency.Source?], _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> [Finding] {
    var causalOrder = try Consistency.PartialOrder(self, includesSessionOrder: true, budget)
    try causalOrder.insertSessionOrder(&budget)
    for (read, source) in sources.enumerated() {
      guard case .write(let write)? = source else { continue }
      if let cycle = try causalOrder.insert(.init(write, read, .readsFrom), &budget) {
        let explanation = "these operations form a cycle: \(explain(cycle))"
        return [makeFinding(.cyclicCausalOrder, cycle: cycle, explanation: explanation)]
      }
    }
    var findings: [Finding] = []
    for session in sessions {
      for read in session {
        guard let finding = try checkForStaleRead(read, sources, causalOrder, &budget) else { continue }
        findings.append(finding)
        break
      }
    }
    guard findings.isEmpty else { return findings }
    for (process, session) in sessions.enumerated() {
      var order = causalOrder
      let reads = session.filter { !all[$0].isWrite }
      guard let cycle = try saturate(&order, reads: reads, sources: sources, &budget) else { continue }
      let initialReadIndex = cycle.firstIndex { edge in
        guard case .antiDependency = edge.reason else { return false }
        return sources[edge.from] == .initial
      }
      // If the cycle includes a read of the initial value, start the explanation there.
      let start = initialReadIndex ?? 0
      let rotatedCycle = Array(cycle[start...] + cycle[..<start])
      findings.append(
        makeFinding(
          initialReadIndex == nil ? .cyclicHappensBefore : .initialReadAfterOrderedWrite, cycle: rotatedCycle,
          explanation: "no order of the writes explains everything \(history.processes[process]) read: "
            + "\(explain(rotatedCycle))"))
    }
    return findings
  }

  /// Returns a finding if the read saw a version that had already been overwritten in its causal past.
  private func checkForStaleRead(
    _ read: Int, _ sources: [Consistency.Source?], _ causalOrder: Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> Finding? {
    guard let source = sources[read] else { return nil }
    for otherWrite in writesByKey[all[read].key] where causalOrder.orders(otherWrite, before: read) {
      try budget.countStep()
      // Finding the path takes a search, so rule out the harmless writes first.
      if case .write(let write) = source {
        guard write != otherWrite, causalOrder.orders(write, before: otherWrite) else { continue }
      }
      let path = causalOrder.path(from: otherWrite, to: read)
      let cycle = [Consistency.Edge(read, otherWrite, .antiDependency)] + path
      switch source {
      case .initial:
        return makeFinding(
          .initialReadAfterCausalWrite, cycle: cycle,
          explanation: "\(describe(read)) saw the initial value, although \(describe(otherWrite)) "
            + "causally precedes it: \(explain(path))"
        )
      case .write(let write):
        return makeFinding(
          .overwrittenRead, cycle: cycle,
          explanation:
            "\(describe(read)) saw \(describe(write)), although \(describe(otherWrite)) overwrote it "
            + "and causally precedes the read: "
            + explain(causalOrder.path(from: write, to: otherWrite) + path))
      }
    }
    return nil
  }

  /// Repeatedly adds the edges implied by these reads to `order`, until it reaches a fixed point.
  ///
  /// - Returns: A cycle, which proves that no single order explains the reads, or nil if there is none.
  private func saturate(
    _ order: inout Consistency.PartialOrder, reads: [Int], sources: [Consistency.Source?],
    _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> [Consistency.Edge]? {
    var didAddEdge = true
    while didAddEdge {
      didAddEdge = false
      for read in reads {
        for otherWrite in writesByKey[all[read].key] {
          try budget.countStep()
          let edge: Consistency.Edge
          switch sources[read] {
          case .initial? where !order.orders(read, before: otherWrite):
            edge = .init(read, otherWrite, .antiDependency)
          case .write(let write)? where write != otherWrite:
            if order.orders(otherWrite, before: read), !order.orders(otherWrite, before: write) {
              edge = .init(otherWrite, write, .superseded(asSeenByRead: read))
            } else if order.orders(write, before: otherWrite), !order.orders(read, before: otherWrite) {
              edge = .init(read, otherWrite, .antiDependency)
            } else {
              continue
            }
          default: continue
          }
          if let cycle = try order.insert(edge, &budget) { return cycle }
          didAddEdge = true
        }
      }
    }
    return nil
  }

  private func makeFinding(_ pattern: BadPattern, cycle: [Consistency.Edge], explanation: String) -> Finding {
    let key = all[cycle[0].from].key
    let involvesOneKey = pattern.blamesOneRead || cycle.allSatisfy { all[$0.from].key == key }
    return Finding(
      pattern.rawValue, key: involvesOneKey ? keys[key] : nil, calls: callIndices(of: cycle.map(\.from)),
      explanation,
      cycle: dependencies(cycle))
  }
}
