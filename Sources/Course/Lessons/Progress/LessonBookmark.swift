/// A learner's place in a lesson: the furthest step that they've turned to or made a move in.
package struct LessonBookmark: Sendable {
  private let lesson: Lesson
  private let progress: CourseProgress

  package init(in lesson: Lesson, progress: CourseProgress) {
    self.lesson = lesson
    self.progress = progress
  }

  private var id: String { lesson.header.id }
  private var wasSolved: Bool { progress.state(of: id) == .done && !progress.isOnlyTestedOut(id) }

  /// The step's index, or nil if there's no bookmark or the lesson no longer has its step.
  private var index: Int? {
    let steps = progress.bookmarkedSteps(in: id)
    return lesson.steps.lastIndex { steps.contains($0.id) }
  }

  /// The index of the furthest step since the learner went back from the end, if they have.
  private var rereadIndex: Int? {
    let step = progress.rereadStep(in: id)
    return lesson.steps.firstIndex { $0.id == step }
  }

  /// The index of the step to go back to from the end: the first goal that's left, or what was jumped over.
  private var unfinishedIndex: Int? {
    guard index == lesson.steps.count - 1 else { return nil }
    var run = LessonRun(lesson)
    run.restore(progress)
    if progress.isOnlyRead(id) { return lesson.steps.map(\.id).firstIndex(of: run.unsolvedStep ?? "") }
    return run.hasMissedMost && lesson.steps.last?.isRecap == true ? firstMissedStep : nil
  }

  /// The id of the step to open the lesson at.
  package var openingStep: String? {
    (rereadIndex ?? unfinishedIndex ?? index).map { lesson.steps[$0].id } ?? progress.currentStep(in: id)
  }

  /// The index of the first step that the learner jumped over, and hasn't been back to.
  package var firstMissedStep: Int? {
    let missed = progress.missedSteps(in: id)
    return lesson.steps.firstIndex { missed.contains($0.id) }
  }

  /// Returns the changes that bring the bookmark up to a visit. It never moves backward.
  ///
  /// - Parameter landing: The index of the step that the learner jumped to, if this is their first act since.
  package func changes(following run: LessonRun, landing: Int?) -> [CourseProgress.Change] {
    guard !run.hasJustJumped else { return [] }
    let changes: [CourseProgress.Change]
    if run.isFinished, wasSolved || run.isSolved {
      changes = [.finish(id)]
    } else {
      // The step may be one that a newer release added, where the learner should find it after upgrading.
      let unknown = [progress.currentStep(in: id)].compactMap(\.self).filter { lesson.step($0) == nil }
      let displacements = unknown.map { CourseProgress.Change.displace(step: $0, lesson: id) }
      changes =
        displacements + [
          .reach(step: lesson.steps[max(index ?? 0, run.stepIndex)].id, lesson: id),
          .miss(steps: missedSteps(at: run.stepIndex, landing: landing), lesson: id),
          .reread(step: rereadStep(following: run, hasLanded: landing != nil), lesson: id),
        ] + (run.isReadToEnd ? [.read(id)] : [])
    }
    return progress.applying(changes) == progress ? [] : changes
  }

  /// Returns a visit that begins with a jump toward a step, and knows what it has jumped over.
  package func visit(jumpingTo step: String) -> LessonRun {
    var run = LessonRun(lesson)
    let target = lesson.steps.firstIndex { $0.id == step } ?? 0
    run.restore(progress.applying([.miss(steps: missedSteps(at: target, landing: target), lesson: id)]))
    // Someone who has read most of it and reached every goal has finished, and isn't only looking at the end.
    let hasReachedGoals = run.unsolvedStep == nil && run.goalCount.total > 0
    let hasReadMost = (index ?? 0) >= lesson.steps.count / 2
    let finishes = target == lesson.steps.count - 1 && hasReadMost && hasReachedGoals && !wasSolved
    run.hasJustJumped = lesson.challenge == nil && !finishes
    return run
  }

  private func rereadStep(following run: LessonRun, hasLanded: Bool) -> String? {
    guard !run.isFinished else { return nil }
    if let rereadIndex { return lesson.steps[max(rereadIndex, run.stepIndex)].id }
    // Turning back a few pages from the end doesn't begin another reading.
    guard let start = unfinishedIndex, hasLanded || run.stepIndex <= start else { return nil }
    return run.step.id
  }

  private func missedSteps(at current: Int, landing: Int?) -> [String] {
    guard !wasSolved else { return [] }
    let jumpedOver = lesson.steps.prefix(landing ?? 0).dropFirst(index.map { $0 + 1 } ?? 0).map(\.id)
    let seen = [current, landing ?? current].map { lesson.steps[$0].id }
    return (progress.missedSteps(in: id) + jumpedOver).filter { !seen.contains($0) }
  }
}
