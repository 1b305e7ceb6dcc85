import TUI

/// A straight line of braille dots between two boxes.
struct DottedLine {
  /// The cells that the line passes through, leaving out the boxes themselves.
  private(set) var cells: [Point] = []

  /// The braille dots in each cell.
  private var patterns: [UInt32] = []

  /// U+2800, the braille character with no dots. The low byte of each code point is its dot pattern.
  private static let brailleBase: UInt32 = 0x2800

  init(from source: Rect, to target: Rect) {
    // Always trace in the same direction, so that a reply retraces its request.
    let isReversed = (source.x, source.y) > (target.x, target.y)
    let start = Self.centerDot(of: isReversed ? target : source)
    let end = Self.centerDot(of: isReversed ? source : target)
    let steps = max(abs(end.x - start.x), abs(end.y - start.y), 1)
    for step in 0...steps {
      let x = start.x + (end.x - start.x) * step / steps
      let y = start.y + (end.y - start.y) * step / steps
      let cell = Point(x >> 1, y >> 2)
      if source.contains(cell) || target.contains(cell) { continue }
      // Unicode numbers the dots 1 2 3 7 down the left side and 4 5 6 8 down the right.
      let dot: UInt32 = y & 3 == 3 ? 0x40 << (x & 1) : 1 << (y & 3 + 3 * (x & 1))
      if cell == cells.last {
        patterns[patterns.count - 1] |= dot
      } else {
        cells.append(cell)
        patterns.append(dot)
      }
    }
    if isReversed {
      cells.reverse()
      patterns.reverse()
    }
  }

  private static func centerDot(of rect: Rect) -> Point {
    Point(2 * rect.x + rect.width, 4 * rect.y + 2 * rect.height - 1)
  }

  static func isBraille(_ scalar: Unicode.Scalar) -> Bool { scalar.value &- brailleBase <= 0xFF }

  /// Draws the cells at the given indices, behind any text and joined with any dots that are already there.
  func draw(_ indices: Range<Int>, style: Style, on board: inout Board) {
    for index in indices where board.isFree(cells[index]) {
      let existing = board.canvas[cells[index]].scalar
      guard existing == " " || existing == "·" || Self.isBraille(existing) else { continue }
      let dots = max(existing.value, Self.brailleBase) | patterns[index]
      let scalar = board.theme.glyphs == .braille ? Unicode.Scalar(dots) : nil
      board.canvas[cells[index]] = Cell(scalar ?? "·", style)
    }
  }
}
