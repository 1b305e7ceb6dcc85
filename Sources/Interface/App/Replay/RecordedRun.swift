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
  let source: WordSource
  /// In a design challenge that hasn't changed, the verdicts that its attacks give the run's design.
  private(set) var designTry: DesignTry?
  /// The same for its story, even if the challenge has been reworded.
  private var attack: AttackedDesign?
  private(set) var page: ReplayedPage?
  private(set) var predictions: [ReplayedPrediction] = []

  init(_ run: Run, at step: StepReference?, of attempt: RecordedAttempt, in recording: LoadedRecording) {
    self.run = run
    self.step = step
    self.attempt = attempt
    self.recording = recording
    let lesson = step.flatMap { step in
      recording.lesson(at: step)?.seeded(toMatch: step, seed: run.scenario.seed)
    }
    self.lesson = lesson
    let isWithheld = step.map { lesson?.withholdsSolutions ?? recording.withholds($0.lesson) } ?? false
    source = WordSource(of: attempt, at: step, in: lesson, isWithheld: isWithheld)
    if let lesson, let result = lesson.design?.judge(recorded: run) {
      if case .lesson = source { designTry = result }
      attack = AttackedDesign(result.design, beatenBy: result.losses.first, playing: run.scenario, of: lesson)
    }
    let hasPage = source.usesLesson && attempt.page != nil && pageIndex != nil
    let play = hasPage ? screen(showing: Session(run.scenario, name: run.name)) : nil
    page =
      play.flatMap { ReplayedPage(of: $0, bookmarks: bookmarks) }
      ?? source.words.flatMap { ReplayedPage(recorded: $0[.premise], showsRun: !attempt.summary.isWatched) }
    let usesRecordedWords = source.words != nil && !isWithheld
    predictions = recording.predictions(
      testedBy: attempt, in: play?.lesson, usesRecordedWords: usesRecordedWords)
  }

  var bookmarks: [Run] { recording.contents.bookmarks }

  /// The index of the attempt's page in the step as it is now, where an edit may have moved it.
  private var pageIndex: Int? {
    if case .lesson = source { return attempt.page }
    return step.flatMap { lesson?.step($0.step) }?.page(
      ofRunNamed: run.name, isWatched: attempt.summary.isWatched)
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
    play.controller.storyTracker = preparation?.tracker
    play.controller.tellWholeStory(scriptBy: scriptAuthor, attribution: attribution) {
      _ = progress?.report((1 + 4 * $0) / 5)
    }
    if Cancellation.isRequested { throw .canceled }
    return ReplayedRun(self, on: play, mismatch: mismatch, verdict: verdict)
  }

  /// Simulates and checks the run, for whoever wants only its goal, its verdict and its debrief.
  func replayWithoutStory() throws(ReplayError) -> ReplayedRun {
    let (session, mismatch) = Session.replaying(run)
    try check(mismatch)
    return ReplayedRun(
      self, on: screen(showing: session), mismatch: mismatch, verdict: try verdict(on: session))
  }

  /// Does the same as `replay(after:progress:)`, but if that takes a while, it keeps passing the part that's
  /// ready to `preview`.
  func replay(progress: any ProgressReporting, preview: (ReplayedRun) -> Instant?) throws(ReplayError)
    -> ReplayedRun
  {
    // A program's recording may stop short, and another version's may not be the same run at all.
    let schema = run.scenario.system.schema
    guard !schema.isExternal, [nil, schema.description.version].contains(run.scenario.version) else {
      return try replay(progress: progress)
    }
    var play = screen(showing: Session(run.scenario, name: run.name))
    play.controller.tellWholeStory(scriptBy: scriptAuthor, attribution: attribution)
    guard let tracker = play.controller.storyTracker, !hidesStory(on: play) else {
      return try replay(progress: progress)
    }
    var preparation = RunPreparation(of: run, toldBy: tracker)
    var isChecked = false
    var wanted: Instant?
    try preparation.finish(reportingTo: progress) { ready in
      play.cut(to: ready.session)
      play.controller.storyTracker = ready.tracker
      play.controller.findCaptions(upTo: ready.time)
      wanted = ReplayedRun(previewing: self, on: play, upTo: ready.time).flatMap(preview)
    } inspect: { (preparation: inout RunPreparation) throws(ReplayError) in
      if let wanted { preparation.hurry(to: wanted) }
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
    let goal = step.flatMap { lesson?.step($0.step)?.goal(ofRunNamed: run.name) }
    let claimed = source.usesLesson ? goal?.winSentence : source.words?[.win].first
    return try CheckedVerdict(of: attempt, winSentence: goal?.winSentence, claimedSentence: claimed) {
      // Free play has no goal to win or lose.
      guard let step else { return [] }
      if let designTry { return [designTry.isWon ? .won : .lost] }
      let judged = session.judged(at: attempt.verdictMark)
      // Today's goal can vouch only for its own labels.
      let isTodaysGoal = source.words.map { $0[.goal] == goal?.parts.map(\.label) } ?? true
      guard let lesson, isTodaysGoal else { return [.won, .lost] }
      let results = lesson.possibleResults(of: judged, at: step)
      guard LessonEdit(since: step, in: lesson)?.preservesRun == true else { return results }
      // The edit may have changed the rules, so another result is no sign of a forgery.
      let current = lesson.possibleResults(of: judged, atEdited: step)
      return current == [attempt.summary.result] ? current : results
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
    position.page = pageIndex
    position.runNotes = recording.contents.runNotes
    position.origin = recording.contents.origin
    position.scenarioFileLines = recording.contents.scenarioFileLines
    let lesson = fittingLesson.map { LessonRun($0) }
    // Free play would start on a story of its own, so it's given nothing to tell.
    var play = PlayScreen(
      resuming: position, lesson == nil ? Session(run.scenario) : session, lesson)
    // The verdict is checked separately, so nothing has to watch the goal.
    play.becomeReplay(of: session)
    play.controller.source.attack = attack
    return play
  }
}

extension Lesson {
  /// Returns the lesson as an assignment had it, if that's where a run with a student's own seed is from.
  fileprivate func seeded(toMatch step: StepReference, seed: UInt64) -> Lesson {
    guard LessonEdit(since: step, in: self) == .runs else { return self }
    let assigned = seeded(seed)
    return LessonEdit(since: step, in: assigned)?.preservesRun == false ? self : assigned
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
