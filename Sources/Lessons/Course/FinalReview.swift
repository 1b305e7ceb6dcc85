/// The twelve questions that end the course, whether they are due or not.
package enum FinalReview {
  /// The lesson after which they are asked.
  package static let lastLesson = "design-your-own"
  package static let length = 12
  /// Less urgent than any answer.
  private static let unasked = 4

  /// Chooses among the check questions of the lessons.
  ///
  /// First come those that were ever wrong though the learner was certain, then other wrong ones, right
  /// guesses, other answers, and questions that were never asked. Within each group the chapters take turns.
  package static func questions(
    of lessons: [Lesson], after progress: Progress
  ) -> [(lesson: Lesson, question: Question)] {
    var ranked: [(rank: [Int], lesson: Lesson, question: Question)] = []
    var turns: [[Int]: Int] = [:]
    for lesson in lessons {
      let answers = progress.answers.filter { $0.lesson == lesson.header.id }
      for question in lesson.questions where lesson.check(question.id) != nil {
        var urgency = answers.filter { $0.question == question.id }.map(\.urgency).min() ?? unasked
        // Who has not taken a lesson does not know its nodes. The last lesson was taken a minute ago.
        let words = question.allText.split { !$0.isLetter && !$0.isNumber }.map(String.init)
        let isUnfit =
          urgency == unasked
          ? words.contains(where: lesson.scenario.roster.names.contains)
          : lesson.header.id == lastLesson && urgency > 1
        if isUnfit { urgency = unasked + 1 }
        let group = [urgency, lesson.header.chapter]
        let turn = turns[group, default: 0]
        turns[group] = turn + 1
        ranked.append(([urgency, turn, ranked.count], lesson, question))
      }
    }
    ranked.sort { $0.rank.lexicographicallyPrecedes($1.rank) }
    return ranked.prefix(length).map { ($0.lesson, $0.question) }
  }
}
