import Engine

/// Something that a node records on behalf of a client's call.
package protocol CallRecord: Hashable, Sendable {
  /// The number of that call, if it's known.
  var loggedCall: Int? { get }
}

/// A `PersistentArray` that can find a recent call, or compare itself to another log, without a full scan.
package struct CallLog<Element: CallRecord>: Sendable {
  /// An element, and a summary of the log up to and including it.
  fileprivate struct Slot {
    let element: Element
    let highestCall: Int
    /// It changes with each launch, so it's only good for comparing.
    let hash: Int
  }

  private var slots = PersistentArray<Slot>()
  package private(set) var count: Int = 0
  /// The last slot's hash, which most comparisons need.
  private var wholeHash: Int?

  package init() {}

  /// Returns the index of the call's last record that satisfies the predicate.
  ///
  /// - Complexity: Linear in the number of records since the first one of this call or a later call.
  package func lastIndex(ofCall number: Int, where predicate: (Element) -> Bool = { _ in true }) -> Int? {
    var index = count - 1
    while index >= 0, case let slot = slots[index], slot.highestCall >= number {
      if slot.element.loggedCall == number, predicate(slot.element) { return index }
      index -= 1
    }
    return nil
  }

  package func last(ofCall number: Int, where predicate: (Element) -> Bool = { _ in true }) -> Element? {
    lastIndex(ofCall: number, where: predicate).map { self[$0] }
  }

  package func contains(call number: Int) -> Bool { lastIndex(ofCall: number) != nil }

  /// Returns those of some calls that the log has a record of. It takes one pass, however many they are.
  package func calls(among numbers: [Int]) -> Set<Int> {
    guard let lowest = numbers.min() else { return [] }
    let first = indices.partitioningIndex { slots[$0].highestCall >= lowest }
    return Set(self[first...].compactMap(\.loggedCall)).intersection(numbers)
  }

  /// Compares the logs by their hashes, whatever their length.
  ///
  /// - Precondition: A record hashes everything that its `==` compares.
  package func hasPrefix(_ other: Self) -> Bool {
    guard other.count < count else { return self == other }
    return other.count == 0 || slots[other.count - 1].hash == other.wholeHash
  }

  /// Returns the records that would be lost if `other` replaced this log.
  package func records(missingFrom other: Self) -> [Element] {
    if other.hasPrefix(self) { return [] }
    let kept = Set(other)
    return filter { !kept.contains($0) }
  }

  /// Returns an array, since the inherited method would hash each match to build another log.
  package func filter(_ isIncluded: (Element) -> Bool) -> [Element] {
    compactMap { isIncluded($0) ? $0 : nil }
  }
}

extension CallLog: PersistentCollection {
  package struct Iterator: IteratorProtocol {
    fileprivate var slots: PersistentArray<Slot>.Iterator

    package mutating func next() -> Element? { slots.next()?.element }
  }

  package var startIndex: Int { 0 }
  package var endIndex: Int { count }
  package var isEmpty: Bool { count == 0 }
  package var last: Element? { slots.last?.element }

  package func makeIterator() -> Iterator { Iterator(slots: slots.makeIterator()) }

  /// - Complexity: Writing is linear in the number of later records.
  package subscript(index: Int) -> Element {
    get { slots[index].element }
    set { replaceSubrange(index..<index + 1, with: [newValue]) }
  }
}

extension CallLog: RangeReplaceableCollection, ExpressibleByArrayLiteral {
  package init(arrayLiteral elements: Element...) { self.init(elements) }

  package mutating func append(_ element: Element) {
    let previous = slots.last
    var hasher = Hasher()
    hasher.combine(previous?.hash)
    hasher.combine(element)
    let highestCall = Swift.max(previous?.highestCall ?? .min, element.loggedCall ?? .min)
    let hash: Int = hasher.finalize()
    slots.append(Slot(element: element, highestCall: highestCall, hash: hash))
    count += 1
    wholeHash = hash
  }

  package mutating func replaceSubrange(_ range: Range<Int>, with elements: some Collection<Element>) {
    let rest = Array(self[range.upperBound...])
    slots.truncate(to: range.lowerBound)
    count = slots.count
    wholeHash = slots.last?.hash
    for element in elements { append(element) }
    for element in rest { append(element) }
  }
}

extension CallLog: Hashable {
  package static func == (a: Self, b: Self) -> Bool { a.count == b.count && a.wholeHash == b.wholeHash }

  package func hash(into hasher: inout Hasher) { hasher.combine(wholeHash) }
}
