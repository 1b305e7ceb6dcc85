/// Returns the position of a percentile among `count` sorted samples, counting from 1. It's the first sample
/// that at least `percent` of the samples don't exceed.
@inlinable
package func nearestRank(ofPercentile percent: Int, among count: Int) -> Int {
  max(1, (count * percent + 99) / 100)
}

extension Array {
  /// Returns a percentile, from 0 to 100, by the nearest-rank method. Returns nil if the array is empty.
  @inlinable
  package func percentile(_ percent: Int, by areInIncreasingOrder: (Element, Element) -> Bool) -> Element? {
    isEmpty ? nil : sorted(by: areInIncreasingOrder)[nearestRank(ofPercentile: percent, among: count) - 1]
  }

  @_specialize(where Element == Int64)  // for unoptimized callers, which mostly have latencies
  package func percentile(_ percent: Int) -> Element? where Element: Comparable { percentile(percent, by: <) }
}
