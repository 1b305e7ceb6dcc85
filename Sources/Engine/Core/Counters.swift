/// A fixed number of counters that take one byte each, as long as all of them are small.
///
/// A thousand nodes have a million links, and few messages go over each. In bytes, their counts fit into the
/// cache of a processor, and a snapshot copies 1 MB instead of 4 MB. W2 runs about a quarter faster.
struct Counters: Sendable {
  private var small: UniqueBuffer<UInt8>
  /// What each counter has beyond 255. It is empty until the first one needs it.
  private var excess = UniqueBuffer<UInt32>(capacity: 0)

  init(count: Int) { small = UniqueBuffer(repeating: 0, count: count) }

  var bytes: Int { small.count + excess.count * MemoryLayout<UInt32>.stride }

  subscript(index: Int) -> Int { Int(small[index]) + (excess.isEmpty ? 0 : Int(excess[index])) }

  /// Adds one to a counter, and returns its new value.
  @inline(__always)
  mutating func increment(_ index: Int) -> UInt32 {
    if small[index] < .max {
      small[index] &+= 1
      return UInt32(small[index])
    }
    if excess.isEmpty { widen() }
    excess[index] &+= 1
    return UInt32(UInt8.max) &+ excess[index]
  }
  @inline(never)
  private mutating func widen() { excess = UniqueBuffer(repeating: 0, count: small.count) }

  mutating func setExclusive(_ isExclusive: Bool) {
    small.setExclusive(isExclusive)
    excess.setExclusive(isExclusive)
  }
}
