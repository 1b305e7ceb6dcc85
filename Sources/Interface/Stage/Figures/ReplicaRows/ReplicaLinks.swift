import Engine
import Figures
import TUI

/// Draws the links between the replicas of one table, and routes their messages.
///
/// Where there's room, an arrow joins two replicas, and a bus joins more. Otherwise there are no wires, and a
/// message appears at the end of the row that it concerns.
struct ReplicaLinks {
  private typealias Row = ReplicaTableLayout.PlacedRow

  let layout: ReplicaTableLayout

  private var leader: NodeID? { if case .leader(let leader) = layout.table.links { leader } else { nil } }

  /// Gives every pair of replicas a route.
  func connectPairs(on board: inout Board) {
    guard layout.table.links != .hidden else { return }
    guard layout.busWidth == 0 else {
      return ReplicationBus(layout: layout, scene: board.scene).draw(on: &board)
    }
    if layout.hasArrows, layout.rows.count == 2 {
      return drawArrow(from: layout.rows[0], to: layout.rows[1], on: &board)
    }
    for source in layout.rows {
      for target in layout.rows where target.node != source.node {
        let cell = layout.end(of: target.node == leader ? source : target)
        board.route(from: source.node, to: target.node, along: [cell], isDrawn: false)
      }
    }
  }

  /// Routes the leader's messages to this table, even if another one has the same replicas.
  func connectLeader(on board: inout Board) {
    guard layout.busWidth == 0 else {
      return ReplicationBus(layout: layout, scene: board.scene).connectLeaders(on: &board)
    }
    guard !layout.hasArrows, let source = leader.flatMap(layout.row) else { return }
    for row in layout.rows where row.node != source.node {
      board.route(from: source.node, to: row.node, along: [layout.end(of: row)], isDrawn: false)
    }
  }

  /// Says what the arrow is, unless it has a fault to show.
  func drawLabel(on board: inout Board) {
    guard layout.table.namesLinks, layout.hasArrows, layout.rows.count == 2 else { return }
    let (upper, lower) = (layout.rows[0], layout.rows[1])
    guard !board.scene.isFaulty(between: upper.node, and: lower.node) else { return }
    let point = Point(layout.linkX + 2, (upper.area.maxY + lower.area.y - 1) / 2)
    let label =
      isStopped(upper.node, lower.node, in: board.scene)
      ? Caption("replication stopped", or: "stopped", state: .bad) : Caption("replication", state: .muted)
    if board.label(label, at: [Spot(point, width: layout.area.maxX - point.x)]) != nil { return }
    // The clients' arrows may be in the way on the other side.
    board.label(label, at: [Spot(layout.linkX - 2, point.y, .right)], over: .background)
  }

  /// Returns whether a crash has stopped a log from being copied between two replicas.
  private func isStopped(_ first: NodeID, _ second: NodeID, in scene: Scene) -> Bool {
    layout.table.isLog && (scene.isDown(first) || scene.isDown(second))
  }

  private func drawArrow(from upper: Row, to lower: Row, on board: inout Board) {
    let scene = board.scene
    let ends = [Point(layout.linkX, upper.area.maxY), Point(layout.linkX, lower.area.y - 1)]
    let isStopped = isStopped(upper.node, lower.node, in: scene)
    let style = board.theme.style(isStopped ? Role.bad : Role.muted)
    let cells = board.wire(through: ends, style: style, isDashed: isStopped)
    board.route(from: upper.node, to: lower.node, along: cells)
    let goesUp = leader != upper.node && scene.canSend(from: lower.node, to: upper.node)
    let goesDown = leader != lower.node && scene.canSend(from: upper.node, to: lower.node)
    if cells.count == 1, goesUp == goesDown {
      return board.put(goesUp ? "↕" : "╎", style, at: ends[0], as: .line)
    }
    if goesUp { board.arrowhead(at: ends[0], pointing: .up, style: style) }
    if goesDown { board.arrowhead(at: ends[1], pointing: .down, style: style) }
  }
}
