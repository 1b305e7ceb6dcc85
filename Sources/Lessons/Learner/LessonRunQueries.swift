import Conditions
import Engine
import Sessions

/// The read-only queries that the UI uses to draw a lesson.
extension LessonRun {
  // MARK: Position

  package var stepIndex: Int { stepState.index }
  package var pageIndex: Int { stepState.pageIndex }
  package var step: Step { lesson.steps[stepIndex] }
  /// The pages of the current step.
  package var pages: [Page] { stepState.pages }
  package var page: Page { stepState.pages[stepState.pageIndex] }
  /// The current step, in the form that recordings use.
  package var stepReference: LessonStep { lesson.stepReference(at: stepIndex) }
  package var layout: Layout { stepState.layout }
  package var columns: [RunColumn] { stepState.layout.columns }
  var position: PagePosition { PagePosition(step: stepIndex, page: pageIndex) }

  // MARK: The page's task

  package var stage: Stage { pageState.stage }
  /// Whether the learner got to this page by skipping a task, and missed a page or a result because of it.
  package var followsSkip: Bool { pageState.followsSkip }
  /// Whether the task was already complete when the page opened.
  package var wasDoneOnOpen: Bool { pageState.wasDoneOnOpen }
  package var goal: Goal? { page.goal }
  package var isPrediction: Bool { page.isPrediction }
  package var isContrast: Bool { page.isContrast }
  package var hasOwnRun: Bool { page.hasOwnRun }
  /// Whether the page is waiting for the learner to start a contrast's replay.
  package var awaitsReplay: Bool { isContrast && stage == .open && runEnd == nil }
  /// Whether the run is on hold until the learner makes a prediction.
  package var awaitsPrediction: Bool { isPrediction && stage == .open && page.activity == nil }
  /// Whether any earlier page has a contrast.
  package var hasPassedContrast: Bool { outline.entries(before: position).contains(where: \.page.isContrast) }

  /// Whether this step or a later one has a contrast.
  package var hasContrastAhead: Bool {
    outline.entries.contains { $0.position.step >= stepIndex && $0.page.isContrast }
  }

  /// Returns a message explaining why a command isn't allowed on this page, or nil if it is.
  package func refusalMessage(for commandName: String) -> String? {
    if awaitsPrediction { return "Make your prediction first: press an option's number." }
    guard let activity = page.activity, !activity.permits(commandName) else { return nil }
    return
      "This step uses \(activity.commands.joined(separator: ", ")), so \(commandName) isn't available yet."
  }

  /// Returns each part of the page's goal and whether it holds. Once the goal is reached, they all count as
  /// holding.
  package func goalStatus(in session: Session) -> [(label: String, holds: Bool)] {
    guard let goal else { return [] }
    let results = (session.observer as? LessonObserver)?.partResults(in: session.world) ?? []
    return goal.parts.enumerated().map { index, part in
      (part.label, stage == .done || (results.indices.contains(index) && results[index]))
    }
  }

  // MARK: Prose

  /// Returns the page's paragraphs, omitting any that describe something that didn't happen.
  package func prose(in session: Session) -> [Paragraph] {
    if isPreview { return page.prose }
    let filter = ProseFilter(
      earlierPages: outline.entries(before: position), tasks: tasks, runs: runs,
      pageHasRun: page.runName != nil && (!isContrast || runEnd != nil))
    return page.prose.filter { filter.allows($0, in: session) }
  }

  /// Evaluates one of the prose's live values. Returns nil if it has no value.
  package func value(of condition: CheckedCondition, in session: Session) -> Value? {
    pageState.liveValues.value(of: condition, in: session, context: liveValueContext)
  }

  var liveValueContext: LiveValues.Context {
    LiveValues.Context(
      isDone: stage == .done, evaluatesAtEnd: page.describesFinishedRun(at: stage), learnerState: learnerState
    )
  }

  /// The identifiers in the prose's code spans, starting with this page and working backward.
  package var identifiersInProse: [String] {
    outline.entries.filter { $0.position <= position }.reversed().flatMap(\.page.identifiersInProse)
  }

  /// The client operations that a learner is likely to try in this step.
  package var suggestedOperations: [Command] { lesson.operations(upToStep: stepIndex) }

  // MARK: The page's run

  /// The end of this page's scripted run or replay, or nil if there isn't one.
  package var runEnd: Instant? {
    switch page.task {
    case .run(let run): lesson.end(of: run)
    case .contrast: pageState.replayEnd
    default: nil
    }
  }

  /// The time at which playback stops, which is the end of the run that this page shows or discusses. It's
  /// nil if the learner may keep playing.
  package var playbackEnd: Instant? {
    if page.activity?.freezesClock == true { return .zero }
    return pageState.hasChangedRun ? nil : runEnd ?? pageState.earlierRunEnd
  }

  /// An estimate of when the learner's run will end, based on the longest run so far or else on the solution.
  package var estimatedRunEnd: Instant? {
    runs.latestEnd ?? goal?.id.flatMap(lesson.solution)?.script.until?.instant
  }

  /// The end of this page's graded run, if the goal is still open and its solution has no commands, which
  /// means that the learner only has to let it play.
  package var gradedRunEnd: Instant? {
    guard stage == .open, let name = page.runName, lesson.scorecard?.runs.contains(name) == true,
      let id = page.goalID, let script = lesson.solution(of: id)?.script, script.commands.isEmpty
    else { return nil }
    return script.until?.instant
  }

  /// Whether the run has hit the lesson's event limit.
  package func hasHitEventLimit(in session: Session) -> Bool { session.world.eventCount >= maxEvents }
  package var eventLimitMessage: String { "This run hit the lesson's limit of \(maxEvents) events." }

  /// The message of the watch that last paused the run, and when it fired.
  package var alert: (sentence: String, time: Instant)? { pageState.alert }

  /// Returns the message of the watch that paused the run, as long as the playhead hasn't moved since.
  package func pause(in session: Session) -> String? {
    guard let latest = pageState.alert, latest.time == session.now else { return nil }
    return latest.sentence
  }

  // MARK: Questions

  package var answers: [Answer] { answerSheet.answers }
  /// The ids of the answered predictions that no run has scored yet.
  package var unscoredPredictions: [String] { answerSheet.unscoredPredictions }
  /// The ids of the predictions that this page's run has scored.
  package var scoredPredictions: [String] { pageState.scoredPredictions }
  /// The on-screen number of the selected option, counting from 1.
  package var selectedOption: Int? { pageState.selectedOption }
  /// The learner's confidence in the selected option, from 1 (a guess) to 3 (certain).
  package var confidence: Int? { pageState.confidence }
  package var isQuestionOpen: Bool { page.question != nil && stage == .open }
  package func answer(to question: String) -> Answer? { answerSheet.answer(to: question) }
  package func question(_ id: String) -> Question? { lesson.questions.first { $0.id == id } }

  /// The key hint for answering the open question, or nil once an option is selected.
  package var answerKeyHint: (key: String, label: String)? {
    guard let question = page.question, stage == .open, selectedOption == nil else { return nil }
    return ("1-\(question.options.count)", "answer")
  }

  /// Whether the page is an answered prediction, and the run or replay on the next page will score it.
  package var leadsToRun: Bool {
    guard case .question(let question, isPrediction: true) = page.task, stage == .done,
      unscoredPredictions.contains(question.id), !isTestingOut,
      pageIndex + 1 < pages.count || step.branches.isEmpty
    else { return false }
    switch outline.entries(after: position).first?.page.task {
    case .run, .contrast: return true
    default: return false
    }
  }

  /// Whether a question can be marked right or wrong yet. A prediction has to wait for the run that tests it,
  /// and stays unmarked if that run is skipped.
  package func hasVerdict(on question: String) -> Bool {
    !unscoredPredictions.contains(question)
      && outline.entries(testing: question).allSatisfy { tasks.isCompleted($0.page, at: $0.position) }
  }

  // MARK: Hints

  /// The hints that have been revealed on this page.
  package var hints: [String] { pageState.hints.revealedHints }
  package var hasMoreHints: Bool { pageState.hints.hasMore }
  /// The commands in the last hint, or an empty array if that hint is prose.
  package var hintCommands: [String] { pageState.hints.commands }
  /// Whether `nextHintCommand()` has just returned the last command.
  package var isAtLastHintCommand: Bool { pageState.hints.isAtLastCommand }
  /// Whether the task is open and has hints, none of which has been revealed.
  package var mayOfferHint: Bool { stage == .open && hints.isEmpty && !page.hints.isEmpty }

  /// Whether to offer a hint unprompted, because its `when:` condition holds.
  package func offersHint(in session: Session) -> Bool {
    mayOfferHint
      && page.hints.compactMap(\.condition).contains {
        Evaluator($0).holds(in: session.world, learnerState: learnerState)
      }
  }

  // MARK: Results

  package var reachedGoals: [String] { tasks.reachedGoals }
  package var finishedReplays: [String] { tasks.finishedReplays }
  package var hintCount: Int { tasks.hintCount }
  package var hasReachedStretchUnaided: Bool { tasks.hasReachedStretchUnaided }
  /// Whether the lesson counts as done: it's finished, and its scorecard, if it has one, is passed.
  package var isPassed: Bool { isFinished && (lesson.scorecard == nil || grade?.isPassing == true) }

  /// What conditions can see of the learner, except for the goals they've reached.
  package var learnerState: LearnerState {
    LearnerState(
      commandNames: stepState.actions.commandNames,
      answers: answers.map { (id: $0.question, value: .int($0.option)) },
      claims: stepState.actions.claims.all, tries: stepState.restartCount, idle: idleTime)
  }

  var learnerStateWithGoals: LearnerState {
    var state = learnerState
    state.goals = reachedGoals
    return state
  }

  /// Counts either the stretch goals or the regular ones, ignoring steps that a branch jumped over.
  package func goalCount(stretch: Bool) -> (reached: Int, total: Int) {
    let earlierSteps = min(visitedSteps.first ?? stepIndex, stepIndex)..<stepIndex
    let goals = outline.entries.filter { entry in
      guard case .goal(_, isStretch: stretch) = entry.page.task else { return false }
      return !earlierSteps.contains(entry.position.step) || visitedSteps.contains(entry.position.step)
    }
    return (goals.count { tasks.isCompleted($0.page, at: $0.position) }, goals.count)
  }

  /// The run to grade: the most recent of the scorecard's runs in which the learner reached the goal.
  var scorecardRun: Run? {
    let gradedPages = outline.entries.filter { entry in
      lesson.scorecard?.runs.contains { $0 == entry.page.runName } == true
        && tasks.hasHappened(entry.page, at: entry.position)
    }
    return runs.mostRecent(among: gradedPages.map(\.position))
  }
}
