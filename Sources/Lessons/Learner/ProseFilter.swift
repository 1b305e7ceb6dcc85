import Sessions

/// Keeps a page from describing something that didn't happen.
///
/// A paragraph is hidden if it's marked `[after NAME]` and that task was skipped, or if it quotes a value
/// from a run that wasn't played.
struct ProseFilter {
  let earlierPages: ArraySlice<LessonOutline.Entry>
  let tasks: TaskRecord
  let runs: PageRuns
  /// Whether the run on screen belongs to the page itself.
  let pageHasRun: Bool

  func allows(_ paragraph: Paragraph, in session: Session) -> Bool {
    if let name = paragraph.requiredTask {
      let task = earlierPages.last { $0.page.goalID == name || $0.page.isContrast && $0.page.runName == name }
      guard let task, tasks.hasHappened(task.page, at: task.position) else { return false }
    }
    return paragraph.liveValues.allSatisfy { value in
      value.runs.isEmpty
        ? showsExpectedRun(session) : value.runs.allSatisfy { session.bookmark(named: $0) != nil }
    }
  }

  /// Whether the run on screen is the one that the page's live values describe.
  private func showsExpectedRun(_ session: Session) -> Bool {
    if pageHasRun { return true }
    guard let runIndex = earlierPages.lastIndex(where: { runs[$0.position]?.name == session.name }) else {
      return earlierPages.allSatisfy { $0.page.runName == nil }
    }
    return tasks.isCompleted(earlierPages[runIndex].page, at: earlierPages[runIndex].position)
      && !earlierPages[runIndex...].contains { tasks.skippedPages.contains($0.position) }
  }
}
