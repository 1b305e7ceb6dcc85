import Checkers
import Engine

/// Checks the session guarantees, to the extent that clients can observe them.
///
/// Each process may have its own version order for each key, as long as it's consistent with what
/// `VersionOrder` implies. Every read adds the edges that the guarantee requires. If they form a cycle, no
/// version order explains the reads, and the guarantee is violated.
///
/// A history doesn't record which server handled a request, so anything a process has seen constrains all of
/// its later reads.
extension Consistency.Accesses {
  /// The oldest version of a key that a process is still allowed to read.
  private struct Learnt {
    let write: Int
    /// A clause that explains where the bound comes from, such as `c1 had seen write x 2 by c2`.
    let reason: String
  }

  /// What a process has observed so far. The arrays are indexed by key.
  private struct Memory {
    var order: Consistency.PartialOrder
    var learnt: [[Learnt]]
    /// The writes that the process has read. Tracked only for monotonic writes.
    var seen: [[Int]]
    /// Whether a violation has been found. Each process reports at most one per key.
    var isBroken: [Bool]
    /// The writes that have already been used to derive lower bounds.
    var met: Set<Int> = []

    init(_ order: Consistency.PartialOrder, keys keyCount: Int) {
      self.order = order
      learnt = Array(repeating: [], count: keyCount)
      seen = Array(repeating: [], count: keyCount)
      isBroken = Array(repeating: false, count: keyCount)
    }
  }

  /// Finds violations of one of the four session guarantees.
  func sessionFindings(
    of guarantee: Consistency, _ sources: [Consistency.Source?], _ versions: VersionOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Finding] {
    let (versionOrder, contradictions) = try inferred(sources, versions, &budget)
    var findings = guarantee == .writesFollowReads ? contradictions : []
    for session in sessions {
      var state = Memory(versionOrder, keys: keys.count)
      for access in session {
        if all[access].isWrite {
          if guarantee == .readYourWrites, all[access].isSure {
            let reason = "\(name(access)) had issued \(deed(access))"
            state.learnt[all[access].key] = [Learnt(write: access, reason: reason)]
          }
          continue
        }
        if let finding = try broken(guarantee, access, sources, &state, &budget) { findings.append(finding) }
        guard case .write(let write)? = sources[access] else { continue }
        if let finding = learn(guarantee, access, saw: write, sources, &state) { findings.append(finding) }
      }
    }
    return findings
  }

  /// Checks a read against every lower bound on its key, and returns the first violation.
  private func broken(
    _ guarantee: Consistency, _ read: Int, _ sources: [Consistency.Source?], _ state: inout Memory,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    let key = all[read].key
    if state.isBroken[key] { return nil }
    for bound in state.learnt[key] {
      let finding = try broken(guarantee, bound.write, bound.reason, read, sources, &state.order, &budget)
      guard let finding else { continue }
      state.isBroken[key] = true
      return finding
    }
    return nil
  }

  /// Records the lower bounds implied by a read. Returns a finding if the read saw writes out of order.
  private func learn(
    _ guarantee: Consistency, _ read: Int, saw write: Int, _ sources: [Consistency.Source?],
    _ state: inout Memory
  ) -> Finding? {
    let key = all[read].key
    let reason = "\(name(read)) had seen \(words(write))"
    var finding: Finding?
    switch guarantee {
    case .monotonicReads: state.learnt[key] = [Learnt(write: write, reason: reason)]
    case .monotonicWrites:
      if !state.isBroken[key], let laterWrite = state.seen[key].first(where: { comesFirst(write, $0) }) {
        state.isBroken[key] = true
        finding = backwards(read, saw: write, after: laterWrite)
      }
      state.seen[key].append(write)
      for earlierWrite in before(write).reversed()
      where all[earlierWrite].isWrite && state.met.insert(earlierWrite).inserted {
        let reason = "\(reason), before which \(name(write)) had issued \(deed(earlierWrite))"
        state.learnt[all[earlierWrite].key].append(Learnt(write: earlierWrite, reason: reason))
      }
    case .writesFollowReads: follow(Learnt(write: write, reason: reason), sources, &state)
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
      "\(name(read)) saw the writes of \(name(first)) in the wrong order: "
        + reasons(cycle),
      cycle: dependencies(cycle))
  }

  /// Adds a lower bound for every version that a write transitively depends on: what its writer had read,
  /// what those versions' writers had read, and so on.
  private func follow(_ start: Learnt, _ sources: [Consistency.Source?], _ state: inout Memory) {
    guard state.met.insert(start.write).inserted else { return }
    var queue = [start]
    var head = 0
    while head < queue.count {
      let bound = queue[head]
      head += 1
      for read in before(bound.write) {
        guard case .write(let earlierWrite)? = sources[read] else { continue }
        let reason = "\(bound.reason), before which \(name(read)) had seen \(words(earlierWrite))"
        state.learnt[all[earlierWrite].key].append(Learnt(write: earlierWrite, reason: reason))
        if state.met.insert(earlierWrite).inserted {
          queue.append(Learnt(write: earlierWrite, reason: reason))
        }
      }
    }
  }

  /// Returns a finding if the read returned a version older than `requiredWrite`. Otherwise, records in
  /// `order` that the version it returned is at least as new.
  private func broken(
    _ guarantee: Consistency, _ requiredWrite: Int, _ reason: String, _ read: Int,
    _ sources: [Consistency.Source?], _ order: inout Consistency.PartialOrder,
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> Finding? {
    try budget.spend()
    let name = guarantee.rawValue.map { $0 == "-" ? " " : String($0) }.joined()
    let key = keys[all[read].key]
    guard case .write(let observedWrite)? = sources[read] else {
      return Finding(
        name, key: key, calls: calls([requiredWrite, read]),
        "\(reason), and then \(words(read)) saw the initial value, as if nothing had been written")
    }
    guard observedWrite != requiredWrite, !order.has(requiredWrite, before: observedWrite) else { return nil }
    let edge = Consistency.Edge(requiredWrite, observedWrite, .promised(read: read, reason))
    guard let cycle = try order.insert(edge, &budget) else { return nil }
    return Finding(
      name, key: key, calls: calls([requiredWrite, read, observedWrite]),
      "\(reason), and then \(words(read)) saw an older version: \(reasons(Array(cycle.dropFirst())))",
      cycle: dependencies(cycle))
  }

  /// Infers the version order and reports any contradictions in it.
  ///
  /// Only one rule can cause a contradiction: that a write is newer than whatever its process had already
  /// read. If it does, that rule is dropped for the affected key.
  private func inferred(
    _ sources: [Consistency.Source?], _ versions: VersionOrder, _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> (order: Consistency.PartialOrder, contradictions: [Finding]) {
    var order = try Consistency.PartialOrder(self, keepsSessions: false, budget)
    for keyWrites in writes {
      for (index, write) in keyWrites.enumerated() {
        for earlierWrite in keyWrites[..<index] {
          try budget.spend()
          if comesFirst(earlierWrite, write) {
            _ = try order.insert(.init(earlierWrite, write, .process), &budget)
          } else if versions == .realtime, all[earlierWrite].isSure,
            history.calls[all[earlierWrite].call].precedes(history.calls[all[write].call])
          {
            _ = try order.insert(.init(earlierWrite, write, .realtime), &budget)
          }
        }
      }
    }
    let writeOrder = order
    var contradictions: [Finding] = []
    var isContradictory = Array(repeating: false, count: keys.count)
    for edge in readsBeforeWrites(sources) {
      guard let cycle = try order.insert(edge, &budget) else { continue }
      isContradictory[all[edge.to].key] = true
      contradictions.append(contradiction(cycle))
    }
    if !contradictions.isEmpty {
      order = writeOrder
      for edge in readsBeforeWrites(sources) where !isContradictory[all[edge.to].key] {
        _ = try order.insert(edge, &budget)
      }
    }
    return (order, contradictions)
  }

  /// Returns an edge to each write from every version of the same key that its process had already read.
  private func readsBeforeWrites(_ sources: [Consistency.Source?]) -> [Consistency.Edge] {
    writes.joined().flatMap { write in
      before(write).compactMap { read in
        guard all[read].key == all[write].key, case .write(let observedWrite)? = sources[read] else {
          return nil
        }
        return Consistency.Edge(observedWrite, write, .readFirst(read))
      }
    }
  }

  /// Builds the finding for a cycle in the inferred version order.
  private func contradiction(_ edges: [Consistency.Edge]) -> Finding {
    var cycle = edges
    // A self-loop means that a process read its own write before issuing it.
    if case .readFirst(let read) = edges[0].why, edges[0].from == edges[0].to {
      cycle = [.init(read, edges[0].to, .process), .init(edges[0].to, read, .seen)]
    }
    return Finding(
      "writes follow reads", key: keys[all[cycle[0].from].key], calls: calls(cycle.map(\.from)),
      "no version order puts every write after what its writer had read: \(reasons(cycle))",
      cycle: dependencies(cycle))
  }
}
