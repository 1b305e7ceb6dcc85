import Lessons
import Sessions

/// The check of a hosted student's assignments, which every request passes before it's performed.
struct AssignmentDoor {
  let library: LessonLibrary
  let loadClasswork: @Sendable () -> Classwork

  /// Returns what to ask first, if a request would open assigned work where it earns nothing.
  func question(for request: Request, from screen: any Screen) -> AppQuestion? {
    guard let name = item(openedBy: request, from: screen) else { return nil }
    let review = (screen as? Review).flatMap { $0.challenge == nil ? nil : $0 }
    return loadClasswork().offer(for: name, insteadOf: request, during: review)
  }

  /// There's no `default`, so that a new kind of request can't become a way around the check.
  private func item(openedBy request: Request, from screen: any Screen) -> String? {
    switch request {
    case .openLesson(let id, let step): return library.currentID(of: id, step: step)
    case .visitLesson(let id): return library.currentID(of: id, step: nil)
    case .jump(let name, let step):
      // Someone who's in the lesson has already chosen to practice, unless that's since been ruled out.
      let id = library.currentID(of: name, step: step)
      return (screen as? PlayScreen)?.lesson?.lesson.header.id == id ? ifWithheld(id) : id
    case .openRecap(let id): return ifWithheld(id)
    case .openDrill(let choice):
      // So has someone who starts over.
      return (screen as? any Drill).map { DrillID(of: $0.record) } == choice.id ? nil : choice.id.description
    case .takeOver(let recording, _, _):
      return recording.lesson.map { library.currentID(of: $0.lesson, step: $0.step) }
    case .openRecording(let path):
      guard let summary = RecordingSummary(reading: path) else { return nil }
      // Free play that began on a page leads back into its lesson.
      return (summary.lesson ?? summary.originLesson).map { library.currentID(of: $0, step: summary.step) }
    // The student has just answered the question.
    case .practice, .go: return nil
    // These enter a lesson only by making another request.
    case .openPassage, .review, .watch, .watchMoment, .watchLesson, .watchClassic: return nil
    // These go back to what has passed the check already.
    case .returnToPlayer, .returnToTakeover: return nil
    case .quit, .leave, .openMenu, .repaint, .suspend, .detour, .openLab, .openSystem, .openExample, .openRun,
      .record, .set, .openPalette, .writeFile, .writeNewFile, .writeNewPNG, .export, .runExport,
      .visitScenario, .visitDesign:
      return nil
    }
  }

  private func ifWithheld(_ id: String) -> String? { loadClasswork().withheldItems.contains(id) ? id : nil }
}
