import Drawing
import Engine
import Lessons
import Sessions
import TUI
import Wording

/// The whole program between a key and a frame: the course menu or a run, and what is kept of it.
package struct App {
  /// What the program does next.
  package enum Outcome: Equatable, Sendable { case proceed, quit, repaint, suspend, copy(String) }

  /// The run on the screen, if one is there. What an array holds is changed and looked at in place: a run is
  /// large, and this is done several times a frame.
  var plays: [Play] = []
  package var play: Play? { plays.first }
  /// The questions on the screen, if they are there.
  package private(set) var review: Review?
  /// Whether there is neither, so that the course menu is seen.
  package var isInMenu: Bool { plays.isEmpty && review == nil }
  package private(set) var menu: Menu
  /// How everything is drawn: as the terminal can, and as the person likes it.
  package var theme: Theme { shown.liked(settings) }
  /// As the terminal shows it by itself.
  private var shown: Theme
  package private(set) var settings: Settings
  let files: PersonalFiles
  private(set) var shelf: LessonShelf
  var progress: Progress
  /// What has happened and is not in the file yet, and the answers and hints of the lesson that were taken
  /// note of.
  var unwritten: [Progress.Change] = []
  var noted: [LessonRun.Answer] = []
  var notedHints = 0
  var file: RecordingFile?
  /// Why a run of this visit, or the progress, could not be written.
  var lostRun: String?
  var lostProgress: String?
  var keyboard = Keyboard()
  /// The file of the lesson that is being written.
  private var authored: AuthoredFile?
  /// What the recording of the present run will be called, and its lines so far, until something has happened
  /// in it that is worth a file.
  private var waiting: (name: String, lines: [String])?
  let keeps: Bool
  /// What a person should know of their files: that nothing is kept, or what could not be read.
  package private(set) var notice: String?
  let cache = DiagramCache()
  /// The last frame, and the real time since all of it was drawn.
  var shownFrame = Canvas(Size(0, 0))
  var sinceText = Duration.seconds(1)
  /// The same of its cluster.
  var sinceCluster = Duration.zero
  /// The size of the screen.
  private(set) var size = Size(80, 24)
  /// How long a change of the run may keep the screen waiting; nil where there is no screen.
  var longestWait: Duration?
  /// What is worked out beside the screen, and the keys that wait for it.
  var underWay: Undertaking?
  var keptKeys: [Key] = []
  /// Real time since the recording last said how far it was played.
  private var sinceReached = Duration.zero

  /// - Parameter problem: what the person should know of their configuration.
  package init(
    files: PersonalFiles, shelf: LessonShelf, theme: Theme, settings: Settings = Settings(),
    problem: String? = nil
  ) {
    self.files = files
    self.shelf = shelf
    shown = theme
    self.settings = settings
    keeps = files.prepare()
    let kept = files.progressFile.read(renaming: shelf.renamedIDs)
    progress = kept.progress
    menu = Menu(shelf: shelf, progress: progress, entries: files.entries())
    menu.offerReview(due: due.count)
    offerResume()
    notice = keeps ? kept.problem ?? problem : notKept
    if let notice { menu.status = notice }
  }

  var notKept: String { "Nothing from this session will be saved: \(files.obstacle)." }

  /// Offers to go on where the last visit stopped.
  private mutating func offerResume() {
    guard let newest = files.entries().first, let summary = RecordingSummary(reading: newest.path) else {
      return
    }
    let lesson = summary.lesson.map { shelf.renamedIDs[$0] ?? $0 }
    if let lesson, progress.state(of: lesson) == .done { return }
    menu.offerResume(newest, summary, shelf)
  }

  /// Draws for another terminal from now on.
  package mutating func use(_ theme: Theme) {
    shown = theme
    drawAll()
  }
  /// Something else than time has changed the picture.
  mutating func drawAll() { sinceText = .seconds(1) }

  // MARK: Opening

  /// Opens a lesson at the step where it was left, or at its first.
  package mutating func open(lesson name: String, step: String? = nil) throws {
    let lesson = try shelf.lesson(name)
    let id = lesson.header.id
    // Only the recording knows what the learner has built so far.
    if step == nil, lesson.keepsSettings, let path = recording(atPlaceIn: id) { return try resume(path) }
    let start = try step.map { try lesson.step(named: $0).id } ?? progress.step(in: id)
    var run = LessonRun(lesson)
    // A lesson that was done before is taken afresh.
    if progress.step(in: id) != nil { run.restore(progress) }
    let opened = run
    _ = undertake { progress in
      progress.begin("Opening \(lesson.header.title)")
      return Play(opened, LessonRun.session(for: lesson), step: start)
    } then: { app, play in
      app.begin(play, named: id)
      return .proceed
    }
  }

  /// Opens what passes the chapter of a lesson: the stretch of the chapter's last lesson.
  private mutating func openTestOut(ofChapterOf id: String) throws {
    guard let last = shelf.chapter(of: id).last else { return }
    let lesson = try shelf.lesson(last.id)
    guard lesson.scorecard == nil else {
      menu.status = "This chapter has no test-out: pass \"\(last.title)\" to complete it."
      return
    }
    var run = LessonRun(lesson)
    var session = LessonRun.session(for: lesson)
    guard run.openStretch(in: &session) else {
      menu.status = "This chapter has no test-out: its last lesson, \(last.title), has no stretch goal."
      return
    }
    begin(Play(testOut: run, session), named: last.id)
  }

  /// Opens a lesson while its file is being written. Nothing of it is kept.
  package mutating func author(_ path: String) throws {
    let file = AuthoredFile(path)
    let lesson = try LessonFile.read(path, systems: shelf.systems)
    var play = Play(LessonRun(lesson, isPreview: true), LessonRun.session(for: lesson), step: nil)
    play.authoring = Authoring()
    show(play)
    authored = file
  }
  /// Whether a file may be saved at any time.
  var isAuthoring: Bool { authored != nil }

  /// Reads the file again where it was saved; the step and the page stay, their run begins anew. False when
  /// there is nothing new.
  mutating func reload() -> Bool {
    guard authored?.hasChanged() == true, let path = authored?.path, !plays.isEmpty else { return false }
    drawAll()
    do {
      let lesson = try LessonFile.read(path, systems: shelf.systems)
      _ = attend {
        $0.reload(lesson)
        return []
      } then: { _, _, _ in
        .proceed
      }
    } catch {
      plays[0].authoring?.problems = Authoring.problems(error)
      plays[0].status = error.lines.first ?? ""
    }
    return true
  }

  /// Opens a system for free play, with everything as its description says.
  package mutating func open(system name: String, seed: UInt64 = 1) throws {
    let system = try shelf.systems.entry(named: name)
    let description = system.schema.description
    open(
      Scenario(
        system: system, version: description.version, seed: seed,
        roster: Roster(nodes: description.nodes, clients: description.clients)), named: name)
  }

  /// Opens a scenario for free play; its recording is called by `name`.
  package mutating func open(_ scenario: Scenario, named name: String) {
    begin(Play(Session(scenario)), named: name)
  }

  /// Continues a recording where it stopped. If its text has errors, the menu reports them.
  ///
  /// - Throws: `StoreError` if the file can't be read.
  package mutating func resume(_ path: String) throws {
    let text = try files.text(ofRecording: path)
    _ = undertake { [shelf, learned = progress] progress -> Result<Resumption, StoreError> in
      progress.begin("Replaying the run to where you left off")
      return Result { () throws(StoreError) in try Resumption(of: text, shelf: shelf, progress: learned) }
    } then: { app, result in
      switch result {
      case .success(let resumption): app.show(resumption, of: text)
      case .failure(let error): app.backToMenu(error.description)
      }
      return .proceed
    }
  }
  private mutating func show(_ resumption: Resumption, of text: TextFile) {
    switch resumption.continuation {
    case .restart(let lesson): return begin(resumption.play, named: lesson)
    case .sameFile:
      show(resumption.play)
      goOnRecording(after: text)
    case .copy:
      show(resumption.play)
      recordInCopy(of: text.path)
    }
    save()
  }

  /// Shows the last run of a recording; nothing is written.
  package mutating func replay(_ last: Run, of recording: Recording) {
    var session = Session(resuming: last, bookmarks: recording.bookmarks)
    let mismatch = ReplayMismatch(of: last, replayedAs: session.world)
    session.seek(to: .zero)
    var play = Play(session, isReplay: true)
    var note: String?
    for case .note(let words) in recording.claims { note = "Note: \(words)" }
    if let mismatch { play.say("\(mismatch.sentence).", hint: note) } else if let note { play.say(note) }
    play.mismatch = mismatch
    show(play)
  }

  private mutating func begin(_ play: Play, named name: String) {
    var play = play
    if let notice { play.status = notice }
    show(play)
    waiting = keeps ? (name, []) : nil
    save()
  }
  private mutating func show(_ play: Play) {
    close()
    var play = play
    if let speed = settings.speed { play.speed = speed }
    if let stamps = settings.stamps, play.lesson?.layout.stamps == nil {
      play.hand(.set(.stamps(stamps)))
    }
    // An author stays with the lesson that is being written.
    if play.authoring == nil { play.following = play.lesson.flatMap { sequel(of: $0.lesson.header.id) } }
    noted = play.lesson?.answers ?? []
    notedHints = play.lesson?.hintsAsked ?? 0
    plays = [play]
    review = nil
  }

  /// Ends the recording of the present run.
  package mutating func close() {
    stop()
    guard !plays.isEmpty else { return }
    if !plays[0].isReplay, plays[0].hasBegun { plays[0].finish() }
    save()
    file?.close()
    file = nil
    waiting = nil
  }

  // MARK: Keys and time

  package mutating func update(_ key: Key) -> Outcome {
    drawAll()
    if isBusy { return wait(with: key) }
    if case .mouse(let mouse) = key { return update(mouse) }
    if case .paste(let text) = key { return paste(text) }
    guard let key = meant(by: key) else { return .proceed }
    if !plays.isEmpty { return attend { $0.update(key) } }
    return carryOut(review?.update(key) ?? menu.update(key))
  }

  private mutating func update(_ mouse: Mouse) -> Outcome {
    guard settings.mouse else { return .proceed }
    if !plays.isEmpty {
      let target = cache.target(at: mouse.point, in: plays[0].world)
      let loss = cache.loss(at: mouse.point)
      return attend { $0.update(mouse, on: target, loss) }
    }
    if review?.update(mouse) != nil { return .proceed }
    return carryOut(menu.update(mouse, row: MenuPane(menu.view, theme: theme).row(at: mouse.point, on: size)))
  }

  /// Lets something happen to the run, writes down what came of it, and does what it asks for.
  mutating func change(_ act: (inout Play) -> [Request]) -> Outcome {
    guard !plays.isEmpty else { return .proceed }
    let edge = plays[0].session.end
    let requests = act(&plays[0])
    return conclude(requests, after: edge)
  }
  /// The same for what may take long.
  private mutating func attend(_ act: @escaping @Sendable (inout Play) -> [Request]) -> Outcome {
    attend(act) { $0.conclude($1, after: $2) }
  }
  /// Writes down what came of a change, and does what it asks for.
  private mutating func conclude(_ requests: [Request], after edge: Instant) -> Outcome {
    plays[0].openPasted()
    // What was stepped to is written down at once: nobody is waiting for a frame.
    if !plays[0].isReplay, plays[0].session.end > edge { plays[0].noteReached() }
    save()
    return carryOut(requests)
  }

  package mutating func tick(_ elapsed: Duration) {
    guard isMoving else { return }
    // The conditions of a lesson are worked out after every event, and may take long.
    if plays[0].lesson != nil {
      _ = attend {
        $0.tick(elapsed)
        return []
      } then: { app, _, _ in
        app.note(played: elapsed)
        return .proceed
      }
    } else {
      plays[0].tick(elapsed)
      note(played: elapsed)
    }
  }
  private mutating func note(played elapsed: Duration) {
    sinceText += elapsed
    sinceCluster += elapsed
    sinceReached += elapsed
    if sinceReached >= .seconds(1) || !isMoving {
      sinceReached = .zero
      if !plays[0].isReplay { plays[0].noteReached() }
    }
    save()
  }

  /// Whether it matters that nobody presses a key.
  package var waitsForIdle: Bool { !plays.isEmpty && plays[0].waitsForIdle }

  package mutating func note(idle: Duration) {
    if !plays.isEmpty { plays[0].note(idle: idle) }
  }

  /// Tells the program how large the screen is.
  package mutating func see(_ size: Size) {
    self.size = size
    if !plays.isEmpty { plays[0].size = size }
    review?.size = size
    if isInMenu { menu.fitCard(to: size, theme) }
  }

  /// Whether something is worked on that takes longer than a frame.
  package var isWorking: Bool {
    underWay == nil && !plays.isEmpty && (plays[0].isWorking || plays[0].isReading)
  }

  /// Real time has passed over it.
  mutating func worked(for time: Duration) { if !plays.isEmpty { plays[0].worked(for: time) } }

  /// Does a slice of it, and writes down how far time has come once it is done.
  package mutating func work() {
    guard isWorking else { return }
    let isTask = plays[0].isWorking
    _ = attend { play in
      if isTask { play.work() } else { play.followPanels() }
      return []
    } then: { app, _, _ in
      if isTask {
        app.plays[0].openPasted()
        if !app.plays[0].isWorking, !app.plays[0].isReplay { app.plays[0].noteReached() }
      }
      app.drawAll()
      app.save()
      return .proceed
    }
  }

  /// Whether frames follow by themselves.
  package var isMoving: Bool { underWay == nil && !plays.isEmpty && plays[0].isMoving }

  private mutating func carryOut(_ requests: [Request]) -> Outcome {
    requests.reduce(.proceed) { carryOut($1, otherwise: $0) }
  }
  private mutating func carryOut(_ request: Request, otherwise outcome: Outcome) -> Outcome {
    switch request {
    case .quit: return .quit
    case .repaint: return .repaint
    case .suspend: return .suspend
    case .lessons:
      if isInMenu || isAuthoring { return .quit }
      backToMenu(nil)
    case .openLesson(let id, let step): attempt { try $0.open(lesson: id, step: step) }
    case .openCard(let id):
      attempt { app in
        let lesson = try app.shelf.lesson(id)
        app.menu.show(ReferenceCard(lesson), of: id)
        app.menu.fitCard(to: app.size, app.theme)
      }
    case .openTestOut(let id): attempt { try $0.openTestOut(ofChapterOf: id) }
    case .openSystem(let name): attempt { try $0.open(system: name) }
    case .openRecording(let path): attempt { try $0.resume(path) }
    case .resetProgress:
      // A lesson that is still open would write its place down again.
      close()
      plays = []
      review = nil
      backToMenu(forgetProgress())
    case .review, .finalReview:
      if let sentence = openReview(isFinal: request == .finalReview) { say(sentence) }
    case .reviewed(let answer): keep(reviewed: answer)
    case .set(let setting):
      settings.apply(setting)
      if case .lang(let languages) = setting { shelf = shelf.read(in: languages) }
    case .toggleMouse:
      settings.mouse.toggle()
      say(Setting.mouse(settings.mouse).sentence)
    case .copy(let panel): return copy(panel)
    case .write(let path, let text, let what): say(files.create(path, text, what: what))
    }
    return outcome
  }

  /// The panel as it is on the screen, without its frame, for the clipboard and for a file.
  private mutating func copy(_ panel: PanelID) -> Outcome {
    guard var play, let rect = play.layout[panel] else { return .proceed }
    var canvas = Canvas(size)
    play.overlay = nil
    play.draw(on: &canvas, theme: theme)
    let rows = canvas.part(rect.height > 2 ? rect.inset(by: 1) : rect).rows
    let lines = rows.map { String($0.reversed().drop { $0 == " " }.reversed()) }
    let text = lines.joined(separator: "\n") + "\n"
    let isKept = keeps && files.keep(copied: text)
    say("Copied \(lines.count) lines of \(panel.rawValue)" + (isKept ? ", also to \(files.copied)." : "."))
    return .copy(text)
  }
  mutating func say(_ sentence: String) {
    if !plays.isEmpty { plays[0].status = sentence }
    review?.status = sentence
    if isInMenu { menu.status = sentence }
  }

  /// Puts the questions that are due on the screen.
  mutating func begin(_ review: Review) {
    close()
    plays = []
    self.review = review
    see(size)
  }

  private mutating func attempt(_ open: (inout App) throws -> Void) {
    do {
      try open(&self)
    } catch let error as LessonFileError {
      backToMenu(error.lines.first)
    } catch { backToMenu("\(error)") }
  }

  private mutating func backToMenu(_ status: String?) {
    close()
    var item = menu.selectedItem
    // The lesson may have been opened from the command line, or from the lesson before it.
    if let run = play?.lesson, !run.isTestOut { item = .lesson(id: run.lesson.header.id) }
    let isTrackOnly = menu.isTrackOnly
    menu = Menu(shelf: shelf, progress: progress, entries: files.entries())
    menu.offerReview(due: due.count)
    if isTrackOnly { menu.showTrack(true) }
    if let index = menu.rows.firstIndex(where: { $0.item == item }) { menu.select(index) }
    if let status { menu.status = status }
    plays = []
    review = nil
  }

  // MARK: Keeping

  /// Writes down what is new: lines of the recording, and the place in the lesson.
  private mutating func save() {
    guard !plays.isEmpty else { return }
    let lines = plays[0].takeLines()
    if let waiting {
      self.waiting?.lines += lines
      if plays[0].hasBegun {
        record(waiting.lines + lines, inNew: waiting.name)
        self.waiting = nil
      }
    } else {
      record(lines)
    }
    if authored == nil, let lesson = plays[0].lesson { keep(lesson) }
  }
}
