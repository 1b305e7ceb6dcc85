/// Which of a lesson's tasks the learner has completed or skipped, and how much help they needed.
struct TaskRecord: Sendable {
  private(set) var reachedGoals: [String] = []
  /// The replays that were played to their end, by `Page.taskID`.
  private(set) var finishedReplays: [String] = []
  /// The goals and replays that were completed on an earlier visit. They still count, but only stretch goals
  /// open as done, because later pages may need the other tasks' runs, which weren't saved.
  var previouslyCompleted: [String] = []
  /// The pages whose task was skipped during this visit and hasn't been done since.
  var skippedPages: Set<PagePosition> = []
  /// The number of hints that the learner asked for on all pages.
  private(set) var hintCount = 0
  /// Whether a stretch goal was reached without a hint.
  private(set) var hasReachedStretchUnaided = false
  private var hadStretchHint = false

  /// Whether a page's task was done, during this visit or an earlier one.
  func isCompleted(_ page: Page, at position: PagePosition) -> Bool {
    guard let id = page.taskID else { return !skippedPages.contains(position) }
    return reachedGoals.contains(id) || finishedReplays.contains(id) || previouslyCompleted.contains(id)
  }

  /// Whether a page's task was done, and the learner didn't skip it the last time through.
  func hasHappened(_ page: Page, at position: PagePosition) -> Bool {
    isCompleted(page, at: position) && !skippedPages.contains(position)
  }

  /// Whether the page has a stretch goal that was reached on an earlier visit.
  func reachedStretchEarlier(on page: Page) -> Bool {
    page.isStretch && page.goalID.map(previouslyCompleted.contains) == true
  }

  /// Records that a page's goal was reached, or that its replay was played to the end.
  mutating func recordCompletion(of page: Page) {
    if page.isStretch, !hadStretchHint { hasReachedStretchUnaided = true }
    guard let id = page.taskID else { return }
    if page.isContrast {
      if !finishedReplays.contains(id) { finishedReplays.append(id) }
    } else if !reachedGoals.contains(id) {
      reachedGoals.append(id)
    }
  }

  mutating func recordHint(on page: Page) {
    hintCount += 1
    if page.isStretch { hadStretchHint = true }
  }
}
