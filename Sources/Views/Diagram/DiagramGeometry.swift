import Engine
import TUI

/// The geometry of the cluster diagram: its cards, the paths between them, and the wall, which is the line
/// drawn between the sides of a partition.
///
/// Paths, and the points where the wall blocks them, are computed on demand and cached.
package final class DiagramGeometry {
  package let arrangement: Arrangement
  package let bounds: Rect
  let wall: Wall?
  var wallCells: [Point] { wall?.cells ?? [] }

  /// The labels next to the wall that give the size of each side.
  private(set) var sideLabels: [(position: Point, text: String)] = []

  /// The cells that cards cover.
  let cardCells: CellSet

  /// Cached paths, indexed by `from * endpointCount + to`. The outer optional is nil until a path is
  /// computed.
  private var paths: [LinkPath??] = []

  private let endpointCount: Int

  private struct DotsKey: Hashable {
    var pair: Direction
    var every: Int
  }

  private var dots: [DotsKey: [Point]] = [:]
  private var wallFractions: [Direction: Double?] = [:]

  /// Creates the geometry. `sides` must be in the same order as the sides that the wall was built from.
  init(_ arrangement: Arrangement, wall: Wall?, sides: [SideSize] = [], bounds: Rect) {
    self.arrangement = arrangement
    self.wall = wall
    self.bounds = bounds
    var cells = CellSet(bounds)
    for card in arrangement.cards.values { cells.insert(card) }
    if let card = arrangement.selectedCard { cells.insert(card) }
    cardCells = cells
    endpointCount = (arrangement.cards.keys.max() ?? -1) + 1
    paths = Array(repeating: nil, count: endpointCount * endpointCount)
    if let wall { sideLabels = makeSideLabels(sides, wall) }
  }

  /// The label on a wall, 11 columns wide. It's left out where it doesn't fit.
  static let wallLabel = " PARTITION "

  /// The column where the wall meets the top edge, or nil if it doesn't.
  var wallTopColumn: Int? {
    wallCells.first { $0.y == bounds.y && wall?.contains(Point($0.x + 1, $0.y)) == false }?.x
  }

  /// The position of `wallLabel` on a horizontal section of the wall. It's nil if the label doesn't fit, or
  /// if the wall reaches the top border, which then carries the label.
  var wallLabelPosition: Point? {
    guard let wall, wallTopColumn == nil else { return nil }
    func isVisible(_ cell: Point) -> Bool { wall.contains(cell) && !cardCells.contains(cell) }
    return wallCells.last { last in (-14...0).allSatisfy { isVisible(Point(last.x + $0, last.y)) } }
      .map { Point($0.x - 12, $0.y) }
  }

  /// Places a size label in each area that the wall encloses. Region boxes already show their sizes, so they
  /// get none.
  private func makeSideLabels(_ sides: [SideSize], _ wall: Wall) -> [(position: Point, text: String)] {
    guard arrangement.regions.isEmpty else { return [] }
    var linkCells = CellSet(bounds)
    let ids = arrangement.cards.keys.sorted()
    // In a crowd (a cluster too large for full cards), paths cover all the free space, so don't try to avoid
    // them.
    for a in arrangement.isCrowd ? [] : ids {
      for b in ids where a < b {
        guard let path = path(Direction(NodeID(a), NodeID(b))) else { continue }
        for step in 0...max(1, Int(path.length)) {
          linkCells.insert(path.point(at: Double(step) / max(1, path.length)).cell)
        }
      }
    }
    var obstacles = ids.compactMap { arrangement.cards[$0] } + (arrangement.selectedCard.map { [$0] } ?? [])
    var labels: [(position: Point, text: String)] = []
    for (area, side) in wall.sideByArea.enumerated() where sides.indices.contains(side) {
      // Passing messages would cover a label on a link, so in a narrow area, try a shorter label first.
      let text = sides[side].text
      let shortText = sides[side].shortText
      let candidates =
        [(text, false)] + (bounds.width < 60 ? [(shortText, false), (text, true)] : [(text, true)])
      for (text, mayCoverLinks) in candidates {
        let position = SideSize.labelPosition(
          width: text.columns, in: area, of: wall, cards: obstacles, linkCells: linkCells,
          mayCoverLinks: mayCoverLinks)
        guard let position else { continue }
        labels.append((position, text))
        obstacles.append(Rect(x: position.x, y: position.y, width: text.columns, height: 1))
        break
      }
    }
    return labels
  }

  /// Returns the path from one card to another, or nil if either card isn't shown.
  func path(_ direction: Direction) -> LinkPath? {
    guard direction.from.index < endpointCount, direction.to.index < endpointCount else { return nil }
    let index = direction.from.index * endpointCount + direction.to.index
    if let cached = paths[index] { return cached }
    let path = computePath(direction)
    paths[index] = .some(path)
    return path
  }

  private func computePath(_ direction: Direction) -> LinkPath? {
    // Always route from the lower ID, so that both directions follow the same line.
    if direction.to < direction.from { return path(direction.reversed)?.reversed }
    guard let a = arrangement.cards[direction.from.index], let b = arrangement.cards[direction.to.index],
      direction.from != direction.to
    else { return nil }
    if arrangement.isCrowd { return LinkPath(from: a, to: b, inCrowdOf: bounds) }
    let others = arrangement.cards.filter { $0.key != direction.from.index && $0.key != direction.to.index }
    return LinkPath(from: a, to: b, around: others.map(\.value), in: bounds)
      .moved(start: exitAboveWall(from: a, toward: b), end: exitAboveWall(from: b, toward: a))
  }

  /// Returns where a downward path should start if the wall runs behind the card's bottom border, and nil
  /// otherwise. Starting from the card's left or right edge keeps a message visible until the wall stops it.
  private func exitAboveWall(from card: Rect, toward other: Rect) -> FractionalPoint? {
    let x = other.center.x < card.center.x ? card.x : card.maxX - 1
    guard let wall, wall.contains(Point(x, card.maxY - 1)), other.y >= card.maxY else { return nil }
    return FractionalPoint(Double(x == card.x ? x - 1 : x + 1) + 0.5, Double(card.maxY - 2) + 0.5)
  }

  /// Returns the braille dots of a path. `every` thins them out: 2 keeps every second dot.
  func dots(_ pair: Direction, every: Int) -> [Point] {
    let key = DotsKey(pair: pair, every: every)
    if let cached = dots[key] { return cached }
    let points = path(pair)?.dots(every: every) ?? []
    dots[key] = points
    return points
  }

  /// Returns the fraction of a path that a message travels before the wall stops it, or nil if the path
  /// doesn't cross the wall.
  func wallFraction(on direction: Direction) -> Double? {
    if let cached = wallFractions[direction] { return cached }
    let stop = computeWallFraction(on: direction)
    wallFractions[direction] = .some(stop)
    return stop
  }

  private func computeWallFraction(on direction: Direction) -> Double? {
    guard let wall, let path = path(direction), var fraction = path.crossing(wall) else { return nil }
    let step = 1 / max(4, path.length)
    let startSide = wall.side(of: path.points[0])
    func isClear(_ cell: Point) -> Bool {
      wall.side(of: FractionalPoint(Double(cell.x) + 0.5, Double(cell.y) + 0.5)) == startSide
        && (-1...1).allSatisfy { !wall.contains(Point(cell.x + $0, cell.y)) }
    }
    repeat {
      fraction -= step
    } while fraction > 0 && !isClear(path.point(at: fraction).cell)
    return max(0, fraction)
  }
}
