import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The program's top-level state. It routes input to the current screen, performs the screen's requests, and
/// saves what changed. `EventLoop` connects it to a terminal and a clock.
package struct App {
  package private(set) var settings: Settings { didSet { screens.settingsDidChange(to: settings) } }
  /// A warning that the learner's files can't be written, or that one of them couldn't be read.
  package let notice: String?
  @Boxed package private(set) var library: LessonLibrary
  @Boxed var autosaver: Autosaver
  var jobs = JobRunner()
  /// Where a hosted student is going, if that's why the app has quit.
  package private(set) var destination: SeatDestination?

  private(set) var screens: ScreenStack
  let files: UserFiles
  private let drills: DrillCatalog
  private(set) var frameCache = FrameCache()
  /// The theme that was detected for the terminal, before the settings are applied.
  private var terminalTheme: Theme
  private var size = Size(80, 24)
  private var keyboard = Keyboard()
  /// The file that an author is previewing.
  @Boxed private var authoredFile: AuthoredFile? = nil
  private(set) var waitingLessons = WaitingLessons()
  /// The player that was last taken over from, and the run that was left to go back to it.
  @Boxed private var takeover: (player: ReplayScreen, run: Launch?)? = nil
  /// Whether the learner has bypassed the menu, so that leaving the screen quits.
  private var returnsToShell = false

  /// - Parameter problem: A problem with the configuration file, to show in the status line.
  package init(
    files: UserFiles, library: LessonLibrary, theme: Theme, settings: Settings = Settings(),
    drills: DrillCatalog = DrillCatalog(), problem: String? = nil
  ) {
    self.files = files
    self.drills = drills
    self.library = library
    self.settings = settings
    terminalTheme = theme
    let autosaver = Autosaver(files: files, library: library)
    self.autosaver = autosaver
    notice = joinedNotices(autosaver.startupProblem, problem)
    let menu = Launcher(
      files: files, library: library, drills: drills, progress: autosaver.progress, settings: settings
    ).firstMenu(notice: notice)
    screens = ScreenStack(menu, library: library, loadClasswork: files.loadClasswork)
  }

  /// A copy of the current screen. Keeping it alive while a run is mutated forces a copy-on-write.
  package var screen: any Screen { screens.top }
  package var menu: Menu { screens.menu }
  package var play: PlayScreen? { screen as? PlayScreen }
  package var review: Review? { screen as? Review }
  package var drill: (any Drill)? { screen as? any Drill }
  package var damageNotice: String? { autosaver.damageNotice }
  package var replayCommand: String? { autosaver.recorder.replayCommand }
  package var isInMenu: Bool { screens.depth == 0 }
  package var theme: Theme { terminalTheme.applying(settings) }
  /// Whether a run or the menu's preview is playing, so frames have to be drawn even without input.
  package var isAnimating: Bool { !jobs.isRunning && screens.isAnimating }
  /// Whether `doPendingWork()` has anything to do, such as a long task, or panels that are still loading.
  package var hasPendingWork: Bool { !jobs.isRunning && screens.hasPendingWork }
  var isAuthoring: Bool { authoredFile != nil }
  /// Whether keys are queued instead of handled.
  var isBusy: Bool { jobs.isRunning || backgroundScreen?.hasLongTask == true }
  private var backgroundScreen: (any BackgroundScreen)? { screen as? any BackgroundScreen }

  // MARK: Opening and closing

  /// Opens a lesson at a step. The default is the step where the learner left off, or else the first.
  package mutating func open(lesson name: String, step: String? = nil) throws {
    if step == nil, let launch = waitingLessons.pop(to: name) { return show(launch) }
    load(try launcher.lesson(name, step: step, keepsMoves: review?.challenge == nil))
  }

  /// Does the same, but jumps to the step, which doesn't move the learner's bookmark.
  package mutating func followLink(to lesson: String, step: String?) throws {
    if let step { load(try launcher.link(to: lesson, step: step)) } else { try open(lesson: lesson) }
  }

  /// Opens a system for free play, already running under its background workload.
  ///
  /// - Parameter settings: The `set` commands to start with.
  package mutating func open(system name: String, seed: UInt64 = 1, settings: [Command] = []) throws {
    show(try launcher.playground(ofSystem: name, seed: seed, settings: settings))
  }

  /// Opens an incident or an interview.
  package mutating func open(_ choice: DrillChoice) throws {
    // Starting over is another attempt in the same sitting.
    let restart = self.drill.flatMap { choice.restarting($0.record, in: autosaver.drillSlot) }
    if restart == nil { close() } else { save() }
    let (drill, slot) = try launcher.drill(restart ?? choice)
    autosaver.start(drill, title: drills.title(of: drill.record), in: slot)
    screens.show(drill)
    if let status = joinedNotices(slot.notice, notice) { report(status) }
  }

  /// Opens a run of the learner's programs.
  package mutating func open(_ launch: ProgramLaunch) { load(launch.loader) }

  /// Opens a scenario file for free play, paused.
  ///
  /// - Parameters:
  ///   - variant: What to play in place of the file's own scenario, such as a copy with another seed.
  ///   - name: What the recording is named after.
  package mutating func open(_ file: ScenarioFile, as variant: Scenario? = nil, named name: String) {
    let job = launcher.scenario(file, as: variant, named: name, waitsForEnd: jobs.maxWait == nil)
    _ = startJob(job) { app, launch in
      if case .success(let launch) = launch { app.show(launch) }
      if case .failure(let error) = launch { app.report("Can't play line \(error.line): \(error.message)") }
      return .proceed
    }
  }

  /// Opens a lesson or a drill for its author, and reloads it when the file changes. Progress isn't saved.
  package mutating func preview(_ path: String) throws {
    let file = AuthoredFile(path)
    if let start = file.drill { try open(.new(start)) } else { show(try launcher.preview(of: path)) }
    authoredFile = file
  }

  /// Continues a recording where it stopped, or plays it if that's all that can be done.
  ///
  /// - Throws: `StoreError` if the file can't be read.
  package mutating func resume(_ path: String) throws {
    if let loader = launcher.recording(at: path) { load(loader) } else { try watch(path) }
  }

  package mutating func follow(_ track: CourseOutline.Track) { screens.update(Menu.self) { $0.open(track) } }
  package mutating func reveal(_ item: Menu.Item) { screens.update(Menu.self) { $0.reveal(item) } }
  package mutating func search(for text: String) { screens.update(Menu.self) { $0.find(text) } }
  package mutating func showSystems() { screens.update(Menu.self) { $0.open(.freePlay) } }
  package mutating func showRecordings() { screens.update(Menu.self) { $0.open(.recordings) } }

  package func recording(at path: String) throws(StoreError) -> LoadedRecording {
    try LoadedRecording(reading: path, files: files, library: library, drills: drills)
  }

  package mutating func watch(_ path: String) throws(StoreError) { watch(try recording(at: path)) }

  /// Plays a recording. With reduced motion, or at a particular time, it opens paused.
  package mutating func watch(
    _ recording: LoadedRecording, from start: ReplayMoment? = nil, isLooping: Bool = false
  ) {
    close()
    screens.show(ReplayScreen(recording, from: start, settings: settings, isLooping: isLooping))
    if recording.isOwn, let problem = autosaver.savingProblem { report(problem) }
  }

  private mutating func returnToPlayer(isPresenting: Bool) {
    guard var player = takeover?.player else { return report("That replay is no longer open.") }
    takeover = (player, play.flatMap { Launch(returningTo: $0, savedBy: autosaver) })
    close()
    // The takeover was a what-if, so `last` and `continue` shouldn't mean that.
    if player.recording.contents.mainLine != nil { player.recording.noteFile?.markAsLatest() }
    player.comeBackFromTakeover()
    if isPresenting { _ = player.perform(.present(isForward: true), on: size) }
    screens.show(player)
  }

  private mutating func returnToTakeover() {
    guard var launch = takeover?.run, let player = screen as? ReplayScreen else { return }
    takeover = (player, nil)
    launch.play.status = "Back where you were, in the run that you took over."
    show(launch)
  }

  private mutating func watchLesson() {
    guard let play, let id = play.lesson?.lesson.header.id else { return }
    do {
      let (recording, start) = try launcher.replays.lastWin(inLesson: id)
      let origin = Launch(returningTo: play, savedBy: autosaver)
      watch(recording, from: start)
      if let origin { waitingLessons.push(origin) }
    } catch { report(autosaver.recorder.failure ?? "\(error)") }
  }

  /// Opens a review or a test. Returns an explanation if there's nothing to ask.
  package mutating func openReview(_ kind: Review.Kind) -> String? {
    let opening = launcher.reviewSchedule.open(kind)
    _ = autosaver.tracker.apply(opening.changes)
    guard let review = opening.review else { return opening.message }
    close()
    screens.show(review)
    if let problem = autosaver.savingProblem { report(problem) }
    resize(to: size)
    return nil
  }

  /// Notes that whatever is open, or opening, came from the command line. A hosted student has no shell.
  package mutating func didOpenFromShell() { returnsToShell = files.seat == nil }

  /// Cancels any job, and ends the recording of the run on the screen.
  package mutating func close() {
    jobs.cancel()
    autosaver.noteFailure = (screen as? ReplayScreen)?.recording.noteFile?.failure ?? autosaver.noteFailure
    recordPosition()
    screens.update(PlayScreen.self) { $0.controller.finishRecording() }
    save()
    autosaver.recorder.close()
  }

  /// Retries any failed writes after `close()`. Returns a message if part of this session wasn't saved.
  package mutating func finishSaving() -> String? { autosaver.finish() }

  private var launcher: Launcher {
    Launcher(files: files, library: library, drills: drills, progress: autosaver.progress, settings: settings)
  }

  private mutating func load(_ job: @escaping @Sendable (JobProgress) -> Launch?) {
    _ = startJob(Launcher.addingWayBack(to: job)) { app, launches in
      if let launches { app.show(launches.run, over: launches.origin) }
      return .proceed
    }
  }

  /// Opens a lesson, and sets the one on the screen aside until the learner leaves that.
  private mutating func visit(lesson id: String) throws {
    if let launch = waitingLessons.pop(to: id) { return show(launch) }
    visit(try launcher.lesson(id, step: nil, keepsMoves: true))
  }

  /// Does the same for any run, and then makes a move in it.
  private mutating func visit(_ loader: @escaping Launcher.Loader, making move: DetourMove? = nil) {
    let origin = play.flatMap { Launch(returningTo: $0, savedBy: autosaver) }
    _ = startJob(loader) { app, launch in
      app.show(launch, over: origin)
      return app.updatePlay { $0.beginVisit(with: move) }
    }
  }

  private mutating func jump(to id: String, step: String) throws {
    if waitingLessons.isLatest(id, step: step), let launch = waitingLessons.pop() { return show(launch) }
    let loader = try launcher.jump(to: id, step: step)
    if waitingLessons.isReplaced(play?.lesson, byJumpTo: id) { load(loader) } else { visit(loader) }
  }

  private mutating func show(_ launch: Launch, over origin: Launch? = nil) {
    close()
    if let design = screen as? DesignScreen, launch.play.lesson != nil { waitingLessons = design.waiting }
    if let origin { waitingLessons.push(origin) }
    if var design = launcher.designScreen(for: launch, on: menu.track) {
      // The next challenge may be about a lesson that's still far ahead.
      if let lesson = play?.lesson, lesson.challenge == nil, let next = play?.course.nextLesson {
        design.next = next
      }
      swap(&design.waiting, &waitingLessons)
      design.isMotionSmooth = settings.isMotionSmooth
      if let notice { design.status = notice }
      autosaver.recorder.designPath = nil
      return screens.show(design)
    }
    // The last run's labels of lost messages would otherwise carry over.
    frameCache = FrameCache()
    var play = launcher.screen(for: launch, on: menu.track, notice: notice)
    if case .continuation? = launch.destination, let problem = autosaver.savingProblem {
      play.statusText = "\(StatusText(problem)) \(play.statusText)"
    }
    autosaver.start(&play, recordingTo: launch.destination, isTakeover: launch.isTakeover)
    play.course.nextLesson = waitingLessons.wayBack ?? play.course.nextLesson
    play.course.returnsToFreePlay = waitingLessons.launches.last?.play.isFreePlay == true
    screens.show(run: play)
    if launch.destination != nil { save() }
  }

  mutating func showMenu(status: String?) {
    close()
    takeover = nil
    waitingLessons = WaitingLessons()
    screens.returnToMenu(updatedTo: launcher.menu)
    if let status { report(status) }
  }

  /// Returns to the menu or the shell, or from a run to the lesson, the review or the drill that opened it.
  private mutating func leaveScreen() -> LoopStep {
    if let waiting = (screen as? DesignScreen)?.waiting, !waiting.launches.isEmpty {
      close()
      screens.pop()
      waitingLessons = waiting
    }
    if let launch = waitingLessons.pop() {
      show(launch)
      return .proceed
    }
    if isInMenu || (isAuthoring || returnsToShell) && screens.depth == 1 { return .quit }
    guard screens.depth > 1 else {
      showMenu(status: nil)
      return .proceed
    }
    if play?.isPartOfDrill != true { close() }
    screens.pop(toDepth: screens.depth - 1)
    resize(to: size)
    return perform(screens.update(Review.self) { $0.advance() } ?? [])
  }

  // MARK: Input

  package mutating func update(_ input: Key) -> LoopStep {
    invalidateFrame()
    if input.isMouse, !settings.isMouseEnabled { return .proceed }
    let key = input.click.flatMap { view.key(at: $0, on: size, cache: frameCache.diagram) } ?? input
    if let requests = screens.preempt(key, asksBeforeQuitting: files.seat != nil, jobs: &jobs) {
      return perform(requests)
    }
    if isBusy {
      return screens.updateWhileBusy(key, on: size, jobs: &jobs).map { finishUpdate($0) } ?? .proceed
    }
    if isInMenu { returnsToShell = false }
    // Shortcuts are mapped to Latin letters so that they work on any layout. Text is left as typed.
    guard let latinKey = screens.isEditingText ? key : keyboard.translate(key) else {
      report("\(key) isn't a shortcut. Switch the keyboard to Latin letters (English).")
      return .proceed
    }
    recordPosition()
    if case .mouse(let mouse) = latinKey { screens.top.locate(mouse.point, in: frameCache.diagram) }
    defer { jobs.isOpeningField = jobs.isRunning && Key.list(": ? / N").contains(latinKey) }
    return changeScreen { [size, terms = screens.terms] in $0.receive(latinKey, on: size, terms: terms) }
  }

  // MARK: Updating the screen

  /// Changes the run on this thread, saves the result, and performs the requests that `change` returns.
  mutating func updatePlay(_ change: (inout PlayScreen) -> [Request]) -> LoopStep {
    finishUpdate(screens.update(PlayScreen.self) { $0.takeInput(change) } ?? [])
  }

  /// Changes the current screen on this thread, and saves the result.
  mutating func updateScreen<Result>(_ change: (inout any Screen) -> Result) -> Result {
    defer { save() }
    return change(&screens.top)
  }

  mutating func endKeySequence() { screens.top.endKeySequence() }

  mutating func finishUpdate(_ requests: [Request]) -> LoopStep {
    invalidateFrame()
    save()
    return perform(screens.confirmingForfeit(requests))
  }

  /// Advances the screen by the given wall-clock time.
  package mutating func tick(_ elapsed: Duration) {
    guard isAnimating else { return }
    guard backgroundScreen?.ticksInBackground == true else {
      screens.top.tick(elapsed)
      return finishTick(elapsed)
    }
    _ = changeScreen {
      $0.tick(elapsed)
      return []
    } then: { app, _ in
      app.finishTick(elapsed)
      return .proceed
    }
  }

  private mutating func finishTick(_ elapsed: Duration) {
    frameCache.age(by: elapsed)
    screens.update(PlayScreen.self) { _autosaver.wrappedValue.recorder.recordPlayback(of: &$0, for: elapsed) }
    save()
  }

  /// Does one slice of the screen's pending work, such as a long seek.
  package mutating func doPendingWork() {
    guard hasPendingWork else { return }
    screens.top.dialogs.poll(waiting: PassageLookup.pollInterval)
    _ = changeScreen {
      if $0.hasPendingWork { $0.doPendingWork() }
      return []
    }
  }

  /// Reloads the previewed document if its file has changed. Returns whether the file had changed.
  mutating func reloadAuthoredFile() -> Bool {
    guard play?.isPartOfDrill != true, play == nil || !screens.hasDesign else { return false }
    guard authoredFile?.pollForChange() == true, let path = authoredFile?.path else { return false }
    invalidateFrame()
    if let drill, drill.record.subject == path {
      screens.top = drills.reloaded(drill)
    } else if let start = authoredFile?.drill {
      // The author has moved on to a lesson or another incident.
      do { try open(.new(start)) } catch { report("\(error)") }
    } else if screens.hasDesign || authoredFile?.isDesignChallenge == true {
      do {
        show(try launcher.preview(of: path))
        report("The file changed, so the challenge was reloaded.")
      } catch { report((error as? LessonFileError)?.lines.first ?? "\(error)") }
    } else if play != nil {
      _ = changeScreen(AuthoredFile.reloading(lessonAt: path, in: library))
    }
    return true
  }

  /// Records how far a playing run has come, before anything that could end the attempt.
  private mutating func recordPosition() {
    guard play?.isAnimating == true else { return }
    screens.update(PlayScreen.self) { $0.controller.recordPosition() }
    save()
  }

  /// Saves whatever has changed on the screen, and lets a review follow its challenge.
  private mutating func save() {
    let lastStep = autosaver.tracker.stepIndex
    // Going through the wrapper's property would claim all of `self`, including the screens.
    _autosaver.wrappedValue.save(&screens, isPreview: isAuthoring)
    if screens.depth > 1 { screens.update(Review.self) { [lesson = play?.lesson] in $0.observe(lesson) } }
    guard !autosaver.tracker.holdsPlace, let run = play?.lesson else { return }
    if let launch = waitingLessons.pop(rejoinedBy: run, from: lastStep) { return show(launch) }
    guard waitingLessons.follow(run) else { return }
    let next = waitingLessons.wayBack ?? launcher.offer(after: run.lesson.header.id, on: menu.track)
    screens.update(PlayScreen.self) { $0.course.nextLesson = next }
  }

  // MARK: Jobs

  /// Runs `work` in the background if there's an event loop to keep responsive, and otherwise synchronously.
  private mutating func startJob<Output: Sendable>(
    _ work: @escaping @Sendable (JobProgress) -> Output,
    then completion: @escaping (inout App, Output) -> LoopStep
  ) -> LoopStep {
    guard let maxWait = jobs.maxWait else { return completion(&self, work(JobProgress())) }
    jobs.start(work, then: completion)
    return finishJob(within: maxWait) ?? .proceed
  }

  /// Applies the result of the background job. Returns nil if it isn't ready within `timeout`.
  mutating func finishJob(within timeout: Duration) -> LoopStep? {
    let wasSlow: Bool = jobs.isSlow
    guard let completion = jobs.takeCompletion(within: timeout) else { return nil }
    if wasSlow { invalidateFrame() }
    return completion(&self)
  }

  private mutating func runExport(_ work: @escaping @Sendable (JobProgress) -> ExportJob.Outcome) -> LoopStep
  {
    defer { jobs.requireCleanup() }
    return startJob(work) { app, outcome in
      outcome.apply(to: &app.screens)
      return .proceed
    }
  }

  /// Changes the current screen, in a job if it can be slow to respond.
  private mutating func changeScreen(
    _ change: @escaping @Sendable (inout any Screen) -> [Request],
    then completion: @escaping (inout App, [Request]) -> LoopStep = { $0.finishUpdate($1) }
  ) -> LoopStep {
    guard jobs.maxWait != nil, let original = backgroundScreen else {
      let output = change(&screens.top)
      return completion(&self, output)
    }
    return startJob {
      original.changed(by: change, progress: $0)
    } then: { app, result in
      app.screens.top = result.screen
      app.resize(to: app.size)
      return completion(&app, result.output)
    }
  }

  // MARK: Requests

  /// Performs every request, and returns the last outcome that needs the event loop's attention.
  package mutating func perform(_ requests: [Request]) -> LoopStep {
    var outcome = LoopStep.proceed
    for request in requests where !screens.ask(launcher.door?.question(for: request, from: screen)) {
      do {
        outcome = try perform(request) ?? outcome
      } catch {
        showMenu(status: (error as? LessonFileError)?.lines.first ?? "\(error)")
      }
    }
    return outcome
  }

  private mutating func perform(_ request: Request) throws -> LoopStep? {
    switch request {
    case .quit: return .quit
    case .go(let next):
      destination = next
      return .quit
    case .practice(let opening): return try perform(opening)
    case .repaint: return .repaint
    case .suspend where files.seat != nil: report("To take a break, just close this window.")
    case .suspend: return .suspend
    case .openMenu where screens.depth == 1 && !isAuthoring: showMenu(status: nil)
    case .leave, .openMenu: return leaveScreen()
    case .openLesson(let id, let step): try followLink(to: id, step: step)
    case .jump(let id, let step): try jump(to: id, step: step)
    case .visitLesson(let id): try visit(lesson: id)
    case .detour(let move): if let play { visit(launcher.detour(from: play, for: move), making: move) }
    case .visitScenario(let file, let explains, let harm):
      visit(launcher.visit(to: file, explains: explains, harm: harm))
    case .visitDesign(let visit): load(visit.loader)
    case .openRecap(let id):
      guard let recap = ReferenceCard(recapOf: try library.lesson(id)) else { break }
      screens.update(Menu.self) { [size, theme] in $0.show(recap, of: id, on: size, theme: theme) }
    case .openPassage(let passage): return perform(screens.open(passage, on: size, theme: theme))
    case .openLab where files.seat != nil: report(HostedSeat.labNotice)
    case .openLab(let id, let withHint):
      let lab = autosaver.tracker.open(lab: id, withHint: withHint, in: library)
      screens.update(Menu.self) { [size, theme] in $0.show(lab, on: size, theme: theme) }
    case .openDrill(let choice): try open(choice)
    case .openRun(let run, let time, let caption): screens.push(launcher.run(run, at: time, caption: caption))
    case .openSystem(let name): try open(system: name)
    case .openExample(let example): open(try example.file(systems: library.systems), named: example.system)
    case .openRecording(let path): try resume(path)
    case .watch(let path, let attempt):
      watch(try recording(at: path), from: attempt.map { ReplayMoment(attempt: $0) })
    case .watchMoment(let path, let moment): watch(try recording(at: path), from: moment)
    case .returnToPlayer(let isPresenting): returnToPlayer(isPresenting: isPresenting)
    case .returnToTakeover: returnToTakeover()
    case .watchLesson: watchLesson()
    case .watchClassic(let failure): watch(try launcher.replays.recording(of: .classic(failure)))
    case .takeOver(let recording, let isOwn, let hasLostLesson):
      takeover = (screen as? ReplayScreen).map { ($0, nil) }
      load(launcher.takeover(of: recording, from: screen, isOwn: isOwn, hasLostLesson: hasLostLesson))
    case .review(let kind): if let message = openReview(kind) { showMenu(status: message) }
    case .record(let changes): if let message = autosaver.tracker.apply(changes) { report(message) }
    case .set(let setting): settings.apply(setting)
    case .openPalette(let text): screens.openPalette(text, on: size)
    case .writeFile(let path, let text, let summary, let warning):
      report(files.createFile(path, containing: text, summary: summary, warning: warning))
    case .writeNewFile(let stem, let suffix, let text, let summary):
      let name = files.unusedName(stem, suffix: suffix)
      report(files.createFile(name, suffix: suffix, containing: text, summary: summary, warning: nil))
    case .writeNewPNG(let stem, let svg):
      return runExport { [files] _ in ExportJob.png(of: svg, named: stem, files: files) }
    case .runExport(let job): return runExport(job.run)
    case .export(let choices):
      return launcher.export(choices, of: self, on: size).map { runExport($0.run) }
    }
    return nil
  }

  /// Shows a message in the status line of the current screen.
  package mutating func report(_ message: String) { screens.top.status = message }

  /// Adds a sentence to the status line, whose keys can still be clicked.
  mutating func addToStatus(_ sentence: String) {
    let status: StatusText = screens.top.statusText
    screens.top.statusText = status.isEmpty ? StatusText(sentence) : "\(status) \(sentence)"
  }

  // MARK: Drawing

  package mutating func resize(to size: Size) {
    self.size = size
    screens.top.resize(to: size, theme: theme)
  }

  /// Sets the theme that was detected for the terminal. The settings still override it.
  package mutating func setTerminalTheme(_ theme: Theme) {
    terminalTheme = theme
    invalidateFrame()
  }

  /// Makes the next frame draw everything, because something other than time has changed.
  mutating func invalidateFrame() { frameCache.invalidate() }

  /// Returns the next frame, reusing as much of the previous one as possible.
  package mutating func frame(_ size: Size) -> Canvas { view.frame(size, reusing: &frameCache) }
  package func draw(on canvas: inout Canvas) { view.draw(on: &canvas, cache: frameCache.diagram) }
  private var view: AppView { AppView(screens: screens, jobs: jobs, theme: theme) }
}
