import Checkers
import Engine

/// Tells a count of zero from a count that nobody took.
///
/// The checks of a history only understand reads and writes of a key. They say nothing about a payment or a
/// like, or about a read that can return several concurrent values.
extension World {
  /// How many acknowledged writes are gone, or nil if no write was checked for that.
  package var checkedLostWriteCount: Int? {
    let count = lostAcknowledgedCount
    let isChecked =
      count > 0 || schema.metrics.contains { $0.name == "lost_writes" }
      || history.contains { $0.effect == .write && $0.key != nil && $0.isAcknowledged }
    return isChecked ? count : nil
  }

  /// How many reads were stale, or nil if there were none to check, or some that can't be.
  package var checkedStaleReadCount: Int? {
    guard reasonReadsAreUnchecked == nil else { return nil }
    return storesSets ? History(of: self).staleSetReadCount : rows(of: "stale_reads")?.count
  }

  /// Why the run's reads can't be compared with its writes, as a clause, or nil if they can.
  package var reasonReadsAreUnchecked: String? {
    if hasReadsWithoutKeys, !storesSets {
      return "a read of \(schema.description.name) doesn't return the value of a single key"
    }
    let hasRead = history.contains { $0.effect == .read && $0.isAcknowledged }
    if hasRead { return nil }
    return history.contains { $0.effect == .read } ? "none of the reads succeeded" : "no client read a key"
  }

  /// The tables that leave out this run's requests, so that being empty proves nothing.
  package var uncheckedTables: [String] { uncheckedGuarantees.map { $0.table.rawValue } }

  /// The columns of `ops` that leave out this run's requests.
  package var uncheckedOperationColumns: [String] { uncheckedGuarantees.map { $0.column } }

  private var uncheckedGuarantees: [(table: HistoryGuarantee, column: String)] {
    if hasOnlyOtherRequests { return [(.staleReads, "stale"), (.lostAcked, "survives")] }
    return hasReadsWithoutKeys ? [(.staleReads, "stale")] : []
  }

  /// Whether some read is one that the engine's own tables and `linearizable` leave out.
  package var hasReadsWithoutKeys: Bool { history.contains { $0.effect == .read && $0.key == nil } }

  /// Whether there were requests, but none of them read or wrote a key.
  package var hasOnlyOtherRequests: Bool {
    operationCount > 0 && history.allSatisfy { $0.effect == .none || $0.key == nil }
  }
}
