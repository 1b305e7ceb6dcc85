/// A word that asks to go on with the course, either by itself or in place of a lesson's name.
enum ResumeWord {
  /// Whatever the menu would offer to resume or, failing that, the next lesson.
  case lastRun
  /// The track's first unfinished lesson.
  case nextLesson

  init?(_ word: String) {
    switch word.lowercased() {
    case "continue", "resume": self = .lastRun
    case "start", "begin", "next": self = .nextLesson
    default: return nil
    }
  }
}
