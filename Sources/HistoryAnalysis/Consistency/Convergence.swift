import Checkers
import Engine

/// Checks eventual consistency, to the extent that a finite history can demonstrate it.
///
/// For each key that was written, the check compares every process's final read. A read counts only if it was
/// invoked after all acknowledged writes to the key completed, and no earlier than `settlingPosition`, the
/// point by which the replicas should have converged. These reads must agree, and can't return the initial
/// value if any write was acknowledged.
///
/// The verdict is `unknown` if some key has no read that's late enough, or if the reads disagree only because
/// a write with an unknown outcome may have taken effect between them.
extension Consistency.Accesses {
  func checkConvergence(after settlingPosition: Int) -> Report {
    let reports = keys.indices.filter { !writesByKey[$0].isEmpty }.map {
      checkConvergence(of: $0, after: settlingPosition)
    }
    let findings = reports.flatMap(\.findings)
    if !findings.isEmpty { return Report(.notOk, findings) }
    let unknownReasons = reports.compactMap(\.unknownReason)
    return unknownReasons.isEmpty
      ? Report(.ok) : Report(.unknown, unknownReason: unknownReasons.joined(separator: "; "))
  }

  private func checkConvergence(of key: Int, after settlingPosition: Int) -> Report {
    func violation(_ accesses: [Int], _ explanation: String) -> Report {
      Report(
        .notOk, [Finding("no convergence", key: keys[key], calls: callIndices(of: accesses), explanation)])
    }
    let keyName = keys[key].map(\.description) ?? "the register"
    let reads = finalReads(of: key, after: settlingPosition)
    guard let first = reads.first else {
      return Report(.unknown, unknownReason: "\(keyName) was never read after its last write completed")
    }
    let pendingWrites = writesByKey[key].filter { !hasCompleted($0) }
    // Reads that no pending write could explain must agree with each other.
    let stableReads = reads.filter { read in !pendingWrites.contains { all[$0].value == all[read].value } }
    if let read = stableReads.first,
      let other = stableReads.first(where: { all[$0].value != all[read].value })
    {
      return violation(
        [read, other],
        "every write to \(keyName) had completed, but \(describe(read)) and \(describe(other)) differ")
    }
    if let write = pendingWrites.first, let other = reads.first(where: { all[$0].value != all[first].value })
    {
      return Report(
        .unknown,
        unknownReason:
          "\(describe(first)) and \(describe(other)) differ, but \(describe(write)) never returned "
          + "and may have taken effect between them")
    }
    guard candidateSources[first] == [.initial], let write = writesByKey[key].last(where: hasCompleted) else {
      return Report(.ok)
    }
    return violation(
      [first, write],
      "\(describe(first)) saw the initial value, although every write to \(keyName) had completed, "
        + "most recently \(describe(write))")
  }

  private func hasCompleted(_ access: Int) -> Bool {
    all[access].isDefinite && history.calls[all[access].call].returned != nil
  }

  /// Returns each process's final read of the key, skipping reads that were invoked too early.
  private func finalReads(of key: Int, after settlingPosition: Int) -> [Int] {
    let completedWrites = writesByKey[key].filter(hasCompleted).map { history.calls[all[$0].call] }
    return sessions.compactMap { session in
      session.last { access in
        let call = history.calls[all[access].call]
        return !all[access].isWrite && all[access].key == key && call.invoked >= settlingPosition
          && completedWrites.allSatisfy { $0.precedes(call) }
      }
    }
  }
}
