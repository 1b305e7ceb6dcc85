/// The call numbers of a write and of all the writes that it descends from, as a bit set.
package struct Lineage: Hashable, Sendable {
  private var words: [UInt64]

  package init(callNumber: Int, parents: [Lineage] = []) {
    words = Array(repeating: 0, count: callNumber / 64 + 1)
    words[callNumber / 64] = 1 << (callNumber % 64)
    for parent in parents { formUnion(parent) }
  }

  package mutating func formUnion(_ other: Lineage) {
    words += Array(repeating: 0, count: max(0, other.words.count - words.count))
    for (index, word) in other.words.enumerated() { words[index] |= word }
  }

  /// Hashes only the newest calls, since an invariant may hash every version after every event.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(words.count)
    hasher.combine(words.last)
  }

  package func contains(_ callNumber: Int) -> Bool {
    callNumber / 64 < words.count && words[callNumber / 64] & 1 << (callNumber % 64) != 0
  }
}
