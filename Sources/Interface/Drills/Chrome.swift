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

  /// Returns the offset that a key leads to, or nil if the key doesn't scroll.
  func offset(after key: Key) -> Int? {
    key.scrollDistance(pageHeight: area.height).map { max(0, offset + min($0, remainingCount)) }
  }

  func draw(on canvas: inout Canvas) { text.draw(on: &canvas, in: area, offset: offset) }
}

extension Canvas {
  /// Writes the status in the row below `body`, along with how much of the text is left to scroll down to.
  /// A long status, such as an export's path, grows upward over the body. The placeholder never does.
  ///
  /// - Returns: How many of the body's rows it covers.
  @discardableResult
  mutating func drawStatus(
    _ status: StatusText, or placeholder: StatusText = "", below body: Rect, text: ScrollingText? = nil,
    theme: Theme
  ) -> Int {
    let count = text?.remainingCount ?? 0
    let more = count > 0 ? "▼ \(count) more " : ""
    let (left, right) = Rect(x: 0, y: body.maxY, width: size.width, height: 1).split(right: more.columns)
    let bar = StatusBar(text: status.isEmpty ? placeholder : status, theme: theme)
    let extraRows = status.isEmpty ? 0 : min(bar.preferredRows(width: left.width) - 1, body.height / 4)
    let covered = Rect(x: 0, y: left.y - extraRows, width: size.width, height: extraRows)
    fill(covered)
    removeButtons(in: covered)
    bar.draw(on: &self, in: Rect(x: 0, y: covered.y, width: left.width, height: extraRows + 1))
    write([Span(more, theme.style(Role.accent))], at: right.origin, width: right.width)
    return extraRows
  }

  /// Writes at both ends of the first row of `rect`. The left is truncated if they don't both fit.
  mutating func drawTitle(_ left: [Span], right: [Span], in rect: Rect) {
    let x = max(rect.x, rect.maxX - right.reduce(0) { $0 + $1.text.columns })
    write(left, at: rect.origin, width: x - rect.x - 1)
    write(right, at: Point(x, rect.y), width: rect.maxX - x)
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
}
