import Conditions
import Engine
import Sessions

/// A learner's visit to a lesson: the current page, their answers, and the goals they've reached.
///
/// A lesson is a sequence of steps, a step is a sequence of pages, and each page has at most one task (see
/// `Page.Task`). Apart from this type's name, "run" always means a simulation run, which the `Session` holds.
///
/// This file has the mutating methods, and `LessonRunQueries.swift` has the read-only queries. The only side
/// effects are on the session that a method receives. Nothing here reads a clock.
package struct LessonRun: Sendable {
  @Boxed package private(set) var lesson: Lesson
  /// Whether to show every page and paragraph even after a skipped task, so that an author can proofread.
  package let isPreview: Bool
  package private(set) var isFinished = false
  /// Whether the learner jumped here, and has yet to turn a page forward, answer a question or make a move.
  package var hasJustJumped = false

  let outline: LessonOutline
  /// The maximum number of events in one run.
  let maxEvents: Int
  private(set) var stepState: StepState
  @Boxed private(set) var pageState = PageState()
  private(set) var answerSheet = AnswerSheet()
  private(set) var tasks = LessonTaskProgress()
  private(set) var runs = PageRuns()
  /// The wall-clock time since the learner last pressed a key.
  private(set) var idleTime = Duration.zero

  package init(_ lesson: Lesson, maxEvents: Int = LessonLimits.maxEvents, isPreview: Bool = false) {
    let lesson = lesson.withShuffledOptions
    self.lesson = lesson
    self.isPreview = isPreview
    self.maxEvents = maxEvents
    outline = LessonOutline(lesson)
    stepState = StepState(0, of: lesson)
  }

  /// Restores the answers and goals that were saved for this lesson, except those that it no longer has.
  package mutating func restore(_ progress: CourseProgress) {
    answerSheet.restore(progress.latestAnswers(in: lesson))
    tasks.restore(progress, in: lesson)
  }

  /// Takes in what the learner did on another visit to the earlier pages, while this one was set aside.
  package mutating func adoptWork(of other: LessonRun) {
    answerSheet.adopt(other.answerSheet, on: outline.entries(before: position).map(\.page))
    tasks.adopt(other.tasks)
  }

  // MARK: Opening

  /// Opens a step at its first page. An unknown id opens the first step.
  package mutating func open(step id: String?, in session: inout Session) {
    let index = lesson.steps.firstIndex { $0.id == id } ?? 0
    if runs.isEmpty { playRuns(ofStepsBefore: index, in: &session) }
    stepState = StepState(index, of: lesson)
    session.record(lesson: stepReference)
    stepState.restoreClaims(from: tasks, in: &session)
    answerSheet.enterStep(at: position, in: outline)
    open(page: 0, in: &session)
  }

  /// Plays the earlier runs that later pages refer to, for a learner who starts partway through the lesson.
  private mutating func playRuns(ofStepsBefore end: Int, in session: inout Session) {
    let names = lesson.runNames(neededFromStep: end)
    for entry in outline.entries where entry.position.step < end {
      guard let name = entry.page.runName, names.contains(name) else { continue }
      stepState = StepState(entry.position.step, of: lesson)
      stepState.pageIndex = entry.position.page
      if case .run(let run) = page.task { startRun(lesson.scenario(of: run), named: run.name, in: &session) }
      // Replaying the author's solution here would give credit for a replay that the learner skipped.
      if case .replay(let replay) = page.task, session.bookmark(named: replay.originalName) != nil {
        _ = startReplay(in: &session)
      }
      finishRun(in: &session)
      pageState.replayEnd = nil
    }
  }

  /// Resumes a recorded run that's already open in the session. This moves to the page that started the run
  /// and recovers the learner's actions from the recording.
  package mutating func resume(step id: String, from recording: Recording, in session: inout Session) {
    stepState = StepState(lesson.steps.firstIndex { $0.id == id } ?? 0, of: lesson)
    stepState.pageIndex = step.page(of: session, in: recording)
    stepState.actions = LearnerActions(recordedIn: recording, replayedBy: session)
    pageState = PageState()
    pageState.brief(on: page, of: lesson, maxEvents: maxEvents)
    answerSheet.resetPredictions(at: position, in: outline)
    switch page.task {
    case .read: pageState.taskState = .done
    case .question(let question, _): if answer(to: question.id) != nil { pageState.taskState = .done }
    default: break
    }
    isFinished = isOnClosingPage
    runs = PageRuns(bookmarkedIn: session, on: outline.entries(before: position))
    for entry in outline.entries where !tasks.isCompleted(entry.page) {
      guard let name = entry.page.solutionRunName, let run = session.bookmark(named: name) else { continue }
      recordSolution(run, on: entry.page, at: entry.position)
    }
    if let index = pages.firstIndex(where: { $0.solutionRunName == session.name }) {
      stepState.actions = LearnerActions()
      return open(page: index, in: &session)
    }
    if session.name == LessonScene.runName {
      return open(page: pages[pageIndex...].firstIndex { $0.scene != nil } ?? 0, in: &session)
    }
    resetObserver(in: &session)
  }

  /// Opens a page of the current step. The index is clamped to the step's pages.
  ///
  /// - Parameter restartingRun: Whether to start the page's run over even if it has already been played.
  package mutating func open(page index: Int, in session: inout Session, restartingRun: Bool = false) {
    let hadChangedRun = pageState.hasChangedRun
    stepState.pageIndex = min(max(0, index), pages.count - 1)
    pageState = PageState(page, answers: answerSheet, tasks: tasks)
    pageState.brief(on: page, of: lesson, maxEvents: maxEvents)
    if !tasks.isResolved(page) { answerSheet.reopenPredictions(at: position, in: outline) }
    var isObserved = false
    if !restartingRun, page.runName != nil, let run = runs[position], run.name != page.solutionRunName {
      reopen(run, in: &session)
    } else if case .run(let run) = page.task {
      startRun(lesson.scenario(of: run), named: run.name, in: &session)
    } else if let activity = page.activity, let name = activity.newRunName {
      startRun(lesson.scenario(for: page), named: name, in: &session)
      isObserved = step.watches.isEmpty  // Starting a run discards its watches' alerts.
    } else if let scene = outline.scene(at: position),
      let run = lesson.run(of: scene, preferring: session.bookmarks)
    {
      if session.run != run || !session.isAtLatest { session.open(run, maxEvents: maxEvents) }
      pageState.earlierRunEnd = session.end
      if !page.isReplay { pageState.sceneStart = lesson.start(of: scene, in: session.run) }
    } else if let run = runForOurAnswer {
      session.open(run)
    } else {
      showEarlierRun(discardingChanges: hadChangedRun, in: &session)
    }
    if isObserved { refresh(&session) } else { resetObserver(in: &session) }
    pageState.wasDoneOnOpen = taskState == .done
    if isOnClosingPage { isFinished = true }
    // The playhead is about to leave the scene's end, which is where the values come from.
    if pageState.sceneStart != nil { cacheLiveValues(in: session) }
  }

  /// Reopens the run from an earlier visit to this page.
  private mutating func reopen(_ run: Run, in session: inout Session) {
    session.open(run, observer: freshObserver)
    switch page.task {
    case .run: pageState.taskState = .done
    case .replay:
      pageState.taskState = .done
      pageState.replayEnd = run.end.instant
    default: stepState.actions.commandNames = run.commandNames
    }
  }

  /// Shows the end of the earlier run that this page discusses. If the learner has played that run past its
  /// scripted end, the extra time is preserved.
  ///
  /// - Parameter discardingChanges: Whether to reopen the saved run because the learner has modified it.
  private mutating func showEarlierRun(discardingChanges: Bool, in session: inout Session) {
    guard let (run, isLearnerRun) = runs.precedingRun(before: position, in: outline) else {
      let scenario = lesson.scenarios[page.part]
      if session.name == LessonScene.runName || session.scenario.system != scenario.system {
        session.start(scenario, name: "main")
      }
      if page.isReadOnly, outline.entries(withRunsBefore: position).isEmpty {
        pageState.earlierRunEnd = .zero
      }
      return
    }
    if discardingChanges || session.name != run.name || session.end < run.end.instant
      || session.scenario != run.scenario
    {
      session.open(run)
    } else if session.now < session.end {
      session.seek(to: session.end)
    }
    if page.isReadOnly, !isLearnerRun { pageState.earlierRunEnd = run.end.instant }
  }

  // MARK: Turning pages

  /// Moves to the next page. If the task isn't done, this plays the page's run to the end or reminds the
  /// learner instead.
  ///
  /// - Parameter skipping: Whether to leave a goal or a replay undone.
  /// - Returns: A message for the learner if the page didn't change, or nil if it did.
  package mutating func nextPage(in session: inout Session, skipping: Bool = false) -> StatusText? {
    if challenge != nil {
      isFinished = taskState == .done
      return isFinished ? nil : "Not won yet. \(press: .hint) for a hint, or \(key: .leave) to leave."
    }
    if taskState == .open, isGoalAlreadyReached {
      // Giving up on another try doesn't undo the win.
      pageState.taskState = .done
      if let run = runs[position] { session.open(run) }
    }
    if taskState == .open, runEnd != nil {
      finishRun(in: &session)
      return hasHitEventLimit(in: session)
        ? eventLimitMessage
        : "This is the end of the run. \(press: .enter) to continue, or \(key: .startOver) to start over."
    }
    if isGoalRequired { return "In this assignment, you have to reach the goal to go on." }
    if taskState == .open, !(page.isSkippable ? skipping : pageState.wasWarned) {
      pageState.wasWarned = true
      return setback(in: session) == nil
        ? page.reminder
        : "This attempt is over. \(press: .undo) to go back, \(key: .startOver) to start over, "
          + "or \(key: .skip) to skip."
    }
    let isSkipping = taskState == .open && page.isSkippable
    var didOmitContent = isSkipping && skipTask()
    hasJustJumped = false
    leavePage(&session)
    openNextPage(in: &session)
    while !isFinished, isPageEmpty(in: session) {
      didOmitContent = isSkipping
      openNextPage(in: &session)
    }
    pageState.followsSkip = didOmitContent
    return nil
  }

  /// Moves to the previous page.
  package mutating func previousPage(in session: inout Session) {
    let returnsToSkippedTask = isFinished && tasks.skippedPages.contains(position)
    isFinished = false
    if returnsToSkippedTask { return open(page: pageIndex, in: &session) }
    leavePage(&session)
    repeat { openPreviousPage(in: &session) } while isPageEmpty(in: session) && position != .first
  }

  private mutating func openNextPage(in session: inout Session) {
    if pageIndex + 1 < pages.count, !stepEndsEarly(at: pageIndex) {
      open(page: pageIndex + 1, in: &session)
    } else if stepIndex + 1 < lesson.steps.count {
      open(step: lesson.steps[stepIndex + 1].id, in: &session)
    } else {
      isFinished = true
    }
  }

  private mutating func openPreviousPage(in session: inout Session) {
    if pageIndex > 0 {
      open(page: pageIndex - 1, in: &session)
      return
    }
    guard stepIndex > 0 else { return }
    stepState = StepState(stepIndex - 1, of: lesson)
    session.record(lesson: stepReference)
    stepState.restoreClaims(from: tasks, in: &session)
    open(page: pages.indices.first(where: stepEndsEarly) ?? pages.count - 1, in: &session)
  }

  /// Marks the page's task as skipped. Returns true if that makes the learner miss a later page or the result
  /// of a prediction.
  private mutating func skipTask() -> Bool {
    tasks.skippedPages.insert(position)
    let untestedPredictions = answerSheet.takePredictions(askedBefore: position, in: outline)
    return !untestedPredictions.isEmpty || pageIndex + 1 < pages.count && stepEndsEarly(at: pageIndex)
  }

  /// Prepares to leave the page: clears its skipped flag if the task is now done, and saves the learner's run
  /// if the page has one.
  private mutating func leavePage(_ session: inout Session) {
    tasks.seenSteps.insert(step.id)
    if taskState == .done { tasks.skippedPages.remove(position) }
    if isShowingSolution(in: session) {
      // The solution's answers mustn't count for the learner when they come back.
      stepState.actions = LearnerActions()
      session.record(lesson: stepReference)
      return
    }
    guard goal != nil || page.task == .experiment, page.activity?.newRunName != nil else { return }
    // A run that reached the goal was saved at that moment.
    guard taskState == .open, !session.branches.commands.isEmpty, !tasks.wasOnlyShown(page) else { return }
    // Don't bookmark a run that missed its goal, because later pages that use the bookmark assume success.
    if goal == nil { session.bookmark(session.name) }
    runs.record(session.runUpToPlayhead(named: session.name), at: position)
  }

  // MARK: Restarting

  /// Notes that a lost attempt has gone back, so that a win can say so. Keeping nothing is starting over.
  ///
  /// - Parameter carriesMove: Whether a move that came after the loss is about to be made here instead.
  package mutating func didRewind(to session: Session, carriesMove: Bool = false) {
    pageState.movesKeptByRewind = session.movesSoFar.isEmpty && !carriesMove ? nil : session.movesSoFar
  }

  /// Forgets a rewind once undo has taken back what it kept.
  package mutating func didUndo(to session: Session) {
    guard let kept = pageState.movesKeptByRewind else { return }
    if session.movesSoFar.count < max(kept.count, 1) { pageState.movesKeptByRewind = nil }
  }

  /// Restarts the page's run from the beginning of the scenario, with the same seed.
  package mutating func restart(in session: inout Session) {
    let wasSolution = isShowingSolution(in: session)
    if taskState == .open || wasSolution, goal != nil { stepState.restartCount += 1 }
    stepState.actions = LearnerActions()
    session.record(lesson: stepReference)
    pageState.replayEnd = nil
    pageState.movesKeptByRewind = nil
    if scene(in: session) != nil, !isDebrief { return open(page: pageIndex, in: &session) }
    if isGoalAlreadyReached || wasSolution { pageState.taskState = .open }
    let isLearnerRun = page.activity?.newRunName != nil || goal != nil
    if !isLearnerRun, let index = pages[..<pageIndex].lastIndex(where: \.startsRun) {
      // This page only discusses an earlier run, so go back to the page that started it.
      open(page: index, in: &session, restartingRun: true)
      return
    }
    if case .run(let run) = page.task {
      pageState.taskState = .open
      startRun(lesson.scenario(of: run), named: run.name, in: &session)
    } else if page.runName == nil, let (run, _) = runs.precedingRun(before: position, in: outline) {
      session.open(run)
    } else {
      let scenario = lesson.scenario(for: page)
      startRun(
        scenario, named: page.activity?.newRunName ?? (wasSolution ? "main" : session.name), in: &session)
    }
    resetObserver(in: &session)
  }

  /// Copies the learner's good moves to a run that earns no credit, and returns the steps that remain.
  package mutating func startSolution(in session: inout Session) -> [SolutionStep] {
    guard let name = page.solutionRunName, solution != nil else { return [] }
    tasks.recordHint()
    let opening = openingToKeep(in: session)
    restart(in: &session)
    startSolutionRun(named: name, after: opening, in: &session)
    pageState.taskState = .open
    isFinished = false
    resetObserver(in: &session)
    return solutionSteps(in: session, after: opening)
  }

  /// Restores the learner's recorded actions, which a restart cleared.
  ///
  /// - Parameter snapshot: A copy of this value from before the restart.
  package mutating func undoRestart(from snapshot: LessonRun, in session: inout Session) {
    stepState.actions = snapshot.stepState.actions
    // The snapshot of a resumed lesson is from after the restart.
    stepState.actions.commandNames =
      (stepState.actions.commandNames + session.branches.commands.map(\.content.name)).uniqued()
    resetObserver(in: &session)
  }

  // MARK: Questions and hints

  /// Selects an option of the open question by its on-screen number, counting from 1.
  package mutating func selectOption(_ option: Int) {
    guard let question = page.question, taskState == .open else { return }
    if (1...question.options.count).contains(option) { pageState.selectedOption = option }
    pageState.wasWarned = false
  }

  /// Clears the selection, so that the learner can choose again.
  package mutating func clearSelection() {
    guard taskState == .open else { return }
    pageState.selectedOption = nil
  }

  /// Submits the selected option. Returns a reminder if nothing is selected.
  package mutating func submitAnswer(in session: inout Session) -> StatusText? {
    guard case .question(let question, let isPrediction) = page.task, taskState == .open else { return nil }
    guard let number = selectedOption else { return page.reminder }
    let option = question.options[number - 1]
    let answer = Answer(question: question.id, option: option.number, isCorrect: option.isCorrect)
    answerSheet.record(answer, isPrediction: isPrediction)
    hasJustJumped = false
    pageState.taskState = .done
    refresh(&session)
    return nil
  }

  /// Reveals the next hint or, after the last one, the offer to show the solution.
  package mutating func revealHint() {
    guard hasMoreHints, isHintUseful else { return }
    pageState.hintLevel += 1
    if !offersSolution { tasks.recordHint() }
  }

  // MARK: Tracking the run

  /// Records that the learner ran a command.
  package mutating func record(commandName: String, in session: inout Session) {
    if playbackEnd != nil, CommandText.commandNames.contains(commandName) { pageState.hasChangedRun = true }
    stepState.actions.record(commandName: commandName)
    if hasJustJumped, hasOwnMove(in: session) { hasJustJumped = false }
    // A page without a goal only asks the learner to try something, so one move is enough.
    pageState.wasWarned = page.task == .experiment
    refresh(&session)
  }

  /// Records a claim, which is the learner's statement about the run, such as the order of two events. The
  /// goal isn't rechecked until the next `record(commandName:in:)`.
  package mutating func record(_ claim: CheckedClaim) { stepState.actions.claims.record(claim) }

  package mutating func record(idleTime duration: Duration) { idleTime = duration }

  /// Installs a new observer for the page's conditions. The session replays the current run to bring the
  /// observer up to date.
  package mutating func resetObserver(in session: inout Session) {
    session.observeFromStart(with: freshObserver)
    refresh(&session)
  }

  /// Updates everything that depends on the session. Call it after a command and after time has passed.
  package mutating func refresh(_ session: inout Session) {
    let state = learnerStateWithGoals
    let bookmarks = BookmarkedRuns(runs: session.bookmarks)
    session.updateObserver { (observer: inout LessonObserver, world) in
      observer.update(in: world, learnerState: state, runs: bookmarks)
    }
    if pageState.update(observedWin(in: session)) { isFinished = false }
    if isGoalAlreadyReached, attemptSetback(in: session) != nil {
      pageState.taskState = .open
    }
    guard taskState == .open else { return }
    switch page.task {
    case .goal:
      guard (session.observer as? LessonObserver)?.isGoalReached == true else { return }
      if isShowingSolution(in: session) { return finishSolution(in: &session) }
      if page.activity?.newRunName != nil {
        session.bookmark(session.name)
        runs.record(session.runUpToPlayhead(named: session.name), at: position)
      }
      hasJustJumped = false
      completeTask()
    case .run, .replay:
      if let end = runEnd, session.now >= end || hasHitEventLimit(in: session) { finishRun(in: &session) }
    default: break
    }
  }

  /// Lets the lesson go on with our solution in place of the learner's run, unless they have one.
  private mutating func finishSolution(in session: inout Session) {
    pageState.taskState = .done
    pageState.scoredPredictions += answerSheet.takePredictions(askedBefore: position, in: outline)
    session.bookmark(session.name)
    guard !isGoalAlreadyReached else { return }
    if challenge == nil, let name = page.runName { session.bookmark(name) }
    recordSolution(session.runUpToPlayhead(named: session.name), on: page, at: position)
  }

  private mutating func recordSolution(_ run: Run, on page: Page, at position: PagePosition) {
    if let id = page.goalID { tasks.shownGoals.insert(id) }
    runs.record(run, at: position)
  }

  /// Marks the page's goal, run or replay as done, and scores the predictions that were waiting for it.
  private mutating func completeTask() {
    pageState.taskState = .done
    tasks.recordCompletion(of: page, with: stepState.actions.claims)
    pageState.scoredPredictions += answerSheet.takePredictions(askedBefore: position, in: outline)
  }

  /// Returns and clears the message of a watch (a condition that pauses the run) that has just fired.
  package mutating func takeAlert(in session: inout Session) -> String? {
    var pause: Pause?
    session.updateObserver { (observer: inout LessonObserver, _) in
      pause = observer.alert
      observer.alert = nil
    }
    pageState.alert = pause.map { Alert(pause: $0, time: session.now) }
    return pause?.message
  }

  /// Evaluates the `{...}` expressions in the page's prose, so that frames can reuse the values.
  package mutating func cacheLiveValues(in session: Session) {
    let conditions = page.prose.flatMap(\.liveValues)
    guard !conditions.isEmpty else { return }
    pageState.liveValues.update(conditions, in: session, context: liveValueContext)
  }

  /// Plays this page's run to the end, saves it and scores the predictions.
  package mutating func finishRun(in session: inout Session) {
    guard let end = runEnd else { return }
    // The learner is skipping to the end, so discard the alerts that would normally pause the run.
    while session.now < end, !hasHitEventLimit(in: session) {
      let remainingEvents = maxEvents - session.world.eventCount
      guard session.advance(to: end, maxEvents: remainingEvents) == .paused else { break }
      _ = takeAlert(in: &session)
    }
    if case .run(let run) = page.task { session.bookmark(run.name) }
    runs.record(session.runUpToPlayhead(named: session.name), at: position)
    completeTask()
  }

  /// Replays an earlier run with one setting changed, as the page specifies, and rewinds the replay for the
  /// learner to watch. Predictions are scored when playback reaches the end.
  ///
  /// - Returns: A message if there's nothing to replay, or nil on success.
  package mutating func startReplay(in session: inout Session) -> StatusText? {
    guard case .replay(let replay) = page.task else { return "Nothing to replay on this page." }
    guard let original = runToReplay(in: session) else { return Self.noRunToReplayMessage }
    let run = Session.makeReplay(of: original, named: replay.name, with: replay.command)
    session.open(run, observer: freshObserver)
    // Allow up to 10 s more for pending operations to get a response or time out.
    for _ in 0..<100 {
      let hasPendingOperations = session.world.history.contains { $0.status == .pending }
      guard hasPendingOperations, !hasHitEventLimit(in: session) else { break }
      session.advance(by: .milliseconds(100))
    }
    session.bookmark(replay.name)
    pageState.taskState = .open
    pageState.replayEnd = session.end
    session.seek(to: .zero)
    refresh(&session)
    return nil
  }
}
