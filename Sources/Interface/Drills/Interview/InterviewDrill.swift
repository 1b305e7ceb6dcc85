import App
import Documents
import Engine
import Interviews
import Lessons
import Panels
import Stage
import TUI

/// One design interview, from the first question to the verdict.
struct InterviewDrill: Drill {
  /// How long a request that's going to fail takes to show in a run's picture.
  static let symptomDelay = Duration.milliseconds(1_500)
  private static let maxTypedCount = 40

  var dialogs: DialogStack = DialogStack()
  var statusText: StatusText = ""
  /// Whether it has to be finished before the candidate can start over.
  var isAssigned = false
  private(set) var interview: Interview
  /// Whether a key was pressed during the test that's running.
  private var wasHurried = false
  private var focus = InterviewScreen.Focus()
  /// The record that it was opened with.
  private let opened: DrillRecord
  /// The moves that would take back this round's changes to the design, oldest first.
  private var undoStack: [Interview.Move] = []

  init(_ brief: Brief, record: DrillRecord) throws(DrillError) {
    var interview = Interview(brief, seed: record.seed)
    for line in record.lines {
      let problem = "In the record, \(quotedForMessage(line)) makes no sense."
      guard let move = Interview.Move(line: line) else { throw DrillError(problem) }
      do { try interview.make(move) } catch { throw DrillError("\(problem) \(error)") }
    }
    opened = record
    self.interview = interview
  }

  var record: DrillRecord {
    var record = opened
    record.lines = interview.moves.map(\.line)
    return record
  }

  var attempt: DrillAttempt {
    var shown = record
    shown.documents = [interview.brief.source]
    return DrillAttempt(shown, result: result, digest: interview.digest, modelVersion: Brief.modelVersion)
  }

  var result: DrillResult? {
    guard interview.stage == .verdict, !hasPendingWork else { return nil }
    let testCount = counted(interview.attempts.reduce(0) { $0 + $1.count }, "test")
    let skipped = interview.rubric.rows.filter { $0.skippedCount == $0.maximum }.map { $0.name.lowercased() }
    return DrillResult(
      isPassed: interview.isPassed,
      summary: "passed \(interview.passCount) of 2 rounds in \(testCount)"
        + (skipped.isEmpty ? "" : "; skipped the \(listed(skipped))"),
      score: [interview.passCount, interview.rubric.percentage])
  }

  var report: ReferenceCard {
    ReferenceCard(title: title, lines: InterviewNotes(interview: interview).summary.map(\.line))
  }

  var hasPendingWork: Bool { interview.isBehind }
  var isEditingText: Bool { !focus.typed.isEmpty }

  private var title: String { "Design interview: \(interview.brief.title)" }

  mutating func doPendingWork() {
    interview.doPendingWork()
    if !hasPendingWork { wasHurried = false }
  }

  private mutating func make(_ move: Interview.Move) {
    let (previous, design) = (interview.stage, interview.design)
    do {
      try interview.make(move)
    } catch {
      status = error.description
      return
    }
    if interview.stage != previous || interview.stage != .design {
      focus = InterviewScreen.Focus(selection: move == .next ? 0 : focus.selection)
    }
    if move == .next { undoStack = [] }
    if case .set(let id, _) = move, let index = interview.round.choices.firstIndex(where: { $0.id == id }) {
      focus.selection = index
      undoStack.append(.set(choice: id, option: design[interview.round.choices[index]]))
    }
    if case .ask = move {
      let questions = interview.brief.questions
      let unasked = questions.indices.filter { !interview.asked.contains(questions[$0].id) }
      focus.selection = unasked.first { $0 >= focus.selection } ?? unasked.first ?? 0
    }
    if move == .test { focus.answer = 0 }
    if case .answer = move { focus.showsReasons = true }
  }

  /// Takes back the last change to the design, and returns the move that did so.
  @discardableResult
  private mutating func undo() -> Interview.Move? {
    guard let move = undoStack.popLast() else {
      status = "There's no design change to undo, and what's been said can't be unsaid."
      return nil
    }
    let remaining = undoStack
    make(move)
    undoStack = remaining
    return move
  }

  // MARK: Keys

  private var moves: InterviewMoves { InterviewMoves(interview: interview, focus: focus) }

  var pageID: AnyHashable? {
    interview.stage == .followUps ? [interview.moves.count, focus.showsReasons ? 1 : 0] : nil
  }

  var keymap: Keymap<InterviewMoves.Action> {
    var standard = standardBindings
    // An estimate can start with a zero.
    if isAssigned && result == nil || interview.openEstimate != nil {
      standard.removeAll { $0.key?.digit == 0 }
    }
    guard !hasPendingWork else { return Keymap(footer: standard) }
    let cancel = Binding("esc", "cancel", .clearFocus)
    guard !isEditingText else { return Keymap(footer: Binding.input([("enter", "answer")]) + [cancel]) }
    let undo = Binding("z", "undo", .undo, command: "undo")
    var footer = focus.tab == 0 ? moves.answers : []
    if footer.isEmpty, optionCount > 1 {
      footer = Binding.input([("up down", focus.tab == 0 ? "select" : "scroll")])
    }
    footer += moves.all.filter { $0.key == .enter } + (undoStack.isEmpty ? [] : [undo])
    let advice = moves.answers.isEmpty ? [] : [Binding.unavailable("enter", because: "Pick an option first.")]
    return Keymap(
      subject: moves.choice?.title ?? "", moves: moves.all.filter { $0.key != .enter }, barHeight: 1,
      footer: footer + standard, others: [undo, cancel] + advice)
  }

  mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    wasHurried = hasPendingWork && (wasHurried || !input.isMouse)
    guard !hasPendingWork else { return [] }
    let screen = InterviewScreen(interview, focus: focus, size: size, theme: Theme())
    let key = input.click.flatMap(screen.arrow) ?? input
    if !key.isMouse { status = "" }
    if navigate(key, on: screen) || edit(key) { return [] }
    guard key == .left || key == .right, screen.isChoosing, moves.choice != nil else { return nil }
    if let move = moves.step(by: key == .left ? -1 : 1) { make(move) } else { status = KeyAdvice.atEdge }
    return []
  }

  mutating func perform(_ action: InterviewMoves.Action, on size: Size) -> [Request] { perform(action) }

  private mutating func perform(_ action: InterviewMoves.Action) -> [Request] {
    status = ""
    switch action {
    case .move(let move): make(move)
    case .undo: undo()
    case .clearFocus: focus = InterviewScreen.Focus(selection: focus.selection)
    case .closeReasons: focus = InterviewScreen.Focus()
    case .tryOut:
      let scenario = interview.blueprint.scenario(
        seed: interview.seed, isTest: false, guarantees: interview.knownRequirements)
      let caption = "Your design at peak traffic. Break anything you like."
      return [.openRun(scenario, at: Blueprint.peakTime, caption: caption)]
    case .watch(let index):
      guard let report = interview.report else { break }
      let timed = Array(report.timedFailures.dropFirst(index) + report.timedFailures.prefix(index))
      let failures = timed + report.failures.filter { $0.moment == nil }
      let scenario = report.blueprint.scenario(seed: report.seed, isTest: true, failures: failures)
      guard let failure = failures.first, let moment = failure.moment else {
        return [.openRun(scenario, at: Blueprint.peakTime, caption: "Your test, before its first failure.")]
      }
      let caption = "From \(abbreviated(moment - Instant.zero)), it missed \"\(failure.text)\"."
      return [.openRun(scenario, at: moment + Self.symptomDelay, caption: caption)]
    }
    return []
  }

  /// The number of questions, choices, failures or answers to select from.
  private var optionCount: Int {
    switch interview.stage {
    case .requirements: interview.hasQuestionsLeft ? interview.brief.questions.count : 0
    case .design: interview.round.choices.count
    case .test: interview.timedFailures.count
    default: focus.showsReasons ? 0 : interview.openFollowUp?.options.count ?? 0
    }
  }

  /// Switches tabs, selects or scrolls. Returns false if the key does none of those.
  private mutating func navigate(_ key: Key, on screen: InterviewScreen) -> Bool {
    let options = 0..<(screen.isChoosing ? optionCount : 0)
    let selection = picksAnswer ? focus.answer : focus.selection
    if let tab = screen.tab(after: key) {
      focus.tab = tab
      focus.scroll = 0
    } else if let index = key.click.flatMap(screen.choiceIndex) {
      select(index)
    } else if let number = key.digit, interview.stage == .test, options.contains(number - 1) {
      select(number - 1)
      statusText = "\(press: .key("w")) to watch failure \(number)."
    } else if let distance = key.scrollDistance(pageHeight: options.count / 2) {
      let before = (focus.selection, focus.answer, focus.scroll)
      // A report goes on below its last failure.
      let isPastEnd = interview.stage == .test && key == .down && selection == options.last
      if !options.isEmpty, !isPastEnd, key == .up || key == .down || screen.text == nil {
        select(((selection ?? -1) + distance).clamped(toLast: options.count - 1))
      } else {
        focus.scroll = screen.text?.offset(after: key) ?? 0
      }
      if !key.isMouse, before == (focus.selection, focus.answer, focus.scroll) { status = KeyAdvice.atEdge }
    } else {
      return key.isMouse
    }
    return true
  }

  private var picksAnswer: Bool { [.test, .followUps].contains(interview.stage) }

  private mutating func select(_ index: Int) {
    if picksAnswer { focus.answer = index } else { focus.selection = index }
    focus.scroll = 0
  }

  /// Handles a key while an estimate is open, and returns whether it was used.
  private mutating func edit(_ key: Key) -> Bool {
    guard let estimate = interview.openEstimate else { return false }
    switch key {
    // Until a number has been started, letters are still shortcuts.
    case .character where !isEditingText && key.digit == nil && key != .character("."): return false
    case .character, .paste, .backspace, .alt, .control("u"), .control("w"):
      var field = TextField(focus.typed)
      field.handle(key)
      focus.typed = field.text
    case .enter:
      if let guess = estimate.guess(from: focus.typed) {
        make(.estimate(guess))
      } else {
        status = estimate.advice
      }
    default: return false
    }
    focus.typed = String(focus.typed.prefix(Self.maxTypedCount))
    return true
  }

  // MARK: The screen

  func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    if hasPendingWork {
      let detail =
        wasHurried ? KeyAdvice.whileWaiting : "Testing your design under peak traffic and failures."
      return ProgressPane(title, fraction: interview.progress, detail: detail, canStop: false, theme: theme)
        .draw(on: &canvas, in: Rect(canvas.size))
    }
    InterviewScreen(interview, focus: focus, size: canvas.size, theme: theme)
      .draw(on: &canvas, status: statusText, guidance: guidance)
  }

  /// What's going on, or what to do next.
  private var guidance: String {
    switch interview.stage {
    case .requirements: return "Ask a question by its number. Whatever you don't ask about still applies."
    case .estimate: return interview.openEstimate?.advice ?? ""
    case .design:
      let busiest = interview.blueprint.demands.max { $0.load < $1.load }
      return busiest.map { "Highest load: \($0.name), with \($0.text)." } ?? ""
    case .test: return "Watch the test, or try out the design with failures of your own."
    case .curveball: return "Your design carries over, and you can change any of it."
    case .followUps: return ""
    case .verdict where interview.brief.withholdsSolutions: return ""
    case .verdict: return "Tab compares your design with the model answer."
    }
  }

  // MARK: Plain mode

  mutating func introduce() -> [ProseLine] {
    finishWork()
    return [.heading(title)]
      + PlainInterview(interview: interview).stage(withNotebook: !interview.moves.isEmpty)
  }

  mutating func respond(to line: String) -> Reply {
    finishWork()
    status = ""
    var made: Interview.Move?
    switch PlainInterview(interview: interview).interpret(line, keymap: keymap) {
    case .say(let lines): return (lines, [])
    case .open(let action): return ([], perform(action))
    case .undo: made = undo()
    case .move(let move):
      make(move)
      made = move
    }
    finishWork()
    focus.showsReasons = false
    guard let made, status.isEmpty else { return ([.text(status)], []) }
    return (PlainInterview(interview: interview).response(to: made), [])
  }

  private mutating func finishWork() {
    while hasPendingWork { doPendingWork() }
  }
}
