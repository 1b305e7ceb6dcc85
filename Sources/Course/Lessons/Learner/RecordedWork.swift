import Sessions

extension LessonStep {
  /// Returns the index of the page on which to resume a recording, given a session that has its last run.
  func page(of session: Session, in recording: Recording) -> Int {
    let pages = Page.pages(of: self)
    if let page = recording.page, pages.indices.contains(page) { return page }
    return pageInProgress(in: recording) ?? pages.firstIndex { $0.startsRun(named: session.name) } ?? 0
  }

  /// Returns the index of the page on which the learner was making moves or claims when a recording of this
  /// step ended, or of the debrief that had returned to them. Returns nil if they were only reading or
  /// watching.
  package func pageInProgress(in recording: Recording) -> Int? {
    guard let run = recording.runs.last else { return nil }
    let pages = Page.pages(of: self)
    guard !pages.contains(where: { $0.solutionRunName == run.name }) else { return nil }
    if run.name == LessonScene.runName,
      let won = pages.lastIndex(where: {
        $0.hasOwnRun && recording.bookmarks.map(\.name).contains($0.runName)
      })
    {
      return pages[won...].firstIndex { $0.scene != nil }
    }
    // A page without a run of its own adds to an earlier one, which was bookmarked as it stood.
    let earlierMoves = recording.bookmarks.last { $0.name == run.name }?.commands ?? []
    let hasClaims = !recording.claims.isEmpty
    if let index = pages.firstIndex(where: { $0.activity?.newRunName == run.name }) {
      return hasClaims || !run.commands.isEmpty ? index : nil
    }
    guard hasClaims || run.name != LessonScene.runName && run.commands != earlierMoves else { return nil }
    return pages.firstIndex { $0.activity != nil && $0.runName == nil }
  }
}
