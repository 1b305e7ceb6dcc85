/// A fixed-size array of counters that use one byte each. Once any of them exceeds 255, a second, wider
/// array holds the excess.
///
/// A thousand nodes have a million links, each carrying few messages. At one byte per link, the counts fit in
/// the CPU cache and a snapshot copies 1 MB instead of 4 MB, which makes `netsplit-bench events W2` about 25%
/// faster.
struct Counters: Sendable {
  /// Each counter's value, capped at 255.
  private var cappedCounts: UniqueBuffer<UInt8>
  /// The amount by which each counter exceeds 255. Empty until the first counter overflows.
  private var excess = UniqueBuffer<UInt32>(capacity: 0)

  init(count: Int) { cappedCounts = UniqueBuffer(repeating: 0, count: count) }

  var bytes: Int { cappedCounts.count + excess.count * MemoryLayout<UInt32>.stride }

  subscript(index: Int) -> Int { Int(cappedCounts[index]) + (excess.isEmpty ? 0 : Int(excess[index])) }

  var total: Int { (0..<cappedCounts.count).reduce(0) { $0 + self[$1] } }

  /// Increments a counter and returns its new value.
  @inline(__always)
  mutating func increment(_ index: Int) -> UInt32 {
    if cappedCounts[index] < .max {
      cappedCounts[index] &+= 1
      return UInt32(cappedCounts[index])
    }
    if excess.isEmpty { widen() }
    excess[index] &+= 1
    return UInt32(UInt8.max) &+ excess[index]
  }

  @inline(never)
  private mutating func widen() { excess = UniqueBuffer(repeating: 0, count: cappedCounts.count) }

  mutating func setExclusive(_ isExclusive: Bool) {
    cappedCounts.setExclusive(isExclusive)
    excess.setExclusive(isExclusive)
  }
}
