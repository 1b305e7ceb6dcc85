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
  /// The notices, a scenario's captions and the verdict, which aren't part of the story. They're in order.
  private(set) var announcements: [NarrationLine] = []
  private var finalState: [String] = []
  /// What the viewer should know, such as that the recording was cut short.
  private(set) var remark: String?
  private(set) var rerunNotice: String?
  /// Says that the lesson's words are reworded or the recording's own, or why there are none.
  private(set) var wordingNotice: String?
  /// Whether the words are those of the lesson that's on `play`.
  private(set) var usesLessonWords: Bool = true
  private(set) var testFailure: Notice?
  private(set) var verdict: CheckedVerdict?
  /// When the verdict came, if the run goes on after it.
  private(set) var verdictMark: VerdictMark?
  @Boxed private(set) var page: ReplayedPage? = nil
  private(set) var goal: String?
  /// In a design challenge, each requirement with its verdict.
  private(set) var requirements: [String] = []
  private(set) var debrief: ReferenceCard?
  private(set) var predictions: [ReplayedPrediction] = []
  /// Nil unless the run was only watched.
  private(set) var watched: WatchedRun?
  private(set) var viewTrack = ViewTrack()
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
    predictions = recorded.predictions
    page = recorded.page
    wordingNotice = recorded.source.notice
    usesLessonWords = recorded.source.usesLesson
    watched = recorded.recording.watchedRun(of: recorded.attempt)
    let views = recorded.attempt.views
    viewTrack = ViewTrack(views.first?.time == .zero ? views : [OpenedView(atStartOf: play)] + views)
  }

  /// Creates the part of a run that's ready. It has no verdict, since it hasn't been checked yet. Fails
  /// unless that part goes beyond the attempt's start.
  init?(previewing recorded: RecordedRun, on play: PlayScreen, upTo time: Instant) {
    self.init(recorded, on: play)
    // The last instant may not be over yet.
    preview = (time - .microseconds(1), recorded.run.end.instant)
    guard time > start else { return nil }
    announcements = cues.map { NarrationLine($0) }
    narrate(hidingStory: false)
    describeGoal(of: recorded, isWon: false)
    arrive(at: start)
  }

  /// Creates a whole run. If `mismatch` prevents playing it as the original, it's labeled as a rerun.
  init(_ recorded: RecordedRun, on play: PlayScreen, mismatch: ReplayMismatch?, verdict: CheckedVerdict?) {
    self.init(recorded, on: play)
    let (session, recording) = (play.session, recorded.recording)
    self.verdict = verdict
    verdictMark = verdict == nil ? nil : recorded.attempt.verdictMark
    rerunNotice = mismatch?.rerunNotice.map { "\($0)." }
    let isRerun = rerunNotice != nil
    if isRerun {
      testFailure = nil
      predictions = []
      self.play.controller.notebook = Notebook([])
    }
    if testFailure != nil, let note = recording.contents.notes.first,
      let evidence = TestEvidence(note: note, in: session.world)
    {
      self.play.workspace.testEvidence = evidence
      remark = "Space-time shows the failure's evidence from \(timestampText(evidence.start)) s on."
    }
    finalState = play.controller.visibleRun.storyEnding
    let stopReason = session.world.hasPrograms ? nil : play.playhead.stopReason
    remark = mismatch.map { "\($0.summary)." } ?? stopReason ?? remark
    announcements = notices.map {
      NarrationLine(time: min($0.time, end), kind: .failure, text: "\($0.title).")
    }
    self.play.controller.findCaptions(upTo: end)
    announcements += cues.map { NarrationLine($0) }
    let decided = verdictMark?.position.instant ?? end
    if let verdict {
      announcements.append(NarrationLine(time: decided, kind: verdict.kind, text: verdict.text))
    }
    announcements += predictions.map {
      NarrationLine(time: decided, kind: $0.isRight ? .success : .failure, text: $0.result)
    }
    narrate(hidingStory: recorded.hidesStory(on: play))
    // A classic failure is the author's solution, which has no verdict of its own.
    let isWon = recorded.attempt.summary.result == .won || recording.author == .authors
    describeGoal(of: recorded, isWon: isWon && !isRerun)
    arrive(at: start)
  }

  /// Takes a run as it's being viewed. If that's an explanation, it comes last, after the picture.
  init(showing footage: Footage) {
    var (play, lines) = footage.narrated()
    if play.world.nextEventTime == play.session.now {
      steppedPosition = Position(play.session.now, eventCount: play.world.eventsAtNow)
    }
    if play.isExplaining {
      viewTrack = ViewTrack([OpenedView(atStartOf: play), OpenedView(in: play)])
    }
    play.becomeReplay()
    lines.removeAll { $0.time > play.session.now }
    lessonStep = nil
    self.play = play
    finished = play.session
    narration = lines
    announcements = cues.map { NarrationLine($0) } + [footage.outcome].compactMap(\.self)
    announcements.sort { $0.time < $1.time }
    finalState = play.controller.visibleRun.storyEnding
    rerunNotice = footage.rerunNotice
    testFailure = footage.testFailure
    page = ReplayedPage(of: play, bookmarks: play.session.bookmarks)
    if footage.play.hidesStory { narrate(hidingStory: true) }
    describeGoal(isWon: footage.outcome?.kind == .success, bookmarks: [])
    arrive(at: start)
  }

  /// Replaces a preview with a longer one, or with the whole run, and keeps the viewer's place and views.
  mutating func extend(to longer: ReplayedRun) {
    var shown = play
    shown.adoptFuture(of: longer.play, finished: longer.finished)
    let shownViews = viewTrack
    self = longer
    play = shown
    viewTrack = shownViews
    retellNotes()
  }

  /// Brings the narration up to date with the notes.
  private mutating func retellNotes() {
    let notes = play.controller.notebook.cues(in: finished.run).filter { $0.time <= end }.map {
      NarrationLine($0)
    }
    // A scenario's own notes stay, unless one of these has taken their place.
    let captions = (play.controller.script?.track?.cues ?? []).map { NarrationLine($0) }
    let kept = captions.filter { caption in caption.time <= end && !notes.contains { $0.time == caption.time }
    }
    func retold(_ lines: [NarrationLine]) -> [NarrationLine] {
      (kept + notes + lines.filter { $0.kind != .note && !captions.contains($0) }).sorted {
        $0.time < $1.time
      }
    }
    announcements = retold(announcements)
    narration = retold(narration)
  }

  /// - Parameter hidingStory: Whether to tell only the learner's moves and the announcements, from now on.
  private mutating func narrate(hidingStory: Bool) {
    var lines = play.controller.narration(upTo: finished.world)
    // The learner never saw the lesson's settings, which can be the answer to its puzzle.
    if play.controller.storyTracker?.scriptAuthor == .lesson { lines.removeAll(where: \.isSetup) }
    if hidingStory {
      lines.removeAll { $0.kind != .move }
      finalState = []
      play.controller.storyTracker = nil
      remark = remark ?? "The story is hidden, because it could give the answer away."
    }
    announcements.sort { $0.time < $1.time }
    narration = merging(announcements, into: lines)
  }

  /// An announcement ends its instant, except for any moves that were made once the verdict was in.
  private func merging(_ announcements: [NarrationLine], into lines: [NarrationLine]) -> [NarrationLine] {
    let later = lines.drop { $0.kind != .move || $0.time != afterthoughtTime }
    let first = announcements.filter { $0.time <= later.first?.time ?? $0.time }
    let last = announcements.filter { $0.time > later.first?.time ?? $0.time }
    return [Array(lines.dropLast(later.count)), first, Array(later), last].joined().sorted {
      $0.time < $1.time
    }
  }

  /// The verdict's instant, if all of that instant's moves came after the verdict.
  var afterthoughtTime: Instant? {
    guard let mark = verdictMark else { return nil }
    let lastMove = finished.branches.commands.prefix(mark.commandCount).last
    return lastMove?.position.instant == mark.position.instant ? nil : mark.position.instant
  }

  private mutating func describeGoal(of recorded: RecordedRun, isWon: Bool) {
    switch recorded.source {
    case .lesson:
      describeGoal(isWon: isWon, bookmarks: recorded.bookmarks)
      guard let result = recorded.designTry, rerunNotice == nil else { break }
      requirements = result.verdictLines
      goal = requirements.joined(separator: " · ")
    case .reworded:
      // Today's debrief explains today's goal, which the run may not reach.
      describeGoal(isWon: isWon && verdict?.isConfirmed == true, bookmarks: recorded.bookmarks)
    case .recording(let words):
      describeGoal(words[.goal], debrief: isWon ? words[.debrief] : [])
      if recorded.lesson?.design != nil { requirements = words[.goal].map { "\($0), as recorded" } }
    case .formerStep(let words):
      describeGoal(words[.goal], debrief: isWon ? words.debrief(in: judgedRun(with: recorded.bookmarks)) : [])
    case .missing: break
    }
  }

  private mutating func describeGoal(isWon: Bool, bookmarks: [Run]) {
    guard let lesson = play.lesson,
      let account = GoalAccount(of: lesson, attemptedIn: judgedRun(with: bookmarks))
    else { return }
    describeGoal(account.parts, debrief: isWon ? account.debrief : [])
  }

  private mutating func describeGoal(_ parts: [String], debrief paragraphs: [String]) {
    guard watched == nil, !parts.isEmpty else { return }
    goal = parts.joined(separator: " · ")
    guard !paragraphs.isEmpty else { return }
    debrief = ReferenceCard(
      title: "Why it worked", lines: ProseLine.lines(of: paragraphs.map { (.body, [$0]) }))
  }

  func judgedRun(with bookmarks: [Run]) -> Session {
    var session = finished.judged(at: verdictMark)
    for run in bookmarks { session.addBookmark(run) }
    return session
  }

  /// When the learner took control. Before that, a puzzle is still being set up.
  var start: Instant { min(end, play.lesson?.page.runStart ?? .zero) }

  /// Whether the run is from a lesson that's missing, or that it no longer fits.
  var hasLostLesson: Bool { lessonStep != nil && play.lesson == nil }
  /// Whether the viewer asked to see only what one node knows, which rules out the verdict and markers.
  var isInNodeView: Bool { play.controller.audience != .everyone }
  var now: Instant { play.session.now }
  var position: Position { steppedPosition.flatMap { $0.instant == now ? $0 : nil } ?? Position(now) }
  var nextEventTime: Instant? { play.session.nextTime }
  var end: Instant { preview?.end ?? finished.now }
  /// The notes and the scenario's captions that are true of this run.
  var cues: [CaptionTrack.Cue] { play.controller.cues.filter { $0.time <= end } }
  /// Why the test failed, and what went wrong with the learner's program.
  var notices: [Notice] { [testFailure].compactMap(\.self) + finished.world.programProblems }

  /// The settings that the run could be repeated with. Programs would have to be running.
  var settings: [(name: String, moves: [Move])] {
    play.world.hasPrograms ? [] : SettingPicker.settings(in: finished)
  }

  /// Returns a recording that ends at the playhead. Only the learner's own attempt stays in its lesson.
  ///
  /// - Parameter keepsOpeningMoves: Whether moves stay made even if the clock hasn't left the start.
  func recordingSoFar(in recording: LoadedRecording, keepsOpeningMoves: Bool) -> Recording {
    var part = Recording()
    part.scenarioFileLines = recording.contents.scenarioFileLines
    var session = play.session
    // A puzzle allows no moves while it's being set up.
    if watched == nil, now < start || now == start && !keepsOpeningMoves {
      // A first move that changed the number of nodes is part of the recorded scenario.
      session = play.lesson?.puzzle?.makeSession() ?? Session(finished.scenario)
      if session.now < start { session.advance(by: start - session.now) }
    }
    part.runs = [session.runUpToPlayhead(named: play.session.name)]
    part.runNotes = play.controller.notebook.notes.filter { $0.time(in: part.runs[0]) != nil }
    guard recording.isOwn, play.lesson != nil, watched == nil else {
      part.origin = PageOrigin(leaving: play)
      return part
    }
    part.lesson = lessonStep
    // These are from the end of the sitting, so this run's own would be a later attempt.
    part.bookmarks = recording.contents.bookmarks.filter { $0.name != play.session.name }
    return part
  }

  // MARK: Playing

  var isBetweenMoves: Bool { play.session.branches.commands.count < finished.branches.commands.count }

  var narrationSoFar: [NarrationLine] {
    var lines = play.controller.latestNarration
    if lines.contains(where: \.isSetup), !narration.contains(where: \.isSetup) {
      lines.removeAll(where: \.isSetup)
    }
    if play.hidesStory {
      lines = Array(
        narration.filter { $0.kind == .move && $0.time <= now }.prefix(play.session.movesSoFar.count))
    }
    guard !isInNodeView else { return lines }
    return merging(Array(announcements.prefix(dueCount).suffix(NarrationPane.maxRows)), into: lines)
  }

  /// How many of the announcements have been made.
  var dueCount: Int {
    let (now, isBetweenMoves) = (now, isBetweenMoves)
    return announcements.partitioningIndex { $0.time > now || $0.time == now && isBetweenMoves }
  }

  /// The note at the playhead. An attempt can end before its last instant does, and that note counts too.
  var currentNote: NarrationLine? {
    guard !isInNodeView, !isBetweenMoves, isAtEnd || play.controller.cue != nil else { return nil }
    return announcements.last { $0.kind == .note && $0.time == now }
  }

  /// How things stand once the attempt is over.
  var ending: [String] { isInNodeView ? [] : finalState }

  /// What the attempt has cost up to the playhead.
  var harms: [String] {
    isInNodeView ? [] : play.controller.storyTracker?.impact(since: .zero, in: play.world).harms ?? []
  }

  var stops: [Instant] { (narration.map(\.time) + viewTrack.stops).sorted() }

  func forkTime(from earlier: any ReplayedAttempt) -> Instant? {
    guard let earlier = earlier as? ReplayedRun, earlier.finished.scenario == finished.scenario,
      earlier.lessonStep == lessonStep, watched == nil, earlier.watched == nil
    else { return nil }
    let moves = [finished, earlier.finished].map(\.branches.commands)
    let sharedCount = zip(moves[0], moves[1]).prefix { $0 == $1 }.count
    let firstChange = moves.compactMap { $0[ifPresent: sharedCount]?.position.instant }.min()
    return max(start, min(firstChange ?? .zero, end, earlier.end))
  }

  // MARK: Views

  /// Opens the next view of the current instant.
  mutating func openNextView() {
    viewTrack.advance(within: now)
    showView()
  }

  /// Brings the screen up to date with the playhead, and with the view that the track is at.
  private mutating func showView() {
    play.refresh()
    if let view = viewTrack.current { play.open(view) }
    play.openViewOfCaption()
  }

  /// Returns how the learner's stage was arranged, unless the window or the viewer's choices rule that out.
  func recordedStage(on window: Size) -> RecordedStage? {
    let stage = viewTrack.current?.arrangement.flatMap { RecordedStage($0, on: window) }
    return stage.flatMap { play.workspace.fits($0) ? $0 : nil }
  }

  /// Returns a copy to draw with its panels where they were, or with nil, wherever they fit.
  func arranged(as stage: RecordedStage?) -> ReplayedRun {
    var copy = self
    copy.play.workspace.recordedStage = stage
    return copy
  }

  /// Returns a copy that's only good for drawing, with a page's scene in place of the run.
  func showing(_ scene: Session) -> ReplayedRun {
    var copy = self
    copy.finished = scene
    copy.preview = nil
    copy.play.showScene(scene)
    return copy
  }

  /// Returns a preview's copy that's only good for drawing, at a time that has a picture but no story yet.
  func picture(at time: Instant) -> ReplayedRun? {
    guard let end = preview?.end, min(time, end) <= finished.now else { return nil }
    var copy: ReplayedRun = self
    copy.play.controller.storyTracker = nil
    copy.preview = (end, end)
    copy.seek(to: time)
    copy.preview = preview
    return copy
  }

  /// Puts away every other view, but still changes the picture when the learner did.
  ///
  /// - Parameter node: The node whose view to take, if any.
  mutating func showOnlyPictures(seenBy node: String? = nil) {
    let opening = OpenedView(atStartOf: play)
    let views = (viewTrack.views.isEmpty ? [opening] : viewTrack.views).map { view in
      OpenedView(
        opening.name, node: node, picture: view.picture(among: play.world.pictures)?.words ?? [],
        at: view.time)
    }
    if let panel = PanelID(named: opening.name) { play.putOnStage(StagedView(panel: panel)) }
    play.statusState.clear()
    play.workspace.recordedStage = nil
    play.workspace.clocks.own = nil
    viewTrack = ViewTrack(views)
    viewTrack.move(to: now)
    showView()
  }

  /// Puts away everything but the picture, and retells the story for a viewer who made none of the moves.
  mutating func prepareForClip() {
    play.search = PanelSearch(text: "")
    // A lesson may be about what one node can see.
    showOnlyPictures(seenBy: play.lesson == nil ? nil : OpenedView(in: play).node)
    seek(to: end)
    let (author, hidesStory) = (play.controller.storyTracker?.scriptAuthor, play.hidesStory)
    play.controller.tellWholeStory(scriptBy: author, attribution: .all(to: .authors))
    narrate(hidingStory: hidesStory)
  }

  /// Waits for whatever the open view is still working out.
  mutating func finishLoading() {
    while play.isLoadingPanels, !Cancellation.isRequested { play.doPendingWork() }
  }

  // MARK: The playhead

  func moveCount(at time: Instant) -> Int { finished.branches.commands.count { $0.position.instant == time } }

  mutating func rewindInstant() {
    guard testFailure == nil else { return }
    let moves = finished.branches.commands
    // A run has its new size from the start, so there's no picture from before the move that resized it.
    let resize = moves.firstIndex {
      $0.position.instant == .zero && $0.content == finished.scenario.nodeCountSetting
    }
    stop(beforeMove: max(moves.count { $0.position.instant < now }, resize.map { $0 + 1 } ?? 0))
  }

  /// Goes to the end of the instant instead if the move with this index isn't in it.
  private mutating func stop(beforeMove index: Int) {
    let moves = finished.branches.commands
    guard let next = moves[ifPresent: index]?.position, next.instant == now else {
      movePlayhead(to: now)
      return showView()
    }
    let branches = Branches(commands: Array(moves[..<index]), end: next)
    let run = Run(name: finished.name, scenario: finished.scenario, branches: branches)
    play.cut(to: Session(resuming: run, reusing: finished))
    play.refresh()
  }

  mutating func seek(to time: Instant) {
    movePlayhead(to: time)
    viewTrack.move(to: now)
    showView()
  }

  mutating func arrive(at time: Instant) {
    movePlayhead(to: time)
    viewTrack.move(toStartOf: now)
    showView()
  }

  private mutating func movePlayhead(to time: Instant) {
    let time = min(time, preview?.ready ?? time)
    if isBetweenMoves { play.cut(to: finished) }
    if time >= end {
      play.cut(to: finished)
    } else {
      play.movePlayhead(to: max(.zero, time))
    }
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
    play.stepPlayhead(isForward: isForward)
    if let preview, now > preview.ready { return seek(to: now) }
    if isForward, preview == nil, play.session.isAtLatest || play.session.nextTime == nil {
      play.cut(to: finished)
    }
    viewTrack.move(to: now)
    showView()
  }

  mutating func simulatedTime(for elapsed: Duration) -> Duration {
    play.simulatedTime(for: elapsed, until: end) ?? .zero
  }

  /// Lets `change` switch views, select, scroll or move the playhead, as it would in a live run.
  mutating func look<Result>(_ change: (inout PlayScreen) -> Result) -> Result {
    let (moves, time, eventCount) = (play.session.branches.commands, now, play.world.eventCount)
    let view = OpenedView(in: play)
    let isExplaining = play.isExplaining
    let notes = play.controller.notebook.notes
    let result = change(&play)
    if play.controller.notebook.notes != notes { retellNotes() }
    // An explanation also closes by itself when the playhead moves on.
    if !OpenedView(in: play).looksLike(view), !isExplaining || now == time { viewTrack = ViewTrack() }
    assert(play.session.branches.commands == moves, "Looking can't change a recording.")
    // The session knows neither where the recording ends, nor the moves that are still being held back.
    let hasMoved = now != time || play.world.eventCount != eventCount
    if hasMoved,
      isBetweenMoves || now > preview?.ready ?? end || play.world.eventCount > finished.world.eventCount
    {
      seek(to: now)
    } else if hasMoved {
      // Jumping from a list mustn't close that list.
      viewTrack = ViewTrack()
    }
    return result
  }

  func timeline(theme: Theme) -> TimelinePane {
    guard !isInNodeView else { return TimelinePane(markers: [], now: now, latest: end, theme: theme) }
    var pane = TimelinePane(finished, lesson: nil, theme: theme)
    pane.now = now
    if preview != nil { pane.minEnd = end }
    if let tracker = play.controller.storyTracker { pane.markProblems(toldBy: tracker) }
    pane.markCaptions(at: cues.map(\.time))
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
    play.place(in: rect, hasClockRow: play.workspace.replayHasClockRow)
    play.setPlaying(isPlaying)
    PlayView(play, theme: theme, cache: cache).draw(on: &canvas)
  }
}

extension Recording {
  var notes: [String] { claims.compactMap { if case .note(let text) = $0 { text } else { nil } } }
  /// The explanation that a failed test left in this recording, or nil if it has none.
  package var testFailure: Notice? { Notice(testFailureIn: notes) }
}
