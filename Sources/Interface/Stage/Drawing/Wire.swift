import TUI

/// The geometry and the box-drawing characters of wires.
enum Wire {
  /// The neighbors that a cell connects to.
  struct Arms: OptionSet {
    let rawValue: UInt8

    static let horizontal: Arms = [Heading.left.arm, Heading.right.arm]
    static let vertical: Arms = [Heading.up.arm, Heading.down.arm]
    static let cross: Arms = [.horizontal, .vertical]

    /// The character for each combination of arms, indexed by its raw value.
    private static let rounded = Array("────│╯╰┴│╮╭┬│┤├┼".unicodeScalars)
    private static let square = Array("────│┘└┴│┐┌┬│┤├┼".unicodeScalars)
    private static let heavy = Array("┃━━━┃┛┗━┃┓┏━┃┫┣┃".unicodeScalars)

    // These run for each cell of each wire, and `OptionSet`'s own versions are slow in a debug build.
    static func == (a: Arms, b: Arms) -> Bool { a.rawValue == b.rawValue }
    func union(_ other: Arms) -> Arms { Arms(rawValue: rawValue | other.rawValue) }
    func isSubset(of other: Arms) -> Bool { union(other) == other }

    /// The character that shows these arms in a wall.
    var heavyScalar: Unicode.Scalar { Self.heavy[Int(rawValue)] }

    /// The arms as they're drawn: the end of a wire runs all the way across its cell.
    var extendingLooseEnd: Arms {
      if isSubset(of: .horizontal) { return .horizontal }
      if isSubset(of: .vertical) { return .vertical }
      return self
    }

    /// Returns the character that shows these arms. Only a straight piece can be dashed.
    func scalar(for glyphs: GlyphLevel, isDashed: Bool) -> Unicode.Scalar {
      if isDashed, self == .horizontal { return "╌" }
      if isDashed, self == .vertical { return "╎" }
      return (glyphs == .braille ? Self.rounded : Self.square)[Int(rawValue)]
    }
  }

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

  /// Returns the arms of one cell of a path. A path that ends where it starts is a loop.
  static func arms(at index: Int, of cells: [Point]) -> Arms {
    let cell = cells[index]
    func arm(to neighbor: Int) -> Arms {
      guard neighbor >= 0, neighbor < cells.count, let heading = Heading(from: cell, to: cells[neighbor])
      else { return Arms(rawValue: 0) }
      return heading.arm
    }
    let isLoopStart = index == 0 && cell == cells.last
    return arm(to: isLoopStart ? cells.count - 2 : index - 1).union(arm(to: index + 1))
  }
}

/// One of the four directions on the screen.
enum Heading: UInt8, CaseIterable {
  case left, right, up, down

  /// Creates the heading that comes closest to leading from one cell to another, or nil if they're the same.
  init?(from start: Point, to end: Point) {
    guard start != end else { return nil }
    if abs(end.x - start.x) > abs(end.y - start.y) {
      self = end.x > start.x ? .right : .left
    } else {
      self = end.y > start.y ? .down : .up
    }
  }

  var opposite: Heading {
    switch self {
    case .left: .right
    case .right: .left
    case .up: .down
    case .down: .up
    }
  }

  var arm: Wire.Arms { Wire.Arms(rawValue: 1 << rawValue) }

  /// The arrowhead that points this way.
  var glyph: Glyph {
    switch self {
    case .left: .arrowLeft
    case .right: .arrowRight
    case .up: .arrowUp
    case .down: .arrowDown
    }
  }

  var thinArrow: Unicode.Scalar {
    switch self {
    case .left: "←"
    case .right: "→"
    case .up: "↑"
    case .down: "↓"
    }
  }
}

extension Point {
  /// Returns the next cell in a direction.
  func moved(_ heading: Heading) -> Point {
    switch heading {
    case .left: Point(x - 1, y)
    case .right: Point(x + 1, y)
    case .up: Point(x, y - 1)
    case .down: Point(x, y + 1)
    }
  }
}
