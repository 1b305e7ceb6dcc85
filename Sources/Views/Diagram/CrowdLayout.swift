import TUI

/// Positions the nodes of a crowd, which is a cluster with too many nodes for full cards. Each node gets a
/// small cell, either in a ring that leaves the middle free for messages or in rows. The layout also reserves
/// space for the selected node's card.
struct CrowdLayout {
  /// The header row's cells, followed by the crowd's.
  private(set) var cells: [Rect] = []

  /// The area for the selected node's card, or nil if the cells need all the space.
  private(set) var card: Rect?

  /// Lays out a crowd.
  ///
  /// - Parameters:
  ///   - count: The number of cells in the crowd.
  ///   - headerCount: The number of additional cells, which get their own row above the crowd.
  ///   - nameWidth: The width of the longest name, in columns.
  ///   - prefersRing: Whether to use a ring if one fits.
  ///   - rect: The available area.
  init(_ count: Int, headerCount: Int = 0, nameWidth: Int, prefersRing: Bool, in rect: Rect) {
    guard rect.width > 0, rect.height > 0 else { return }
    // Prefer three columns after the name: a space, the status symbol, and a letter for the node's side of a
    // partition. Fall back to two, without the space.
    for width in [nameWidth + 3, nameWidth + 2] {
      for usesRing in prefersRing ? [true, false] : [false] {
        // Rows need more of the width, so they leave less for the card.
        let cardWidths = usesRing ? [30, 26, 22, 19] : [22, 19]
        for cardWidth in cardWidths where rect.height >= 5 && rect.width >= 2 * cardWidth {
          let (left, right) = rect.split(right: cardWidth)
          let bounds = Rect(x: left.x, y: left.y, width: left.width - 2, height: left.height)
          let placement =
            usesRing ? Self.ring(count, width, bounds) : Self.rows(count, headerCount, width, bounds)
          guard let cells = placement else { continue }
          let height = min(rect.height, 8)
          self.cells = cells
          card = Rect(
            x: right.x, y: right.y + (rect.height - height) / 2, width: right.width, height: height)
          return
        }
      }
    }
    // Give up on the card, and use the full width for the cells.
    let cellWidths = [nameWidth + 3, nameWidth + 2, nameWidth + 1]
    if let placement = cellWidths.lazy.compactMap({ Self.rows(count, headerCount, $0, rect) }).first {
      cells = placement
    } else {
      // Leave out the cells that don't fit.
      let width = max(1, nameWidth + 1)
      let perRow = max(1, (rect.width + 1) / (width + 1))
      cells = (0..<min(count + headerCount, perRow * rect.height)).map { index in
        Rect(
          x: rect.x + index % perRow * (width + 1), y: rect.y + index / perRow,
          width: min(width, rect.width), height: 1)
      }
    }
  }

  /// Places cells around the edge of `bounds`, clockwise from the top left. Returns nil if they don't fit.
  private static func ring(_ count: Int, _ width: Int, _ bounds: Rect) -> [Rect]? {
    guard bounds.height >= 5, count >= 8 else { return nil }
    // A row is about two columns tall, so double the height to space the cells evenly.
    let visualHeight = Double(2 * bounds.height)
    let visualWidth = Double(bounds.width)
    let evenSideCount = Int((Double(count) * visualHeight / (2 * (visualHeight + visualWidth))).rounded())
    var sideCount = min(bounds.height - 2, evenSideCount)
    var topCount: Int { (count - 2 * sideCount + 1) / 2 }
    while topCount * (width + 1) - 1 > bounds.width, sideCount < bounds.height - 2 { sideCount += 1 }
    let bottomCount = count - 2 * sideCount - topCount
    guard topCount * (width + 1) - 1 <= bounds.width, bottomCount >= 2 else { return nil }
    func column(_ index: Int, of count: Int) -> Int {
      bounds.x + (bounds.width - width) * index / (count - 1)
    }
    func row(_ index: Int) -> Int { bounds.y + (bounds.height - 1) * (index + 1) / (sideCount + 1) }
    let origins =
      (0..<topCount).map { Point(column($0, of: topCount), bounds.y) }
      + (0..<sideCount).map { Point(bounds.maxX - width, row($0)) }
      + (0..<bottomCount).reversed().map { Point(column($0, of: bottomCount), bounds.maxY - 1) }
      + (0..<sideCount).reversed().map { Point(bounds.x, row($0)) }
    return origins.map { Rect(x: $0.x, y: $0.y, width: width, height: 1) }
  }

  /// Places a header row above the rows of the crowd, with a blank row in between if it fits.
  private static func rows(_ count: Int, _ headerCount: Int, _ width: Int, _ bounds: Rect) -> [Rect]? {
    if headerCount == 0 { return rows(count, width, bounds) }
    let (top, below) = bounds.split(top: 1)
    guard let headerCells = rows(headerCount, width, top) else { return nil }
    let crowdCells = rows(count, width, below.split(top: 1).1) ?? rows(count, width, below)
    return crowdCells.map { headerCells + $0 }
  }

  /// Places cells in reading order, spread over `bounds`. Returns nil if they don't fit.
  private static func rows(_ count: Int, _ width: Int, _ bounds: Rect) -> [Rect]? {
    let maxPerRow = (bounds.width + 1) / (width + 1)
    guard maxPerRow > 0, count > 0, (count + maxPerRow - 1) / maxPerRow <= bounds.height else { return nil }
    let idealRows = Int((Double(count) / 2).squareRoot().rounded())
    let rows = max((count + maxPerRow - 1) / maxPerRow, min((bounds.height + 1) / 2, idealRows))
    let perRow = (count + rows - 1) / rows
    return (0..<count).map { index in
      let row = index / perRow
      let column = index % perRow
      return Rect(
        x: bounds.x + (perRow < 2 ? 0 : (bounds.width - width) * column / (perRow - 1)),
        y: bounds.y + (rows < 2 ? bounds.height / 2 : (bounds.height - 1) * row / (rows - 1)), width: width,
        height: 1)
    }
  }
}

extension Arrangement {
  /// Returns the nearest card above or below the given one, for arrow keys, or nil if there is none.
  package func neighbor(of index: Int, isAbove: Bool) -> Int? {
    guard let origin = cards[index]?.center else { return nil }
    let candidates = cards.filter { isAbove ? $0.value.center.y < origin.y : $0.value.center.y > origin.y }
    return candidates.min { one, other in
      let a = one.value.center.distance(to: origin)
      let b = other.value.center.distance(to: origin)
      return (a, one.key) < (b, other.key)
    }?.key
  }
}
