import Engine

extension Shop {
  /// How far the relay has read a database's log, which is where it finds the outbox table's inserts.
  struct OutboxCursor: Equatable, Sendable, CustomStringConvertible {
    /// The number of entries that have been read.
    private(set) var position = 0
    /// Identifies the last of them, to detect a log that a failover has rewritten.
    private var checksum = 0

    private static let maxEventCount = 16
    private static let maxEntryCount = 500

    var description: String { "from \(position)" }

    /// Returns how many of a log's entries have been read, which is none if it's a different log now.
    func position(in log: some RandomAccessCollection<Change>) -> Int {
      guard position > 0, position <= log.count else { return 0 }
      return Self.checksum(of: log[log.index(log.startIndex, offsetBy: position - 1)]) == checksum
        ? position : 0
    }

    /// Returns the next few events in a log, and the cursor that follows them.
    ///
    /// - Parameter commitCount: How many entries are committed. The rest might still be rolled back.
    func read(_ log: some RandomAccessCollection<Change>, commitCount: Int) -> Answer {
      var next = position(in: log) == 0 ? OutboxCursor() : self
      var events: [Event] = []
      for change in log.prefix(commitCount).dropFirst(next.position).prefix(Self.maxEntryCount) {
        guard events.count < Self.maxEventCount else { break }
        if let event = change.outboxEvent { events.append(event) }
        next.position += 1
        next.checksum = Self.checksum(of: change)
      }
      return .outbox(events, next: next)
    }

    private static func checksum(of change: Change) -> Int {
      if case .order(let order) = change { return order.status == .placed ? order.id : -order.id }
      if case .price(_, _, let id) = change { return id }
      return 0
    }
  }
}

extension Shop.Change {
  /// The event that this transaction inserts into the outbox table, if any.
  var outboxEvent: Shop.Event? {
    guard case .order(let order) = self, order.writesOutbox else { return nil }
    return order.status == .canceled ? .canceled(order) : .placed(order)
  }
}
