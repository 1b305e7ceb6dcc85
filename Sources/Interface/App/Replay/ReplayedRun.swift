import Documents
import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import Stories
import TUI

/// A recorded run, with its lesson's picture if it has one.
struct ReplayedRun: ReplayedAttempt {
  @Boxed private(set) var play: PlayScreen
  private(set) var narration: [NarrationLine] = []
  /// The notices, a scenario's captions and the verdict, which aren't part of the story.
  private(set) var announcements: [NarrationLine] = []
  private var finalState: [String] = []
  /// What the viewer should know, such as that the recording was cut short.
  private(set) var remark: String?
  private(set) var rerunNotice: String?
  private(set) var testFailure: Notice?
  private(set) var verdict: CheckedVerdict?
  private(set) var goal: String?
  private(set) var debrief: ReferenceCard?
  /// The views to open along the way, starting with the first. It's empty once the viewer has chosen one.
  private(set) var views: [OpenedView] = []
  /// The run at its end, which can be between two events of one instant. A preview has only come part way.
  @Boxed private(set) var finished: Session
  private let lessonStep: StepReference?
  /// Where the learner had stepped to, if that was between two events of one instant.
  private var steppedPosition: Position?

  /// While the run is being prepared, how far it can be watched, and where it will end.
  private(set) var preview: (ready: Instant, end: Instant)?

  /// - Parameter play: A screen at the end of what has been simulated, with its story.
  private init(_ recorded: RecordedRun, on play: PlayScreen) {
    lessonStep = recorded.step
    self.play = play
    finished = play.session
    testFailure = recorded.recording.contents.testFailure
    if testFailure == nil { remark = recorded.recording.contents.notes.last.map { "Note: \($0)" } }
    if !recorded.attempt.views.isEmpty { views = [OpenedView(atStartOf: play)] + recorded.attempt.views }
  }

  /// Creates the part of a run that's ready. It has no verdict, since it hasn't been checked yet. Fails
  /// unless that part goes beyond the attempt's start.
  init?(previewing recorded: RecordedRun, on screen: PlayScreen, preparedAs preparation: RunPreparation) {
    var play = screen
    play.controller.session = preparation.session
    play.controller.storyTracker = preparation.tracker
    self.init(recorded, on: play)
    // The last instant may not be over yet.
    preview = (preparation.time - .microseconds(1), recorded.run.end.instant)
    guard preparation.time > start else { return nil }
    narration = play.controller.narration(upTo: finished.world).sorted { $0.time < $1.time }
    describeGoal(isWon: false, bookmarks: recorded.recording.contents.bookmarks)
    seek(to: start)
  }

  /// Creates a whole run. If `mismatch` prevents playing it as the original, it's labeled as a rerun.
  init(_ recorded: RecordedRun, on play: PlayScreen, mismatch: ReplayMismatch?, verdict: CheckedVerdict?) {
    self.init(recorded, on: play)
    let (session, recording) = (play.session, recorded.recording)
    self.verdict = verdict
    rerunNotice = mismatch?.rerunNotice.map { "\($0)." }
    let isRerun = rerunNotice != nil
    if isRerun { testFailure = nil }
    finalState = play.controller.visibleRun.storyEnding
    let stopReason = session.world.hasPrograms ? nil : play.playhead.stopReason
    remark = mismatch.map { "\($0.summary)." } ?? stopReason ?? remark
    announcements = notices.map {
      NarrationLine(time: min($0.time, end), kind: .failure, text: "\($0.title).")
    }
    self.play.controller.findCaptions(upTo: end)
    announcements += cues.map { NarrationLine($0) }
    if let verdict { announcements.append(NarrationLine(time: end, kind: verdict.kind, text: verdict.text)) }
    narration = (play.controller.narration(upTo: session.world) + announcements).sorted { $0.time < $1.time }
    // A classic failure is the author's solution, which has no verdict of its own.
    let isWon = recorded.attempt.summary.result == .won || recording.author == .authors
    describeGoal(isWon: isWon && !isRerun, bookmarks: recording.contents.bookmarks)
    seek(to: start)
  }

  /// Takes a run as it's being viewed. If that's an explanation, it comes last, after the picture.
  init(showing footage: Footage) {
    var (play, lines) = footage.narrated()
    if play.world.nextEventTime == play.session.now {
      steppedPosition = Position(play.session.now, eventCount: play.world.eventsAtNow)
    }
    if play.isExplaining {
      views = [OpenedView(atStartOf: play), OpenedView(in: play)]
    }
    play.controller.isReplay = true
    play.controller.isPlaying = false
    play.demonstration = nil
    play.controller.session.seek(to: play.session.end)
    play.refresh()
    lines.removeAll { $0.time > play.session.now }
    lessonStep = nil
    self.play = play
    finished = play.session
    narration = lines
    announcements = cues.map { NarrationLine($0) } + [footage.outcome].compactMap(\.self)
    finalState = play.controller.visibleRun.storyEnding
    rerunNotice = footage.rerunNotice
    describeGoal(isWon: footage.outcome?.kind == .success, bookmarks: [])
    seek(to: start)
  }

  /// Replaces a preview with a longer one, or with the whole run, and keeps the viewer's place and views.
  mutating func extend(to longer: ReplayedRun) {
    var shown = play
    shown.controller.session.adoptFuture(of: longer.finished)
    shown.controller.storyTracker = longer.play.controller.storyTracker
    shown.controller.mode = longer.play.controller.mode
    shown.refreshPanels()
    let remainingViews = views
    self = longer
    play = shown
    views = remainingViews
  }

  private mutating func describeGoal(isWon: Bool, bookmarks: [Run]) {
    var session = finished
    for run in bookmarks { session.addBookmark(run) }
    guard let lesson = play.lesson, let account = GoalAccount(of: lesson, attemptedIn: session) else {
      return
    }
    goal = account.parts.joined(separator: " · ")
    guard isWon, !account.debrief.isEmpty else { return }
    debrief = ReferenceCard(
      title: "Why it worked", lines: ProseLine.lines(of: account.debrief.map { (.body, [$0]) }))
  }

  /// When the learner took control. Before that, a puzzle is still being set up.
  var start: Instant { min(end, play.lesson?.page.activity?.start ?? .zero) }

  /// Whether the run is from a lesson that's missing, or that it no longer fits.
  var hasLostLesson: Bool { lessonStep != nil && play.lesson == nil }
  /// Whether the viewer asked to see only what one node knows, which rules out the verdict and markers.
  var isInNodeView: Bool { play.controller.audience != .everyone }
  var now: Instant { play.session.now }
  var position: Position { steppedPosition.flatMap { $0.instant == now ? $0 : nil } ?? Position(now) }
  var end: Instant { preview?.end ?? finished.now }
  /// The scenario's captions that are true of this run.
  var cues: [CaptionTrack.Cue] { play.controller.cues.filter { $0.time <= end } }
  /// Why the test failed, and what went wrong with the learner's program.
  var notices: [Notice] { [testFailure].compactMap(\.self) + finished.world.programProblems }

  /// The settings that the run could be repeated with. Programs would have to be running.
  var settings: [(name: String, moves: [Move])] {
    play.world.hasPrograms ? [] : SettingPicker.settings(in: finished)
  }

  /// Returns a recording that ends at the playhead. Someone else's run leaves its lesson behind.
  ///
  /// - Parameter keepsOpeningMoves: Whether moves stay made even if the clock hasn't left the start.
  func recordingSoFar(in recording: LoadedRecording, keepsOpeningMoves: Bool) -> Recording {
    var part = Recording()
    part.scenarioFileLines = recording.contents.scenarioFileLines
    var session = play.session
    // A puzzle allows no moves while it's being set up.
    if now < start || now == start && !keepsOpeningMoves {
      // A first move that changed the number of nodes is part of the recorded scenario.
      session = play.lesson?.puzzle?.makeSession() ?? Session(finished.scenario)
      if session.now < start { session.advance(by: start - session.now) }
    }
    part.runs = [session.runUpToPlayhead(named: play.session.name)]
    guard recording.isOwn, play.lesson != nil else { return part }
    part.lesson = lessonStep
    // These are from the end of the sitting, so this run's own would be a later attempt.
    part.bookmarks = recording.contents.bookmarks.filter { $0.name != play.session.name }
    return part
  }

  // MARK: Playing

  var isBetweenMoves: Bool { play.session.branches.commands.count < finished.branches.commands.count }

  var narrationSoFar: [NarrationLine] {
    let lines = play.controller.latestNarration
    guard !isInNodeView else { return lines }
    let due = announcements.filter { $0.time < now || $0.time == now && !isBetweenMoves }
    return (lines + due).sorted { $0.time < $1.time }
  }

  /// How things stand once the attempt is over.
  var ending: [String] { isInNodeView ? [] : finalState }

  /// What the attempt has cost up to the playhead.
  var harms: [String] {
    isInNodeView ? [] : play.controller.storyTracker?.impact(since: .zero, in: play.world).harms ?? []
  }

  var stops: [Instant] { (narration.map(\.time) + views.map(\.time)).sorted() }

  func forkTime(from earlier: any ReplayedAttempt) -> Instant? {
    guard let earlier = earlier as? ReplayedRun, earlier.finished.scenario == finished.scenario,
      earlier.lessonStep == lessonStep
    else { return nil }
    let moves = [finished, earlier.finished].map(\.branches.commands)
    let sharedCount = zip(moves[0], moves[1]).prefix { $0 == $1 }.count
    let firstChange = moves.compactMap { $0[ifPresent: sharedCount]?.position.instant }.min()
    return max(start, min(firstChange ?? .zero, end, earlier.end))
  }

  /// Opens one of the recorded views.
  mutating func open(_ view: OpenedView) {
    play.storyController.closeExplanation()
    play.controller.audience = view.node.flatMap(play.roster.id(named:)).map { .node($0) } ?? .everyone
    play.controller.chosenPicture = view.picture(among: play.world.pictures)
    if view.name == OpenedView.explanationName {
      play.perform(WhyCommand.explain)
    } else if let panel = PanelID(named: view.name) {
      play.putOnStage(StagedView(panel: panel))
    }
    play.clearOutcome()
    play.refresh()
  }

  /// Puts away everything but the picture, and retells the story for a viewer who made none of the moves.
  mutating func prepareForClip() {
    seek(to: end)
    play.search = PanelSearch()
    // A lesson may be about what one node can see.
    let node = play.lesson == nil ? nil : OpenedView(in: play).node
    let opening = OpenedView(atStartOf: play)
    let picture = (views.last ?? opening).picture(among: play.world.pictures)
    open(OpenedView(opening.name, node: node, picture: picture?.words ?? [], at: .zero))
    let author = play.controller.storyTracker?.scriptAuthor
    play.controller.tellWholeStory(scriptBy: author, attribution: .all(to: .authors))
    narration = (play.controller.narration(upTo: finished.world) + announcements).sorted { $0.time < $1.time }
  }

  /// Waits for whatever the open view is still working out.
  mutating func finishLoading() {
    while play.isLoadingPanels, !Cancellation.isRequested { play.doPendingWork() }
  }

  func moveCount(at time: Instant) -> Int { finished.branches.commands.count { $0.position.instant == time } }

  mutating func rewindInstant() {
    guard testFailure == nil else { return }
    stop(beforeMove: finished.branches.commands.count { $0.position.instant < now })
  }

  /// Goes to the end of the instant instead if the move with this index isn't in it.
  private mutating func stop(beforeMove index: Int) {
    let moves = finished.branches.commands
    guard let next = moves[ifPresent: index]?.position, next.instant == now else { return seek(to: now) }
    let branches = Branches(commands: Array(moves[..<index]), end: next)
    play.controller.session = Session(
      resuming: Run(name: finished.name, scenario: finished.scenario, branches: branches),
      reusing: finished)
    play.refresh()
  }

  mutating func seek(to time: Instant) {
    let time = min(time, preview?.ready ?? time)
    if isBetweenMoves { play.controller.session = finished }
    if time >= end {
      play.controller.session = finished
    } else {
      play.controller.session.seek(to: max(.zero, time))
    }
    play.refresh()
  }

  mutating func step(isForward: Bool) {
    if isBetweenMoves {
      let index = play.session.branches.commands.count + (isForward ? 1 : -1)
      if isForward || finished.branches.commands[ifPresent: index]?.position.instant == now {
        stop(beforeMove: index)
      } else if now > .zero {
        seek(to: now - .microseconds(1))
      }
      return
    }
    _ = isForward ? play.controller.session.step() : play.controller.session.stepBack()
    if let preview, now > preview.ready { return seek(to: now) }
    if isForward, preview == nil, play.session.isAtLatest || play.session.nextTime == nil {
      play.controller.session = finished
    }
    play.refresh()
  }

  mutating func simulatedTime(for elapsed: Duration) -> Duration {
    let plan = Pacer.Plan(length: end - .zero, end: end, picture: play.controller.picture)
    let session = play.session
    return play.controller.clock.simulatedTime(for: elapsed, in: session, plan: plan) ?? .zero
  }

  /// Lets `change` switch views, select, scroll or move the playhead, as it would in a live run.
  mutating func look<Result>(_ change: (inout PlayScreen) -> Result) -> Result {
    let (moves, time, eventCount) = (play.session.branches.commands, now, play.world.eventCount)
    let view = OpenedView(in: play)
    let isExplaining = play.isExplaining
    let result = change(&play)
    // An explanation also closes by itself when the playhead moves on.
    if !OpenedView(in: play).looksLike(view), !isExplaining || now == time { views = [] }
    assert(play.session.branches.commands == moves, "Looking can't change a recording.")
    // The session knows neither where the recording ends, nor the moves that are still being held back.
    let hasMoved = now != time || play.world.eventCount != eventCount
    if hasMoved,
      isBetweenMoves || now > preview?.ready ?? end || play.world.eventCount > finished.world.eventCount
    {
      seek(to: now)
    }
    return result
  }

  func timeline(theme: Theme) -> TimelinePane {
    guard !isInNodeView else { return TimelinePane(markers: [], now: now, latest: end, theme: theme) }
    var pane = TimelinePane(finished, lesson: nil, theme: theme)
    pane.now = now
    if preview != nil { pane.minEnd = end }
    if let tracker = play.controller.storyTracker { pane.markProblems(toldBy: tracker) }
    if let testFailure { pane.markers.append(.init(testFailure.time, .violation, label: "test failed")) }
    return pane
  }

  func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool) {
    Viewfinder(size: canvas.size, theme: theme, framing: .stage)
      .drawStage(of: play, on: &canvas, in: rect, isMoving: isPlaying)
  }

  /// Draws the picture for someone who can look around in it, with its tabs, numbers and focus.
  func drawForLooking(
    on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool, cache: DiagramCache
  ) {
    var play = play
    play.workspace.replayArea = rect
    play.controller.isPlaying = isPlaying
    PlayView(play, theme: theme, cache: cache).draw(on: &canvas)
  }
}

extension Session {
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

extension Recording {
  var notes: [String] { claims.compactMap { if case .note(let text) = $0 { text } else { nil } } }
  /// The explanation that a failed test left in this recording, or nil if it has none.
  package var testFailure: Notice? { Notice(testFailureIn: notes) }
}
