import Engine
import Lessons
import Panels
import Stage
import TUI

/// The open screens. The menu is always at the bottom, so that it remembers its selection, and a review stays
/// under the challenge that it has set.
struct ScreenStack {
  private var screens: [any Screen]
  /// It covers any dialog, which is still there afterward, and takes keys even while a job has the screen.
  private(set) var question: AppQuestion?
  private var glossary: TermLookup

  init(_ menu: Menu, library: LessonLibrary, loadClasswork: (@Sendable () -> Classwork)? = nil) {
    screens = [menu]
    glossary = TermLookup(library)
    glossary.passages = PassageLookup(library) { loadClasswork?().withheldItems ?? [] }
    update(Menu.self) { [glossary] in $0.lookup = glossary }
  }

  var top: any Screen {
    get { screens[screens.count - 1] }
    // A setter would work on a copy, and so copy the whole simulation in every frame.
    _modify { yield &screens[screens.count - 1] }
  }

  var menu: Menu {
    guard let menu = screens[0] as? Menu else { preconditionFailure("The menu is never closed.") }
    return menu
  }

  /// The number of screens above the menu.
  var depth: Int { screens.count - 1 }
  var hasDialog: Bool { top.dialogs.top != nil || question != nil }
  var isConfirming: Bool { top.dialogs.top is AppQuestion || question != nil }
  var isAnimating: Bool { question == nil && top.isAnimating && (!hasDialog || top.isLive) }
  var hasPendingWork: Bool { top.hasPendingWork || top.dialogs.isWorking }
  var isEditingText: Bool {
    question != nil || top.dialogs.top.map { $0.typedText != nil } ?? top.isEditingText
  }
  /// Whether keys go to a field that has text in it.
  var hasTypedText: Bool {
    question == nil && top.dialogs.top.map { $0.typedText?.isEmpty == false } ?? top.hasTypedText
  }

  /// What the palette may look up on any screen but a run, which has its own rules.
  var terms: TermLookup {
    var terms: TermLookup = glossary
    terms.isWithheld = isInTest
    if top is Review || top is any Drill || top is DesignScreen { terms.withholdPassages() }
    return terms
  }

  /// Whether a test is under way, either on the screen or under the run that it has set.
  var isInTest: Bool {
    screens.contains { screen in
      guard let review = screen as? Review, ![.results, .ending].contains(review.stage) else { return false }
      return if case .practice = review.purpose { false } else { true }
    }
  }

  /// Updates the menu, which stays open and so has its own copy of the motion setting.
  mutating func settingsDidChange(to settings: Settings) {
    update(Menu.self) { $0.isMotionSmooth = settings.isMotionSmooth }
    update(DesignScreen.self) { $0.isMotionSmooth = settings.isMotionSmooth }
  }

  /// Whether a design challenge is open, either on the screen or under a run.
  var hasDesign: Bool { screens[ifPresent: 1] is DesignScreen }

  /// Replaces whatever covers the menu.
  mutating func show(_ screen: any Screen) {
    pop()
    push(screen)
  }

  /// Shows a run over the review or the design that it's from, or else in place of whatever covers the menu.
  mutating func show(run original: PlayScreen) {
    var play = original
    // A lesson that opens straight from the design is the next challenge.
    if hasDesign, !(top is DesignScreen && play.lesson != nil) {
      play.course.returnsToDesign = play.course.nextLesson == nil
      play.course.nextLesson = play.course.nextLesson ?? (.leave, "Back to your design")
      play.course.glossary.passages = glossary.passages
      pop(toDepth: 1)
      return push(play)
    }
    guard let review = top as? Review, review.challenge != nil else {
      play.course.glossary.passages = glossary.passages
      return show(play)
    }
    play.course.nextLesson = (.leave, review.title)
    play.course.glossary.isWithheld = isInTest
    push(play)
  }

  /// Queues a key, unless it cancels the work. Returns the screen's requests if the key was delivered.
  mutating func updateWhileBusy(_ key: Key, on size: Size, jobs: inout JobRunner) -> [Request]? {
    let hasLongTask = (top as? any BackgroundScreen)?.hasLongTask == true
    guard jobs.isSlow || hasLongTask, jobs.isCanceled(by: key, isTyping: isEditingText) else {
      jobs.enqueue(key)
      return nil
    }
    let notice = jobs.cancelWithQueuedKeys()
    if key != .escape, (top as? any BackgroundScreen)?.isAlwaysWorking == true { jobs.enqueue(key) }
    defer { if let notice { top.statusText = "\(top.statusText) \(notice)" } }
    if hasLongTask { return top.update(key, on: size) }
    jobWasCanceled()
    return nil
  }

  /// Shows a screen over the current one.
  mutating func push(_ screen: any Screen) {
    update(Menu.self) { $0.closePreviews() }
    screens.append(screen)
  }

  /// Closes screens until only `depth` of them are left above the menu.
  mutating func pop(toDepth depth: Int = 0) { screens.removeLast(self.depth - depth) }

  /// Closes every screen above the menu, and selects the row of the one that was showing.
  mutating func returnToMenu(updatedTo current: Menu) {
    // A teacher's scenario would otherwise lead back to its system, on another tab.
    let item =
      menu.tab == .classwork && menu.query == nil ? menu.selectedItem : top.menuItem ?? menu.selectedItem
    pop()
    update(Menu.self) { $0.replace(with: current, selecting: item) }
  }

  /// Changes the open screen of some type in place. Returns nil if there is none.
  @discardableResult
  mutating func update<Kind: Screen, Result>(_ kind: Kind.Type, _ change: (inout Kind) -> Result) -> Result? {
    guard let index = screens.lastIndex(where: { type(of: $0) == kind }),
      var screen = screens.remove(at: index) as? Kind
    else { return nil }
    defer { screens.insert(screen, at: index) }
    return change(&screen)
  }

  /// Tells the top screen, and the learner, that a job has been thrown away.
  mutating func jobWasCanceled() {
    top.status = "Canceled. Nothing was changed."
    guard var screen = top as? any BackgroundScreen else { return }
    screen.jobWasCanceled()
    top = screen
  }

  // MARK: Input

  /// Shows a question, and returns whether there was one.
  mutating func ask(_ new: AppQuestion?) -> Bool {
    question = new ?? question
    return new != nil
  }

  /// What quitting would cost, if a test is under way.
  var forfeitWarning: String? { screens.compactMap { $0 as? Review }.last?.keys[.character("q")]?.warning }

  /// Returns a screen's requests, unless they would quit a test. Then it asks first.
  mutating func confirmingForfeit(_ requests: [Request]) -> [Request] {
    guard requests.contains(.quit), let forfeitWarning else { return requests }
    question = AppQuestion(
      title: "Give up and quit?", paragraphs: [forfeitWarning],
      choices: [.init("enter", "Quit", request: .quit, command: "quit"), AppQuestion.cancel])
    return []
  }

  /// Handles the keys that work even during a job: the terminal's own, and the answers to a question.
  /// Returns nil for any other.
  mutating func preempt(_ key: Key, asksBeforeQuitting: Bool, jobs: inout JobRunner) -> [Request]? {
    var request = Request(terminalKey: key)
    if request == .quit, asksBeforeQuitting {
      // Keys that were typed ahead aren't answers.
      jobs.queuedKeys.removeAll()
      question = question ?? .quit
      return []
    }
    if request == nil {
      guard question != nil else { return nil }
      guard let choice = question?.choice(for: key) else { return [] }
      question = nil
      request = choice.request
    }
    if request == .quit { jobs.cancel() }
    return request.map { [$0] } ?? []
  }

  mutating func openPalette(_ text: String, on size: Size) {
    assert(!top.drawsOwnKeys, "A run opens its own palette.")
    let palette: Prompt = Prompt(text, in: ScreenCommands(screen: top, size: size, terms: terms))
    top.dialogs.present(palette)
  }

  /// Returns the request that opens a passage's run. If it has none, or there would be no way back from it,
  /// this shows its text instead.
  mutating func open(_ passage: Passage, on size: Size, theme: Theme) -> [Request] {
    let canReturn = if let play = top as? PlayScreen { play.authoring == nil } else { depth == 0 }
    switch passage.place {
    case .step(let step, let lesson) where canReturn: return [.jump(lesson: lesson, step: step)]
    case .term(_, let lesson) where canReturn: return [.jump(lesson: lesson, step: "1")]
    case .example(let id) where depth == 0:
      return menu.previewLibrary?.example(id).map { [.openExample($0)] } ?? []
    default:
      guard let list = glossary.passages?.search()?.list else { return [] }
      top.dialogs.present(PassageReader(passage, in: list, opensLesson: canReturn, on: size, theme: theme))
      return []
    }
  }

  // MARK: Drawing

  func draw(with keys: Keymap<Void>?, on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    if keys == nil, top is PlayScreen {
      // A run's keys share their work with the rest of its frame.
      top.draw(on: &canvas, theme: theme, cache: cache)
    } else {
      top.draw(with: keys ?? top.shownKeys, on: &canvas, theme: theme, cache: cache)
    }
    // A run lays out its dialogs along with its bars.
    var dialogs: DialogStack = top.drawsOwnKeys || question != nil ? DialogStack() : top.dialogs
    if let question { dialogs.present(question) }
    guard let dialog = dialogs.top else { return }
    let context: ScreenCommands = ScreenCommands(screen: top, size: canvas.size, terms: terms)
    let (area, footer) = Rect(canvas.size).split(bottom: 1)
    canvas.removeButtons(in: Rect(canvas.size))
    canvas.fill(footer)
    if case let hints = dialog.footer(in: context), !hints.isEmpty {
      FooterBar(items: hints, theme: theme).draw(on: &canvas, in: footer)
    }
    dialogs.draw(on: &canvas, in: area, dimming: [area], context, theme: theme)
  }
}
