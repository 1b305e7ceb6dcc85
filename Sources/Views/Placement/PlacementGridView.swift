import Diagrams
import Engine
import TUI

extension PlacementGrid: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size { Size(columns.count + 10, rows.count + racks.count + 3) }

  func draw(on board: inout Board, in rect: Rect) {
    PlacementGridView(self, in: rect, roster: board.scene.roster).draw(on: &board)
  }
}

/// Draws a placement grid. The network is a bus that runs under the nodes at the top and down the left edge.
private struct PlacementGridView {
  private let grid: PlacementGrid

  /// The whole figure, centered in the available space.
  private let area: Rect

  /// The left edge of the first column, and the distance between columns.
  private let gridX: Int
  private let pitch: Int

  /// The rows for the nodes above the grid: 1 for chips, 3 for boxes on the bus, or 5 for boxes above it.
  private let topHeight: Int
  private let rowHeight: Int
  private let hasRackTitles: Bool

  private let hasLegend: Bool

  /// The blank rows above and below the grid.
  private let gap: Int

  init(_ grid: PlacementGrid, in rect: Rect, roster: Roster) {
    self.grid = grid
    let nameWidth = grid.rows.map { roster.name($0.card.node).columns + 4 }.max() ?? 0
    let margin = max(nameWidth + 1, grid.itemName.columns + 1, 7)
    pitch = max(1, min(6, (rect.width + 1 - margin) / max(1, grid.columns.count)))
    let essentialRows = 2 + grid.rows.count + (grid.copyCounts.isEmpty ? 0 : 1)
    hasRackTitles = rect.height >= essentialRows + grid.racks.count
    var height = essentialRows + (hasRackTitles ? grid.racks.count : 0)
    hasLegend = rect.height > height
    if hasLegend { height += 1 }
    topHeight = rect.width < 70 || rect.height < height + 2 ? 1 : rect.height < height + 4 ? 3 : 5
    height += topHeight - 1
    gap = rect.height >= height + 2 ? 1 : 0
    height += 2 * gap
    let tallestRow = pitch < 3 ? 1 : pitch < 6 ? 2 : 3
    rowHeight = max(1, min(tallestRow, 1 + (rect.height - height) / max(1, grid.rows.count)))
    height += (rowHeight - 1) * grid.rows.count
    let width = min(rect.width, margin - 1 + pitch * grid.columns.count)
    area = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + max(0, rect.height - height) / 2, width: width,
      height: height)
    gridX = area.x + margin - 1
  }

  /// The width of a copy, which leaves a gap before the next column if it can.
  private var copyWidth: Int { max(1, pitch - 1) }
  private var busY: Int { area.y + topHeight - 1 }
  private func x(ofColumn column: Int) -> Int { gridX + column * pitch + pitch - copyWidth }

  func draw(on board: inout Board) {
    var y = busY + 1 + gap
    let headerY = y
    var rowYs: [NodeID: Int] = [:]
    var titleYs: [Int] = []
    y += 1
    for rack in grid.racks {
      titleYs.append(y)
      if hasRackTitles { y += 1 }
      for row in rack.rows {
        rowYs[row.card.node] = y + (rowHeight - 1) / 2
        drawCopies(of: row, top: y, on: &board)
        y += rowHeight
      }
    }
    drawNumbers(grid.columns, titled: grid.itemName, y: headerY, on: &board)
    if !grid.copyCounts.isEmpty {
      drawNumbers(grid.copyCounts, titled: "copies", y: y, on: &board)
      y += 1
    }
    drawNodes(rowYs: rowYs, on: &board)
    if hasRackTitles {
      for (rack, y) in zip(grid.racks, titleYs) { drawTitle(of: rack, y: y, on: &board) }
    }
    drawTransfer(rowYs: rowYs, on: &board)
    guard hasLegend else { return }
    CopyLegend(
      copies: grid.rows.flatMap(\.copies).compactMap(\.self), intactSymbol: "▇", intactName: "replica"
    )
    .draw(on: &board, in: Rect(x: area.x, y: y + gap, width: area.width, height: 1))
  }

  // MARK: The grid

  /// Writes a caption in each column. Where they're too wide for that, only some columns get theirs.
  private func drawNumbers(_ captions: [Caption], titled title: String, y: Int, on board: inout Board) {
    board.write(title, .muted, at: Point(area.x + 1, y))
    let widest = captions.map(\.shortText.columns).max() ?? 0
    let step = widest <= copyWidth ? 1 : (widest + pitch) / pitch
    for column in stride(from: step - 1, to: captions.count, by: step) {
      let caption = captions[column]
      let text = caption.wording(fitting: copyWidth) ?? caption.shortText
      let slack = copyWidth - text.columns
      board.write(text, caption.state, at: Point(x(ofColumn: column) + slack - max(0, slack) / 2, y))
    }
  }

  private func drawCopies(of row: PlacementGrid.Row, top: Int, on board: inout Board) {
    let theme = board.theme
    for (column, copy) in row.copies.enumerated() {
      guard let copy else { continue }
      let rect = Rect(x: x(ofColumn: column), y: top, width: copyWidth, height: rowHeight)
      let style = copy.condition == .intact ? theme.style(.frame) : theme.style(copy.condition.state)
      for y in rect.y..<rect.maxY {
        // The top row is a little short, which separates the copy from the one above it.
        let symbol = copy.condition.symbol(intact: y == rect.y ? "▆" : "█", theme)
        board.write([Span(String(repeating: symbol, count: rect.width), style)], at: Point(rect.x, y))
      }
    }
  }

  private func drawTitle(of rack: PlacementGrid.Rack, y: Int, on board: inout Board) {
    let title = Caption(rack.title, or: String(rack.title.prefix { $0 != ":" }), state: .muted)
    let start = board.write(title, at: Point(area.x + 2, y), width: area.width - 2).maxX + 1
    board.canvas.fill(
      Rect(x: start, y: y, width: area.maxX - start, height: 1), with: Cell("─", board.theme.style(.faint)))
    let cutOff = rack.rows.map(\.card.node).filter(board.scene.isCutOff).map(board.scene.roster.name)
    let partition = Caption(
      "╳ \(cutOff.joined(separator: ", ")) cut off by a partition", or: "╳ cut off", state: .bad)
    guard let remark = cutOff.isEmpty ? rack.remark : partition,
      let text = remark.wording(fitting: area.maxX - start - 4)
    else { return }
    board.write(" \(text) ", remark.state, at: Point(start + 2, y))
  }

  /// Draws a dot in the transfer's column, on the free cell that's nearest to where the copy has got to.
  private func drawTransfer(rowYs: [NodeID: Int], on board: inout Board) {
    guard let transfer = grid.transfer, let from = rowYs[transfer.source],
      let to = rowYs[transfer.destination]
    else { return }
    let x = x(ofColumn: transfer.column) + (copyWidth - 1) / 2
    let cells = Wire.cells(through: [Point(x, from), Point(x, to)]).filter(board.isFree)
    let reached = min(cells.count - 1, Int(transfer.progress * Double(cells.count)))
    for (index, cell) in cells.enumerated() {
      let arrow: Unicode.Scalar = to < from ? "▲" : "▼"
      board.canvas[cell] = Cell(index == reached ? arrow : "╎", board.theme.style(State.strong))
    }
  }

  // MARK: The nodes and the network

  private func drawNodes(rowYs: [NodeID: Int], on board: inout Board) {
    // Each node's path from the node itself to the corner of the bus.
    var paths = topHeight > 1 ? drawBoxes(on: &board) : drawChips(on: &board)
    for row in grid.rows {
      guard let y = rowYs[row.card.node] else { continue }
      CardView(row.card, on: board).drawChip(on: &board, at: Point(area.x + 2, y))
      let top = topHeight > 1 ? busY : busY + 1
      paths.append(
        (row.card.node, board.wire(through: [Point(area.x + 1, y), Point(area.x, y), Point(area.x, top)])))
    }
    for (index, first) in paths.enumerated() {
      for second in paths[(index + 1)...] {
        let sharedCount = zip(first.cells.reversed(), second.cells.reversed()).prefix { $0 == $1 }.count
        let cells =
          first.cells.dropLast(max(0, sharedCount - 1)) + second.cells.dropLast(sharedCount).reversed()
        board.route(from: first.node, to: second.node, along: Array(cells), isDrawn: false)
      }
      markFaults(of: first.node, at: first.cells[0], on: &board)
    }
  }

  private func markFaults(of node: NodeID, at cell: Point, on board: inout Board) {
    let hasFault = board.scene.links.contains { ($0.from == node || $0.to == node) && $1.hasOwnFault }
    if board.scene.isCutOff(node) {
      board.wall(through: [cell])
    } else if hasFault, board.isFree(cell) {
      board.write("╱", .waiting, at: cell)
    }
  }

  private func drawBoxes(on board: inout Board) -> [(node: NodeID, cells: [Point])] {
    let slotWidth = area.width / max(1, grid.others.count)
    return grid.others.enumerated().map { index, card in
      let width = min(slotWidth - 1, 30)
      let rect = Rect(
        x: area.x + index * slotWidth + (slotWidth - width) / 2, y: area.y, width: width,
        height: min(4, topHeight))
      let center = rect.x + rect.width / 2
      let cells = board.wire(through: [Point(center, busY - 1), Point(center, busY), Point(area.x, busY)])
      CardView(card, on: board).draw(on: &board, in: rect)
      if rect.maxY == busY {
        board.canvas[cells[0]] = Cell("┬", board.canvas[cells[0]].style)
      }
      return (card.node, Array(cells.dropFirst()))
    }
  }

  private func drawChips(on board: inout Board) -> [(node: NodeID, cells: [Point])] {
    let views = grid.others.map { CardView($0, on: board) }
    var spare = area.width - views.reduce(0) { $0 + $1.chipWidth + 1 }
    // The last nodes are the most important, so they get the first pick of the space.
    let captions = views.reversed().map { view -> Caption? in
      guard let summary = view.summary, let text = summary.wording(fitting: min(spare - 2, 30)) else {
        return nil
      }
      spare -= text.columns + 2
      return Caption(text, state: summary.state)
    }
    let spacing = max(0, spare) / max(1, views.count - 1)
    var x = area.x
    return zip(grid.others, zip(views, captions.reversed())).map { card, content in
      let (view, caption) = content
      let cells = Wire.cells(through: [Point(x, area.y), Point(area.x, area.y), Point(area.x, area.y + 1)])
      x = view.drawChip(on: &board, at: Point(x + 1, area.y)).maxX
      if let caption { x = board.write(caption.text, caption.state, at: Point(x + 1, area.y)).maxX + 1 }
      x += spacing
      return (card.node, cells)
    }
  }
}
