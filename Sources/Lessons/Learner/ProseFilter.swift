import Sessions

/// Keeps a page from reporting what didn't happen.
///
/// A paragraph is left out if it's marked `[after NAME]` and that task was skipped, or if it quotes a run
/// that wasn't played.
struct ProseFilter {
  let earlierPages: ArraySlice<LessonOutline.Entry>
  let tasks: TaskRecord
  let runs: PageRuns
  /// Whether the run on the screen belongs to the page itself.
  let pageHasRun: Bool

  func allows(_ paragraph: Paragraph, in session: Session) -> Bool {
    if let name = paragraph.after {
      let task = earlierPages.last { $0.page.goalID == name || $0.page.isContrast && $0.page.runName == name }
      guard let task, tasks.hasHappened(task.page, at: task.position) else { return false }
    }
    return paragraph.liveValues.allSatisfy { value in
      value.runs.isEmpty
        ? showsExpectedRun(session) : value.runs.allSatisfy { session.bookmark(named: $0) != nil }
    }
  }

  /// Whether the run on the screen is the one that the page's values are about.
  private func showsExpectedRun(_ session: Session) -> Bool {
    if pageHasRun { return true }
    guard let source = earlierPages.lastIndex(where: { runs[$0.position]?.name == session.name }) else {
      return earlierPages.allSatisfy { $0.page.runName == nil }
    }
    return tasks.isCompleted(earlierPages[source].page, at: earlierPages[source].position)
      && !earlierPages[source...].contains { tasks.skipped.contains($0.position) }
  }
}
