import TUI

/// Keeps a blank cell on each side of a word. Only an upright line, such as its own card's, may touch it.
extension Board {
  /// Returns whether a label would run into another word or a wall.
  func wouldTouch(_ text: String, in area: Rect) -> Bool {
    let ends = [(text.unicodeScalars.first, area.x - 1), (text.unicodeScalars.last, area.maxX)]
    return ends.contains { end, x in
      let cell: Point = Point(x, area.y)
      guard let end, end != " ", bounds.contains(cell), canvas[cell].scalar != " " else { return false }
      let content: Occupancy.Content = occupancy[cell].content
      return end.isWordEnd && (content == .wall || content != .arrowhead && canvas[cell].scalar.isWordEnd)
    }
  }

  /// Clears the lines from beside the words, and moves any marks there back by a cell.
  ///
  /// - Parameter first: The index in `map.texts` from which they have yet to be spaced.
  mutating func spaceWords(from first: Int = 0) {
    for text in map.texts[first...] where text.area.width > 1 {
      makeGap(beside: text.area.origin, step: -1)
      makeGap(beside: Point(text.area.maxX - 1, text.area.y), step: 1)
    }
  }

  private mutating func makeGap(beside end: Point, step: Int) {
    let cell: Point = Point(end.x + step, end.y)
    guard occupancy[end].content == .text, bounds.contains(cell), canvas[end].scalar.isWordEnd else { return }
    let neighbor: Occupancy.Occupant = occupancy[cell]
    guard !neighbor.isReserved || neighbor.content == .cut else { return }
    if neighbor.content == .arrowhead || neighbor.content == .cut
      || "×╳".unicodeScalars.contains(canvas[cell].scalar)
    {
      let next: Point = Point(cell.x + step, cell.y)
      guard isClearable(next) else { return }
      put(canvas[cell].scalar, canvas[cell].style, at: next, as: neighbor.content)
      light(neighbor.isLit ? [next] : [])
    } else if !isClearable(cell) {
      return
    }
    overwrite(" ", .plain, at: cell, as: .gap)
  }

  private func isClearable(_ cell: Point) -> Bool {
    let occupant: Occupancy.Occupant = occupancy[cell]
    guard !occupant.isReserved else { return false }
    return switch occupant.content {
    case .empty, .background: true
    case .line: occupant.dots != 0 || "─━╌-=·".unicodeScalars.contains(canvas[cell].scalar)
    default: occupant.dots != 0
    }
  }
}

extension Unicode.Scalar {
  /// A name's key and its selection's marker count as part of it.
  fileprivate var isWordEnd: Bool { properties.isAlphabetic || properties.numericType != nil || self == "►" }
}
