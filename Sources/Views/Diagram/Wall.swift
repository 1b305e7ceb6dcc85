import TUI

/// The line drawn between the sides of a partition.
///
/// A wall consists of horizontal and vertical segments. The search favors walls that have few corners and
/// cross few working links. A card is the box that shows a node.
struct Wall {
  let bounds: Rect

  /// The wall divides `bounds` into areas. This holds the index of the side that each area belongs to.
  let sideByArea: [Int]

  /// The area index of every cell in row-major order, or `onWall` for the wall's own cells.
  private let areaByCell: [Int]

  private static let onWall = -1

  /// The wall's cells, in row-major order.
  let cells: [Point]

  /// A region that encloses some of one side's cards, given by their indices within that side.
  private struct Enclosure {
    let side: Int
    let cards: [Int]
    let region: WallRegion
    let cost: Int
  }

  /// Finds a wall, or returns nil if there's none simple enough to be readable.
  ///
  /// - Parameters:
  ///   - sides: The cards on each side.
  ///   - links: The links within each side.
  ///   - bounds: The area to divide.
  init?(between sides: [[Rect]], links: [[LineSegment]] = [], in bounds: Rect) {
    guard !bounds.isEmpty, sides.count(where: { !$0.isEmpty }) >= 2 else { return nil }
    let links = sides.indices.map { links.indices.contains($0) ? links[$0] : [] }
    guard let (enclosures, lastSide) = Self.findEnclosures(sides, links, bounds) else { return nil }
    self.bounds = bounds
    sideByArea = enclosures.map(\.side) + [lastSide]
    var areaIndices = Array(repeating: enclosures.count, count: bounds.width * bounds.height)
    var isUnassigned = Array(repeating: true, count: areaIndices.count)
    for (index, enclosure) in enclosures.enumerated() {
      func isEnclosed(_ x: Int, _ y: Int) -> Bool {
        bounds.contains(Point(x, y)) && isUnassigned[(y - bounds.y) * bounds.width + x - bounds.x]
          && enclosure.region.contains(x, y)
      }
      var wallOffsets: [Int] = []
      var interiorOffsets: [Int] = []
      for y in bounds.y..<bounds.maxY {
        for x in bounds.x..<bounds.maxX {
          let offset = (y - bounds.y) * bounds.width + x - bounds.x
          if !isUnassigned[offset] { continue }
          if enclosure.region.contains(x, y) {
            interiorOffsets.append(offset)
          } else if (-1...1).contains(where: { dy in (-1...1).contains { isEnclosed(x + $0, y + dy) } }) {
            wallOffsets.append(offset)
          }
        }
      }
      for offset in interiorOffsets {
        areaIndices[offset] = index
        isUnassigned[offset] = false
      }
      for offset in wallOffsets {
        areaIndices[offset] = Self.onWall
        isUnassigned[offset] = false
      }
    }
    areaByCell = areaIndices
    cells = areaIndices.indices.filter { areaIndices[$0] == Self.onWall }.map { offset in
      Point(bounds.x + offset % bounds.width, bounds.y + offset / bounds.width)
    }
    guard sides.indices.allSatisfy({ side in sides[side].allSatisfy { isCard($0, entirelyOn: side) } }) else {
      return nil
    }
  }

  /// Returns a wall that keeps each side in one piece, if possible.
  ///
  /// A short diagram has no free row between cards, and routing the wall around a card could separate nodes
  /// that are on the same side. In that case, the wall runs behind the card's bottom border instead.
  static func clearest(between sides: [[Rect]], links: [[LineSegment]], in bounds: Rect) -> Wall? {
    let wall = Wall(between: sides, links: links, in: bounds)
    guard wall?.splitsASide == true else { return wall }
    let shortenedCards = sides.map { $0.map { $0.height >= 3 ? $0.split(bottom: 1).0 : $0 } }
    guard let alternative = Wall(between: shortenedCards, links: links, in: bounds), !alternative.splitsASide
    else { return wall }
    return alternative
  }

  /// Whether the wall divides any one side of the partition into several areas.
  var splitsASide: Bool { Set(sideByArea).count < sideByArea.count }

  /// Returns whether a card lies entirely on the given side. It won't if it touches a card on another side,
  /// because the wall then runs through one of them.
  private func isCard(_ card: Rect, entirelyOn side: Int) -> Bool {
    (card.y..<card.maxY).allSatisfy { y in
      (card.x..<card.maxX).allSatisfy { x in
        let index = area(of: Point(x, y))
        return index != Self.onWall && sideByArea[index] == side
      }
    }
  }

  /// Returns the index of the side that a point is on, or -1 if it's on the wall.
  func side(of point: FractionalPoint) -> Int {
    let index = area(of: point.cell)
    return index == Self.onWall ? index : sideByArea[index]
  }

  /// Returns the index of the area that contains a cell, after clamping the cell to `bounds`.
  func area(of cell: Point) -> Int {
    let x = min(bounds.maxX - 1, max(bounds.x, cell.x))
    let y = min(bounds.maxY - 1, max(bounds.y, cell.y))
    return areaByCell[(y - bounds.y) * bounds.width + x - bounds.x]
  }

  func contains(_ point: Point) -> Bool {
    bounds.contains(point)
      && areaByCell[(point.y - bounds.y) * bounds.width + point.x - bounds.x] == Self.onWall
  }

  // MARK: - The search

  /// Greedily walls off groups of cards, cheapest first, until only one side remains. Returns the enclosures
  /// and the index of that side.
  private static func findEnclosures(
    _ sides: [[Rect]], _ links: [[LineSegment]], _ bounds: Rect
  ) -> (enclosures: [Enclosure], lastSide: Int)? {
    var remainingCards = sides.map { Array($0.indices) }
    var enclosures: [Enclosure] = []
    while remainingCards.count(where: { !$0.isEmpty }) > 1 {
      guard enclosures.count < max(3, sides.count) else { return nil }
      let wholeSides = remainingCards.indices.compactMap {
        bestEnclosure(remainingCards[$0], of: $0, sides, remainingCards, links, bounds)
      }
      var next = wholeSides.min { $0.cost < $1.cost }
      let cost = next?.cost ?? .max
      // Trying every pair of cards is too slow for a large cluster.
      if cost > acceptableCost, remainingCards.joined().count <= 20,
        let partial = bestPartialEnclosure(sides, remainingCards, links, bounds), partial.cost < cost
      {
        next = partial
      }
      guard let enclosure = next else { return nil }
      remainingCards[enclosure.side].removeAll { enclosure.cards.contains($0) }
      enclosures.append(enclosure)
    }
    return (enclosures, remainingCards.firstIndex { !$0.isEmpty } ?? 0)
  }

  /// The highest cost that's accepted without looking for alternatives, about that of three corners.
  private static let acceptableCost = 10

  /// Finds the best one or two cards to wall off from the rest of their side, which helps when the sides are
  /// interleaved. The returned cost includes the cheapest enclosure that could follow.
  private static func bestPartialEnclosure(
    _ sides: [[Rect]], _ remainingCards: [[Int]], _ links: [[LineSegment]], _ bounds: Rect
  ) -> Enclosure? {
    var cheapest: Enclosure?
    for side in remainingCards.indices {
      let cards = remainingCards[side]
      let pairs = cards.indices.flatMap { a in cards[(a + 1)...].map { [cards[a], $0] } }
      for subset in cards.map({ [$0] }) + pairs where subset.count < cards.count {
        guard let enclosure = bestEnclosure(subset, of: side, sides, remainingCards, links, bounds) else {
          continue
        }
        var rest = remainingCards
        rest[side].removeAll { subset.contains($0) }
        let nextCost = rest.indices.compactMap {
          bestEnclosure(rest[$0], of: $0, sides, rest, links, bounds)?.cost
        }
        .min()
        let cost = enclosure.cost + (nextCost ?? 40)
        if cost < cheapest?.cost ?? .max {
          cheapest = Enclosure(side: side, cards: subset, region: enclosure.region, cost: cost)
        }
      }
    }
    return cheapest
  }

  /// Returns the cheapest enclosure that separates some of a side's cards from the other sides' remaining
  /// cards.
  private static func bestEnclosure(
    _ cards: [Int], of side: Int, _ sides: [[Rect]], _ remainingCards: [[Int]], _ links: [[LineSegment]],
    _ bounds: Rect
  ) -> Enclosure? {
    guard !cards.isEmpty else { return nil }
    let otherCards = remainingCards.indices.filter { $0 != side }.flatMap { other in
      remainingCards[other].map { sides[other][$0] }
    }
    var cheapest: Enclosure?
    for (tightness, margin) in [(3, 1), (1, 1), (1, 0), (0, 0)].enumerated() {
      func grown(_ card: Rect) -> Rect { card.grown(by: margin.0, margin.1).intersection(bounds) }
      let inside = cards.map { grown(sides[side][$0]) }
      let outside = otherCards.map(grown)
      for region in candidateRegions(inside, outside, bounds) {
        let crossingCount = links.joined().count { crosses($0, region) }
        let cost = 3 * region.cornerCount + 4 * (region.sectionCount - 1) + 2 * tightness + 2 * crossingCount
        if cost < cheapest?.cost ?? .max {
          cheapest = Enclosure(side: side, cards: cards, region: region, cost: cost)
        }
      }
    }
    return cheapest
  }

  /// Returns the staircases and boxes with at most five corners that contain `inside` and exclude `outside`.
  private static func candidateRegions(_ inside: [Rect], _ outside: [Rect], _ bounds: Rect) -> [WallRegion] {
    var regions: [WallRegion] = []
    for flip in [(false, false), (true, false), (false, true), (true, true)] {
      let region = WallRegion(stairs: inside, outside: outside, in: bounds, flip: (x: flip.0, y: flip.1))
      if let region { regions.append(region) }
    }
    for rawEdges in 0..<16 {
      let edges = WallRegion.Edges(rawValue: rawEdges)
      if let region = WallRegion(box: inside, outside: outside, in: bounds, openEdges: edges) {
        regions.append(region)
      }
    }
    return regions.filter { $0.cornerCount <= 5 }
  }

  private static func crosses(_ link: LineSegment, _ region: WallRegion) -> Bool {
    let start = link.0.cell
    let steps = max(2, Int(link.0.distance(to: link.1)) / 2)
    let startsInside = region.contains(start.x, start.y)
    return (1...steps).contains { step in
      let cell = link.0.interpolated(to: link.1, at: Double(step) / Double(steps)).cell
      return region.contains(cell.x, cell.y) != startsInside
    }
  }
}
