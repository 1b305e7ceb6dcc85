import Engine

/// A set of keys, which are numbers from 0 to 1023. It is one value without memory of its own, because a node
/// saves its disk after every event.
struct KeySet: Equatable, Sendable, Readable {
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
    var both = self
    both.bits &= other.bits
    return both
  }
  /// The keys that are in at least `count` of the sets.
  static func inAtLeast(_ count: Int, of sets: [KeySet]) -> KeySet {
    // At each index, the keys that are in more than so many of the sets until now.
    var levels = Array(repeating: KeySet(), count: count)
    for set in sets {
      for level in stride(from: count - 1, to: 0, by: -1) {
        levels[level].formUnion(levels[level - 1].intersection(set))
      }
      levels[0].formUnion(set)
    }
    return levels[count - 1]
  }
  /// The lowest of the keys, `count` of them at most.
  func prefix(_ count: Int) -> KeySet {
    var first = KeySet()
    var rest = self
    var missing = count
    for word in 0..<16 {
      while missing > 0, rest.bits[word] != 0 {
        let lowest = rest.bits[word] & (~rest.bits[word] &+ 1)
        first.bits[word] |= lowest
        rest.bits[word] ^= lowest
        missing -= 1
      }
    }
    return first
  }
  /// People read how many there are.
  var fields: [Field] { [Field(name: "count", value: .int(count))] }
}
