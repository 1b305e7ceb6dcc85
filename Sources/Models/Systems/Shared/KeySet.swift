import Engine

/// A bit set of keys in `0..<1024`. It's stored inline, with no heap allocation, because a node's disk is
/// copied after every event.
struct KeySet: Equatable, Sendable, Inspectable {
  private var bits = SIMD16<UInt64>()

  init() {}
  init(_ keys: some Sequence<Int>) { for key in keys { insert(key) } }

  var isEmpty: Bool { bits == SIMD16() }
  var count: Int { (0..<16).reduce(0) { $0 + bits[$1].nonzeroBitCount } }
  func contains(_ key: Int) -> Bool { bits[key / 64] & 1 << UInt64(key % 64) != 0 }
  mutating func insert(_ key: Int) { bits[key / 64] |= 1 << UInt64(key % 64) }
  mutating func formUnion(_ other: KeySet) { bits |= other.bits }
  mutating func subtract(_ other: KeySet) { bits &= ~other.bits }

  func intersection(_ other: KeySet) -> KeySet {
    var result = self
    result.bits &= other.bits
    return result
  }

  /// Returns the keys that appear in at least `count` of the sets. `count` must be positive.
  static func inAtLeast(_ count: Int, of sets: [KeySet]) -> KeySet {
    // levels[i] holds the keys that have appeared in more than i sets so far.
    var levels = Array(repeating: KeySet(), count: count)
    for set in sets {
      for level in stride(from: count - 1, to: 0, by: -1) {
        levels[level].formUnion(levels[level - 1].intersection(set))
      }
      levels[0].formUnion(set)
    }
    return levels[count - 1]
  }

  /// Returns the `count` smallest keys, or all of them if there are fewer.
  func prefix(_ count: Int) -> KeySet {
    var result = KeySet()
    var remaining = self
    var needed = count
    for word in 0..<16 {
      while needed > 0, remaining.bits[word] != 0 {
        let lowestBit = remaining.bits[word] & (~remaining.bits[word] &+ 1)
        result.bits[word] |= lowestBit
        remaining.bits[word] ^= lowestBit
        needed -= 1
      }
    }
    return result
  }

  /// The inspector shows only the number of keys.
  var fields: [Field] { [Field(name: "count", value: .int(count))] }
}
