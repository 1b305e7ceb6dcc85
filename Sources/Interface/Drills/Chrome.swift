import Engine
import Panels
import Stage
import TUI

/// Text that may be too long for its area.
struct ScrollingText {
  let text: TextRows
  let area: Rect
  /// How many rows are out of sight above the area.
  let offset: Int

  init(_ text: TextRows, in area: Rect, offset: Int) {
    self.text = text
    self.area = area
    self.offset = max(0, min(offset, text.rows.count - area.height))
  }

  /// How many rows are out of sight below the area.
  var remainingCount: Int { max(0, text.rows.count - offset - area.height) }

  /// Returns the offset that a key leads to, which is the current one if the key doesn't scroll.
  func offset(after key: Key) -> Int {
    let page = max(1, area.height - 2)
    let distance =
      switch key {
      case .up: -1
      case .down: 1
      case .pageUp: -page
      case .pageDown: page
      default: 0
      }
    return max(0, offset + min(distance, remainingCount))
  }

  func draw(on canvas: inout Canvas) { text.draw(on: &canvas, in: area, offset: offset) }
}

/// The last two rows of a drill's screen: its status, and its keys.
struct DrillFooter: Pane {
  let status: String
  /// How many rows of text there are to scroll down to.
  var remainingCount = 0
  let keys: [(key: String, label: String)]
  var pinnedCount = 0
  let theme: Theme

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let (statusRow, keyRow) = rect.split(bottom: 2).1.split(top: 1)
    let more = remainingCount > 0 ? "↓ \(counted(remainingCount, "more line")) " : ""
    let (left, right) = statusRow.split(right: more.columns)
    StatusBar(text: status, theme: theme).draw(on: &canvas, in: left)
    canvas.write([Span(more, theme.style(Role.accent))], at: right.origin, width: right.width)
    FooterBar(items: keys, pinnedCount: pinnedCount, theme: theme).draw(on: &canvas, in: keyRow)
  }
}

extension Canvas {
  /// Writes at both ends of the first row of `rect`. The left is truncated if they don't both fit.
  mutating func drawTitle(_ left: [Span], right: [Span], in rect: Rect) {
    let x = max(rect.x, rect.maxX - right.reduce(0) { $0 + $1.text.columns })
    write(left, at: rect.origin, width: x - rect.x - 1)
    write(right, at: Point(x, rect.y), width: rect.maxX - x)
  }

  /// Draws a title on a rule in the first row of `rect`, with a note at its right end.
  mutating func drawHeading(_ title: [Span], note: String = "", in rect: Rect, theme: Theme) {
    guard !rect.isEmpty else { return }
    let end = write(title, at: rect.origin, width: rect.width)
    let rule = String(repeating: "─", count: max(0, rect.maxX - end - 1 - note.columns))
    write(
      [Span(" " + rule, theme.style(Role.faint)), Span(note, theme.style(Role.muted))],
      at: Point(end, rect.y), width: rect.maxX - end)
  }
}

extension TextRows {
  /// Draws the rows that fit, with an arrow in the margin to the right of `rect` wherever there are more.
  func drawMarkingOverflow(on canvas: inout Canvas, in rect: Rect, offset: Int = 0, theme: Theme) {
    guard !rect.isEmpty else { return }
    draw(on: &canvas, in: rect, offset: offset)
    let style = theme.style(Role.accent)
    if offset > 0 { canvas.write("▲", at: Point(rect.maxX, rect.y), style: style) }
    if max(0, offset) + rect.height < rows.count {
      canvas.write("▼", at: Point(rect.maxX, rect.maxY - 1), style: style)
    }
  }

  /// Appends the list of keys on a help page.
  mutating func add(keys: [(key: String, purpose: String)], theme: Theme) {
    for (key, purpose) in keys {
      add(purpose, prefix: [Span(" \(key) ", theme.palette.keyCap), Span("".padded(to: 7 - key.columns))])
    }
  }
}
