import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Plays a recording's attempts, one after another.
package struct ReplayScreen: CommandScreen {
  package typealias Action = ReplayAction

  private static let speeds = Speed.all.filter { (0.1...10).contains($0.rate) }
  /// How many presses of an arrow key cross the timeline.
  private static let scrubSteps = 20

  @Boxed package private(set) var recording: LoadedRecording
  /// What the player itself has to say.
  private var message: StatusText = ""
  private(set) var attemptIndex = 0
  private(set) var autoplay: Autoplay?
  /// Nil once the whole attempt is ready.
  private(set) var loader: AttemptLoader?
  private(set) var failure: ReplayError?
  private(set) var isPlaying: Bool
  /// Whether the first attempt follows the last.
  private(set) var isLooping: Bool
  private(set) var speed = Speed.realTime
  private var isScrubbing = false
  /// Whether the viewer stepped forward to the playhead, and so has chosen which of its moves are made.
  private var hasStepped = false
  package var dialogs: DialogStack = DialogStack()
  private var search: SittingSearch?
  private var earlyKeys = EarlyKeys()
  /// Nil unless the attempt is being presented.
  private(set) var presentation: Presentation?
  /// The time of the note at which playback last stopped, or from which the viewer went on.
  private var readNoteTime: Instant?
  private var noteCount: Int
  /// Whether the viewer has come back from taking over, which they can undo.
  private(set) var hasLeftTakeover: Bool = false
  private var size = Size(80, 24)
  private var timestampKind: TimestampKind?
  /// The clocks that the viewer chose, which carry over from one attempt to the next.
  private var clocks: ClockKind?

  init(
    _ recording: LoadedRecording, from start: ReplayMoment? = nil, settings: Settings = Settings(),
    isLooping: Bool = false
  ) {
    isPlaying = settings.isMotionSmooth || isLooping
    self.isLooping = isLooping
    timestampKind = settings.timestampKind
    noteCount = recording.playableNoteCount
    self.recording = recording
    go(to: start ?? ReplayMoment(attempt: recording.presentedIndex ?? 0))
  }

  var replayed: (any ReplayedAttempt)? { autoplay?.replayed }
  var run: ReplayedRun? { replayed as? ReplayedRun }
  var shownRun: PlayScreen? { run?.play }
  var isWaiting: Bool { loader?.wait != nil || search != nil }
  private var isPreparing: Bool { isWaiting || loader != nil && autoplay == nil }
  var hasDialog: Bool { dialogs.top != nil }
  var isComparing: Bool { replayed is ReplayedComparison }
  private var isAtEnd: Bool { autoplay?.isAtEnd == true }
  private var hasNextAttempt: Bool { !isComparing && attemptIndex + 1 < recording.attempts.count }

  /// The run keeps what it says about a node or a message up to date as it plays.
  package var statusText: StatusText {
    get { message.isEmpty ? earlyKeys.notice ?? shownRun?.visibleStatusLine.fullText ?? "" : message }
    set {
      message = newValue
      _ = autoplay?.look { $0.statusState.clear() }
    }
  }

  /// Returns the attempt as it's being viewed, but never just a preview. This can take seconds.
  ///
  /// - Throws: `ReplayError` if the attempt can't be played.
  func wholeAttempt(progress: (any ProgressReporting)?) throws(ReplayError) -> any ReplayedAttempt {
    if let replayed, loader == nil { return replayed }
    guard let loader else { throw failure ?? .canceled }
    let whole = try loader.awaitResult(progress: progress).get()
    guard var shown = run, let whole = whole as? ReplayedRun else { return whole }
    shown.extend(to: whole)
    return shown
  }

  // MARK: Loading and time

  package var hasPendingWork: Bool {
    loader != nil || search != nil || !earlyKeys.isEmpty || shownRun?.isLoadingPanels == true
  }
  package var isAnimating: Bool { isPlaying && autoplay != nil && !hasDialog && !isWaiting }

  private mutating func open(attempt index: Int, after previous: (any ReplayedAttempt)? = nil) {
    attemptIndex = index
    load(with: AttemptLoader(attempt: index, of: recording, after: previous))
  }

  /// Opens the moment's attempt, and pauses at its time as soon as that's ready.
  private mutating func go(to moment: ReplayMoment) {
    let index = moment.attempt.clamped(toLast: recording.attempts.count - 1)
    if index != attemptIndex || autoplay == nil || isComparing { open(attempt: index) }
    guard let time = moment.time, failure == nil else { return }
    isPlaying = false
    guard autoplay != nil, time <= run?.preview?.ready ?? time else {
      loader?.wait = (.action(.go(moment)), time)
      return
    }
    _ = perform(.seek(.time(time - .zero)), on: size)
    if let text = moment.searchText { _ = searchAttempt(with: FindCommand(arguments: text)) }
    if !moment.message.isEmpty { status = moment.message }
  }

  private mutating func load(with loader: AttemptLoader) {
    self.loader = loader
    clocks = shownRun?.workspace.clocks.own ?? clocks
    readNoteTime = nil
    hasStepped = false
    autoplay = nil
    failure = nil
    // Most attempts are ready at once, and a progress bar would only flicker.
    finishLoading(within: .milliseconds(100))
  }

  package mutating func doPendingWork() {
    if shownRun?.isLoadingPanels == true { _ = autoplay?.look { $0.refreshPanels() } }
    finishLoading(within: .milliseconds(10))
    finishSearch(within: .milliseconds(10))
    while !isPreparing, let key = earlyKeys.next() {
      if autoplay != nil, !hasDialog || dialogs.top is Prompt { _ = update(key, on: size) }
    }
  }

  private mutating func finishLoading(within timeout: Duration) {
    let result = loader?.result(within: timeout)
    guard let loaded = result ?? loader?.takePreview().map({ .success($0) }) else { return }
    let (previous, wish) = (loader?.previous, loader?.wait.take()?.wish)
    if result != nil { loader = nil }
    if run != nil, case .success(let longer as ReplayedRun) = loaded {
      autoplay?.extend(to: longer)
    } else {
      show(loaded, after: previous)
    }
    guard failure == nil else { return }
    // If it's still too early for the wish, this puts it off again.
    switch wish {
    case .action(let action): _ = perform(action, on: size)
    case .command(let command): _ = perform(command: command, on: size)
    case nil: break
    }
  }

  /// Puts something off if it needs the run up to a time that isn't ready yet. Returns whether it did.
  private mutating func postpones(_ wish: AttemptLoader.Wish, until time: Instant) -> Bool {
    guard let preview = run?.preview, time > preview.ready else { return false }
    loader?.wait = (wish, min(time, preview.end))
    return true
  }

  private mutating func show(_ loaded: AttemptLoader.Loaded, after previous: (any ReplayedAttempt)?) {
    switch loaded {
    case .success(let both as ReplayedComparison): autoplay = Autoplay(both, in: .player)
    case .success(let replayed):
      autoplay = Autoplay(replayed, at: attemptIndex, of: recording, in: .player, after: previous)
    case .failure(let error):
      autoplay = nil
      failure = error
    }
    if !isLooping, let failure = run?.testFailure { dialogs.enqueue(NoticeDialog([failure])) }
    _ = autoplay?.look { [clocks] in $0.workspace.clocks.own = clocks }
    placeRun()
    if shownRun?.lesson?.layout.timestamps == nil { showTimestamps() }
    if !isPlaying { pauseToRead() }
  }

  package mutating func tick(_ elapsed: Duration) {
    guard isAnimating else { return }
    if presentation != nil { return advancePresentation(by: elapsed) }
    if stopsAtNote() { return }
    let (view, card) = (run?.viewTrack.current, autoplay?.card)
    autoplay?.tick(speed.simulatedTime(in: elapsed))
    if autoplay?.card != card { status = "" }
    if run?.viewTrack.current != view || autoplay?.card != card { placeRun() }
    if stopsAtNote() { return }
    guard hasNextAttempt || isLooping else {
      isPlaying = !isAtEnd
      return
    }
    guard autoplay?.isFinished == true else { return }
    if hasNextAttempt {
      open(attempt: attemptIndex + 1, after: replayed)
    } else if attemptIndex == 0 || isComparing {
      startOver()
    } else {
      open(attempt: 0)
    }
  }

  // MARK: Input

  package var keymap: Keymap<Action> { ReplayKeys(player: self).keymap }

  package mutating func update(_ key: Key, on size: Size) -> [Request] {
    guard presentation != nil else { return lookUp(key, on: size) }
    if key == .pageDown || key == .pageUp { return perform(.present(isForward: key == .pageDown), on: size) }
    if Presentation.ignores(key) { return [] }
    presentation = nil
    guard Presentation.isOnlyClosed(by: key) else { return lookUp(key, on: size) }
    isPlaying = false
    return []
  }

  package mutating func perform(_ action: Action, on size: Size) -> [Request] {
    status = ""
    loader?.wait = nil
    search = nil
    let (now, end) = (replayed?.now ?? .zero, replayed?.end ?? .zero)
    switch action {
    case .setPlaying(let shouldPlay):
      if shouldPlay { play() } else { pauseToRead() }
    case .setLooping(let shouldLoop): setLooping(shouldLoop)
    case .startOver:
      if now == run?.start ?? .zero { status = "You're already at the start." }
      startOver()
    case .closeCard: autoplay?.closeCard()
    case .stopWaiting:
      earlyKeys = EarlyKeys()
      status = "Canceled."
    case .rerun: rerun()
    case .go(let moment): go(to: moment)
    case .seek(let target):
      let time = target.time(now: now, end: end)
      pause(at: time)
      if time > end { status = "This attempt ends at \(timestampText(end)) s." }
    case .step(let isForward):
      isPlaying = false
      hasStepped = isForward
      autoplay?.move { $0.step(isForward: isForward) }
    case .scrub(let isForward):
      let stride = (end - .zero) / Self.scrubSteps
      pause(at: isForward ? now + stride : now - min(stride, now - .zero))
    case .jump(let isForward): jump(isForward: isForward)
    case .present(let isForward): present(isForward: isForward)
    case .skipAttempts(let offset): skipAttempts(offset)
    case .setSpeed(let chosen): speed = chosen
    case .changeSpeed(isFaster: true): speed = Self.speeds.first { $0.rate > speed.rate } ?? speed
    case .changeSpeed(isFaster: false): speed = Self.speeds.last { $0.rate < speed.rate } ?? speed
    case .takeOver: return recording.takeOver(replayed, at: attemptIndex, keepsOpeningMoves: hasStepped)
    case .pickSetting:
      if !postpones(.action(action), until: end), let run {
        dialogs.enqueue(SettingPicker.picker(of: run.settings))
      }
    case .vary(let setting):
      dialogs.closeAll()
      isPlaying = true
      if let run { load(with: AttemptLoader(comparing: run, with: setting)) }
    case .showNotices where run?.notices.isEmpty != false:
      status = "No program had a problem in this attempt."
    case .showNotices: dialogs.present(NoticeDialog(run?.notices ?? []))
    case .request(let request): return [request]
    case .look(let action): return look(on: size) { $0.perform(action, on: size) }
    case .highlightOtherRun:
      guard var both = replayed as? ReplayedComparison else { break }
      _ = both.comparison.highlightOtherRun()
      autoplay?.move { $0 = both }
    case .endComparison: endComparison()
    }
    placeRun()
    return []
  }

  private mutating func play() {
    readNoteTime = autoplay?.noteTime
    if isAtEnd, !hasNextAttempt { startOver() } else if !isPlaying { autoplay?.resume() }
    isPlaying = true
  }

  private mutating func setLooping(_ shouldLoop: Bool) {
    isLooping = shouldLoop
    if shouldLoop, !isPlaying { autoplay?.resume() }
    isPlaying = isPlaying || shouldLoop
    status = shouldLoop ? "The replay will start over when it ends." : "The replay will stop when it ends."
  }

  private mutating func pauseToRead() {
    if hasPageToRead { autoplay?.showPage() }
    isPlaying = false
  }

  private mutating func endComparison() {
    guard let original = (replayed as? ReplayedComparison)?.original else { return }
    autoplay = Autoplay(original, in: .player, during: .zero...original.end)
    autoplay?.move { $0 = original }
    isPlaying = false
  }

  package mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    if case .mouse(let mouse) = input {
      // A long card hides the tabs and the timeline, so a click mustn't reach them.
      if autoplay?.card != nil, view(theme: Theme()).layout(in: area(on: size)).timeline.isEmpty {
        return mouse.action == .press ? perform(.closeCard, on: size) : []
      }
      scrub(with: mouse, in: area(on: size))
      if !isScrubbing, !navigateDrill(input, on: size) {
        return look(on: size) { $0.update(input, on: size) }
      }
    } else if isPreparing {
      statusText = earlyKeys.add(input) ?? ""
    } else if !navigateDrill(input, on: size) {
      return nil
    }
    return []
  }

  private mutating func navigateDrill(_ key: Key, on size: Size) -> Bool {
    let stage = view(theme: Theme()).layout(in: area(on: size)).stage
    guard autoplay?.navigateDrill(key, in: stage) == true else { return false }
    status = ""
    return true
  }

  private mutating func skipAttempts(_ offset: Int) {
    guard recording.attempts.indices.contains(attemptIndex + offset) else {
      status = "This is the \(offset < 0 ? "first" : "last") attempt."
      return
    }
    if isAtEnd, !hasNextAttempt { isPlaying = true }
    open(attempt: attemptIndex + offset)
  }

  private mutating func rerun() {
    recording.allowsReruns = true
    open(attempt: attemptIndex)
  }

  private mutating func startOver() {
    hasStepped = false
    guard var start = replayed else { return }
    start.seek(to: run?.start ?? .zero)
    autoplay =
      isComparing
      ? Autoplay(start, in: .player) : Autoplay(start, at: attemptIndex, of: recording, in: .player)
    placeRun()
  }

  private mutating func jump(isForward: Bool) {
    guard let replayed else { return }
    let (now, times) = (replayed.now, replayed.narration.map(\.time))
    let time = isForward ? times.first { $0 > now } ?? replayed.end : times.last { $0 < now } ?? .zero
    if !postpones(.action(.jump(isForward: isForward)), until: time) { pause(at: time) }
  }

  private mutating func pause(at time: Instant) {
    isPlaying = false
    loader?.wait = nil
    if postpones(.action(.seek(.time(time - .zero))), until: time) { return }
    hasStepped = false
    autoplay?.move { $0.seek(to: time) }
    // An answer means little without the question, the guess and the reason.
    if replayed?.predictions.isEmpty == false, !isScrubbing { autoplay?.showClosingCards() }
  }

  private mutating func scrub(with mouse: Mouse, in area: Rect) {
    let track = view(theme: Theme()).layout(in: area).timeline
    // A comparison draws its own timelines, at the bottom.
    let row = track.isEmpty ? area.split(bottom: 1).1 : track
    if mouse.action != .drag { isScrubbing = mouse.action == .press && row.contains(mouse.point) }
    guard isScrubbing, let timeline = replayed?.timeline(theme: Theme()) else { return }
    status = ""
    pause(at: timeline.time(at: mouse.point.x, in: row))
  }

  // MARK: Commands and looking around

  func refusal(of command: any UserCommand) -> Refusal? {
    guard replayed != nil || command is ReplayMoment else { return .other("needs an attempt on the screen") }
    if ReplayAction(command) != nil { return nil }
    guard let shownRun else { return isComparing ? .comparing : .other("doesn't work in a drill's replay") }
    return (command is NoteCommand ? noteRefusal : nil) ?? shownRun.controller.refusal(traits: command.traits)
  }

  mutating func perform(command: any UserCommand, on size: Size) -> [Request] {
    presentation = nil
    if let action = ReplayAction(command) { return perform(action, on: size) }
    if let setting = (command as? PreferenceCommand)?.setting {
      if case .speed(let speed) = setting { return perform(command: SpeedCommand(speed: speed), on: size) }
      if case .stamps(let kind) = setting {
        timestampKind = kind
        showTimestamps()
      }
      return apply(setting)
    }
    status = ""
    guard let find = command as? FindCommand else { return look(on: size) { $0.perform(command) } }
    guard SittingSearch.isNeeded(for: find.arguments, in: recording, showing: run) else {
      return searchAttempt(with: find)
    }
    _ = autoplay?.look { $0.search = PanelSearch(text: find.arguments) }
    search = SittingSearch(for: find.arguments, in: recording)
    finishSearch(within: .milliseconds(100))
    return []
  }

  private mutating func searchAttempt(with find: FindCommand) -> [Request] {
    guard let run, !postpones(.command(find), until: run.end) else { return [] }
    // A search covers the whole attempt, so no moves can be held back.
    if run.isBetweenMoves { pause(at: run.now) }
    return look(on: size) { $0.perform(find) }
  }

  private mutating func finishSearch(within timeout: Duration) {
    guard let finished = search, let found = finished.job.output(within: timeout) else { return }
    search = nil
    switch found.matches.count {
    case 0: status = finished.noMatchNotice(for: found)
    case 1: go(to: found.matches[0].moment)
    default: dialogs.enqueue(finished.picker(of: found.matches, in: recording))
    }
  }

  /// Passes input to the run, and follows suit if the run pauses or opens a dialog.
  private mutating func look(on size: Size, _ change: (inout PlayScreen) -> [Request]) -> [Request] {
    self.size = size
    autoplay?.closeCoveringCards()
    placeRun()
    let result = autoplay?.look { [isPlaying] play in
      play.setPlaying(isPlaying)
      let requests: [Request] = change(&play)
      defer { play.dialogs = DialogStack() }
      return (requests: requests, dialog: play.dialog, isPlaying: play.controller.isPlaying)
    }
    isPlaying = result?.isPlaying ?? isPlaying
    placeRun()
    if shownRun?.lastOutcome != nil { message = "" }
    saveNotes()
    // The run's palette would list its moves.
    if let prompt = result?.dialog as? Prompt { return [.openPalette(prompt.text)] }
    if let dialog = result?.dialog { dialogs.present(dialog) }
    return result?.requests ?? []
  }

  private mutating func showTimestamps() {
    guard let timestampKind else { return }
    _ = autoplay?.look { $0.send(.timestampKindChanged(timestampKind), to: .spaceTime) }
  }

  package mutating func locate(_ point: Point, in picture: DiagramCache) {
    _ = autoplay?.look { $0.locate(point, in: picture) }
  }

  package mutating func endKeySequence() { _ = autoplay?.look { $0.endKeySequence() } }

  // MARK: Notes, and presenting

  var hasNotes: Bool { run != nil && (!recording.contents.runNotes.isEmpty || run?.cues.isEmpty == false) }

  var noteRefusal: Refusal? {
    if run?.rerunNotice != nil {
      return .other("doesn't work in a rerun, which isn't the run that was recorded")
    }
    return recording.noteFile == nil ? .other("has no file to save a note in: take over first") : nil
  }

  private mutating func saveNotes() {
    guard noteRefusal == nil, let notes = shownRun?.controller.notebook.notes,
      notes != recording.contents.runNotes
    else { return }
    if let notice = recording.save(notes) { status = notice }
    noteCount = recording.playableNoteCount
  }

  /// Pauses if playback has just come to a note, and returns whether it did. Nobody is there to go on in a
  /// loop.
  private mutating func stopsAtNote() -> Bool {
    guard !isLooping, let time = autoplay?.noteTime, time != readNoteTime else { return false }
    readNoteTime = time
    isPlaying = false
    return true
  }

  private mutating func present(isForward: Bool) {
    guard let end = run?.end, hasNotes else {
      statusText = PresentCommand.needsNotes.message(for: isForward ? "PgDn" : "PgUp")
      return
    }
    guard !postpones(.action(.present(isForward: isForward)), until: end) else { return }
    _ = autoplay?.look { $0.show(to: .everyone) }
    autoplay?.move { $0.seek(to: $0.now) }
    guard let run else { return }
    var next = presentation ?? Presentation()
    let stops = run.cues.map(\.time)
    let isAtEdge = isForward ? run.now >= end : !stops.contains { $0 < run.now }
    var elsewhere: ReplayMoment? =
      presentation == nil ? recording.openingNote(insteadOfAttempt: attemptIndex) : nil
    if elsewhere == nil, next.target == nil, isAtEdge || stops.isEmpty {
      elsewhere = recording.nearestNote(toAttempt: attemptIndex, isNext: isForward)
    }
    if let moment = elsewhere {
      presentation = .underWay
      return go(to: moment)
    }
    let time = next.press(isForward: isForward, at: run.now, among: stops, in: run.start...end)
    if let time { autoplay?.move { $0.seek(to: time) } }
    presentation = next
    isPlaying = next.target != nil
  }

  private mutating func advancePresentation(by elapsed: Duration) {
    guard var next = presentation else { return }
    autoplay?.move {
      $0.seek(to: next.advance(from: $0.now, by: $0.simulatedTime(for: elapsed), in: elapsed))
    }
    isPlaying = !next.arrive(at: replayed?.now ?? .zero)
    presentation = next
  }

  mutating func comeBackFromTakeover() {
    hasLeftTakeover = true
    isPlaying = false
    statusText = "Back in the replay, where you took over. \(press: .undo) to undo."
  }

  // MARK: Drawing

  package func draw(with keys: Keymap<Void>, on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    if presentation != nil, let run {
      let timeline = run.timeline(theme: theme)
      var slide = SlideView(
        play: run.play, title: recording.title, timeline: timeline, isMoving: isPlaying, theme: theme)
      slide.hasSequel = run.isAtEnd && recording.nearestNote(toAttempt: attemptIndex, isNext: true) != nil
      return slide.draw(on: &canvas)
    }
    draw(on: &canvas, theme: theme, cache: cache)
    keys.draw(on: &canvas, theme: theme)
    theme.applyASCIIFallback(&canvas, in: Rect(canvas.size))
  }

  /// False if the learner's stage was so tall that it needs the bar's row.
  var hasActionBar: Bool {
    guard let stage = run?.recordedStage(on: size), autoplay?.card == nil else { return true }
    return view(theme: Theme()).minRows(for: stage) != size.height - 1
  }

  /// Whether some of the premise has no room beside the picture, so that a pause has to show it.
  var hasPageToRead: Bool {
    autoplay?.canShowPage == true && !view(theme: Theme()).layout(in: area(on: size)).hasWholePremise
  }

  /// Returns what's left above the action bar and the footer.
  private func area(on size: Size) -> Rect { Rect(size).inset(bottom: hasActionBar ? 2 : 1) }

  package mutating func resize(to size: Size, theme: Theme) {
    guard size != self.size else { return }
    self.size = size
    placeRun()
  }

  /// Tells the run where it's drawn, so that it knows what a click or an arrow key points at.
  private mutating func placeRun() {
    let layout = view(theme: Theme()).layout(in: area(on: size))
    _ = autoplay?.look { [size] play in
      play.place(in: layout.stage, hasClockRow: layout.hasClockRow)
      play.workspace.recordedStage = layout.recorded
      play.size = size
    }
  }

  private func view(theme: Theme, cache: DiagramCache = DiagramCache()) -> ReplayView {
    var view = ReplayView(
      heading: recording.heading(ofAttempt: attemptIndex), autoplay: autoplay, theme: theme)
    view.isPlaying = isAnimating
    view.window = size
    view.speed = speed
    view.status = statusText
    view.cache = cache
    view.noteCount = noteCount
    return view
  }

  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    let area = area(on: canvas.size)
    var shown: ReplayScreen = self
    let picture: ReplayedRun? = loader?.pictureTime.flatMap { run?.picture(at: $0) }
    if let picture { shown.autoplay?.move { $0 = picture } }
    shown.view(theme: theme, cache: cache).draw(on: &canvas, in: area)
    if let loader, autoplay == nil || loader.wait != nil {
      loader.progressNotice(hasPicture: picture != nil, theme: theme).draw(on: &canvas, in: area)
    }
    if let search {
      ProgressNotice("Searching", fraction: search.job.progress.current.fraction, theme: theme)
        .draw(on: &canvas, in: area)
    }
    if let failure {
      ReplayFailurePane(failure: failure, attempt: recording.attempts[attemptIndex], theme: theme).draw(
        on: &canvas, in: area)
    }
  }
}
