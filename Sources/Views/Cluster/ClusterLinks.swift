import Diagrams
import Engine
import TUI

/// Draws a cluster's links as arrows between the members' anchors.
struct ClusterLinks {
  let links: [Cluster.Link]

  func draw(on board: inout Board) {
    board.map.hasDirectedWires = true
    var drawn: [(link: Cluster.Link, cells: [Point])] = []
    for link in links {
      guard let line = board.map.line(Direction(link.from, link.to)),
        !line.cells.contains(where: board.map.wallCells.contains),
        !link.isOptional || line.cells.allSatisfy(board.isFree)
      else { continue }
      draw(link, along: line, on: &board)
      if !drawn.contains(where: { Set([$0.link.from, $0.link.to]) == [link.from, link.to] }) {
        board.route(from: link.from, to: link.to, along: line.cells)
      }
      drawn.append((link, line.cells))
    }
    drawPathsOfLosses(on: &board)
    for (link, cells) in drawn { drawArrowhead(along: cells, state: link.state, on: &board) }
    for (link, cells) in drawn {
      guard let label = link.label else { continue }
      // On a two-way link, each label goes near its own arrowhead.
      let isTwoWay = links.contains { $0.from == link.to && $0.to == link.from }
      if isTwoWay, writeAtHead(label, of: cells, on: &board) { continue }
      board.label(label, at: cells[cells.count * (isTwoWay ? 3 : 2) / 4])
    }
  }

  /// Draws a solid line between two members that are in the same row or column, and otherwise a dotted one.
  private func draw(_ link: Cluster.Link, along line: DottedLine, on board: inout Board) {
    let style = board.theme.style(link.state)
    let source = board.map.anchors[link.from]?.middle
    let target = board.map.anchors[link.to]?.middle
    let isVertical = source?.x == target?.x
    guard isVertical || source?.y == target?.y else {
      line.draw(line.cells.indices, style: style, on: &board)
      return
    }
    for cell in line.cells where board.isFree(cell) {
      board.canvas[cell] = Cell(isVertical ? "│" : "─", style)
    }
  }

  /// Connects the marks of lost messages to their senders, if there are few enough to follow.
  private func drawPathsOfLosses(on board: inout Board) {
    guard board.scene.losses.count <= 8 else { return }
    for loss in board.scene.losses {
      guard let line = board.map.line(Direction(loss.message.from, loss.message.to)),
        line.cells.allSatisfy({ !board.map.wallCells.contains($0) }) == (loss.reason != .partition)
      else { continue }
      let end = loss.reason == .receiverDown ? line.cells.count : board.map.stop(on: line.cells)
      let path = (0..<end).filter { board.canvas[line.cells[$0]].scalar == " " }
      for index in path { line.draw(index..<index + 1, style: board.theme.style(.wire), on: &board) }
    }
  }

  private func drawArrowhead(along cells: [Point], state: State, on board: inout Board) {
    guard let end = cells.last, board.isFree(end) else { return }
    // The arrowhead points into the card that it touches.
    let sides: [(Point, Glyph)] = [
      (Point(end.x, end.y + 1), .arrowDown), (Point(end.x, end.y - 1), .arrowUp),
      (Point(end.x + 1, end.y), .arrowRight), (Point(end.x - 1, end.y), .arrowLeft),
    ]
    let touching = sides.first { side in board.map.anchors.values.contains { $0.contains(side.0) } }
    let glyph = touching?.1 ?? (end.x > cells[0].x ? .arrowRight : .arrowLeft)
    board.canvas[end] = Cell(board.theme.glyph(glyph), board.theme.style(state == .muted ? .normal : state))
  }

  /// Writes a label along a horizontal link, above it going right and below it going left.
  private func writeAtHead(_ label: Caption, of cells: [Point], on board: inout Board) -> Bool {
    guard let end = cells.last, end.y == cells[0].y, let text = label.wording(fitting: cells.count - 4) else {
      return false
    }
    let isRightward = end.x > cells[0].x
    let point = isRightward ? Point(end.x - 1, end.y - 1) : Point(end.x + 1, end.y + 1)
    let arrowed = isRightward ? "\(text) →" : "← \(text)"
    let alignment: Board.Alignment = isRightward ? .right : .left
    guard board.isBlank(Board.area(width: arrowed.columns, at: point, alignment)) else { return false }
    board.write(arrowed, label.state, at: point, alignment)
    return true
  }
}
