import Engine
import Sessions

/// Whose moves a run has. The raw value is what the screen calls the run.
package enum RunOrigin: String, Sendable {
  case learner = "your run"
  case solution = "our solution"
  case example = "an example run"
}

extension LessonRun {
  /// Returns whose run is on the screen, or nil if there's no doubt: it's the learner's turn, or they have
  /// yet to have one.
  package func origin(in session: Session) -> RunOrigin? {
    if isShowingSolution(in: session) || discussesOurAnswer { return .solution }
    let earlierPages = outline.entries(before: position).lazy.map(\.page)
    guard !isPreview, !isFinished, !step.isRecap, page.activity == nil,
      earlierPages.contains(where: { $0.activity?.hasMoves == true })
    else { return nil }
    switch scene(in: session)?.source {
    case .script: return .example
    case .run(let name, _):
      let origin = origin(ofRunNamed: name, in: session)
      guard origin == .learner else { return origin }
      // If the learner's run never got to the scene's pause, the scene comes from ours.
      let shown = session.run
      guard let own = session.bookmark(named: name), own.end.instant >= shown.end.instant else {
        return .solution
      }
      return own.copy(upTo: shown.end, named: name).commands == shown.commands ? .learner : .solution
    case nil:
      if earlierPages.contains(where: { $0.solutionRunName == session.name }) { return .solution }
      if earlierPages.contains(where: { $0.activity?.newRunName == session.name }) { return .learner }
      return origin(ofRunNamed: session.name, in: session)
    }
  }

  /// Returns what to call the run on the screen, or nil if there's no doubt whose it is.
  package func runLabel(in session: Session) -> String? {
    guard let origin = origin(in: session) else { return nil }
    let name = if case .run(let name, _) = scene(in: session)?.source { name } else { session.name }
    // The moves are the same, but with a setting changed, it's not a run that anyone has played.
    let isRerun = outline.entries.contains { $0.page.isReplay && $0.page.runName == name }
    return isRerun && origin != .example ? "a rerun" : origin.rawValue
  }

  /// Returns whose run a scene or a replay gets if it asks for this name.
  package func origin(ofRunNamed name: String, in session: Session) -> RunOrigin? {
    guard let entry = outline.entries.first(where: { $0.page.runName == name }) else { return nil }
    switch entry.page.task {
    case .run: return .example
    case .replay(let replay):
      let origin = origin(ofRunNamed: replay.originalName, in: session)
      return origin == .learner && session.bookmark(named: name) == nil ? .solution : origin
    default:
      return session.bookmark(named: name) != nil && !tasks.wasOnlyShown(entry.page) ? .learner : .solution
    }
  }
}
