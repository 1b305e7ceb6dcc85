import TUI

/// The shapes of Unicode's Box Drawing block, except for the double lines, which netsplit doesn't use.
enum BoxDrawing {
  /// A line from the center of a cell to one edge, and the characters that have it in each weight.
  private struct Arm {
    let end: Point
    let light: String
    let heavy: String
  }

  private static let center = Point(10, 20)
  private static let arms = [
    Arm(
      end: Point(0, 20),
      light: "─┐┒┘┚┤┦┧┨┬┮┰┲┴┶┸┺┼┾╀╁╂╄╆╊╴╼",
      heavy: "━┑┓┙┛┥┩┪┫┭┯┱┳┵┷┹┻┽┿╃╅╇╈╉╋╸╾"),
    Arm(
      end: Point(20, 20),
      light: "─┌┎└┖├┞┟┠┬┭┰┱┴┵┸┹┼┽╀╁╂╃╅╉╶╾",
      heavy: "━┍┏┕┗┝┡┢┣┮┯┲┳┶┷┺┻┾┿╄╆╇╈╊╋╺╼"),
    Arm(
      end: Point(10, 0),
      light: "│└┕┘┙├┝┟┢┤┥┧┪┴┵┶┷┼┽┾┿╁╅╆╈╵╽",
      heavy: "┃┖┗┚┛┞┠┡┣┦┨┩┫┸┹┺┻╀╂╃╄╇╉╊╋╹╿"),
    Arm(
      end: Point(10, 40),
      light: "│┌┍┐┑├┝┞┡┤┥┦┩┬┭┮┯┼┽┾┿╀╃╄╇╷╿",
      heavy: "┃┎┏┒┓┟┠┢┣┧┨┪┫┰┱┲┳╁╂╅╆╈╉╊╋╻╽"),
  ]

  static func shapes(for scalar: Unicode.Scalar) -> [CellShape] {
    let rising = [Point(0, 40), Point(20, 0)]
    let falling = [Point(0, 0), Point(20, 40)]
    return switch scalar {
    case "╭": [roundedCorner(dx: 1, dy: 1)]
    case "╮": [roundedCorner(dx: -1, dy: 1)]
    case "╯": [roundedCorner(dx: -1, dy: -1)]
    case "╰": [roundedCorner(dx: 1, dy: -1)]
    case "╱": [CellShape(.light, [rising])]
    case "╲": [CellShape(.light, [falling])]
    case "╳": [CellShape(.light, [rising, falling])]
    case "╌"..."╏": [dashes(scalar, count: 2)]
    case "┄"..."┇": [dashes(scalar, count: 3)]
    case "┈"..."┋": [dashes(scalar, count: 4)]
    default: [junction(scalar, .light, \.light), junction(scalar, .heavy, \.heavy)].compactMap { $0 }
    }
  }

  /// Returns the arms of one weight, or nil if the character has none.
  private static func junction(
    _ scalar: Unicode.Scalar, _ pen: CellShape.Pen, _ characters: (Arm) -> String
  ) -> CellShape? {
    let ends = arms.filter { characters($0).unicodeScalars.contains(scalar) }.map(\.end)
    guard let first = ends.first else { return nil }
    guard ends.count > 1 else { return CellShape(pen, [[first, center]]) }
    // Arms are drawn in pairs, because two separate lines would leave a notch in a corner.
    let paths = ends.dropFirst().map { end in
      end.x == first.x || end.y == first.y ? [first, end] : [first, center, end]
    }
    return CellShape(pen, paths)
  }

  /// Returns a quarter circle from the side that `dx` points to, continued to the edge that `dy` points to.
  private static func roundedCorner(dx: Int, dy: Int) -> CellShape {
    let offsets = [Point(10, 0), Point(6, 1), Point(3, 3), Point(1, 6), Point(0, 10), Point(0, 20)]
    return CellShape(.light, [offsets.map { Point(center.x + $0.x * dx, center.y + $0.y * dy) }])
  }

  /// Dashed lines come in groups of four code points: light and heavy horizontal, then the same vertical.
  private static func dashes(_ scalar: Unicode.Scalar, count: Int) -> CellShape {
    let isHeavy = scalar.value & 1 != 0
    let isVertical = scalar.value & 2 != 0
    let length = isVertical ? CellMetrics.standard.height : CellMetrics.standard.width
    let inset = length / count / 5
    let paths = (0..<count).map { index in
      let ends = [length * index / count + inset, length * (index + 1) / count - inset]
      return ends.map { isVertical ? Point(center.x, $0) : Point($0, center.y) }
    }
    return CellShape(isHeavy ? .heavy : .light, paths)
  }
}
