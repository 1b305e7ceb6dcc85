import TUI

/// A smooth curve between two cells (a quadratic Bézier curve).
struct BezierCurve {
  let start: Point
  let end: Point

  /// The cell that the curve bends toward.
  let control: Point

  /// The cells along the curve, from start to end.
  var cells: [Point] {
    var cells: [Point] = []
    for cell in dots(spacing: 2).map(DotCanvas.cell(containing:)) where cell != cells.last {
      cells.append(cell)
    }
    return cells
  }

  /// Draws the curve as a dotted line over any shapes, but not over text.
  ///
  /// - Parameter style: The style, or nil for an idle link, which labels may cover.
  func draw(on board: inout Board, style: Style? = nil) {
    let content: Occupancy.Content = style == nil ? .background : .line
    let style = style ?? board.theme.style(.wire)
    guard board.theme.glyphs == .braille else {
      // Plain dots would be lost among those of a map's land.
      let isSteep = abs(end.x - start.x) < abs(end.y - start.y)
      for cell in cells { board.put(isSteep ? "│" : "─", style, at: cell, as: .line) }
      return
    }
    let dots = dots(spacing: 1)
    for cell in dots.map(DotCanvas.cell(containing:)) where board.isFree(cell) {
      board.erase(Rect(cell: cell))
    }
    for dot in dots {
      board.plot(DotCanvas.bit(of: dot), style, at: DotCanvas.cell(containing: dot), as: content)
    }
  }

  /// Draws an arrowhead on the last free cell before `fraction` of the way, and keeps other curves off it.
  func drawArrowhead(at fraction: Double = 1, style: Style, on board: inout Board) {
    if let tip = board.arrowhead(on: cells, upTo: fraction, style: style) { board.reserve(tip) }
  }

  /// Returns points along the curve in dot coordinates, about `spacing` dots apart.
  private func dots(spacing: Int) -> [Point] {
    let first = DotCanvas.center(of: start)
    let middle = DotCanvas.center(of: control)
    let last = DotCanvas.center(of: end)
    func length(_ from: Point, _ to: Point) -> Int { max(abs(to.x - from.x), abs(to.y - from.y)) }
    let steps = max(1, (length(first, middle) + length(middle, last)) / spacing)
    return (0...steps).map { step in
      let rest = steps - step
      func blend(_ a: Int, _ b: Int, _ c: Int) -> Int {
        let sum: Int = rest * rest * a + 2 * rest * step * b + step * step * c
        return (sum + steps * steps / 2) / (steps * steps)
      }
      return Point(blend(first.x, middle.x, last.x), blend(first.y, middle.y, last.y))
    }
  }
}
