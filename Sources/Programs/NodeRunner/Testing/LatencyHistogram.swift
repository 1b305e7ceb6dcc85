import Engine

/// Counts durations to three significant digits or to the millisecond, whichever is finer, so that any number
/// of runs can be combined in little memory.
package struct LatencyHistogram: Equatable, Sendable {
  /// The number of samples for each duration, in microseconds.
  private var counts: [Int64: Int] = [:]

  package init(_ durations: [Duration] = []) {
    for duration in durations {
      var unit: Int64 = 1
      while unit < 1_000, duration.inMicroseconds / unit >= 1_000 { unit *= 10 }
      counts[duration.inMicroseconds / unit * unit, default: 0] += 1
    }
  }

  package mutating func merge(_ other: LatencyHistogram) { counts.merge(other.counts, uniquingKeysWith: +) }

  /// Returns the shortest duration that at least `percent` of the samples don't exceed, or nil if there are
  /// no samples.
  package func percentile(_ percent: Int) -> Duration? {
    var remaining = (counts.values.reduce(0, +) * percent + 99) / 100
    for (microseconds, count) in counts.sorted(by: { $0.key < $1.key }) {
      remaining -= count
      if remaining <= 0 { return .microseconds(microseconds) }
    }
    return nil
  }
}
