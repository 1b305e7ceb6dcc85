import Checkers
import Engine

/// Checks the session guarantees as far as clients can observe them.
///
/// Each process may assume its own version order for each key, as long as this order keeps what
/// `VersionOrder` infers. Each read adds the edges that the guarantee requires. If an edge closes a cycle, no
/// version order explains the reads, so the guarantee is broken. The history does not tell which server a
/// process asked. So what a process has seen once counts for all its later reads.
extension Consistency.Accesses {
  /// A version that the process must read from now on, unless it reads a newer one, and the reason.
  private struct Learnt { let write: Int, reason: String }

  /// What a process has seen before its next access. The arrays have an entry for each key.
  private struct Memory {
    var order: Consistency.PartialOrder
    var learnt: [[Learnt]]
    var seen: [[Int]]
    var isBroken: [Bool]
    var met: Set<Int> = []
    init(_ order: Consistency.PartialOrder, keys: Int) {
      self.order = order
      learnt = Array(repeating: [], count: keys)
      seen = Array(repeating: [], count: keys)
      isBroken = Array(repeating: false, count: keys)
    }
  }

  func sessionFindings(
    of guarantee: Consistency, _ sources: [Consistency.Source?], _ versions: VersionOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Finding] {
    let (known, contradictions) = try inferred(sources, versions, &budget)
    var findings = guarantee == .writesFollowReads ? contradictions : []
    for session in sessions {
      var memory = Memory(known, keys: keys.count)
      for access in session {
        if all[access].isWrite {
          if guarantee == .readYourWrites, all[access].isSure {
            let reason = "\(name(access)) had issued \(deed(access))"
            memory.learnt[all[access].key] = [Learnt(write: access, reason: reason)]
          }
          continue
        }
        if let finding = try broken(guarantee, access, sources, &memory, &budget) { findings.append(finding) }
        guard case .write(let write)? = sources[access] else { continue }
        if let finding = learn(guarantee, access, saw: write, sources, &memory) { findings.append(finding) }
      }
    }
    return findings
  }

  private func broken(
    _ guarantee: Consistency, _ read: Int, _ sources: [Consistency.Source?], _ memory: inout Memory,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    let key = all[read].key
    if memory.isBroken[key] { return nil }
    for item in memory.learnt[key] {
      let finding = try broken(guarantee, item.write, item.reason, read, sources, &memory.order, &budget)
      guard let finding else { continue }
      memory.isBroken[key] = true
      return finding
    }
    return nil
  }

  /// Records what a read returned. Returns a finding if that already breaks the guarantee.
  private func learn(
    _ guarantee: Consistency, _ read: Int, saw write: Int, _ sources: [Consistency.Source?],
    _ memory: inout Memory
  ) -> Finding? {
    let key = all[read].key
    let reason = "\(name(read)) had seen \(words(write))"
    var finding: Finding?
    switch guarantee {
    case .monotonicReads: memory.learnt[key] = [Learnt(write: write, reason: reason)]
    case .monotonicWrites:
      if !memory.isBroken[key], let later = memory.seen[key].first(where: { comesFirst(write, $0) }) {
        memory.isBroken[key] = true
        finding = backwards(read, saw: write, after: later)
      }
      memory.seen[key].append(write)
      for earlier in before(write).reversed()
      where all[earlier].isWrite && memory.met.insert(earlier).inserted {
        let reason = "\(reason), before which \(name(write)) had issued \(deed(earlier))"
        memory.learnt[all[earlier].key].append(Learnt(write: earlier, reason: reason))
      }
    case .writesFollowReads: follow(Learnt(write: write, reason: reason), sources, &memory)
    default: break
    }
    return finding
  }

  private func backwards(_ read: Int, saw first: Int, after second: Int) -> Finding {
    let cycle = [
      Consistency.Edge(second, first, .promised(read: read, "\(name(read)) had seen \(words(second))")),
      Consistency.Edge(first, second, .process),
    ]
    return Finding(
      "monotonic writes", key: keys[all[read].key], calls: calls([second, read, first]),
      "\(name(read)) saw the writes of \(name(first)) in the wrong order: \(reasons(cycle))",
      cycle: dependencies(cycle))
  }

  /// Records what the writer of a version had read before, what the writers of those versions had
  /// read, and so on.
  private func follow(_ start: Learnt, _ sources: [Consistency.Source?], _ memory: inout Memory) {
    guard memory.met.insert(start.write).inserted else { return }
    var queue = [start]
    var next = 0
    while next < queue.count {
      let item = queue[next]
      next += 1
      for read in before(item.write) {
        guard case .write(let earlier)? = sources[read] else { continue }
        let reason = "\(item.reason), before which \(name(read)) had seen \(words(earlier))"
        memory.learnt[all[earlier].key].append(Learnt(write: earlier, reason: reason))
        if memory.met.insert(earlier).inserted { queue.append(Learnt(write: earlier, reason: reason)) }
      }
    }
  }

  /// Returns a finding if a read returned an older version than `promised`. Otherwise it adds the order of
  /// these two versions to `order`.
  private func broken(
    _ guarantee: Consistency, _ promised: Int, _ reason: String, _ read: Int,
    _ sources: [Consistency.Source?], _ order: inout Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    try budget.spend()
    let name = guarantee.rawValue.map { $0 == "-" ? " " : String($0) }.joined()
    let key = keys[all[read].key]
    guard case .write(let seen)? = sources[read] else {
      return Finding(
        name, key: key, calls: calls([promised, read]),
        "\(reason), and then \(words(read)) saw the initial value, as if nothing had been written")
    }
    guard seen != promised, !order.has(promised, before: seen) else { return nil }
    let edge = Consistency.Edge(promised, seen, .promised(read: read, reason))
    guard let cycle = try order.insert(edge, &budget) else { return nil }
    return Finding(
      name, key: key, calls: calls([promised, read, seen]),
      "\(reason), and then \(words(read)) saw an older version: \(reasons(Array(cycle.dropFirst())))",
      cycle: dependencies(cycle))
  }

  /// Infers the version order, and returns the contradictions in it. They come only from the rule that a
  /// process's write is newer than what the process had read before. For a key with a contradiction, the
  /// check does not use this rule.
  private func inferred(
    _ sources: [Consistency.Source?], _ versions: VersionOrder, _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> (order: Consistency.PartialOrder, contradictions: [Finding]) {
    var order = try Consistency.PartialOrder(self, keepsSessions: false, budget)
    for list in writes {
      for (index, write) in list.enumerated() {
        for earlier in list[..<index] {
          try budget.spend()
          if comesFirst(earlier, write) {
            _ = try order.insert(.init(earlier, write, .process), &budget)
          } else if versions == .realtime, all[earlier].isSure,
            history.calls[all[earlier].call].precedes(history.calls[all[write].call])
          {
            _ = try order.insert(.init(earlier, write, .realtime), &budget)
          }
        }
      }
    }
    let certain = order
    var contradictions: [Finding] = []
    var isContradictory = Array(repeating: false, count: keys.count)
    for edge in readsBeforeWrites(sources) {
      guard let cycle = try order.insert(edge, &budget) else { continue }
      isContradictory[all[edge.to].key] = true
      contradictions.append(contradiction(cycle))
    }
    if !contradictions.isEmpty {
      order = certain
      for edge in readsBeforeWrites(sources) where !isContradictory[all[edge.to].key] {
        _ = try order.insert(edge, &budget)
      }
    }
    return (order, contradictions)
  }

  private func readsBeforeWrites(_ sources: [Consistency.Source?]) -> [Consistency.Edge] {
    writes.joined().flatMap { write in
      before(write).compactMap { read in
        guard all[read].key == all[write].key, case .write(let seen)? = sources[read] else { return nil }
        return Consistency.Edge(seen, write, .readFirst(read))
      }
    }
  }

  private func contradiction(_ edges: [Consistency.Edge]) -> Finding {
    var cycle = edges
    if case .readFirst(let read) = edges[0].why, edges[0].from == edges[0].to {
      cycle = [.init(read, edges[0].to, .process), .init(edges[0].to, read, .seen)]
    }
    return Finding(
      "writes follow reads", key: keys[all[cycle[0].from].key], calls: calls(cycle.map(\.from)),
      "no version order puts every write after what its writer had read: \(reasons(cycle))",
      cycle: dependencies(cycle))
  }
}
