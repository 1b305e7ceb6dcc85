/// Counts rounded latencies. Unlike percentiles, histograms can be added up.
package struct LatencyHistogram: Equatable, Sendable {
  package enum Resolution: Sendable {
    /// Rounds to two significant digits, as a monitoring system might.
    case coarse
    /// Rounds down to three significant digits or to the millisecond, whichever is finer. That's close enough
    /// to compare with a limit.
    case fine

    fileprivate func round(_ microseconds: Int64) -> Int64 {
      var unit: Int64 = 1
      switch self {
      case .coarse:
        while microseconds / unit >= 100 { unit *= 10 }
        return (microseconds + unit / 2) / unit * unit
      case .fine:
        while unit < 1_000, microseconds / unit >= 1_000 { unit *= 10 }
        return microseconds / unit * unit
      }
    }
  }

  private struct Bucket: Equatable {
    let microseconds: Int64
    var count: Int
  }

  private let resolution: Resolution
  /// Ordered by latency.
  private var buckets: [Bucket] = []
  private var sum: Int64 = 0
  package private(set) var count = 0

  package init(_ latencies: [Duration] = [], resolution: Resolution = .fine) {
    self.resolution = resolution
    for latency in latencies { record(latency) }
  }

  /// The mean of the exact latencies, or nil if there are none.
  package var mean: Duration? { count == 0 ? nil : .microseconds(sum / Int64(count)) }

  package mutating func record(_ latency: Duration) {
    let exact = max(0, latency.inMicroseconds)
    add(Bucket(microseconds: resolution.round(exact), count: 1))
    sum += exact
  }

  package mutating func merge(_ other: LatencyHistogram) {
    for bucket in other.buckets { add(bucket) }
    sum += other.sum
  }

  /// Returns a percentile by the nearest-rank method, or nil if there are no samples.
  package func percentile(_ percent: Int) -> Duration? {
    var remaining = nearestRank(ofPercentile: percent, among: count)
    for bucket in buckets {
      remaining -= bucket.count
      if remaining <= 0 { return .microseconds(bucket.microseconds) }
    }
    return nil
  }

  private mutating func add(_ bucket: Bucket) {
    let index = buckets.partitioningIndex { $0.microseconds >= bucket.microseconds }
    if index < buckets.count, buckets[index].microseconds == bucket.microseconds {
      buckets[index].count += bucket.count
    } else {
      buckets.insert(bucket, at: index)
    }
    count += bucket.count
  }
}
