import Checkers

/// The check of causal memory.
extension Consistency.Accesses {
  /// Finds violations of causal memory. It looks first at the causal order alone, then at all reads of each
  /// process together.
  func causalFindings(
    _ sources: [Consistency.Source?], _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Finding] {
    var causes = try Consistency.PartialOrder(self, keepsSessions: true, budget)
    try causes.insertSessions(&budget)
    for (read, source) in sources.enumerated() {
      guard case .write(let write)? = source else { continue }
      if let cycle = try causes.insert(.init(write, read, .seen), &budget) {
        let sentence = "these operations form a cycle: \(reasons(cycle))"
        return [finding("CyclicCO", cycle, sentence)]
      }
    }
    var findings: [Finding] = []
    for session in sessions {
      for read in session {
        guard let finding = try overwritten(read, sources, causes, &budget) else { continue }
        findings.append(finding)
        break
      }
    }
    guard findings.isEmpty else { return findings }
    for (process, session) in sessions.enumerated() {
      var order = causes
      let reads = session.filter { !all[$0].isWrite }
      guard let cycle = try saturate(&order, reads, sources, &budget) else { continue }
      let first = cycle.firstIndex { edge in
        if case .notYetSeen = edge.why { return sources[edge.from] == .initial }
        return false
      }
      let turned = Array(cycle[(first ?? 0)...] + cycle[..<(first ?? 0)])
      findings.append(
        finding(
          first == nil ? "CyclicHB" : "WriteHBInitRead", turned,
          "no order of the writes explains everything \(history.processes[process]) read: "
            + "\(reasons(turned))"))
    }
    return findings
  }

  /// Returns a finding if a read returned a version that a write in its causal past had overwritten.
  private func overwritten(
    _ read: Int, _ sources: [Consistency.Source?], _ causes: Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    guard let source = sources[read] else { return nil }
    for other in writes[all[read].key] where causes.has(other, before: read) {
      try budget.spend()
      let path = causes.path(from: other, to: read)
      let cycle = [Consistency.Edge(read, other, .notYetSeen)] + path
      switch source {
      case .initial:
        return finding(
          "WriteCOInitRead", cycle,
          "\(words(read)) saw the initial value, although \(words(other)) causally precedes it: "
            + "\(reasons(path))"
        )
      case .write(let write) where write != other && causes.has(write, before: other):
        return finding(
          "WriteCORead", cycle,
          "\(words(read)) saw \(words(write)), although \(words(other)) overwrote it and causally precedes "
            + "the read: \(reasons(causes.path(from: write, to: other) + path))")
      case .write: continue
      }
    }
    return nil
  }

  /// Adds the edges that follow if one order explains all of these reads, until there are no new ones. If the
  /// edges form a cycle, it returns the cycle, which proves that no such order exists.
  func saturate(
    _ order: inout Consistency.PartialOrder, _ reads: [Int], _ sources: [Consistency.Source?],
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Consistency.Edge]? {
    var grew = true
    while grew {
      grew = false
      for read in reads {
        for other in writes[all[read].key] {
          try budget.spend()
          let edge: Consistency.Edge
          switch sources[read] {
          case .initial? where !order.has(read, before: other): edge = .init(read, other, .notYetSeen)
          case .write(let write)? where write != other:
            if order.has(other, before: read), !order.has(other, before: write) {
              edge = .init(other, write, .stillSeen(by: read))
            } else if order.has(write, before: other), !order.has(read, before: other) {
              edge = .init(read, other, .notYetSeen)
            } else {
              continue
            }
          default: continue
          }
          if let cycle = try order.insert(edge, &budget) { return cycle }
          grew = true
        }
      }
    }
    return nil
  }

  private func finding(_ name: String, _ cycle: [Consistency.Edge], _ sentence: String) -> Finding {
    let key = all[cycle[0].from].key
    let isOfOneKey = name.hasSuffix("Read") || cycle.allSatisfy { all[$0.from].key == key }
    return Finding(
      name, key: isOfOneKey ? keys[key] : nil, calls: calls(cycle.map(\.from)), sentence,
      cycle: dependencies(cycle))
  }
}
