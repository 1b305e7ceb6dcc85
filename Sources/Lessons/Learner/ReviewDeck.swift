/// The quiz questions that a learner has answered, and when each of them returns (spaced repetition).
///
/// An answer in the lesson puts its question on the lowest rung of a ladder. A question is due after a number
/// of finished lessons or a number of days, whichever comes first, and both numbers grow with the rung. A
/// right answer then moves the question one rung up, and a wrong one moves it back to the lowest. After the
/// highest rung it does not return. The deck reads no clock: the caller passes the day.
package struct ReviewDeck: Equatable, Sendable {
  /// A question with the last answer to it.
  package struct Card: Equatable, Sendable {
    package var answer: Progress.Answer
    package var rung = 0
    /// How many other lessons were finished since the answer.
    package var finishedSince = 0

    package var lesson: String { answer.lesson }
    package var question: String { answer.question }
    /// Whether the question will return for review.
    package var isOnLadder: Bool { ReviewDeck.ladder.indices.contains(rung) }
    /// The day on which the question is due at the latest; nil if it will not return or the day is unknown.
    var dueDay: Int? {
      guard isOnLadder else { return nil }
      return answer.occasion.map { $0.day + ReviewDeck.ladder[rung].days }
    }

    /// Whether the question is due. It is also due if nobody knows when it was answered.
    package func isDue(on day: Int) -> Bool {
      guard isOnLadder else { return false }
      guard let dueDay else { return true }
      return day >= dueDay || finishedSince >= ReviewDeck.ladder[rung].lessons
    }
  }

  /// The number of finished lessons or days after which a question returns, for each rung.
  package static let ladder = [(lessons: 2, days: 1), (lessons: 6, days: 5), (lessons: 15, days: 21)]

  /// The cards in the order in which their questions were first answered.
  package var cards: [Card] = []

  /// - Parameter isCheck: Tells whether a question is a quiz and not a prediction. It is called only for old
  ///   answers, which do not contain this.
  package init(_ progress: Progress, isCheck: (_ lesson: String, _ question: String) -> Bool) {
    var places: [[String]: Int] = [:]
    for answer in progress.answers {
      let name = [answer.lesson, answer.question]
      guard let index = places[name] else {
        let kind = answer.occasion?.kind ?? (isCheck(answer.lesson, answer.question) ? .check : .predict)
        guard kind != .predict else { continue }
        places[name] = cards.count
        cards.append(Card(answer: answer))
        continue
      }
      cards[index].take(answer)
    }
    for index in cards.indices {
      let before = cards[index].answer.occasion?.finished ?? 0
      cards[index].finishedSince = progress.finished(besides: cards[index].lesson) - before
    }
  }

  /// Returns the questions that are due on a day, most urgent first.
  package func due(on day: Int) -> [Card] {
    let due = cards.enumerated().filter { $0.element.isDue(on: day) }
    return due.sorted {
      let a = $0.element
      let b = $1.element
      return (a.answer.urgency, a.dueDay ?? 0, $0.offset) < (b.answer.urgency, b.dueDay ?? 0, $1.offset)
    }.map(\.element)
  }

  /// Returns the number of days and of lessons until the next question is due; nil if none will return.
  package func wait(after day: Int) -> (days: Int, lessons: Int)? {
    let waits = cards.filter(\.isOnLadder).map { card in
      (
        days: max(0, (card.dueDay ?? day) - day),
        lessons: max(0, Self.ladder[card.rung].lessons - card.finishedSince)
      )
    }
    guard let days = waits.map(\.days).min(), let lessons = waits.map(\.lessons).min() else { return nil }
    return (days, lessons)
  }
}

extension ReviewDeck.Card {
  /// Updates the card with the next answer to its question. A right answer before the question was due, as
  /// from another machine, does not move it up.
  fileprivate mutating func take(_ next: Progress.Answer) {
    var earlier = self
    earlier.finishedSince = (next.occasion?.finished ?? 0) - (answer.occasion?.finished ?? 0)
    let isDue = next.occasion.map { earlier.isDue(on: $0.day) } ?? true
    if next.occasion?.kind != .review || !next.isRight {
      rung = 0
    } else if isDue {
      rung += 1
    }
    answer = next
  }
}

extension Progress.Answer {
  /// The rank in a review: certain and wrong, other wrong answers, right guesses, and the rest.
  var urgency: Int {
    if !isRight { return sure == 3 ? 0 : 1 }
    return sure == 1 ? 2 : 3
  }
}
