import Lessons
import Sessions

/// A recording that has been reopened and checked against the current versions of its system and lesson.
///
/// Play continues in the same file only if neither the system nor the lesson has changed. Otherwise it
/// continues in a new recording, so the original keeps the version and digest that it was made with.
struct Resumption: Sendable {
  /// Where the resumed run is recorded from now on.
  enum Continuation: Sendable {
    case sameFile
    /// The recorded run continues in a new file.
    case copy
    /// The run can't continue without the learner's program, so it's only played back.
    case readOnly
    /// The recorded run no longer fits the lesson with this ID, so the step has started over.
    case restart(lesson: String)
  }

  private(set) var play: PlayScreen
  private(set) var continuation = Continuation.sameFile

  /// Parses a recording and replays its last run.
  ///
  /// - Throws: `StoreError` if the text can't be parsed or doesn't contain a run.
  init(of text: TextFile, library: LessonLibrary, progress: CourseProgress) throws(StoreError) {
    let recording = try Recording(parsing: text, systems: library.systems)
    guard let run = recording.runs.last else {
      throw StoreError(message: "\(printablePath(text.path)) doesn't contain a run yet.")
    }
    guard let lessonStep = recording.lesson, let lesson = try? library.lesson(lessonStep.lesson) else {
      self.init(freePlayOf: run, in: recording)
      return
    }
    var lessonRun = LessonRun(lesson)
    lessonRun.restore(progress)
    let edit = LessonEdit(since: lessonStep, in: lessonRun.lesson)
    if let edit, !edit.preservesRun {
      self.init(restarting: lessonRun, at: lessonStep, edit.summary)
      return
    }
    let session = Session(resuming: run, bookmarks: recording.bookmarks)
    let mismatch = ReplayMismatch(of: run, replayedAs: session.world)
    if let mismatch, mismatch.isInSync != true {
      self.init(restarting: lessonRun, at: lessonStep, mismatch.summary)
      return
    }
    let changes = [mismatch?.summary, edit.map { "\($0.summary), but your run still fits" }]
    self.init(PlayScreen(resuming: recording, session, lessonRun), changes: changes.compactMap { $0 })
  }

  private init(freePlayOf run: Run, in recording: Recording) {
    guard !run.scenario.system.schema.isExternal else {
      self.init(PlayScreen(replaying: run, of: recording), changes: [])
      continuation = .readOnly
      return
    }
    let session = Session(resuming: run, bookmarks: recording.bookmarks)
    let changes = [
      recording.lesson.map { "The lesson \($0.lesson) is missing or has errors, so this is free play" },
      ReplayMismatch(of: run, replayedAs: session.world)?.summary,
    ]
    self.init(PlayScreen(resuming: recording, session, nil), changes: changes.compactMap { $0 })
  }

  private init(_ play: PlayScreen, changes: [String]) {
    self.play = play
    guard !changes.isEmpty else { return }
    self.play.announce(changes.joined(separator: ". ") + ".", hint: "The original recording is kept.")
    continuation = .copy
  }

  private init(restarting lessonRun: LessonRun, at lessonStep: StepReference, _ reason: String) {
    play = PlayScreen(lessonRun, LessonRun.makeSession(for: lessonRun.lesson), step: lessonStep.step)
    let hasStep = lessonRun.lesson.step(lessonStep.step) != nil
    play.announce("\(reason). The \(hasStep ? "step" : "lesson") starts over.")
    continuation = .restart(lesson: lessonStep.lesson)
  }
}

extension PlayScreen {
  /// Tells a learner who resumes what has changed since they left.
  mutating func announce(_ message: String, hint: String? = nil) {
    show(.message(message, hint: hint))
    resumeNotice = message
  }
}
