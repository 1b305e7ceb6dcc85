import TUI

/// A board's record of what it has placed in each cell. Layout decisions use this instead of the characters
/// on the canvas, which vary with the theme.
struct Occupancy {
  /// The kinds of thing that a cell can show.
  enum Content: UInt8 {
    case empty
    /// Faint dots that are only there for orientation, such as land or an idle link.
    case background
    /// Part of a wire, a dotted line or an outline.
    case line
    /// Anything else that isn't text, such as a bar, an arc or a symbol.
    case shape
    /// The edge of a box.
    case border
    case arrowhead
    /// Part of a partition's wall that no link passes through.
    case wall
    /// The point at which a link is cut.
    case cut
    case text
    /// The blank beside a word, which lines and messages keep out of if they can.
    case gap
  }

  /// What one cell holds.
  struct Occupant {
    var content = Content.empty

    /// Whether labels, lines and messages have to stay out of the cell. Text and cards are always reserved.
    var isReserved = false

    /// Whether the cell keeps its color at a lesson's pause.
    var isLit = false

    /// The neighbors that a wire in this cell connects to.
    var arms: Wire.Arms = Wire.Arms(rawValue: 0)
    var isDashed = false

    /// The braille pattern of any dots in this cell.
    var dots: UInt8 = 0

    /// Whether it's free and has no text in it, not even text that a label may replace.
    var isOpen: Bool { if case .text = content { false } else { !isReserved } }

    /// Whether it's free and has nothing in it.
    var isEmpty: Bool { if case .empty = content { !isReserved } else { false } }

    /// Whether it holds an arrowhead, a cut or a gap, which lines and messages leave visible.
    var isMarker: Bool {
      switch content {
      case .arrowhead, .cut, .gap: true
      default: false
      }
    }
  }

  /// What a label may be written over. Every case but `border` also allows empty cells.
  enum Cover {
    case nothing
    /// The background, as long as the label doesn't touch a reserved cell at either end.
    case background
    /// The background and any lines.
    case lines
    /// Whatever isn't reserved.
    case anything
    /// A stretch of a box's edge, and nothing else.
    case border
    /// A partition's wall, except where it cuts a link.
    case wall
  }

  private let bounds: Rect

  /// In row-major order.
  private var occupants: [Occupant]

  init(_ size: Size) {
    bounds = Rect(size)
    occupants = Array(repeating: Occupant(), count: size.width * size.height)
  }

  /// The occupant of a cell. Everything off the board is reserved, and can't be changed.
  subscript(cell: Point) -> Occupant {
    get { bounds.contains(cell) ? occupants[cell.y * bounds.width + cell.x] : Occupant(isReserved: true) }
    set { if bounds.contains(cell) { occupants[cell.y * bounds.width + cell.x] = newValue } }
  }

  /// Changes the occupant of each of an area's cells that's on the board.
  ///
  /// Every frame comes through here for each cell of each card. In a debug build, `while` does that several
  /// times as fast as `for`.
  mutating func update(_ area: Rect, _ change: (inout Occupant) -> Void) {
    let area = area.intersection(bounds)
    var y = area.y
    while y < area.maxY {
      var index = y * bounds.width + area.x
      let end = index + area.width
      while index < end {
        change(&occupants[index])
        index += 1
      }
      y += 1
    }
  }

  /// Returns whether a label could cover `area` and `margin` more columns on each side. The margins may hang
  /// off the board.
  func hasRoom(for area: Rect, over cover: Cover, margin: Int = 0) -> Bool {
    guard bounds.encloses(area) else { return false }
    let endX = min(bounds.maxX, area.maxX + margin)
    for y in area.y..<area.maxY {
      var x = max(0, area.x - margin)
      while x < endX, cover.allows(occupants[y * bounds.width + x]) { x += 1 }
      guard x >= endX else { return false }
      guard case .background = cover else { continue }
      let ends = [Point(area.x - 1, y), Point(area.maxX, y)]
      if ends.contains(where: { bounds.contains($0) && self[$0].isReserved }) { return false }
    }
    return true
  }

  /// Returns whether there's text both directly above and directly below an area.
  func isBetweenRowsOfText(_ area: Rect) -> Bool {
    [area.y - 1, area.maxY].allSatisfy { y in
      (area.x..<area.maxX).contains { self[Point($0, y)].content == .text }
    }
  }

  /// Returns the area of the given size inside `region` that's closest to being centered on `point`, among
  /// those that are unreserved and that `isSuitable` accepts.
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
          let area = Rect(size, at: Point(x + dx, y + dy))
          if region.encloses(area), hasRoom(for: area, over: .anything), isSuitable(area) { return area }
        }
      }
    }
    return nil
  }
}

extension Occupancy.Cover {
  fileprivate func allows(_ occupant: Occupancy.Occupant) -> Bool {
    switch (self, occupant.content) {
    // Boxes and walls reserve their own cells, which doesn't keep their own labels out.
    case (.border, let content): content == .border
    case (.wall, .wall): true
    case (_, .empty), (_, .gap), (.anything, _), (.background, .background), (.lines, .background),
      (.lines, .line):
      !occupant.isReserved
    default: false
    }
  }
}
