import Engine

/// The keys that requests currently use. A key that has had its share of writes makes way for a new one.
struct KeyPool: Sendable {
  private(set) var keys: [Int]
  private var writeCounts: [Int]
  private var nextKey: Int
  private let maxWritesPerKey: Int

  init(count: Int, maxWritesPerKey: Int) {
    keys = Array(0..<count)
    writeCounts = Array(repeating: 0, count: count)
    nextKey = count
    self.maxWritesPerKey = maxWritesPerKey
  }

  func keyToRead(_ random: inout Random) -> Int { keys[random.integer(in: 0...keys.count - 1)] }

  mutating func keyToWrite(_ random: inout Random) -> Int {
    let slot = random.integer(in: 0...keys.count - 1)
    // Retiring a key only now gives clients a chance to read its last write.
    if writeCounts[slot] >= maxWritesPerKey {
      keys[slot] = nextKey
      writeCounts[slot] = 0
      nextKey += 1
    }
    writeCounts[slot] += 1
    return keys[slot]
  }
}
