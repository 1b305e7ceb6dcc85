/// A set of call numbers that's cheap to keep on a disk. See `PersistentArray`.
package struct CallSet: Hashable, Sendable, CustomReflectable {
  /// One bit for each call, up to the highest in the set.
  private var words = PersistentArray<UInt64>()
  package private(set) var count = 0

  package init() {}

  /// The members, in ascending order.
  package var numbers: [Int] { intersection(self) }

  package var customMirror: Mirror { Mirror(self, unlabeledChildren: numbers, displayStyle: .set) }

  package func contains(_ number: Int) -> Bool {
    number / 64 < words.count && words[number / 64] & 1 << (number % 64) != 0
  }

  /// Adds a number, and returns whether it's new.
  @discardableResult
  package mutating func insert(_ number: Int) -> Bool {
    if contains(number) { return false }
    while words.count <= number / 64 { words.append(0) }
    words[number / 64] |= 1 << (number % 64)
    count += 1
    return true
  }

  /// Returns the numbers in both sets, in ascending order. It looks no further than either one's highest.
  package func intersection(_ other: CallSet) -> [Int] {
    var numbers: [Int] = []
    for index in 0..<min(words.count, other.words.count) {
      var bits = words[index] & other.words[index]
      while bits != 0 {
        numbers.append(64 * index + bits.trailingZeroBitCount)
        bits &= bits - 1
      }
    }
    return numbers
  }
}
