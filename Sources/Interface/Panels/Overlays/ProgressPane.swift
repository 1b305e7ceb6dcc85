import Engine
import Stage
import TUI

/// The progress dialog for a screen that has nothing else to show yet. Any other gets a `ProgressNotice`.
package struct ProgressPane: Pane {
  package var title: String
  /// The completed fraction, from 0 to 1; nil if it's unknown.
  package var fraction: Double?
  package var detail: String
  private let canStop: Bool
  package var theme: Theme

  package init(_ title: String, fraction: Double?, detail: String, canStop: Bool = true, theme: Theme) {
    self.title = title
    self.fraction = fraction.map { min(1, max(0, $0)) }
    self.detail = detail
    self.canStop = canStop
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let box = rect.centered(Size(60, 6))
      let frame = theme.dialogFrame(
        title, right: fraction.map { Percentage(fraction: $0).description } ?? "",
        note: canStop ? "Esc stops" : "")
      let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      canvas.addButtons(forNote: frame.note, in: box)
      let content = Rect(x: inside.x + 2, y: inside.y, width: inside.width - 4, height: inside.height)
      canvas.withClip(to: content) { canvas in
        let y = content.y + (content.height >= 4 ? 1 : 0)
        if let fraction {
          canvas.write(
            progressBar(fraction, width: content.width), at: Point(content.x, y), style: theme.style(.good))
        }
        canvas.write([Span(detail)], at: Point(content.x, y + 1), width: content.width)
      }
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }
}
