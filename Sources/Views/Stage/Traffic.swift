import Diagrams
import Engine
import TUI

/// Draws what moves or changes along a figure's routes: messages, losses and link faults.
struct Traffic {
  /// The most messages in flight that still get labels while the run is paused.
  private static let maxLabels = 6

  let messages: [MessageView]

  func draw(on board: inout Board) {
    drawFaults(on: &board)
    for loss in board.scene.losses { draw(loss, on: &board) }
    let dots = messages.compactMap { message in draw(message, on: &board).map { (message, $0) } }
    let labelsAll = board.options.isPaused && dots.count <= Self.maxLabels
    for (message, cell) in dots where labelsAll || board.options.selection == .message(message.name) {
      let wordings = message.labels.candidates(preferringValue: false)
      let caption = Caption(wordings[0], or: message.name.kind, state: state(of: message))
      board.annotate(caption, near: Rect(x: cell.x, y: cell.y, width: 1, height: 1))
    }
  }

  /// Marks the links that are selected, cut or clogged, and the partitioned ones that no wall crosses.
  private func drawFaults(on board: inout Board) {
    let theme = board.theme
    if case .link(let direction) = board.options.selection {
      for cell in board.map.route(direction) ?? [] where board.isFree(cell) {
        let scalar = board.canvas[cell].scalar
        board.canvas[cell] = Cell(scalar == " " ? "·" : scalar, theme.style(.focusedFrame))
      }
    }
    for direction in board.map.drawnLinks {
      guard let link = board.scene.links[direction] ?? board.scene.links[direction.reversed],
        let route = board.map.route(direction), !route.contains(where: board.map.wallCells.contains)
      else { continue }
      let isBlocked = link.isCut || link.isPartitioned
      let glyph: Glyph = isBlocked ? .partition : link.cloggedUntil != nil ? .clog : .partialCut
      put(
        theme.glyph(glyph), theme.style(isBlocked ? Role.bad : .waiting), at: route[route.count / 2], &board)
    }
  }

  private func draw(_ loss: Loss, on board: inout Board) {
    guard let route = board.map.route(Direction(loss.message.from, loss.message.to)) else { return }
    let isDown = board.scene.node(loss.message.to)?.condition == .down
    let cell = route[isDown ? route.count - 1 : board.map.stop(on: route)]
    guard board.canvas[cell].scalar != board.theme.glyph(.partition) else { return }
    put(board.theme.glyph(.lost), board.theme.style(Role.bad), at: cell, &board)
  }

  /// Draws a message as a dot with a short trail, and returns the dot's cell.
  private func draw(_ message: MessageView, on board: inout Board) -> Point? {
    guard let route = board.map.route(Direction(message.name.from, message.name.to)) else { return nil }
    let theme = board.theme
    let index = board.map.index(of: message, on: route, motion: theme.motion)
    let isSelected = board.options.selection == .message(message.name)
    let style = isSelected ? theme.style(.selection) : theme.style(state(of: message))
    if theme.motion.hasTail, message.due != nil {
      for (distance, scalar) in [(2, "·" as Unicode.Scalar), (1, "•")] where index >= distance {
        let cell = route[index - distance]
        if board.canvas[cell].scalar != theme.glyph(.message) {
          put(scalar, theme.style(Role.muted), at: cell, &board)
        }
      }
    }
    put(theme.glyph(message.due == nil ? .held : .message), style, at: route[index], &board)
    return route[index]
  }

  private func state(of message: MessageView) -> State {
    message.willBeBlocked || message.isCorrupt ? .bad : message.due == nil ? .waiting : .normal
  }

  private func put(_ scalar: Unicode.Scalar, _ style: Style, at cell: Point, _ board: inout Board) {
    if board.isFree(cell) { board.canvas[cell] = Cell(scalar, style) }
  }
}
