import Engine
import Stage
import TUI

extension Canvas {
  /// Draws a title on a rule in the first row of `rect`, with a note at its right end.
  package mutating func drawHeading(_ title: [Span], note: String = "", in rect: Rect, theme: Theme) {
    guard !rect.isEmpty else { return }
    let end = write(title, at: rect.origin, width: rect.width)
    let rule = String(repeating: "─", count: max(0, rect.maxX - end - 1 - note.columns))
    write(
      [Span(" " + rule, theme.style(Role.faint)), Span(note, theme.style(Role.muted))],
      at: Point(end, rect.y), width: rect.maxX - end)
  }

  /// Draws the answer to a key that did nothing, in the blank row above a dialog's bottom edge.
  package mutating func drawAdvice(_ text: String, inDialog box: Rect, theme: Theme) {
    guard !text.isEmpty else { return }
    let row = box.inset(left: 3, bottom: 1, right: 1).split(bottom: 1).1
    fill(row)
    write([Span(text, theme.style(Role.accent))], at: row.origin, width: row.width)
  }
}
