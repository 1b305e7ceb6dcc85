/// Gives distinct elements the numbers 0, 1, 2, ... in the order in which they first appear.
///
/// It's inlinable so that `HistoryAnalysis` can specialize it.
@frozen public struct Interner<Element: Hashable> {
  @usableFromInline var all: [Element] = []
  @usableFromInline var numbers: [Element: Int] = [:]

  @inlinable public init(_ elements: [Element] = []) { for element in elements { number(of: element) } }

  /// The elements in the order of their numbers.
  @inlinable public var elements: [Element] { all }

  /// The number of an element; nil when it has none yet.
  @inlinable public func find(_ element: Element) -> Int? { numbers[element] }

  @inlinable @discardableResult
  public mutating func number(of element: Element) -> Int {
    if let number = numbers[element] { return number }
    numbers[element] = all.count
    all.append(element)
    return all.count - 1
  }

  /// Numbers the element. Returns whether it is new.
  @inlinable public mutating func insert(_ element: Element) -> Bool {
    let count = all.count
    return number(of: element) == count
  }
}

extension Interner: Sendable where Element: Sendable {}
