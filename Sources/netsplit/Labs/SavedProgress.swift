import Platform
import App
import Console
import Lessons

/// The learner's progress, for a subcommand that should keep working even if it can't be saved. Problems are
/// printed as warnings.
struct SavedProgress {
  private(set) var current = Lessons.CourseProgress()
  private let files: UserFiles

  init(files: UserFiles = UserFiles(environment: ProcessInfo.processInfo.environment)) {
    self.files = files
    guard files.hasStateFolder else { return }
    adopt(files.progressFile.read())
  }

  /// Reads the progress, and brings it along to any of a library's lessons that have new ids.
  init(in library: LessonLibrary) {
    self.init()
    for change in current.changes(followingRenamesIn: library) { apply(change) }
  }

  /// Applies a change, and saves it on top of whatever other processes have written.
  mutating func apply(_ change: Lessons.CourseProgress.Change) {
    guard files.hasStateFolder, files.createFolders() else {
      printError("netsplit: progress can't be saved: \(files.unavailableReason)")
      current.apply(change)
      return
    }
    adopt(files.progressFile.apply([change], fallingBackTo: current))
  }

  private mutating func adopt(_ outcome: ProgressFile.Outcome) {
    current = outcome.progress
    if let problem = outcome.problem { printError("netsplit: \(problem)") }
  }
}
