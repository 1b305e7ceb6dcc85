/// Assigns consecutive numbers, starting at 0, to distinct elements in order of first appearance.
///
/// The type is inlinable so that `HistoryAnalysis` can specialize it.
@frozen public struct Interner<Element: Hashable> {
  @usableFromInline var storage: [Element] = []
  @usableFromInline var numbers: [Element: Int] = [:]

  @inlinable public init(_ elements: [Element] = []) {
    for element in elements { intern(element) }
  }

  /// The distinct elements, indexed by their numbers.
  @inlinable public var elements: [Element] { storage }

  /// Returns the element's number, or nil if it hasn't been interned.
  @inlinable public func find(_ element: Element) -> Int? { numbers[element] }

  /// Returns the element's number, interning it first if necessary.
  @inlinable @discardableResult
  public mutating func intern(_ element: Element) -> Int {
    if let number = numbers[element] { return number }
    numbers[element] = storage.count
    storage.append(element)
    return storage.count - 1
  }

  /// Interns the element and returns whether it was new.
  @inlinable public mutating func insert(_ element: Element) -> Bool {
    let count = storage.count
    return intern(element) == count
  }
}

extension Interner: Sendable where Element: Sendable {}
