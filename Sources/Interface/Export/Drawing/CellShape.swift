import TUI

/// The proportions of a cell, in the units that shapes and SVG images are drawn in.
struct CellMetrics: Encodable {
  static let standard = CellMetrics()

  let width = 20
  let height = 40
  /// Most monospaced fonts are 0.6 em wide, so at this size they fill the cell.
  let fontSize = 33
  let baseline = 31
  let fontFamily = "'DejaVu Sans Mono',Menlo,'Cascadia Mono',Consolas,'Liberation Mono',monospace"
}

/// Part of a character that we draw ourselves, because no font can be trusted to make it meet its neighbors.
///
/// The player and the SVG both draw from these definitions.
struct CellShape {
  /// How a shape's paths are painted.
  struct Pen: Hashable, Encodable {
    enum Kind: String, Encodable {
      /// Strokes each path.
      case line
      /// Draws a disk at each path's only point.
      case dot
      /// Fills each path.
      case polygon
      /// Fills each path, with its edges on whole pixels so that neighbors join without a seam.
      case block
    }

    let kind: Kind
    /// The width of a line, or the diameter of a dot.
    var width = 0
    var opacity = 1.0

    static let light = Pen(kind: .line, width: 2)
    static let heavy = Pen(kind: .line, width: 5)
  }

  let pen: Pen
  /// Sequences of points joined by straight lines, in a cell of 20 by 40 with its origin at the top left.
  let paths: [[Point]]

  init(_ pen: Pen, _ paths: [[Point]]) {
    self.pen = pen
    self.paths = paths
  }

  /// Creates a shape with a single path.
  init(_ pen: Pen, through points: (x: Int, y: Int)...) {
    self.init(pen, [points.map { Point($0.x, $0.y) }])
  }

  static let underline = CellShape(.light, through: (0, 37), (20, 37))

  /// Returns the shapes that make up a character, or none if it should come from a font.
  static func shapes(for scalar: Unicode.Scalar) -> [CellShape] {
    switch scalar.value {
    case 0x2500...0x257F: BoxDrawing.shapes(for: scalar)
    case 0x2580...0x259F: blockElement(scalar).map { [$0] } ?? []
    case 0x25A0...0x25FF: geometricShape(scalar).map { [$0] } ?? []
    case 0x2800...0x28FF: [braille(scalar)]
    default: []
    }
  }

  private static func blockElement(_ scalar: Unicode.Scalar) -> CellShape? {
    let offset = Int(scalar.value) - 0x2580
    return switch scalar {
    case "▀": block(x: 0...20, y: 0...20)
    case "▁"..."█": block(x: 0...20, y: (40 - 5 * offset)...40)
    case "▉"..."▏": block(x: 0...(20 * (16 - offset) / 8), y: 0...40)
    case "▐": block(x: 10...20, y: 0...40)
    case "░"..."▓": block(x: 0...20, y: 0...40, opacity: Double(offset - 16) / 4)
    case "▔": block(x: 0...20, y: 0...5)
    case "▕": block(x: 18...20, y: 0...40)
    default: nil
    }
  }

  private static func block(x: ClosedRange<Int>, y: ClosedRange<Int>, opacity: Double = 1) -> CellShape {
    CellShape(
      Pen(kind: .block, opacity: opacity), through: (x.lowerBound, y.lowerBound),
      (x.upperBound, y.lowerBound), (x.upperBound, y.upperBound), (x.lowerBound, y.upperBound))
  }

  /// Arrowheads and messages sit on lines, so they have to be centered exactly as the lines are.
  private static func geometricShape(_ scalar: Unicode.Scalar) -> CellShape? {
    let fill = Pen(kind: .polygon)
    return switch scalar {
    case "■": CellShape(fill, through: (1, 11), (19, 11), (19, 29), (1, 29))
    case "□": CellShape(.light, through: (10, 12), (18, 12), (18, 28), (2, 28), (2, 12), (10, 12))
    case "▪": CellShape(fill, through: (4, 14), (16, 14), (16, 26), (4, 26))
    case "▲": CellShape(fill, through: (10, 11), (19, 29), (1, 29))
    case "▼": CellShape(fill, through: (1, 11), (19, 11), (10, 29))
    case "►": CellShape(fill, through: (0, 13), (20, 20), (0, 27))
    case "◄": CellShape(fill, through: (0, 20), (20, 13), (20, 27))
    case "◆": CellShape(fill, through: (10, 10), (20, 20), (10, 30), (0, 20))
    case "●": CellShape(Pen(kind: .dot, width: 18), through: (10, 20))
    default: nil
    }
  }

  /// Where each dot of a braille pattern goes, in the order of the bits in its code point.
  private static let brailleDots = [
    Point(5, 5), Point(5, 15), Point(5, 25), Point(15, 5), Point(15, 15), Point(15, 25), Point(5, 35),
    Point(15, 35),
  ]

  private static func braille(_ scalar: Unicode.Scalar) -> CellShape {
    let dots = brailleDots.enumerated().filter { scalar.value >> $0.offset & 1 == 1 }
    return CellShape(Pen(kind: .dot, width: 5), dots.map { [$0.element] })
  }
}
