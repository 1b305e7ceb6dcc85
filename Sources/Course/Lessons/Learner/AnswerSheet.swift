extension LessonRun {
  /// The learner's answer to one of the lesson's questions.
  package struct Answer: Hashable, Sendable {
    package let question: String
    /// The option's number in the lesson file, counting from 1.
    package let option: Int
    package let isCorrect: Bool
  }
}

/// The learner's answers in a lesson.
///
/// A quiz answer is scored immediately. A prediction stays unscored until the learner has played the run that
/// shows its outcome.
struct AnswerSheet: Sendable {
  private(set) var answers: [LessonRun.Answer] = []
  /// The ids of the answered predictions that no run has scored yet.
  private(set) var unscoredPredictions: [String] = []
  /// Whether answers were restored and no step has been opened since.
  private var wasJustRestored = false

  func answer(to question: String) -> LessonRun.Answer? { answers.last { $0.question == question } }

  /// Records an answer, replacing any earlier one to the same question.
  mutating func record(_ answer: LessonRun.Answer, isPrediction: Bool) {
    answers.removeAll { $0.question == answer.question }
    answers.append(answer)
    if isPrediction { unscoredPredictions.append(answer.question) }
  }

  /// Restores the answers from an earlier visit.
  mutating func restore(_ answers: [LessonRun.Answer]) {
    self.answers = answers
    wasJustRestored = true
  }

  /// Fills in the unanswered questions on some pages from another visit's answers.
  mutating func adopt(_ other: AnswerSheet, on pages: [Page]) {
    let unanswered = pages.compactMap(\.question?.id).filter { answer(to: $0) == nil }
    answers += unanswered.compactMap(other.answer)
  }

  /// Called whenever a step opens. The first call after `restore` works out which of the restored predictions
  /// are unscored, which depends on the page where the learner resumes. Later calls do nothing.
  mutating func enterStep(at position: PagePosition, in outline: LessonOutline) {
    guard wasJustRestored else { return }
    resetPredictions(at: position, in: outline)
    wasJustRestored = false
  }

  /// Sets `unscoredPredictions` to the predictions that are waiting for a run at `position`.
  mutating func resetPredictions(at position: PagePosition, in outline: LessonOutline) {
    unscoredPredictions = pendingPredictions(at: position, in: outline)
  }

  /// Marks the predictions that were waiting for a run at `position` as unscored again, so that a learner who
  /// returns to an unfinished page still gets their results.
  mutating func reopenPredictions(at position: PagePosition, in outline: LessonOutline) {
    unscoredPredictions += pendingPredictions(at: position, in: outline).filter {
      !unscoredPredictions.contains($0)
    }
  }

  /// Removes and returns the unscored predictions that were asked before `position`. If the learner has paged
  /// back, predictions from later pages may be unscored too. Those stay, because this page's run doesn't test
  /// them.
  mutating func takePredictions(askedBefore position: PagePosition, in outline: LessonOutline) -> [String] {
    let earlierQuestions = outline.entries(before: position).compactMap(\.page.question?.id)
    let duePredictions = unscoredPredictions.filter(earlierQuestions.contains)
    unscoredPredictions.removeAll(where: duePredictions.contains)
    return duePredictions
  }

  /// Returns the ids of the answered predictions that are still waiting for a run when the learner reaches a
  /// page, including the page's own.
  func pendingPredictions(at position: PagePosition, in outline: LessonOutline) -> [String] {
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
