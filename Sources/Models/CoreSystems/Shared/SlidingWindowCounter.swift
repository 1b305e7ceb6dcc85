import Engine

/// Counts the events in the last second. All times must come from the same clock.
package struct SlidingWindowCounter: Sendable {
  /// Event times in microseconds, oldest first.
  private var times: [Int64] = []

  package init() {}

  package mutating func record(_ time: Int64) {
    // Keep the times sorted even if the clock was set back.
    times.append(max(time, times.last ?? time))
    // Discard expired events in batches.
    if times.count >= 1_024 { times.removeFirst(times.count - count(at: time)) }
  }

  /// Returns the number of events in the second before `now`.
  package func count(at now: Int64) -> Int {
    times.count - times.partitioningIndex { $0 + 1_000_000 > now }
  }
}
