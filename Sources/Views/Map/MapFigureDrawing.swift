import Diagrams
import Engine
import TUI

extension MapFigure: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size { Size(38, 11) }

  func draw(on board: inout Board, in rect: Rect) {
    let area = board.writeRemark(remark, atBottomOf: rect)
    guard !area.isEmpty, !sites.isEmpty else { return }
    MapView(self, in: area).draw(on: &board)
  }
}

/// Draws a map figure: the land, the links, and a marker with a label for each site.
private struct MapView {
  private let figure: MapFigure
  private let area: Rect
  private let projection: MapProjection

  /// Each site's marker, in the order of the sites.
  private let markers: [Point]

  init(_ figure: MapFigure, in area: Rect) {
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
    let drawn = figure.links.compactMap { link in bow(from: link.from, to: link.to).map { (link, $0) } }
    for (link, bow) in drawn { bow.draw(on: &board, style: board.theme.style(link.state)) }
    let linkCells = Set(drawn.flatMap { $1.cells })
    for (site, marker) in zip(figure.sites, markers) {
      drawLabel(of: site, near: marker, avoiding: linkCells, on: &board)
    }
    route(on: &board)
    board.wallOffSides(in: area)
    for (link, bow) in drawn { drawRoundTrip(of: link, along: bow.cells, on: &board) }
  }

  // MARK: Links

  /// Returns the curve between two sites, which bends north like a flight path.
  private func bow(from: NodeID, to: NodeID) -> Bow? {
    let ends = [from, to].compactMap { node in
      figure.sites.firstIndex { $0.card.node == node }.map { markers[$0] }
    }
    guard ends.count == 2 else { return nil }
    let rise = abs(ends[0].x - ends[1].x) / 9
    let control = Point((ends[0].x + ends[1].x) / 2, max(area.y, (ends[0].y + ends[1].y) / 2 - rise))
    return Bow(start: ends[0], end: ends[1], control: control)
  }

  private func route(on board: inout Board) {
    let nodes = figure.sites.map(\.card.node)
    let drawn = figure.links.map { Direction($0.from, $0.to) }
    for (index, first) in nodes.enumerated() {
      for second in nodes[(index + 1)...] {
        let isDrawn = drawn.contains(Direction(first, second)) || drawn.contains(Direction(second, first))
        let cells = bow(from: first, to: second)?.cells.filter(board.isFree) ?? []
        board.route(from: first, to: second, along: cells, isDrawn: isDrawn)
      }
    }
  }

  private func drawRoundTrip(of link: MapFigure.Link, along cells: [Point], on board: inout Board) {
    guard let time = link.roundTrip?.captionText else { return }
    let caption = Caption(cells.count >= 24 ? " \(time) round trip " : " \(time) ", or: " \(time) ")
    for fraction in [0.5, 0.65, 0.35] {
      let cell = cells[Int(Double(cells.count) * fraction)]
      let anchor = Rect(x: cell.x, y: cell.y, width: 1, height: 1)
      if board.annotate(caption, near: anchor, within: area) != nil { return }
    }
  }

  // MARK: Sites

  /// How many of a card's lines go below its name. With none, the first line goes beside the name.
  private var lineCount: Int {
    let room = area.width < 60 ? 0 : area.height * 4 / (5 * max(4, figure.sites.count))
    return min(area.height < 16 && figure.sites.count > 4 ? 0 : room, 4)
  }

  private func drawLabel(
    of site: MapFigure.Site, near marker: Point, avoiding linkCells: Set<Point>, on board: inout Board
  ) {
    let view = CardView(site.card, title: area.width < 60 ? nil : site.title, on: board)
    let isInline = lineCount == 0
    var rows = view.rows.prefix(max(1, lineCount)).map {
      spans(of: $0, isCompact: isInline, theme: board.theme)
    }
    if area.width < 60, figure.sites.count > 4 { rows = [] }
    // A minimum width keeps a label from hopping around as its numbers change.
    let textWidth = max(rows.map(\.columns).max() ?? 0, area.width < 60 ? 0 : isInline ? 12 : 18)
    let size =
      isInline ? Size(view.chipWidth + textWidth, 1) : Size(max(view.chipWidth, textWidth), 1 + rows.count)
    guard let spot = spot(size, near: marker, avoiding: linkCells, on: board) else {
      let chip = board.freeArea(Size(view.chipWidth, 1), near: marker, in: area)
      view.drawChip(on: &board, at: chip.map { Point($0.x, $0.y) } ?? marker)
      return
    }
    // The name goes at the end of the label that's closest to the marker.
    let isLeft = spot.maxX <= marker.x + 1
    let chipX = isLeft ? spot.maxX - view.chipWidth : spot.x
    let nameOffset = isInline ? view.chipWidth : 0
    view.drawChip(on: &board, at: Point(chipX, spot.y))
    for (index, row) in rows.enumerated() {
      let x = isLeft ? spot.maxX - 1 - nameOffset : spot.x + nameOffset
      board.write(row, at: Point(x, isInline ? spot.y : spot.y + 1 + index), isLeft ? .right : .left)
    }
  }

  /// Returns a place for a label that touches its marker, on the side away from the other sites if possible.
  private func spot(
    _ size: Size, near marker: Point, avoiding linkCells: Set<Point>, on board: borrowing Board
  )
    -> Rect?
  {
    let east = marker.x + 1
    let west = marker.x - size.width
    let isEastern = marker.x * markers.count >= markers.reduce(0) { $0 + $1.x }
    let sides = isEastern ? [east, west] : [west, east]
    let corners =
      [0, 1, 1 - size.height, -size.height].flatMap { dy in sides.map { Point($0, marker.y + dy) } }
      + [Point(marker.x - 2, marker.y + 1), Point(west + 3, marker.y + 1)]
    let free = corners.map { Rect(x: $0.x, y: $0.y, width: size.width, height: size.height) }
      .filter { $0.intersection(area) == $0 && board.isFree($0) }
    let crossings = free.map { spot in linkCells.count(where: spot.contains) }
    let best = crossings.min().flatMap(crossings.firstIndex)
    return best.map { free[$0] } ?? board.freeArea(size, near: marker, in: area)
  }

  /// Returns a line with a blank at each end, which sets it off from the land.
  private func spans(of line: Card.Line, isCompact: Bool, theme: Theme) -> [Span] {
    let caption = line.caption
    let text = isCompact ? caption.shortText : caption.wording(fitting: 18) ?? caption.shortText
    let gauge = line.gauge.map { theme.spans(of: $0, width: isCompact ? 5 : 7) + [Span(" ")] } ?? []
    return text.isEmpty ? [] : [Span(" \(text) ", theme.style(caption.state))] + gauge
  }
}
