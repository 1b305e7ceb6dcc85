import Lessons
import TUI
import Views

/// A review of the questions that are due, in plain mode.
package struct PlainReview: PlainDialogue {
  package private(set) var isOver = false
  private var app: App
  private let formatter: PlainText

  package init(_ app: App, width: Int = PlainText.comfortableWidth) {
    self.app = app
    formatter = PlainText(width: width, isASCII: app.theme.glyphs == .ascii)
  }

  package mutating func start(notice: String?) -> [String] {
    let notices = [notice, app.notice].compactMap { $0 }
    if app.review == nil, let nothingDueMessage = app.openReview() {
      isOver = true
      return formatter.lines(of: notices + [nothingDueMessage])
    }
    let instructions = "Review. Type an option's number, then how sure you are. Type quit to stop."
    return formatter.lines(of: notices + [instructions] + page)
  }

  package mutating func respond(to line: String) -> [String] {
    guard let oldReview = app.review else { return [] }
    let words = line.split { $0 == " " || $0 == "\t" || $0 == "\r" || $0 == ":" }.map(String.init)
    if words.first?.hasPrefix("#") == true { return [] }
    guard let keys = Self.keys(for: words) else {
      return formatter.lines(of: [
        "Type an option's number, then how sure you are (1 to 3), or: answer 2 sure 3."
      ])
    }
    // An option together with a confidence replaces any earlier pick.
    if keys.count == 2, oldReview.selectedOption != nil, !oldReview.isScored { press(.escape) }
    for key in keys { press(key) }
    if let review = app.review, review.selectedOption != nil, review.confidence != nil, !review.isScored {
      press(.enter)
    }
    guard let newReview = app.review else {
      isOver = true
      return []
    }
    if newReview.index != oldReview.index { return formatter.lines(of: page) }
    if newReview.isScored, !oldReview.isScored {
      return formatter.lines(of: PageNarration(newReview.view).changes(since: PageNarration(oldReview.view)))
    }
    return formatter.lines(of: [newReview.status])
  }

  package func echo(_ line: String) -> String { formatter.sanitized(line) }

  @discardableResult
  package mutating func close() -> String? {
    app.close()
    return app.finishSaving()
  }

  package var farewell: [String] { [] }

  /// Presses a key. Once an option is selected, a digit gives the confidence, so it becomes that many presses
  /// of the right arrow.
  private mutating func press(_ key: Key) {
    if app.review?.selectedOption != nil, let confidence = key.digit, confidence <= 3 {
      for _ in 0..<confidence { _ = app.update(.right) }
    } else {
      _ = app.update(key)
    }
  }

  /// Returns the keys that a line stands for, or nil if it isn't valid input.
  private static func keys(for words: [String]) -> [Key]? {
    switch words.first {
    case nil, "next": return [.enter]
    case "quit", "q", "lessons": return [.character("q")]
    case "esc": return [.escape]
    default: break
    }
    let numbers = words.filter { $0 != "answer" && $0 != "sure" }
    let keys = numbers.compactMap { Key($0) }.filter { $0.digit ?? 0 > 0 }
    return keys.count == numbers.count && (1...2).contains(keys.count) ? keys : nil
  }

  private var page: [String] {
    guard let review = app.review else { return [] }
    let view = review.view
    if review.isFinished { return ["", view.title] + view.prose + ["Press Enter to quit."] }
    return ["", "Question \(view.step) of \(view.stepCount). \(view.title)", ""] + PageNarration(view).task
  }
}
