/// A list that grows at its end. Its copies share full leaves, so a snapshot after a million elements costs
/// hardly more than one after ten.
///
/// The elements are in leaves of 512, and the leaves in groups of 64. When a copy grows, it copies at most
/// one leaf, one group of references to leaves, and the list of groups.
struct ChunkedArray<Element: Sendable>: Sendable {
  private static var leafBits: Int { 9 }
  private static var leafSize: Int { 1 << leafBits }
  private static var groupSize: Int { 64 }

  private var groups: [[UniqueBuffer<Element>]] = []
  /// The number of leaves in `groups`.
  private var grouped = 0
  /// The full leaves that are not in a group yet.
  private var leaves: [UniqueBuffer<Element>] = []
  private var tail = UniqueBuffer<Element>(capacity: 8)
  /// The number of elements in full leaves.
  private var filed = 0

  var count: Int { filed &+ tail.count }
  var bytes: Int { count * MemoryLayout<Element>.stride }

  subscript(index: Int) -> Element {
    @inline(__always)
    get {
      if index >= filed { return tail[index &- filed] }
      let leaf = index >> Self.leafBits
      return leaf >= grouped ? leaves[leaf &- grouped][index & (Self.leafSize - 1)] : early(index)
    }
    set {
      let leaf = index >> Self.leafBits
      let offset = index & (Self.leafSize - 1)
      if leaf >= grouped + leaves.count {
        tail.makeUnique()
        tail[offset] = newValue
      } else if leaf >= grouped {
        leaves[leaf - grouped].makeUnique()
        leaves[leaf - grouped][offset] = newValue
      } else {
        groups[leaf / Self.groupSize][leaf % Self.groupSize].makeUnique()
        groups[leaf / Self.groupSize][leaf % Self.groupSize][offset] = newValue
      }
    }
  }

  @inline(never)
  private func early(_ index: Int) -> Element {
    let leaf = index >> Self.leafBits
    return groups[leaf / Self.groupSize][leaf % Self.groupSize][index & (Self.leafSize - 1)]
  }

  mutating func append(_ element: Element) {
    tail.makeUnique()
    push(element)
  }

  /// Appends without checking whether a copy shares the tail.
  ///
  /// - Precondition: `makeUnique` was called after the list was last copied.
  @inline(__always)
  mutating func push(_ element: Element) {
    if _slowPath(tail.isFull) { makeRoom() }
    tail.appendWithinCapacity(element)
  }

  mutating func makeUnique() { tail.makeUnique() }

  /// Lets the first leaf grow to the size of a leaf, and then begins the next one.
  @inline(never)
  @_semantics("optimize.sil.specialize.generic.never")
  private mutating func makeRoom() {
    guard tail.count == Self.leafSize else { return tail.grow() }
    leaves.append(tail)
    filed += Self.leafSize
    tail = UniqueBuffer(capacity: Self.leafSize)
    if leaves.count == Self.groupSize {
      groups.append(leaves)
      grouped += Self.groupSize
      leaves = []
    }
  }
}

extension ChunkedArray: RandomAccessCollection {
  var startIndex: Int { 0 }
  var endIndex: Int { count }
}
