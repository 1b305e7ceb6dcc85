import TUI

extension Rect {
  /// The same area, one row further down.
  package var lowered: Rect { Rect(x: x, y: y + 1, width: width, height: height) }

  /// Every cell, row by row.
  var cells: [Point] { (y..<maxY).flatMap { y in (x..<maxX).map { Point($0, y) } } }

  func overlaps(_ other: Rect) -> Bool { !intersection(other).isEmpty }

  func overlaps(anyOf others: [Rect]) -> Bool { others.contains(where: overlaps) }

  /// Returns whether two rectangles overlap or share a stretch of an edge. A corner isn't enough.
  func touches(_ other: Rect) -> Bool { Heading.allCases.contains { extended($0, by: 1).overlaps(other) } }

  /// Returns the smallest rectangle that encloses both.
  package func union(_ other: Rect) -> Rect {
    let origin = Point(min(x, other.x), min(y, other.y))
    return Rect(Size(max(maxX, other.maxX) - origin.x, max(maxY, other.maxY) - origin.y), at: origin)
  }

  func outset(by margin: Int) -> Rect {
    Rect(x: x - margin, y: y - margin, width: width + 2 * margin, height: height + 2 * margin)
  }

  /// Returns the rectangle with more columns on each side.
  func widened(by columns: Int) -> Rect { extended(.left, by: columns).extended(.right, by: columns) }

  /// Returns the rectangle with one edge moved outward.
  func extended(_ heading: Heading, by cells: Int) -> Rect {
    switch heading {
    case .left: Rect(x: x - cells, y: y, width: width + cells, height: height)
    case .right: Rect(x: x, y: y, width: width + cells, height: height)
    case .up: Rect(x: x, y: y - cells, width: width, height: height + cells)
    case .down: Rect(x: x, y: y, width: width, height: height + cells)
    }
  }

  /// Returns rectangles that cover exactly what's left once the holes are cut out.
  func subtracting(_ holes: [Rect]) -> [Rect] {
    holes.reduce([self]) { pieces, hole in pieces.flatMap { $0.pieces(around: $0.intersection(hole)) } }
  }

  private func pieces(around hole: Rect) -> [Rect] {
    guard !hole.isEmpty else { return [self] }
    let (above, rest) = split(top: hole.y - y)
    let (band, below) = rest.split(top: hole.height)
    let beside = [band.split(left: hole.x - x).0, band.split(right: maxX - hole.maxX).1]
    return ([above] + beside + [below]).filter { !$0.isEmpty }
  }
}

extension [Rect] {
  /// Returns whether all the targets can be reached from each other without leaving these rectangles.
  func connects(_ targets: [Rect]) -> Bool {
    guard let target = targets.first, let start = first(where: target.overlaps) else { return false }
    var reached = [start]
    var rest = self
    while let index = rest.firstIndex(where: { reached.contains(where: $0.touches) }) {
      reached.append(rest.remove(at: index))
    }
    return targets.allSatisfy { $0.overlaps(anyOf: reached) }
  }
}
