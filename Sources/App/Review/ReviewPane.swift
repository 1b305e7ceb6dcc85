import Views
import TUI

/// Draws the review screen: a title, the question, a status line and the keys.
package struct ReviewPane: Pane {
  package var review: Review
  package var theme: Theme

  package init(_ review: Review, theme: Theme) {
    self.review = review
    self.theme = theme
  }

  /// Returns the area that the question is drawn in.
  static func pageRect(in size: Size) -> Rect { regions(in: Rect(size)).page }

  private static func regions(in rect: Rect) -> (title: Rect, page: Rect, status: Rect, footer: Rect) {
    let (title, below) = rect.split(top: 1)
    let (upper, footer) = below.split(bottom: 1)
    let (middle, status) = upper.split(bottom: upper.height > 4 ? 1 : 0)
    return (title, middle.split(top: middle.height > 12 ? 1 : 0).1, status, footer)
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      let regions = Self.regions(in: rect)
      let view = review.view
      let title = [
        Span(view.lesson, Style(attributes: .bold)),
        Span("   Question \(view.step) of \(view.stepCount)", theme.style(.muted)),
      ]
      canvas.write(title, at: Point(rect.x + 1, rect.y), width: regions.title.width - 2)
      var pane = LessonPane(view, sheet: review.sheet, theme: theme)
      pane.showsKeys = false
      pane.draw(on: &canvas, in: regions.page)
      StatusBar(text: review.status, theme: theme).draw(on: &canvas, in: regions.status)
      FooterBar(items: review.footerKeyHints, pinnedCount: 1, theme: theme).draw(
        on: &canvas, in: regions.footer)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }
}
