import Engine
import Figures
import TUI

/// Draws a flow: requests that pass through tiers of stations, such as clients, web servers and a database.
///
/// A station is a node or a client, a tier is a vertical stack of stations, and a band is a row of tiers.
/// There's normally one band. If it's too wide, the menu's preview cuts it short, and elsewhere it folds:
///
///     client ──► proxy ──┐
///                        │
///         db ◄── web ◄───┘
///
/// A flow can also have a zone, which is a dashed outline around its last tiers, such as a private network.
/// Or it can have a packet: a table of one message's fields, below the band. Each is omitted if it doesn't
/// fit. A flow that fans out to many leaf servers is drawn by `FlowFan` instead. In every case, remarks about
/// the stations go in whatever space is left.
extension Flow: DrawableFigure {
  /// The rows of a station's box with one line of text.
  private static let stationHeight = 3

  private static let maxHeightWithPacket = 26
  private static let minSizeForZone = Size(70, 12)

  /// The rows that a zone around several tiers needs in addition to a card's lines. They include room for
  /// the links that skip a tier.
  private static let wideZoneExtraRows = 9

  /// The blank cells between a zone's outline and its contents. The outline itself takes one more.
  private static let zonePadding = (top: 3, left: 2, bottom: 3, right: 1)

  /// The width of a standard 80x24 window, and the figure's width there, alone or beside the panel that
  /// states a lesson's goal.
  private static let standardWidth = (window: 80, besidePanel: 42, alone: 78)

  /// The figure's size beside a goal's panel in a window that's somewhat larger than the standard one.
  private static let enlargedBesidePanel = (widths: 60..<70, minHeight: 14)

  var minimumSize: Size {
    if packet != nil { return Size(100, 22) }
    let columnsPerTier = 16
    let maxStackedBoxes = 4
    let tallestTier = tiers.map(\.stations.count).max() ?? 1
    return Size(columnsPerTier * tiers.count, Self.stationHeight * min(maxStackedBoxes, tallestTier))
  }

  func draw(on board: inout Board, in rect: Rect) {
    guard !tiers.isEmpty else { return }
    var remarkArea = rect
    if let fan = FlowFan(self) {
      fan.draw(on: &board, in: rect)
    } else if let rest = drawBandAndPacket(on: &board, in: rect) {
      remarkArea = rest
    } else {
      remarkArea = drawBands(on: &board, in: rect)
    }
    FlowRemarks(flow: self, rect: remarkArea).draw(on: &board)
  }

  /// Draws the tiers above the packet, and returns the area below it. Returns nil if they don't both fit.
  private func drawBandAndPacket(on board: inout Board, in rect: Rect) -> Rect? {
    guard let view = packet.map(PacketView.init), view.minimumWidth <= rect.width,
      view.height(pitch: 1) + Self.stationHeight <= rect.height
    else { return nil }
    let area = rect.centered(Size(rect.width, Self.maxHeightWithPacket))
    // The pitch is the distance between the packet's rows, so 2 double-spaces them.
    let spacing: (packetPitch: Int, remarkRows: Int) =
      switch area.height {
      case 22...: (packetPitch: 2, remarkRows: 2)
      case 16...: (packetPitch: 1, remarkRows: 2)
      case 11...: (packetPitch: 1, remarkRows: 1)
      default: (packetPitch: 1, remarkRows: 0)
      }
    let (aboveRemarks, remarkArea) = area.split(bottom: spacing.remarkRows)
    let (bandArea, packetArea) = aboveRemarks.split(bottom: view.height(pitch: spacing.packetPitch))
    _ = drawBands(on: &board, in: bandArea)
    view.draw(on: &board, in: packetArea, pitch: spacing.packetPitch)
    // Reserve the packet's last row, so that no line from a remark to its node runs through the packet.
    board.reserve(Rect(x: packetArea.x, y: packetArea.maxY - 1, width: packetArea.width, height: 1))
    return remarkArea
  }

  /// Draws the tiers and their zone. Returns the area that remarks may use.
  private func drawBands(on board: inout Board, in rect: Rect) -> Rect {
    let showsZone = hasRoomForZone(in: rect)
    // A zone leaves the last row for the remarks.
    let zoneArea = rect.inset(bottom: 1)
    let bandArea = showsZone ? zoneArea.inset(right: Self.zonePadding.right + 1) : rect
    let fullBand = band(of: tiers, in: bandArea, on: board)
    let bands: [FlowBand] =
      if board.options.isPreview {
        [truncated(fullBand, toFit: rect, on: board)]
      } else if shouldFold(fullBand, in: rect, on: board) {
        foldedBands(in: rect, on: board)
      } else {
        [fullBand]
      }
    // The zone comes first, so that a partition's words keep off its outline.
    let lastRow =
      showsZone && bands.count == 1 ? drawZone(around: bands[0], within: zoneArea, on: &board) : nil
    drawStationsAndWires(of: bands, on: &board, in: rect)
    return lastRow.map { rect.inset(top: $0 + 1 - rect.y) } ?? rect
  }

  private func hasRoomForZone(in rect: Rect) -> Bool {
    guard let zone, rect.width >= Self.minSizeForZone.width, rect.height >= Self.minSizeForZone.height else {
      return false
    }
    let holdsOneTier = zone.firstTier == tiers.count - 1
    let lineCount = tiers.flatMap(\.stations).map(\.card.lines.count).max() ?? 0
    return holdsOneTier || rect.height >= lineCount + Self.wideZoneExtraRows
  }

  /// Drops tiers from the end until the band fits. In a preview, that's easier to take in than two bands.
  private func truncated(_ fullBand: FlowBand, toFit rect: Rect, on board: borrowing Board) -> FlowBand {
    var result = fullBand
    while result.spareWidth < 0, result.columns.count > 1 {
      result = band(of: Array(tiers.prefix(result.columns.count - 1)), in: rect, on: board)
    }
    return result
  }

  private func shouldFold(_ fullBand: FlowBand, in rect: Rect, on board: borrowing Board) -> Bool {
    guard tiers.count > 1 else { return false }
    if fullBand.spareWidth < 0 { return true }
    if fullBand.showsCards { return false }
    // The band fits, but only with names instead of cards. A standard window may be too narrow even for the
    // names, so it folds the band, and each half then has room for cards. In that case, fold here too, or
    // enlarging the window would show less.
    let (widths, minHeight) = Self.enlargedBesidePanel
    let isBesideGoalPanel = board.options.hasGoal && widths.contains(rect.width) && rect.height >= minHeight
    let isWindowEnlarged = isBesideGoalPanel || rect.width > Self.standardWidth.window
    guard isWindowEnlarged else { return false }
    let width = isBesideGoalPanel ? Self.standardWidth.besidePanel : Self.standardWidth.alone
    let (standardArea, _) = rect.split(left: width)
    return band(of: tiers, in: standardArea, on: board).spareWidth < 0
  }

  /// Returns the upper band and the lower one, which runs from right to left.
  private func foldedBands(in rect: Rect, on board: borrowing Board) -> [FlowBand] {
    let (upper, lower) = rect.split(top: rect.height / 2)
    let half = (tiers.count + 1) / 2
    return [
      band(of: Array(tiers[..<half]), in: upper.inset(bottom: 1), on: board),
      band(of: tiers[half...].reversed(), in: lower.inset(top: 1), on: board),
    ]
  }

  private func drawStationsAndWires(of bands: [FlowBand], on board: inout Board, in rect: Rect) {
    var wires = FlowWires()
    // A port says where wires attach to a station.
    let ports = bands.map { FlowStations(band: $0).draw(on: &board) }
    for (band, ports) in zip(bands, ports) { wires.add(links, in: band, ports: ports) }
    if bands.count > 1 {
      let routers = zip(bands, ports).map { FlowRouter(links: links, band: $0, ports: $1) }
      addLinks(between: routers[0], and: routers[1], in: rect, to: &wires)
    }
    var sides = FlowSides(in: rect)
    for band in bands { sides.add(band, on: board) }
    wires.draw(on: &board, dividedInto: sides)
    for band in bands { FlowStations(band: band).drawLabels(on: &board) }
  }

  /// Adds the links from one band to the other. They go around the fold, or, if there are other tiers in the
  /// way, through the gap between the bands.
  private func addLinks(
    between top: FlowRouter, and bottom: FlowRouter, in rect: Rect, to wires: inout FlowWires
  ) {
    let gapRow = rect.y + rect.height / 2
    func cornersToGap(from port: FlowStations.Port, in router: FlowRouter) -> [Point] {
      // The fold is on the right, so it's next to the last column of both bands.
      let isAtFold = port.column == router.band.columns.count - 1
      guard isAtFold else { return router.corners(from: port, toRow: gapRow, isRightward: true) }
      return [Point(port.frame.maxX, port.row), Point(rect.maxX, port.row), Point(rect.maxX, gapRow)]
    }
    for link in links {
      guard let upper = top.ports[link.from] ?? top.ports[link.to],
        let lower = bottom.ports[link.from] ?? bottom.ports[link.to]
      else { continue }
      let downward: [Point] =
        cornersToGap(from: upper, in: top) + cornersToGap(from: lower, in: bottom).reversed()
      if top.ports[link.from] != nil {
        wires.add(link, through: downward, into: lower.frame)
      } else {
        wires.add(link, through: downward.reversed(), into: upper.frame)
      }
    }
  }

  /// Outlines the zone, behind the wires and the text. Returns its last row, or nil if it's empty.
  private func drawZone(around band: FlowBand, within rect: Rect, on board: inout Board) -> Int? {
    guard let zone else { return nil }
    let columns = band.columns.dropFirst(zone.firstTier)
    guard let first = columns.first, let last = columns.last else { return nil }
    let padding = Self.zonePadding
    let stationsTop = columns.map(\.top).min() ?? 0
    let stationsBottom = columns.map(\.bottom).max() ?? 0
    // Include the first tier's filter and queues, which take `approachWidth` columns on its left.
    let left: Int = first.x - first.approachWidth - padding.left - 1
    let right: Int = last.x + last.width + padding.right
    let top = max(rect.y, stationsTop - padding.top - 1)
    let bottom = min(rect.maxY - 1, stationsBottom + padding.bottom)
    board.label(zone.title.padded, at: [Spot(left + 2, top), Spot(left + 2, bottom)], over: .background)
    // Each leg goes horizontally and then vertically, so there and back makes a rectangle.
    let corners = [Point(left, top), Point(right, bottom), Point(left, top)]
    board.outline(through: corners, style: board.theme.style(Role.muted), isDashed: true)
    return bottom
  }

  /// Lays out a band, keeping rows free for the links that go around it.
  private func band(of tiers: [Tier], in rect: Rect, on board: borrowing Board) -> FlowBand {
    let detours = FlowRouter.detours(among: links, in: tiers)
    let above = detours.count(where: \.isAbove)
    let below = detours.count - above
    // Each detour takes a row, and one more separates them from the stations.
    func rows(forDetours count: Int) -> Int { count == 0 ? 0 : count + 1 }
    let area = rect.inset(top: rows(forDetours: above), bottom: rows(forDetours: below))
    return FlowBand(tiers, links: links, in: area, on: board)
  }
}

extension Flow: SteadyFigure {
  func showsAsMuch(in small: Rect, as large: Rect, on board: Board) -> Bool {
    guard !tiers.isEmpty, packet == nil, zone == nil, FlowFan(self) == nil else { return false }
    let tight = band(of: tiers, in: small, on: board)
    guard tight.showsCards, tight.spareWidth >= 0 else { return false }
    // A tier needs a row for its title, and one for a remark.
    let maxHeight = tight.rect.height - 2
    return zip(tight.columns, band(of: tiers, in: large, on: board).columns).allSatisfy { column, roomy in
      column.form == roomy.form && column.form != .crowd && column.bottom - column.top <= maxHeight
    }
  }
}
