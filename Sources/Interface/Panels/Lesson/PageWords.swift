import Engine
import Stage
import TUI

/// The words of the lesson's page, for looking up its terms.
extension Workspace {
  /// Returns everything that the page says so far, without markup, and with each paragraph on one line.
  package func pageLines(in context: ViewContext) -> [String] {
    guard let view = lessonPane(in: context)?.view else { return [] }
    let text = PageText(view, theme: Theme(), width: 10_000, density: .packed)
    return text.joined(text.proseBlocks + text.taskBlocks).filter { !view.isLessonFinished || $0.key == nil }
      .map { $0.spans.map(\.text).joined() }
  }

  /// Returns the page's visible text as one line, and the place in it of the character at a point.
  package func pageText(at point: Point, in context: ViewContext) -> (text: String, index: String.Index)? {
    guard let rect = layout(in: context)[.lesson], let pane = lessonPane(in: context) else { return nil }
    let area = pane.textArea(in: rect)
    // Without the margins, a term that wraps is in one piece again.
    let rows = pane.visibleRows(in: rect).map { row -> (margin: Int, words: String) in
      let line = row.spans.map(\.text).joined()
      let words = line.drop { $0 == " " || $0 == "▌" }
      return (line.count - words.count, String(words))
    }
    guard area.contains(point), let row = rows[ifPresent: point.y - area.y] else { return nil }
    let column = point.x - area.x - row.margin
    guard (0..<row.words.columns).contains(column) else { return nil }
    let earlierCount = rows.prefix(point.y - area.y).reduce(0) { $0 + $1.words.count + 1 }
    let offset = row.words.indices.count { String(row.words[...$0]).columns <= column }
    let text = rows.map(\.words).joined(separator: " ")
    return text.indices.dropFirst(earlierCount + offset).first.map { (text, $0) }
  }

  func lessonPane(in context: ViewContext) -> LessonPane? {
    PanelID.lesson.index.flatMap { panels[$0].lessonPane(in: context) }
  }
}
