import Conditions
import Engine
import Sessions

/// A learner's way through a lesson: the current page, the answers, and the goals reached so far.
///
/// Every change is in this file, and `LessonRunQueries.swift` has what the screen reads. A run changes only
/// the session that its methods receive, and reads no clock.
package struct LessonRun: Sendable {
  package let lesson: Lesson
  /// Whether every page and paragraph is shown whatever was skipped, so that an author can read them.
  package let isPreview: Bool
  /// Whether the learner plays only the stretch goal, as the test of a chapter.
  package private(set) var isTestOut = false
  package private(set) var isFinished = false
  /// The result of the lesson's scorecard; nil without one, and until the lesson is finished.
  package private(set) var grade: Scorecard.Grade?

  let outline: LessonOutline
  /// The maximum number of events in one run.
  let mostEvents: Int
  private(set) var stepState: StepState
  private(set) var pageState = PageState(Page())
  private(set) var sheet = AnswerSheet()
  private(set) var tasks = TaskRecord()
  private(set) var runs = PageRuns()
  /// The indices of the steps that led to this one, for the way back.
  private(set) var path: [Int] = []
  /// The real time since the learner last pressed a key.
  private(set) var idleTime = Duration.zero

  package init(_ lesson: Lesson, mostEvents: Int = LessonLimits.events, isPreview: Bool = false) {
    self.lesson = lesson.withReorderedOptions
    self.isPreview = isPreview
    self.mostEvents = mostEvents
    outline = LessonOutline(self.lesson)
    stepState = StepState(0, of: self.lesson)
  }

  /// Returns the session with which a lesson begins.
  package static func session(for lesson: Lesson) -> Session { Session(lesson.scenario) }

  /// Restores the answers and goals that the progress file has for this lesson.
  package mutating func restore(_ progress: Progress) {
    sheet.restore(progress.answers(in: lesson.header.id))
    tasks.earlierGoals = progress.goals(in: lesson.header.id)
  }

  // MARK: Opening

  /// Opens a step at its first page. An unknown id opens the first step.
  package mutating func open(step id: String?, in session: inout Session) {
    let index = lesson.steps.firstIndex { $0.id == id } ?? 0
    if runs.isEmpty { playRuns(ofStepsBefore: index, in: &session) }
    path = []
    stepState = StepState(index, of: lesson)
    session.note(lesson: place)
    sheet.enterStep(at: position, in: outline)
    open(page: 0, in: &session)
  }

  /// Plays the runs of earlier steps for a learner who begins in the middle, because pages refer to them.
  private mutating func playRuns(ofStepsBefore end: Int, in session: inout Session) {
    let names = lesson.runs(neededFrom: end)
    for entry in outline.entries where entry.position.step < end {
      guard let name = entry.page.runName, names.contains(name) else { continue }
      stepState = StepState(entry.position.step, of: lesson)
      stepState.pageIndex = entry.position.page
      if case .run(let run) = page.task { begin(lesson.scenario(of: run), named: run.name, in: &session) }
      if page.isContrast { _ = replayContrast(in: &session) }
      finishRun(in: &session)
      pageState.replayEnd = nil
    }
  }

  /// Opens only the stretch goal of the lesson. Returns false if the lesson has none.
  package mutating func openStretch(in session: inout Session) -> Bool {
    guard let stretch = outline.entries.first(where: \.page.isStretch)?.position else { return false }
    isTestOut = true
    open(step: lesson.steps[stretch.step].id, in: &session)
    open(page: stretch.page, in: &session)
    return true
  }

  /// Continues a recorded run that the session has already opened. It finds the page that played the run, and
  /// takes the learner's actions from the recording.
  package mutating func resume(step id: String, from recording: Recording, in session: inout Session) {
    stepState = StepState(lesson.steps.firstIndex { $0.id == id } ?? 0, of: lesson)
    stepState.pageIndex = pages.firstIndex { $0.begins(runNamed: session.name) } ?? 0
    stepState.actions = LearnerActions(recordedIn: recording, replayedBy: session)
    pageState = PageState(page)
    sheet.resetPredictions(at: position, in: outline)
    switch page.task {
    case .read: pageState.stage = .done
    case .question(let question, _): if answer(to: question.id) != nil { pageState.stage = .done }
    case .goal: if tasks.reachedStretchEarlier(on: page) { pageState.stage = .done }
    default: break
    }
    runs = PageRuns(bookmarkedIn: session, on: outline.entries(before: position))
    watchAgain(&session)
  }

  /// Opens a page of the current step.
  ///
  /// - Parameter afresh: Whether the page's run begins again even if it was played before.
  package mutating func open(page index: Int, in session: inout Session, afresh: Bool = false) {
    let wasRunChanged = pageState.hasChangedRun
    stepState.pageIndex = min(max(0, index), pages.count - 1)
    pageState = PageState(page, answers: sheet, tasks: tasks)
    if !tasks.isCompleted(page, at: position) { sheet.reopenPredictions(at: position, in: outline) }
    if !afresh, page.runName != nil, let run = runs[position] {
      show(played: run, in: &session)
    } else if case .run(let run) = page.task {
      begin(lesson.scenario(of: run), named: run.name, in: &session)
    } else if page.isStretch, page.allowed == nil {
      begin(lesson.scenario, named: "stretch", in: &session)
    } else if let allowed = page.allowed, let name = allowed.reset {
      let preceding = runs.settingsSource(for: position, in: outline, session: session)
      begin(lesson.scenario(for: allowed, after: preceding), named: name, in: &session)
    } else {
      showEarlierRun(discardingChanges: wasRunChanged, in: &session)
    }
    watchAgain(&session)
    pageState.wasDoneAtOnce = stage == .done
  }

  /// Shows the run that was played on this page before.
  private mutating func show(played run: Run, in session: inout Session) {
    session.open(run, observer: observer)
    switch page.task {
    case .run: pageState.stage = .done
    case .contrast:
      pageState.stage = .done
      pageState.replayEnd = run.end.instant
    default: stepState.actions.verbs = run.verbs
    }
  }

  /// Shows the end of the run that the page refers to. If the learner has played it further, that stays.
  private mutating func showEarlierRun(discardingChanges: Bool, in session: inout Session) {
    guard let (run, isOwn) = runs.latest(before: position, in: outline) else {
      if page.isReadOnly, !outline.hasRun(before: position) { pageState.earlierRunEnd = .zero }
      return
    }
    if discardingChanges || session.name != run.name || session.end < run.end.instant
      || session.scenario != run.scenario
    {
      session.open(run)
    } else if session.now < session.end {
      session.seek(to: session.end)
    }
    if page.isReadOnly, !isOwn { pageState.earlierRunEnd = run.end.instant }
  }

  private func begin(_ scenario: Scenario, named name: String, in session: inout Session) {
    session.begin(scenario, name: name, observer: observer)
  }

  /// Nil if there's nothing to evaluate, so that such a page doesn't have to replay its run.
  private var observer: LessonObserver? {
    if goal == nil, step.watches.isEmpty, columns.isEmpty { return nil }
    return LessonObserver(goal: goal, watches: step.watches, columns: columns, evidence: evidence)
  }

  // MARK: Turning pages

  /// Goes on to the next page. If something is missing, it returns a sentence that says what.
  package mutating func next(in session: inout Session) -> String? {
    if stage == .open, runEnd != nil {
      finishRun(in: &session)
      return isTooLong(session)
        ? tooLong : "This is the end of the run. Press Enter to continue, or < to rewind."
    }
    if stage == .open, !pageState.wasWarned {
      pageState.wasWarned = true
      return page.reminder
    }
    let isSkip = stage == .open && page.isSkippable
    var leavesOut = isSkip && skipTask()
    leavePage(&session)
    openNext(in: &session)
    while !isFinished, isPageEmpty(in: session) {
      leavesOut = isSkip
      openNext(in: &session)
    }
    pageState.followsSkip = leavesOut
    if isFinished, !isTestOut { grade = lesson.scorecard?.grade(scorecardRun) }
    return nil
  }

  /// Goes back to the previous page of the lesson.
  package mutating func previous(in session: inout Session) {
    let returnsToTask = isFinished && tasks.skipped.contains(position)
    isFinished = false
    grade = nil
    if returnsToTask { return open(page: pageIndex, in: &session) }
    leavePage(&session)
    repeat { openPrevious(in: &session) } while isPageEmpty(in: session) && position != .first
  }

  private mutating func openNext(in session: inout Session) {
    if isTestOut {
      isFinished = true
    } else if pageIndex + 1 < pages.count, !endsStep(at: pageIndex) {
      open(page: pageIndex + 1, in: &session)
    } else if let next = nextStep(in: session) {
      let extendedPath = path + [stepIndex]
      open(step: next, in: &session)
      path = extendedPath
    } else {
      isFinished = true
    }
  }

  private mutating func openPrevious(in session: inout Session) {
    if pageIndex > 0 { return open(page: pageIndex - 1, in: &session) }
    // A step that a branch jumped over is skipped on the way back, too.
    guard let index = path.popLast() ?? (stepIndex > 0 ? stepIndex - 1 : nil) else { return }
    stepState = StepState(index, of: lesson)
    session.note(lesson: place)
    open(page: pages.indices.first(where: endsStep) ?? pages.count - 1, in: &session)
  }

  /// Returns the id of the first branch whose condition holds, or else that of the following step.
  private func nextStep(in session: Session) -> String? {
    let evidence = evidenceWithGoals
    let branch = step.branches.first { Evaluator($0.condition).holds(in: session.world, evidence: evidence) }
    return branch?.step ?? lesson.steps.dropFirst(stepIndex + 1).first?.id
  }

  /// Whether the step ends early at a page. The rest of a step is the outcome of its goal, replay or wait, so
  /// skipping the task skips the rest too.
  private func endsStep(at index: Int) -> Bool {
    !isPreview && !tasks.isCompleted(pages[index], at: PagePosition(step: stepIndex, page: index))
  }

  /// Records that the page's task is being skipped. Returns whether that leaves out a page or a verdict.
  private mutating func skipTask() -> Bool {
    tasks.skipped.insert(position)
    let untested = sheet.takePredictions(askedBefore: position, in: outline)
    return !untested.isEmpty || pageIndex + 1 < pages.count && endsStep(at: pageIndex)
  }

  /// Whether the page has nothing to show: its goal was reached by earlier runs, or all its prose is left out
  /// and it has at most a quiz about that prose.
  private func isPageEmpty(in session: Session) -> Bool {
    switch page.task {
    case .goal: wasDoneAtOnce && !page.hasOwnRun && page.prose.isEmpty && scored.isEmpty
    case .read, .question(_, isPrediction: false): !page.prose.isEmpty && prose(in: session).isEmpty
    default: false
    }
  }

  /// Keeps the learner's own run under its name when the learner leaves the page.
  private mutating func leavePage(_ session: inout Session) {
    if stage == .done { tasks.skipped.remove(position) }
    guard goal != nil || page.task == .act, page.allowed?.reset != nil else { return }
    // A reached goal has kept its run already, unless settings can still be changed afterward.
    guard stage == .open || page.allowed?.holdsTime == true, !session.branches.commands.isEmpty else {
      return
    }
    // Replays and values that name this run expect it to have reached its goal.
    if stage == .done || goal == nil { session.bookmark(session.name) }
    runs.record(session.kept(as: session.name), at: position)
  }

  // MARK: Restarting

  /// Begins the step again from the scenario's start, with the same seed.
  package mutating func restart(in session: inout Session) {
    if stage == .open, goal != nil { stepState.tries += 1 }
    stepState.actions = LearnerActions()
    session.note(lesson: place)
    pageState.replayEnd = nil
    let isOwn = page.allowed?.reset != nil || goal != nil
    if !isOwn, let index = pages[..<pageIndex].lastIndex(where: \.beginsRun) {
      // This page only asks about an earlier run, so the page of that run is opened again.
      return open(page: index, in: &session, afresh: true)
    }
    if case .run(let run) = page.task {
      pageState.stage = .open
      begin(lesson.scenario(of: run), named: run.name, in: &session)
    } else if page.runName == nil, let (run, _) = runs.latest(before: position, in: outline) {
      session.open(run)
    } else {
      let scenario = lesson.scenario(for: page.allowed, after: session.run)
      begin(scenario, named: page.allowed?.reset ?? session.name, in: &session)
    }
    watchAgain(&session)
  }

  /// Begins the learner's own run again with another number of nodes, which no command changes in a run.
  package mutating func begin(with setting: Command, in session: inout Session) {
    stepState.actions = LearnerActions()
    session.note(lesson: place)
    let scenario = lesson.scenario(for: page.allowed, after: session.run).beginning(with: setting)
    begin(scenario, named: page.allowed?.reset ?? session.name, in: &session)
    watchAgain(&session)
  }

  /// Restores the commands and claims from before a restart, because the restart was undone.
  package mutating func takeBackRestart(from before: LessonRun, in session: inout Session) {
    stepState.actions = before.stepState.actions
    watchAgain(&session)
  }

  // MARK: Questions and hints

  /// Picks an option of the open question by its number on the screen.
  package mutating func pick(_ option: Int) {
    guard let question = page.question, stage == .open else { return }
    if (1...question.options.count).contains(option) { pageState.picked = option }
    pageState.wasWarned = false
  }

  /// Rates the picked option from 1 (a guess) to 3 (certain). Nil removes the rating.
  package mutating func rate(_ confidence: Int?) {
    if isQuestionOpen, picked != nil { pageState.confidence = confidence }
  }

  /// Removes the pick, so that the learner can choose again.
  package mutating func unpick() {
    guard stage == .open else { return }
    pageState.picked = nil
    pageState.confidence = nil
  }

  /// Commits the picked option. If something is missing, it returns a sentence that says what.
  package mutating func commit(in session: inout Session) -> String? {
    guard case .question(let question, let isPrediction) = page.task, stage == .open else { return nil }
    guard let picked else { return page.reminder }
    let option = question.options[picked - 1]
    let answer = Answer(question: question.id, option: option.number, sure: sure, isRight: option.isRight)
    sheet.record(answer, isPrediction: isPrediction)
    pageState.stage = .done
    refresh(&session)
    return nil
  }

  /// Shows one more hint. If there is none, it returns a sentence that says so.
  package mutating func hint() -> String? {
    guard !pageState.hints.isEmpty else { return "There is no hint on this page." }
    guard pageState.hints.hasMore else { return "That was the last hint." }
    pageState.hints.showNext()
    tasks.recordHint(on: page)
    return nil
  }

  /// Returns the next command of the last hint; nil if that hint has no commands or isn't shown yet.
  package mutating func handOutCommand() -> String? { pageState.hints.nextCommand() }

  // MARK: Following the run

  /// Records that the learner gave a command.
  package mutating func note(verb: String, in session: inout Session) {
    if playEnd != nil, CommandText.names.contains(verb) { pageState.hasChangedRun = true }
    stepState.actions.record(verb: verb)
    pageState.wasWarned = false
    refresh(&session)
  }

  /// Records what the learner said of the run. Goals see it after the next `note(verb:in:)`.
  package mutating func note(_ claim: JudgedClaim) { stepState.actions.claims.note(claim) }

  package mutating func note(idle: Duration) { idleTime = idle }

  /// Evaluates the page's conditions over the present run, from its start and after every later event.
  package mutating func watchAgain(_ session: inout Session) {
    session.observe(with: observer)
    refresh(&session)
  }

  /// Updates everything that depends on the session. Call it after a command and after time has passed.
  package mutating func refresh(_ session: inout Session) {
    let evidence = evidenceWithGoals
    let bookmarks = BookmarkedRuns(runs: session.bookmarks)
    session.updateObserver { (observer: inout LessonObserver, world) in
      observer.update(in: world, evidence: evidence, runs: bookmarks)
    }
    guard stage == .open else { return }
    switch page.task {
    case .goal:
      guard (session.observer as? LessonObserver)?.isReached == true else { return }
      if page.allowed?.reset != nil {
        session.bookmark(session.name)
        runs.record(session.kept(as: session.name), at: position)
      }
      completeTask()
    case .await(let wait):
      let isOver = Evaluator(wait.condition).holds(in: session.world, evidence: evidence, runs: bookmarks)
      if isOver { pageState.stage = .done }
    case .run, .contrast:
      if let end = runEnd, session.now >= end || isTooLong(session) { finishRun(in: &session) }
    default: break
    }
  }

  /// Marks the page's goal, run or replay as done, and scores the predictions that were waiting for it.
  private mutating func completeTask() {
    pageState.stage = .done
    tasks.recordCompletion(of: page)
    pageState.scored += sheet.takePredictions(askedBefore: position, in: outline)
  }

  /// Returns the sentence of a watch that has just fired, and removes it from the observer.
  package mutating func takeAlert(in session: inout Session) -> String? {
    var alert: String?
    session.updateObserver { (observer: inout LessonObserver, _) in
      alert = observer.alert
      observer.alert = nil
    }
    pageState.alert = alert.map { (sentence: $0, time: session.now) }
    return alert
  }

  /// Evaluates the page's live values, so that frames can reuse them until something changes.
  package mutating func readLiveValues(in session: Session) {
    let conditions = page.prose.flatMap(\.liveValues)
    guard !conditions.isEmpty else { return }
    pageState.liveValues.update(conditions, in: session, context: liveValueContext)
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
    runs.record(session.kept(as: session.name), at: position)
    completeTask()
  }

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
    pageState.stage = .open
    pageState.replayEnd = session.end
    session.seek(to: .zero)
    refresh(&session)
    return nil
  }
}
