import Lessons
import Sessions

/// Saves the learner's work as it happens: the recording of the current run, and their course progress.
struct Autosaver {
  var recorder: Recorder
  var tracker: ProgressTracker
  /// The work to hand in, if the learner is doing an assignment.
  private var submissionFile: SubmissionFile?
  /// Why the latest change to a drill couldn't be saved; nil if it was.
  private var drillFailure: String?
  /// Which files couldn't be read at startup, and where they are now.
  let damageNotice: String?
  /// The same, preceded by why nothing can be saved; nil if all is well.
  let startupProblem: String?

  /// Creates the learner's folders if necessary, and reads their saved progress.
  init(files: UserFiles, library: LessonLibrary) {
    let storageProblem =
      files.createFolders() ? nil : "Nothing from this session will be saved: \(files.unavailableReason)."
    let outcome = files.progressFile.read()
    damageNotice = joinedNotices(outcome.problem, files.checkNewestRecording(systems: library.systems))
    startupProblem = joinedNotices(storageProblem, damageNotice)
    recorder = Recorder(files: files, storageProblem: storageProblem)
    tracker = ProgressTracker(outcome.progress, files: files, storageProblem: storageProblem)
    submissionFile = library.coursework.map { SubmissionFile($0, files: files) }
  }

  var progress: CourseProgress { tracker.progress }

  /// Starts tracking a run that was just opened. The run is recorded only if `destination` isn't nil.
  mutating func start(_ play: inout PlayScreen, recordingTo destination: Recorder.Destination?) {
    tracker.startTracking(play.lesson)
    if let destination { recorder.start(destination, for: &play) }
  }

  /// Saves whatever has changed on the screen.
  mutating func save(_ screen: inout Screen, isPreview: Bool) {
    screen.updatePlay { save(&$0, isPreview: isPreview) }
    if !isPreview { screen.updateDrill { save(&$0) } }
  }

  private mutating func save(_ screen: inout DrillScreen) {
    guard let unsaved = screen.unsaved else { return }
    var failure: String?
    switch screen.destination {
    case .nowhere: break
    case .submission:
      if let unresumable = screen.unresumable { submissionFile?.abandon(unresumable) }
      failure = submissionFile?.record(unsaved, replacing: screen.saved)
    case .progress(let id):
      // The tracker retries a failed write by itself, so we only have to report it.
      let wasFailing = tracker.failure != nil
      let message = tracker.apply([.drill(.init(id: id, drill: unsaved), replacing: screen.saved)])
      if let message, !wasFailing {
        screen.drill.status = message
        screen.notice = message
      }
    }
    // After a failure, every change tries again, but only the first one says so.
    if let failure, drillFailure == nil { screen.drill.status = failure }
    if failure == nil { screen.saved = unsaved }
    drillFailure = failure
  }

  /// Saves the new lines of the run's recording, and the learner's progress in the lesson. Any failure is
  /// reported in the run's status line.
  ///
  /// - Parameter isPreview: Whether an author is previewing the lesson, in which case nothing is saved.
  mutating func save(_ play: inout PlayScreen, isPreview: Bool) {
    // Take the lines even in a preview, so that they don't pile up.
    let lines = play.controller.session.takeLines()
    guard !isPreview else { return }
    if !play.controller.mode.isReplay { recorder.append(lines, of: &play) }
    guard let lesson = play.lesson else { return }
    if let message = tracker.record(lesson) { play.status = message }
    if let message = submissionFile?.record(lesson, in: play.session) { play.status = message }
  }

  /// Returns what a student has yet to be told about their submission, if there's no status line to show it.
  mutating func takeSubmissionNotices() -> [String] { submissionFile?.takeNotices() ?? [] }

  /// Retries any failed writes. Returns a message if some of the learner's work still isn't saved.
  mutating func finish() -> String? {
    tracker.retryWrites()
    if submissionFile?.failure != nil { submissionFile?.save() }
    return submissionFile?.failure ?? drillFailure ?? tracker.failure ?? recorder.failure
      ?? recorder.truncationNotice
  }
}
