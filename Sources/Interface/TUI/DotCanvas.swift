/// Draws lines at a finer resolution than the cell grid, using the eight dots of a braille character. If
/// braille isn't available, every other cell along a line gets a single dot character.
///
/// Coordinates are measured in dots. A cell is two dots wide and four high, and (0, 0) is the top left corner
/// of the canvas. Use `center(of:)` to convert from cell coordinates.
package struct DotCanvas: Hashable, Sendable {
  /// The drawable area, in cells. Lines are clipped to it.
  package let rect: Rect
  package let level: GlyphLevel
  /// One bit per dot for each cell, in row-major order.
  private var patterns: [UInt8]

  /// U+2800, the braille character with no dots. The low byte of each code point is its dot pattern.
  private static let brailleBase: UInt32 = 0x2800

  package init(_ rect: Rect, glyphs level: GlyphLevel) {
    self.rect = rect
    self.level = level
    patterns = Array(repeating: 0, count: rect.width * rect.height)
  }

  /// Returns the dot coordinates of the middle of a cell.
  package static func center(of cell: Point) -> Point { Point(cell.x * 2, cell.y * 4 + 2) }

  package static func cell(containing dot: Point) -> Point { Point(dot.x >> 1, dot.y >> 2) }

  /// Returns the bit that stands for a dot in its cell's pattern.
  package static func bit(of dot: Point) -> UInt8 {
    // Unicode numbers the dots 1 2 3 7 down the left side and 4 5 6 8 down the right.
    let column = dot.x & 1
    let row = dot.y & 3
    return row == 3 ? 0x40 << column : 1 << (row + column * 3)
  }

  /// Returns the braille character that shows a pattern of dots.
  package static func scalar(for pattern: UInt8) -> Unicode.Scalar {
    Unicode.Scalar(brailleBase + UInt32(pattern)) ?? " "
  }

  /// The cells that have any dots, with their patterns.
  package var cells: [(cell: Point, pattern: UInt8)] {
    patterns.indices.filter { patterns[$0] != 0 }.map {
      (Point(rect.x + $0 % rect.width, rect.y + $0 / rect.width), patterns[$0])
    }
  }

  package mutating func plot(_ dot: Point) {
    let cell = Self.cell(containing: dot)
    guard rect.contains(cell) else { return }
    patterns[(cell.y - rect.y) * rect.width + cell.x - rect.x] |= Self.bit(of: dot)
  }

  /// Draws a line between two dots, including both endpoints.
  package mutating func addLine(from start: Point, to end: Point) {
    let bounds = Rect(x: rect.x * 2, y: rect.y * 4, width: rect.width * 2, height: rect.height * 4)
    guard let (first, last) = Self.clip(start, end, to: bounds) else { return }
    if level == .braille {
      for point in Self.rasterize(from: first, to: last) { plot(point) }
    } else {
      let cells = Self.rasterize(from: Self.cell(containing: first), to: Self.cell(containing: last))
      for (index, cell) in cells.enumerated() where index % 2 == 0 { plot(Self.center(of: cell)) }
    }
  }

  /// Draws the dots onto `canvas`.
  ///
  /// If a cell already holds braille, the patterns are merged and the cell keeps its style, so that crossing
  /// lines stay readable. Any other nonblank cell is left alone.
  package func draw(on canvas: inout Canvas, style: Style) {
    for (point, pattern) in cells {
      let existing = canvas[point]
      let existingDots = existing.scalar.value &- Self.brailleBase
      if level == .braille, existingDots <= 0xFF {
        canvas[point] = Cell(Self.scalar(for: pattern | UInt8(existingDots)), existing.style)
      } else if existing.scalar == " " {
        canvas[point] = Cell(
          level == .braille ? Self.scalar(for: pattern) : Glyph.heartbeat.scalar(for: level), style)
      }
    }
  }

  /// Clips a line of any length to `rect`, or returns nil if it lies entirely outside (Liang and Barsky
  /// 1984).
  private static func clip(_ start: Point, _ end: Point, to rect: Rect) -> (Point, Point)? {
    guard !rect.isEmpty else { return nil }
    if rect.contains(start), rect.contains(end) { return (start, end) }
    let x = Double(start.x)
    let y = Double(start.y)
    let dx = Double(end.x) - x
    let dy = Double(end.y) - y
    var entry = 0.0
    var exit = 1.0
    let sides = [
      (-dx, x - Double(rect.x)), (dx, Double(rect.maxX - 1) - x),
      (-dy, y - Double(rect.y)), (dy, Double(rect.maxY - 1) - y),
    ]
    for (direction, distance) in sides {
      if direction == 0 {
        if distance < 0 { return nil }
      } else if direction < 0 {
        entry = max(entry, distance / direction)
      } else {
        exit = min(exit, distance / direction)
      }
    }
    guard entry <= exit else { return nil }
    func point(_ fraction: Double) -> Point {
      Point(
        min(max(Int((x + dx * fraction).rounded()), rect.x), rect.maxX - 1),
        min(max(Int((y + dy * fraction).rounded()), rect.y), rect.maxY - 1))
    }
    return (point(entry), point(exit))
  }

  /// The points along a line, including both endpoints (Bresenham 1965).
  private static func rasterize(from start: Point, to end: Point) -> [Point] {
    let dx = abs(end.x - start.x)
    let dy = abs(end.y - start.y)
    let stepX = start.x < end.x ? 1 : -1
    let stepY = start.y < end.y ? 1 : -1
    var point = start
    var error = dx - dy
    var points = [start]
    points.reserveCapacity(max(dx, dy) + 1)
    while point != end {
      let doubledError = 2 * error
      if doubledError > -dy {
        error -= dy
        point.x += stepX
      }
      if doubledError < dx {
        error += dx
        point.y += stepY
      }
      points.append(point)
    }
    return points
  }
}
