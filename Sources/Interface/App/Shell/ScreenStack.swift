import Engine
import Lessons
import Panels
import Stage
import TUI

/// The open screens, and any dialog over them. The menu is always at the bottom, so that it remembers its
/// selection, and a review stays under the challenge that it has set.
struct ScreenStack {
  private indirect enum Dialog {
    case palette(Prompt)
    case confirmation(KeyBinding<Void>)
    case export(ExportDialog)
    case passage(PassageReader)
  }

  private var screens: [any Screen]
  private var dialog: Dialog?
  /// The dialog that the palette was opened over, which Esc brings back.
  private var coveredDialog: Dialog?
  /// It covers any dialog, which is still there afterward.
  private(set) var question: AppQuestion?
  /// The last key, if it was no answer to the question or the confirmation.
  private var strayKey: Key?
  private var promptHistory = PromptHistory()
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
  var hasDialog: Bool { dialog != nil || question != nil }
  var isConfirming: Bool { if case .confirmation = dialog { true } else { question != nil } }
  var isAnimating: Bool { question == nil && top.isAnimating && (!hasDialog || top.isLive) }
  var hasPendingWork: Bool { top.hasPendingWork || isAwaitingPassages }
  var isEditingText: Bool { hasDialog || top.isEditingText }

  /// Whether keys go to a field that has text in it.
  var hasTypedText: Bool {
    guard question == nil else { return false }
    return switch dialog {
    case nil: top.hasTypedText
    case .palette(let prompt): !prompt.text.isEmpty
    case .export(let export): export.focus == .file && !export.fileName.text.isEmpty
    case .confirmation, .passage: false
    }
  }

  /// Whether a test is under way, either on the screen or under the run that it has set.
  var isInTest: Bool {
    screens.contains { screen in
      guard let review = screen as? Review, review.stage != .results else { return false }
      return if case .practice = review.purpose { false } else { true }
    }
  }

  /// Updates the menu, which stays open and so has its own copy of the motion setting.
  mutating func settingsDidChange(to settings: Settings) {
    update(Menu.self) { $0.isMotionSmooth = settings.isMotionSmooth }
  }

  /// Replaces whatever covers the menu.
  mutating func show(_ screen: any Screen) {
    pop()
    push(screen)
  }

  /// Shows a run over the review that has set it, or else in place of whatever covers the menu.
  mutating func show(run original: PlayScreen) {
    var play = original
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
    dialog = nil
  }

  /// Closes screens until only `depth` of them are left above the menu.
  mutating func pop(toDepth depth: Int = 0) {
    screens.removeLast(self.depth - depth)
    dialog = nil
  }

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
    strayKey = nil
    var request = Request(terminalKey: key)
    if request == .quit, asksBeforeQuitting {
      // Keys that were typed ahead aren't answers.
      jobs.queuedKeys.removeAll()
      question = question ?? .quit
      return []
    }
    if request == nil {
      guard let question else { return nil }
      guard let choice = question.choices.first(where: { $0.keys.contains(key) }) else {
        strayKey = key
        return []
      }
      self.question = nil
      request = choice.request
    }
    if request == .quit { jobs.cancel() }
    return request.map { [$0] } ?? []
  }

  /// Gives a key to the dialog, or opens one for it. Returns what the top screen should get, if anything.
  mutating func intercept(_ key: Key, on size: Size) -> ScreenInput? {
    if palette == nil {
      let isTyped = hasTypedText && key != .f(1)
      coveredDialog = key.opensPalette && !isTyped ? dialog.take() : nil
    } else if cancelsPalette(key), let covered = coveredDialog.take() {
      dialog = covered
      // A run has to close its own palette.
      return top.drawsOwnKeys ? .key(key) : nil
    }
    if let dialog { return update(dialog, with: key, on: size) }
    guard !top.drawsOwnKeys else { return .key(key) }
    let keymap = top.keys
    if let binding = keymap[key] { return activate(binding) == nil ? nil : .key(key) }
    let opensPalette = key.opensPalette || key == .character("/") && !top.isEditingText
    guard key == .f(1) || coveredDialog != nil || keymap.offersHelp && opensPalette else { return .key(key) }
    let commands = commands(on: size)
    dialog = .palette(Prompt(openedBy: key, in: commands))
    return nil
  }

  /// The palette, if it's open, whether as a dialog or as a run's own.
  private var palette: Prompt? {
    if case .palette(let prompt) = dialog { return prompt }
    return top.isEditingText ? (top as? PlayScreen)?.overlay?.prompt : nil
  }

  private func cancelsPalette(_ key: Key) -> Bool {
    key == .escape || palette?.text == "" && [.backspace, .character("?")].contains(key)
  }

  mutating func openPalette(_ text: String, on size: Size) {
    assert(!top.drawsOwnKeys, "A run opens its own palette.")
    dialog = .palette(Prompt(text, in: commands(on: size)))
  }

  mutating func open(_ export: ExportDialog) { dialog = .export(export) }

  private func commands(on size: Size) -> ScreenCommands {
    var terms = glossary
    terms.isWithheld = isInTest
    if top is Review || top is any Drill { terms.withholdPassages() }
    return ScreenCommands(screen: top, size: size, terms: terms, promptHistory: promptHistory)
  }

  private mutating func update(_ open: Dialog, with key: Key, on size: Size) -> ScreenInput? {
    switch open {
    case .palette(let prompt): return update(prompt, with: key, in: commands(on: size))
    case .confirmation(let binding):
      if [.enter, .escape, .character("q")].contains(key) { dialog = nil } else { strayKey = key }
      return key == .enter ? current(binding)?.key.map(ScreenInput.key) : nil
    case .passage(var reader):
      let requests = reader.handle(key, on: size)
      dialog = requests == nil ? .passage(reader) : nil
      return requests.map(ScreenInput.requests)
    case .export(var export):
      let decision = export.handle(key, on: size)
      dialog = decision == nil ? .export(export) : nil
      return if case .export(let job) = decision { .export(job) } else { nil }
    }
  }

  private mutating func update(_ prompt: Prompt, with key: Key, in commands: ScreenCommands) -> ScreenInput? {
    var prompt = prompt
    let intents = prompt.handle(key, in: commands)
    dialog = .palette(prompt)
    for intent in intents {
      switch intent {
      case .close: dialog = nil
      case .addToHistory(let line): promptHistory.add(line)
      case .press(let binding) where binding.keys.isEmpty: return .choice(binding.label)
      case .press(let binding): return current(binding).flatMap { activate($0) }.map(ScreenInput.key)
      case .run(let command):
        // Quitting forfeits a test just as leaving does, so it gets the same warning.
        if command is QuitCommand, let leave = top.keys[.character("q")], leave.warning != nil {
          return activate(leave).map(ScreenInput.key)
        }
        guard let refusal = commands.refusal(of: command) else { return .command(command) }
        top.statusText = refusal.message(for: prompt.text.trimmed)
      case .show, .discardPastedLines: break
      }
    }
    return nil
  }

  /// Pending work goes on behind a dialog, so this returns nil if the key means something else by now.
  private func current(_ binding: KeyBinding<Void>) -> KeyBinding<Void>? {
    binding.key.flatMap { top.keys[$0] }.flatMap { $0.label == binding.label ? $0 : nil }
  }

  /// Returns the binding's key, unless the learner has to confirm it first.
  private mutating func activate(_ binding: KeyBinding<Void>) -> Key? {
    guard binding.warning != nil, binding.refusal == nil else { return binding.key }
    dialog = .confirmation(binding)
    return nil
  }

  // MARK: Passages

  /// Whether the palette is waiting for the course to be indexed.
  private var isAwaitingPassages: Bool { palette?.isAwaitingPassages == true }

  /// Waits briefly for the index, and lists the passages in the palette if it's ready.
  mutating func collectPassages() {
    guard isAwaitingPassages, let search = glossary.passages?.search(within: PassageLookup.pollInterval)
    else { return }
    if case .palette(var prompt) = dialog {
      prompt.addPassages(from: search)
      dialog = .palette(prompt)
    }
    update(PlayScreen.self) { play in
      guard case .prompt(var prompt) = play.overlay else { return }
      prompt.addPassages(from: search)
      play.show(.present(.prompt(prompt)))
    }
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
      dialog = .passage(PassageReader(passage, in: list, opensLesson: canReturn, on: size, theme: theme))
      return []
    }
  }

  // MARK: Drawing

  func draw(with keys: Keymap<Void>, on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    top.draw(with: keys, on: &canvas, theme: theme, cache: cache)
    guard hasDialog else { return }
    let (area, footer) = Rect(canvas.size).split(bottom: 1)
    canvas.dim(in: area, theme.palette.dimmed)
    canvas.fill(footer)
    func draw(_ question: AppQuestion) {
      ConfirmationPane(question: question, theme: theme).draw(on: &canvas, in: area)
      if let strayKey {
        StatusBar(text: StatusText(question.advice(for: strayKey)), theme: theme).draw(
          on: &canvas, in: footer)
      }
    }
    if let question {
      canvas.removeButtons(in: Rect(canvas.size))
      return draw(question)
    }
    switch dialog {
    case nil: break
    case .palette(let prompt):
      prompt.palette.draw(on: &canvas, in: area, theme: theme)
      FooterBar(items: prompt.footer, theme: theme).draw(on: &canvas, in: footer)
    case .confirmation(let binding): draw(AppQuestion(confirming: binding))
    case .passage(let reader): reader.draw(on: &canvas, theme: theme)
    case .export(let export):
      canvas.removeButtons(in: Rect(canvas.size))
      ExportPane(dialog: export, theme: theme).draw(on: &canvas, in: area)
      FooterBar(items: ExportDialog.footer, theme: theme).draw(on: &canvas, in: footer)
    }
  }
}
