import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import Stories
import TUI

/// What anyone may read from a run's screen. Nothing here changes it.
extension PlayScreen {
  var session: Session { controller.session }
  var world: any World { controller.session.world }
  /// The world as the audience knows it.
  var visibleWorld: any WorldView { controller.visibleRun.world }
  var roster: Roster { controller.session.world.roster }
  /// Parses and prints simulation commands with this run's names.
  var commandText: CommandText { controller.session.commandText }
  var lesson: LessonRun? { controller.mode.lesson }
  var awaitedRequest: AwaitedRequest? { controller.playback.awaitedRequest }
  var abilities: Abilities { Abilities(hasScreen: hasScreen, isReplay: controller.isReplay) }
  var activePreload: ScenarioPreload? { scenarioPreload.flatMap { $0.applies(to: session) ? $0 : nil } }
  var isFreePlay: Bool { lesson == nil && !isPartOfDrill }
  /// Whether it's free play with a lesson waiting for the learner to come back.
  var isDetour: Bool { hasWayBack && !course.returnsToFreePlay && !course.returnsToDesign }
  /// Whether an explanation may rerun the moves with safeguards.
  var offersWhatIfs: Bool { (isFreePlay || controller.lostRequirement != nil) && !course.withholdsWhatIfs }
  /// The title of the curve that the lesson's last page offers, if it does.
  var curveTitle: String? {
    lesson?.isFinished == true && DrawCurveCommand.refusal(in: self) == nil
      ? lesson?.lesson.header.curve.first : nil
  }
  /// Whether this is free play, and leaving it returns to another run.
  var hasWayBack: Bool { isFreePlay && course.nextLesson != nil }

  /// Whether simulated time is advancing, so that frames have to be drawn even without input.
  package var isAnimating: Bool {
    dialog == nil && (demonstration.map { !$0.isPaused } ?? controller.isPlaying)
  }
  /// Whether a long task is in progress.
  var hasLongTask: Bool { dialog is LongSeek }
  var dialog: (any Dialog)? { dialogs.top }
  /// Whether a dialog is drawn over the panels, and not just in the action bar.
  var isCoveredByDialog: Bool { dialog.map { $0.style != .bar } ?? false }
  var partitionEditor: PartitionEditor? { dialog as? PartitionEditor }
  /// Whether a panel is still catching up with a long run.
  var isLoadingPanels: Bool {
    !controller.mode.isComparing
      && (storyController.isWorking || controller.isStoryBehind || workspace.isLoading)
  }
  /// Whether the screen shows an explanation, and the keys act on it.
  var isExplaining: Bool {
    workspace.focus == .story && storyController.state.explanation != nil && !controller.mode.isComparing
  }
  /// Whether the page would offer a hint if the learner stayed idle.
  var mayOfferHint: Bool { dialog == nil && !controller.isPlaying && lesson?.hasUnopenedHints == true }
  /// The read-only state that panels see. Keeping it alive while the session is mutated forces a
  /// copy-on-write.
  var context: ViewContext {
    var context = ViewContext(
      run: controller.visibleRun, lesson: lesson, workspace: workspace, size: size, progress: progress)
    context.selection = partitionEditor?.current.map(Selection.node) ?? selection
    context.isSelectionDefault = selectionState.isDefault
    if numbersNodes { context.nodeNumbers = nodeNumbers }
    context.hasActionBar = takesMoves
    context.hasScreen = hasScreen
    context.isMenuOpen = dialog?.style == .bar
    context.isPlaying = controller.isPlaying
    context.isBeforeRun = controller.isBeforeScriptedRun
    context.picture = controller.picture
    context.otherPictures = controller.otherPictures.map(\.title)
    context.isReplay = controller.isReplay
    context.isRewound = !session.isAtLatest
    context.isComparing = controller.mode.isComparing
    if !abilities.takesLesson { context.isPredictionOpen = false }
    context.clocks = ClockAccess(self).shown
    context.searchText = search.text
    context.storyTab = storyController.state
    context.mayFollowRequests = FollowCommand.refusal(in: self) == nil
    context.status = isCoveredByDialog ? nil : visibleStatusLine.prefixed(with: statusState.warning)
    context.partitionSides = partitionEditor?.sides
    context.solutionCaption = demonstration?.caption
    context.advice = coach.advice(in: self)
    context.caption = shownCaption
    context.captionTimes = controller.cues.map(\.time)
    context.nextLessonTitle = course.nextLesson?.title
    context.deeperTitles = course.deeperLessons.map(\.title)
    context.offersReplay = course.hasReplay != false
    context.showsRestOfRecap = staging.showsRestOfRecap
    context.curveTitle = curveTitle
    context.canSweep = isFreePlay && abilities.changesRun && DrawCurveCommand.refusal(in: self) == nil
    let challenges: [Challenge] = course.challenges.map(\.challenge)
    context.designTitles = challenges.filter(\.isDesign).map(\.title)
    context.challengeTitles = challenges.filter { !$0.isDesign }.map(\.title)
    context.authoringProblems = authoring?.problems
    return context
  }

  /// The outcome that the status line describes.
  var lastOutcome: CommandOutcome? { statusState.outcome }

  /// The status line, without anything that's out of date or that the lesson's page already shows.
  var visibleStatusLine: StatusLine {
    if isFreePlay, statusState.line.hasBeenRead(after: statusState.age) { return StatusLine(text: "") }
    var line = statusState.line.updated(for: session)
    switch lastOutcome {
    case .alert where isAlertOnPage: return StatusLine(text: "")
    case .alert, .turn:
      guard session.now == statusState.time else { return StatusLine(text: "") }
      line.isPause = !line.text.isEmpty
    case .goalReached: line.isWin = !isShowingSolution
    default: break
    }
    return line
  }

  /// The caption that the status line shows, and that the stage points out.
  var shownCaption: Pause? {
    guard case .alert = lastOutcome, dialog == nil, !controller.isPlaying, visibleStatusLine.isPause else {
      return nil
    }
    guard let cue = controller.cue else { return nil }
    // A note that names a node may be about the rest of the picture too.
    return cue.isNote && cue.caption.pause.callout == nil ? nil : cue.caption.pause
  }

  /// Whether the clock has just stopped for a turn, and the learner has yet to respond.
  var isAtTurn: Bool {
    guard case .turn = lastOutcome else { return false }
    return !controller.isPlaying && session.now == statusState.time
  }

  /// The system's experiments, unless they're withheld.
  var experiments: [Experiment] { course.withholdsExperiments ? [] : world.playground.experiments }

  var experimentTip: StatusLine? {
    guard let first = experiments.first else { return nil }
    var tip = StatusLine(text: "\(press: .experiments) for experiments, such as \"\(first.title)\".")
    tip.topic = .experiments
    return tip
  }

  private var isAlertOnPage: Bool {
    guard !ScreenLayout.fitsOnlyOnePanel(size), let lesson else { return false }
    if lesson.setback(in: session) != nil { return true }
    return !takesMoves && lesson.pauseMessage(in: session) != nil
      && (controller.isWatchingRun || ScreenLayout.isCompact(size) && !workspace.isReading)
  }

  var layout: ScreenLayout { workspace.layout(in: context) }
  var playhead: PlayheadSummary { PlayheadSummary(context, isBrief: !hasScreen) }
}

extension PlayScreen: BackgroundScreen {
  package var keymap: Keymap<RunAction> { RunKeys(self).keymap }
  package var shownKeys: Keymap<Void> { RunKeys(self).bars.map { _ in } }
  package var drawsOwnKeys: Bool { true }
  package var pageID: AnyHashable? { LessonSnapshot(self).map { AnyHashable($0.text) } }
  /// Checking a lesson's or a scenario's conditions can be slow, and a program can hang.
  var ticksInBackground: Bool {
    lesson != nil || controller.scenarioFile?.hasConditions == true
      || world.programs?.areAvailable == true
  }
  var isAlwaysWorking: Bool { isAnimating && lesson == nil }
  package var hasPendingWork: Bool {
    hasLongTask || isLoadingPanels || activePreload != nil || linearizability.isDue(in: self)
      || coach.isDue(in: self)
  }
  package var isEditingText: Bool { dialog?.typedText != nil }
  package var hasTypedText: Bool { dialog?.typedText?.isEmpty == false }
  package var menuItem: Menu.Item? { lesson.map { Menu.Item($0.lesson) } }

  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    PlayView(self, theme: theme, cache: cache).draw(on: &canvas)
  }

  package func draw(with keys: Keymap<Void>, on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    PlayView(self, theme: theme, cache: cache).draw(on: &canvas, keys: keys)
  }
}
