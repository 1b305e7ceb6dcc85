import Engine

/// An array that's cheap to change while copies of it exist. Use it for anything that grows on a disk.
///
/// The engine keeps a copy of each disk, so appending to an `Array` there would copy all of it every time.
/// This is a tree of small arrays, and a change copies only one path. The engine's `ChunkedArray` copies
/// more, but appends faster, which suits a trace that's rarely copied.
package struct PersistentArray<Element: Sendable>: Sendable {
  /// A subtree. Its `span` is the number of elements that each of its children can hold.
  private struct Tree {
    var children: [Tree] = []
    var leaf: [Element] = []

    func leaf(at index: Int, span: Int) -> [Element] {
      span == 1 ? leaf : children[index / span].leaf(at: index % span, span: span / leafSize)
    }

    /// Changes the leaf that holds an index, adding it if it's the next one.
    mutating func updateLeaf(at index: Int, span: Int, _ update: (inout [Element]) -> Void) {
      guard span > 1 else { return update(&leaf) }
      if index / span == children.count { children.append(Tree()) }
      children[index / span].updateLeaf(at: index % span, span: span / leafSize, update)
    }
  }

  /// The full leaves before `tailStart`. Any later ones are left over from a truncation, and never read.
  private var root = Tree()
  private var rootSpan = 1
  /// The last leaf, which is kept out of the tree because most reads and writes go there.
  private var tail: [Element] = []
  private var tailStart = 0
  package private(set) var count: Int = 0

  package init() {}

  private func leaf(at index: Int) -> [Element] {
    index >= tailStart ? tail : root.leaf(at: index, span: rootSpan)
  }

  /// Returns the elements that it has in a range. In a module that isn't optimized, a slice is far slower.
  package func elements(from start: Int, to end: Int = .max) -> [Element] {
    start < Swift.min(end, count) ? (start..<Swift.min(end, count)).map { self[$0] } : []
  }

  /// Removes all but the first `length` elements.
  package mutating func truncate(to length: Int) {
    precondition(length >= 0 && length <= count, "length out of range")
    if length < tailStart {
      tail = leaf(at: length)
      tailStart = length - length % Self.leafSize
    }
    tail.removeLast(tailStart + tail.count - length)
    count = length
  }
}

extension PersistentArray: PersistentCollection, MutableCollection {
  /// Walks down the tree once for each leaf, instead of once for each element.
  package struct Iterator: IteratorProtocol {
    fileprivate let base: PersistentArray
    fileprivate var leaf = [Element]().makeIterator()
    fileprivate var nextLeafStart = 0

    package mutating func next() -> Element? {
      if let element = leaf.next() { return element }
      guard nextLeafStart < base.count else { return nil }
      leaf = base.leaf(at: nextLeafStart).makeIterator()
      nextLeafStart += leafSize
      return leaf.next()
    }
  }

  package var startIndex: Int { 0 }
  package var endIndex: Int { count }
  package var isEmpty: Bool { count == 0 }
  package var last: Element? { count == 0 ? nil : self[count - 1] }

  package func makeIterator() -> Iterator { Iterator(base: self) }

  package subscript(index: Int) -> Element {
    get { index >= tailStart ? tail[index - tailStart] : leaf(at: index)[index % Self.leafSize] }
    set {
      if index >= tailStart {
        tail[index - tailStart] = newValue
      } else {
        root.updateLeaf(at: index, span: rootSpan) { $0[index % Self.leafSize] = newValue }
      }
    }
  }
}

extension PersistentArray: RangeReplaceableCollection, ExpressibleByArrayLiteral {
  package init(arrayLiteral elements: Element...) { self.init(elements) }

  package mutating func append(_ element: Element) {
    if tail.count == Self.leafSize {
      if tailStart == rootSpan * Self.leafSize {
        root = Tree(children: [root])
        rootSpan = tailStart
      }
      root.updateLeaf(at: tailStart, span: rootSpan) { [tail] in $0 = tail }
      tailStart += tail.count
      tail = []
    }
    tail.append(element)
    count += 1
  }

  /// - Complexity: Linear in the number of elements from the start of the range on.
  package mutating func replaceSubrange(_ range: Range<Int>, with elements: some Collection<Element>) {
    let rest = Array(self[range.upperBound...])
    truncate(to: range.lowerBound)
    for element in elements { append(element) }
    for element in rest { append(element) }
  }
}

extension PersistentArray: Equatable where Element: Equatable {
  package static func == (a: Self, b: Self) -> Bool { a.count == b.count && a.elementsEqual(b) }
}

extension PersistentArray: Hashable where Element: Hashable {
  package func hash(into hasher: inout Hasher) {
    hasher.combine(count)
    for element in self { hasher.combine(element) }
  }
}
