import Engine
import Figures
import TUI

/// Draws a flow in which one tier, the leaves, is spread out horizontally.
///
///     ┌──────┐
///     │   client ──► root         upper band: the tiers before the leaves
///     │     ┌─────┬───┴─┐         scatter bus
///     │    s1    s2    s3         leaves, each with a value and a bar below its name
///     │     └─────┴───┬─┘         gather bus
///     └─── cache ◄── merge        lower band: the later tiers, from right to left
///
/// The wire on the left is the return link. Leaves that don't fit in one row are drawn as a `FlowCrowd`.
///
/// A *station* is one node, a *tier* is a group of stations that do the same job, and a *band* is tiers side
/// by side (`FlowBand`). A *bus* is a wire that many links share, and a *port* says where wires meet a band's
/// station. The leaves' *frame* spans both buses, or is the border of their grid if they're a crowd.
struct FlowFan {
  private let flow: Flow
  private let leaves: Flow.Tier
  private let upperTiers: [Flow.Tier]
  private let lowerTiers: [Flow.Tier]

  /// The fewest rows from the scatter bus to the gather bus, inclusive.
  private static let leafRowHeight = 6

  /// How many rows below the scatter bus the leaves' names are.
  private static let nameRow = 2

  /// How many rows below a leaf's name its value is, and the top of the room for its bar.
  private static let valueOffset = 1
  private static let barOffset = 2

  /// The columns from one leaf to the next, when they're evenly spaced.
  private static let minLeafPitch = 3
  private static let maxLeafPitch = 8

  /// The cells kept free for the return link: on the left, and also above if it goes over the upper band.
  private static let returnMargin = 2

  /// In less room than this, the return link enters the upper band from below, which saves its margins.
  private static let minSizeToReturnOverTop = Size(44, 14)

  /// The rows of a box with one line of text.
  private static let boxHeight = 3

  /// The rows that the whole figure needs before each band's stations get boxes.
  private static let minHeightForUpperBoxes = 16
  private static let minHeightForLowerBoxes = 12

  /// The lower band only grows past `boxHeight` if that leaves this many rows for everything else.
  private static let rowsAboveLowerBand = 15

  /// A leaf's gauge has one mark for each thing that it counts, such as a request. This many marks give a bar
  /// of half the full height.
  private static let marksAtHalfHeight = 8

  /// Returns nil if the flow has no fan-out.
  init?(_ flow: Flow) {
    guard let index = flow.tiers.firstIndex(where: \.isFanOut) else { return nil }
    self.flow = flow
    leaves = flow.tiers[index]
    upperTiers = Array(flow.tiers[..<index])
    lowerTiers = flow.tiers[(index + 1)...].reversed()
  }

  func draw(on board: inout Board, in rect: Rect) {
    let areas = split(rect)
    var wires = FlowWires()
    // Collects where the stations are, so that a partition's wall can be drawn between its sides.
    var sides = FlowSides(in: rect)
    var ports: [NodeID: FlowStations.Port] = [:]
    for (tiers, area) in [(upperTiers, areas.upper), (lowerTiers, areas.lower)] {
      let band = FlowBand(tiers, links: flow.links, in: area, on: board)
      let bandPorts = FlowStations(band: band).draw(on: &board)
      wires.add(flow.links, in: band, ports: bandPorts)
      sides.add(band, on: board)
      ports.merge(bandPorts) { first, _ in first }
    }
    let nameAreas = leafNameAreas(in: areas.leaves, on: board)
    let frame = nameAreas.isEmpty ? drawCrowd(in: areas.leaves, on: &board) : areas.leaves
    let leafColumns = drawLeaves(in: nameAreas, on: &board)
    for link in flow.links {
      let corners = corners(of: link, ports: ports, leafColumns: leafColumns, around: frame, in: rect)
      if !corners.isEmpty {
        wires.add(link, through: corners, into: ports[link.to]?.frame ?? nameAreas.first ?? frame)
      }
    }
    sides.add(leaves, asBlock: frame, on: board)
    wires.draw(on: &board, dividedInto: sides)
    for (station, nameArea) in zip(leaves.stations, nameAreas) {
      let belowValue = nameArea.y + Self.barOffset
      let gatherBusY = frame.maxY - 1
      let shaft = Rect(x: nameArea.middle.x, y: belowValue, width: 1, height: gatherBusY - belowValue)
      let belowName = Rect(x: nameArea.x, y: nameArea.maxY, width: nameArea.width, height: shaft.height + 1)
      board.draw(partOf: station.node) {
        drawBar(of: station, along: shaft, on: &$0)
        drawTag(of: station, in: belowName, on: &$0)
      }
    }
    if let first = nameAreas.first, let last = nameAreas.last {
      drawTitle(on: &board, in: Rect(x: first.x, y: frame.y, width: last.maxX - first.x, height: 1))
    }
  }

  // MARK: Layout

  private static func returnsOverTop(in rect: Rect) -> Bool {
    rect.height >= minSizeToReturnOverTop.height && rect.width >= minSizeToReturnOverTop.width
  }

  /// Divides the rows among the two bands and the leaves, and centers the result.
  private func split(_ rect: Rect) -> (upper: Rect, leaves: Rect, lower: Rect) {
    let upperMargin = Self.returnsOverTop(in: rect) ? Self.returnMargin : 0
    let upperHeight = rect.height >= Self.minHeightForUpperBoxes ? Self.boxHeight : 1
    let lowerHeight = lowerBandHeight(in: rect)
    let rowsBetweenBands: Int = rect.height - upperMargin - upperHeight - lowerHeight
    let width = rect.width - Self.returnMargin
    let (leafHeight, gap) = leafRows(outOf: rowsBetweenBands, width: width)
    let unusedRows: Int = rowsBetweenBands - leafHeight - 2 * gap
    let top = rect.y + unusedRows / 2

    let upper = Rect(
      x: rect.x + upperMargin, y: top + upperMargin, width: rect.width - upperMargin, height: upperHeight)
    let leaves = Rect(x: rect.x + Self.returnMargin, y: upper.maxY + gap, width: width, height: leafHeight)
    let lower = Rect(x: leaves.x, y: leaves.maxY + gap, width: width, height: lowerHeight)
    return (upper, leaves, lower)
  }

  private func lowerBandHeight(in rect: Rect) -> Int {
    guard rect.height >= Self.minHeightForLowerBoxes else { return 1 }
    let lineCount = lowerTiers.map(\.lineCount).max() ?? 1
    let heightWithBorders = lineCount + 2
    return max(Self.boxHeight, min(heightWithBorders, rect.height - Self.rowsAboveLowerBand))
  }

  /// Returns the height of the leaves, and of the gaps above and below them.
  private func leafRows(outOf rows: Int, width: Int) -> (height: Int, gap: Int) {
    let minGap = 1
    let maxGap = 3
    let maxExtraHeight = 3
    // Each gap gets a quarter of the spare rows, rounded down, and the leaves get a quarter, rounded up.
    let spareRows: Int = max(0, rows - Self.leafRowHeight - 2 * minGap)
    let gap: Int = min(maxGap, minGap + spareRows / 4)
    let extraHeight: Int = min(maxExtraHeight, (spareRows + 3) / 4)
    let available = rows - 2 * gap
    let fitsInOneRow = leaves.stations.count * Self.minLeafPitch <= width
    return (fitsInOneRow ? min(Self.leafRowHeight + extraHeight, available) : available, gap)
  }

  /// Returns where each leaf's name goes, or nothing if the leaves don't fit in one row.
  private func leafNameAreas(in area: Rect, on board: borrowing Board) -> [Rect] {
    let roster = board.scene.roster
    let nameWidths = leaves.stations.map { roster.name($0.node).columns }
    // A pitch includes the blank after a name. If even spacing is too tight for some name, pack them instead.
    let evenPitch = min(Self.maxLeafPitch, (area.width + 1) / nameWidths.count)
    let longestName = nameWidths.max() ?? 0
    let pitches: [Int] = nameWidths.map { nameWidth in evenPitch > longestName ? evenPitch : nameWidth + 1 }
    let totalWidth = pitches.reduce(0, +) - 1
    guard totalWidth <= area.width, area.height >= Self.leafRowHeight else { return [] }
    var x = area.x + (area.width - totalWidth) / 2
    return pitches.map { pitch in
      defer { x += pitch }
      return Rect(x: x, y: area.y + Self.nameRow, width: pitch - 1, height: 1)
    }
  }

  // MARK: Drawing

  /// Draws the leaves as a grid in one frame, and returns the frame.
  private func drawCrowd(in area: Rect, on board: inout Board) -> Rect {
    let limit = board.isThumbnail ? min(Self.boxHeight, area.height) : area.height
    let height = FlowCrowd.height(of: leaves, width: area.width, limit: limit)
    let frame = area.centered(Size(area.width, height))
    FlowCrowd(tier: leaves).draw(on: &board, in: frame)
    return frame
  }

  /// Draws each leaf's name with its value below it, and returns the column of its wires.
  private func drawLeaves(in nameAreas: [Rect], on board: inout Board) -> [NodeID: Int] {
    var leafColumns: [NodeID: Int] = [:]
    var firstFreeX = 0
    for (station, nameArea) in zip(leaves.stations, nameAreas) {
      let view = CardView(station.card, on: board)
      let center = nameArea.x + nameArea.width / 2
      view.drawName(on: &board, at: Point(center, nameArea.y), .center)
      leafColumns[station.node] = center
      guard let value = view.summary.map({ Caption($0.shortText, state: $0.state) }) else { continue }
      // A value shifts right to clear the previous one. If it's too wide, or would no longer be under its
      // name's center, it goes one row lower.
      let x = max(firstFreeX, center - value.text.columns / 2)
      let fitsRow = x <= center && value.text.columns <= nameArea.width + 1
      // One row lower, it would run into its neighbors' tags, and the name has a mark for any fault.
      guard fitsRow || station.card.tag == nil else { continue }
      if fitsRow { firstFreeX = x + value.text.columns + 1 }
      let lowerSpot = Spot(center, nameArea.y + Self.barOffset, .center, width: nameArea.width + 2)
      let spots: [Spot] = fitsRow ? [Spot(x, nameArea.y + Self.valueOffset), lowerSpot] : [lowerSpot]
      board.draw(partOf: station.node) { $0.label(value, at: spots, over: .background) }
    }
    return leafColumns
  }

  /// Writes the tag of a leaf that has no value down its wire, one word to a row, if there's room for all.
  private func drawTag(of station: Flow.Station, in area: Rect, on board: inout Board) {
    guard let tag = station.card.tag, CardView(station.card, on: board).summary == nil else { return }
    let words = tag.shortText.split(separator: " ")
    guard words.count <= area.height else { return }
    for (row, word) in words.enumerated() {
      let spot = Spot(min(area.middle.x - word.count / 2, area.maxX - word.count), area.y + row)
      board.label(Caption(String(word), state: tag.state), at: [spot], over: .lines)
    }
  }

  /// Draws a leaf's gauge as a bar that rises along its wire. So that any value fits, n marks fill
  /// `n / (n + marksAtHalfHeight)` of `shaft`, the part of the wire below the leaf's value.
  /// For example, 8 marks fill half of it, and 24 fill three quarters.
  private func drawBar(of station: Flow.Station, along shaft: Rect, on board: inout Board) {
    guard case .marks(let marks, _)? = CardView(station.card, on: board).lines.first?.gauge,
      let mark = marks.first
    else { return }
    let cells = shaft.cells.filter(board.isFree).reversed()
    let plot = Plot(rows: cells.count, range: 0...Double(marks.count + Self.marksAtHalfHeight))
    for (cell, symbol) in zip(cells, plot.bar(for: Double(marks.count), glyphs: board.theme.glyphs)) {
      board.put(symbol, board.theme.style(mark.state), at: cell)
    }
  }

  /// Returns the route of a link that leaves its band, or nothing for any other link.
  /// From each point to the next, a wire goes horizontally and then vertically.
  private func corners(
    of link: Flow.Link, ports: [NodeID: FlowStations.Port], leafColumns: [NodeID: Int], around frame: Rect,
    in rect: Rect
  ) -> [Point] {
    // Only the bands' stations have ports, so an end without one is a leaf. A crowd's leaves have no columns
    // either, and their wires stop at its frame.
    func withinFrame(_ x: Int) -> Int { max(frame.x + 1, min(frame.maxX - 2, x)) }
    switch (ports[link.from], ports[link.to]) {
    case (let sender?, nil):
      // From the upper band down to a leaf.
      let start = Point(trunkColumn(near: sender.centerX, avoiding: leafColumns), sender.frame.maxY)
      guard let leafX = leafColumns[link.to] else {
        return [start, Point(withinFrame(start.x), frame.y - 1)]
      }
      let onScatterBus = Point(start.x, frame.y)
      let aboveName = Point(leafX, frame.y + Self.nameRow - 1)
      return [start, onScatterBus, aboveName]
    case (nil, let receiver?):
      // From a leaf down to the lower band.
      let end = Point(trunkColumn(near: receiver.centerX, avoiding: leafColumns), receiver.frame.y - 1)
      guard let leafX = leafColumns[link.from] else { return [Point(withinFrame(end.x), frame.maxY), end] }
      let belowName = Point(leafX, frame.y + Self.nameRow + 1)
      let onGatherBus = Point(leafX, frame.maxY - 1)
      return [belowName, onGatherBus, end]
    case (let sender?, let receiver?):
      let isReturnLink = sender.row > frame.y && receiver.row < frame.y
      guard isReturnLink else { return [] }
      let start = Point(sender.left - 1, sender.row)
      let target = receiver.frame
      if Self.returnsOverTop(in: rect) {
        return [start, Point(rect.x, target.y - Self.returnMargin), Point(receiver.centerX, target.y - 1)]
      }
      let rowBelowTarget = min(target.maxY + 1, frame.y - 1)
      return [start, Point(rect.x, rowBelowTarget), Point(receiver.centerX, target.maxY)]
    case (nil, nil): return []
    }
  }

  /// Returns the column for the wire between a station and a bus. It keeps up to two columns away from the
  /// leaves' wires, because lined up with one of them, it would seem to lead only to that leaf.
  private func trunkColumn(near x: Int, avoiding leafColumns: [NodeID: Int]) -> Int {
    let enoughClearance = 2
    func clearance(_ column: Int) -> Int {
      let distanceToLeaf: Int = leafColumns.values.map { abs($0 - column) }.min() ?? 0
      return min(enoughClearance, distanceToLeaf)
    }
    let nearestFirst: [Int] = [0, -1, 1, -2, 2].map { x + $0 }
    // On a tie, `max` keeps the first, which is the nearest.
    return nearestFirst.max { clearance($0) < clearance($1) } ?? x
  }

  /// Writes the leaves' title above the scatter bus or, if there's no room, over part of it.
  private func drawTitle(on board: inout Board, in row: Rect) {
    guard let title = leaves.title else { return }
    if board.label(title, at: [Spot(row.x + 1, row.y - 1)], over: .background) != nil { return }
    let indent = 4
    let padding = 2
    let maxTextWidth = row.width * 2 / 3
    board.label(title.padded.with(.normal), at: [Spot(row.x + indent, row.y, width: maxTextWidth + padding)])
  }
}
