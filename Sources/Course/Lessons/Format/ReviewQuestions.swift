import Engine

/// A quiz that makes sense outside its lesson, so that reviews and tests can ask it.
///
/// It either brings its page's scene along or is written without a picture. Predictions never qualify.
package struct ReviewQuestion: Equatable, Sendable {
  package let lesson: Lesson
  package private(set) var question: Question
  /// The id of the question's step, and the index of its page there.
  package let step: String
  package let page: Int
  /// Whether the page's still picture is shown too. It isn't if there are variants, which wouldn't match it.
  package let hasScene: Bool

  /// Returns the question as it's asked next, which differs from one answer, and one seed, to the next.
  package func varied(after progress: CourseProgress, seed: UInt64 = 0) -> ReviewQuestion {
    var varied = self
    let id = lesson.header.id
    let round = progress.answers(to: question, in: id).count
    varied.question = question.variant(round: round, in: id, seed: seed)
    return varied
  }

  /// Phrases about what happened earlier in the lesson, which even a picture doesn't show.
  private static let pastPhrases = [
    "that run", "your run", "last run", "previous run", "first run", "second run", "the replay", "this time",
    "you saw", "we saw", "just saw", "just now", "this lesson",
  ]
  private static let screenPhrases = [
    "this run", "the run", "here", "on screen", "on the screen", "the diagram", "the picture", "the timeline",
  ]
  /// Ways to start a prompt by asking about events that it hasn't described.
  private static let pastOpenings = [
    "why did", "why didn", "why was", "what did", "how did", "what happened", "what went",
  ]

  /// The words with which the question leans on its lesson, or nil if we find none.
  fileprivate var contextReference: String? {
    func normalized(_ text: String) -> String { " \(text.lowercased().wholeWords.joined(separator: " ")) " }
    let texts = [question.prompt] + question.options.map(\.text)
    let passages = texts.map(normalized)
    let phrases = Self.pastPhrases + (hasScene ? [] : Self.screenPhrases)
    if let phrase = phrases.first(where: { phrase in passages.contains { $0.contains(" \(phrase) ") } }) {
      return phrase
    }
    // In the middle of a clause, "above" compares two numbers.
    if ["above.", "above,", "above?"].contains(where: { question.prompt.contains($0) }) { return "above" }
    guard !hasScene else { return nil }
    if let opening = Self.pastOpenings.first(where: { passages[0].hasPrefix(" \($0) ") }) { return opening }
    // Other names, such as `client` and `shop`, are also ordinary words.
    let text = question.allText
    let words = text.wholeWords
    return lesson.scenarios.flatMap(\.roster.names).first { name in
      text.contains("`\(name)`") || name.contains(where: \.isNumber) && words.contains { $0 == name }
    }
  }
}

extension Lesson {
  /// How many questions a lesson has to offer reviews, and from what length in minutes.
  private static let reviewQuota = (questions: 2, minutes: 5)

  /// The quizzes that reviews and tests may ask.
  package var reviewQuestions: [ReviewQuestion] { offeredQuestions.filter { $0.contextReference == nil } }

  /// The quizzes that aren't marked `review: no`.
  private var offeredQuestions: [ReviewQuestion] {
    LessonOutline(self).entries.compactMap { entry in
      guard case .question(let question, isPrediction: false) = entry.page.task, !question.staysInLesson
      else { return nil }
      return ReviewQuestion(
        lesson: self, question: question, step: steps[entry.position.step].id, page: entry.position.page,
        hasScene: entry.page.scene != nil && question.variants.isEmpty)
    }
  }

  /// Warnings for quizzes that wouldn't make sense in a review, and for a lesson with too few that would.
  var reviewWarnings: [Diagnostic] {
    var warnings = offeredQuestions.compactMap { offered in
      offered.contextReference.map { words in
        Diagnostic(
          line: offered.question.options[0].line, column: 1,
          "reviews ask quiz \(offered.question.id) without its lesson, where \(quotedForMessage(words)) "
            + "makes no sense: reword it, \(offered.hasScene ? "" : "give its page a scene, ")"
            + "or add review: no")
      }
    }
    let count = reviewQuestions.count
    if count < Self.reviewQuota.questions, header.minutes >= Self.reviewQuota.minutes {
      let message =
        "reviews and tests need \(Self.reviewQuota.questions) quizzes that make sense without this lesson, "
        + "found \(count)"
      warnings.append(Diagnostic(line: 1, column: 1, message))
    }
    return warnings
  }
}
