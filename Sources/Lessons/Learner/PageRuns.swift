import Engine
import Sessions

/// The run that was played on each page, saved so that the learner can page back and forth.
struct PageRuns: Sendable {
  /// Oldest first, with at most one run per page.
  private var entries: [(position: PagePosition, run: Run)] = []

  init() {}

  /// Recovers the given pages' runs from a session's bookmarks.
  init(bookmarkedIn session: Session, on pages: some Sequence<LessonOutline.Entry>) {
    for entry in pages {
      guard let name = entry.page.runName, let run = session.bookmark(named: name) else { continue }
      record(run, at: entry.position)
    }
  }

  var isEmpty: Bool { entries.isEmpty }
  /// The end of the longest run, or nil if no time has passed in any of them.
  var latestEnd: Instant? { entries.map(\.run.end.instant).filter { $0 > .zero }.max() }

  subscript(position: PagePosition) -> Run? { entries.last { $0.position == position }?.run }

  mutating func record(_ run: Run, at position: PagePosition) {
    entries.removeAll { $0.position == position }
    entries.append((position, run))
  }

  func mostRecent(among positions: [PagePosition]) -> Run? {
    entries.last { positions.contains($0.position) }?.run
  }

  /// Returns the earlier run that a page refers to when it has no run of its own, and whether the learner
  /// played that run rather than a script.
  func latest(before position: PagePosition, in outline: LessonOutline) -> (run: Run, isLearnerRun: Bool)? {
    for entry in outline.entries(before: position).reversed() where entry.page.runName != nil {
      if let run = self[entry.position] {
        return (run, entry.page.activity?.newRunName != nil || entry.page.isStretch)
      }
      // A contrast that wasn't replayed leaves the earlier run on screen, but any other page replaces it.
      if !entry.page.isContrast { return nil }
    }
    return nil
  }

  /// Returns the run that a page inherits its settings from. That's the one on screen, unless the learner has
  /// come back from a later page.
  func settingsSource(for position: PagePosition, in outline: LessonOutline, session: Session) -> Run {
    guard outline.entries(after: position).contains(where: { $0.page.runName == session.name }) else {
      return session.run
    }
    return outline.entries(before: position).compactMap { self[$0.position] }.last ?? session.run
  }
}
