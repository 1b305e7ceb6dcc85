import TUI

/// A set of cells within a rectangle, stored as a bitmap. Cells outside the rectangle are ignored.
struct CellSet {
  private let rect: Rect
  private var bits: [Bool]

  init(_ rect: Rect) {
    self.rect = rect
    bits = Array(repeating: false, count: rect.width * rect.height)
  }

  func contains(_ point: Point) -> Bool {
    rect.contains(point) && bits[(point.y - rect.y) * rect.width + point.x - rect.x]
  }

  mutating func insert(_ point: Point) {
    if rect.contains(point) { bits[(point.y - rect.y) * rect.width + point.x - rect.x] = true }
  }

  mutating func insert(_ other: Rect) {
    let other = rect.intersection(other)
    for y in other.y..<other.maxY {
      for x in other.x..<other.maxX { insert(Point(x, y)) }
    }
  }

  /// Returns whether a range of columns in a row contains no members, apart from `exception`.
  func isFree(_ columns: Range<Int>, inRow y: Int, ignoring exception: Point) -> Bool {
    let first = max(columns.lowerBound, rect.x)
    let end = min(columns.upperBound, rect.maxX)
    guard y >= rect.y, y < rect.maxY, first < end else { return true }
    let rowOffset = (y - rect.y) * rect.width - rect.x
    for x in first..<end where bits[rowOffset + x] && (x != exception.x || y != exception.y) { return false }
    return true
  }
}
