import Engine
import Panels
import Stories

/// The replay that a lesson's last page offers, told as text.
enum PlainReplay {
  static let offer = "Type \(LessonView.replayKey) for a replay of what you did."

  /// Retells the learner's last win in a lesson, or else their last attempt, or says why it can't.
  static func paragraphs(ofLesson id: String, in app: App) -> [String] {
    let sittings = LessonSittings(lesson: id, files: app.files, library: app.library)
    guard app.play?.course.hasReplay == true, sittings.pathToReplay != nil else {
      return [
        app.autosaver.recorder.failure ?? "There's nothing to replay yet. Type previous, and try a goal."
      ]
    }
    do {
      let loader = ReplayLoader(files: app.files, library: app.library, drills: DrillCatalog())
      let (recording, start) = try loader.lastWin(inLesson: id)
      let replayed = try recording.simulate(attempt: start.attempt)
      let title = "Replay: \(recording.attempts[start.attempt].summary.title)"
      let goal = replayed.goal.map { ["Goal: \($0)"] } ?? []
      let lines = replayed.narration.sorted { $0.onset < $1.onset }
      return [title] + goal + lines.map { "- \(storyTimeText($0.onset)): \($0.text)" }
    } catch { return ["\(error)"] }
  }
}
