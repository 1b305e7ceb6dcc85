import Checkers
import Engine

/// Checks eventual consistency as far as a finite history can show it.
///
/// For each written key, the check compares the last read of each process. It uses only reads that began
/// after every answered write to the key had ended, and not before the position `settled`. They must all
/// return the same value, and a written one if any write was answered. A write without an answer may take
/// effect between these reads. If only such a write explains why they differ, the verdict is `unknown`. It is
/// also `unknown` when no process read late enough.
extension Consistency.Accesses {
  func convergence(after settled: Int) -> Report {
    let reports = keys.indices.filter { !writes[$0].isEmpty }.map { convergence(of: $0, after: settled) }
    let findings = reports.flatMap(\.findings)
    if !findings.isEmpty { return Report(.notOk, findings) }
    let obstacles = reports.compactMap(\.obstacle)
    return obstacles.isEmpty ? Report(.ok) : Report(.unknown, obstacle: obstacles.joined(separator: "; "))
  }

  private func convergence(of key: Int, after settled: Int) -> Report {
    func isBroken(_ accesses: [Int], _ sentence: String) -> Report {
      Report(
        .notOk, [Finding("no convergence", key: keys[key], calls: calls(accesses), sentence)])
    }
    let label = keys[key].map(\.description) ?? "the register"
    let reads = lastReads(of: key, after: settled)
    guard let first = reads.first else {
      return Report(.unknown, obstacle: "\(label) was never read after its last write completed")
    }
    let open = writes[key].filter { !hasEnded($0) }
    let firm = reads.filter { read in !open.contains { all[$0].value == all[read].value } }
    if let one = firm.first, let other = firm.first(where: { all[$0].value != all[one].value }) {
      return isBroken(
        [one, other], "every write to \(label) had completed, but \(words(one)) and \(words(other)) differ")
    }
    if let write = open.first, let other = reads.first(where: { all[$0].value != all[first].value }) {
      return Report(
        .unknown,
        obstacle:
          "\(words(first)) and \(words(other)) differ, but \(words(write)) never returned and may have taken "
          + "effect between them")
    }
    guard candidates[first] == [.initial], let write = writes[key].last(where: hasEnded) else {
      return Report(.ok)
    }
    return isBroken(
      [first, write],
      "\(words(first)) saw the initial value, although every write to \(label) had completed, most recently "
        + words(write))
  }

  private func hasEnded(_ access: Int) -> Bool {
    all[access].isSure && history.calls[all[access].call].returned != nil
  }

  private func lastReads(of key: Int, after settled: Int) -> [Int] {
    let ended = writes[key].filter(hasEnded).map { history.calls[all[$0].call] }
    return sessions.compactMap { session in
      session.last { access in
        let call = history.calls[all[access].call]
        return !all[access].isWrite && all[access].key == key && call.invoked >= settled
          && ended.allSatisfy { $0.precedes(call) }
      }
    }
  }
}
