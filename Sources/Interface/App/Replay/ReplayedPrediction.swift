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
  /// Whose run tested it, and with what changed, if that run was only watched.
  var testedOn: String?

  init(_ recorded: RecordedPrediction, isOwn: Bool) {
    question = recorded.question
    isRight = recorded.answer == recorded.rightAnswer
    guess = "\(isOwn ? "You" : "They") predicted: **\(recorded.answer)**"
    result = "The prediction was \(isRight ? "right" : "wrong"). The answer: \(recorded.rightAnswer)"
  }

  var openingCard: ReferenceCard {
    ReferenceCard(
      title: "A prediction",
      lines: [question, guess, testedOn.map { "Tested on \($0)." }].compactMap { $0.map(ProseLine.text) })
  }

  package var closingCard: ReferenceCard {
    ReferenceCard(
      title: "How it turned out",
      lines: [.text(question), .text(guess), .text(isRight ? "That was right." : result)])
  }

  /// For a prediction whose run wasn't recorded.
  var loneCard: ReferenceCard {
    ReferenceCard(title: "A prediction, without its run", lines: closingCard.lines)
  }
}
