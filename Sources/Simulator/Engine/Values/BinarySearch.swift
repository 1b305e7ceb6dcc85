extension RandomAccessCollection {
  /// Returns the index of the first element that satisfies the predicate, or `endIndex` if none does.
  ///
  /// This is a binary search with the same name and contract as the one in swift-algorithms.
  ///
  /// - Precondition: Every element that satisfies the predicate comes after every element that doesn't.
  /// - Complexity: O(log *n*)
  @inlinable
  package func partitioningIndex(where belongsInSecondPartition: (Element) -> Bool) -> Index {
    var low = startIndex
    var high = endIndex
    while low < high {
      let middle = index(low, offsetBy: distance(from: low, to: high) / 2)
      if belongsInSecondPartition(self[middle]) {
        high = middle
      } else {
        low = index(after: middle)
      }
    }
    return low
  }
}
