import Diagrams
import Engine
import TUI

extension ServerPool: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size { Size(38, 11) }

  func draw(on board: inout Board, in rect: Rect) {
    guard rect.width >= 30, rect.height >= 7, !servers.isEmpty else { return }
    let width = min(rect.width, 124)
    let height = min(rect.height, 27)
    let area = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + (rect.height - height) / 2, width: width,
      height: height)
    ServerPoolView(self, in: board.writeRemark(remark, atBottomOf: area)).draw(on: &board)
  }
}

/// Draws the servers inside a frame, with the clients above it, the storage below it, and the master and the
/// lock service to its right.
private struct ServerPoolView {
  private let pool: ServerPool
  private let clientRow: Rect
  private let frame: Rect
  private let storage: Rect
  private let master: Rect
  private let lockService: Rect

  init(_ pool: ServerPool, in area: Rect) {
    self.pool = pool
    let isRoomy = area.height >= 22
    let gap = isRoomy ? 2 : area.height >= 17 ? 1 : 0
    let clientHeight = isRoomy ? 4 : area.height >= 13 ? 3 : 1
    let storageHeight = isRoomy ? 4 : area.height >= 10 ? 3 : 1
    let frameHeight = min(9, area.height - clientHeight - storageHeight - 2 * gap)
    let spareRows = area.height - clientHeight - storageHeight - 2 * gap - frameHeight
    let sideWidth = area.width >= 70 ? area.width / 4 : 8
    let sideGap = area.width >= 90 ? 5 : 2
    let width = area.width - sideWidth - sideGap
    clientRow = Rect(x: area.x + 1, y: area.y + spareRows / 2, width: width - 2, height: clientHeight)
    frame = Rect(x: area.x, y: clientRow.maxY + gap, width: width, height: frameHeight)
    storage = Rect(x: area.x, y: frame.maxY + gap, width: width, height: storageHeight)
    let sideHeight = frameHeight >= 7 && sideWidth > 8 ? 4 : 1
    let overhang = sideHeight > 1 ? 1 : 0
    let x = area.maxX - sideWidth
    master = Rect(x: x, y: frame.y - overhang, width: sideWidth, height: sideHeight)
    lockService = Rect(x: x, y: frame.maxY + overhang - sideHeight, width: sideWidth, height: sideHeight)
  }

  func draw(on board: inout Board) {
    let inside = frame.inset(by: 1)
    let boxes = pool.servers.indices.map { slot($0, of: pool.servers.count, in: inside) }
    Frame(kind: .rounded, style: board.theme.style(.faint))
      .draw(on: &board.canvas, in: frame, glyphs: board.theme.glyphs)
    for (server, box) in zip(pool.servers, boxes) { draw(server, in: box, on: &board) }
    draw(pool.storage, in: storage, on: &board)
    draw(pool.master, in: master, on: &board)
    draw(pool.lockService, in: lockService, on: &board)
    linkClients(to: boxes, on: &board)
    linkServices(to: boxes, on: &board)
    let title = Rect(
      x: frame.maxX - pool.title.columns - 4, y: frame.y, width: pool.title.columns + 2, height: 1)
    if board.isFree(title) { board.write(" \(pool.title) ", .muted, at: Point(title.x, title.y)) }
  }

  private func slot(_ index: Int, of count: Int, in row: Rect) -> Rect {
    let pitch = (row.width + 1) / count
    return Rect(x: row.x + index * pitch, y: row.y, width: pitch - 1, height: row.height)
  }

  /// Draws a box if there's room, and otherwise a chip with whatever fits below or beside it.
  private func draw(_ card: Card, in rect: Rect, on board: inout Board) {
    var card = card
    let rows = max(0, rect.height - 2)
    if rows >= 2, card.lines.count > rows {
      let rest = Card.Line("+\(card.lines.count - rows + 1) more", state: .muted)
      card.lines = card.lines.prefix(rows - 1) + [rest]
    }
    if board.scene.isCutOff(card.node) { card.tag = Caption("╳ cut off", or: "╳", state: .bad) }
    let view = CardView(card, on: board)
    // A box leaves out a tag that doesn't fit.
    let leastWidth = CardView(Card(card.node, card.lines), on: board).width(rows: rows, isCompact: true)
    if rows > 0, rect.width >= max(14, leastWidth) {
      view.draw(on: &board, in: rect)
    } else if rect.height > 1 {
      view.drawChip(on: &board, at: Point(rect.middle.x, rect.y), .center)
      view.drawCaptions(on: &board, in: rect.split(top: 1).1)
    } else {
      let chip = view.drawChip(on: &board, at: Point(rect.x, rect.y))
      guard let summary = view.summary, let text = summary.wording(fitting: rect.maxX - chip.maxX - 1) else {
        return
      }
      board.write(text, summary.state, at: Point(chip.maxX + 1, rect.y))
    }
  }

  // MARK: Links

  private func linkClients(to boxes: [Rect], on board: inout Board) {
    let roster = board.scene.roster
    let count = max(pool.clients.count, boxes.count)
    var freeSlots = Array(0..<count)
    for client in pool.clients {
      let nearest = roster.client(client.node).flatMap { roster.id(named: $0.nearestNode) }
      let home = pool.servers.firstIndex { $0.node == nearest }
      let box = slot(freeSlots.remove(at: freeSlots.firstIndex { $0 == home } ?? 0), of: count, in: clientRow)
      draw(client, in: box, on: &board)
      let start = Point(box.middle.x, box.maxY)
      for (index, server) in pool.servers.enumerated() {
        let corners = [start, Point(boxes[index].middle.x, frame.y)]
        if index == home { drawArrow("▼", through: corners, on: &board) }
        board.route(
          from: client.node, to: server.node, along: Wire.cells(through: corners), isDrawn: index == home)
      }
    }
  }

  private func linkServices(to boxes: [Rect], on board: inout Board) {
    let edge = frame.maxX - 1
    let orders = Point(master.x - 1, master.middle.y)
    let renewals = Point(lockService.x - 1, lockService.y + (lockService.height - 1) / 2)
    drawArrow("◄", through: [orders, Point(edge + 1, orders.y)], on: &board)
    drawArrow("►", through: [Point(edge + 1, renewals.y), renewals], on: &board)
    let reports = [Point(master.middle.x, lockService.y - 1), Point(master.middle.x, master.maxY)]
    drawArrow("▲", through: reports, on: &board)
    board.route(from: pool.lockService.node, to: pool.master.node, along: Wire.cells(through: reports))
    for (index, server) in pool.servers.enumerated() {
      let top = Point(boxes[index].middle.x, frame.y)
      let bottom = Point(top.x, frame.maxY - 1)
      let writes = [bottom, Point(bottom.x, storage.y - 1)]
      drawArrow("▼", through: writes, on: &board)
      board.route(from: server.node, to: pool.storage.node, along: Wire.cells(through: writes))
      // The frame stands for all the servers, so their other messages travel along it.
      let paths =
        [
          (pool.master.node, [top, Point(edge, orders.y), orders]),
          (pool.lockService.node, [bottom, Point(edge, renewals.y), renewals]),
        ] + zip(pool.servers, boxes).prefix(index).map { ($0.node, [top, Point($1.middle.x, top.y)]) }
      for (node, corners) in paths {
        board.route(from: server.node, to: node, along: Wire.cells(through: corners), isDrawn: false)
      }
    }
    board.map.hasDirectedWires = true
  }

  private func drawArrow(_ head: Unicode.Scalar, through corners: [Point], on board: inout Board) {
    let style = board.theme.style(Role.muted)
    guard let end = board.wire(through: corners, style: style).last, board.isFree(end) else { return }
    board.canvas[end] = Cell(head, style)
  }
}
