import Conditions
import Engine
import Sessions

/// The read-only interface of a lesson run. Nothing here can change it.
extension LessonRun {
  // MARK: Position

  package var stepIndex: Int { stepState.index }
  package var pageIndex: Int { stepState.pageIndex }
  package var step: Step { lesson.steps[stepIndex] }
  /// The pages of the current step.
  package var pages: [Page] { stepState.pages }
  package var page: Page { stepState.pages[stepState.pageIndex] }
  package var place: LessonStep { lesson.place(ofStep: stepIndex) }
  package var layout: Layout { stepState.layout }
  package var columns: [RunColumn] { stepState.layout.columns }
  var position: PagePosition { PagePosition(step: stepIndex, page: pageIndex) }

  // MARK: The page's task

  package var stage: Stage { pageState.stage }
  package var followsSkip: Bool { pageState.followsSkip }
  package var wasDoneAtOnce: Bool { pageState.wasDoneAtOnce }
  package var goal: Goal? { page.goal }
  package var isPrediction: Bool { page.isPrediction }
  package var isContrast: Bool { page.isContrast }
  package var hasOwnRun: Bool { page.hasOwnRun }
  /// Whether the page waits for the learner to start the replay of a contrast.
  package var awaitsReplay: Bool { isContrast && stage == .open && runEnd == nil }
  /// Whether the page asks for a prediction, and so the run has to wait for it.
  package var awaitsPrediction: Bool { isPrediction && stage == .open && page.allowed == nil }
  package var hasPassedContrast: Bool { outline.entries(before: position).contains(where: \.page.isContrast) }
  package var hasContrastAhead: Bool {
    outline.entries.contains { $0.position.step >= stepIndex && $0.page.isContrast }
  }

  /// Returns the reason why the step does not permit a command; nil if it does.
  package func refusal(of verb: String) -> String? {
    if awaitsPrediction { return "Make your prediction first: press an option's number." }
    guard let allowed = page.allowed, !allowed.permits(verb) else { return nil }
    return "This step uses \(allowed.commands.joined(separator: ", ")), so \(verb) isn't available yet."
  }

  /// Returns the parts of the page's goal, and whether each holds. All hold once the goal was reached.
  package func marks(in session: Session) -> [(label: String, holds: Bool)] {
    guard let goal else { return [] }
    let marks = (session.observer as? LessonObserver)?.marks(session.world) ?? []
    return goal.parts.enumerated().map { index, part in
      (part.label, stage == .done || (marks.indices.contains(index) && marks[index]))
    }
  }

  // MARK: Prose

  /// Returns the paragraphs of the page, without those that report something that didn't happen.
  package func prose(in session: Session) -> [Paragraph] {
    if isPreview { return page.prose }
    let filter = ProseFilter(
      earlierPages: outline.entries(before: position), tasks: tasks, runs: runs,
      pageHasRun: page.runName != nil && (!isContrast || runEnd != nil))
    return page.prose.filter { filter.allows($0, in: session) }
  }

  /// Returns the present value of a live value in the prose; nil if it is missing.
  package func value(of live: CheckedCondition, in session: Session) -> Value? {
    pageState.liveValues.value(of: live, in: session, context: liveValueContext)
  }
  var liveValueContext: LiveValues.Context {
    LiveValues.Context(
      isDone: stage == .done, readsEnd: page.isAboutFinishedRun(at: stage), evidence: evidence)
  }

  /// The names in code spans of the prose, for this page first and then for earlier pages.
  package var namesInProse: [String] {
    outline.entries.filter { $0.position <= position }.reversed().flatMap(\.page.namesInProse)
  }
  /// The client operations that a learner is likely to try in this step.
  package var operations: [Command] { lesson.operations(upToStep: stepIndex) }

  // MARK: The page's run

  /// The end of the scripted run or replay on this page; nil if there is none.
  package var runEnd: Instant? {
    switch page.task {
    case .run(let run): lesson.end(of: run)
    case .contrast: pageState.replayEnd
    default: nil
    }
  }

  /// The time at which playback stops: the end of the run that this page shows or refers to. It is nil if the
  /// learner may play on.
  package var playEnd: Instant? {
    if page.allowed?.holdsTime == true { return .zero }
    return pageState.hasChangedRun ? nil : runEnd ?? pageState.earlierRunEnd
  }

  /// An estimate of how long the learner's own run will be: the longest run so far, or else the solution.
  package var longestEnd: Instant? {
    runs.longestEnd ?? goal?.id.flatMap(lesson.solution)?.script.until?.instant
  }

  /// When the page's test ends, if it's still open. A test is a graded run whose solution has no commands.
  package var testEnd: Instant? {
    guard stage == .open, let name = page.runName, lesson.scorecard?.runs.contains(name) == true,
      let id = page.goalID, let script = lesson.solution(of: id)?.script, script.commands.isEmpty
    else { return nil }
    return script.until?.instant
  }

  /// Whether the run has reached the maximum number of events for a lesson.
  package func isTooLong(_ session: Session) -> Bool { session.world.eventCount >= mostEvents }
  package var tooLong: String { "This run hit the lesson's limit of \(mostEvents) events." }

  /// The sentence of the watch that last paused the run, and when it fired.
  package var pause: (sentence: String, time: Instant)? { pageState.alert }

  /// The sentence of the watch that has paused the run where it is now.
  package func pause(in session: Session) -> String? {
    pageState.alert.flatMap { $0.time == session.now ? $0.sentence : nil }
  }

  // MARK: Questions

  package var answers: [Answer] { sheet.answers }
  package var unscored: [String] { sheet.unscored }
  package var scored: [String] { pageState.scored }
  package var picked: Int? { pageState.picked }
  package var sure: Int? { pageState.confidence }
  package var isQuestionOpen: Bool { page.question != nil && stage == .open }
  package func answer(to question: String) -> Answer? { sheet.answer(to: question) }
  package func question(_ id: String) -> Question? { lesson.questions.first { $0.id == id } }

  /// The keys that answer the open question, and their label; nil once an option is picked.
  package var missing: (key: String, label: String)? {
    guard let question = page.question, stage == .open, picked == nil else { return nil }
    return ("1-\(question.options.count)", "answer")
  }

  /// Whether the page is an answered prediction, and the run or replay on the next page will score it.
  package var leadsToRun: Bool {
    guard case .question(let question, isPrediction: true) = page.task, stage == .done,
      unscored.contains(question.id), !isTestOut, pageIndex + 1 < pages.count || step.branches.isEmpty
    else { return false }
    switch outline.entries(after: position).first?.page.task {
    case .run, .contrast: return true
    default: return false
    }
  }

  /// Whether a question may be marked right or wrong. A prediction has to wait for the run that tests it,
  /// and stays unmarked if that run is skipped.
  package func hasVerdict(on question: String) -> Bool {
    !unscored.contains(question)
      && outline.entries(testing: question).allSatisfy { tasks.isCompleted($0.page, at: $0.position) }
  }

  // MARK: Hints

  package var hints: [String] { pageState.hints.shown }
  package var hasMoreHints: Bool { pageState.hints.hasMore }
  package var hintCommands: [String] { pageState.hints.commands }
  package var hasHandedOutAll: Bool { pageState.hints.hasHandedOutAll }
  /// Whether the page has a hint that the lesson may offer unasked.
  package var mayOfferHint: Bool { stage == .open && hints.isEmpty && !page.hints.isEmpty }

  /// Whether the lesson offers a hint unasked, because the condition of the hint holds.
  package func offersHint(in session: Session) -> Bool {
    mayOfferHint
      && page.hints.compactMap(\.condition).contains {
        Evaluator($0).holds(in: session.world, evidence: evidence)
      }
  }

  // MARK: Results

  package var reachedGoals: [String] { tasks.reachedGoals }
  package var finishedReplays: [String] { tasks.finishedReplays }
  package var hintsAsked: Int { tasks.hintCount }
  package var hasReachedStretch: Bool { tasks.hasReachedStretchUnaided }
  /// Whether the lesson counts as done: it's finished, and its scorecard, if it has one, is passed.
  package var isPassed: Bool { isFinished && (lesson.scorecard == nil || grade?.isPassed == true) }

  /// What conditions know about the learner, apart from the goals reached.
  package var evidence: LearnerState {
    LearnerState(
      verbs: stepState.actions.verbs, answers: answers.map { (id: $0.question, value: .int($0.option)) },
      claims: stepState.actions.claims.all, tries: stepState.tries, idle: idleTime)
  }
  var evidenceWithGoals: LearnerState {
    var evidence = evidence
    evidence.goals = reachedGoals
    return evidence
  }

  /// How many goals there are, and how many of them the learner has reached. Steps that a branch jumped
  /// over don't count.
  package func goalCount(stretch: Bool) -> (reached: Int, total: Int) {
    let passed = min(path.first ?? stepIndex, stepIndex)..<stepIndex
    let goals = outline.entries.filter { entry in
      guard case .goal(_, isStretch: stretch) = entry.page.task else { return false }
      return !passed.contains(entry.position.step) || path.contains(entry.position.step)
    }
    return (goals.count { tasks.isCompleted($0.page, at: $0.position) }, goals.count)
  }

  /// The run that the scorecard judges: the latest of its runs in which the learner reached the goal.
  var scorecardRun: Run? {
    let graded = outline.entries.filter { entry in
      lesson.scorecard?.runs.contains { $0 == entry.page.runName } == true
        && tasks.hasHappened(entry.page, at: entry.position)
    }
    return runs.mostRecent(among: graded.map(\.position))
  }
}
