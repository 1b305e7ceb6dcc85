import TUI

/// A straight line of braille dots between two boxes.
struct DottedLine {
  /// The cells that the line passes through, leaving out the boxes themselves.
  private(set) var cells: [Point] = []

  /// The braille dots in each cell.
  private var patterns: [UInt8] = []

  init(from source: Rect, to target: Rect) {
    // Always trace in the same direction, so that a reply retraces its request.
    let isReversed = (source.x, source.y) > (target.x, target.y)
    var start = Self.centerDot(of: isReversed ? target : source)
    var end = Self.centerDot(of: isReversed ? source : target)
    // The centers of level boxes can be half a row apart, which would put a step in the line.
    if source.middle.y == target.middle.y {
      start.y = max(start.y, end.y)
      end.y = start.y
    }
    let steps = max(abs(end.x - start.x), abs(end.y - start.y), 1)
    for step in 0...steps {
      let dot = Point(start.x + (end.x - start.x) * step / steps, start.y + (end.y - start.y) * step / steps)
      let cell = DotCanvas.cell(containing: dot)
      if source.contains(cell) || target.contains(cell) { continue }
      if cell == cells.last {
        patterns[patterns.count - 1] |= DotCanvas.bit(of: dot)
      } else {
        cells.append(cell)
        patterns.append(DotCanvas.bit(of: dot))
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

  /// Draws the cells at the given indices, or all of them.
  ///
  /// - Parameter style: The style, or nil for an idle link, which labels may cover.
  func draw(_ indices: Range<Int>? = nil, style: Style? = nil, on board: inout Board) {
    let content: Occupancy.Content = style == nil ? .background : .line
    let style = style ?? board.theme.style(.wire)
    for index in indices ?? cells.indices {
      board.plot(patterns[index], style, at: cells[index], as: content)
    }
  }
}
