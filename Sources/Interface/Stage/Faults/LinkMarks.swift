import Engine
import Figures
import Lessons
import TUI

/// Draws what has happened to a figure's links: faults, lost messages, the selection and the last hop.
enum LinkMarks {
  /// - Parameter region: The visible part of the stage, below the headlines.
  static func draw(on board: inout Board, in region: Rect, captions: MessageCaptions) {
    if board.options.isPaused, board.scene.inFlightMessages.isEmpty { drawLastHop(on: &board) }
    if case .link(let direction) = board.options.selection {
      board.draw(lit: true) { drawSelection(direction, on: &$0) }
    }
    if case .link? = board.options.spotlight.callout?.target, let link = board.options.spotlight.link {
      let style = board.theme.style(Role.text)
      highlight(link, style: style, headStyle: style, on: &board)
    }
    LinkFaults.draw(on: &board)
    WallMarks.prepare(&board, captions: captions)
    LossMarks.draw(on: &board, in: region, captions: captions)
    if captions.areAllRoutine, !board.options.isPreview, !board.options.spotlight.isOn {
      StreamLabel.draw(on: &board, captions: captions)
    }
  }

  private static func drawSelection(_ link: Direction, on board: inout Board) {
    highlight(
      link, style: board.theme.style(.focusedFrame), headStyle: board.theme.style(.selection), on: &board)
    // A faulty link gets its name along with its fault.
    guard board.scene.links[link] == nil, let route = board.map.route(link)?.filter(board.isFree),
      !route.isEmpty
    else { return }
    board.label(Caption(link.name(in: board.scene.roster)), near: route[route.count / 2])
  }

  /// Keeps the message that arrived last visible, so that a paused picture still shows what just happened.
  private static func drawLastHop(on board: inout Board) {
    guard let message = board.scene.lastDelivery, !board.map.hasDirectedWires else { return }
    // After a fault, the arrow would say that messages still get through.
    guard ![message.from, message.to].contains(where: board.scene.isDown),
      board.scene.links[Direction(of: message)]?.isSevered != true
    else { return }
    let style = board.theme.style(Role.muted)
    highlight(Direction(of: message), style: style, headStyle: style, on: &board)
  }

  /// Colors the whole length of a link, and gives it an arrowhead.
  private static func highlight(_ link: Direction, style: Style, headStyle: Style, on board: inout Board) {
    let route = board.map.route(link) ?? []
    if let line = board.map.line(link) {
      line.draw(style: style, on: &board)
    } else {
      board.highlight(route, style: style)
    }
    board.arrowhead(on: route, into: board.map.anchors[link.to], style: headStyle)
  }
}
