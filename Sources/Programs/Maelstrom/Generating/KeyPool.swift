import Engine

/// The keys that requests currently use. A key that has had its share of writes makes way for a new one.
struct KeyPool: Sendable {
  private var keys: [Int]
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

  /// Returns every key or, if there are too many, a random stretch of them.
  func keysToRead(atMost limit: Int, _ random: inout Random) -> [Int] {
    guard keys.count > limit else { return keys }
    let start = random.integer(in: 0...keys.count - 1)
    return (start..<start + limit).map { keys[$0 % keys.count] }
  }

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
