import Checkers

/// Checks causal consistency, in the form known as causal memory.
extension Consistency.Accesses {
  /// Finds violations of causal memory. Checks the causal order on its own first, then whether a single order
  /// explains all of each process's reads.
  ///
  /// - Parameter sources: The source of each read, indexed by access. Nil for writes.
  func causalFindings(
    _ sources: [Consistency.Source?], _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Finding] {
    var causalOrder = try Consistency.PartialOrder(self, keepsSessions: true, budget)
    try causalOrder.insertSessions(&budget)
    for (read, source) in sources.enumerated() {
      guard case .write(let write)? = source else { continue }
      if let cycle = try causalOrder.insert(.init(write, read, .seen), &budget) {
        let explanation = "these operations form a cycle: \(reasons(cycle))"
        return [finding("CyclicCO", cycle, explanation)]
      }
    }
    var findings: [Finding] = []
    for session in sessions {
      for read in session {
        guard let finding = try overwritten(read, sources, causalOrder, &budget) else { continue }
        findings.append(finding)
        break
      }
    }
    guard findings.isEmpty else { return findings }
    for (process, session) in sessions.enumerated() {
      var order = causalOrder
      let reads = session.filter { !all[$0].isWrite }
      guard let cycle = try saturate(&order, reads, sources, &budget) else { continue }
      let initialRead = cycle.firstIndex { edge in
        guard case .notYetSeen = edge.why else { return false }
        return sources[edge.from] == .initial
      }
      // If the cycle includes a read of the initial value, start the explanation there.
      let start = initialRead ?? 0
      let rotatedCycle = Array(cycle[start...] + cycle[..<start])
      findings.append(
        finding(
          initialRead == nil ? "CyclicHB" : "WriteHBInitRead", rotatedCycle,
          "no order of the writes explains everything \(history.processes[process]) read: "
            + "\(reasons(rotatedCycle))"))
    }
    return findings
  }

  /// Returns a finding if the read saw a version that had already been overwritten in its causal past.
  private func overwritten(
    _ read: Int, _ sources: [Consistency.Source?], _ causalOrder: Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    guard let source = sources[read] else { return nil }
    for otherWrite in writes[all[read].key] where causalOrder.has(otherWrite, before: read) {
      try budget.spend()
      let path = causalOrder.path(from: otherWrite, to: read)
      let cycle = [Consistency.Edge(read, otherWrite, .notYetSeen)] + path
      switch source {
      case .initial:
        return finding(
          "WriteCOInitRead", cycle,
          "\(words(read)) saw the initial value, although \(words(otherWrite)) "
            + "causally precedes it: \(reasons(path))"
        )
      case .write(let write) where write != otherWrite && causalOrder.has(write, before: otherWrite):
        return finding(
          "WriteCORead", cycle,
          "\(words(read)) saw \(words(write)), although \(words(otherWrite)) overwrote it "
            + "and causally precedes the read: "
            + reasons(causalOrder.path(from: write, to: otherWrite) + path))
      case .write: continue
      }
    }
    return nil
  }

  /// Repeatedly adds the edges implied by these reads to `order`, until it reaches a fixed point.
  ///
  /// - Returns: A cycle, which proves that no single order explains the reads, or nil if there is none.
  func saturate(
    _ order: inout Consistency.PartialOrder, _ reads: [Int], _ sources: [Consistency.Source?],
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Consistency.Edge]? {
    var didAddEdge = true
    while didAddEdge {
      didAddEdge = false
      for read in reads {
        for otherWrite in writes[all[read].key] {
          try budget.spend()
          let edge: Consistency.Edge
          switch sources[read] {
          case .initial? where !order.has(read, before: otherWrite):
            edge = .init(read, otherWrite, .notYetSeen)
          case .write(let write)? where write != otherWrite:
            if order.has(otherWrite, before: read), !order.has(otherWrite, before: write) {
              edge = .init(otherWrite, write, .stillSeen(by: read))
            } else if order.has(write, before: otherWrite), !order.has(read, before: otherWrite) {
              edge = .init(read, otherWrite, .notYetSeen)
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

  private func finding(_ name: String, _ cycle: [Consistency.Edge], _ explanation: String) -> Finding {
    let key = all[cycle[0].from].key
    let involvesOneKey = name.hasSuffix("Read") || cycle.allSatisfy { all[$0.from].key == key }
    return Finding(
      name, key: involvesOneKey ? keys[key] : nil, calls: calls(cycle.map(\.from)), explanation,
      cycle: dependencies(cycle))
  }
}
