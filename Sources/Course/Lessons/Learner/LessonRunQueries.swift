import Conditions
import Engine
import Sessions

/// The read-only queries on a learner's visit to a lesson. The UI draws the lesson from these.
extension LessonRun {
  /// Creates a fresh session for a lesson.
  package static func makeSession(for lesson: Lesson) -> Session { Session(lesson.scenario) }

  // MARK: Position

  package var stepIndex: Int { stepState.index }
  package var pageIndex: Int { stepState.pageIndex }
  package var step: LessonStep { lesson.steps[stepIndex] }
  /// The pages of the current step.
  package var pages: [Page] { stepState.pages }
  package var page: Page { stepState.pages[stepState.pageIndex] }
  /// The current step, in the form that recordings use.
  package var stepReference: StepReference { lesson.stepReference(at: stepIndex) }
  /// The picture and the panels that the lesson shows in this step.
  package var layout: Layout { stepState.layout }
  var position: PagePosition { PagePosition(step: stepIndex, page: pageIndex) }

  // MARK: The page's task

  /// Whether the page's task is still open or done.
  package var taskState: TaskState { pageState.taskState }
  /// Whether the learner got here by skipping a task, and therefore missed a page or a prediction's result.
  package var followsSkip: Bool { pageState.followsSkip }
  /// Whether the task was already complete when the page opened.
  package var wasDoneOnOpen: Bool { pageState.wasDoneOnOpen }
  package var goal: Goal? { page.goal }
  /// Whether a run's story could name a fault that the learner has yet to find, here or on a later page.
  package var hidesStory: Bool {
    page.activity?.hidesStory == true && taskState == .open
      || outline.entries(after: position).contains { $0.page.activity?.hidesStory == true }
  }
  /// The id of the last step that has a fault to find, if any does.
  package var lastStepHidingStory: String? {
    outline.entries.last { $0.page.activity?.hidesStory == true }.map { lesson.steps[$0.position.step].id }
  }
  /// Returns whether to hide a setting. While the story is hidden, so is any that the learner can't change.
  package func hidesSetting(_ name: String) -> Bool {
    page.activity?.permitsSetting(name) != true && hidesStory
  }
  package static let hiddenSettingsMessage =
    "The settings that you can't change are hidden, because they could give the answer away."
  package var isPrediction: Bool { page.isPrediction }
  /// Whether the page's task is to watch a replay of an earlier run with one setting changed.
  package var isReplayPage: Bool { page.isReplay }
  /// Whether the page's goal comes with a fresh run, which the learner can restart at any time.
  package var hasOwnRun: Bool { page.hasOwnRun }
  /// Whether the page has a replay that the learner hasn't started yet.
  package var awaitsReplay: Bool { isReplayPage && taskState == .open && runEnd == nil }
  /// Whether the page's goal has a run of its own and was reached earlier in this visit, so that any further
  /// try is only for practice.
  var isGoalAlreadyReached: Bool {
    challenge == nil && hasOwnRun && page.goalID.map(reachedGoals.contains) == true
  }
  /// Whether the run is on hold until the learner makes a prediction.
  package var awaitsPrediction: Bool { isPrediction && taskState == .open && page.activity == nil }

  package static let noRunToReplayMessage: StatusText =
    "There's no run to replay yet. \(press: .previousPage) to go back."

  /// Returns the run that this page replays: the learner's own or, if they haven't played it, the author's.
  package func runToReplay(in session: Session) -> Run? {
    guard case .replay(let replay) = page.task else { return nil }
    return session.bookmark(named: replay.originalName)
      ?? lesson.modelRun(named: replay.originalName, among: outline.entries(before: position).map(\.page))
  }

  package var briefing: Briefing? { pageState.briefing }

  /// The page's goal as a game, or nil if it isn't won by making moves.
  package var puzzle: Puzzle? { stepState.puzzles[pageIndex] }

  /// Returns what the learner can do to the run at the playhead.
  package func legalMoves(in session: Session) -> LegalMoves {
    puzzle?.legalMoves(in: session)
      ?? LegalMoves(in: session, activity: page.activity, phase: awaitsPrediction ? .predicting : .playing)
  }

  /// Returns how many moves the learner has left at the playhead, or nil if there's no limit.
  package func movesLeft(in session: Session) -> Int? {
    guard let limit = page.activity?.maxMoves, taskState == .open else { return nil }
    return max(0, limit - MoveCost(of: session.movesSoFar, in: session.world).total)
  }

  /// Returns each part of the page's goal and whether it holds. Once the goal is reached, every part is
  /// reported as holding, even if the run has moved on. A constraint is a part that held at the start.
  package func goalStatus(in session: Session) -> [(label: String, holds: Bool, isConstraint: Bool)] {
    guard let goal else { return [] }
    let results = (session.observer as? LessonObserver)?.checklist(in: session.world) ?? []
    return goal.parts.enumerated().map { index, part in
      let holds = taskState == .done || (results.indices.contains(index) && results[index])
      return (part.label, holds, pageState.constraints.contains(index))
    }
  }

  /// Returns the measurements to show beside a part of the goal, such as `cost: 7`. They're the metrics on
  /// the `panel: settings` line, each beside the first part that reads it, or else beside the very first.
  package func measurements(forPart index: Int, in world: any World) -> [String] {
    guard let goal, page.activity?.hasChosenSettings == true else { return [] }
    let names = (layout.panelArguments["settings"] ?? "").split(separator: " ").map(String.init)
    return names.compactMap { name in
      guard world.schema.metrics.contains(where: { $0.name == name }),
        goal.parts.firstIndex(where: { $0.condition.metrics.contains(name) }) ?? 0 == index,
        let value = world.global(name), value != .none
      else { return nil }
      let metric = world.schema.labeled(Field(name: name, value: value))
      return "\(metric.name): \(abbreviated(metric.value))"
    }
  }

  /// Returns the pause of a watch that has fired, but that `takeAlert` hasn't collected yet.
  package func pendingWatch(in session: Session) -> Pause? {
    guard let observer = session.observer as? LessonObserver, observer.setback == nil else { return nil }
    return observer.alert
  }

  /// Returns when the run reached the page's goal, or nil if it hasn't by the playhead.
  package func goalTime(in session: Session) -> Instant? {
    (session.observer as? LessonObserver)?.goalPosition?.instant
  }

  /// Returns whether the page has an open goal that running the clock could bring closer to its verdict.
  package func goalAwaitsClock(in session: Session) -> Bool {
    guard goal != nil, taskState == .open, !isFinished else { return false }
    if let puzzle { return puzzle.verdict(in: session) == nil }
    return !page.isReadOnly && layout.pairs.isEmpty && session.nextTime != nil && setback(in: session) == nil
  }

  // MARK: Turning pages

  /// Whether the page has a goal or a replay that the learner may leave undone.
  package var canSkip: Bool {
    page.isSkippable && taskState == .open && runEnd == nil && !isFinished && challenge == nil
      && !isGoalRequired
  }

  /// Whether an assignment keeps the learner on this page until they reach its goal.
  var isGoalRequired: Bool { isGoalRequired(on: page) }

  /// Whether the learner has a challenge, a goal or a question in front of them to work out.
  package var isAwaitingAnswer: Bool {
    lesson.challenge != nil || isQuestionOpen || (goal != nil && taskState == .open && !isFinished)
  }

  /// The index of the last step that the learner may jump to. A required goal closes the ones after it.
  package var lastOpenStep: Int {
    outline.entries.first { isGoalRequired(on: $0.page) }?.position.step ?? lesson.steps.count - 1
  }

  private func isGoalRequired(on page: Page) -> Bool {
    lesson.withholdsSolutions && !tasks.isCompleted(page)
      && lesson.gradedGoals.contains { $0.id == page.goalID }
  }

  /// A new observer for the page's goal and watches (conditions that pause the run), or nil if
  /// the page has none. Installing an observer replays the run, so nil saves time.
  var freshObserver: LessonObserver? {
    if goal == nil, step.watches.isEmpty { return nil }
    // The watches belong to the step's run, and would interrupt a scene that plays.
    if !isReplayPage, outline.scene(at: position) != nil { return nil }
    return LessonObserver(goal: goal, watches: step.watches, learnerState: learnerState)
  }

  /// Starts a run in the session, at the moment where this page takes it up.
  func startRun(_ scenario: Scenario, named name: String, in session: inout Session) {
    session.start(scenario, name: name, observer: freshObserver)
    session.advanceIgnoringWatches(to: page.runStart, maxEvents: maxEvents)
  }

  /// Whether the learner, rather than our solution, has made a move or a claim on this page.
  func hasOwnMove(in session: Session) -> Bool {
    page.activity != nil && !isShowingSolution(in: session)
      && !(session.branches.commands.isEmpty && stepState.actions.claims.all.isEmpty)
  }

  /// Whether the page has a run to watch or a goal to reach, and it's under way. A scene doesn't count.
  package func hasStartedTask(in session: Session) -> Bool {
    if case .run = page.task { return session.end > page.runStart }
    return goal != nil && !session.branches.commands.isEmpty
  }

  /// Whether the step ends early at the page with this index, because its task wasn't completed. The step's
  /// pages after a goal or replay discuss its outcome, so skipping the task skips them too.
  func stepEndsEarly(at index: Int) -> Bool {
    !isPreview && !tasks.isResolved(pages[index])
  }

  /// Returns whether the step has a page with this index, and no unresolved task stands before it.
  package func canOpen(page index: Int) -> Bool {
    pages.indices.contains(index) && !(0..<index).contains(where: stepEndsEarly)
  }

  /// Whether the page has nothing to show and should be passed over.
  ///
  /// A goal page is empty if it has no prose or results and earlier runs already reached the goal. A page of
  /// prose is empty if all of that prose is hidden, even if it ends with a quiz.
  func isPageEmpty(in session: Session) -> Bool {
    switch page.task {
    case .goal: wasDoneOnOpen && !page.hasOwnRun && page.prose.isEmpty && scoredPredictions.isEmpty
    case .read, .question(_, isPrediction: false): !page.prose.isEmpty && prose(in: session).isEmpty
    default: false
    }
  }

  // MARK: Prose

  /// Returns the page's paragraphs, except those that describe a task or run that the learner skipped.
  package func prose(in session: Session) -> [Paragraph] {
    if isPreview { return page.prose }
    let filter = ProseFilter(
      earlierPages: outline.entries(before: position), tasks: tasks, runs: runs,
      showsOwnRun: scene(in: session) != nil || page.runName != nil && (!isReplayPage || runEnd != nil))
    return page.prose.filter { filter.allows($0, in: session) }
  }

  /// Evaluates a live value, which is a `{...}` expression in the prose. Returns nil if it's undefined.
  package func value(of condition: CheckedCondition, in session: Session) -> Value? {
    pageState.liveValues.value(of: condition, in: session, context: liveValueContext)
  }

  /// Returns a paragraph with its markup, and with its live values filled in.
  package func markup(of paragraph: Paragraph, in session: Session) -> String {
    paragraph.markup { condition in
      value(of: condition, in: session)?.markup ?? "(nothing yet)"
    }
  }

  var liveValueContext: LiveValues.Context {
    LiveValues.Context(
      isTaskDone: taskState == .done, evaluatesAtEnd: page.describesFinishedRun(when: taskState),
      learnerState: learnerState
    )
  }

  // MARK: The page's run

  /// The end of this page's scripted run or replay, or nil if there isn't one.
  package var runEnd: Instant? {
    switch page.task {
    case .run(let run): lesson.end(of: run)
    case .replay: pageState.replayEnd
    default: nil
    }
  }

  /// The time at which playback stops, which is the end of the run that this page shows or discusses. It's
  /// nil if the learner may keep playing.
  package var playbackEnd: Instant? {
    pageState.hasChangedRun ? nil : runEnd ?? pageState.earlierRunEnd
  }

  /// An estimate of when the learner's run will end: the end of the longest run so far or of the goal's
  /// solution, whichever is later.
  package var estimatedRunEnd: Instant? {
    let latestEnd = runs.latestEnd(on: outline.entries(inPartOf: position))
    return [latestEnd, goal.map(\.id).flatMap(lesson.solution)?.script.until?.instant].compactMap(\.self)
      .max()
  }

  /// Whether the run has hit the lesson's event limit.
  package func hasHitEventLimit(in session: Session) -> Bool { session.world.eventCount >= maxEvents }
  package var eventLimitMessage: StatusText { "This run hit the lesson's limit of \(maxEvents) events." }

  /// The alert that last paused the run on this page, if any.
  package var alert: Alert? { pageState.alert }

  /// Returns the scene that's on screen, if any.
  package func scene(in session: Session) -> LessonScene? {
    session.name == LessonScene.runName ? outline.scene(at: position) : nil
  }

  /// When the scene on the screen starts to play, or nil unless it's what Space would play.
  package var sceneStart: Instant? {
    pageState.hasChangedRun || nextPageScoresPrediction || step.isRecap ? nil : pageState.sceneStart
  }

  /// Returns whether the page's scene goes back over a run that the learner has just seen. It doesn't if
  /// another picture came in between, or if our solution stands in for a run that they skipped.
  package func isRevisitingRun(in session: Session) -> Bool {
    guard case .run(let name, _) = page.scene?.source else { return false }
    let source = outline.entries(before: position).last { entry in
      if case .run(name, _) = entry.page.scene?.source { return false }
      return entry.page.scene != nil || entry.page.runName != nil
    }
    guard let source, source.page.runName == name, let seen = runs[source.position] else { return false }
    if seen.name == source.page.solutionRunName { return true }
    return seen.end.instant >= session.end && seen.commands.starts(with: session.branches.commands)
  }

  /// Whether the page comes after its step's puzzle.
  package var isDebrief: Bool { pages[..<pageIndex].contains(where: \.hasOwnRun) }

  /// Returns what the stage should point at: the pause at which the run has stopped, or the callout of the
  /// page's scene. Returns nil if the playhead has moved since.
  package func pause(in session: Session) -> Pause? {
    if alert?.time == session.now { return alert?.pause }
    guard session.now == pageState.earlierRunEnd, let callout = page.scene?.callout else { return nil }
    return Pause(message: "", callout: callout)
  }

  package func pauseMessage(in session: Session) -> String? {
    alert?.time == session.now ? alert?.message : nil
  }

  /// Returns what to say once the goal is reached. If a watch fired at that moment, its sentence comes first.
  package func winMessage(in session: Session) -> String {
    let verdict = winSummary.map { "\($0)." } ?? goal?.winSentence ?? "Goal reached."
    let isRewound = pageState.movesKeptByRewind.map { session.movesSoFar.starts(with: $0) } == true
    let rewind = isRewound && !isShowingSolution(in: session) ? "You went back in time to win." : nil
    return [pauseMessage(in: session), verdict, rewind].compactMap(\.self).joined(separator: " ")
  }

  // MARK: Questions

  package var answers: [Answer] { answerSheet.answers }
  /// The ids of the answered predictions that no run has scored yet.
  package var unscoredPredictions: [String] { answerSheet.unscoredPredictions }
  /// The ids of the predictions that this page's run has scored.
  package var scoredPredictions: [String] { pageState.scoredPredictions }
  /// The same, even if the run scored them on an earlier visit to the page.
  package var testedPredictions: [String] {
    guard wasDoneOnOpen, scoredPredictions.isEmpty, page.goal == nil, page.scoresPredictions else {
      return scoredPredictions
    }
    return answerSheet.pendingPredictions(at: position, in: outline).filter { hasVerdict(on: $0) }
  }
  /// The on-screen number of the selected option, counting from 1.
  package var selectedOption: Int? { pageState.selectedOption }
  package var isQuestionOpen: Bool { page.question != nil && taskState == .open }
  package func answer(to question: String) -> Answer? { answerSheet.answer(to: question) }
  package func question(_ id: String) -> Question? { lesson.questions.first { $0.id == id } }

  /// Whether the learner has just answered a prediction that the run or replay on the next page will score.
  package var nextPageScoresPrediction: Bool {
    guard case .question(let question, isPrediction: true) = page.task, taskState == .done,
      unscoredPredictions.contains(question.id)
    else { return false }
    switch outline.entries(after: position).first?.page.task {
    case .run, .replay: return true
    default: return false
    }
  }

  /// Whether a question can be marked right or wrong yet. A prediction has to wait for the run that tests it,
  /// and stays unmarked if that run is skipped.
  package func hasVerdict(on question: String) -> Bool {
    !unscoredPredictions.contains(question)
      && outline.entries(testing: question).allSatisfy { tasks.isResolved($0.page) }
  }

  /// The step's pairs of events. Each restart moves five along, so that a new attempt gets new questions.
  package var pairsToAsk: [[EventName]] {
    let start = stepState.restartCount * 5 % max(1, layout.pairs.count)
    return Array(layout.pairs[start...]) + layout.pairs[..<start]
  }

  // MARK: Hints

  /// The hints that have been revealed on this page.
  package var revealedHints: [String] { Array(hintTexts.prefix(pageState.hintLevel)) }
  /// How many hints have been revealed on this page, counting the offer to show the solution.
  package var hintLevel: Int { pageState.hintLevel }
  private var hintTexts: [String] { page.hints.flatMap(\.texts) }
  /// Whether the page has a hint or a solution.
  package var hasHelp: Bool { !page.hints.isEmpty || solution != nil }
  package var hasMoreHints: Bool { pageState.hintLevel < hintTexts.count + (solution == nil ? 0 : 1) }
  /// False once the page shows an outcome in the place of its hints.
  package var isHintUseful: Bool { !isFinished && (taskState == .open || page.task == .read) }
  /// Whether asking for a hint now shows the solution, which takes a win or reading every hint.
  package var offersSolution: Bool { solution != nil && (!hasMoreHints || taskState == .done) }
  /// Whether the task is open and has hints that the learner hasn't started to reveal.
  package var hasUnopenedHints: Bool { taskState == .open && revealedHints.isEmpty && !page.hints.isEmpty }

  /// Whether to suggest a hint without being asked, because a hint's `when:` condition holds.
  package func shouldSuggestHint(in session: Session) -> Bool {
    hasUnopenedHints
      && page.hints.compactMap(\.condition).contains {
        Evaluator($0).holds(in: session.world, learnerState: learnerState)
      }
  }

  // MARK: Results

  /// Whether the learner got to the end by turning pages, rather than by jumping there or nearly there.
  package var isReadToEnd: Bool { isFinished && !hasJustJumped && !hasMissedMost }
  /// Whether they've jumped over at least half of the steps, and haven't made up for it by winning the goals.
  var hasMissedMost: Bool {
    guard tasks.missedSteps.subtracting(tasks.seenSteps).count * 2 >= lesson.steps.count else { return false }
    return unsolvedStep != nil || outline.entries.allSatisfy { $0.page.goal == nil }
  }
  /// The ids of the goals reached during this visit.
  package var reachedGoals: [String] { tasks.reachedGoals }
  /// The keys under which to save the goals and replays that were completed during this visit.
  package var completedTaskKeys: [String] {
    (tasks.reachedGoals + tasks.finishedReplays).compactMap { id in
      outline.entries.first { $0.page.taskID == id }?.page.taskKey
    }
  }
  /// The number of hints that the learner asked for during this visit.
  package var hintCount: Int { tasks.hintCount }
  /// The id of the first step with a goal that the learner hasn't reached on any visit, or nil if
  /// there's none.
  package var unsolvedStep: String? {
    let entry = outline.entries.first { entry in
      entry.page.goal != nil && !tasks.isCompleted(entry.page)
    }
    return entry.map { lesson.steps[$0.position.step].id }
  }
  /// Whether the lesson counts as done, rather than only read: the learner reached every goal.
  package var isSolved: Bool { isReadToEnd && unsolvedStep == nil }
  /// How a finished lesson ended, in a few words.
  package var verdict: String {
    if hasJustJumped || hasMissedMost { return "Recap" }
    return isSolved ? "Lesson done" : "Read, but not solved"
  }

  /// The learner's commands and claims (statements about the run), for evaluating conditions. The
  /// reached goals are left out; `learnerStateWithGoals` includes them.
  package var learnerState: LearnerState {
    LearnerState(
      commandNames: stepState.actions.commandNames,
      claims: stepState.actions.claims.all, tries: stepState.restartCount, idle: idleTime)
  }

  var learnerStateWithGoals: LearnerState {
    var state = learnerState
    state.goals = reachedGoals
    return state
  }

  /// Returns the number of goals that the learner has reached, and the total.
  package var goalCount: (reached: Int, total: Int) {
    let goals = outline.entries.filter { $0.page.goal != nil }
    return (goals.count { tasks.isCompleted($0.page) }, goals.count)
  }
}
