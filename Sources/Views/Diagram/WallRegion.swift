import TUI

/// An area with horizontal and vertical edges that contains some cards and excludes others. A card is the box
/// that shows a node. The `Wall` that marks a partition runs along the area's boundary.
struct WallRegion {
  private let bounds: Rect

  /// The columns that the region covers in each row of `bounds`.
  private var spans: [Range<Int>]

  /// The number of corners in the boundary, not counting those on the edge of `bounds`.
  let cornerCount: Int

  /// The number of disconnected sections of the boundary.
  let sectionCount: Int

  func contains(_ x: Int, _ y: Int) -> Bool {
    y >= bounds.y && y < bounds.maxY && spans[y - bounds.y].contains(x)
  }

  /// Creates the region above and to the left of a staircase that runs from one edge of `bounds` to another.
  /// A straight line and a single corner both count as staircases.
  ///
  /// `flip` mirrors the shape, so that the region lies to the right or below. Returns nil if no staircase
  /// separates `inside` from `outside`.
  init?(stairs inside: [Rect], outside: [Rect], in bounds: Rect, flip: (x: Bool, y: Bool)) {
    func mirrored(_ rect: Rect) -> Rect {
      Rect(
        x: flip.x ? bounds.x + bounds.maxX - rect.maxX : rect.x,
        y: flip.y ? bounds.y + bounds.maxY - rect.maxY : rect.y, width: rect.width, height: rect.height)
    }
    guard let steps = Self.steps(inside.map(mirrored), outside.map(mirrored), bounds) else { return nil }
    func isInner(_ column: Int) -> Bool { column >= bounds.x && column < bounds.maxX }
    cornerCount = zip(steps, steps.dropFirst()).reduce(0) { sum, pair in
      sum + (isInner(pair.0.column) ? 1 : 0) + (isInner(pair.1.column) ? 1 : 0)
    }
    sectionCount = 1
    self.bounds = bounds
    spans = (bounds.y..<bounds.maxY).map { y in
      let row = flip.y ? bounds.y + bounds.maxY - 1 - y : y
      let column = steps.last { $0.row <= row }?.column ?? bounds.x
      let end = min(bounds.maxX, max(bounds.x, column))
      return flip.x ? bounds.x + bounds.maxX - end..<bounds.maxX : bounds.x..<end
    }
  }

  /// Returns the staircase with the fewest steps, from top to bottom. Each step is a vertical segment, given
  /// by its first row and its column. Each is farther left than the one before. A column outside `bounds`
  /// means that there's no segment.
  private static func steps(
    _ inside: [Rect], _ outside: [Rect], _ bounds: Rect
  ) -> [(row: Int, column: Int)]? {
    let beforeLeftEdge = bounds.x - 1
    let pastRightEdge = bounds.maxX
    // At each row, the boundary must be right of the inside cards at or below it, and left of the outside
    // cards at or above it.
    func minColumn(_ row: Int) -> Int { inside.filter { $0.maxY > row }.map(\.maxX).max() ?? beforeLeftEdge }
    func maxColumn(_ row: Int) -> Int {
      if row >= bounds.maxY { return pastRightEdge }
      return outside.filter { $0.y <= row }.map { max(beforeLeftEdge, $0.x - 1) }.min() ?? pastRightEdge
    }
    var steps: [(row: Int, column: Int)] = []
    var row = bounds.y
    while true {
      let low = minColumn(row)
      var end = row
      guard maxColumn(row) >= low else { return nil }
      while end + 1 < bounds.maxY, maxColumn(end + 1) >= low { end += 1 }
      let isLast = end + 1 >= bounds.maxY
      let high = maxColumn(isLast ? bounds.maxY - 1 : end)
      let column =
        if low <= beforeLeftEdge {
          beforeLeftEdge
        } else if high >= pastRightEdge {
          pastRightEdge
        } else {
          (low + high + 1) / 2
        }
      if let last = steps.last, row > last.row {
        // Turn in the middle of the range of possible rows.
        let first = (last.row + 1...row).first { minColumn($0) <= column } ?? row
        steps.append(((first + row + 1) / 2, column))
      } else if steps.isEmpty {
        steps.append((row, column))
      } else {
        return nil
      }
      if isLast { return steps }
      guard end > row || steps.count == 1 else { return nil }
      row = end
    }
  }

  /// Creates a box around `inside` that extends to the given edges of `bounds`. Returns nil if it would touch
  /// any of `outside`.
  init?(box inside: [Rect], outside: [Rect], in bounds: Rect, openEdges: Edges) {
    guard let first = inside.first else { return nil }
    var left = first.x
    var top = first.y
    var right = first.maxX
    var bottom = first.maxY
    for card in inside {
      left = min(left, card.x)
      top = min(top, card.y)
      right = max(right, card.maxX)
      bottom = max(bottom, card.maxY)
    }
    if openEdges.contains(.left) { left = bounds.x }
    if openEdges.contains(.top) { top = bounds.y }
    if openEdges.contains(.right) { right = bounds.maxX }
    if openEdges.contains(.bottom) { bottom = bounds.maxY }
    // The wall runs just outside the box, so that ring of cells has to be free too.
    func isFree(_ left: Int, _ top: Int, _ right: Int, _ bottom: Int) -> Bool {
      outside.allSatisfy { $0.x > right || $0.maxX < left || $0.y > bottom || $0.maxY < top }
    }
    guard left >= bounds.x, top >= bounds.y, right <= bounds.maxX, bottom <= bounds.maxY,
      isFree(left, top, right, bottom)
    else { return nil }
    // Grow each side halfway to the nearest outside card.
    func halfGap(_ isFree: (Int) -> Bool, _ limit: Int) -> Int {
      ((0..<max(1, limit)).first { !isFree($0 + 1) } ?? 0) / 2
    }
    if left > bounds.x { left -= halfGap({ isFree(left - $0, top, right, bottom) }, left - bounds.x) }
    if right < bounds.maxX {
      right += halfGap({ isFree(left, top, right + $0, bottom) }, bounds.maxX - right)
    }
    if top > bounds.y { top -= halfGap({ isFree(left, top - $0, right, bottom) }, top - bounds.y) }
    if bottom < bounds.maxY {
      bottom += halfGap({ isFree(left, top, right, bottom + $0) }, bounds.maxY - bottom)
    }
    let hasWall = [left > bounds.x, top > bounds.y, right < bounds.maxX, bottom < bounds.maxY]
    cornerCount = (0..<4).count { hasWall[$0] && hasWall[($0 + 1) % 4] }
    sectionCount = cornerCount == 0 ? hasWall.count { $0 } : 1
    self.bounds = bounds
    spans = (bounds.y..<bounds.maxY).map { $0 >= top && $0 < bottom ? left..<right : left..<left }
  }

  /// A set of edges of the bounding rectangle.
  struct Edges: OptionSet {
    let rawValue: Int
    static let left = Edges(rawValue: 1)
    static let top = Edges(rawValue: 2)
    static let right = Edges(rawValue: 4)
    static let bottom = Edges(rawValue: 8)
  }
}
