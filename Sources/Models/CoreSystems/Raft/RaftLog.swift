import Engine

/// A log entry: a client's command or a new membership, and the term in which the leader created it.
struct RaftEntry<Command: CustomStringConvertible & Sendable>: CustomStringConvertible, Sendable {
  let term: Int
  /// Nil for a membership, and for the no-op entry that starts a leader's term.
  var command: Command?
  /// The client's operation number, which stays the same across retries. Nil if there's no command.
  var serial: Int?
  var membership: RaftMembership?

  /// The command or the membership in words, or nil for a no-op.
  var content: String? { command?.description ?? membership?.description }
  var description: String { "\(term):\(content ?? "-")" }
}

/// The term and index of a log entry. Of two logs, the one whose last entry compares greater is more up to
/// date (§5.4.1).
///
/// The term comes first, because length proves nothing: an isolated leader can pile up uncommitted entries
/// while it misses the ones that its successor commits.
struct LogPosition: Comparable, CustomStringConvertible, Sendable {
  let term: Int
  let index: Int

  static func < (lhs: Self, rhs: Self) -> Bool { (lhs.term, lhs.index) < (rhs.term, rhs.index) }

  var description: String { "\(index) (term \(term))" }
}

/// What replaces the entries at the start of a log (§7). Every log begins with an empty one.
struct RaftSnapshot: Sendable {
  /// The last entry that the snapshot covers.
  fileprivate(set) var last = LogPosition(term: 0, index: 0)
  fileprivate(set) var state = KeyValueState()
  /// The last membership among those entries, if there was one. Without it, compaction would send a server
  /// back to counting majorities of the original voters.
  fileprivate var membership: RaftMembership?
  /// The outline of those entries, so that invariants can still compare them.
  fileprivate var outline = LogOutline()
}

/// A Raft log. Indexes start at 1, as in the paper, and index 0 stands for the empty log.
struct RaftLog<Command: CustomStringConvertible & Sendable>: Sendable {
  @Boxed private(set) var snapshot = RaftSnapshot()
  /// The entries that follow the snapshot.
  private(set) var entries = PersistentArray<RaftEntry<Command>>()
  private(set) var outline = LogOutline()
  /// The indexes of the `entries` that hold a membership.
  private(set) var membershipIndexes: [Int] = []
  /// The entries that the latest truncation removed. Only the diagram uses them.
  private(set) var discarded: [RaftEntry<Command>] = []

  /// The number of entries, including those that the snapshot covers.
  var count: Int { outline.whole.index }
  var compactedCount: Int { outline.compactedCount }
  var lastPosition: LogPosition { position(at: count) }

  /// The entries, formatted for display.
  var displayValue: Value {
    let start: [Value] = compactedCount == 0 ? [] : [.text("snapshot:\(compactedCount)")]
    return .list(start + entries.map { .text("\($0)") })
  }

  /// The entry at an index that the snapshot doesn't cover.
  subscript(index: Int) -> RaftEntry<Command> { entries[index - compactedCount - 1] }

  /// The entries that follow `index`, which mustn't be before the end of the snapshot.
  func entries(after index: Int) -> Slice<PersistentArray<RaftEntry<Command>>> {
    entries[(index - compactedCount)...]
  }

  /// Returns the position at an index, which mustn't be before the end of the snapshot.
  func position(at index: Int) -> LogPosition {
    index == compactedCount ? snapshot.last : LogPosition(term: self[index].term, index: index)
  }

  /// Whether the log has a leader's entry. Compacted entries were committed, so every leader agrees on them.
  func contains(_ entry: LogPosition) -> Bool {
    entry.index < compactedCount || (entry.index <= count && position(at: entry.index) == entry)
  }

  /// Returns the membership that's in effect at an index, or nil if no entry up to there has changed it.
  func membership(at index: Int) -> RaftMembership? {
    if membershipIndexes.count == 0, compactedCount == 0 { return nil }
    return membershipIndexes.last { $0 <= index }.flatMap { self[$0].membership } ?? snapshot.membership
  }

  mutating func append(_ entry: RaftEntry<Command>) {
    outline.append(entry.description, term: entry.term)
    entries.append(entry)
    if entry.membership != nil { membershipIndexes.append(count) }
  }

  /// Removes the entry at `index` and all that follow it.
  mutating func truncate(from index: Int) {
    discarded = Array(entries(after: index - 1))
    entries.removeLast(discarded.count)
    outline.truncate(to: index - 1)
    membershipIndexes.removeAll { $0 >= index }
  }

  /// Replaces the entries up to `index` with the state that results from applying them.
  mutating func compact(through index: Int, into state: KeyValueState) {
    let remaining = PersistentArray(entries(after: index))
    snapshot = RaftSnapshot(
      last: position(at: index), state: state, membership: membership(at: index),
      outline: outline)
    outline.compactedCount = index
    snapshot.outline.truncate(to: index)
    snapshot.outline.compactedCount = index
    entries = remaining
    membershipIndexes.removeAll { $0 <= index }
  }

  /// Replaces the whole log with a leader's snapshot.
  mutating func install(_ snapshot: RaftSnapshot) {
    self = RaftLog()
    self.snapshot = snapshot
    outline = snapshot.outline
  }

  func prefix(through index: Int) -> LogPrefix { outline.prefix(through: index) }
  func starts(with prefix: LogPrefix) -> Bool { outline.starts(with: prefix) }
  func matches(_ other: Self) -> Bool { outline.matches(other.outline) }
}
