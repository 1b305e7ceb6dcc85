import Diagrams
import Engine
import TUI

extension StorageSites: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size { Size(24 * sites.count, 12) }

  func draw(on board: inout Board, in area: Rect) {
    let rect = board.writeRemark(remark, atBottomOf: area)
    let itemCount = sites.map(\.copies.count).max() ?? 0
    let slotWidth = min(46, rect.width / max(1, sites.count))
    let pitch = (slotWidth - 4) / 2 * max(0, rect.height - 8) >= itemCount ? 2 : 1
    let columns = max(1, min(20, (slotWidth - 5 + pitch - 1) / pitch))
    let fullHeight = max(3, (itemCount + columns - 1) / columns + 2)
    // The reader is a box if there's room, and otherwise a chip.
    let topHeight = rect.height >= fullHeight + 6 ? 5 : rect.height >= fullHeight + 4 ? 3 : 1
    let siteHeight = min(fullHeight, rect.height - topHeight - 1)
    let top = rect.y + max(0, rect.height - topHeight - siteHeight - 1) / 2
    let left = rect.x + (rect.width - slotWidth * sites.count) / 2
    let start = drawReader(
      on: &board, in: Rect(x: left, y: top, width: slotWidth * sites.count, height: topHeight))
    var ends: [(node: NodeID, point: Point)] = []
    for (index, site) in sites.enumerated() {
      let width = min(slotWidth - 1, max(columns * pitch + 5 - pitch, 24))
      let x = left + index * slotWidth + slotWidth / 2 - width / 2
      let box = Rect(x: x, y: top + topHeight, width: width, height: siteHeight)
      let end = Point(box.x + box.width / 2, box.y - 1)
      let cells = board.wire(through: [
        start, Point(start.x, max(start.y, end.y - 1)), end, Point(end.x, box.y),
      ])
      board.route(from: reader.node, to: site.card.node, along: cells.dropLast())
      for other in ends {
        board.route(
          from: other.node, to: site.card.node, along: Wire.cells(through: [other.point, end]), isDrawn: false
        )
      }
      ends.append((site.card.node, end))
      CardView(site.card, on: board).draw(on: &board, in: box)
      drawItems(of: site, on: &board, in: box, columns: columns, pitch: pitch)
    }
    CopyLegend(
      copies: sites.flatMap(\.copies).compactMap(\.self), intactSymbol: "■",
      intactName: "one \(itemName)"
    )
    .draw(on: &board, in: Rect(x: rect.x, y: top + topHeight + siteHeight, width: rect.width, height: 1))
  }

  /// Draws the reader at the top of `rect`, and returns the cell at which its links start.
  private func drawReader(on board: inout Board, in rect: Rect) -> Point {
    let view = CardView(reader, on: board)
    let center = rect.x + rect.width / 2
    if rect.height >= 5 {
      let width = min(rect.width, max(30, view.width(rows: 1)))
      view.draw(on: &board, in: Rect(x: center - width / 2, y: rect.y, width: width, height: 3))
      return Point(center, rect.y + 2)
    }
    let text = view.summary?.wording(fitting: rect.width / 2 - view.chipWidth) ?? ""
    let x = center - (view.chipWidth + text.columns + 1) / 2
    let chip = view.drawChip(on: &board, at: Point(x, rect.y))
    board.write(" \(text) ", view.summary?.state ?? .muted, at: Point(chip.maxX, rect.y))
    return Point(center, rect.y)
  }

  /// Draws a symbol for each item. If they don't all fit, a symbol stands for the worst of several.
  private func drawItems(
    of site: PlacementGrid.Row, on board: inout Board, in box: Rect, columns: Int, pitch: Int
  ) {
    // A site that's down says so on its first row.
    let isDown = board.scene.node(site.card.node)?.condition == .down
    let inside = box.inset(by: 1).split(top: isDown ? 1 : 0).1
    let capacity = columns * inside.height
    guard capacity > 0, !site.copies.isEmpty else { return }
    let count = min(capacity, site.copies.count)
    let left = box.x + (box.width - columns * pitch + pitch - 1) / 2
    board.canvas.fill(inside)
    for index in 0..<count {
      let items = site.copies[index * site.copies.count / count..<(index + 1) * site.copies.count / count]
      let condition = items.compactMap { $0?.condition }.max()
      let symbol = condition?.symbol(intact: "■", board.theme) ?? "·"
      let style = condition.map { board.theme.style($0.state) } ?? board.theme.style(.faint)
      board.canvas.write(
        String(symbol), at: Point(left + index % columns * pitch, inside.y + index / columns), style: style)
    }
  }
}
