import Engine

/// Counts the requests that succeeded and those that failed, for cards and charts.
struct Outcomes: Sendable {
  private(set) var served = 0
  private(set) var failed = 0
  private(set) var servedEachSecond = EachSecond()
  private(set) var failedEachSecond = EachSecond()
  /// Whether each of the last requests succeeded, oldest first.
  private(set) var recent: [Bool] = []

  /// The last requests as a strip of marks.
  var strip: Value { recent.isEmpty ? .none : .list(recent.map { .percent(ppm: $0 ? 1_000_000 : 0) }) }

  mutating func count(isServed: Bool, at time: Instant) {
    if isServed {
      served += 1
      servedEachSecond.count(at: time.microseconds)
    } else {
      failed += 1
      failedEachSecond.count(at: time.microseconds)
    }
    recent.append(isServed)
    if recent.count > 20 { recent.removeFirst() }
  }
}
