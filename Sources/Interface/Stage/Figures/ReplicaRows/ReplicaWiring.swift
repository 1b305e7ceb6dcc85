import Engine
import Figures
import TUI

/// Draws the links of a figure of replica rows, and routes its messages.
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
    let scene = board.scene
    let target = layout.targetRow(of: client.party)
    let targets = target.map(destinations) ?? []
    var reachable = targets.filter { !scene.isPartitioned(client.node, from: $0.node) }
    // Its own replica still gets its requests, even if they go no further.
    if reachable.isEmpty, let target, !scene.isPartitioned(client.node, from: target.node) {
      reachable = [target]
    }
    // A wire across a partition would run into those of the clients on the far side, so it stops short.
    var stub = [start.moved(.down)]
    if reachable.isEmpty, !targets.isEmpty {
      // Level with a replica on the client's own side, the cross would seem to separate those two.
      let friendlyYs = layout.tables.flatMap(\.rows).filter {
        !scene.isPartitioned(client.node, from: $0.node)
      }.map(\.y)
      let y = stride(from: start.y, to: client.area.maxY, by: 1).first { !friendlyYs.contains($0) }
      stub = [Point(start.x, y ?? start.y)]
      // With no other client's wire in the way, it can go as far as the replica that it can't reach.
      if layout.tables.count > 1, !friendlyYs.isEmpty, let target {
        stub = Array(board.wire(through: corners(to: target)).suffix(1))
      }
      for cell in stub { board.markCut(at: cell) }
    }
    // A client can retry at any replica.
    for row in first.rows {
      let isAcross = scene.isPartitioned(client.node, from: row.node)
      // The wire to the next table goes past a crashed replica, and a dotted spur would only clutter it.
      let isPassedBy = layout.tables.count > 1 && scene.isDown(row.node)
      let cells = isAcross ? stub : Wire.cells(through: corners(to: row).dropLast(isPassedBy ? 1 : 0))
      board.route(from: client.node, to: row.node, along: cells, isDrawn: false)
    }
    for row in reachable {
      let cells = arrow(
        Direction(client.node, row.node), through: corners(to: row), into: row.area, on: &board)
      board.route(from: client.node, to: row.node, along: cells, isDrawn: row.node == target?.node)
    }
  }

  /// Returns the rows in which requests to `target` end up, with the first table's last.
  private func destinations(via target: ReplicaTableLayout.PlacedRow) -> [ReplicaTableLayout.PlacedRow] {
    guard layout.tables.count > 1 || !layout.right.isEmpty else { return [target] }
    // Whichever replica gets a request passes it on to the leader of the table that it belongs in.
    return layout.tables.reversed().compactMap { table in
      if case .leader(let leader?) = table.table.links { table.row(of: leader) } else { nil }
    }
  }

  /// Draws an arrow from the controller to the replicas. Only faulty links get a route, because heartbeats
  /// from every node would bury the picture.
  private func connect(controller: ReplicaRowsLayout.PlacedParty, on board: inout Board) {
    let area = controller.area
    var cells = [Point(area.x + 1, area.y - 1)]
    if let table = layout.tables.last, table.density.margin > 0,
      let row = table.rows.last(where: { board.scene.canSend(from: controller.node, to: $0.node) }),
      (area.y..<area.maxY - 1).contains(table.footerY)
    {
      let corners = [
        Point(area.maxX, min(table.footerY + 1, area.maxY - 2)), Point(table.area.x + 1, table.footerY),
      ]
      let rows = table.area.inset(bottom: table.area.maxY - table.footerY)
      cells = arrow(Direction(controller.node, row.node), through: corners, into: rows, on: &board).reversed()
    }
    for node in (layout.tables.first?.rows.map(\.node) ?? []) + layout.right.map(\.node) {
      // The arrow stands for every link, so a partition's losses would make the healthy ones look broken.
      guard board.scene.isFaulty(between: node, and: controller.node),
        !board.scene.isPartitioned(node, from: controller.node)
      else { continue }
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
    let cells = arrow(Direction(leader, reader.node), through: corners, into: reader.area, on: &board)
    board.route(from: leader, to: reader.node, along: cells)
  }

  private func connectSink(on board: inout Board) {
    guard let sink = layout.right.first(where: { $0.node == layout.figure.sink?.card.node }) else { return }
    let x = sink.area.x + sink.area.width / 2
    for reader in layout.right where reader.node != sink.node {
      let isAbove = reader.area.y < sink.area.y
      let start = Point(x, isAbove ? reader.area.maxY : reader.area.y - 1)
      let end = Point(x, isAbove ? sink.area.y - 1 : sink.area.maxY)
      guard isAbove ? start.y <= end.y : start.y >= end.y else { continue }
      let cells = arrow(
        Direction(reader.node, sink.node), through: [start, end], into: sink.area, on: &board)
      if start == end, !board.isMarker(end) { board.put("╎", board.theme.style(.wire), at: end, as: .line) }
      // The arrowhead is all there is of a short link, so only a fault may cover it.
      if !board.scene.isFaulty(between: reader.node, and: sink.node) { board.reserve(end) }
      board.route(from: reader.node, to: sink.node, along: cells)
    }
  }

  /// Draws a faint wire, with a brighter head while its link works, and returns its cells. Messages keep off
  /// the head if the wire has room for them elsewhere.
  private func arrow(_ link: Direction, through corners: [Point], into target: Rect, on board: inout Board)
    -> [Point]
  {
    let cells = board.wire(through: corners)
    // Clients of the same replica share an arrowhead.
    guard let tip = cells.last, board.isFree(tip), board.scene.canSend(from: link.from, to: link.to) else {
      return cells
    }
    board.arrowhead(on: cells, into: target, style: board.theme.style(Role.muted))
    if cells.count > 2 { board.reserve(tip) }
    return cells
  }
}
