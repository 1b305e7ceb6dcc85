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
  /// The page that asked, unless it's missing or withheld.
  let page: ReplayedPage?
  /// Why the right answer is right, which only that page knows.
  private let reason: String?

  init(_ recorded: RecordedPrediction, isOwn: Bool, askedOn account: PageAccount? = nil, words: [String] = [])
  {
    page =
      account.map { ReplayedPage($0, showsRun: false) }
      ?? ReplayedPage(recorded: words.dropFirst(), showsRun: false)
    reason = account?.question?.options.first(where: \.isCorrect)?.reason ?? words.first
    question = recorded.question
    isRight = recorded.answer == recorded.rightAnswer
    guess = "\(isOwn ? "You" : "They") predicted: **\(recorded.answer)**"
    result = "The prediction was \(isRight ? "right" : "wrong"). The answer: \(recorded.rightAnswer)"
  }

  /// What follows the page's own text.
  var statement: [String] { [question, guess, testedOn.map { "Tested on \($0)." }].compactMap(\.self) }

  var introCards: [IntroCard] {
    let lines = statement.map(ProseLine.text)
    return page?.cards(endingWith: lines) ?? [
      IntroCard(card: ReferenceCard(title: "A prediction", lines: lines))
    ]
  }

  package var closingCard: ReferenceCard {
    ReferenceCard(
      title: "How it turned out",
      lines: [question, guess, isRight ? "That was right." : result, reason].compactMap {
        $0.map(ProseLine.text)
      })
  }

  /// For a prediction whose run wasn't recorded.
  var loneCard: ReferenceCard {
    ReferenceCard(title: "A prediction, without its run", lines: closingCard.lines)
  }
}
