extension Array {
  /// Returns the first index whose element meets the condition, or `count`. It uses a binary search, so all
  /// elements after the first match must match too.
  @inlinable
  package func partition(where meets: (Element) -> Bool) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if meets(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
