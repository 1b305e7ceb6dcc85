import TUI

/// The geometry and the box-drawing characters of wires.
enum Wire {
  /// The neighbors that a cell connects to.
  private struct Arms: OptionSet, Hashable {
    let rawValue: Int

    static let left = Arms(rawValue: 1)
    static let right = Arms(rawValue: 2)
    static let up = Arms(rawValue: 4)
    static let down = Arms(rawValue: 8)
  }

  /// The character for each combination of arms, indexed by its raw value.
  private static let rounded = Array(" ───│╯╰┴│╮╭┬│┤├┼".unicodeScalars)
  private static let square = Array(" ───│┘└┴│┐┌┬│┤├┼".unicodeScalars)

  /// Returns the cells along a path that goes from each corner to the next, horizontally and then vertically.
  static func cells(through corners: [Point]) -> [Point] {
    guard var cell = corners.first else { return [] }
    var cells = [cell]
    for corner in corners.dropFirst() {
      while cell != corner {
        if cell.x != corner.x {
          cell.x += (corner.x - cell.x).signum()
        } else {
          cell.y += (corner.y - cell.y).signum()
        }
        cells.append(cell)
      }
    }
    return cells
  }

  /// Returns the cells along a straight line, including both ends.
  static func cells(from start: Point, to end: Point) -> [Point] {
    let steps = max(abs(end.x - start.x), abs(end.y - start.y), 1)
    func interpolate(_ from: Int, _ to: Int, _ step: Int) -> Int {
      from + Int((Double((to - from) * step) / Double(steps)).rounded())
    }
    return (0...steps).map { Point(interpolate(start.x, end.x, $0), interpolate(start.y, end.y, $0)) }
  }

  /// Returns the character for one cell of a wire, merged with any wire that's already there.
  static func scalar(at index: Int, of cells: [Point], over existing: Unicode.Scalar, glyphs: GlyphLevel)
    -> Unicode.Scalar
  {
    let scalars = glyphs == .braille ? rounded : square
    var arms = Arms(rawValue: scalars.lastIndex(of: existing) ?? 0)
    for neighbor in [index - 1, index + 1] where cells.indices.contains(neighbor) {
      arms.insert(arm(from: cells[index], to: cells[neighbor]))
    }
    return scalars[arms.isEmpty ? Arms.left.rawValue : arms.rawValue]
  }

  private static func arm(from cell: Point, to neighbor: Point) -> Arms {
    if neighbor.x != cell.x { return neighbor.x < cell.x ? .left : .right }
    return neighbor.y < cell.y ? .up : .down
  }
}
