import Engine
import Figures
import TUI

/// Draws the links of a figure of replica rows and the partition that cuts them, and routes its messages.
struct ReplicaWiring {
  let layout: ReplicaRowsLayout

  func draw(on board: inout Board) {
    board.map.hasDirectedWires = board.map.hasDirectedWires || !layout.figure.parties.isEmpty
    // The first table's routes are set last, so they're the ones that count where two tables share a link.
    for table in layout.tables.reversed() { ReplicaLinks(layout: table).connectPairs(on: &board) }
    for table in layout.tables.reversed() {
      ReplicaLinks(layout: table).connectLeader(on: &board)
      connectReader(of: table, on: &board)
    }
    for (index, client) in layout.left.enumerated() {
      if client.node == layout.figure.controller?.card.node {
        connect(controller: client, on: &board)
      } else {
        connect(client, lane: index, on: &board)
      }
    }
    connectSink(on: &board)
    for party in layout.below {
      for row in layout.tables.first?.rows ?? [] {
        let cell = Point(party.area.maxX - 1, party.y)
        board.route(from: party.node, to: row.node, along: [cell], isDrawn: false)
      }
    }
  }

  // MARK: Clients and the controller

  private func connect(_ client: ReplicaRowsLayout.PlacedParty, lane: Int, on board: inout Board) {
    guard let first = layout.tables.first else { return }
    let start = Point(client.area.maxX, client.y)
    let endX = first.area.x - (first.density.isBoxed || first.area.x - start.x < 4 ? 1 : 2)
    let laneX = start.x + 1 + (2 * lane) % max(1, endX - start.x - 1)
    func corners(to row: ReplicaTableLayout.PlacedRow) -> [Point] {
      [start, Point(laneX, row.y), Point(endX, row.y)]
    }
    // A client can retry at any replica.
    for row in first.rows {
      board.route(
        from: client.node, to: row.node, along: Wire.cells(through: corners(to: row)), isDrawn: false)
    }
    guard let target = layout.targetRow(of: client.party) else { return }
    guard layout.tables.count > 1 || !layout.right.isEmpty else {
      board.route(
        from: client.node, to: target.node,
        along: arrow(through: corners(to: target), into: target.area, on: &board))
      return
    }
    // Whichever replica gets a request passes it on to the leader of the table that it belongs in.
    for table in layout.tables.reversed() {
      guard case .leader(let leader?) = table.table.links, let row = table.row(of: leader) else { continue }
      let cells = arrow(through: corners(to: row), into: row.area, on: &board)
      board.route(from: client.node, to: leader, along: cells, isDrawn: leader == target.node)
    }
  }

  /// Draws an arrow from the controller to the replicas. Only faulty links get a route, because heartbeats
  /// from every node would bury the picture.
  private func connect(controller: ReplicaRowsLayout.PlacedParty, on board: inout Board) {
    let area = controller.area
    var cells = [Point(area.x + 1, area.y - 1)]
    if let table = layout.tables.last, table.density.margin > 0,
      (area.y..<area.maxY - 1).contains(table.footerY)
    {
      let corners = [
        Point(area.maxX, min(table.footerY + 1, area.maxY - 2)), Point(table.area.x + 1, table.footerY),
      ]
      let rows = table.area.inset(bottom: table.area.maxY - table.footerY)
      cells = arrow(through: corners, into: rows, on: &board).reversed()
    }
    for node in (layout.tables.first?.rows.map(\.node) ?? []) + layout.right.map(\.node) {
      guard board.scene.isFaulty(between: node, and: controller.node) else { continue }
      board.route(from: node, to: controller.node, along: cells, isDrawn: false)
    }
  }

  // MARK: Readers

  private func connectReader(of table: ReplicaTableLayout, on board: inout Board) {
    guard let reader = layout.right.first(where: { $0.node == table.table.cursor?.reader }),
      case .leader(let leader?) = table.table.links
    else { return }
    let start = table.cursorPoint ?? Point(table.area.maxX, table.footerY - 1)
    let y = start.y + (table.cursorPoint == nil ? 0 : table.density.margin)
    let end = Point(reader.area.x - 1, reader.y)
    let corners = [start, Point(start.x, y), Point(end.x - 1, end.y), end]
    board.route(from: leader, to: reader.node, along: arrow(through: corners, into: reader.area, on: &board))
  }

  private func connectSink(on board: inout Board) {
    guard let sink = layout.right.first(where: { $0.node == layout.figure.sink?.card.node }) else { return }
    let x = sink.area.x + sink.area.width / 2
    for reader in layout.right where reader.node != sink.node {
      let isAbove = reader.area.y < sink.area.y
      let start = Point(x, isAbove ? reader.area.maxY : reader.area.y - 1)
      let end = Point(x, isAbove ? sink.area.y - 1 : sink.area.maxY)
      guard isAbove ? start.y <= end.y : start.y >= end.y else { continue }
      let cells = arrow(through: [start, end], into: sink.area, on: &board)
      // The arrowhead is all there is of a short link, so only a fault may cover it.
      if !board.scene.isFaulty(between: reader.node, and: sink.node) { board.reserve(end) }
      board.route(from: reader.node, to: sink.node, along: cells)
    }
  }

  /// Draws a faint wire with a brighter head, and returns its cells. Messages keep off the head if the wire
  /// has room for them elsewhere.
  private func arrow(through corners: [Point], into target: Rect, on board: inout Board) -> [Point] {
    let cells = board.wire(through: corners)
    // Clients of the same replica share an arrowhead.
    guard let tip = cells.last, board.isFree(tip) else { return cells }
    board.arrowhead(on: cells, into: target, style: board.theme.style(Role.muted))
    if cells.count > 2 { board.reserve(tip) }
    return cells
  }

  // MARK: Faults

  /// Draws a wall between the rows on different sides of a partition.
  func drawPartition(on board: inout Board) {
    for table in layout.tables {
      for y in table.dividers {
        let x = dividesClients(at: y, in: table, scene: board.scene) ? layout.area.x : table.area.x
        let cells = (x..<table.area.maxX).map { Point($0, y) }
        // The links between the replicas are cut here, even if there's no room to draw them.
        board.wall(through: [Point(table.linkX, y)])
        board.wall(through: cells)
        board.nameWall(at: cells.filter { $0.x > table.linkX }, within: table.area)
      }
    }
    // A client that's cut off from every replica has no side of the wall to be on, so its wire is cut.
    guard let table = layout.tables.first, !table.dividers.isEmpty else { return }
    let scene = board.scene
    let sides = layout.tables.flatMap(\.rows).map { scene.sideIndex(of: $0.node) }
    for client in layout.left
    where scene.roster.isClient(client.node) && !sides.contains(scene.sideIndex(of: client.node)) {
      board.wall(through: [Point(client.area.maxX, client.y)])
    }
  }

  /// Returns whether extending a partition's line to the left leaves every client on its own side.
  private func dividesClients(at y: Int, in table: ReplicaTableLayout, scene: Scene) -> Bool {
    guard layout.tables.count == 1 else { return false }
    return layout.left.allSatisfy { client in
      let side = scene.sideIndex(of: client.node)
      guard let row = table.rows.first(where: { scene.sideIndex(of: $0.node) == side }) else { return false }
      return row.y < y ? client.area.maxY <= y : client.area.y > y
    }
  }
}
