import Engine

/// Statistics over a learner's answers: which options they chose, and how well their confidence matched their
/// accuracy.
package struct AnswerStats: Equatable, Sendable {
  /// The answers to one question. Answers given in the lesson and in reviews are tallied separately.
  package struct Question: Equatable, Sendable {
    package let lesson: String
    /// The question's ID.
    package let question: String
    package let isReview: Bool
    /// The options that were chosen at least once, ordered by their numbers.
    package var options: [Option] = []
  }

  /// The tally for one option of a question.
  package struct Option: Equatable, Sendable {
    /// The option's number.
    package let option: Int
    package let isCorrect: Bool
    /// How often the option was chosen at each confidence level, from lowest (guessing) to highest (certain).
    package var countsByConfidence = [0, 0, 0]
    /// How often it was chosen without a confidence rating.
    package var unratedCount = 0
  }

  /// The learner's accuracy at one confidence level.
  package struct Calibration: Equatable, Sendable {
    package let confidence: Int
    package var correctCount = 0
    package var count = 0
    /// The share of correct answers, or nil if there are no answers.
    package var accuracy: Percentage? { count == 0 ? nil : Percentage(correctCount, of: count) }
  }

  /// The questions, in the order they were first answered.
  package private(set) var questions: [Question] = []
  /// One entry per confidence level, from lowest (guessing) to highest (certain).
  package private(set) var calibration = (1...3).map { Calibration(confidence: $0) }

  package init(_ answers: [CourseProgress.Answer]) {
    for answer in answers {
      tally(answer)
      guard let confidence = answer.confidence else { continue }
      calibration[confidence - 1].count += 1
      if answer.isCorrect { calibration[confidence - 1].correctCount += 1 }
    }
    for index in questions.indices {
      questions[index].options.sort { ($0.option, $0.isCorrect ? 0 : 1) < ($1.option, $1.isCorrect ? 0 : 1) }
    }
  }

  private mutating func tally(_ answer: CourseProgress.Answer) {
    let isReview = !answer.isFromLesson
    let questionIndex =
      questions.firstIndex {
        ($0.lesson, $0.question, $0.isReview) == (answer.lesson, answer.question, isReview)
      } ?? questions.count
    if questionIndex == questions.count {
      questions.append(Question(lesson: answer.lesson, question: answer.question, isReview: isReview))
    }
    // Editing a lesson can change which option is correct, so right and wrong answers are tallied separately.
    let optionIndex =
      questions[questionIndex].options.firstIndex {
        ($0.option, $0.isCorrect) == (answer.option, answer.isCorrect)
      } ?? questions[questionIndex].options.count
    if optionIndex == questions[questionIndex].options.count {
      questions[questionIndex].options.append(Option(option: answer.option, isCorrect: answer.isCorrect))
    }
    if let confidence = answer.confidence {
      questions[questionIndex].options[optionIndex].countsByConfidence[confidence - 1] += 1
    } else {
      questions[questionIndex].options[optionIndex].unratedCount += 1
    }
  }
}
