import Conditions
import Drawing
import Engine
import Lessons
import TUI

extension PanelID { package static let lesson = PanelID("lesson") }

/// The page of the lesson: it scrolls, and its question is answered.
struct LessonPanel: Panel {
  static let id = PanelID.lesson
  static let verbs: [ViewVerb] = [.next, .hint]
  static let comesFirst = true
  static let isSearchable = true
  static func isOpen(in play: Play) -> Bool { play.lesson != nil }

  /// How many rows are scrolled past.
  private(set) var offset = 0
  /// The row in which the needle was found last.
  private var foundRow: Int?

  private func pane(_ play: Play) -> LessonPane? { play.lessonPane(Theme()) }
  func lastOffset(in play: Play) -> Int {
    play.layout[Self.id].flatMap { pane(play)?.maxOffset(in: $0) } ?? 0
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    guard var pane = play.lessonPane(frame.theme) else { return }
    pane.offset = offset
    pane.isFocused = play.focus == Self.id
    pane.draw(on: &canvas, in: rect)
  }

  // MARK: Scrolling

  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool {
    guard command == .hint else { return scrollOn(in: play) }
    // While a hint's command waits in the prompt, the goal is to be watched.
    if play.focus == Self.id { scrollToHints(in: play) } else { turnPage() }
    return true
  }
  mutating func turnWheel(_ step: Int, in play: Play) -> Bool {
    scroll(by: step, in: play)
    return true
  }
  mutating func turnPage() {
    offset = 0
    foundRow = nil
  }
  private mutating func scrollToHints(in play: Play) {
    offset = play.layout[Self.id].flatMap { pane(play)?.offset(showingHintsIn: $0) } ?? 0
  }
  private mutating func scroll(by rows: Int, in play: Play) {
    offset = (offset + rows).clamped(toLast: lastOffset(in: play))
  }
  /// Shows more of a page that is longer than its panel. False when its end is seen.
  private mutating func scrollOn(in play: Play) -> Bool {
    guard play.lesson?.stage == .done, let rect = play.layout[Self.id] else { return false }
    let before = offset
    guard before < lastOffset(in: play) else { return false }
    scroll(by: max(1, rect.height - 3), in: play)
    return true
  }

  mutating func move(_ move: Action.Move, in play: inout Play) {
    let step = move.step
    if play.lesson?.isQuestionOpen == true, let count = play.optionCount, move.isUpright,
      let picked = (0..<count).cycle(from: play.lesson?.picked.map { $0 - 1 }, by: step)
    {
      play.lesson?.pick(picked + 1)
      return
    }
    if play.lesson?.isQuestionOpen == true, let lesson = play.lesson, lesson.picked != nil {
      play.lesson?.rate(LessonView.Quiz.confidence(lesson.sure, movedBy: step))
      return
    }
    let before = offset
    scroll(by: step, in: play)
    if offset == before { play.status = step > 0 ? "End of the page." : "Top of the page." }
  }

  mutating func find(_ step: Int, isFirst: Bool, in play: inout Play) {
    guard let pane = pane(play), let rect = play.layout[Self.id] else { return }
    let rows = pane.text(in: rect)
    let needle = play.needle.lowercased()
    let hits = rows.indices.filter { rows[$0].lowercased().contains(needle) }
    let now = foundRow ?? (step > 0 ? offset - 1 : offset)
    let from = isFirst ? offset - 1 : now
    let next = step > 0 ? hits.first { $0 > from } : hits.last { $0 < from }
    guard let hit = next ?? (step > 0 ? hits.first : hits.last) else {
      return play.say("This page doesn't contain \(quotedForMessage(play.needle)).")
    }
    foundRow = hit
    offset = min(lastOffset(in: play), max(0, hit - 1))
    let place = (hits.firstIndex(of: hit) ?? 0) + 1
    play.status = "\(place) of \(hits.count) lines with \(quotedForMessage(play.needle)); n finds the next."
  }
}

extension Play {
  func lessonPane(_ theme: Theme) -> LessonPane? {
    lesson.map { LessonPane(LessonView($0, session: session, next: following?.title), theme: theme) }
  }
  /// How many options the question of the page has; nil where it has none.
  var optionCount: Int? {
    if case .question(let question, _) = lesson?.page.task { question.options.count } else { nil }
  }
}
