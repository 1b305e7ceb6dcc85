import Engine
import Lessons
import TUI

extension PanelID { package static let lesson = PanelID("lesson") }

/// The current page of the lesson. The arrow keys scroll it, or choose an answer and a confidence level while
/// a question is open.
struct LessonPanel: Panel {
  static let info = PanelInfo(
    id: .lesson, title: "The lesson", traits: [.supportsViewpoint, .primary, .searchable, .automatic])

  /// The number of rows scrolled off the top.
  private(set) var offset = 0
  /// The row of the last search match.
  private var matchRow: Int?

  static func availability(in context: ViewContext) -> Availability { context.lesson == nil ? [] : .all }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    guard var pane = LessonPane(in: context, theme: frame.theme) else { return }
    pane.offset = offset
    pane.isFocused = isFocused(in: context)
    pane.draw(on: &canvas, in: rect)
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let direction): return move(direction, in: context)
    case .find(let step, let isNewSearch): return find(step, isNewSearch: isNewSearch, in: context)
    case .scroll(let step): scroll(by: step, in: context)
    case .advance:
      guard context.lesson?.taskState == .done, offset < maxOffset(in: context) else { return nil }
      scroll(by: context.pageHeight, in: context)
    case .hintRevealed where isFocused(in: context):
      offset = context.rect.flatMap { LessonPane(in: context)?.offset(showingHintsIn: $0) } ?? 0
    // A hint that prefills the command prompt takes focus away from this panel. Scroll back to the top in
    // that case, so that the goal is visible.
    case .hintRevealed, .pageChanged:
      offset = 0
      matchRow = nil
    default: return nil
    }
    return []
  }

  private func maxOffset(in context: ViewContext) -> Int {
    context.rect.flatMap { LessonPane(in: context)?.maxOffset(in: $0) } ?? 0
  }

  private mutating func scroll(by rows: Int, in context: ViewContext) {
    offset = (offset + rows).clamped(toLast: maxOffset(in: context))
  }

  private mutating func move(_ move: Move, in context: ViewContext) -> [Intent] {
    if let lesson = context.lesson, lesson.isQuestionOpen {
      if move.isVertical, case .question(let question, _) = lesson.page.task,
        let index = question.options.indices.cycle(from: lesson.selectedOption.map { $0 - 1 }, by: move.step)
      {
        return [.pick(option: index + 1)]
      }
      if lesson.selectedOption != nil {
        return [.rate(confidence: LessonView.Quiz.adjustedConfidence(lesson.confidence, movedBy: move.step))]
      }
    }
    let previous = offset
    scroll(by: move.step, in: context)
    return offset == previous ? [.showMessage(move.step > 0 ? "End of the page." : "Top of the page.")] : []
  }

  private mutating func find(_ step: Int, isNewSearch: Bool, in context: ViewContext) -> [Intent] {
    guard let pane = LessonPane(in: context), let rect = context.rect else { return [] }
    let rows = pane.text(in: rect)
    let needle = context.searchText.lowercased()
    let quoted = quotedForMessage(context.searchText)
    let matches = rows.indices.filter { rows[$0].lowercased().contains(needle) }
    let top = step > 0 ? offset - 1 : offset
    let start = isNewSearch ? offset - 1 : (matchRow ?? top)
    let next = step > 0 ? matches.first { $0 > start } : matches.last { $0 < start }
    guard let row = next ?? (step > 0 ? matches.first : matches.last) else {
      return [.showMessage("This page doesn't contain \(quoted).")]
    }
    matchRow = row
    offset = (row - 1).clamped(toLast: pane.maxOffset(in: rect))
    let number = (matches.firstIndex(of: row) ?? 0) + 1
    return [.showMessage("\(number) of \(matches.count) lines with \(quoted); n finds the next.")]
  }
}

extension LessonPane {
  /// Creates the pane for the current page, or returns nil outside a lesson.
  init?(in context: ViewContext, theme: Theme = Theme()) {
    guard let lesson = context.lesson else { return nil }
    self.init(LessonView(lesson, session: context.session, next: context.nextLessonTitle), theme: theme)
  }
}
