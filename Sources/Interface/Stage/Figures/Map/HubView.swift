import Engine
import Figures
import TUI

/// Draws a map figure without the geography, for a stage that's too small for a map. One site is the hub,
/// and the others are its spokes.
///
///        side by side           stacked, on a narrow stage
///     ╭─────╮                   ╭ hub ──────╮
///     │ hub │◄──── spoke        ╰───────────╯
///     │     │◄──── spoke         │╰─► spoke
///     ╰─────╯                    ╰──► spoke
///
/// A site's shelves are rows of marks for what it holds, such as the videos in a cache. The spokes take one
/// of three forms:
///
/// - Boxes (`hasBoxes`), if each can have three rows. Side by side, they have a legend below them.
/// - A row of text above a shelf (`hasShelfRows`), with a legend. This is only for a few stacked spokes.
/// - Otherwise, one row each, under column headings. Side by side, they're double-spaced if there's room.
struct HubView {
  private typealias Layout = (hubBox: Rect, spokeArea: Rect, rowsPerSpoke: Int)

  // Widths, in columns.
  private static let minWidth = 38
  private static let minSideBySideWidth = 70
  private static let minRoomyWidth = 80
  private static let maxWidth = 100
  private static let fullHubWidth = 24
  private static let spokeAreaWidth = 37
  private static let maxGaugeWidth = 10

  /// The columns for a spoke's shelf, when the spoke has only one row.
  private static let shelfWidth = 10

  /// The columns for the number after a gauge.
  private static let valueWidth = 6

  /// The columns on the right of the spokes, for links from one spoke to another.
  private static let rightMargin = 2

  // Heights, in rows.
  private static let minHeight = 5
  private static let minBoxHeight = 3
  private static let maxBoxHeight = 5
  private static let maxStackedBoxHeight = 4
  private static let minStackedHubHeight = 4
  private static let maxStackedHubHeight = 7

  /// When stacked without boxes, spokes get two rows each if there are at most this many, and otherwise one.
  private static let maxTwoRowSpokes = 4

  private let figure: MapFigure
  private let hub: MapFigure.Site
  private let spokes: [MapFigure.Site]

  private let rect: Rect
  private let hubBox: Rect

  /// The space for the spokes, including their headings.
  private let spokeArea: Rect
  private let rowsPerSpoke: Int

  /// Returns nil if the figure has no hub, or if the sites don't fit.
  init?(_ figure: MapFigure, in rect: Rect) {
    let spokes = figure.sites.filter { $0.card.node != figure.hub }
    guard let hub = figure.sites.first(where: { $0.card.node == figure.hub }), !spokes.isEmpty,
      let layout = Self.layout(spokeCount: spokes.count, in: rect)
    else { return nil }
    self.figure = figure
    self.hub = hub
    self.rect = rect
    self.spokes = spokes
    hubBox = layout.hubBox
    spokeArea = layout.spokeArea
    rowsPerSpoke = layout.rowsPerSpoke
  }

  // MARK: Layout

  private static func layout(spokeCount: Int, in rect: Rect) -> Layout? {
    guard rect.width >= minWidth, rect.height >= max(minHeight, spokeCount + minBoxHeight) else { return nil }
    if rect.width < minSideBySideWidth { return stackedLayout(spokeCount: spokeCount, in: rect) }
    return sideBySideLayout(spokeCount: spokeCount, in: rect)
  }

  private static func stackedLayout(spokeCount: Int, in rect: Rect) -> Layout? {
    let availableEach = (rect.height - minStackedHubHeight) / spokeCount
    let hasBoxes = availableEach >= minBoxHeight
    let unboxedRows = spokeCount <= maxTwoRowSpokes ? 2 : 1
    let rowsPerSpoke = hasBoxes ? min(maxStackedBoxHeight, availableEach) : unboxedRows
    let headingRows = hasBoxes ? 0 : 1
    let spokesHeight = headingRows + rowsPerSpoke * spokeCount
    let rowsForHub = rect.height - spokesHeight
    guard rowsForHub >= minStackedHubHeight else { return nil }
    // Two-row spokes have a legend below them, so the hub leaves any spare rows for that.
    let hubHeight = rowsPerSpoke == 2 ? minStackedHubHeight : min(maxStackedHubHeight, rowsForHub)
    let (hubBox, _) = rect.split(top: hubHeight)
    // Each wire takes a column, and there's one more on either side of them.
    let indent = spokeCount + 2
    let spokeArea = Rect(x: rect.x + indent, y: hubBox.maxY, width: rect.width - indent, height: spokesHeight)
    return (hubBox, spokeArea, rowsPerSpoke)
  }

  private static func sideBySideLayout(spokeCount: Int, in rect: Rect) -> Layout {
    let legendRows = 1
    let availableEach = (rect.height - legendRows) / spokeCount
    let hasBoxes = availableEach >= minBoxHeight
    let rowsPerSpoke: Int
    let height: Int
    let topMargin: Int
    if hasBoxes {
      rowsPerSpoke = min(maxBoxHeight, availableEach)
      height = rowsPerSpoke * spokeCount
      topMargin = (rect.height - height) / 2
    } else {
      // The hub's border takes a row above the first spoke and one below the last.
      let borderRows = 2
      let canDoubleSpace = rect.height >= 2 * spokeCount + borderRows
      let blankRows = canDoubleSpace ? spokeCount - 1 : 0
      rowsPerSpoke = canDoubleSpace ? 2 : 1
      height = spokeCount + blankRows + borderRows
      // Centering would move the list whenever the stage gained a row or two.
      topMargin = min(1, rect.height - height)
    }
    let width = min(rect.width, maxWidth)
    let whole = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + topMargin, width: width, height: height)
    // In a tight space, the hub gives up two columns so that the wires' labels don't touch the boxes.
    let isTight = hasBoxes && width < minRoomyWidth
    let hubWidth = isTight ? fullHubWidth - 2 : fullHubWidth
    let (hubBox, _) = whole.split(left: hubWidth)
    let (_, spokeArea) = whole.split(right: spokeAreaWidth)
    return (hubBox, spokeArea, rowsPerSpoke)
  }

  private var hasBoxes: Bool { rowsPerSpoke >= Self.minBoxHeight }
  private var isStacked: Bool { hubBox.maxY <= spokeArea.y }

  /// Whether each spoke has no box, but a second row for its shelf.
  private var hasShelfRows: Bool { isStacked && rowsPerSpoke == 2 }
  private var showsLegend: Bool { isStacked ? hasShelfRows : hasBoxes }
  private var spokesMaxX: Int { spokeArea.maxX - Self.rightMargin }
  private var wireWidth: Int { spokeArea.x - hubBox.maxX }
  private var wireCenter: Int { hubBox.maxX + wireWidth / 2 }

  /// Returns the row at which a spoke's wire attaches. The 1 skips the box's border or the headings.
  private func y(ofSpoke index: Int) -> Int { spokeArea.y + 1 + index * rowsPerSpoke }

  private func frame(ofSpoke index: Int) -> Rect {
    let top = hasBoxes ? y(ofSpoke: index) - 1 : y(ofSpoke: index)
    let height = hasBoxes || hasShelfRows ? rowsPerSpoke : 1
    return Rect(x: spokeArea.x, y: top, width: spokeArea.width - Self.rightMargin, height: height)
  }

  private func link(to spoke: NodeID) -> MapFigure.Link? {
    figure.links.first { Set([$0.from, $0.to]) == [hub.card.node, spoke] }
  }

  /// Mutes ordinary links, so that the others stand out.
  private static func state(of link: MapFigure.Link) -> State { link.state == .normal ? .muted : link.state }

  /// Returns the corners of the wire from the hub to a spoke.
  private func corners(toSpoke index: Int) -> [Point] {
    let end = Point(spokeArea.x - 1, y(ofSpoke: index))
    guard isStacked else { return [Point(hubBox.maxX, end.y), end] }
    // The lower the spoke, the farther left its wire starts, so that no two cross.
    let x = hubBox.x + 1 + (spokes.count - 1 - index)
    return [Point(x, hubBox.maxY), Point(x, end.y), end]
  }

  // MARK: Drawing

  func draw(on board: inout Board) {
    // The wires have their own arrowheads, so the stage shouldn't add one for the last message delivered.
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
    if showsLegend {
      figure.drawLegend(
        on: &board, in: Rect(x: hubBox.x, y: spokeArea.maxY, width: spokeArea.maxX - hubBox.x, height: 1))
    }
    if !hasBoxes, !hasShelfRows { drawHeadings(on: &board) }
    // A footprint is a node's area on screen, and a wall is a line between the sides of a partition.
    let spokeFootprints = spokes.indices.map { Footprint(spokes[$0].card.node, frame(ofSpoke: $0)) }
    board.markPartition(
      in: rect, footprints: [Footprint(hub.card.node, hubBox)] + spokeFootprints, allowsWalls: !isStacked)
    if !isStacked { labelLinks(on: &board) }
  }

  private func drawHeadings(on board: inout Board) {
    if let shelf = figure.sites.flatMap(\.shelves).first {
      board.label(Caption(shelf.label, state: .muted), at: [Spot(spokeArea.x + 1, spokeArea.y)])
    }
    if let title = figure.tableTitle {
      board.label(Caption(title, state: .muted), at: [Spot(spokesMaxX - 1, spokeArea.y, .right)], margin: 1)
    }
  }

  /// Writes the requests' name above the wires, and the round-trip time of each link that works both ways.
  private func labelLinks(on board: inout Board) {
    func spots(y: Int) -> [Spot] { [Spot(wireCenter, y, .center, width: wireWidth - 2)] }
    if let name = figure.requestName {
      let title = hasBoxes ? Caption(name) : Caption("\(name) (round-trip time)", or: name)
      board.label(title.with(.muted), at: spots(y: spokeArea.y))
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
    let shelfRows = site.shelfRows(width: rest.width, limit: rest.height, theme: board.theme)
    board.draw(partOf: card.node) { board in
      for (row, spans) in shelfRows.enumerated() {
        var x = rest.x
        for span in spans { x = board.overwrite(span.text, span.style, at: Point(x, rest.y + row)) }
      }
    }
  }

  /// Draws a spoke that has no box: its name, its first shelf, and its card's first line.
  private func drawRow(of site: MapFigure.Site, y: Int, on board: inout Board) {
    let view = CardView(site.card, title: site.title, on: board)
    view.drawChip(on: &board, at: Point(spokeArea.x, y))
    let nameWidth = spokes.map { CardView($0.card, title: $0.title, on: board).chipWidth }.max() ?? 0
    var x = spokeArea.x + nameWidth + 1
    if hasShelfRows {
      let rows = site.shelfRows(width: spokeArea.width - Self.rightMargin - 1, limit: 1, theme: board.theme)
      board.write(rows.first ?? [], at: Point(spokeArea.x + 1, y + 1))
    } else {
      let shelf = site.shelves.first.map { ShelfView(shelf: $0, theme: board.theme) }
      board.write(shelf?.rows(width: Self.shelfWidth, limit: 1).first ?? [], at: Point(x, y))
      x += Self.shelfWidth + 1
    }
    guard let line = view.rows.first else { return }
    let gaugeWidth = min(Self.maxGaugeWidth, spokesMaxX - Self.valueWidth - x)
    let gauge = line.gauge.map { board.theme.spans(of: $0, width: gaugeWidth) + [Span(" ")] } ?? []
    // After a gauge, always use the short wording, so that the spokes' numbers line up.
    let caption = gauge.isEmpty ? line.caption : Caption(line.caption.shortText)
    guard let text = caption.wording(fitting: spokesMaxX - x - gauge.columns) else { return }
    board.write(gauge + [Span(text, board.theme.style(line.caption.state))], at: Point(x, y))
  }

  /// Draws a working link as an arrow, and a broken one as a dashed wire. If the figure has no link to the
  /// spoke, a plain wire appears while that connection is faulty or selected.
  private func drawLink(toSpoke index: Int, on board: inout Board) {
    let node = spokes[index].card.node
    let hubToSpoke = corners(toSpoke: index)
    let link = link(to: node)
    guard link != nil || board.isFaultyOrSelected(Direction(hub.card.node, node)) else { return }
    board.route(from: hub.card.node, to: node, along: Wire.cells(through: hubToSpoke))
    guard let link, board.scene.canSend(from: link.from, to: link.to) else {
      board.wire(through: hubToSpoke, isDashed: link != nil)
      return
    }
    let path = link.to == node ? hubToSpoke : hubToSpoke.reversed()
    board.arrow(through: path, style: board.theme.style(Self.state(of: link)))
    // Keep messages in flight from covering the arrowhead.
    board.reserve(path[path.count - 1])
  }

  /// Draws the links that bypass the hub along the right edge, if they're faulty or selected.
  private func drawFaultsBetweenSpokes(on board: inout Board) {
    for (first, upper) in spokes.enumerated() {
      for (second, lower) in spokes.enumerated().dropFirst(first + 1) {
        guard board.isFaultyOrSelected(Direction(upper.card.node, lower.card.node)) else { continue }
        let cells = board.wire(through: [
          Point(spokesMaxX, y(ofSpoke: first)), Point(spokesMaxX + 1, y(ofSpoke: second)),
          Point(spokesMaxX, y(ofSpoke: second)),
        ])
        board.route(from: upper.card.node, to: lower.card.node, along: cells, isDrawn: false)
      }
    }
  }
}
