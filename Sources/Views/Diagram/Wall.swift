import TUI

/// The line drawn between the sides of a partition.
///
/// A wall consists of horizontal and vertical segments. The search for one minimizes the number of corners,
/// and the number of working links that it crosses.
struct Wall {
  let room: Rect

  /// The wall divides `bounds` into areas. This holds the index of the side that each area belongs to.
  let parts: [Int]

  /// The area index of every cell in row-major order, or `onWall` for the wall's own cells.
  private let owners: [Int]

  private static let stone = -1

  /// The wall's cells, in row-major order.
  let cells: [Point]

  /// A region that encloses some of one side's cards, given by their indices within that side.
  private struct Piece {
    let side: Int
    let cards: [Int]
    let region: Region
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
    guard let (enclosures, lastSide) = Self.pieces(sides, links, bounds) else { return nil }
    self.room = bounds
    parts = enclosures.map(\.side) + [lastSide]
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
        areaIndices[offset] = Self.stone
        isUnassigned[offset] = false
      }
    }
    self.owners = areaIndices
    cells = areaIndices.indices.filter { areaIndices[$0] == Self.stone }.map { offset in
      Point(bounds.x + offset % bounds.width, bounds.y + offset / bounds.width)
    }
    guard sides.indices.allSatisfy({ side in sides[side].allSatisfy { holds($0, of: side) } }) else {
      return nil
    }
  }

  /// Returns a wall that keeps each side in one piece, if possible.
  ///
  /// In a short diagram there's no free row between cards. Going around a card would then separate nodes on
  /// the same side, so the wall runs behind the card's bottom border instead.
  static func clearest(between sides: [[Rect]], links: [[LineSegment]], in bounds: Rect) -> Wall? {
    let wall = Wall(between: sides, links: links, in: bounds)
    guard wall?.splitsASide == true else { return wall }
    let shortenedCards = sides.map { $0.map { $0.height >= 3 ? $0.split(bottom: 1).0 : $0 } }
    guard let alternative = Wall(between: shortenedCards, links: links, in: bounds), !alternative.splitsASide
    else { return wall }
    return alternative
  }

  var splitsASide: Bool { Set(parts).count < parts.count }

  /// Returns whether a card lies entirely on the given side. This fails if cards touch, leaving no space for
  /// a wall.
  private func holds(_ card: Rect, of side: Int) -> Bool {
    (card.y..<card.maxY).allSatisfy { y in
      (card.x..<card.maxX).allSatisfy { x in
        let index = part(of: Point(x, y))
        return index != Self.stone && parts[index] == side
      }
    }
  }

  /// Returns the index of the side that a point is on, or -1 if it's on the wall.
  func side(of point: Spot) -> Int {
    let index = part(of: point.cell)
    return index == Self.stone ? index : parts[index]
  }

  /// Returns the index of the area that contains a cell, after clamping the cell to `bounds`.
  func part(of cell: Point) -> Int {
    let x = min(room.maxX - 1, max(room.x, cell.x))
    let y = min(room.maxY - 1, max(room.y, cell.y))
    return owners[(y - room.y) * room.width + x - room.x]
  }

  func isStone(_ point: Point) -> Bool {
    room.contains(point) && owners[(point.y - room.y) * room.width + point.x - room.x] == Self.stone
  }

  // MARK: - The search

  /// Greedily walls off groups of cards, cheapest first, until only one side remains. Returns the enclosures
  /// and the index of that side.
  private static func pieces(
    _ sides: [[Rect]], _ links: [[LineSegment]], _ bounds: Rect
  ) -> (enclosures: [Piece], lastSide: Int)? {
    var remainingCards = sides.map { Array($0.indices) }
    var enclosures: [Piece] = []
    while remainingCards.count(where: { !$0.isEmpty }) > 1 {
      guard enclosures.count < max(3, sides.count) else { return nil }
      let wholeSides = remainingCards.indices.compactMap {
        best(remainingCards[$0], of: $0, sides, remainingCards, links, bounds)
      }
      var next = wholeSides.min { $0.cost < $1.cost }
      let cost = next?.cost ?? .max
      // Trying every pair of cards is too slow for a large cluster.
      if cost > simple, remainingCards.joined().count <= 20,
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
  private static let simple = 10

  /// Finds the best one or two cards to wall off on their own, for when one side straddles another. The cost
  /// includes that of the next enclosure.
  private static func bestPartialEnclosure(
    _ sides: [[Rect]], _ remainingCards: [[Int]], _ links: [[LineSegment]], _ bounds: Rect
  ) -> Piece? {
    var cheapest: Piece?
    for side in remainingCards.indices {
      let cards = remainingCards[side]
      let pairs = cards.indices.flatMap { a in cards[(a + 1)...].map { [cards[a], $0] } }
      for subset in cards.map({ [$0] }) + pairs where subset.count < cards.count {
        guard let enclosure = best(subset, of: side, sides, remainingCards, links, bounds) else { continue }
        var rest = remainingCards
        rest[side].removeAll { subset.contains($0) }
        let nextCost = rest.indices.compactMap { best(rest[$0], of: $0, sides, rest, links, bounds)?.cost }
          .min()
        let cost = enclosure.cost + (nextCost ?? 40)
        if cost < cheapest?.cost ?? .max {
          cheapest = Piece(side: side, cards: subset, region: enclosure.region, cost: cost)
        }
      }
    }
    return cheapest
  }

  /// Returns the cheapest enclosure that separates some of a side's cards from the other sides' remaining
  /// cards.
  private static func best(
    _ cards: [Int], of side: Int, _ sides: [[Rect]], _ remainingCards: [[Int]], _ links: [[LineSegment]],
    _ bounds: Rect
  ) -> Piece? {
    guard !cards.isEmpty else { return nil }
    let otherCards = remainingCards.indices.filter { $0 != side }.flatMap { other in
      remainingCards[other].map { sides[other][$0] }
    }
    var cheapest: Piece?
    for (tightness, margin) in [(3, 1), (1, 1), (1, 0), (0, 0)].enumerated() {
      func grown(_ card: Rect) -> Rect { card.grown(by: margin.0, margin.1).intersection(bounds) }
      let inside = cards.map { grown(sides[side][$0]) }
      let outside = otherCards.map(grown)
      for region in regions(inside, outside, bounds) {
        let crossingCount = links.joined().count { crosses($0, region) }
        let cost = 3 * region.bends + 4 * (region.pieces - 1) + 2 * tightness + 2 * crossingCount
        if cost < cheapest?.cost ?? .max {
          cheapest = Piece(side: side, cards: cards, region: region, cost: cost)
        }
      }
    }
    return cheapest
  }

  /// Returns the staircases and boxes with at most five corners that contain `inside` and exclude `outside`.
  private static func regions(_ inside: [Rect], _ outside: [Rect], _ bounds: Rect) -> [Region] {
    var regions: [Region] = []
    for flip in [(false, false), (true, false), (false, true), (true, true)] {
      let region = Region(stairs: inside, outside: outside, in: bounds, flip: (x: flip.0, y: flip.1))
      if let region { regions.append(region) }
    }
    for rawEdges in 0..<16 {
      let edges = Region.Reach(rawValue: rawEdges)
      if let region = Region(box: inside, outside: outside, in: bounds, reaches: edges) {
        regions.append(region)
      }
    }
    return regions.filter { $0.bends <= 5 }
  }

  private static func crosses(_ link: LineSegment, _ region: Region) -> Bool {
    let start = link.0.cell
    let steps = max(2, Int(link.0.distance(to: link.1)) / 2)
    let startsInside = region.contains(start.x, start.y)
    return (1...steps).contains { step in
      let cell = link.0.towards(link.1, Double(step) / Double(steps)).cell
      return region.contains(cell.x, cell.y) != startsInside
    }
  }
}
