import Engine
import Figures
import TUI

/// The row of nodes and clients above an ordering, with the links between them.
///
///              ┌ n1 ────┐    ┌ n2 ────┐
///      alice ──│ x = 1  │────│ x = 2  │── bob
///              └────────┘    └────────┘
///                  · · · · · · · · · · · · ·     the bypass row
///
/// A node is a box, and a client is a chip (its name on a colored background). When the boxes don't fit,
/// every card becomes a chip.
struct OrderingCards {
  private let cards: [Card]
  private let rect: Rect
  private let lineCount: Int

  /// The place of each card: a box for a node, and a chip with a caption for a client.
  private var areas: [Rect] = []

  /// Whether there's room only for the names.
  private let isCrowded: Bool

  // Widths, in columns.
  private static let minClientWidth = 9
  private static let clientGap = 2
  private static let minBoxWidth = 12
  private static let minBoxGap = 4
  private static let chipGap = 3
  private static let minWidthForWideBoxes = 100

  /// The rows that the figure needs before its nodes are drawn as boxes.
  private static let minHeightForBoxes = 7
  private static let minHeightForTwoLines = 10

  init(_ cards: [Card], in rect: Rect, on board: borrowing Board) {
    let roster = board.scene.roster
    let chipWidths = cards.map { roster.name($0.node).columns + 2 }
    // Nil for a node. The nodes share the width that the clients leave.
    let clientWidths: [Int?] = zip(cards, chipWidths).map { card, chipWidth in
      roster.isClient(card.node) ? max(chipWidth, Self.minClientWidth) : nil
    }
    let nodeCount = max(1, cards.count { !roster.isClient($0.node) })
    let totalClientWidth: Int = clientWidths.compactMap(\.self).reduce(0, +)
    let widthForNodes: Int = rect.width - totalClientWidth - Self.clientGap * (cards.count - nodeCount)
    let maxBoxWidth = rect.width >= Self.minWidthForWideBoxes ? 28 : 22
    let boxWidth: Int = min(maxBoxWidth, (widthForNodes - Self.minBoxGap * (nodeCount - 1)) / nodeCount)
    let neededBoxWidth: Int = max(Self.minBoxWidth, (chipWidths.max() ?? 0) + 2)
    let maxLineCount = rect.height >= Self.minHeightForTwoLines ? 2 : 1
    self.cards = cards
    self.rect = rect
    lineCount = min(cards.map(\.lines.count).max() ?? 0, maxLineCount)
    isCrowded = rect.height < Self.minHeightForBoxes || boxWidth < neededBoxWidth
    if isCrowded {
      placeChips(widths: chipWidths)
    } else {
      let boxGap: Int = (widthForNodes - nodeCount * boxWidth) / max(1, nodeCount - 1)
      placeInOneRow(clientWidths: clientWidths, boxWidth: boxWidth, boxGap: boxGap)
    }
  }

  /// Places the chips from left to right, wrapping at the edge.
  private mutating func placeChips(widths: [Int]) {
    var point = rect.origin
    for width in widths {
      if point.x + width > rect.maxX { point = Point(rect.x, point.y + 1) }
      areas.append(Rect(Size(width, 1), at: point))
      point.x += width + Self.chipGap
    }
  }

  /// - Parameter clientWidths: For each card, its width if it's a client, or nil if it's a node.
  private mutating func placeInOneRow(clientWidths: [Int?], boxWidth: Int, boxGap: Int) {
    var x = rect.x
    var isPastFirstNode = false
    for clientWidth in clientWidths {
      if let clientWidth {
        // A client's gap is on the side that faces the first node.
        let left = isPastFirstNode ? x + Self.clientGap : x
        areas.append(Rect(x: left, y: rect.y + 1, width: clientWidth, height: max(2, lineCount + 1)))
        x += clientWidth + Self.clientGap
      } else {
        if isPastFirstNode { x += boxGap }
        areas.append(Rect(x: x, y: rect.y, width: boxWidth, height: lineCount + 2))
        x += boxWidth
        isPastFirstNode = true
      }
    }
  }

  /// The row below the cards. Messages between cards that aren't neighbors travel along it.
  var bypassY: Int { areas.map(\.maxY).max() ?? rect.y }

  func draw(on board: inout Board) {
    var places: [(node: NodeID, area: Rect)] = []
    for (card, area) in zip(cards, areas) where rect.encloses(area) {
      board.draw(partOf: card.node) { places.append((card.node, draw(card, in: area, on: &$0))) }
    }
    // With more than two nodes, wires would suggest that only neighbors can talk.
    let hasWires = !isCrowded && board.scene.roster.nodes.count <= 2
    // Hide the arrow for the last delivery. That's often an acknowledgment, which points against
    // the data flow.
    if hasWires { board.scene.lastDelivery = nil }
    link(places, hasWires: hasWires, on: &board)
  }

  /// Gives every pair of cards a route for its messages, and draws some of the routes as wires.
  private func link(_ places: [(node: NodeID, area: Rect)], hasWires: Bool, on board: inout Board) {
    let roster = board.scene.roster
    func isClient(_ client: NodeID, of node: NodeID) -> Bool { roster.nearestNode(to: client) == node }
    for (index, left) in places.enumerated() {
      for (cardsBetween, right) in places[(index + 1)...].enumerated() {
        let areNeighbors = cardsBetween == 0 && left.area.maxX < right.area.x
        guard areNeighbors else {
          let ends = [left, right].map { Point($0.area.middle.x, bypassY) }
          board.route(from: left.node, to: right.node, along: Wire.cells(through: ends), isDrawn: false)
          continue
        }
        let y = isCrowded ? left.area.y : rect.y + 1
        let ends = [Point(left.area.maxX, y), Point(right.area.x - 1, y)]
        let clientCount = [left, right].count { roster.isClient($0.node) }
        let joinsTwoNodes = clientCount == 0
        let joinsClientToItsNode =
          clientCount == 1 && (isClient(left.node, of: right.node) || isClient(right.node, of: left.node))
        let isDrawn = hasWires && (joinsTwoNodes || joinsClientToItsNode)
        let cells = isDrawn ? board.wire(through: ends) : Wire.cells(through: ends)
        board.route(from: left.node, to: right.node, along: cells, isDrawn: isDrawn)
      }
    }
  }

  /// Draws a card, and returns the area that its links attach to.
  private func draw(_ card: Card, in area: Rect, on board: inout Board) -> Rect {
    guard !isCrowded else { return CardView(card, on: board).drawChip(on: &board, at: area.origin) }
    guard !board.scene.roster.isClient(card.node) else {
      let view = CardView(card, on: board)
      view.drawCaptions(on: &board, in: area.inset(top: 1))
      return view.drawChip(on: &board, at: Point(area.middle.x, area.y), .center)
    }
    var card = card
    let bordersAndPadding = 4
    card.removeLines(widerThan: area.width - bordersAndPadding)
    if card.lines.count > lineCount { card.lines.removeAll(where: \.isMinor) }
    CardView(card, on: board).draw(on: &board, in: area)
    return area
  }
}
