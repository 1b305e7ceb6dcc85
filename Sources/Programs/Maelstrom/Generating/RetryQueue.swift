import Engine

/// Gives a write an ID, and sends it again until it's served.
///
/// An ID is a user and a sequence number. A user has one write at a time, and it can go through any client.
///
/// Source: Ongaro and Ousterhout 2014, section 8.
struct RetryQueue: Sendable {
  /// The latest sequence number of each user.
  private var sequenceNumbers: [Int] = []
  private var idleUsers: [Int] = []
  private var failedRequests: [[Word]] = []

  /// Returns a new write with the next ID of an idle user.
  mutating func identifying(_ request: String) -> String {
    if idleUsers.isEmpty {
      idleUsers.append(sequenceNumbers.count)
      sequenceNumbers.append(0)
    }
    let user = idleUsers.removeFirst()
    sequenceNumbers[user] += 1
    return "\(request) as u\(user + 1) \(sequenceNumbers[user])"
  }

  /// Removes the oldest request that needs another attempt.
  mutating func nextRetry() -> [Word]? { failedRequests.isEmpty ? nil : failedRequests.removeFirst() }

  mutating func observe(_ finished: Operation) {
    guard let name = Workload.linKV.request(from: finished.words)?["client"]?.string,
      let user = Int(name.dropFirst())
    else { return }
    if Workload.linKV.wasServed(finished) {
      idleUsers.append(user - 1)
    } else {
      failedRequests.append(finished.words)
    }
  }
}
