import Engine
import Figures
import TUI

/// The row of nodes and clients above an ordering, with the links between them.
struct OrderingCards {
  private let cards: [Card]
  private let rect: Rect
  private let lineCount: Int

  /// The place of each card: a box for a node, and a chip with a caption for a client.
  private var areas: [Rect] = []

  /// Whether there's room only for the names.
  private let isCrowded: Bool

  private static let clientWidth = 9
  private static let clientGap = 2
  private static let minBoxWidth = 12

  init(_ cards: [Card], in rect: Rect, on board: borrowing Board) {
    let roster = board.scene.roster
    let chipWidths = cards.map { roster.name($0.node).columns + 2 }
    let isClient = cards.map { roster.isClient($0.node) }
    let clientWidths = zip(chipWidths, isClient).map { $1 ? max($0, Self.clientWidth) : 0 }
    let nodeCount = max(1, isClient.count { !$0 })
    let room = rect.width - clientWidths.reduce(0, +) - Self.clientGap * (cards.count - nodeCount)
    let boxWidth = min(rect.width >= 100 ? 28 : 22, (room - 4 * (nodeCount - 1)) / nodeCount)
    self.cards = cards
    self.rect = rect
    lineCount = min(cards.map(\.lines.count).max() ?? 0, rect.height >= 10 ? 2 : 1)
    isCrowded = rect.height < 7 || boxWidth < max(Self.minBoxWidth, (chipWidths.max() ?? 0) + 2)
    var point = rect.origin
    guard !isCrowded else {
      for width in chipWidths {
        if point.x + width > rect.maxX { point = Point(rect.x, point.y + 1) }
        areas.append(Rect(Size(width, 1), at: point))
        point.x += width + 3
      }
      return
    }
    let gap = (room - nodeCount * boxWidth) / max(1, nodeCount - 1)
    var hasNode = false
    for index in cards.indices {
      if isClient[index] {
        if hasNode { point.x += Self.clientGap }
        areas.append(Rect(x: point.x, y: rect.y + 1, width: clientWidths[index], height: 2))
        point.x += clientWidths[index] + (hasNode ? 0 : Self.clientGap)
      } else {
        if hasNode { point.x += gap }
        areas.append(Rect(x: point.x, y: rect.y, width: boxWidth, height: lineCount + 2))
        point.x += boxWidth
        hasNode = true
      }
    }
  }

  /// The row below the cards, along which a message passes the ones that it isn't for.
  var bypassY: Int { areas.map(\.maxY).max() ?? rect.y }

  func draw(on board: inout Board) {
    var places: [(node: NodeID, area: Rect)] = []
    for (card, area) in zip(cards, areas) where rect.encloses(area) {
      board.draw(partOf: card.node) { places.append((card.node, draw(card, in: area, on: &$0))) }
    }
    let roster = board.scene.roster
    // Wiring up a longer row would suggest that only neighbors can talk.
    let hasWires = !isCrowded && roster.nodes.count <= 2
    // On a wire, an arrow for the last hop, often an acknowledgment, would seem to show which way data flows.
    if hasWires { board.scene.lastDelivery = nil }
    for (index, left) in places.enumerated() {
      for (distance, right) in places[(index + 1)...].enumerated() {
        guard distance == 0, left.area.maxX < right.area.x else {
          let ends = [left, right].map { Point($0.area.middle.x, bypassY) }
          board.route(from: left.node, to: right.node, along: Wire.cells(through: ends), isDrawn: false)
          continue
        }
        let y = isCrowded ? left.area.y : rect.y + 1
        let ends = [Point(left.area.maxX, y), Point(right.area.x - 1, y)]
        let servers = [left, right].map { roster.nearestNode(to: $0.node) ?? $0.node }
        let clientCount = [left, right].count { roster.isClient($0.node) }
        let isDrawn = hasWires && (clientCount == 0 || clientCount == 1 && servers[0] == servers[1])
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
    card.removeLines(widerThan: area.width - 4)
    if card.lines.count > lineCount { card.lines.removeAll(where: \.isMinor) }
    CardView(card, on: board).draw(on: &board, in: area)
    return area
  }
}
