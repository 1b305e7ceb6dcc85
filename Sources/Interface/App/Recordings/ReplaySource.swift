import Engine
import Lessons
import Sessions

/// Something in the list of recordings.
package enum ReplaySource: Equatable, Sendable {
  case file(String)
  case classic(ClassicFailure)

  var watchRequest: Request {
    switch self {
    case .file(let path): .watch(path)
    case .classic(let failure): .watchClassic(failure)
    }
  }
}

/// Opens recordings and classic failures.
struct ReplayLoader: Sendable {
  let files: UserFiles
  @Boxed private(set) var library: LessonLibrary
  let drills: DrillCatalog

  /// Returns the learner's last win in a lesson or, if they have none, their last attempt.
  ///
  /// - Throws: `StoreError` if there's no attempt, or its recording can't be read.
  func lastWin(inLesson id: String) throws -> (recording: LoadedRecording, start: ReplayMoment) {
    guard let path = LessonSittings(lesson: id, files: files, library: library).pathToReplay else {
      throw StoreError(message: LessonSittings.noAttemptsNotice)
    }
    let recording = try recording(of: .file(path))
    let win = recording.attempts.lastIndex { $0.summary.result == .won }
    return (recording, ReplayMoment(attempt: win ?? recording.attempts.lastPlayedIndex))
  }

  /// - Throws: `StoreError` or `LessonFileError` if there's nothing to watch.
  func recording(of source: ReplaySource) throws -> LoadedRecording {
    switch source {
    case .file(let path):
      return try LoadedRecording(reading: path, files: files, library: library, drills: drills)
    case .classic(let failure):
      let lesson = try library.lesson(failure.lesson)
      if lesson.withholdsSolutions { throw StoreError(message: "This assignment withholds solutions.") }
      if files.loadClasswork?().withheldItems.contains(lesson.header.id) == true {
        throw StoreError(
          message: "This is a solution that your assignment withholds. Solve it there first.")
      }
      guard let attempt = failure.attempt(in: lesson) else {
        throw StoreError(
          message: "The lesson \(failure.lesson) has no solution for the goal \(failure.goal). "
            + "Correct its line in \(CourseOutline.fileName).")
      }
      var recording = LoadedRecording(
        title: failure.title, attempts: [attempt], library: library, drills: drills)
      recording.fileStem = failure.lesson
      recording.author = .authors
      return recording
    }
  }
}
