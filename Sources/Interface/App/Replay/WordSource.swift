import Engine
import Lessons
import Sessions

/// Where a replay gets what a lesson said about an attempt. The cases are in order of preference.
enum WordSource: Sendable {
  /// The step is as the learner read it.
  case lesson
  /// The recording has the words.
  case recording(ShownWords)
  /// The recording is from before they were recorded, but `FormerSteps` has them.
  case formerStep(ShownWords)
  /// Only the step's text has changed, so today's words still describe the run.
  case reworded
  /// The reason is a clause, or nil for free play, which never had any.
  case missing(reason: String?)

  /// - Parameters:
  ///   - lesson: The lesson as it's installed now, if it is.
  ///   - isWithheld: Whether an assignment withholds its solutions.
  init(of attempt: RecordedAttempt, at step: StepReference?, in lesson: Lesson?, isWithheld: Bool) {
    guard let step else {
      self = .missing(reason: nil)
      return
    }
    // We can't tell which of an edited lesson's pages are behind a graded goal.
    func allowed(_ words: ShownWords) -> ShownWords {
      var words = words
      if isWithheld { for part in [ShownWords.Part.premise, .debrief] { words[part] = [] } }
      return words
    }
    let edit = lesson.flatMap { LessonEdit(since: step, in: $0) }
    if lesson != nil, edit == nil {
      self = .lesson
    } else if let words = attempt.words {
      self = .recording(allowed(words))
    } else if let words = attempt.page.flatMap({ FormerSteps.words(of: step, page: $0) }) {
      self = .formerStep(allowed(words))
    } else if edit?.preservesRun == true {
      self = .reworded
    } else {
      self = .missing(reason: Self.reason(for: edit, inLesson: step.lesson))
    }
  }

  private static func reason(for edit: LessonEdit?, inLesson id: String) -> String {
    switch edit {
    case nil: "you don't have the lesson \(id)"
    case .stepRemoved: "its step is no longer in the lesson"
    case .unknown: "the lesson may have changed"
    case .runs, .scenario, .text: "the lesson now sets up another run"
    }
  }

  /// The words themselves, unless they're the installed lesson's.
  var words: ShownWords? {
    switch self {
    case .recording(let words), .formerStep(let words): words
    case .lesson, .reworded, .missing: nil
    }
  }

  /// Whether the installed lesson's text describes the run.
  var usesLesson: Bool {
    switch self {
    case .lesson, .reworded: true
    case .recording, .formerStep, .missing: false
    }
  }

  /// What the viewer should know, if they aren't seeing what the learner saw, or we can't vouch for it.
  var notice: String? {
    switch self {
    case .recording: "The lesson's words come from the recording."
    case .reworded: "The lesson has been reworded since, and these are today's words."
    case .missing(let reason?): "This recording doesn't have its goal or its text, and \(reason)."
    case .lesson, .formerStep, .missing: nil
    }
  }
}
