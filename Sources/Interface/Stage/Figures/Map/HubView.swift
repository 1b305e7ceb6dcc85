import Engine
import Figures
import TUI

/// Draws a map figure without the geography, for a stage that would squash it: the hub is a tall box on the
/// left, with an arrow to or from each of the other sites. On a narrow stage, the hub is above them instead.
struct HubView {
  private let figure: MapFigure
  private let hub: MapFigure.Site
  private let spokes: [MapFigure.Site]

  private let rect: Rect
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
    self.rect = rect
    self.spokes = spokes
    guard rect.width >= 70 else {
      let rowsPerBox = min(4, (rect.height - 4) / spokes.count)
      pitch = rowsPerBox >= 3 || spokes.count <= 4 ? rowsPerBox : 1
      let height = pitch * spokes.count + (pitch >= 3 ? 0 : 1)
      guard rect.height - height >= 4, pitch >= 2 || spokes.count > 4 else { return nil }
      hubBox = rect.split(top: min(pitch == 2 ? 4 : 7, rect.height - height)).0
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
    // Between boxes, the wires' labels need a blank at each end.
    hubBox = whole.split(left: pitch >= 3 && width < 80 ? 22 : 24).0
    area = whole.split(right: 37).1
  }

  private var hasBoxes: Bool { pitch >= 3 }
  private var isStacked: Bool { hubBox.maxY <= area.y }
  /// Whether each spoke has no box, but a second row for its shelf.
  private var hasShelfRows: Bool { isStacked && pitch == 2 }
  private var wireWidth: Int { area.x - hubBox.maxX }
  private var wireCenter: Int { hubBox.maxX + wireWidth / 2 }
  private func y(ofSpoke index: Int) -> Int { area.y + 1 + index * pitch }

  private func frame(ofSpoke index: Int) -> Rect {
    Rect(
      x: area.x, y: y(ofSpoke: index) - (hasBoxes ? 1 : 0), width: area.width - 2,
      height: hasBoxes || hasShelfRows ? pitch : 1)
  }

  private func link(to spoke: NodeID) -> MapFigure.Link? {
    figure.links.first { Set([$0.from, $0.to]) == [hub.card.node, spoke] }
  }

  private static func state(of link: MapFigure.Link) -> State { link.state == .normal ? .muted : link.state }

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
      if hasBoxes {
        drawBox(of: spoke, in: frame(ofSpoke: index), on: &board)
      } else {
        drawRow(of: spoke, y: y(ofSpoke: index), on: &board)
      }
      drawLink(toSpoke: index, on: &board)
    }
    drawFaultsBetweenSpokes(on: &board)
    if hasShelfRows || hasBoxes && !isStacked {
      figure.drawLegend(
        on: &board, in: Rect(x: hubBox.x, y: area.maxY, width: area.maxX - hubBox.x, height: 1))
    }
    if !hasBoxes, !hasShelfRows { drawHeadings(on: &board) }
    let rows = spokes.indices.map { Footprint(spokes[$0].card.node, frame(ofSpoke: $0)) }
    board.markPartition(
      in: rect, footprints: [Footprint(hub.card.node, hubBox)] + rows, allowsWalls: !isStacked)
    if !isStacked { labelLinks(on: &board) }
  }

  private func drawHeadings(on board: inout Board) {
    if let shelf = figure.sites.flatMap(\.shelves).first {
      board.label(Caption(shelf.label, state: .muted), at: [Spot(area.x + 1, area.y)])
    }
    if let title = figure.tableTitle {
      board.label(Caption(title, state: .muted), at: [Spot(area.maxX - 3, area.y, .right)], margin: 1)
    }
  }

  /// Says once what the links carry, and gives the round-trip time of each one that works.
  private func labelLinks(on board: inout Board) {
    func spots(y: Int) -> [Spot] { [Spot(wireCenter, y, .center, width: wireWidth - 2)] }
    if let name = figure.requestName {
      let title = hasBoxes ? Caption(name) : Caption("\(name) (round-trip time)", or: name)
      board.label(title.with(.muted), at: spots(y: area.y))
    }
    for (index, spoke) in spokes.enumerated() {
      let y = y(ofSpoke: index)
      guard let link = link(to: spoke.card.node) else { continue }
      guard let time = link.roundTrip.map(abbreviated), board.scene.canSend(from: link.from, to: link.to),
        board.scene.canSend(from: link.to, to: link.from)
      else { continue }
      let caption = hasBoxes ? Caption("\(time) round trip", or: time) : Caption(time).padded
      board.label(caption.with(Self.state(of: link)), at: spots(y: hasBoxes ? y + 1 : y))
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

  private func drawRow(of site: MapFigure.Site, y: Int, on board: inout Board) {
    let view = CardView(site.card, title: site.title, on: board)
    view.drawChip(on: &board, at: Point(area.x, y))
    var x = area.x + (spokes.map { CardView($0.card, title: $0.title, on: board).chipWidth }.max() ?? 0) + 1
    if hasShelfRows {
      let rows = site.shelfRows(width: area.width - 3, limit: 1, theme: board.theme)
      board.write(rows.first ?? [], at: Point(area.x + 1, y + 1))
    } else {
      let shelf = site.shelves.first.map { ShelfView(shelf: $0, theme: board.theme) }
      board.write(shelf?.rows(width: Self.shelfWidth, limit: 1).first ?? [], at: Point(x, y))
      x += Self.shelfWidth + 1
    }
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
    let ends = corners(toSpoke: index)
    let link = link(to: node)
    guard link != nil || board.isFaultyOrSelected(Direction(hub.card.node, node)) else { return }
    board.route(from: hub.card.node, to: node, along: Wire.cells(through: ends))
    guard let link, board.scene.canSend(from: link.from, to: link.to) else {
      board.wire(through: ends, isDashed: link != nil)
      return
    }
    let path = link.to == node ? ends : ends.reversed()
    board.arrow(through: path, style: board.theme.style(Self.state(of: link)))
    board.reserve(path[path.count - 1])
  }

  /// Draws the links that bypass the hub along the right edge, if they're faulty or selected.
  private func drawFaultsBetweenSpokes(on board: inout Board) {
    for (first, upper) in spokes.enumerated() {
      for (second, lower) in spokes.enumerated().dropFirst(first + 1) {
        guard board.isFaultyOrSelected(Direction(upper.card.node, lower.card.node)) else { continue }
        let cells = board.wire(through: [
          Point(area.maxX - 2, y(ofSpoke: first)), Point(area.maxX - 1, y(ofSpoke: second)),
          Point(area.maxX - 2, y(ofSpoke: second)),
        ])
        board.route(from: upper.card.node, to: lower.card.node, along: cells, isDrawn: false)
      }
    }
  }
}
