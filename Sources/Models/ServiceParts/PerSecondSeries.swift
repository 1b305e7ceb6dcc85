import Engine

/// Counts the events in each second, starting at second 0. Times are in microseconds.
package struct PerSecondSeries: Sendable {
  package private(set) var values: [Int] = []
  /// The maximum number of seconds to append at once. After a larger clock jump, updates go to the last
  /// existing second.
  private static let maxJump = 100_000

  package init() {}

  /// Increments the count for the second that contains `time`.
  package mutating func increment(at time: Int64) {
    extend(to: time)
    if !values.isEmpty { values[index(of: time)] += 1 }
  }

  private mutating func extend(to time: Int64) {
    let missingCount = Int(time / 1_000_000) + 1 - values.count
    if (1...Self.maxJump).contains(missingCount) { values += Array(repeating: 0, count: missingCount) }
  }

  private func index(of time: Int64) -> Int { min(max(0, Int(time / 1_000_000)), values.count - 1) }

  /// Returns the sum of the counts in the last few complete seconds.
  package func total(inLast secondCount: Int, at now: Instant) -> Int {
    let end = Int(now.microseconds / 1_000_000)
    return values.prefix(end).dropFirst(max(0, end - secondCount)).reduce(0, +)
  }

  /// Returns the values, padded so that every second completed by `now` has one.
  package func series(until now: Instant) -> [Int] {
    let missingCount = Int(now.microseconds / 1_000_000) - values.count
    return missingCount > 0 ? values + Array(repeating: 0, count: missingCount) : values
  }
}
