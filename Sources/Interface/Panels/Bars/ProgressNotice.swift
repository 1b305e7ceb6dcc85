import Engine
import Stage
import TUI

/// Reports slow work at the right end of a screen's header, so that the picture stays in view.
/// ```
///  Leader election                      Going to 1:00:00.000… 40%   about 3 s left   Esc stops
/// ```
package struct ProgressNotice: Pane {
  private static let gap = "   "

  /// Most important first. They're dropped from the end when space is tight.
  private let phrases: [String]
  private let theme: Theme

  /// - Parameter fraction: The completed fraction, from 0 to 1; nil if it's unknown.
  package init(_ title: String, fraction: Double?, details: [String] = [], theme: Theme) {
    let share = fraction.map { " " + Percentage(fraction: min(1, max(0, $0))).description } ?? ""
    phrases = ["\(title)…\(share)"] + details
    self.theme = theme
  }

  /// Draws over the top row of `rect`.
  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let row = rect.split(top: 1).0
    let stop = Span("Esc stops", theme.style(.muted), key: .escape)
    let room = row.width - stop.text.columns - Self.gap.columns - 2
    guard room > 0, !row.isEmpty else { return }

    let wordings = phrases.indices.map { phrases[...$0].joined(separator: Self.gap) }
    let text = wordings.last { $0.columns <= room } ?? phrases[0].truncated(to: room)
    let spans = [Span(text + Self.gap, theme.style(.waiting)), stop]
    let start = Point(row.maxX - 1 - spans.columns, row.y)

    // The header's items are two or more spaces apart, and half of one would be misleading.
    let edge = (row.x...start.x).last { x in (x - 2..<x).allSatisfy { canvas[Point($0, row.y)].scalar == " " }
    }
    let covered = row.inset(left: max(0, (edge ?? row.x) - 1 - row.x))
    canvas.fill(covered)
    canvas.removeButtons(in: covered)
    canvas.write(spans, at: start, width: spans.columns)
    theme.applyASCIIFallback(&canvas, in: row)
  }
}
