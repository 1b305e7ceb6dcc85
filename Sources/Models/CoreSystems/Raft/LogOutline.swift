import Engine

/// A fingerprint of the first `index` entries of a log.
struct LogPrefix: Hashable, Sendable {
  var index: Int = 0
  var digest: UInt64 = 0
}

/// Lets the invariants compare Raft logs without reading them whole. The protocol only asks it for lengths.
struct LogOutline: Equatable, Sendable {
  private struct Slot {
    /// A digest of the log up to here.
    let digest: UInt64
    let term: Int
    /// The index of the first entry in this unbroken run of the term.
    let termStart: Int
  }

  private var slots: PersistentArray<Slot> = []
  private(set) var whole: LogPrefix = LogPrefix()
  /// How many entries a snapshot covers.
  var compactedCount: Int = 0

  static func == (a: Self, b: Self) -> Bool { a.whole == b.whole && a.compactedCount == b.compactedCount }

  mutating func append(_ entry: String, term: Int) {
    var generator: Random = Random(seed: whole.digest, stream: entry)
    whole = LogPrefix(index: whole.index + 1, digest: generator.next())
    let termStart: Int = if let last = slots.last, last.term == term { last.termStart } else { whole.index }
    slots.append(Slot(digest: whole.digest, term: term, termStart: termStart))
  }

  mutating func truncate(to length: Int) {
    whole = prefix(through: length)
    slots.truncate(to: length)
  }

  /// Returns a fingerprint of the entries up to and including `index`.
  func prefix(through index: Int) -> LogPrefix {
    if index == whole.index { return whole }
    return LogPrefix(index: index, digest: index == 0 ? 0 : slots[index - 1].digest)
  }

  /// Whether this log starts with the entries that `prefix` identifies.
  func starts(with prefix: LogPrefix) -> Bool {
    prefix.index <= whole.index && self.prefix(through: prefix.index) == prefix
  }

  /// Checks the Log Matching property: finds the last index at which both logs have the same term, and
  /// returns whether they're identical up to that index.
  func matches(_ other: Self) -> Bool {
    var index: Int = min(whole.index, other.whole.index)
    while index >= max(1, compactedCount, other.compactedCount) {
      let ours: Slot = slots[index - 1]
      let theirs: Slot = other.slots[index - 1]
      if ours.term == theirs.term { return ours.digest == theirs.digest }
      index = max(ours.termStart, theirs.termStart) - 1
    }
    return true
  }
}
