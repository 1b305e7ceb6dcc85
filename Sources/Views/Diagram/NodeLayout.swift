import Engine
import TUI

/// Positions the nodes' cards according to the cluster's shape.
struct NodeLayout {
  let topology: Topology

  /// The size of each card.
  let cardSize: Size

  let rect: Rect

  /// The minimum number of columns between two cards.
  let gap: Int

  typealias Placement = (origins: [Point], regions: [(name: String, members: [Int], rect: Rect)])

  /// Returns the origin of each node's card and the region boxes, or nil if the boxes don't fit.
  func placement() -> Placement? {
    let count = topology.nodeCount
    guard count > 0 else { return ([], []) }
    // Groups are drawn as boxes in every shape except tiers, where each group becomes a tier.
    if !topology.groups.isEmpty, topology.shape != .tiers { return regions() }
    switch topology.shape {
    case .ring, .regions: return (ring(count), [])
    case .row: return (row(count), [])
    case .tree: return (layers(levels(count)), [])
    case .tiers: return (columns(tiers(count)), [])
    }
  }

  /// Places the cards clockwise on an ellipse, starting at the top. Two cards go side by side.
  private func ring(_ count: Int) -> [Point] {
    if count <= 2 { return row(count) }
    let unitPoints = (0..<count).map { index in
      let turn = Double(index) / Double(count)
      return (x: Trigonometry.sine(turn), y: -Trigonometry.sine(turn + 0.25))
    }
    let ys = unitPoints.map(\.y)
    let xs = unitPoints.map(\.x)
    let top = ys.min() ?? 0
    let bottom = ys.max() ?? 1
    let left = xs.min() ?? 0
    let right = xs.max() ?? 1
    // A ring stops looking like one beyond an aspect ratio of 4:1, and a row is as tall as two columns.
    let width = min(rect.width, max(rect.height * 8, cardSize.width * 4))
    let start = rect.x + (rect.width - width) / 2
    return unitPoints.map { point in
      Point(
        start + round((point.x - left) / (right - left) * Double(width - cardSize.width)),
        rect.y + round((point.y - top) / (bottom - top) * Double(rect.height - cardSize.height)))
    }
  }

  /// Places the cards in a row that spans the full width, wrapping to more rows if necessary.
  private func row(_ count: Int) -> [Point] {
    let minSlotWidth = cardSize.width + (count == 2 ? 10 : 6)
    let maxPerRow = max(1, min(count, (rect.width + 6) / minSlotWidth))
    let rows = (count + maxPerRow - 1) / maxPerRow
    let perRow = (count + rows - 1) / rows
    return (0..<count).map { index in
      let row = index / perRow
      let column = index % perRow
      let countInRow = min(perRow, count - row * perRow)
      return Point(
        spread(
          column, of: countInRow, size: cardSize.width, from: rect.x, length: rect.width,
          isEdgeToEdge: count > 1),
        spread(row, of: rows, size: cardSize.height, from: rect.y, length: rect.height, isEdgeToEdge: false))
    }
  }

  /// Returns the number of nodes on each level of a tree.
  private func levels(_ count: Int) -> [Int] {
    switch count {
    case 1: [1]
    case ...5: [1, count - 1]
    case ...7: [1, 2, count - 3]
    default: [1, 3, count - 4]
    }
  }

  /// Places the levels of a tree from top to bottom.
  private func layers(_ levels: [Int]) -> [Point] {
    var origins: [Point] = []
    for (row, count) in levels.enumerated() {
      let y = spread(
        row, of: levels.count, size: cardSize.height, from: rect.y, length: rect.height, isEdgeToEdge: true)
      // Drop the outer margins if equal spacing would leave too little between the cards.
      let isTight = rect.width < count * (cardSize.width + gap + 1)
      for column in 0..<count {
        let x = spread(
          column, of: count, size: cardSize.width, from: rect.x, length: rect.width, isEdgeToEdge: isTight)
        origins.append(Point(x, y))
      }
    }
    return origins
  }

  /// Returns the nodes in each column. Tiers come from the node names if possible, and then from the groups.
  /// Failing that, the first node gets the leftmost column to itself.
  private func tiers(_ count: Int) -> [[Int]] {
    if !topology.tiers.isEmpty { return topology.tiers.flatMap(splitIntoColumns) }
    let groups = topology.groups.map(\.members)
    let ungrouped = (0..<count).filter { index in !groups.contains { $0.contains(index) } }
    if !groups.isEmpty { return (ungrouped.isEmpty ? [] : [ungrouped]) + groups }
    if count == 1 { return [[0]] }
    let backNodes = Array(1..<count)
    return backNodes.count <= 4
      ? [[0], backNodes]
      : [
        [0], Array(backNodes.prefix((backNodes.count + 1) / 2)), Array(backNodes.suffix(backNodes.count / 2)),
      ]
  }

  /// Splits a tier into columns of at most four nodes, or fewer for chips in a short area.
  private func splitIntoColumns(_ tier: [Int]) -> [[Int]] {
    let maxRows = cardSize.height == 1 ? max(1, min(4, (rect.height + 1) / 2)) : 4
    let columns = (tier.count + maxRows - 1) / maxRows
    let rows = (tier.count + columns - 1) / columns
    return stride(from: 0, to: tier.count, by: rows).map { Array(tier[$0..<min($0 + rows, tier.count)]) }
  }

  private func columns(_ tiers: [[Int]]) -> [Point] {
    var origins = Array(repeating: Point(rect.x, rect.y), count: topology.nodeCount)
    for (column, tier) in tiers.enumerated() {
      let x = spread(
        column, of: tiers.count, size: cardSize.width, from: rect.x, length: rect.width, isEdgeToEdge: true)
      for (row, index) in tier.enumerated() {
        let y = spread(
          row, of: tier.count, size: cardSize.height, from: rect.y, length: rect.height, isEdgeToEdge: false)
        origins[index] = Point(x, y)
      }
    }
    return origins
  }

  /// Places the regions' boxes side by side, with space between them for the line that marks a partition.
  private func regions() -> Placement? {
    let groups = topology.groups.map(\.members)
    let ungrouped = (0..<topology.nodeCount).filter { index in !groups.contains { $0.contains(index) } }
    let allGroups = topology.groups + (ungrouped.isEmpty ? [] : [(name: "", members: ungrouped)])
    let gap = 7
    guard
      let widths = widths(
        of: allGroups.map(\.members.count), totalWidth: rect.width - gap * (allGroups.count - 1)),
      rect.height >= cardSize.height + 2
    else { return nil }
    var origins = Array(repeating: Point(rect.x, rect.y), count: topology.nodeCount)
    var boxes: [(name: String, members: [Int], rect: Rect)] = []
    var x = rect.x
    for (column, group) in allGroups.enumerated() {
      let box = Rect(x: x, y: rect.y, width: widths[column], height: rect.height)
      x += widths[column] + gap
      boxes.append((group.name, group.members, box))
      let inner = Rect(x: box.x + 2, y: box.y + 1, width: box.width - 4, height: box.height - 2)
      for (origin, index) in zip(placeInRegion(inner, group.members.count, column), group.members) {
        origins[index] = origin
      }
    }
    return (origins, boxes)
  }

  /// Returns the width of each box, or nil if they don't fit. Widths are equal unless a box needs more for
  /// two columns of cards.
  private func widths(of counts: [Int], totalWidth: Int) -> [Int]? {
    let minWidths = counts.map { count in
      let isStack = count <= 2 || count * (cardSize.height + 1) - 1 <= rect.height - 2
      return isStack ? cardSize.width + 4 : twoColumnWidth + 4
    }
    let equalWidth = totalWidth / max(1, counts.count)
    if minWidths.allSatisfy({ $0 <= equalWidth }) { return counts.map { _ in equalWidth } }
    let spareWidth = totalWidth - minWidths.reduce(0, +)
    return spareWidth < 0 ? nil : minWidths.map { $0 + spareWidth / counts.count }
  }

  /// The width of two cards side by side in a region. Chips can be closer together.
  private var twoColumnWidth: Int { 2 * cardSize.width + (cardSize.height == 1 ? 2 : 5) }

  /// Places the cards of one region in a stack, a triangle or two columns.
  private func placeInRegion(_ box: Rect, _ count: Int, _ regionIndex: Int) -> [Point] {
    let isWide = box.width >= twoColumnWidth
    if count == 3, isWide {
      let innerX = regionIndex == 0 ? box.maxX - cardSize.width : box.x
      let outerX = regionIndex == 0 ? box.x : box.maxX - cardSize.width
      return [
        Point(innerX, box.y + (box.height - cardSize.height) / 2), Point(outerX, box.y),
        Point(outerX, box.maxY - cardSize.height),
      ]
    }
    let perRow = count > 2 && isWide ? 2 : 1
    let rows = (count + perRow - 1) / perRow
    return (0..<count).map { index in
      Point(
        spread(
          index % perRow, of: perRow, size: cardSize.width, from: box.x, length: box.width,
          isEdgeToEdge: perRow > 1),
        spread(
          index / perRow, of: rows, size: cardSize.height, from: box.y, length: box.height,
          isEdgeToEdge: rows > 1))
    }
  }

  /// Returns the start of item `index` when `count` items are distributed over `length`, either from edge to
  /// edge or with equal space around each.
  private func spread(_ index: Int, of count: Int, size: Int, from: Int, length: Int, isEdgeToEdge: Bool)
    -> Int
  {
    guard count > 1 else { return from + (length - size) / 2 }
    if isEdgeToEdge { return from + (length - size) * index / (count - 1) }
    let slot = Double(length) / Double(count)
    return from + round(slot * (Double(index) + 0.5) - Double(size) / 2)
  }

  private func round(_ value: Double) -> Int { Int(value.rounded()) }
}

/// Trigonometry for placing cards on a ring, without depending on the C math library.
enum Trigonometry {
  /// Returns the sine of an angle given in turns, where 1 is a full circle. It uses a Taylor series.
  static func sine(_ turn: Double) -> Double {
    var angle = (turn - turn.rounded(.down)) * 2 * Double.pi
    if angle > Double.pi { angle -= 2 * Double.pi }
    if angle > Double.pi / 2 { angle = Double.pi - angle }
    if angle < -Double.pi / 2 { angle = -Double.pi - angle }
    let square = angle * angle
    var term = angle
    var sum = angle
    for power in stride(from: 2.0, through: 16, by: 2) {
      term *= -square / (power * (power + 1))
      sum += term
    }
    return sum
  }
}
