/// The twelve questions that close the course, regardless of the review schedule.
package enum FinalReview {
  /// The id of the lesson that the final review follows.
  package static let lastLesson = "design-your-own"
  package static let questionCount = 12
  /// The rank of a question that was never asked. Lower ranks come first, and answered questions have ranks 0
  /// to 3 (see `reviewRank`).
  private static let unaskedRank = 4
  /// The largest rank that a wrong answer can have.
  private static let maxWrongAnswerRank = 1

  /// Selects the review's questions from the lessons' quizzes.
  ///
  /// Questions that the learner ever got wrong while feeling certain come first, followed by other wrong
  /// answers, lucky guesses, other correct answers, and questions that were never asked. Within each group,
  /// the chapters take turns.
  package static func questions(
    of lessons: [Lesson], after progress: CourseProgress
  ) -> [(lesson: Lesson, question: Question)] {
    var candidates: [(sortKey: [Int], lesson: Lesson, question: Question)] = []
    // How many questions each chapter has contributed at each rank, keyed by `[rank, chapter]`.
    var turns: [[Int]: Int] = [:]
    for lesson in lessons {
      let answers = progress.answers.filter { $0.lesson == lesson.header.id }
      for question in lesson.questions where lesson.quiz(question.id) != nil {
        var rank = answers.filter { $0.question == question.id }.map(\.reviewRank).min() ?? unaskedRank
        let words = question.allText.split { !$0.isLetter && !$0.isNumber }.map(String.init)
        let isUnsuitable: Bool
        if rank == unaskedRank {
          // Someone who skipped the lesson won't recognize the names of its nodes.
          isUnsuitable = words.contains(where: lesson.scenario.roster.names.contains)
        } else {
          // The learner just finished the last lesson, so only repeat what they got wrong.
          isUnsuitable = lesson.header.id == lastLesson && rank > maxWrongAnswerRank
        }
        if isUnsuitable { rank = unaskedRank + 1 }
        let group = [rank, lesson.header.chapter]
        let turn = turns[group, default: 0]
        turns[group] = turn + 1
        candidates.append(([rank, turn, candidates.count], lesson, question))
      }
    }
    candidates.sort { $0.sortKey.lexicographicallyPrecedes($1.sortKey) }
    return candidates.prefix(questionCount).map { ($0.lesson, $0.question) }
  }
}
