import Engine
import Figures
import TUI

/// Draws a map figure: the land, the links, and a marker with a label for each site.
///
///           ■        marker
///         Tokyo      chip: the site's name
///         12 ms      details: its card's lines, and then
///         ▪▪▪▪       its shelves, which have a mark for each thing that it holds
///
/// Chips and details try several positions around the marker, and take the one that hides the least.
struct MapView {
  /// Rows of styled text.
  private typealias Block = [[Span]]

  /// A link's curve rises by a row for every this many columns that it spans.
  private static let columnsPerRise = 9

  /// A link of this many cells, or a map of this many rows, has room for the words "round trip".
  private static let longLinkLength = 24
  private static let tallMapHeight = 20

  // The map sizes at which details get more room.
  private static let minCrowdedWidthForFullText = 96
  private static let minWidthForWideShelves = 140
  private static let minHeightForTallShelves = 36

  /// The columns of a site's shelves.
  private static let shelfWidths = (crowded: 10, normal: 20, wide: 32)

  /// The columns that a line of details should fit in.
  private static let detailWidth = 18

  /// The rows for a marker, with a chip and two lines of details below it.
  private static let stackedSiteHeight = 4

  /// A position costs 1 for each cell of a link that it hides, up to a limit. Touching another site's marker
  /// is always worse.
  private static let maxHiddenLinkCost = 3
  private static let otherMarkerCost = 4

  private let figure: MapFigure
  private let area: Rect
  private let projection: MapProjection
  private let showsDetails: Bool

  /// Each site's marker, in the order of the sites.
  private let markers: [Point]

  init(_ figure: MapFigure, in area: Rect, showsDetails: Bool) {
    self.showsDetails = showsDetails
    self.figure = figure
    self.area = area
    projection = MapProjection(showing: figure.sites.map(\.coordinate), in: area)
    markers = figure.sites.map(\.coordinate).map(projection.cell)
  }

  func draw(on board: inout Board) {
    projection.drawLand(on: &board)
    for marker in markers where area.contains(marker) && board.isFree(marker) {
      board.write("■", .strong, at: marker)
    }
    let drawn = figure.links.compactMap { link in
      curve(from: link.from, to: link.to).map { (link: link, curve: $0) }
    }
    for (link, curve) in drawn {
      let isWorking = board.scene.canSend(from: link.from, to: link.to)
      curve.draw(on: &board, style: isWorking ? board.theme.style(link.state) : board.theme.style(.wire))
    }
    let footprints = drawSites(avoiding: Set(drawn.flatMap(\.curve.cells)), on: &board)
    route(on: &board)
    let (_, lastRow) = area.split(bottom: 1)
    figure.drawLegend(on: &board, in: lastRow)
    board.markPartition(in: area, footprints: footprints)
    let working = drawn.filter { board.scene.canSend(from: $0.link.from, to: $0.link.to) }
    // Among many links, only the slowest gets a label.
    let slowest = working.map(\.link).max { ($0.roundTrip ?? .zero) < ($1.roundTrip ?? .zero) }
    for (link, curve) in working where !figure.hasManySites || link == slowest {
      drawRoundTrip(of: link, along: curve.cells, on: &board)
    }
    let fractionAlongCurve = isCrowded ? 0.65 : 0.8
    for (link, curve) in working {
      curve.drawArrowhead(at: fractionAlongCurve, style: board.theme.style(link.state), on: &board)
    }
  }

  // MARK: Links

  /// Returns the curve between two sites, which bends north like a flight path.
  private func curve(from: NodeID, to: NodeID) -> BezierCurve? {
    guard let start = marker(of: from), let end = marker(of: to) else { return nil }
    let rise = abs(start.x - end.x) / Self.columnsPerRise
    let middle = Point((start.x + end.x) / 2, (start.y + end.y) / 2)
    // On a crowded map, the curve is almost horizontal at its northern end, to miss that site's neighbors.
    let controlY: Int = isCrowded ? min(start.y, end.y) - rise / 3 : middle.y - rise
    return BezierCurve(start: start, end: end, control: Point(middle.x, max(area.y, controlY)))
  }

  /// The cells of every link that a hub among many sites could have. Names keep clear of them all, so that
  /// they hold still as the links come and go.
  private var spokeCells: Set<Point>? {
    guard figure.hasManySites, let hub = figure.hub else { return nil }
    let spokes = figure.sites.map(\.card.node).filter { $0 != hub }
    return Set(spokes.compactMap { curve(from: hub, to: $0) }.flatMap(\.cells))
  }

  private func marker(of node: NodeID) -> Point? {
    figure.sites.firstIndex { $0.card.node == node }.map { markers[$0] }
  }

  /// Records the routes that messages follow between the sites.
  private func route(on board: inout Board) {
    let nodes = figure.sites.map(\.card.node)
    let drawn = figure.links.map { Direction($0.from, $0.to) }
    for (index, first) in nodes.enumerated() {
      for second in nodes[(index + 1)...] {
        let isDrawn = drawn.contains(Direction(first, second)) || drawn.contains(Direction(second, first))
        // Messages between every pair of many sites would be a cloud of dots.
        let standsOut = board.isFaultyOrSelected(Direction(first, second))
        guard isDrawn || standsOut || !figure.hasManySites else { continue }
        let cells = curve(from: first, to: second)?.cells.filter(board.isFree) ?? []
        board.route(from: first, to: second, along: cells, isDrawn: isDrawn)
      }
    }
  }

  private func drawRoundTrip(of link: MapFigure.Link, along cells: [Point], on board: inout Board) {
    guard let time = link.roundTrip.map(abbreviated) else { return }
    let isLongAndClear = cells.count >= Self.longLinkLength && !isCrowded
    let hasRoomForWords = isLongAndClear || area.height >= Self.tallMapHeight
    let text = hasRoomForWords ? " \(time) round trip " : " \(time) "
    // The label goes halfway along its link. On a crowded map, there's more room near the southern end.
    let isSouthbound = cells[0].y < cells[cells.count - 1].y
    let nearSouthernEnd: [Double] = isSouthbound ? [0.8, 0.7] : [0.2, 0.3]
    let fractions: [Double] = isCrowded ? nearSouthernEnd : [0.5, 0.4, 0.6]
    let spots = fractions.map { Spot(cells[Int(Double(cells.count) * $0)], .center) }
    board.label(Caption(text, state: .muted), at: spots, within: area)
  }

  // MARK: Sites

  /// Whether there's room for only one line per site, which goes beside its name if it can.
  private var isCrowded: Bool { figure.hasManySites || isNarrow }
  private var isNarrow: Bool { area.width < MapFigure.minMapWidth }

  /// Draws every name before any details, so that each name gets a place right next to its marker.
  /// Returns what the sites cover.
  private func drawSites(avoiding linkCells: Set<Point>, on board: inout Board) -> [Footprint] {
    let views = figure.sites.map { CardView($0.card, title: isNarrow ? nil : $0.title, on: board) }
    let avoided = spokeCells ?? linkCells
    var chips: [Rect] = []
    for (view, marker) in zip(views, markers) {
      let size = Size(view.chipWidth, 1)
      let spot =
        bestArea(size, among: nameOrigins(width: size.width, at: marker), avoiding: avoided, on: board)
        ?? board.occupancy.freeArea(size, near: marker, in: area)
      chips.append(view.drawChip(on: &board, at: spot?.origin ?? marker))
    }
    return views.enumerated().flatMap { index, view -> [Footprint] in
      let blocks = blocks(of: figure.sites[index], lines: showsDetails ? view.rows : [], theme: board.theme)
      var details: Rect?
      board.draw(partOf: figure.sites[index].card.node) {
        details = drawDetails(blocks, of: chips[index], marker: markers[index], avoiding: linkCells, on: &$0)
      }
      let areas: [Rect?] = [chips[index], Rect(cell: markers[index]), details]
      return areas.compactMap(\.self).map { Footprint(figure.sites[index].card.node, $0) }
    }
  }

  /// Returns where a name could start, best first.
  private func nameOrigins(width: Int, at marker: Point) -> [Point] {
    let east = Point(marker.x + 1, marker.y)
    let west = Point(marker.x - width, marker.y)
    // A site that's east of the average has its name on the east, unless that would run into a neighbor.
    let sumOfX: Int = markers.map(\.x).reduce(0, +)
    let isEastern = marker.x * markers.count >= sumOfX
    let reach = marker.x + width + Self.detailWidth
    let hasEasternNeighbor = markers.contains { other in
      other.y == marker.y && other.x > marker.x && other.x <= reach
    }
    let beside = isEastern && !hasEasternNeighbor ? [east, west] : [west, east]
    let below = [marker.x - width / 2, west.x, marker.x].map { Point($0, marker.y + 1) }
    let above = [Point(marker.x - width / 2, marker.y - 1)]
    let hasRoomBelow = marker.y + Self.stackedSiteHeight <= area.maxY
    return isCrowded || !hasRoomBelow ? beside + below + above : below + beside + above
  }

  /// Returns the first free area that covers the least of the links and touches the fewest markers.
  private func bestArea(
    _ size: Size, among origins: [Point], avoiding linkCells: Set<Point>, on board: borrowing Board
  ) -> Rect? {
    let spots = origins.map { Rect(size, at: $0) }
      .filter { area.encloses($0) && board.isFree($0) }
    let costs = spots.map { spot in
      let surroundings = Rect(x: spot.x - 1, y: spot.y, width: spot.width + 2, height: spot.height)
      let hiddenLinkCost = min(Self.maxHiddenLinkCost, linkCells.count(where: spot.contains))
      // One adjacent marker is expected: the site's own.
      let otherMarkers = max(0, markers.count(where: surroundings.contains) - 1)
      return hiddenLinkCost + Self.otherMarkerCost * otherMarkers
    }
    guard let cheapest = costs.indices.min(by: { costs[$0] < costs[$1] }) else { return nil }
    return spots[cheapest]
  }

  /// Returns the ways to show a site's lines and shelves next to its name, from the fullest to the smallest.
  private func blocks(of site: MapFigure.Site, lines: [Card.Line], theme: Theme) -> [Block] {
    // Unless the map is crowded, a site gets a sixth of its height, from two to four lines.
    let maxLines = isCrowded ? 1 : min(4, max(2, area.height / 6))
    let minWidthForFullText = isCrowded ? Self.minCrowdedWidthForFullText : MapFigure.minMapWidth
    let shown = lines.prefix(maxLines)
    let full: Block = shown.map { spans(of: $0, isCompact: area.width < minWidthForFullText, theme: theme) }
    let compact: Block = shown.map { spans(of: $0, isCompact: true, theme: theme) }
    let firstCaption: Block = shown.prefix(1).map {
      spans(of: Card.Line($0.caption), isCompact: true, theme: theme)
    }
    func padded(_ row: [Span]) -> [Span] { [Span(" ")] + row + [Span(" ")] }
    let withShelves: [Block] = shelfBlocks(of: site, theme: theme).map { full + $0.map(padded) }
    return withShelves + [full, Array(full.prefix(2)), compact, firstCaption]
  }

  /// Returns a site's shelves in fewer and fewer rows. A crowded map shows only the first shelf.
  private func shelfBlocks(of site: MapFigure.Site, theme: Theme) -> [Block] {
    if isCrowded {
      let view = site.shelves.first.map { ShelfView(shelf: $0, theme: theme) }
      let rowLimits = area.height >= Self.minHeightForTallShelves ? [5, 2, 1] : [2, 1]
      return rowLimits.map { view?.rows(width: Self.shelfWidths.crowded, limit: $0) ?? [] }
    }
    let isHub = site.card.node == figure.hub
    let shareOfHeight = isHub ? area.height / 4 : area.height / 6
    let rowLimits = [max(2, shareOfHeight), 2, 1]
    let isWide = area.width >= Self.minWidthForWideShelves
    let shelfWidth = isWide ? Self.shelfWidths.wide : Self.shelfWidths.normal
    return rowLimits.map { site.shelfRows(width: shelfWidth, limit: $0, theme: theme) }
  }

  /// Writes the first of some blocks of rows that fits next to a site's name, and returns its area.
  private func drawDetails(
    _ blocks: [Block], of chip: Rect, marker: Point, avoiding linkCells: Set<Point>, on board: inout Board
  ) -> Rect? {
    for rows in blocks where !rows.isEmpty {
      let size = Size(rows.map(\.columns).max() ?? 0, rows.count)
      let origins = detailOrigins(size, around: chip, isWestOfMarker: chip.middle.x < marker.x)
      guard let spot = bestArea(size, among: origins, avoiding: linkCells, on: board) else { continue }
      let isFlushRight = spot.maxX <= chip.maxX && spot.x < chip.x
      for (index, row) in rows.enumerated() {
        board.write(row, at: Point(isFlushRight ? spot.maxX - row.columns : spot.x, spot.y + index))
      }
      return spot
    }
    return nil
  }

  /// Returns where a block of details could start, best first. It preferably extends away from the marker.
  private func detailOrigins(_ size: Size, around chip: Rect, isWestOfMarker: Bool) -> [Point] {
    func withinArea(_ x: Int) -> Int { max(area.x, min(x, area.maxX - size.width)) }
    let leftAligned = withinArea(chip.x)
    let rightAligned = withinArea(chip.maxX - size.width)
    let columns = isWestOfMarker ? [rightAligned, leftAligned] : [leftAligned, rightAligned]
    let besideX = isWestOfMarker ? chip.x - size.width : chip.maxX
    let beside = [Point(besideX, min(chip.y, area.maxY - size.height))]
    let below = columns.map { Point($0, chip.maxY) }
    let above = columns.map { Point($0, chip.y - size.height) }
    return isCrowded ? beside + below + above : below + beside + above
  }

  /// Returns a line's text, padded with blanks to set it off from the land, followed by its gauge.
  private func spans(of line: Card.Line, isCompact: Bool, theme: Theme) -> [Span] {
    let caption = line.caption
    let fittingText = isCompact ? nil : caption.wording(fitting: Self.detailWidth)
    let text = fittingText ?? caption.shortText
    let gauge = line.gauge.map { theme.spans(of: $0, width: isCompact ? 5 : 7) + [Span(" ")] } ?? []
    return text.isEmpty ? [] : [Span(" \(text) ", theme.style(caption.state))] + gauge
  }
}
