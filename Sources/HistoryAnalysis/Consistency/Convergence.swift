import Checkers
import Engine

/// Checks eventual consistency, to the extent that a finite history can demonstrate it.
///
/// For each key that was written, the check compares every process's final read. A read counts only if it was
/// invoked after all acknowledged writes to the key completed, and no earlier than the settling position.
/// These reads must agree, and can't return the initial value if any write was acknowledged.
///
/// The verdict is `unknown` if no read is late enough, or if the reads disagree only because an indeterminate
/// write may have taken effect between them.
extension Consistency.Accesses {
  func convergence(after settlingPosition: Int) -> Report {
    let reports = keys.indices.filter { !writes[$0].isEmpty }.map {
      convergence(of: $0, after: settlingPosition)
    }
    let findings = reports.flatMap(\.findings)
    if !findings.isEmpty { return Report(.notOk, findings) }
    let obstacles = reports.compactMap(\.obstacle)
    return obstacles.isEmpty ? Report(.ok) : Report(.unknown, obstacle: obstacles.joined(separator: "; "))
  }

  private func convergence(of key: Int, after settlingPosition: Int) -> Report {
    func violation(_ accesses: [Int], _ explanation: String) -> Report {
      Report(
        .notOk, [Finding("no convergence", key: keys[key], calls: calls(accesses), explanation)])
    }
    let keyName = keys[key].map(\.description) ?? "the register"
    let reads = lastReads(of: key, after: settlingPosition)
    guard let first = reads.first else {
      return Report(.unknown, obstacle: "\(keyName) was never read after its last write completed")
    }
    let pendingWrites = writes[key].filter { !hasEnded($0) }
    // Reads that no pending write could explain must agree with each other.
    let stableReads = reads.filter { read in !pendingWrites.contains { all[$0].value == all[read].value } }
    if let read = stableReads.first,
      let other = stableReads.first(where: { all[$0].value != all[read].value })
    {
      return violation(
        [read, other],
        "every write to \(keyName) had completed, but \(words(read)) and \(words(other)) differ")
    }
    if let write = pendingWrites.first, let other = reads.first(where: { all[$0].value != all[first].value })
    {
      return Report(
        .unknown,
        obstacle:
          "\(words(first)) and \(words(other)) differ, but \(words(write)) never returned "
          + "and may have taken effect between them")
    }
    guard candidates[first] == [.initial], let write = writes[key].last(where: hasEnded) else {
      return Report(.ok)
    }
    return violation(
      [first, write],
      "\(words(first)) saw the initial value, although every write to \(keyName) had completed, "
        + "most recently \(words(write))")
  }

  private func hasEnded(_ access: Int) -> Bool {
    all[access].isSure && history.calls[all[access].call].returned != nil
  }

  /// Returns each process's final read of the key, skipping reads that were invoked too early.
  private func lastReads(of key: Int, after settlingPosition: Int) -> [Int] {
    let completedWrites = writes[key].filter(hasEnded).map { history.calls[all[$0].call] }
    return sessions.compactMap { session in
      session.last { access in
        let call = history.calls[all[access].call]
        return !all[access].isWrite && all[access].key == key && call.invoked >= settlingPosition
          && completedWrites.allSatisfy { $0.precedes(call) }
      }
    }
  }
}
