import Engine
import Lessons
import Stage
import TUI

/// A review or a test in plain mode.
package struct PlainReview: PlainDialogue {
  package private(set) var isOver = false
  @Boxed private var app: App
  private let kind: Review.Kind
  private let width: Int
  /// The challenge or lesson that the learner has opened from the review, which then takes the input.
  private var lesson: PlainLesson?

  package init(_ app: App, kind: Review.Kind = .due, width: Int = PlainText.comfortableWidth) {
    self.app = app
    self.kind = kind
    self.width = width
  }

  private var formatter: PlainText { PlainText(width: width, isASCII: app.theme.glyphs == .ascii) }

  package mutating func start(notice: String?) -> [String] {
    let notices = [notice, app.notice].compactMap { $0 }
    if let refusal = app.openReview(kind) {
      isOver = true
      return formatter.lines(of: notices + [refusal])
    }
    return formatter.lines(of: notices + ["\(app.review?.title ?? ""). Type quit to stop."] + page)
  }

  package mutating func respond(to line: String) -> [String] {
    if lesson != nil { return respondInLesson(to: line) }
    guard let oldReview = app.review else { return [] }
    let words = line.split { $0 == " " || $0 == "\t" || $0 == "\r" || $0 == ":" }.map(String.init)
    if words.first?.hasPrefix("#") == true { return [] }
    guard let keys = Self.keys(for: words) else {
      return formatter.lines(of: [
        "Type an option's number, or add how sure you are (1 to 3): answer 2 sure 3."
      ])
    }
    for key in keys { _ = app.update(key) }
    // On the screen, a test waits for Enter to confirm an answer, but a typed line already ends with one.
    if app.review?.selectedOption != nil, app.review?.isScored == false { _ = app.update(.enter) }
    if app.play != nil {
      lesson = PlainLesson(app, width: width)
      return lesson?.start() ?? []
    }
    guard let review = app.review else {
      isOver = true
      return []
    }
    if review.stage != oldReview.stage { return formatter.lines(of: page) }
    guard review.isScored, !oldReview.isScored else { return formatter.lines(of: [review.status]) }
    let feedback = PageNarration(review.view).changes(since: PageNarration(oldReview.view))
    return formatter.lines(of: [review.view.title] + feedback)
  }

  private mutating func respondInLesson(to line: String) -> [String] {
    guard let output = lesson?.respond(to: line), let lesson else { return [] }
    app = lesson.app
    isOver = lesson.isOver
    guard app.review != nil else { return output }
    self.lesson = nil
    return output + formatter.lines(of: page)
  }

  package func echo(_ line: String) -> String { formatter.sanitized(line) }

  @discardableResult
  package mutating func close() -> String? {
    if lesson != nil { return lesson?.close() }
    app.close()
    return app.finishSaving()
  }

  package var farewell: [String] { lesson?.farewell ?? [] }

  /// Returns the keys that a line stands for, or nil if it isn't valid input.
  private static func keys(for words: [String]) -> [Key]? {
    switch words.first {
    case nil, "next": return [.enter]
    case "quit", "q", "lessons": return [.character("q")]
    case "skip", "s": return [.character("s")]
    default: break
    }
    let keys = words.filter { $0 != "answer" && $0 != "sure" }.map { Key($0) ?? .escape }
    let confidence = keys.count == 2 ? keys[1].digit ?? 0 : nil
    guard (1...2).contains(keys.count), keys[0].digit ?? 0 > 0, (1...3).contains(confidence ?? 1) else {
      return nil
    }
    // Start from no rating, in case an earlier line gave one along with an option that doesn't exist.
    return Array(repeating: .left, count: 3) + Array(repeating: .right, count: confidence ?? 0) + [keys[0]]
  }

  private var page: [String] {
    guard let review = app.review else { return [] }
    let view = review.view
    guard let quiz = view.quiz else {
      let paragraphs = view.prose.flatMap { $0.split(separator: "\n").map(String.init) }
      return ["", view.title] + paragraphs + [review.status]
    }
    let picture = review.picture.map { StatusReport($0).overview + [""] } ?? []
    return ["", "\(review.position).", ""] + picture + [quiz.prompt] + numberedList(quiz.options.map(\.text))
      + ["Type an option's number."]
  }
}
