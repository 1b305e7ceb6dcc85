import Engine

extension Shop {
  /// A database's changes in commit order, and which primary wrote each stretch of them.
  struct WriteAheadLog: Sendable, RandomAccessCollection {
    struct Entry: Sendable {
      let change: Change
      /// When it was committed, on the primary's wall clock.
      let time: Instant
    }

    /// The offset at which an epoch's primary took over, like a line of PostgreSQL's timeline history.
    struct Reign: Equatable, Sendable {
      let epoch: Int
      let start: Int
    }

    private(set) var entries = ChunkedArray<Entry>()
    /// Oldest first, and never empty.
    private(set) var reigns = [Reign(epoch: 1, start: 0)]

    var startIndex: Int { 0 }
    var endIndex: Int { entries.count }
    subscript(offset: Int) -> Change { entries[offset].change }

    /// The epoch of the latest primary that this log has caught up with.
    var epoch: Int { reigns[reigns.count - 1].epoch }

    /// Of two logs, the one with the greater progress is more up to date.
    var progress: (epoch: Int, length: Int) { (epoch, count) }

    mutating func append(_ entry: Entry) { entries.append(entry) }
    mutating func beginReign(_ epoch: Int) { reigns.append(Reign(epoch: epoch, start: count)) }

    /// Returns how many of the entries belong to another log's history. The rest have diverged from it.
    func length(within history: [Reign]) -> Int {
      let shared = zip(reigns, history).prefix { $0 == $1 }.count
      let ownEnd = shared < reigns.count ? reigns[shared].start : count
      return shared < history.count ? Swift.min(ownEnd, history[shared].start) : ownEnd
    }

    /// Makes this log a prefix of a primary's, and extends it with `new` unless that would leave a gap.
    ///
    /// - Returns: The changes that had to be removed.
    mutating func follow(_ history: [Reign], adding new: [Entry], at offset: Int) -> [Change] {
      let length = length(within: history)
      let removed = Array(self[length...])
      if !removed.isEmpty { entries = entries.prefix(length).reduce(into: ChunkedArray()) { $0.append($1) } }
      if offset <= length {
        for entry in new.dropFirst(length - offset) { entries.append(entry) }
      }
      let end = count
      reigns = history.filter { $0.start <= end }
      return removed
    }
  }
}
