/// A copy-on-write array that can check for sharing once for a whole batch of writes.
///
/// `Array` calls into the runtime on every write to ask whether its storage is shared. Those calls would
/// make the engine 25 to 45% slower. This type makes the same check by default, but skips it during a
/// *batch*, which lasts from `setExclusive(true)` to `setExclusive(false)`. Don't copy a buffer during a
/// batch: if the copy is still alive when the batch ends or the buffer grows, the program traps. Indices
/// are checked in every build.
struct UniqueBuffer<Element: Sendable>: @unchecked Sendable {
  private final class Storage {
    let base: UnsafeMutablePointer<Element>
    /// The number of elements for `deinit` to destroy. The count is stored behind a pointer because
    /// updating a class's stored property would cost an exclusivity check on each append.
    let count: UnsafeMutablePointer<Int>

    init(capacity: Int) {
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

  private var storage: Storage
  // Keeping the storage's pointers here as well saves a load on every access.
  private var base: UnsafeMutablePointer<Element>
  private var storageCount: UnsafeMutablePointer<Int>
  private var capacity: Int
  private(set) var count = 0
  /// Whether a batch of writes is in progress, so the storage is known not to be shared.
  private(set) var isExclusive = false

  init(capacity: Int) {
    self.capacity = Swift.max(1, capacity)
    storage = Storage(capacity: self.capacity)
    base = storage.base
    storageCount = storage.count
  }

  init(repeating element: Element, count: Int) {
    precondition(count >= 0, "negative count")
    self.init(capacity: count)
    base.initialize(repeating: element, count: count)
    self.count = count
    storageCount.pointee = count
  }

  init(_ elements: some Collection<Element>) {
    self.init(capacity: elements.count)
    for element in elements { append(element) }
  }

  subscript(index: Int) -> Element {
    @inline(__always)
    unsafeAddress {
      checkIndex(index)
      return UnsafePointer(base + index)
    }
    @inline(__always)
    unsafeMutableAddress {
      prepareToWrite()
      checkIndex(index)
      return base + index
    }
  }

  @inline(__always)
  mutating func append(_ element: Element) {
    prepareToWrite()
    if _slowPath(count == capacity) { grow() }
    let index = count
    (base + index).initialize(to: element)
    count = index &+ 1
    storageCount.pointee = index &+ 1
  }

  /// Replaces `count` elements, starting at `index`, with those of `other` starting at `start`.
  @inline(__always)
  mutating func overwrite(from index: Int, with other: UniqueBuffer, from start: Int, count: Int) {
    prepareToWrite()
    checkRange(from: index, count: count)
    other.checkRange(from: start, count: count)
    (base + index).update(from: other.base + start, count: count)
  }

  /// Lends the elements at the selected indices to `body`, as an array.
  ///
  /// The elements are moved into the array and back instead of copied. The engine passes nodes to invariants
  /// this way, and retaining and releasing the copies took two thirds of the time spent on those checks.
  ///
  /// - Precondition: `isSelected` returns the same results before and after `body`.
  @inline(__always)
  mutating func withElements(at isSelected: (Int) -> Bool, _ body: ([Element]) -> Void) {
    prepareToWrite()
    var selected: [Element] = []
    selected.reserveCapacity(count)
    for index in 0..<count where isSelected(index) { selected.append((base + index).move()) }
    body(selected)
    for index in (0..<count).reversed() where isSelected(index) {
      (base + index).initialize(to: selected.removeLast())
    }
    precondition(selected.isEmpty, "the selection changed")
  }

  /// Starts or ends a batch of writes that don't check for sharing.
  @inline(__always)
  mutating func setExclusive(_ isExclusive: Bool) {
    if self.isExclusive { checkNotCopied() } else { makeUnique() }
    self.isExclusive = isExclusive
  }

  @inline(__always)
  private mutating func prepareToWrite() {
    if _slowPath(!isExclusive) { makeUnique() }
    assert(isKnownUniquelyReferenced(&storage), "the buffer was copied during a batch of writes")
  }

  private mutating func checkNotCopied() {
    precondition(isKnownUniquelyReferenced(&storage), "the buffer was copied during a batch of writes")
  }

  @inline(__always)
  private func checkIndex(_ index: Int) {
    // As an unsigned number, a negative index is too large, so one comparison checks both bounds.
    precondition(UInt(bitPattern: index) < UInt(bitPattern: count), "index out of range")
  }

  @inline(__always)
  private func checkRange(from start: Int, count: Int) {
    precondition(start >= 0 && count >= 0 && count <= self.count &- start, "range out of bounds")
  }

  // The slow paths stay out of line, so that they don't add register pressure to every write.
  @inline(never)
  private mutating func makeUnique() {
    if isKnownUniquelyReferenced(&storage) { return }
    let copy = Storage(capacity: capacity)
    copy.base.initialize(from: base, count: count)
    adopt(copy)
  }

  @inline(never)
  private mutating func grow() {
    checkNotCopied()
    capacity *= 2
    let larger = Storage(capacity: capacity)
    larger.base.moveInitialize(from: base, count: count)
    storageCount.pointee = 0
    adopt(larger)
  }

  private mutating func adopt(_ newStorage: Storage) {
    storage = newStorage
    base = newStorage.base
    storageCount = newStorage.count
    storageCount.pointee = count
  }
}

extension UniqueBuffer where Element == UInt32 {
  /// Takes the elementwise maximum of two ranges of `count` elements, and stores it in this buffer. The
  /// ranges start at `index` in this buffer and at `start` in `other`.
  @inline(__always)
  mutating func formMaximum(from index: Int, with other: UniqueBuffer, from start: Int, count: Int) {
    prepareToWrite()
    checkRange(from: index, count: count)
    other.checkRange(from: start, count: count)
    let target = base + index
    let source = other.base + start
    for offset in 0..<count where source[offset] > target[offset] { target[offset] = source[offset] }
  }
}

extension UniqueBuffer: RandomAccessCollection {
  var startIndex: Int { 0 }
  @inline(__always) var endIndex: Int { count }
}
