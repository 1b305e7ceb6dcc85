/// A client of the kafka workload, which remembers how far it has read each log.
struct LogConsumer: Sendable {
  /// The next offset to poll in each log. A log that isn't listed starts at 0.
  private var positions: [String: Int] = [:]
  /// The last offset that the latest poll returned from each log, until it's committed.
  private var uncommitted: [(key: String, offset: Int)] = []
  /// The logs in which a poll found nothing new.
  private var exhausted: Set<String> = []

  func poll(_ keys: some Sequence<String>) -> String {
    "poll " + keys.map { "\($0) \(positions[$0] ?? 0)" }.joined(separator: " ")
  }

  /// Returns the request that commits what the latest poll returned, if there's anything to commit.
  mutating func commit() -> String? {
    defer { uncommitted = [] }
    guard !uncommitted.isEmpty else { return nil }
    return "commit_offsets " + uncommitted.map { "\($0.key) \($0.offset)" }.joined(separator: " ")
  }

  /// Moves past the messages in the reply to a poll.
  mutating func advance(past reply: JSON, to request: JSON) {
    uncommitted = []
    for (key, start) in request["offsets"]?.members ?? [] {
      let last = reply["msgs"]?[key]?.array?.compactMap { $0[0]?.int }.max()
      guard let last, last >= start.int ?? 0, last < .max else {
        exhausted.insert(key)
        continue
      }
      positions[key] = last + 1
      uncommitted.append((key, last))
    }
  }

  /// Returns the logs in which there's more to read, given the last offset in each.
  func unfinishedKeys(lastOffsets: [String: Int]) -> [String] {
    lastOffsets.filter { !exhausted.contains($0.key) && positions[$0.key] ?? 0 <= $0.value }.keys.sorted()
  }
}
