import Engine
import Figures
import TUI

/// Draws a map figure without the geography, for a stage that would squash it: the hub is a tall box on the
/// left, with an arrow to or from each of the other sites. On a narrow stage, the hub is above them instead.
struct HubView {
  private let figure: MapFigure
  private let hub: MapFigure.Site
  private let spokes: [MapFigure.Site]

  private let hubBox: Rect

  /// The space for the spokes, including their headings.
  private let area: Rect

  /// The rows per spoke.
  private let pitch: Int

  /// The columns for a spoke's shelf, when the spoke has only one row.
  private static let shelfWidth = 10

  /// Returns nil if the figure has no hub, or if the sites don't fit.
  init?(_ figure: MapFigure, in rect: Rect) {
    let spokes = figure.sites.filter { $0.card.node != figure.hub }
    guard let hub = figure.sites.first(where: { $0.card.node == figure.hub }), !spokes.isEmpty,
      rect.width >= 38, rect.height >= max(5, spokes.count + 3)
    else { return nil }
    self.figure = figure
    self.hub = hub
    self.spokes = spokes
    guard rect.width >= 70 else {
      let rowsPerBox = min(4, (rect.height - 4) / spokes.count)
      pitch = rowsPerBox >= 3 ? rowsPerBox : 1
      let height = pitch >= 3 ? pitch * spokes.count : spokes.count + 1
      guard rect.height - height >= 4, pitch >= 3 || spokes.count > 4 else { return nil }
      hubBox = rect.split(top: min(7, rect.height - height)).0
      let indent = spokes.count + 2
      area = Rect(x: rect.x + indent, y: hubBox.maxY, width: rect.width - indent, height: height)
      return
    }
    let rowsPerBox = min(5, (rect.height - 1) / spokes.count)
    pitch = rowsPerBox >= 3 ? rowsPerBox : rect.height >= 2 * spokes.count + 2 ? 2 : 1
    // Without boxes, the hub's border takes a row above the first spoke and one below the last.
    let height = pitch >= 3 ? pitch * spokes.count : pitch * (spokes.count - 1) + 3
    let width = min(rect.width, 100)
    let whole = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + (rect.height - height + (pitch >= 3 ? 0 : 1)) / 2,
      width: width, height: height)
    hubBox = whole.split(left: 24).0
    area = whole.split(right: 37).1
  }

  private var hasBoxes: Bool { pitch >= 3 }
  private var isStacked: Bool { hubBox.maxY <= area.y }
  private var wireWidth: Int { area.x - hubBox.maxX }
  private var wireCenter: Int { hubBox.maxX + wireWidth / 2 }
  private func y(ofSpoke index: Int) -> Int { area.y + 1 + index * pitch }

  /// Returns the corners of the wire from the hub to a spoke.
  private func corners(toSpoke index: Int) -> [Point] {
    let end = Point(area.x - 1, y(ofSpoke: index))
    guard isStacked else { return [Point(hubBox.maxX, end.y), end] }
    // The lower the spoke, the farther left its wire starts, so that no two cross.
    let x = hubBox.x + 1 + (spokes.count - 1 - index)
    return [Point(x, hubBox.maxY), Point(x, end.y), end]
  }

  func draw(on board: inout Board) {
    board.map.hasDirectedWires = true
    drawBox(of: hub, in: hubBox, on: &board)
    for (index, spoke) in spokes.enumerated() {
      draw(spoke, y: y(ofSpoke: index), on: &board)
      drawLink(toSpoke: index, on: &board)
    }
    drawFaultsBetweenSpokes(on: &board)
    guard !hasBoxes else {
      let row = Rect(x: hubBox.x, y: area.maxY, width: area.maxX - hubBox.x, height: 1)
      if !isStacked { figure.drawLegend(on: &board, in: row) }
      return
    }
    if let shelf = figure.sites.flatMap(\.shelves).first {
      board.label(Caption(shelf.label, state: .muted), at: [Spot(area.x + 1, area.y)])
    }
    if let title = figure.tableTitle {
      board.label(Caption(title, state: .muted), at: [Spot(area.maxX - 3, area.y, .right)], margin: 1)
    }
    if let name = figure.requestName, !isStacked {
      let title = Caption("\(name) (round-trip time)", or: name, state: .muted)
      board.label(title, at: [Spot(wireCenter, area.y, .center, width: wireWidth - 2)])
    }
  }

  /// Draws a site's card with its shelves below the lines. If there's no room for both, the first line moves
  /// into the border.
  private func drawBox(of site: MapFigure.Site, in box: Rect, on board: inout Board) {
    let inside = box.inset(top: 1, left: 2, bottom: 1, right: 2)
    var card = site.card
    let hasShelves = !site.shelves.isEmpty && !board.scene.isDown(card.node)
    if hasShelves, card.lines.count >= inside.height {
      card.tag = card.lines.first?.caption
      card.lines = Array(card.lines.dropFirst().prefix(inside.height - 1))
    }
    let view = CardView(card, title: site.title, on: board)
    view.draw(on: &board, in: box)
    let rest = inside.inset(top: view.lines.count)
    for (row, spans) in site.shelfRows(width: rest.width, limit: rest.height, theme: board.theme).enumerated()
    {
      var x = rest.x
      for span in spans { x = board.overwrite(span.text, span.style, at: Point(x, rest.y + row)) }
    }
  }

  private func draw(_ site: MapFigure.Site, y: Int, on board: inout Board) {
    if hasBoxes {
      drawBox(of: site, in: Rect(x: area.x, y: y - 1, width: area.width - 2, height: pitch), on: &board)
      return
    }
    let view = CardView(site.card, title: site.title, on: board)
    view.drawChip(on: &board, at: Point(area.x, y))
    var x = area.x + (spokes.map { CardView($0.card, title: $0.title, on: board).chipWidth }.max() ?? 0) + 1
    if let shelf = site.shelves.first {
      let marks = ShelfView(shelf: shelf, theme: board.theme).rows(width: Self.shelfWidth, limit: 1)
      board.write(marks.first ?? [], at: Point(x, y))
    }
    x += Self.shelfWidth + 1
    guard let line = view.rows.first else { return }
    let gaugeWidth = min(10, area.maxX - 8 - x)
    let gauge = line.gauge.map { board.theme.spans(of: $0, width: gaugeWidth) + [Span(" ")] } ?? []
    // The short form keeps the numbers in one column.
    let caption = gauge.isEmpty ? line.caption : Caption(line.caption.shortText)
    guard let text = caption.wording(fitting: area.maxX - 2 - x - gauge.columns) else { return }
    board.write(gauge + [Span(text, board.theme.style(line.caption.state))], at: Point(x, y))
  }

  private func drawLink(toSpoke index: Int, on board: inout Board) {
    let node = spokes[index].card.node
    let y = y(ofSpoke: index)
    let ends = corners(toSpoke: index)
    let direction = Direction(hub.card.node, node)
    let link = figure.links.first { [direction, direction.reversed].contains(Direction($0.from, $0.to)) }
    guard let link else {
      if standsOut(direction, on: board) {
        board.route(from: hub.card.node, to: node, along: board.wire(through: ends))
      } else if figure.requestName != nil, !isStacked {
        board.write("not involved", .muted, at: Point(wireCenter, y), .center)
      }
      return
    }
    let state = link.state == .normal ? .muted : link.state
    let path = link.to == node ? ends : ends.reversed()
    board.arrow(through: path, style: board.theme.style(state))
    board.reserve(path[path.count - 1])
    board.route(from: hub.card.node, to: node, along: Wire.cells(through: ends))
    guard !isStacked else { return }
    let time = link.roundTrip.map(abbreviated)
    let roundTrip = time.map { hasBoxes ? Caption("\($0) round trip", or: $0) : Caption($0).padded }
    let name = hasBoxes ? figure.requestName.map { Caption($0) } : nil
    for case (let caption?, let row) in [(name, y - 1), (roundTrip, hasBoxes ? y + 1 : y)] {
      board.label(caption.with(state), at: [Spot(wireCenter, row, .center, width: wireWidth)])
    }
  }

  /// Draws the links that bypass the hub along the right edge, if they're faulty or selected.
  private func drawFaultsBetweenSpokes(on board: inout Board) {
    for (first, upper) in spokes.enumerated() {
      for (second, lower) in spokes.enumerated().dropFirst(first + 1) {
        guard standsOut(Direction(upper.card.node, lower.card.node), on: board) else { continue }
        let cells = board.wire(through: [
          Point(area.maxX - 2, y(ofSpoke: first)), Point(area.maxX - 1, y(ofSpoke: second)),
          Point(area.maxX - 2, y(ofSpoke: second)),
        ])
        board.route(from: upper.card.node, to: lower.card.node, along: cells, isDrawn: false)
      }
    }
  }

  /// Returns whether a link that the figure doesn't use is worth drawing anyway.
  private func standsOut(_ link: Direction, on board: borrowing Board) -> Bool {
    if board.scene.links[link]?.isPartitioned == true, link.from == hub.card.node { return true }
    return board.isFaultyOrSelected(link)
  }
}
