import Conditions
import Engine
import Sessions

/// The state of a learner in a lesson: the current page, the answers, and the goals reached so far.
///
/// It changes only the session that its methods receive, and reads no clock.
package struct LessonRun: Sendable {
  package struct Answer: Hashable, Sendable {
    package let question: String
    /// The number of the option in the lesson's text, from 1, and the optional confidence, from 1 to 3.
    package let option: Int
    package let sure: Int?
    package let isRight: Bool
  }
  package enum Stage: Hashable, Sendable {
    /// The task of the page is not done yet.
    case open
    /// The task is done, and Enter goes on.
    case done
  }

  package let lesson: Lesson
  package private(set) var stepIndex = 0 { didSet { layout = lesson.layout(at: stepIndex) } }
  /// The layout of the screen, with the latest settings of all `show` fences up to this step. It is stored
  /// because the screen asks for it many times in every frame.
  package private(set) var layout: Layout
  package private(set) var pageIndex = 0
  package private(set) var pages: [Page] = []
  package internal(set) var stage = Stage.open
  package internal(set) var answers: [Answer] = []
  /// The option as it is numbered on the screen, and the confidence, before the answer is committed.
  package internal(set) var picked: Int?
  package internal(set) var sure: Int?
  /// Predictions that no run has scored yet.
  package internal(set) var unscored: [String] = []
  /// Predictions that the page's run has just scored.
  package internal(set) var scored: [String] = []
  package private(set) var reachedGoals: [String] = []
  /// The goals and replays that were completed before the lesson was left and opened again. They count, but
  /// their runs may be gone, and later pages can need those. Only a stretch goal needs no new run.
  package internal(set) var earlierGoals: [String] = []
  /// The replays that were played to their end, by `Page.taskID`.
  package private(set) var finishedReplays: [String] = []
  /// The pages whose task was skipped during this visit and hasn't been done since.
  var skipped: [[Int]] = []
  /// Whether the learner got to this page by a skip that left something out.
  package internal(set) var followsSkip = false
  /// Whether every page and paragraph is shown whatever was skipped, so that an author can read them.
  package let isPreview: Bool
  package internal(set) var evidence = LearnerState()
  private var claims = Claims()
  /// The number of hints that the learner asked for on this page.
  package internal(set) var hintCount = 0
  /// The number of hints that the learner asked for on all pages.
  package internal(set) var hintsAsked = 0
  /// The number of commands that were handed out from the last hint.
  var handedOut = 0
  /// Whether Enter was pressed although the task is open. Then the next Enter goes on.
  var wasWarned = false
  /// Whether answers were restored, and no step has been opened since.
  var isRestored = false
  package private(set) var isFinished = false
  /// The result of the lesson's scorecard; nil without one, and until the lesson is finished.
  package private(set) var grade: Scorecard.Grade?
  /// Whether the learner plays only the stretch goal, as the test of a chapter.
  package private(set) var isTestOut = false
  /// Whether a stretch goal was reached without a hint.
  package private(set) var hasReachedStretch = false
  var wasHelped = false
  /// The sentence of the watch that paused the run last, and the time.
  package internal(set) var pause: (sentence: String, time: Instant)?
  /// The end of the replay for a contrast; nil until the replay begins.
  private var replayEnd: Instant?
  /// The runs that were played on each page, both scripted runs and those of the learner.
  private(set) var played: [PlayedRun] = []
  /// The end of the earlier run that this page only refers to; nil if the learner may continue it.
  private var spokenEnd: Instant?
  /// Whether the learner has changed a run that was only to be watched. Then it may be played on.
  private(set) var hasChangedRun = false
  /// The steps that led to this one, for the way back.
  private(set) var stepsBefore: [Int] = []
  /// Whether the page was already done when it was opened. Then the learner has not read its prose before.
  package private(set) var wasDoneAtOnce = false
  /// The live values of the page, as they were read last.
  var liveValues = LiveValues()
  /// The maximum number of events in one run.
  private let mostEvents: Int

  package init(_ lesson: Lesson, mostEvents: Int = LessonLimits.events, isPreview: Bool = false) {
    self.isPreview = isPreview
    self.lesson = lesson.withReorderedOptions
    self.mostEvents = mostEvents
    layout = lesson.layout(at: 0)
  }

  package var columns: [RunColumn] { layout.columns }
  package var step: Step { lesson.steps[stepIndex] }
  package var page: Page { pages[min(pageIndex, pages.count - 1)] }
  package var place: LessonStep { lesson.place(ofStep: stepIndex) }
  package var goal: Goal? { if case .goal(let goal, _) = page.task { goal } else { nil } }

  /// Returns the session with which a lesson begins.
  package static func session(for lesson: Lesson) -> Session { Session(lesson.scenario) }

  // MARK: Pages

  /// Opens a step at its first page. An unknown id opens the first step.
  package mutating func open(step id: String?, in session: inout Session) {
    let first = lesson.steps.firstIndex { $0.id == id } ?? 0
    if played.isEmpty { playRuns(ofStepsBefore: first, in: &session) }
    stepsBefore = []
    stepIndex = first
    pages = Page.pages(of: step)
    forgetActs()
    evidence.tries = 0
    session.note(lesson: place)
    if isRestored {
      pageIndex = 0
      unscored = openPredictions
      isRestored = false
    }
    open(page: 0, in: &session)
  }

  /// Plays the runs of earlier steps for a learner who begins in the middle, because pages refer to them.
  private mutating func playRuns(ofStepsBefore end: Int, in session: inout Session) {
    let names = lesson.runs(neededFrom: end)
    for index in lesson.steps.indices.prefix(end) {
      stepIndex = index
      pages = Page.pages(of: step)
      for page in pages.indices {
        pageIndex = page
        guard let name = self.page.runName, names.contains(name) else { continue }
        if case .run(let run) = self.page.task { begin(run, in: &session) }
        if isContrast { _ = replayContrast(in: &session) }
        finishRun(in: &session)
        replayEnd = nil
      }
    }
  }

  /// Opens only the stretch goal of the lesson. Returns false if the lesson has none.
  package mutating func openStretch(in session: inout Session) -> Bool {
    guard let step = lesson.steps.first(where: { Page.pages(of: $0).contains(where: \.isStretch) }) else {
      return false
    }
    isTestOut = true
    open(step: step.id, in: &session)
    open(page: pages.firstIndex(where: \.isStretch) ?? 0, in: &session)
    return true
  }

  /// Continues a recorded run that the session has already opened. It finds the page that played the run, and
  /// takes the learner's actions from the recording.
  package mutating func resume(step id: String, from recording: Recording, in session: inout Session) {
    stepIndex = lesson.steps.firstIndex { $0.id == id } ?? 0
    pages = Page.pages(of: step)
    pageIndex =
      pages.firstIndex { page in
        if case .run(let run) = page.task { return run.name == session.name }
        return page.allowed?.reset == session.name
      } ?? 0
    stage = .open
    hintCount = 0
    wasWarned = false
    evidence.verbs = session.run.verbs
    for claim in recording.claims {
      guard let judged = claim.judged(in: session.world) else { continue }
      note(judged)
      evidence.verbs.append(claim.verb)
    }
    if recording.wasFogged { evidence.verbs.append("node_view") }
    unscored = openPredictions
    switch page.task {
    case .read: stage = .done
    case .question(let question, _): if answer(to: question.id) != nil { stage = .done }
    case .goal: if hasReachedBefore { stage = .done }
    default: break
    }
    played = pagesBefore.compactMap { place, page in
      page.runName.flatMap { session.bookmark(named: $0) }.map { PlayedRun(place: place, run: $0) }
    }
    watch(&session)
    refresh(&session)
  }

  /// - Parameter afresh: Whether the page's run begins again even if it was played before.
  package mutating func open(page index: Int, in session: inout Session, afresh: Bool = false) {
    pageIndex = min(max(0, index), pages.count - 1)
    stage = .open
    defer { hasChangedRun = false }
    hintCount = 0
    wasWarned = false
    scored = []
    followsSkip = false
    if !isCompleted(page, at: position) { unscored += openPredictions.filter { !unscored.contains($0) } }
    picked = nil
    sure = nil
    replayEnd = nil
    spokenEnd = nil
    pause = nil
    switch page.task {
    case .read: stage = .done
    case .question(let question, _):
      if let answer = answer(to: question.id) {
        picked = question.place(of: answer)
        sure = answer.sure
        stage = .done
      }
    case .goal:
      if page.goalID.map(reachedGoals.contains) == true || hasReachedBefore { stage = .done }
    case .act: if page.allowed?.holdsTime == true { stage = .done }
    case .run, .contrast, .await: break
    }
    if afresh || !showPlayed(in: &session) { beginRun(in: &session) }
    watch(&session)
    refresh(&session)
    wasDoneAtOnce = stage == .done
  }
  /// Begins the run of the page, or shows the earlier run that the page refers to.
  private mutating func beginRun(in session: inout Session) {
    switch page.task {
    case .run(let run): begin(run, in: &session)
    case .goal(_, isStretch: true) where page.allowed == nil: begin(lesson.scenario, "stretch", in: &session)
    default:
      if let allowed = page.allowed, let name = allowed.reset {
        return begin(lesson.scenario(for: allowed, after: precedingRun(in: session)), name, in: &session)
      }
      spokenEnd = showSpokenOf(in: &session)
    }
  }
  /// Shows the run that was played on this page before. Returns false if there is none.
  private mutating func showPlayed(in session: inout Session) -> Bool {
    guard page.runName != nil, let run = played(at: [stepIndex, pageIndex], in: session) else { return false }
    session.open(run, observer: observer)
    switch page.task {
    case .run: stage = .done
    case .contrast:
      stage = .done
      replayEnd = run.end.instant
    default: evidence.verbs = run.verbs
    }
    return true
  }
  private mutating func note(played run: Run) {
    played.removeAll { [position] in $0.place == position }
    played.append(PlayedRun(place: position, run: run))
  }

  /// Evaluates the page's conditions over the present run, from its start and after every later event.
  mutating func watch(_ session: inout Session) {
    session.observe(with: observer)
  }
  /// Nil where there is nothing to evaluate, so that such a page need not play its run again.
  private var observer: LessonObserver? {
    if goal == nil, step.watches.isEmpty, columns.isEmpty { return nil }
    return LessonObserver(goal: goal, watches: step.watches, columns: columns, evidence: evidence)
  }

  private mutating func begin(_ scenario: Scenario, _ name: String, in session: inout Session) {
    session.begin(scenario, name: name, observer: observer)
  }

  private mutating func begin(_ run: ScriptedRun, in session: inout Session) {
    begin(lesson.scenario(of: run), run.name, in: &session)
  }

  /// The time at which playback stops: the end of the run that this page shows or refers to. It is nil if the
  /// learner may play on.
  package var playEnd: Instant? {
    page.allowed?.holdsTime == true ? .zero : hasChangedRun ? nil : runEnd ?? spokenEnd
  }

  /// The end of the scripted run or replay on this page; nil if there is none.
  package var runEnd: Instant? {
    switch page.task {
    case .run(let run): lesson.end(of: run)
    case .contrast: replayEnd
    default: nil
    }
  }

  private var hasReachedBefore: Bool { page.isStretch && page.goalID.map(earlierGoals.contains) == true }

  /// Goes on to the next page. If something is missing, it returns a sentence that says what.
  package mutating func next(in session: inout Session) -> String? {
    if stage == .open, runEnd != nil {
      finishRun(in: &session)
      return isTooLong(session)
        ? tooLong : "This is the end of the run. Press Enter to continue, or < to rewind."
    }
    if stage == .open, !wasWarned {
      wasWarned = true
      return reminder
    }
    let isSkip = stage == .open && page.isSkippable
    var leavesOut = isSkip && skipTask()
    leave(&session)
    openNext(in: &session)
    while !isFinished, isEmpty(in: session) {
      leavesOut = isSkip
      openNext(in: &session)
    }
    followsSkip = leavesOut
    if isFinished, !isTestOut { grade = lesson.scorecard?.grade(scorecardRun) }
    return nil
  }
  private mutating func openNext(in session: inout Session) {
    if isTestOut {
      isFinished = true
    } else if pageIndex + 1 < pages.count, !endsStep(at: pageIndex) {
      open(page: pageIndex + 1, in: &session)
    } else if let next = branchTarget(session) ?? stepAfter {
      let before = stepsBefore + [stepIndex]
      open(step: next, in: &session)
      stepsBefore = before
    } else {
      isFinished = true
    }
  }
  private var stepAfter: String? { stepIndex + 1 < lesson.steps.count ? lesson.steps[stepIndex + 1].id : nil }

  /// Keeps the learner's own run under its name when the learner leaves the page.
  private mutating func leave(_ session: inout Session) {
    if stage == .done { skipped.removeAll { [position] in $0 == position } }
    switch page.task {
    case .goal, .act:
      // Dials can still be turned after the goal is reached.
      if stage == .open || page.allowed?.holdsTime == true, page.allowed?.reset != nil,
        !session.branches.commands.isEmpty
      {
        // Replays and values that name this run expect it to have reached its goal.
        if stage == .done || goal == nil { session.bookmark(session.name) }
        note(played: session.kept(as: session.name))
      }
    default: break
    }
  }

  private func branchTarget(_ session: Session) -> String? {
    var evidence = evidence
    evidence.goals = reachedGoals
    return step.branches.first {
      Evaluator($0.condition).holds(in: session.world, evidence: evidence)
    }?.step
  }

  /// Goes back to the previous page of the lesson.
  package mutating func previous(in session: inout Session) {
    let returnsToTask = isFinished && skipped.contains(position)
    isFinished = false
    grade = nil
    if returnsToTask { return open(page: pageIndex, in: &session) }
    leave(&session)
    repeat { openPrevious(in: &session) } while isEmpty(in: session) && position != [0, 0]
  }
  private mutating func openPrevious(in session: inout Session) {
    if pageIndex > 0 { return open(page: pageIndex - 1, in: &session) }
    // A step that a branch has passed over is not met on the way back either.
    guard let before = stepsBefore.popLast() ?? (stepIndex > 0 ? stepIndex - 1 : nil) else { return }
    stepIndex = before
    pages = Page.pages(of: step)
    forgetActs()
    evidence.tries = 0
    session.note(lesson: place)
    open(page: pages.indices.first(where: endsStep) ?? pages.count - 1, in: &session)
  }

  /// Begins the step again from the scenario's start, with the same seed.
  package mutating func restart(in session: inout Session) {
    if stage == .open, goal != nil { evidence.tries += 1 }
    forgetActs()
    session.note(lesson: place)
    replayEnd = nil
    let tries = evidence.tries
    let isOwn = page.allowed?.reset != nil || goal != nil
    if !isOwn, let before = pages[..<pageIndex].lastIndex(where: \.beginsRun) {
      // This page only asks about an earlier run, so the page of that run is opened again.
      return open(page: before, in: &session, afresh: true)
    }
    if case .run(let run) = page.task {
      stage = .open
      begin(run, in: &session)
    } else if !showSpokenOfAfresh(in: &session) {
      begin(
        lesson.scenario(for: page.allowed, after: session.run), page.allowed?.reset ?? session.name,
        in: &session)
    }
    evidence.tries = tries
    watch(&session)
    refresh(&session)
  }

  /// Begins the learner's own run again with another number of nodes, which no command changes in a run.
  package mutating func begin(with setting: Command, in session: inout Session) {
    forgetActs()
    session.note(lesson: place)
    let scenario = lesson.scenario(for: page.allowed, after: session.run).beginning(with: setting)
    begin(scenario, page.allowed?.reset ?? session.name, in: &session)
    watch(&session)
    refresh(&session)
  }

  /// Restores the commands and claims from before a restart, because the restart was undone.
  package mutating func takeBackRestart(from before: LessonRun, in session: inout Session) {
    claims = before.claims
    evidence.verbs = before.evidence.verbs
    evidence.claims = before.evidence.claims
    watchAgain(&session)
  }

  // MARK: Acting

  /// Records that the learner gave a command.
  package mutating func note(verb: String, in session: inout Session) {
    if playEnd != nil, CommandText.names.contains(verb) { hasChangedRun = true }
    let verb = verb.replacing(" ", with: "_")
    if !evidence.verbs.contains(verb) { evidence.verbs.append(verb) }
    wasWarned = false
    refresh(&session)
  }

  /// Records what the learner said of the run. Goals see it after the next `note(verb:in:)`.
  package mutating func note(_ claim: JudgedClaim) {
    claims.note(claim)
    evidence.claims = claims.all
  }
  private mutating func forgetActs() {
    claims = Claims()
    evidence.verbs = []
    evidence.claims = []
  }

  package mutating func note(idle: Duration) { evidence.idle = idle }

  /// Updates everything that depends on the session. Call it after a command and after time has passed.
  package mutating func refresh(_ session: inout Session) {
    var evidence = evidence
    evidence.goals = reachedGoals
    let runs = BookmarkedRuns(runs: session.bookmarks)
    session.updateObserver { (observer: inout LessonObserver, world) in
      observer.evidence = evidence
      for index in observer.parts.indices where observer.answers[index] == false {
        observer.answers[index] = observer.parts[index].holds(in: world, evidence: evidence, runs: runs)
      }
      // Time can reach a goal without any event.
      observer.check(world)
    }
    guard stage == .open else { return }
    switch page.task {
    case .goal:
      guard (session.observer as? LessonObserver)?.isReached == true else { return }
      stage = .done
      if page.isStretch, !wasHelped { hasReachedStretch = true }
      if let id = page.goalID, !reachedGoals.contains(id) { reachedGoals.append(id) }
      if page.allowed?.reset != nil {
        session.bookmark(session.name)
        note(played: session.kept(as: session.name))
      }
      revealPredictions()
    case .await(let wait):
      if Evaluator(wait.condition).holds(in: session.world, evidence: evidence, runs: runs) { stage = .done }
    case .run, .contrast:
      if let end = runEnd, session.now >= end || isTooLong(session) { finishRun(in: &session) }
    default: break
    }
  }

  /// Plays the run of this page to its end, keeps it, and scores the predictions.
  package mutating func finishRun(in session: inout Session) {
    guard let end = runEnd else { return }
    // Watches pause a run only while it is played. Here the learner skips to its end.
    while session.now < end, !isTooLong(session) {
      let left = mostEvents - session.world.eventCount
      guard session.advance(to: end, mostEvents: left) == .paused else { break }
      _ = takeAlert(in: &session)
    }
    if case .run(let run) = page.task { session.bookmark(run.name) }
    if let id = page.taskID, !finishedReplays.contains(id) { finishedReplays.append(id) }
    note(played: session.kept(as: session.name))
    stage = .done
    revealPredictions()
  }

  /// Whether the run has reached the maximum number of events for a lesson.
  package func isTooLong(_ session: Session) -> Bool { session.world.eventCount >= mostEvents }
  package var tooLong: String { "This run hit the lesson's limit of \(mostEvents) events." }

  /// Replays the learner's run with the setting of the contrast, and shows it from its start. The end of the
  /// replay scores the predictions. If there is nothing to replay, it returns a sentence that says so.
  package mutating func replayContrast(in session: inout Session) -> String? {
    guard case .contrast(let contrast) = page.task else { return "Nothing to replay on this page." }
    guard let original = session.bookmark(named: contrast.original) else {
      return "You haven't played the run \(contrast.original) yet. Press Backspace to go back."
    }
    let run = Session.replay(original, as: contrast.name, with: contrast.command)
    session.open(run, observer: observer)
    // Pending operations get up to 10 s more, so that each is answered or times out.
    for _ in 0..<100
    where session.world.history.contains(where: { $0.status == .pending }) && !isTooLong(session) {
      session.advance(by: .milliseconds(100))
    }
    session.bookmark(contrast.name)
    stage = .open
    replayEnd = session.end
    session.seek(to: .zero)
    refresh(&session)
    return nil
  }
}
