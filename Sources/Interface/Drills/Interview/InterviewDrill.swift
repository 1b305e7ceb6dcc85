import Documents
import Engine
import Interviews
import Lessons
import Panels
import Stage
import TUI

/// One design interview, from the first question to the verdict.
struct InterviewDrill: Drill {
  /// How long one second of a test takes to watch.
  private static let testPace = Duration.milliseconds(250)
  /// How long a replay shows each move.
  private static let replayPace = Duration.milliseconds(1_500)
  private static let maxTypedCount = 24

  var status = ""
  private(set) var interview: Interview
  private var focus = InterviewScreen.Focus()
  private let subject: String
  /// The moves that a replay has yet to make, or nil if this isn't a replay.
  private var script: [Interview.Move]?
  /// Whether a test is being played on the screen, as opposed to being finished as fast as possible.
  private var isWatching = false
  private var isPaused = false
  /// Whether the last key asked to leave a stage unfinished, which takes a second press.
  private var isGivingUp = false
  private var unspentTime = Duration.zero

  init(_ brief: Brief, record: DrillRecord, isReplay: Bool) throws(DrillError) {
    var interview = Interview(brief, seed: record.seed)
    for line in record.lines {
      let problem = "In the record, \(quotedForMessage(line)) makes no sense."
      guard let move = Interview.Move(line: line) else { throw DrillError(problem) }
      do {
        try interview.make(move)
      } catch {
        throw DrillError("\(problem) \(error)")
      }
    }
    subject = record.subject
    script = isReplay ? interview.moves : nil
    self.interview = isReplay ? Interview(brief, seed: record.seed) : interview
  }

  var record: DrillRecord {
    let moves = interview.moves + (script ?? [])
    return DrillRecord(.interview, subject: subject, seed: interview.seed, lines: moves.map(\.line))
  }

  var result: DrillResult? {
    guard interview.stage == .verdict, !interview.hasPendingWork else { return nil }
    let passCount = interview.attempts.count { $0.trial?.report?.passes == true }
    let testCount = counted(interview.attempts.reduce(0) { $0 + $1.count }, "test")
    return DrillResult(
      isPassed: interview.isPassed,
      summary: "\(interview.rubric.verdict.lowercased()); passed \(passCount) of 2 rounds in \(testCount)",
      score: [passCount, interview.rubric.percentage])
  }

  var report: ReferenceCard {
    ReferenceCard(title: title, lines: InterviewNotes(interview: interview).summary.map(\.line))
  }

  var isAnimating: Bool { !isPaused && focus.helpScroll == nil && (isWatching || script?.isEmpty == false) }
  var hasPendingWork: Bool { !isWatching && interview.hasPendingWork }
  var isEditingText: Bool { script == nil && focus.helpScroll == nil && interview.openEstimate != nil }

  private var isCatchingUp: Bool { !isWatching && interview.isBehind }
  private var title: String { "Design interview: \(interview.brief.title)" }

  // MARK: Time

  mutating func doPendingWork() { interview.doPendingWork() }

  mutating func tick(_ elapsed: Duration) {
    guard isAnimating, !isCatchingUp else { return }
    unspentTime += elapsed
    let isReading = [.test, .curveball, .followUps].contains(interview.stage)
    let isWarmingUp = interview.trial?.run.isWarmingUp == true
    let pace = isWatching ? Self.testPace / (isWarmingUp ? 3 : 1) : Self.replayPace * (isReading ? 3 : 1)
    guard unspentTime >= pace else { return }
    unspentTime = .zero
    guard isWatching else { return replayMove() }
    interview.doPendingWork()
    isWatching = interview.trial?.report == nil
  }

  private mutating func replayMove() {
    guard let move = script?.first else { return }
    script?.removeFirst()
    make(move)
    if case .set(let id, _) = move {
      focus.selection = interview.round.choices.firstIndex { $0.id == id } ?? 0
    }
    if script?.isEmpty == true { status = "The recording ends here." }
  }

  private mutating func make(_ move: Interview.Move) {
    let previous = interview.stage
    do {
      try interview.make(move)
    } catch {
      status = error.description
      return
    }
    let keepsSelection = move != .next
    if interview.stage != previous || interview.stage != .design {
      focus = InterviewScreen.Focus(selection: keepsSelection ? focus.selection : 0)
    }
    if case .ask = move {
      let questions = interview.brief.questions
      let unasked = questions.indices.filter { !interview.asked.contains(questions[$0].id) }
      focus.selection = unasked.first { $0 >= focus.selection } ?? unasked.first ?? 0
    }
    guard move == .test else { return }
    isWatching = true
    isPaused = false
    interview.doPendingWork()
  }

  // MARK: Keys

  mutating func update(_ key: Key, on size: Size) -> DrillRequest? {
    let screen = InterviewScreen(interview, focus: focus, size: size, theme: Theme())
    if focus.helpScroll != nil {
      let closes = [.escape, .enter, .character("?"), .character("q")].contains(key)
      focus.helpScroll = closes ? nil : screen.text?.offset(after: key)
      return nil
    }
    guard !isCatchingUp else { return key == .escape || key == .character("q") ? .openMenu : nil }
    let wasGivingUp = isGivingUp
    status = ""
    isGivingUp = false
    if isEditingText, edit(key) { return nil }
    switch key {
    case .escape, .character("q"): return .openMenu
    case .character("?"): focus.helpScroll = 0
    case .tab, .backTab:
      focus.page += 1
      focus.scroll = 0
    case .up where screen.isChoosing: select(-1)
    case .down where screen.isChoosing: select(1)
    case .up, .down, .pageUp, .pageDown: focus.scroll = screen.text?.offset(after: key) ?? 0
    case .character(" ") where isWatching || script != nil: isPaused.toggle()
    case .enter where isWatching:
      isWatching = false
      isPaused = false
    case _ where isWatching: break
    case .enter where script != nil: replayMove()
    case _ where script != nil: status = "This is a replay, so you can only watch."
    case .character("n") where interview.stage != .verdict: moveOn(isConfirmed: wasGivingUp)
    case .enter where interview.stage == .verdict: return .openMenu
    default: if let move = move(for: key, isChoosing: screen.isChoosing) { make(move) }
    }
    return nil
  }

  /// Handles a key while an estimate is being typed, and returns whether it was used.
  private mutating func edit(_ key: Key) -> Bool {
    switch key {
    case .character("?"): return false
    case .right where focus.typed.isEmpty: make(.estimate(nil))
    case .character(let scalar): focus.typed.unicodeScalars.append(scalar)
    case .paste(let text): focus.typed += text.filter { !$0.isNewline }
    case .backspace: _ = focus.typed.popLast()
    case .enter: estimate(focus.typed)
    default: return false
    }
    focus.typed = String(focus.typed.prefix(Self.maxTypedCount))
    return true
  }

  private mutating func estimate(_ text: String) {
    do {
      make(.estimate(try interview.openEstimate?.guess(from: text)))
    } catch {
      status = error.description
    }
  }

  private mutating func select(_ distance: Int) {
    let count = interview.stage == .design ? interview.round.choices.count : interview.brief.questions.count
    focus.selection = (focus.selection + distance + count) % count
  }

  private mutating func moveOn(isConfirmed: Bool) {
    guard isConfirmed || interview.hasPassedRound || ![.design, .test].contains(interview.stage) else {
      isGivingUp = true
      status = "This design hasn't passed, and you can't come back. Press n again to move on."
      return
    }
    make(.next)
  }

  private func move(for key: Key, isChoosing: Bool) -> Interview.Move? {
    switch (interview.stage, key) {
    case (.requirements, .enter) where interview.questionsLeft > 0: return question(at: focus.selection)
    case (.requirements, .character): return key.digit.map { question(at: ($0 + 9) % 10) }
    case (.design, .left), (.design, .character("-")): return isChoosing ? step(by: -1) : nil
    case (.design, .right), (.design, .character("+")): return isChoosing ? step(by: 1) : nil
    case (.design, .enter): return .test
    case (.test, .character("r")): return .revise
    case (.test, .enter): return interview.hasPassedRound ? .next : .revise
    case (.followUps, _) where interview.openFollowUp != nil: return key.digit.map { .answer($0 - 1) }
    case (_, .enter): return .next
    default: return nil
    }
  }

  private func question(at index: Int) -> Interview.Move {
    let questions = interview.brief.questions
    return .ask(questions.indices.contains(index) ? questions[index].id : "")
  }

  private func step(by distance: Int) -> Interview.Move? {
    let choices = interview.round.choices
    let choice = choices[min(focus.selection, choices.count - 1)]
    var design = interview.design
    design.step(choice, by: distance)
    return design == interview.design ? nil : .set(choice: choice.id, option: design[choice])
  }

  // MARK: The screen

  func draw(on canvas: inout Canvas, theme: Theme) {
    if isCatchingUp, interview.stage != .test || interview.trial == nil {
      let isTesting = interview.attempts.contains(where: \.awaitsReport)
      let detail = isTesting ? "Rerunning your tests." : "The interviewer is studying your design."
      return ProgressPane(title, fraction: interview.progress, detail: detail, theme: theme)
        .draw(on: &canvas, in: Rect(canvas.size))
    }
    InterviewScreen(interview, focus: focus, size: canvas.size, theme: theme)
      .draw(on: &canvas, status: status.isEmpty ? guidance : status, keys: keys)
  }

  /// What's going on, or what to do next.
  private var guidance: String {
    switch interview.stage {
    case .requirements: return "Choose your questions well. Whatever you don't ask about still applies."
    case .estimate: return interview.openEstimate == nil ? "" : "Round freely: 9k, 1.2M and 9,000 all work."
    case .design:
      let position = "\(focus.selection + 1) of \(interview.round.choices.count)"
      return "Choice \(position). Raise a count to add a component. Plan for failures."
    case .test:
      guard let trial = interview.trial else { return "" }
      if trial.report != nil {
        let number = interview.attempts[interview.roundIndex].count
        return trial.isFinished
          ? "That was test \(number) of this round." : "Looking for parts that you don't need…"
      }
      let calm = trial.run.isWarmingUp ? "Warming up" : "Peak traffic"
      return "\(trial.successRates.count) s: \(trial.run.currentDisruption?.name.capitalizedFirst ?? calm)"
    case .curveball: return "Your design carries over, and you can change any of it."
    case .followUps: return "These questions are about the design that you ended up with."
    case .verdict: return "Tab compares your design with the model answer."
    }
  }

  private var keys: [(key: String, label: String)] {
    if isWatching { return [("space", isPaused ? "play" : "pause"), ("enter", "skip to the report")] }
    if script != nil {
      return [("space", isPaused ? "play" : "pause"), ("enter", "next move"), ("tab", "flip")]
    }
    switch interview.stage {
    case .requirements where interview.questionsLeft > 0:
      return [("up down", "choose"), ("enter", "ask"), ("n", "start estimating"), ("tab", "notes")]
    case .estimate where isEditingText:
      return [("enter", "answer"), ("right", "I don't know"), ("tab", "notes")]
    case .requirements, .estimate: return [("enter", "continue"), ("tab", "notes")]
    case .design:
      return [
        ("up down", "choose"), ("left right", "change"), ("enter", "test"), ("tab", "notes"),
        ("n", "move on"),
      ]
    case .test where interview.hasPassedRound:
      return [("enter", "continue"), ("r", "revise"), ("tab", "flip")]
    case .test: return [("enter", "revise"), ("n", "give up and move on"), ("tab", "flip")]
    case .curveball, .followUps:
      guard let count = interview.openFollowUp?.options.count else {
        return [("enter", "continue"), ("tab", "flip")]
      }
      return [("1-\(count)", "answer"), ("tab", "flip"), ("n", "skip the rest")]
    case .verdict: return [("tab", "compare designs"), ("up down", "scroll"), ("X", "export")]
    }
  }

  // MARK: Plain mode

  mutating func introduce() -> [ProseLine] {
    while script?.isEmpty == false { replayMove() }
    finishWork()
    let isUnderWay = script != nil || !interview.moves.isEmpty
    let plain = PlainInterview(interview: interview)
    return [.heading(title)] + (script != nil ? report.lines : plain.stage(withNotebook: isUnderWay))
  }

  mutating func respond(to line: String) -> (lines: [ProseLine], request: DrillRequest?) {
    finishWork()
    switch PlainInterview(interview: interview).interpret(line) {
    case .say(let lines): return (lines, nil)
    case .request(let request): return ([], request)
    case .move where script != nil: return ([.text("This is a replay, so you can only watch.")], nil)
    case .move(let move):
      status = ""
      make(move)
      finishWork()
      return (status.isEmpty ? PlainInterview(interview: interview).response(to: move) : [.text(status)], nil)
    }
  }

  private mutating func finishWork() {
    isWatching = false
    while hasPendingWork { doPendingWork() }
  }
}
