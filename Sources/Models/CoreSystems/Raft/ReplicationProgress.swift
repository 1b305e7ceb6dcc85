import Engine

/// How far a Raft leader has gotten in copying its log to each follower (Figure 2).
///
/// It starts over with each election, because another leader may have overwritten what a follower once had.
struct ReplicationProgress: Sendable {
  /// The next entry to send. It's an optimistic guess, which a failed consistency check corrects.
  private var nextIndex: [NodeID: Int] = [:]
  /// The last entry that each follower has confirmed. Only this counts toward a commit, since an entry that
  /// has merely been sent may never arrive.
  private(set) var matchIndex: [NodeID: Int] = [:]
  /// The reply that set each `matchIndex`. The protocol never reads it.
  private var matchReceipts: [NodeID: Receipt] = [:]

  /// Returns the replies in which some followers confirmed that they have the entry at `index`.
  func receipts(confirming index: Int, among peers: [NodeID]) -> [Receipt] {
    peers.filter { matchIndex[$0, default: 0] >= index }.compactMap { matchReceipts[$0] }
  }

  mutating func add(_ peer: NodeID, after lastIndex: Int) { nextIndex[peer] = lastIndex + 1 }

  func hasUnsentEntries<Command>(for peer: NodeID, in log: RaftLog<Command>) -> Bool {
    nextIndex[peer, default: 1] <= log.count
  }

  /// Returns up to `maxSize` entries for `peer`, or a heartbeat if there are none left to send. If the
  /// entries that it needs have been compacted, it gets the snapshot instead (§7).
  mutating func takeBatch<Command>(
    for peer: NodeID, from disk: RaftDisk<Command>, maxSize: Int, leaderCommit: Int, round: Int
  ) -> AppendEntries<Command> {
    let log = disk.log
    let next: Int = nextIndex[peer, default: 1]
    let needsSnapshot = next <= log.compactedCount
    let prevIndex = max(next - 1, log.compactedCount)
    let entries: [RaftEntry<Command>] =
      needsSnapshot || prevIndex == log.count ? [] : Array(log.entries(after: prevIndex).prefix(maxSize))
    // If this message is lost, the next one fails the consistency check.
    nextIndex[peer] = prevIndex + entries.count + 1
    return AppendEntries(
      term: disk.currentTerm, prevLog: log.position(at: prevIndex), entries: entries,
      leaderCommit: leaderCommit, round: round, snapshot: needsSnapshot ? log.snapshot : nil)
  }

  /// Replies can arrive out of order, so a success never moves either index backward.
  mutating func recordMatch(of peer: NodeID, through index: Int, receipt: Receipt) {
    if index > matchIndex[peer, default: 0] { matchReceipts[peer] = receipt }
    nextIndex[peer] = max(nextIndex[peer, default: 1], index + 1)
    matchIndex[peer] = max(matchIndex[peer, default: 0], index)
  }

  /// After a failed consistency check, lowers `nextIndex` to just past `index`, the last entry that might
  /// match. Returns false if it was already that low.
  mutating func backUp(_ peer: NodeID, toFollow index: Int) -> Bool {
    guard index + 1 < nextIndex[peer, default: 1] else { return false }
    nextIndex[peer] = index + 1
    return true
  }
}
