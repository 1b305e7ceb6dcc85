import Engine
import Figures
import TUI

/// Draws the wire that joins the replicas of a log, with an arrow to each one that follows a leader.
struct ReplicationBus {
  private typealias Row = ReplicaTableLayout.PlacedRow

  let layout: ReplicaTableLayout

  func draw(on board: inout Board) {
    for (index, upper) in layout.rows.enumerated() {
      for lower in layout.rows.dropFirst(index + 1) {
        var cells = board.wire(through: corners(from: upper, to: lower))
        // A blocked message stays at the wall, so that it can't be blamed on a healthy link along the way.
        if let wall = cells.first(where: { layout.dividers.contains($0.y) }) { cells = [wall] }
        board.route(from: upper.node, to: lower.node, along: cells, isDrawn: false)
        board.route(from: lower.node, to: upper.node, along: cells.reversed(), isDrawn: false)
      }
    }
    for (leader, follower) in links(in: board.scene) {
      board.arrow(through: corners(from: leader, to: follower), style: board.theme.style(Role.muted))
      board.reserve(port(of: follower))
    }
    // Where there's a stretch of wire between the rows, messages keep off the junctions.
    guard layout.density.isBoxed || layout.density.rowGap > 0 else { return }
    // The mark of a faulty link may need a junction, though.
    guard board.scene.links.isEmpty || !layout.dividers.isEmpty else { return }
    for row in layout.rows { board.reserve(Point(layout.linkX, row.y)) }
  }

  /// Routes the leaders' messages along this bus, even if another table has the same replicas.
  func connectLeaders(on board: inout Board) {
    for (leader, follower) in links(in: board.scene) {
      let cells = Wire.cells(through: corners(from: leader, to: follower))
      board.route(from: leader.node, to: follower.node, along: cells)
      board.route(from: follower.node, to: leader.node, along: cells.reversed(), isDrawn: false)
    }
  }

  /// Returns the pairs that are both running and on the same side of any partition.
  private func links(in scene: Scene) -> [(leader: Row, follower: Row)] {
    layout.rows.compactMap { follower in
      guard let leader = follower.row.leader.flatMap(layout.row), leader.node != follower.node,
        scene.sideIndex(of: leader.node) == scene.sideIndex(of: follower.node),
        !scene.isDown(leader.node), !scene.isDown(follower.node)
      else { return nil }
      return (leader, follower)
    }
  }

  private func port(of row: Row) -> Point { Point(layout.linkX + 1 - layout.busWidth, row.y) }

  private func corners(from source: Row, to target: Row) -> [Point] {
    [port(of: source), Point(layout.linkX, target.y), port(of: target)]
  }
}
