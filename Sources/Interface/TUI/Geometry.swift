/// The position of a cell. (0, 0) is the top left corner.
package struct Point: Hashable, Sendable {
  package var x: Int
  package var y: Int

  package init(_ x: Int, _ y: Int) {
    self.x = x
    self.y = y
  }
}

/// A size in cells. Negative dimensions are clamped to zero.
package struct Size: Hashable, Sendable {
  package var width: Int
  package var height: Int

  package init(_ width: Int, _ height: Int) {
    self.width = max(0, width)
    self.height = max(0, height)
  }
}

/// A rectangle of cells. Negative dimensions are clamped to zero, so laying out a tiny window can't crash.
package struct Rect: Hashable, Sendable {
  package let x: Int
  package let y: Int
  package let width: Int
  package let height: Int

  package init(x: Int, y: Int, width: Int, height: Int) {
    self.x = x
    self.y = y
    self.width = max(0, width)
    self.height = max(0, height)
  }

  package init(_ size: Size, at origin: Point = Point(0, 0)) {
    self.init(x: origin.x, y: origin.y, width: size.width, height: size.height)
  }

  package init(cell: Point) { self.init(Size(1, 1), at: cell) }

  /// The top left cell.
  package var origin: Point { Point(x, y) }
  /// The cell in the middle.
  package var middle: Point { Point(x + width / 2, y + height / 2) }
  /// The column just past the right edge.
  package var maxX: Int { x + width }
  /// The row just past the bottom edge.
  package var maxY: Int { y + height }
  package var isEmpty: Bool { width == 0 || height == 0 }

  package func contains(_ point: Point) -> Bool {
    point.x >= x && point.x < maxX && point.y >= y && point.y < maxY
  }

  /// Returns whether `other` lies entirely inside this rectangle.
  package func encloses(_ other: Rect) -> Bool {
    other.x >= x && other.maxX <= maxX && other.y >= y && other.maxY <= maxY
  }

  /// Returns the cell of this rectangle that's closest to `point`.
  package func cell(nearest point: Point) -> Point {
    Point(min(max(point.x, x), maxX - 1), min(max(point.y, y), maxY - 1))
  }

  /// Returns what's left after removing rows and columns from the edges. Negative amounts count as zero.
  package func inset(top: Int = 0, left: Int = 0, bottom: Int = 0, right: Int = 0) -> Rect {
    split(top: top).1.split(left: left).1.split(bottom: bottom).0.split(right: right).0
  }

  package func inset(by margin: Int) -> Rect {
    Rect(x: x + margin, y: y + margin, width: width - 2 * margin, height: height - 2 * margin)
  }

  package func intersection(_ other: Rect) -> Rect {
    let left = max(x, other.x)
    let top = max(y, other.y)
    return Rect(x: left, y: top, width: min(maxX, other.maxX) - left, height: min(maxY, other.maxY) - top)
  }

  /// Splits off the top `rows`, and returns (top, remainder).
  package func split(top rows: Int) -> (Rect, Rect) {
    let topHeight = min(max(0, rows), height)
    return (
      Rect(x: x, y: y, width: width, height: topHeight),
      Rect(x: x, y: y + topHeight, width: width, height: height - topHeight)
    )
  }

  /// Splits off the leftmost `columns`, and returns (left, remainder).
  package func split(left columns: Int) -> (Rect, Rect) {
    let leftWidth = min(max(0, columns), width)
    return (
      Rect(x: x, y: y, width: leftWidth, height: height),
      Rect(x: x + leftWidth, y: y, width: width - leftWidth, height: height)
    )
  }

  /// Splits off the bottom `rows`, and returns (remainder, bottom).
  package func split(bottom rows: Int) -> (Rect, Rect) { split(top: height - min(max(0, rows), height)) }

  /// Splits off the rightmost `columns`, and returns (remainder, right).
  package func split(right columns: Int) -> (Rect, Rect) { split(left: width - min(max(0, columns), width)) }
}
