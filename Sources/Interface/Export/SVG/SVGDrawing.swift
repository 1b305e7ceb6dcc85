import TUI

/// The SVG elements that draw a set of cells: a `<path>` for each pen and color, and a `<text>` per phrase.
struct SVGDrawing {
  /// Everything that one pen draws in one color. Sharing an element keeps seams from showing at the joints.
  private struct Path {
    let pen: CellShape.Pen
    let color: String
    var subpaths: [[Point]] = []
  }

  /// Characters of one row, style and width, with at most single spaces between them.
  private struct Phrase {
    let origin: Point
    let ink: Ink
    var text: String
  }

  private let metrics = CellMetrics.standard
  private var paths: [Path] = []
  private var phrases: [Phrase] = []

  /// - Parameter cells: The cells, in reading order.
  init(_ cells: [(point: Point, ink: Ink)]) {
    for (point, ink) in cells {
      let shapes = CellShape.shapes(for: ink.glyph.scalar)
      if shapes.isEmpty, ink.glyph.scalar != " ", ink.glyph.columns > 0 { addCharacter(ink, at: point) }
      for shape in shapes { add(shape, in: ink.color, at: point) }
      if ink.isUnderlined { add(.underline, in: ink.color, at: point) }
    }
  }

  var markup: String { (paths.map(element) + phrases.map(element)).joined() }

  private mutating func addCharacter(_ ink: Ink, at point: Point) {
    if let last = phrases.last, last.origin.y == point.y, last.ink.color == ink.color,
      last.ink.isBold == ink.isBold, last.ink.glyph.columns == ink.glyph.columns
    {
      let gap = point.x - last.origin.x - last.text.columns
      // Renderers collapse longer gaps.
      if gap <= 1 {
        phrases[phrases.count - 1].text += (gap == 0 ? "" : " ") + ink.glyph.text
        return
      }
    }
    phrases.append(Phrase(origin: point, ink: ink, text: ink.glyph.text))
  }

  private mutating func add(_ shape: CellShape, in color: String, at point: Point) {
    let index = paths.firstIndex { $0.pen == shape.pen && $0.color == color } ?? paths.count
    if index == paths.count { paths.append(Path(pen: shape.pen, color: color)) }
    for path in shape.paths {
      let placed = path.map { Point(point.x * metrics.width + $0.x, point.y * metrics.height + $0.y) }
      if let last = paths[index].subpaths.last, let joined = Self.join(last, placed, shape.pen) {
        paths[index].subpaths[paths[index].subpaths.count - 1] = joined
      } else {
        paths[index].subpaths.append(placed)
      }
    }
  }

  /// Returns two horizontal lines or two blocks as one, if the second continues the first to the right.
  private static func join(_ left: [Point], _ right: [Point], _ pen: CellShape.Pen) -> [Point]? {
    switch pen.kind {
    case .line where left.count == 2 && right.count == 2:
      left[1] == right[0] && left[0].y == left[1].y && right[0].y == right[1].y ? [left[0], right[1]] : nil
    case .block:
      left[1] == right[0] && left[2] == right[3] ? [left[0], right[1], right[2], left[3]] : nil
    default: nil
    }
  }

  private func element(for path: Path) -> String {
    let pen = path.pen
    let width = pen.width == CellShape.Pen.light.width ? "" : " stroke-width=\"\(pen.width)\""
    let opacity = pen.opacity == 1 ? "" : " opacity=\"\(pen.opacity)\""
    let paint =
      switch pen.kind {
      case .line: "stroke=\"\(path.color)\"\(width)"
      case .dot: "stroke=\"\(path.color)\"\(width) stroke-linecap=\"round\""
      case .polygon: "fill=\"\(path.color)\""
      case .block: "fill=\"\(path.color)\" shape-rendering=\"crispEdges\""
      }
    return "<path \(paint)\(opacity) d=\"\(Self.commands(for: path.subpaths))\"/>"
  }

  /// Returns path data with relative coordinates, which are shorter.
  private static func commands(for subpaths: [[Point]]) -> String {
    var commands = ""
    var current = Point(0, 0)
    for subpath in subpaths {
      for (index, point) in subpath.enumerated() {
        let dx = point.x - current.x
        let dy = point.y - current.y
        switch (index, dx, dy) {
        case (0, _, _): commands += "m\(dx) \(dy)"
        case (_, _, 0): commands += "h\(dx)"
        case (_, 0, _): commands += "v\(dy)"
        default: commands += "l\(dx) \(dy)"
        }
        current = point
      }
      // A dot is a line of no length with round caps.
      if subpath.count == 1 { commands += "h0" }
    }
    return commands
  }

  private func element(for phrase: Phrase) -> String {
    let x = phrase.origin.x * metrics.width
    let y = phrase.origin.y * metrics.height + metrics.baseline
    // A fixed length keeps the characters in their columns, however wide the reader's font is.
    let length = phrase.text.columns > 1 ? " textLength=\"\(phrase.text.columns * metrics.width)\"" : ""
    let weight = phrase.ink.isBold ? " font-weight=\"bold\"" : ""
    let text = phrase.text.escapedForMarkup
    return "<text x=\"\(x)\" y=\"\(y)\" fill=\"\(phrase.ink.color)\"\(length)\(weight)>\(text)</text>"
  }
}
