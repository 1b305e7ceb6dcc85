/// Statistics on all answers ever given: the chosen options, and how sure and how right they were.
package struct AnswerStats: Equatable, Sendable {
  /// A question, either in its lesson or in the review, because the two are counted separately.
  package struct Question: Equatable, Sendable {
    package let lesson: String
    package let question: String
    package let isReview: Bool
    /// The options that were chosen at least once, ordered by their numbers.
    package var options: [Option] = []
  }
  package struct Option: Equatable, Sendable {
    package let option: Int
    package let isRight: Bool
    /// How often the option was chosen, by confidence: as a guess, as "think so", and with certainty.
    package var counts = [0, 0, 0]
    /// How often it was chosen without a confidence.
    package var unrated = 0
  }
  /// The number of right answers among all answers of one confidence.
  package struct Calibration: Equatable, Sendable {
    package let sure: Int
    package var right = 0
    package var count = 0
    /// The percentage of right answers, rounded; nil without answers.
    package var percent: Int? { count == 0 ? nil : (right * 200 + count) / (count * 2) }
  }

  /// The questions in the order of their first answers.
  package private(set) var questions: [Question] = []
  /// One entry for each confidence: a guess, "think so", and certainty.
  package private(set) var calibration = (1...3).map { Calibration(sure: $0) }

  package init(_ answers: [Progress.Answer]) {
    for answer in answers {
      count(answer)
      guard let sure = answer.sure else { continue }
      calibration[sure - 1].count += 1
      if answer.isRight { calibration[sure - 1].right += 1 }
    }
    for index in questions.indices {
      questions[index].options.sort { ($0.option, $0.isRight ? 0 : 1) < ($1.option, $1.isRight ? 0 : 1) }
    }
  }

  private mutating func count(_ answer: Progress.Answer) {
    let isReview = answer.occasion?.kind == .review
    let place =
      questions.firstIndex {
        ($0.lesson, $0.question, $0.isReview) == (answer.lesson, answer.question, isReview)
      } ?? questions.count
    if place == questions.count {
      questions.append(Question(lesson: answer.lesson, question: answer.question, isReview: isReview))
    }
    // An edited lesson may have made another option the right one, so right and wrong are counted separately.
    let option =
      questions[place].options.firstIndex {
        ($0.option, $0.isRight) == (answer.option, answer.isRight)
      } ?? questions[place].options.count
    if option == questions[place].options.count {
      questions[place].options.append(Option(option: answer.option, isRight: answer.isRight))
    }
    if let sure = answer.sure {
      questions[place].options[option].counts[sure - 1] += 1
    } else {
      questions[place].options[option].unrated += 1
    }
  }
}
