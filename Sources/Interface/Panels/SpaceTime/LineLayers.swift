import TUI

/// Collects lines in one layer per style. They're drawn with braille dots if the terminal supports them, and
/// with box-drawing characters otherwise.
struct LineLayers {
  private let rect: Rect
  private let glyphs: GlyphLevel
  private var dotLayers: [(style: Style, dots: DotCanvas)] = []
  private var strokeLayers: [(style: Style, cells: [(point: Point, symbol: Unicode.Scalar)])] = []

  init(_ rect: Rect, _ glyphs: GlyphLevel) {
    self.rect = rect
    self.glyphs = glyphs
  }

  /// Adds a polyline. The points are in braille dots, of which a cell has 2 across and 4 down.
  mutating func add(_ points: [Point], _ style: Style) {
    guard glyphs == .braille else {
      addStrokes(points.map(DotCanvas.cell(containing:)), style)
      return
    }
    let layer = dotLayers.firstIndex { $0.style == style } ?? dotLayers.count
    if layer == dotLayers.count { dotLayers.append((style, DotCanvas(rect, glyphs: glyphs))) }
    for (from, to) in zip(points, points.dropFirst()) { dotLayers[layer].dots.addLine(from: from, to: to) }
  }

  private mutating func addStrokes(_ cells: [Point], _ style: Style) {
    let layer = strokeLayers.firstIndex { $0.style == style } ?? strokeLayers.count
    if layer == strokeLayers.count { strokeLayers.append((style, [])) }
    for (from, to) in zip(cells, cells.dropFirst()) {
      let line = Self.line(from, to)
      for (index, cell) in line.enumerated() where rect.contains(cell) {
        strokeLayers[layer].cells.append((cell, Self.symbol(index, in: line)))
      }
    }
  }

  /// Returns the character for the segment from a cell to the next. The last cell uses the same character as
  /// the one before it.
  private static func symbol(_ index: Int, in line: [Point]) -> Unicode.Scalar {
    let first = min(index, line.count - 2)
    guard first >= 0 else { return "│" }
    let dx = line[first + 1].x - line[first].x
    let dy = line[first + 1].y - line[first].y
    if dx == 0 { return "│" }
    if dy == 0 { return "╌" }
    return dx * dy > 0 ? "╲" : "╱"
  }

  /// Returns the cells on a straight line, including both ends, or none if it's far longer than any screen.
  private static func line(_ from: Point, _ to: Point) -> [Point] {
    let count = max(abs(to.x - from.x), abs(to.y - from.y))
    guard count > 0 else { return [from] }
    guard count < 2000 else { return [] }
    return (0...count).map { step in
      Point(
        from.x + ((to.x - from.x) * step * 2 + count) / (count * 2),
        from.y + ((to.y - from.y) * step * 2 + count) / (count * 2))
    }
  }

  /// Draws the lines, on empty cells only. Layers with one of the `backgroundStyles` are drawn last, so they
  /// appear to be behind the others.
  func draw(on canvas: inout Canvas, backgroundStyles: [Style]) {
    for isBackground in [false, true] {
      for layer in dotLayers where backgroundStyles.contains(layer.style) == isBackground {
        layer.dots.draw(on: &canvas, style: layer.style)
      }
      for layer in strokeLayers where backgroundStyles.contains(layer.style) == isBackground {
        for (point, symbol) in layer.cells where canvas[point].scalar == " " {
          canvas[point] = Cell(symbol, layer.style)
        }
      }
    }
  }
}
