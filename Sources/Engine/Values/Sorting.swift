extension Sequence {
  /// Returns the sorted elements, as `sorted(by:)` does, in less build time. Equal elements keep their order.
  @inlinable
  package func ordered(by precedes: (Element, Element) -> Bool) -> [Element] {
    let all = Array(self)
    return places(all.count, inOrder: { precedes(all[$0], all[$1]) }).map { all[$0] }
  }
  @inlinable
  package func ordered() -> [Element] where Element: Comparable { ordered(by: <) }
}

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

/// Returns the indices `0..<count`, sorted by a comparison of two indices.
///
/// The compiler specialises the library's sort for each element type and each comparison, which takes long.
/// This one copy serves all optimised modules.
@usableFromInline @inline(never)
package func places(_ count: Int, inOrder precedes: (Int, Int) -> Bool) -> [Int] {
  (0..<count).sorted(by: precedes)
}
