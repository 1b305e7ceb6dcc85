import Figures
import TUI

/// Draws one log entry or value. A settled cell is solid, and an unsettled one is only outlined.
struct CellTile {
  let cell: ReplicaTable.Cell
  let text: String

  /// Whether there's a free column on each side of the text.
  let isPadded: Bool

  /// Whether the replica is down.
  let isFaded: Bool

  /// Whether to leave it unfilled, so that it doesn't merge with the cell above it.
  var isHollow = false

  func draw(on board: inout Board, in rect: Rect) {
    let theme = board.theme
    if cell.caption.chip != nil, !text.isEmpty { return drawChip(on: &board, in: rect) }
    let state = isFaded && cell.caption.state != .bad ? .muted : cell.caption.state
    let outline = theme.style(state)
    // Healthy cells are most of the picture, so bright ones would drown out a fault.
    let fill =
      switch state {
      case .good, .identity: theme.palette.quietFill(outline)
      default: theme.fill(state)
      }
    let hasVisibleFill = fill.attributes.contains(.reverse) || fill.background >= 0
    // A lost entry has to stand out even where there's no room to outline it.
    let isFilled = hasVisibleFill && !isHollow && (cell.isSettled || state == .bad && !isPadded)
    guard rect.height > 1 else {
      board.write([line(width: rect.width, fill: isFilled ? fill : nil, outline)], at: rect.origin)
      return
    }
    // A solid tile's edges are half blocks, which ASCII doesn't have.
    let isSolid = isFilled && theme.glyphs != .ascii
    if isSolid {
      let edge = fill.attributes.contains(.reverse) ? outline : Style(foreground: fill.background)
      drawEdges(top: "▄", bottom: "▀", edge, on: &board, in: rect)
    } else if isPadded {
      board.box(rect, outline, kind: cell.isSettled ? .rounded : .dashed)
    } else {
      let rule = cell.isSettled ? "─" : "╌"
      drawEdges(top: rule, bottom: rule, outline, on: &board, in: rect)
    }
    let inset = isPadded && !isSolid ? 1 : 0
    let width = rect.width - 2 * inset
    let note = cell.note.columns <= width ? cell.note : ""
    for (row, content) in [text, note].prefix(rect.height - 2).enumerated() {
      let style = isSolid ? fill : outline
      board.write(
        [Span(Self.centered(content, in: width), row == 0 ? style.adding(.bold) : style)],
        at: Point(rect.x + inset, rect.y + 1 + row))
    }
    board.reserve(rect)
  }

  /// Draws a value as the same chip that it is everywhere else, instead of a tile.
  private func drawChip(on board: inout Board, in rect: Rect) {
    let spans = board.theme.spans(of: text, from: isFaded ? cell.caption.showing(nil) : cell.caption)
    let y = rect.y + (rect.height - 1) / 2
    board.write(spans, at: Point(rect.x + (rect.width - text.columns) / 2, y))
    if rect.height > 3, cell.note.columns <= rect.width {
      board.write(cell.note, .muted, at: Point(rect.x + (rect.width - cell.note.columns) / 2, y + 1))
    }
    board.reserve(rect)
  }

  private func line(width: Int, fill: Style?, _ outline: Style) -> Span {
    if text.isEmpty { return Span(String(repeating: cell.isSettled ? "▇" : "▒", count: width), outline) }
    if let fill { return Span(Self.centered(text, in: width), fill) }
    // The filled cell in its column already shows where a hollow one begins and ends.
    guard isPadded, !(isHollow && cell.isSettled) else {
      return Span(Self.centered(text, in: width), outline)
    }
    let inside = Self.centered(text, in: width - 2)
    return Span(cell.isSettled ? "[\(inside)]" : "(\(inside))", outline)
  }

  private func drawEdges(top: String, bottom: String, _ style: Style, on board: inout Board, in rect: Rect) {
    board.write([Span(String(repeating: top, count: rect.width), style)], at: rect.origin)
    board.write([Span(String(repeating: bottom, count: rect.width), style)], at: Point(rect.x, rect.maxY - 1))
  }

  private static func centered(_ text: String, in width: Int) -> String {
    let spare = max(0, width - text.columns)
    return String(repeating: " ", count: spare / 2) + text + String(repeating: " ", count: spare - spare / 2)
  }
}
