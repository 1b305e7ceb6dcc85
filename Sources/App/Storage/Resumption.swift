import Lessons
import Sessions

/// A recording that has been reopened and checked against the current model and lesson.
///
/// The file is only appended to if nothing has changed. Otherwise play continues in a new recording, so the
/// original keeps the version and digest that it was made with.
struct Resumption: Sendable {
  /// Where the resumed run is recorded from now on.
  enum Continuation: Sendable {
    case sameFile
    /// The recorded run continues in a new file.
    case copy
    /// The recorded run no longer fits the lesson with this ID, so the step has started over.
    case restart(lesson: String)
  }

  private(set) var play: Play
  private(set) var continuation = Continuation.sameFile

  /// Parses a recording and replays its last run.
  ///
  /// - Throws: `StoreError` if the text has an error or no run.
  init(of text: TextFile, shelf: LessonLibrary, progress: CourseProgress) throws(StoreError) {
    let recording = try Recording(parsing: text, systems: shelf.systems)
    guard let run = recording.runs.last else {
      throw StoreError(message: "\(printablePath(text.path)) doesn't contain a run yet.")
    }
    guard let position = recording.lesson, let source = try? shelf.lesson(position.lesson) else {
      self.init(freePlayOf: run, in: recording)
      return
    }
    var lesson = LessonRun(source)
    lesson.restore(progress)
    let edit = LessonEdit(since: position, in: lesson.lesson)
    if let edit, !edit.preservesRun {
      // Old settings would override an edited scenario.
      self.init(restarting: lesson, at: position, settingsOf: edit == .scenario ? nil : run, edit.summary)
      return
    }
    let session = Session(resuming: run, bookmarks: recording.bookmarks)
    let mismatch = ReplayMismatch(of: run, replayedAs: session.world)
    if let mismatch, mismatch.isInSync != true {
      self.init(restarting: lesson, at: position, settingsOf: run, mismatch.summary)
      return
    }
    let changes = [mismatch?.summary, edit.map { "\($0.summary), but your run still fits" }]
    self.init(Play(resuming: recording, session, lesson), changes: changes.compactMap { $0 })
  }

  private init(freePlayOf run: Run, in recording: Recording) {
    let session = Session(resuming: run, bookmarks: recording.bookmarks)
    let changes = [
      recording.lesson.map { "The lesson \($0.lesson) is missing or has errors, so this is free play" },
      ReplayMismatch(of: run, replayedAs: session.world)?.summary,
    ]
    self.init(Play(resuming: recording, session, nil), changes: changes.compactMap { $0 })
  }

  private init(_ play: Play, changes: [String]) {
    self.play = play
    guard !changes.isEmpty else { return }
    self.play.announce(changes.joined(separator: ". ") + ".", hint: "The original recording is kept.")
    continuation = .copy
  }

  /// - Parameter earlierRun: The run whose settings carry over, if the lesson keeps the learner's settings.
  private init(
    restarting lesson: LessonRun, at position: LessonStep, settingsOf earlierRun: Run?, _ reason: String
  ) {
    play = Play(lesson, LessonRun.session(for: lesson.lesson), step: position.step)
    let hasStep = lesson.lesson.step(position.step) != nil
    if let earlierRun, hasStep, lesson.lesson.inheritsSettings,
      earlierRun.scenario.system == play.session.scenario.system
    {
      play.restartStep(from: lesson.lesson.scenario(withSettingsOf: earlierRun))
    }
    play.announce("\(reason). The \(hasStep ? "step" : "lesson") starts over.")
    continuation = .restart(lesson: position.lesson)
  }
}

extension Play {
  fileprivate mutating func announce(_ message: String, hint: String? = nil) {
    show(.message(message, hint: hint))
    resumeNotice = message
  }

  fileprivate mutating func restartStep(from scenario: Scenario) {
    turnPage { lesson, session in
      session.start(scenario, name: session.name)
      lesson.open(page: 0, in: &session, restartingRun: true)
    }
  }
}
