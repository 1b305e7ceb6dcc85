/// A list whose copies share memory until one of them is changed, like those of an array.
///
/// Before a change, the caller has to call `makeUnique`, and once is enough for many events. An array would
/// check at each write, which is most of the cost of a small event.
struct UniqueBuffer<Element: Sendable>: @unchecked Sendable {
  private final class Memory {
    let base: UnsafeMutablePointer<Element>
    let capacity: Int
    /// The number of elements. It is behind a pointer, so that Swift need not check for exclusive access when
    /// it is written.
    let count: UnsafeMutablePointer<Int>
    init(capacity: Int) {
      self.capacity = capacity
      base = .allocate(capacity: capacity)
      count = .allocate(capacity: 1)
      count.initialize(to: 0)
    }
    deinit {
      base.deinitialize(count: count.pointee)
      base.deallocate()
      count.deallocate()
    }
  }
  private var memory: Memory
  fileprivate var base: UnsafeMutablePointer<Element>
  private(set) var count = 0
  /// Where `memory` has the count as well, because it must know how many elements to destroy. It lags
  /// behind for elements without references, which need not be destroyed.
  private var end: UnsafeMutablePointer<Int>
  private var capacity: Int

  init(capacity: Int) {
    memory = Memory(capacity: Swift.max(1, capacity))
    base = memory.base
    end = memory.count
    self.capacity = memory.capacity
  }
  init(repeating element: Element, count: Int) {
    self.init(capacity: count)
    base.initialize(repeating: element, count: count)
    self.count = count
    end.pointee = count
  }
  init(_ elements: some Collection<Element>) {
    self.init(capacity: elements.count)
    for element in elements { append(element) }
  }

  subscript(index: Int) -> Element {
    @inline(__always)
    unsafeAddress {
      assert(UInt(bitPattern: index) < UInt(bitPattern: count), "no element there")
      return UnsafePointer(base + index)
    }
    @inline(__always)
    unsafeMutableAddress {
      assertUnique()
      assert(UInt(bitPattern: index) < UInt(bitPattern: count), "no element there")
      return base + index
    }
  }

  @inline(__always)
  mutating func append(_ element: Element) {
    if _slowPath(isFull) { grow() }
    appendWithinCapacity(element)
  }
  var isFull: Bool { count == capacity }
  /// - Precondition: the list is not full.
  @inline(__always)
  mutating func appendWithinCapacity(_ element: Element) {
    assertUnique()
    assert(!isFull, "no room there")
    let place = count
    (base + place).initialize(to: element)
    count = place &+ 1
    if !_isPOD(Element.self) { end.pointee = place &+ 1 }
  }

  /// Replaces `count` elements from `place` on with the elements of another list from `start` on.
  @inline(__always)
  mutating func overwrite(from place: Int, with other: UniqueBuffer, from start: Int, count: Int) {
    assertUnique()
    precondition(place + count <= self.count && start + count <= other.count, "no elements there")
    (base + place).update(from: other.base + start, count: count)
  }

  /// Moves the elements at some indexes into an array. The list must not be used until `putBack` has them.
  ///
  /// A copy would count each reference in each element twice. For the nodes that invariants read after every
  /// event, that took two thirds of the time of the check.
  @inline(__always)
  mutating func takeOut(where isTaken: (Int) -> Bool) -> [Element] {
    assertUnique()
    return Array(unsafeUninitializedCapacity: count) { [base, count] array, taken in
      for index in 0..<count where isTaken(index) {
        (array.baseAddress.unsafelyUnwrapped + taken).moveInitialize(from: base + index, count: 1)
        taken += 1
      }
    }
  }
  /// Moves the elements back. `isTaken` must name the same indexes as it did for `takeOut`.
  @inline(__always)
  mutating func putBack(_ array: inout [Element], where isTaken: (Int) -> Bool) {
    for index in (0..<count).reversed() where isTaken(index) {
      (base + index).initialize(to: array.removeLast())
    }
  }

  /// Copies the elements if another list shares them.
  @inline(__always)
  mutating func makeUnique() {
    if !isKnownUniquelyReferenced(&memory) { copy() }
  }

  // Copying and growing are rare. Inlined, they would take registers from every append, and be compiled
  // again for each system.
  @inline(never)
  @_semantics("optimize.sil.specialize.generic.never")
  private mutating func copy() {
    let fresh = Memory(capacity: capacity)
    fresh.base.initialize(from: base, count: count)
    fresh.count.pointee = count
    adopt(fresh)
  }
  /// Doubles the capacity.
  @inline(never)
  @_semantics("optimize.sil.specialize.generic.never")
  mutating func grow() {
    assertUnique()
    let fresh = Memory(capacity: capacity * 2)
    fresh.base.moveInitialize(from: base, count: count)
    fresh.count.pointee = count
    end.pointee = 0
    adopt(fresh)
  }
  private mutating func adopt(_ fresh: Memory) {
    memory = fresh
    base = fresh.base
    end = fresh.count
    capacity = fresh.capacity
  }

  /// Checks in debug builds that no copy shares the memory. Otherwise a change would change the copy as well.
  @inline(__always)
  fileprivate mutating func assertUnique() {
    assert(isKnownUniquelyReferenced(&memory), "a shared list is changed: makeUnique comes first")
  }
}

extension UniqueBuffer where Element == UInt32 {
  /// Sets each of `count` elements from `place` on to the maximum of itself and the element of another list,
  /// whose elements are taken from `start` on.
  @inline(__always)
  mutating func raise(from place: Int, to other: UniqueBuffer, from start: Int, count: Int) {
    assertUnique()
    precondition(place + count <= self.count && start + count <= other.count, "no elements there")
    let own = base + place
    let its = other.base + start
    for index in 0..<count where its[index] > own[index] { own[index] = its[index] }
  }
}

extension UniqueBuffer: RandomAccessCollection {
  var startIndex: Int { 0 }
  @inline(__always) var endIndex: Int { count }
}
