import Lessons
import Sessions

/// The recordings of one lesson or challenge, which are where its unfinished moves are kept.
struct LessonSittings: Sendable {
  static let noAttemptsNotice = "There's nothing to replay yet. Go back with Backspace, and try a goal."

  let lesson: String
  let files: UserFiles
  let library: LessonLibrary

  /// The lesson's id, and those that it has replaced.
  private var ids: [String] { [lesson] + library.successors.filter { $1.contains(lesson) }.keys }

  /// The files whose names fit, newest first. Some may be of a system, or of a lesson with a longer id.
  private var candidates: [UserFiles.RecordingEntry] {
    files.listRecordings().filter { file in ids.contains { file.name.hasPrefix($0 + "-") } }
  }

  /// The latest sitting with a win or, failing that, with any attempt.
  var pathToReplay: String? {
    var fallback: String?
    for file in candidates {
      guard let summary = RecordingSummary(reading: file.path), ids.contains(summary.lesson ?? "") else {
        continue
      }
      if summary.attempts.contains(where: { $0.result == .won }) { return file.path }
      if fallback == nil, !summary.attempts.isEmpty { fallback = file.path }
    }
    return fallback
  }

  /// Returns what to name a recording that began by taking over a replay of a lesson.
  static func takeoverName(for lesson: String) -> String { "\(lesson)-takeover" }

  static func lookName(for lesson: String) -> String { "\(lesson)-look" }

  /// Returns whether a sitting began away from the learner's place, as a takeover or a look.
  func isSideTrip(_ file: UserFiles.RecordingEntry) -> Bool {
    (ids.map(Self.takeoverName) + ids.map(Self.lookName)).contains { file.name.hasPrefix($0 + "-") }
  }

  /// Returns the latest sitting, provided that it ended at the learner's saved step. A challenge has no saved
  /// step. A side trip counts only if it's what brought them there.
  func latest(endingAt step: String?) -> (file: UserFiles.RecordingEntry, recording: Recording)? {
    let candidates = candidates
    let sideTrips = candidates.filter {
      step != nil && isSideTrip($0) && RecordingSummary(reading: $0.path)?.step == step
    }
    for group in [candidates.filter { !isSideTrip($0) }, sideTrips] {
      guard let file = group.first(where: { ids.contains(RecordingSummary(reading: $0.path)?.lesson ?? "") }),
        let (recording, _) = try? files.readRecording(file.path, systems: library.systems),
        step == nil || recording.lesson?.step == step
      else { continue }
      return (file, recording)
    }
    return nil
  }
}
