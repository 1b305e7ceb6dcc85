extension LessonRun {
  package struct Answer: Hashable, Sendable {
    package let question: String
    /// The number of the option in the lesson's text, from 1.
    package let option: Int
    /// The learner's confidence from 1 to 3, if they gave one.
    package let sure: Int?
    package let isRight: Bool
  }
}

/// The learner's answers in a lesson, and the predictions that are waiting for a run to score them.
struct AnswerSheet: Sendable {
  private(set) var answers: [LessonRun.Answer] = []
  /// The ids of the answered predictions that no run has scored yet.
  private(set) var unscored: [String] = []
  /// Whether answers were restored and no step has been opened since.
  private var wasJustRestored = false

  func answer(to question: String) -> LessonRun.Answer? { answers.last { $0.question == question } }

  /// Records an answer, replacing any earlier one to the same question.
  mutating func record(_ answer: LessonRun.Answer, isPrediction: Bool) {
    answers.removeAll { $0.question == answer.question }
    answers.append(answer)
    if isPrediction { unscored.append(answer.question) }
  }

  /// Takes over the answers of an earlier visit.
  mutating func restore(_ answers: [LessonRun.Answer]) {
    self.answers = answers
    wasJustRestored = true
  }

  /// Works out which restored predictions are unscored, since that depends on where the learner starts.
  mutating func enterStep(at position: PagePosition, in outline: LessonOutline) {
    guard wasJustRestored else { return }
    resetPredictions(at: position, in: outline)
    wasJustRestored = false
  }

  /// Makes the predictions that are pending on a page the only unscored ones.
  mutating func resetPredictions(at position: PagePosition, in outline: LessonOutline) {
    unscored = pendingPredictions(at: position, in: outline)
  }

  /// Marks the predictions that are pending on a page as unscored, for a learner who comes back to it.
  mutating func reopenPredictions(at position: PagePosition, in outline: LessonOutline) {
    unscored += pendingPredictions(at: position, in: outline).filter { !unscored.contains($0) }
  }

  /// Removes and returns the unscored predictions that were asked before a page. A learner who has gone back
  /// can have later ones too, and this page's run says nothing about those.
  mutating func takePredictions(askedBefore position: PagePosition, in outline: LessonOutline) -> [String] {
    let asked = outline.entries(before: position).compactMap(\.page.question?.id)
    let due = unscored.filter(asked.contains)
    unscored.removeAll(where: due.contains)
    return due
  }

  /// Returns the ids of the answered predictions up to and including a page that no earlier page scores.
  private func pendingPredictions(at position: PagePosition, in outline: LessonOutline) -> [String] {
    var pending: [String] = []
    for entry in outline.entries where entry.position <= position {
      if case .question(let question, isPrediction: true) = entry.page.task {
        if answer(to: question.id) != nil { pending.append(question.id) }
      } else if entry.page.scoresPredictions, entry.position != position {
        pending = []
      }
    }
    return pending
  }
}
