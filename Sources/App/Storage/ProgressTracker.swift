import Lessons

/// Turns what the learner does into changes to their progress, and saves those to the progress file.
///
/// Methods that save return a message for the status line, or nil if there's nothing to report.
struct ProgressTracker {
  private(set) var progress: Progress
  /// Why the progress isn't saved; nil if it is.
  private(set) var failure: String?
  private let files: PersonalFiles
  private let storageProblem: String?
  /// Changes that couldn't be written. They're retried with the next change.
  private var unsaved: [Progress.Change] = []
  /// The open lesson's answers and hints that have already been recorded.
  private var recordedAnswers: [LessonRun.Answer] = []
  private var recordedHintCount = 0

  /// - Parameter storageProblem: Why nothing can be saved; nil if the files are writable.
  init(_ progress: Progress, files: PersonalFiles, storageProblem: String?) {
    self.progress = progress
    self.files = files
    self.storageProblem = storageProblem
  }

  /// Sets the baseline for `record(_:in:)`, so that restored answers don't count a second time.
  mutating func startTracking(_ run: LessonRun?) {
    recordedAnswers = run?.answers ?? []
    recordedHintCount = run?.hintsAsked ?? 0
  }

  /// Saves the learner's position in a lesson, and any answers, goals and hints since the last call.
  mutating func record(_ run: LessonRun, in shelf: LessonShelf) -> String? {
    let id = run.lesson.header.id
    let testedOutIDs = lessonsTestedOut(by: run, in: shelf)
    var changes = testedOutIDs.map(Progress.Change.test)
    if let change = changeOfPlace(in: run) { changes.append(change) }
    for answer in run.answers where !recordedAnswers.contains(answer) {
      let kind: Progress.Occasion.Kind = run.lesson.check(answer.question) == nil ? .predict : .check
      let entry = Progress.Answer(
        lesson: id, question: answer.question, option: answer.option, sure: answer.sure,
        isRight: answer.isRight, occasion: occasion(kind, in: id))
      changes.append(.answer(entry))
    }
    if !run.isTestOut, !run.isFinished {
      let recordedGoals = progress.goals(in: id)
      let completedGoals = run.reachedGoals + run.finishedReplays
      changes += completedGoals.filter { !recordedGoals.contains($0) }.map { .goal($0, lesson: id) }
    }
    changes += Array(repeating: .hint(id), count: max(0, run.hintsAsked - recordedHintCount))
    startTracking(run)

    if let problem = apply(changes) { return problem }
    guard !testedOutIDs.isEmpty else { return nil }
    let count = testedOutIDs.count == 1 ? "1 more lesson counts" : "\(testedOutIDs.count) more lessons count"
    return "You tested out of this chapter, so \(count) as done."
  }

  /// Saves an answer that was given in a review.
  mutating func record(reviewed answer: Progress.Answer) -> String? {
    let entry = Progress.Answer(
      lesson: answer.lesson, question: answer.question, option: answer.option, sure: answer.sure,
      isRight: answer.isRight, occasion: occasion(.review, in: answer.lesson))
    return apply([.answer(entry)])
  }

  /// Applies changes and saves them, merged with whatever other processes have written.
  mutating func apply(_ changes: [Progress.Change]) -> String? {
    guard !changes.isEmpty else { return nil }
    if let storageProblem {
      for change in changes { progress.apply(change) }
      failure = storageProblem
      return nil
    }
    unsaved += changes
    return write()
  }

  /// Tries to save the unsaved changes again, since the file may be unlocked or the disk no longer full.
  mutating func retryWrites() {
    if !unsaved.isEmpty { _ = write() }
  }

  /// Erases all progress, keeping a backup of the file.
  mutating func reset() -> String {
    progress = Progress()
    unsaved = []
    recordedAnswers = []
    guard storageProblem == nil else { return "Progress has been reset." }
    let (outcome, backup) = files.progressFile.reset()
    if let problem = outcome.problem { return problem }
    let note = backup.map { " A backup is saved as \($0)." } ?? ""
    return "Progress has been reset. Your recordings are kept.\(note)"
  }

  private mutating func write() -> String? {
    let outcome = files.progressFile.apply(unsaved, known: progress)
    progress = outcome.progress
    if outcome.isWritten { unsaved = [] }
    failure = outcome.isWritten ? nil : outcome.problem
    return outcome.problem
  }

  /// Returns the change that saves the learner's position; nil if it's unchanged or this is a test-out.
  private func changeOfPlace(in run: LessonRun) -> Progress.Change? {
    guard !run.isTestOut else { return nil }
    let id = run.lesson.header.id
    let retryStep = run.isFinished ? run.lesson.scorecard?.step : nil
    let change: Progress.Change =
      run.isPassed ? .finish(id) : .reach(step: retryStep ?? run.step.id, lesson: id)
    var updatedProgress = progress
    updatedProgress.apply(change)
    return updatedProgress == progress ? nil : change
  }

  /// Returns the IDs of the unfinished lessons in the chapter, if the run has just passed its test-out.
  private func lessonsTestedOut(by run: LessonRun, in shelf: LessonShelf) -> [String] {
    guard run.isTestOut, run.hasReachedStretch else { return [] }
    let chapter = shelf.chapter(of: run.lesson.header.id).map(\.id)
    guard chapter.last == run.lesson.header.id else { return [] }
    return chapter.filter { progress.state(of: $0) != .done }
  }

  private func occasion(_ kind: Progress.Occasion.Kind, in lesson: String) -> Progress.Occasion {
    Progress.Occasion(kind, day: files.today, finished: progress.finished(besides: lesson))
  }
}
