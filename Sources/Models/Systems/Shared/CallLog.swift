import Engine

/// Something that a node records on behalf of a client's call.
protocol CallRecord: Hashable, Sendable {
  /// The number of that call, if it's known.
  var loggedCall: Int? { get }
}

/// A `PersistentArray` that can find a recent call, or compare itself to another log, without a full scan.
struct CallLog<Element: CallRecord>: Sendable {
  /// An element, and a summary of the log up to and including it.
  fileprivate struct Slot {
    let element: Element
    let highestCall: Int
    /// It changes with each launch, so it's only good for comparing.
    let hash: Int
  }

  private var slots = PersistentArray<Slot>()

  /// Returns the index of the call's last record that satisfies the predicate.
  ///
  /// - Complexity: Linear in the number of records since the first one of this call or a later call.
  func lastIndex(ofCall number: Int, where predicate: (Element) -> Bool = { _ in true }) -> Int? {
    var index = count - 1
    while index >= 0, case let slot = slots[index], slot.highestCall >= number {
      if slot.element.loggedCall == number, predicate(slot.element) { return index }
      index -= 1
    }
    return nil
  }

  func last(ofCall number: Int, where predicate: (Element) -> Bool = { _ in true }) -> Element? {
    lastIndex(ofCall: number, where: predicate).map { self[$0] }
  }

  func contains(call number: Int) -> Bool { lastIndex(ofCall: number) != nil }

  /// Returns those of some calls that the log has a record of. It takes one pass, however many they are.
  func calls(among numbers: [Int]) -> Set<Int> {
    guard let lowest = numbers.min() else { return [] }
    let first = indices.partitioningIndex { slots[$0].highestCall >= lowest }
    return Set(self[first...].compactMap(\.loggedCall)).intersection(numbers)
  }

  /// Compares the logs by their hashes, whatever their length.
  ///
  /// - Precondition: A record hashes everything that its `==` compares.
  func hasPrefix(_ other: Self) -> Bool {
    let last = other.count - 1
    return last < 0 || last < count && slots[last].hash == other.slots[last].hash
  }

  /// Returns the records that would be lost if `other` replaced this log.
  func records(missingFrom other: Self) -> [Element] {
    if other.hasPrefix(self) { return [] }
    let kept = Set(other)
    return filter { !kept.contains($0) }
  }

  /// Returns an array, since the inherited method would hash each match to build another log.
  func filter(_ isIncluded: (Element) -> Bool) -> [Element] { compactMap { isIncluded($0) ? $0 : nil } }
}

extension CallLog: PersistentCollection {
  struct Iterator: IteratorProtocol {
    fileprivate var slots: PersistentArray<Slot>.Iterator

    mutating func next() -> Element? { slots.next()?.element }
  }

  var startIndex: Int { 0 }
  var endIndex: Int { slots.count }
  var count: Int { slots.count }

  func makeIterator() -> Iterator { Iterator(slots: slots.makeIterator()) }

  /// - Complexity: Writing is linear in the number of later records.
  subscript(index: Int) -> Element {
    get { slots[index].element }
    set { replaceSubrange(index..<index + 1, with: [newValue]) }
  }
}

extension CallLog: RangeReplaceableCollection, ExpressibleByArrayLiteral {
  init(arrayLiteral elements: Element...) { self.init(elements) }

  mutating func append(_ element: Element) {
    let previous = slots.last
    var hasher = Hasher()
    hasher.combine(previous?.hash)
    hasher.combine(element)
    let highestCall = Swift.max(previous?.highestCall ?? .min, element.loggedCall ?? .min)
    slots.append(Slot(element: element, highestCall: highestCall, hash: hasher.finalize()))
  }

  mutating func replaceSubrange(_ range: Range<Int>, with elements: some Collection<Element>) {
    let rest = Array(self[range.upperBound...])
    slots.truncate(to: range.lowerBound)
    for element in elements { append(element) }
    for element in rest { append(element) }
  }
}

extension CallLog: Hashable {
  static func == (a: Self, b: Self) -> Bool { a.count == b.count && a.hasPrefix(b) }

  func hash(into hasher: inout Hasher) { hasher.combine(slots.last?.hash) }
}
