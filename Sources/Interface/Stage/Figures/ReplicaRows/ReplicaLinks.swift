import Engine
import Figures
import TUI

/// Draws the links between the replicas of one table, and routes their messages.
///
/// Where the rows leave room, arrows join each replica to the next, and a bypass joins the others. Otherwise
/// there are no wires, and a message appears at the end of the row that it concerns.
struct ReplicaLinks {
  private typealias Row = ReplicaTableLayout.PlacedRow

  let layout: ReplicaTableLayout

  private var leader: NodeID? { if case .leader(let leader) = layout.table.links { leader } else { nil } }

  /// Gives every pair of replicas a route.
  func connectPairs(on board: inout Board) {
    guard layout.table.links != .hidden else { return }
    guard layout.busWidth == 0 else { return ReplicationBus(layout: layout).draw(on: &board) }
    for (upperIndex, upper) in layout.rows.enumerated() {
      for (lowerIndex, lower) in layout.rows.enumerated().dropFirst(upperIndex + 1) {
        guard layout.hasArrows else {
          board.route(
            from: upper.node, to: lower.node, along: unwiredRoute(from: upper, to: lower), isDrawn: false)
          board.route(
            from: lower.node, to: upper.node, along: unwiredRoute(from: lower, to: upper), isDrawn: false)
          continue
        }
        guard lowerIndex == upperIndex + 1 else {
          drawBypass(from: upper, to: lower, on: &board)
          continue
        }
        let ends = [Point(layout.linkX, upper.area.maxY), Point(layout.linkX, lower.area.y - 1)]
        drawArrow(through: ends, from: upper.node, to: lower.node, on: &board)
        let hasFault = board.scene.isFaulty(between: upper.node, and: lower.node)
        guard hasFault || !isStopped(upper.node, lower.node, in: board.scene) else { continue }
        board.route(from: upper.node, to: lower.node, along: Wire.cells(through: ends))
      }
    }
  }

  /// Routes the leader's messages to this table, even if another one has the same replicas.
  func connectLeader(on board: inout Board) {
    guard layout.busWidth == 0 else { return ReplicationBus(layout: layout).connectLeaders(on: &board) }
    guard !layout.hasArrows, let source = leader.flatMap(layout.row) else { return }
    for row in layout.rows where row.node != source.node {
      board.route(from: source.node, to: row.node, along: unwiredRoute(from: source, to: row), isDrawn: false)
    }
  }

  /// Says what the arrows are, next to the first one that has no fault to show.
  func drawLabel(on board: inout Board) {
    guard layout.hasArrows else { return }
    for (upper, lower) in zip(layout.rows, layout.rows.dropFirst()) {
      let y = (upper.area.maxY + lower.area.y - 1) / 2
      guard !layout.dividers.contains(where: (upper.area.maxY..<lower.area.y).contains),
        !board.scene.isFaulty(between: upper.node, and: lower.node)
      else { continue }
      let point = Point(layout.linkX + 2, y)
      let label =
        isStopped(upper.node, lower.node, in: board.scene)
        ? Caption("replication stopped", or: "stopped", state: .bad) : Caption("replication", state: .muted)
      let bypassX = layout.bypassWidth > 0 ? layout.area.x + layout.labelWidth + 1 : layout.area.maxX
      if board.label(label, at: [Spot(point, width: bypassX - point.x)]) != nil { return }
      // The clients' arrows may be in the way on the other side.
      board.label(label, at: [Spot(layout.linkX - 2, y, .right)], over: .background)
      return
    }
  }

  /// Returns whether a crash has stopped a log from being copied between two replicas.
  private func isStopped(_ first: NodeID, _ second: NodeID, in scene: Scene) -> Bool {
    layout.table.isLog && (scene.isDown(first) || scene.isDown(second))
  }

  private func drawArrow(through ends: [Point], from upper: NodeID, to lower: NodeID, on board: inout Board) {
    let style = board.theme.style(Role.muted)
    board.wire(through: ends, style: style)
    guard !isStopped(upper, lower, in: board.scene) else {
      board.wall(through: [Point(ends[0].x, (ends[0].y + ends[1].y) / 2)])
      return
    }
    if leader == nil, ends[0] == ends[1] { return board.put("↕", style, at: ends[0], as: .line) }
    if leader != upper { board.arrowhead(at: ends[0], pointing: .up, style: style) }
    if leader != lower { board.arrowhead(at: ends[1], pointing: .down, style: style) }
  }

  /// Joins two replicas with a wire that goes around the ones between them.
  private func drawBypass(from upper: Row, to lower: Row, on board: inout Board) {
    let x = layout.area.x + layout.labelWidth
    let corners = [Point(x, upper.y), Point(x + 1, lower.y), Point(x, lower.y)]
    let style = board.theme.style(Role.muted)
    let cells = board.arrow(through: corners, style: style)
    board.arrowhead(on: cells.reversed(), style: style)
    // With more than three replicas, several links share the wire.
    board.route(from: upper.node, to: lower.node, along: cells, isDrawn: layout.rows.count == 3)
  }

  /// Returns the one cell in which messages appear on a link that has no wire: at the end of the follower's
  /// row, or at the wall if there's one between the two rows.
  private func unwiredRoute(from source: Row, to target: Row) -> [Point] {
    let row = target.node == leader ? source : target
    if let y = layout.dividers.first(where: { ($0 > source.y) != ($0 > target.y) }) {
      return [Point(layout.linkX, y)]
    }
    return [Point(min(layout.endX(of: row), layout.area.maxX - 1), row.y)]
  }
}
