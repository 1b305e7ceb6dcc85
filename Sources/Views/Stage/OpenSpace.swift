import Diagrams
import Engine
import TUI

/// Layout for figures whose nodes sit wherever the data puts them, such as on a ring or a map.
extension Board {
  /// Returns the area of the given size inside `region` that's closest to being centered on `point`, among
  /// those that are free and that `isSuitable` accepts.
  func freeArea(
    _ size: Size, near point: Point, in region: Rect, where isSuitable: (Rect) -> Bool = { _ in true }
  ) -> Rect? {
    guard size.width <= region.width, size.height <= region.height else { return nil }
    let x = min(max(point.x - size.width / 2, region.x), region.maxX - size.width)
    let y = min(max(point.y - size.height / 2, region.y), region.maxY - size.height)
    // A cell is twice as tall as it's wide, so a step of one row counts as two columns.
    for distance in 0...(region.width + 2 * region.height) {
      for rows in 0...min(distance / 2, region.height) {
        let columns = distance - 2 * rows
        for (dx, dy) in [(columns, rows), (-columns, rows), (columns, -rows), (-columns, -rows)] {
          let area = Rect(x: x + dx, y: y + dy, width: size.width, height: size.height)
          if area.intersection(region) == area, isFree(area), isSuitable(area) { return area }
        }
      }
    }
    return nil
  }

  /// Writes a remark in the last row of `rect`, and returns the rows above it.
  mutating func writeRemark(_ remark: Caption?, atBottomOf rect: Rect) -> Rect {
    let (rest, row) = rect.split(bottom: 1)
    if let remark, let text = remark.wording(fitting: row.width), !row.isEmpty {
      write(text, remark.state, at: row.middle, .center)
    }
    return rest
  }

  /// Draws a partition's walls inside `region`, halfway between the nodes on different sides.
  mutating func wallOffSides(in region: Rect) {
    let sites = scene.sides.enumerated().flatMap { side, nodes in
      nodes.compactMap { map.places[$0]?.first }.map { (center: $0.middle, side: side) }
    }
    guard scene.sides.count > 1, !sites.isEmpty, !region.isEmpty else { return }
    func side(at cell: Point) -> Int {
      var nearest = (distance: Int.max, side: 0)
      for site in sites {
        let dx = site.center.x - cell.x
        let dy = 2 * (site.center.y - cell.y)
        if dx * dx + dy * dy < nearest.distance { nearest = (dx * dx + dy * dy, site.side) }
      }
      return nearest.side
    }
    var cells: [Point] = []
    var above: [Int] = []
    for y in region.y..<region.maxY {
      let row = (region.x..<region.maxX).map { side(at: Point($0, y)) }
      for x in row.indices where row[x] != row[max(0, x - 1)] || (!above.isEmpty && row[x] != above[x]) {
        cells.append(Point(region.x + x, y))
      }
      above = row
    }
    wall(through: cells)
  }
}

/// A smooth curve between two cells (a quadratic Bézier curve).
struct Bow {
  let start: Point
  let end: Point

  /// The cell that the curve bends toward.
  let control: Point

  /// The cells along the curve, from start to end.
  var cells: [Point] {
    var cells: [Point] = []
    for dot in dots(spacing: 2) {
      let cell = Point(dot.x / 2, dot.y / 4)
      if cell != cells.last { cells.append(cell) }
    }
    return cells
  }

  /// Draws the curve as a dotted line over any shapes, but not over text.
  func draw(on board: inout Board, style: Style) {
    guard board.theme.glyphs == .braille else {
      let isSteep = abs(end.x - start.x) < abs(end.y - start.y)
      for cell in self.cells where board.isFree(cell) {
        board.canvas[cell] = Cell(isSteep ? "│" : "─", style)
      }
      return
    }
    var canvas = DotCanvas(board.bounds, glyphs: board.theme.glyphs)
    var cells: [Point] = []
    for dot in dots(spacing: 1) where board.isFree(Point(dot.x / 2, dot.y / 4)) {
      canvas.plot(dot)
      cells.append(Point(dot.x / 2, dot.y / 4))
    }
    for cell in cells { board.canvas[cell] = .blank }
    canvas.draw(on: &board.canvas, style: style)
  }

  /// Draws an arrowhead on the last free cell before `fraction` of the way.
  func drawArrowhead(at fraction: Double, state: State, on board: inout Board) {
    let cells = cells
    guard let index = cells.prefix(Int(Double(cells.count) * fraction)).lastIndex(where: board.isFree) else {
      return
    }
    let before = cells[max(0, index - 2)]
    let after = cells[min(cells.count - 1, index + 2)]
    let dx = after.x - before.x
    let dy = after.y - before.y
    board.write(abs(dx) > abs(dy) ? (dx > 0 ? "►" : "◄") : dy > 0 ? "▼" : "▲", state, at: cells[index])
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

extension Rect {
  /// The cell in the middle.
  var middle: Point { Point(x + width / 2, y + height / 2) }
}
