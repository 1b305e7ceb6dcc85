import Panels
import Stage
import TUI

/// Draws the review screen: a title, the page with any picture, and a status line.
struct ReviewPane: Pane {
  var review: Review
  var theme: Theme

  init(_ review: Review, theme: Theme) {
    self.review = review
    self.theme = theme
  }

  var page: LessonPane {
    var pane = LessonPane(review.view, sheet: review.sheet, theme: theme)
    pane.showsKeys = false
    return pane
  }

  /// Returns the area that the page is drawn in. Next to a picture, it's where the lesson has its text.
  static func pageRect(of review: Review, in rect: Rect) -> Rect {
    let regions = regions(in: rect)
    let layout = pictureLayout(of: review, in: rect)
    guard let text = layout?.block?.column ?? layout?[.lesson] else { return regions.page }
    return review.hasNews ? text.split(top: regions.page.maxY - text.y).0 : text
  }

  /// Returns how the question's lesson lays out its scene, or nil if there's no scene or no room for it.
  private static func pictureLayout(of review: Review, in rect: Rect) -> ScreenLayout? {
    guard let picture = review.picture, Rect(picture.size) == rect else { return nil }
    let layout = picture.layout
    return layout[.lesson] == nil ? nil : layout
  }

  private static func regions(in rect: Rect) -> (title: Rect, page: Rect, status: Rect) {
    let (title, below) = rect.split(top: 1)
    let upper = below.inset(bottom: 1)
    let (middle, status) = upper.split(bottom: upper.height > 4 ? 1 : 0)
    return (title, middle.split(top: middle.height > 12 ? 1 : 0).1, status)
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      let regions = Self.regions(in: rect)
      drawPicture(on: &canvas, in: rect)
      let title = [
        Span(review.title, Style(attributes: .bold)), Span("   " + review.position, theme.style(.muted)),
      ]
      canvas.write(title, at: Point(rect.x + 1, rect.y), width: regions.title.width - 2)
      let area = Self.pageRect(of: review, in: rect)
      page.draw(on: &canvas, in: area)
      // Below a picture, the page needs the status line's row, and the footer has the same instructions.
      if area.maxY <= regions.status.y {
        StatusBar(text: review.statusText, theme: theme).draw(on: &canvas, in: regions.status)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private func drawPicture(on canvas: inout Canvas, in rect: Rect) {
    guard let picture = review.picture, let layout = Self.pictureLayout(of: review, in: rect) else { return }
    let screen = PlayView(picture, theme: theme)
    for (panel, area) in layout.visiblePanels where ![.lesson, .timeline].contains(panel) {
      if !PanelID.bars.contains(panel) { screen.draw(panel, on: &canvas, in: area) }
    }
  }
}
