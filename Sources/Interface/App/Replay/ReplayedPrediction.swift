import Documents
import Lessons
import Sessions

/// What a replay says about a prediction. Its text has markup.
package struct ReplayedPrediction: Sendable {
  let question: String
  /// What the learner expected.
  let guess: String
  /// Whether they were right, with the right answer.
  let result: String
  let isRight: Bool

  init(_ recorded: RecordedPrediction, isOwn: Bool) {
    question = recorded.question
    isRight = recorded.answer == recorded.rightAnswer
    guess = "\(isOwn ? "You" : "They") predicted: **\(recorded.answer)**"
    result = "The prediction was \(isRight ? "right" : "wrong"). The answer: \(recorded.rightAnswer)"
  }

  var openingCard: ReferenceCard {
    ReferenceCard(title: "A prediction", lines: [.text(question), .text(guess)])
  }

  package var closingCard: ReferenceCard {
    ReferenceCard(
      title: "How it turned out", lines: openingCard.lines + [.text(isRight ? "That was right." : result)])
  }

  /// For a prediction whose run wasn't recorded.
  var loneCard: ReferenceCard {
    ReferenceCard(title: "A prediction, without its run", lines: closingCard.lines)
  }
}
