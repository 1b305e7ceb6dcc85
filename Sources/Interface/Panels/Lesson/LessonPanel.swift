import Engine
import Lessons
import Stage
import TUI

extension PanelID { package static let lesson = PanelID("lesson") }

/// The current page of the lesson. The arrow keys turn its sheets, or choose an answer to an open question.
struct LessonPanel: Panel {
  static let info = PanelInfo(
    id: .lesson, title: "The lesson", traits: [.showsInNodeView, .searchable, .automatic])

  /// The parts of a page's state that change what its first sheet shows.
  private struct Phase: Equatable {
    var isDone = false
    var pauseMessage: String?
    /// On a page with a goal, these change whenever the learner acts.
    var generation = 0
    var isPlaying = false
    var isLost = false
    var status: String?
  }

  /// The index of the visible sheet, on a page that doesn't fit on one.
  private(set) var sheet = 0
  private var phase = Phase()
  private var isHintNew = false
  /// The position of the last search match among the page's matches.
  private var matchIndex: Int?

  static func availability(in context: ViewContext) -> Availability { context.lesson == nil ? [] : .all }

  mutating func refresh(in context: ViewContext) {
    guard let lesson = context.lesson else { return }
    var current = Phase(isDone: lesson.taskState == .done, pauseMessage: context.run.pauseMessage(of: lesson))
    if lesson.goal != nil {
      current.generation = context.generation
      current.isPlaying = context.isPlaying
      current.isLost = context.run.hasSetback(in: lesson)
      // Working on an exercise leaves the run as it is.
      if lesson.puzzle == nil { current.status = context.status?.fullText.onScreen }
    }
    guard current != phase, let view = pane(in: context)?.view else { return }
    // A hint that has taken the clue's place gives it back once the learner acts.
    sheet = view.startsWithHint ? 1 : 0
    phase = current
    isHintNew = false
  }

  func pane(in context: ViewContext, theme: Theme = Theme()) -> LessonPane? {
    guard var view = context.page else { return nil }
    view.nextLessonTitle = context.nextLessonTitle
    view.isPlaying = context.isPlaying
    view.isHintNew = isHintNew
    view.solutionCaption = context.solutionCaption
    view.advice = context.advice
    view.showsRestOfRecap = context.showsRestOfRecap
    view.offersReplay = context.offersReplay
    view.curveTitle = context.curveTitle
    view.deeperTitles = context.deeperTitles
    view.challengeTitles = context.challengeTitles
    view.designTitles = context.designTitles
    var pane = LessonPane(view, sheet: sheet, theme: theme)
    pane.offersEnter = !context.isEnterTaken
    pane.showsKeys = !LessonBlock.fits(context.size)
    return pane
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, theme: frame.theme)?.draw(on: &canvas, in: rect)
  }

  func lessonPane(in context: ViewContext) -> LessonPane? { pane(in: context) }

  func rowsWithNews(as form: LessonPane.Form, width: Int, in context: ViewContext) -> Int {
    pane(in: context)?.rowsWithNews(as: form, width: width) ?? 0
  }

  func pageKeys(in context: ViewContext) -> [KeyHint] {
    guard context.rect.map(LessonPane.Form.init) != .column else { return [] }
    return pane(in: context)?.keys(in: context.rect) ?? []
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let direction):
      // The notes have nothing to move through, so the arrows act on the diagram.
      return context.rect.map(LessonPane.Form.init) == .notes ? nil : move(direction, in: context)
    case .find(let isNewSearch): return find(isNewSearch: isNewSearch, in: context)
    case .scroll(let step): return turn(by: step, in: context)
    case .advance:
      guard let rect = context.rect, pane(in: context)?.hasMore(in: rect) == true else { return nil }
      sheet += 1
    case .hintRevealed:
      sheet = 0
      isHintNew = true
      guard let rect = context.rect, pane(in: context)?.fitsNewHint(in: rect) == true else {
        return [.showText]
      }
    case .pageChanged:
      sheet = 0
      matchIndex = nil
      isHintNew = false
    default: return nil
    }
    return []
  }

  private func sheets(in context: ViewContext) -> [[TextRows.Row]] {
    context.rect.flatMap { pane(in: context)?.sheets(in: $0) } ?? []
  }

  private mutating func turn(by step: Int, in context: ViewContext) -> [Intent] {
    let last = sheets(in: context).count - 1
    let previous = sheet.clamped(toLast: last)
    sheet = (previous + step).clamped(toLast: last)
    guard sheet == previous else { return [] }
    guard step > 0 else { return [.showMessage("Top of the page.")] }
    let hint: StatusText? = context.lesson?.taskState == .done ? "\(press: .enter) to continue." : nil
    return [.showMessage("End of the page.", hint: hint)]
  }

  private mutating func move(_ move: ArrowKey, in context: ViewContext) -> [Intent] {
    if let lesson = context.lesson, lesson.isQuestionOpen {
      if move.isVertical, case .question(let question, _) = lesson.page.task,
        let index = question.options.indices.cycle(from: lesson.selectedOption.map { $0 - 1 }, by: move.step)
      {
        isHintNew = false
        return [.pick(option: index + 1)]
      }
      return [.showMessage("Press a number to answer.")]
    }
    return turn(by: move.step, in: context)
  }

  private mutating func find(isNewSearch: Bool, in context: ViewContext) -> [Intent] {
    let needle = context.searchText.lowercased()
    let quoted = quotedForMessage(context.searchText)
    let sheetOfEachMatch = sheets(in: context).enumerated().flatMap { index, rows in
      rows.filter { $0.spans.map(\.text).joined().lowercased().contains(needle) }.map { _ in index }
    }
    guard let index = sheetOfEachMatch.indices.cycle(from: isNewSearch ? nil : matchIndex, by: 1) else {
      return [.showMessage("This page doesn't contain \(quoted).")]
    }
    matchIndex = index
    sheet = sheetOfEachMatch[index]
    return [
      .showMessage(
        "\(index + 1) of \(sheetOfEachMatch.count) lines with \(quoted). / then Enter finds the next.")
    ]
  }
}
