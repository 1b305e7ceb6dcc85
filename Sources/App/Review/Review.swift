import Views
import Lessons
import TUI

/// The review screen, which asks questions from earlier lessons one at a time and explains each answer.
package struct Review: Sendable {
  /// A question, with the ID and title of the lesson it comes from.
  package struct Item: Equatable, Sendable {
    package var lesson: String
    package var title: String
    package var variant: ReviewVariant
  }

  package let items: [Item]
  /// The index of the current question.
  package private(set) var index = 0
  /// The selected option, numbered from 1.
  package private(set) var selectedOption: Int?
  /// The learner's confidence from 1 to 3, or nil if they haven't rated it.
  package private(set) var confidence: Int?
  /// Whether the answer to the current question has been submitted, which also scores it.
  package private(set) var isScored = false
  private var correctCount = 0
  private var answerCount = 0
  package var status = Review.instructions
  /// The index of the visible sheet, on a page that doesn't fit on one.
  package private(set) var sheet = 0
  package var size = Size(80, 24)

  private static let instructions = "Press a number, then Enter."
  /// Whether this is the review that ends the course.
  private let isFinal: Bool
  static let finalTitle = "Final review"

  package init(_ items: [Item], isFinal: Bool = false) {
    self.items = items
    self.isFinal = isFinal
  }

  package var isFinished: Bool { index >= items.count }
  var question: Question? { isFinished ? nil : items[index].variant.question }

  // MARK: Keys

  /// Handles a key press and returns the requests for the app to carry out.
  package mutating func update(_ key: Key) -> [Request] {
    if let request = Request(terminalKey: key) { return [request] }
    switch key {
    case .f(12): return [.toggleMouse]
    case .character("q"), .character("L"): return [.openMenu]
    case .escape:
      guard selectedOption != nil, !isScored else { return [.openMenu] }
      selectedOption = nil
      confidence = nil
      status = Review.instructions
    case .enter, .character(" "): return proceed()
    case .up, .character("k"): moveSelection(by: -1)
    case .down, .character("j"): moveSelection(by: 1)
    case .left, .character("h"): adjustConfidence(by: -1)
    case .right, .character("l"): adjustConfidence(by: 1)
    case .pageUp: scroll(by: -1)
    case .pageDown: scroll(by: 1)
    case .character(let scalar):
      guard let digit = Int(String(scalar)), digit > 0 else {
        status = "Press a number to answer, Enter to continue, or q to return to the course."
        return []
      }
      handleDigit(digit)
    default: status = "Press a number to answer, Enter to continue, or q to return to the course."
    }
    return []
  }

  /// Scrolls the page in response to the mouse wheel.
  mutating func update(_ mouse: Mouse) {
    switch mouse.action {
    case .wheelUp: scroll(by: -1)
    case .wheelDown: scroll(by: 1)
    case .press, .drag, .release: break
    }
  }

  private mutating func handleDigit(_ digit: Int) {
    guard let question, !isScored else {
      status = isFinished ? "Press Enter to return to the course." : "Press Enter to continue."
      return
    }
    if digit <= question.options.count {
      select(digit)
    } else {
      status = "There are \(question.options.count) options here."
    }
  }

  private mutating func adjustConfidence(by step: Int) {
    if selectedOption != nil, !isScored {
      confidence = LessonView.Quiz.adjustedConfidence(confidence, movedBy: step)
    }
  }

  /// Moves the selection by `step` options, or scrolls if no unanswered question is showing.
  private mutating func moveSelection(by step: Int) {
    let next = question?.options.indices.cycle(from: selectedOption.map { $0 - 1 }, by: step)
    if let next, !isScored {
      select(next + 1)
    } else {
      scroll(by: step)
    }
  }

  private mutating func select(_ option: Int) {
    selectedOption = option
    status = "Press Enter to submit your answer."
  }

  private mutating func scroll(by step: Int) { sheet = (sheet + step).clamped(toLast: lastSheet) }

  /// Handles Enter: submits the answer, scrolls through the explanation, or moves to the next question.
  private mutating func proceed() -> [Request] {
    guard let question else { return [.openMenu] }
    if isScored {
      if sheet < lastSheet {
        scroll(by: 1)
        status = "Press Enter to keep reading."
        return []
      }
      index += 1
      selectedOption = nil
      confidence = nil
      isScored = false
      sheet = 0
      status = isFinished ? "Press Enter to return to the course." : Review.instructions
      return []
    }
    guard let selectedOption else {
      status = "Pick an option first: press its number."
      return []
    }
    let isCorrect = question.options[selectedOption - 1].isCorrect
    isScored = true
    sheet = 0
    answerCount += 1
    if isCorrect { correctCount += 1 }
    status = "Press Enter to continue."
    let item = items[index]
    return [
      .reviewed(
        CourseProgress.Answer(
          lesson: item.lesson, question: question.id, option: item.variant.originalNumber(of: selectedOption),
          confidence: confidence, isCorrect: isCorrect))
    ]
  }

  // MARK: Display

  private var lastSheet: Int {
    LessonPane(view, theme: Theme()).sheets(in: ReviewPane.pageRect(in: size)).count - 1
  }

  /// The page for the current question, or the summary after the last one.
  package var view: LessonView {
    guard let question else { return summary }
    var view = LessonView(
      lesson: isFinal ? Self.finalTitle : "Review", title: "From the lesson: \(items[index].title)",
      step: index + 1, of: items.count)
    var quiz = LessonView.Quiz(
      question.prompt,
      question.options.map { LessonView.Quiz.Option($0.text, reason: $0.reason, isCorrect: $0.isCorrect) },
      isPrediction: false)
    quiz.picked = selectedOption
    quiz.confidence = confidence
    if isScored { quiz.state = .scored }
    view.quiz = quiz
    view.isTaskDone = isScored
    return view
  }

  private var summary: LessonView {
    var view = LessonView(lesson: "Review", title: "Review complete", step: items.count, of: items.count)
    view.prose = ["\(correctCount) of \(answerCount) answers correct. \(Review.scheduleSummary)"]
    if isFinal {
      view.prose.append("This is the end of the course. `netsplit progress card` prints a summary.")
    }
    view.isTaskDone = true
    return view
  }

  static let scheduleSummary =
    "Questions you get right come back less often. Missed ones return tomorrow or after two lessons."

  /// The key hints shown in the footer.
  var footerKeyHints: [(key: String, label: String)] {
    guard let question, !isScored else { return [("Enter", "continue"), ("q", "course")] }
    if selectedOption == nil { return [("1-\(question.options.count)", "answer"), ("q", "course")] }
    return [("Enter", "submit"), ("←→", "how sure"), ("q", "course")]
  }
}

extension Review.Item {
  /// Creates an item with a variant of `question` (new names, shuffled options). The variant depends on
  /// `level`, the question's position in the spaced-repetition schedule.
  init(_ question: Question, of lesson: Lesson, level: Int) {
    self.lesson = lesson.header.id
    title = lesson.header.title
    variant = ReviewVariant(
      question, names: lesson.scenario.roster.names, lesson: lesson.header.id, level: level)
  }
}
