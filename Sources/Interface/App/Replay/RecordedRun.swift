import Engine
import Lessons
import Panels
import Sessions
import Stories

/// An attempt's run as its recording has it, before it has been simulated and checked.
struct RecordedRun {
  let run: Run
  let step: StepReference?
  let attempt: RecordedAttempt
  let recording: LoadedRecording
  /// The lesson as it's installed now, which the run may no longer fit.
  let lesson: Lesson?
  private(set) var page: ReplayedPage?
  private(set) var predictions: [ReplayedPrediction] = []

  init(_ run: Run, at step: StepReference?, of attempt: RecordedAttempt, in recording: LoadedRecording) {
    self.run = run
    self.step = step
    self.attempt = attempt
    self.recording = recording
    lesson = step.flatMap(recording.lesson)
    let play = hasOriginalPage ? screen(showing: Session(run.scenario, name: run.name)) : nil
    page = play.flatMap { ReplayedPage(of: $0, bookmarks: bookmarks) }
    predictions = recording.predictions(testedBy: attempt, in: play?.lesson)
  }

  var bookmarks: [Run] { recording.contents.bookmarks }

  /// Whether we know which page the learner read, and it still says the same.
  private var hasOriginalPage: Bool { attempt.page != nil && hasOriginalStep }

  /// Whether the step is still as the learner read it. If not, none of its text may describe the run.
  var hasOriginalStep: Bool {
    guard let step, let lesson else { return false }
    return LessonEdit(since: step, in: lesson) == nil
  }

  /// Simulates the run, checks it against the recording, and tells its story.
  ///
  /// - Parameter preparation: The work that has already been done, if any.
  /// - Throws: `ReplayError` unless it plays out as it did when it was recorded, or can be a rerun.
  func replay(after preparation: RunPreparation? = nil, progress: (any ProgressReporting)?)
    throws(ReplayError) -> ReplayedRun
  {
    // The story takes about four times as long as the run itself.
    let (session, mismatch) = Session.replaying(run, reusing: preparation?.session) {
      _ = progress?.report($0 / 5)
    }
    if Cancellation.isRequested { throw .canceled }
    try check(mismatch)
    // What the recording says about the outcome is only true of the original run.
    let verdict = mismatch?.preventsPlaying == true ? nil : try verdict(on: session)
    var play = screen(showing: session)
    play.adoptStory(preparation?.tracker)
    play.tellWholeStory(scriptBy: scriptAuthor, attribution: attribution) {
      _ = progress?.report((1 + 4 * $0) / 5)
    }
    if Cancellation.isRequested { throw .canceled }
    return ReplayedRun(self, on: play, mismatch: mismatch, verdict: verdict)
  }

  /// Does the same, but if that takes a while, it keeps passing the part that's ready to `preview`.
  func replay(progress: any ProgressReporting, preview: (ReplayedRun) -> Void) throws(ReplayError)
    -> ReplayedRun
  {
    // A program's recording may stop short, and another version's may not be the same run at all.
    let schema = run.scenario.system.schema
    guard !schema.isExternal, [nil, schema.description.version].contains(run.scenario.version) else {
      return try replay(progress: progress)
    }
    var play = screen(showing: Session(run.scenario, name: run.name))
    play.tellWholeStory(scriptBy: scriptAuthor, attribution: attribution)
    guard let tracker = play.controller.storyTracker, !hidesStory(on: play) else {
      return try replay(progress: progress)
    }
    var preparation = RunPreparation(of: run, toldBy: tracker)
    var isChecked = false
    try preparation.finish(reportingTo: progress) { ready in
      play.cut(to: ready.session)
      play.adoptStory(ready.tracker)
      play.findCaptions(upTo: ready.time)
      ReplayedRun(previewing: self, on: play, upTo: ready.time).map(preview)
    } inspect: { (preparation: inout RunPreparation) throws(ReplayError) in
      // A quiet run's story can take far longer than its simulation, and a mismatch needn't wait for it.
      guard preparation.isSimulated, !isChecked else { return }
      isChecked = true
      try check(ReplayMismatch(of: run, replayedAs: preparation.session.world))
    }
    return try replay(after: preparation, progress: nil)
  }

  private func check(_ mismatch: ReplayMismatch?) throws(ReplayError) {
    guard let mismatch, mismatch.preventsPlaying else { return }
    if recording.allowsReruns, mismatch.rerunNotice != nil { return }
    throw .mismatch(mismatch, release: recording.contents.release)
  }

  private func verdict(on session: Session) throws(ReplayError) -> CheckedVerdict? {
    let winSentence =
      hasOriginalStep ? step.flatMap { lesson?.step($0.step)?.goal(ofRunNamed: run.name) }?.winSentence : nil
    return try CheckedVerdict(of: attempt, winSentence: winSentence) {
      // Free play has no goal to win or lose.
      guard let step else { return [] }
      return lesson?.possibleResults(of: session.judged(at: attempt.verdictMark), at: step) ?? [.won, .lost]
    }
  }

  /// Returns whether the story would give away a fault that the learner didn't find in this sitting.
  func hidesStory(on play: PlayScreen) -> Bool {
    guard let lesson = play.lesson, lesson.hidesStory, recording.author != .authors else { return false }
    return !recording.attempts.contains { other in
      guard case .run(_, let step) = other.content else { return false }
      return other.summary.result == .won && step?.step == lesson.lastStepHidingStory
    }
  }

  private var scriptAuthor: StoryTracker.ScriptAuthor {
    if recording.contents.testFailure != nil { return .chaosTest }
    return step != nil ? .lesson : .init(of: run, in: recording.contents)
  }

  private var attribution: Attribution { recording.attribution(of: attempt) }

  /// The lesson, if its picture and its goal are still those of the run.
  private var fittingLesson: Lesson? {
    guard let step, let lesson, LessonEdit(since: step, in: lesson)?.preservesRun != false else { return nil }
    return lesson.scenarios.contains { $0.system == run.scenario.system } ? lesson : nil
  }

  /// Returns a screen that can only look at the run, and has yet to tell its story.
  private func screen(showing session: Session) -> PlayScreen {
    var position = Recording()
    position.lesson = step
    position.page = attempt.page
    position.origin = recording.contents.origin
    position.scenarioFileLines = recording.contents.scenarioFileLines
    let lesson = fittingLesson.map { LessonRun($0) }
    // Free play would start on a story of its own, so it's given nothing to tell.
    var play = PlayScreen(
      resuming: position, lesson == nil ? Session(run.scenario) : session, lesson)
    // The verdict is checked separately, so nothing has to watch the goal.
    play.becomeReplay(of: session)
    return play
  }
}

extension Session {
  /// Returns a finished run as it was at its verdict, which without a mark is its end.
  func judged(at mark: VerdictMark?) -> Session {
    mark.map { Session(resuming: $0.judgedPart(of: run), reusing: self) } ?? self
  }

  /// Replays a run as far as its recording goes, and compares the result with what was recorded.
  static func replaying(_ run: Run, reusing other: Session? = nil, progress: (Double) -> Void = { _ in })
    -> (session: Session, mismatch: ReplayMismatch?)
  {
    let session = Session(resuming: run, reusing: other, progress: progress)
    let mismatch = ReplayMismatch(of: run, replayedAs: session.world)
    guard let cutoff = mismatch?.truncation?.time else { return (session, mismatch) }
    let recordedPart = run.copy(upTo: Position(max(.zero, cutoff - .microseconds(1))), named: run.name)
    return (Session(resuming: recordedPart), mismatch)
  }
}
