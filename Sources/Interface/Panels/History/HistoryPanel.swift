import Checkers
import Engine
import Lessons
import Stage
import Stories
import TUI

extension PanelID { package static let history = PanelID("history") }

/// The clients' requests and responses, and whether they're consistent.
struct HistoryPanel: Panel {
  static let info = PanelInfo(
    id: .history, title: "The client history",
    traits: .showsInNodeView, view: ViewInfo(name: "history", help: "the clients' requests and responses"),
    keys: [
      PanelKey(key: .enter, help: "follow the selected request"),
      PanelKey(
        key: .character("O"), help: "put the operations in order", example: "order b a c"),
      PanelKey(
        key: .character("!"), help: "say that this operation fits no order",
        example: "order impossible c"),
    ],
    commands: [.order])

  /// The checks as of the last time that the panel was open.
  private(set) var lastChecks: HistoryChecks = HistoryChecks()
  private(set) var exercise = OrderingExercise()
  private var answerLifetime = AnswerLifetime()
  /// The number of the operation under the cursor, or nil until the cursor is moved.
  var cursor: Int?

  private(set) var preferredSize: PreferredSize? = PreferredSize(size: Size(60, 10), minimumWidth: 40)

  static func availability(in context: ViewContext) -> Availability { .all }

  func isEmpty(in context: ViewContext) -> Bool { context.world.operationCount == 0 }

  mutating func refresh(in context: ViewContext) {
    preferredSize?.needsFullHeight = context.lesson?.layout.judge == .learner
    if context.mayShow(Self.id) || !context.hasScreen { lastChecks = checks(in: context) }
  }

  /// Returns the checks as of the playhead. That takes no work while the panel is open.
  private func checks(in context: ViewContext) -> HistoryChecks {
    guard let session = context.run.session else { return HistoryChecks() }
    var checks = lastChecks
    checks.update(from: session)
    return checks
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, frame.theme, isFocused: isFocused(in: context)).draw(on: &canvas, in: rect)
  }

  private func pane(in context: ViewContext, _ theme: Theme, isFocused: Bool) -> HistoryPane {
    let world = context.world
    let involved = counterexample(in: context).map { [$0.culprit] + $0.conflicts } ?? []
    let recent = (0..<world.operationCount).suffix(HistoryPane.maxOperations)
    let shown = Set(involved).filter { $0 < recent.lowerBound }.sorted() + Array(recent)
    let verdict = verdict(in: context)
    var pane = HistoryPane(
      shown.map { world.interpreted(world.operation($0)) }, roster: context.roster, now: world.now,
      verdict: verdict.text,
      counterexample: counterexample(in: context), cursor: operationUnderCursor(in: context)?.number,
      theme: theme,
      isFocused: isFocused)
    pane.requestLabels = context.run.requestLabels(in: context.lesson)
    pane.emptyHint = emptyHint(in: context)
    pane.isViolated = verdict.isViolated
    pane.order = exercise.annotations(in: context)
    pane.isOrdering = exercise.isActive(in: context)
    pane.followsRequests = context.mayFollowRequests
    return pane
  }

  /// Returns the hint that's shown while the history is empty.
  private func emptyHint(in context: ViewContext) -> String {
    if context.isBeforeRun { return "Press Space to play." }
    let isScriptedRun = context.lesson?.taskState == .open && context.lesson?.runEnd != nil
    let canSend =
      !context.isReplay && !context.world.schema.requests.isEmpty
      && context.lesson?.awaitsPrediction != true && context.lesson?.page.activity?.permits(.request) != false
    return canSend && !isScriptedRun ? "Send a request to start it." : ""
  }

  /// Returns whether the checker's result is shown. It's hidden while the learner does the ordering exercise,
  /// and in a single node's view, because no node knows every client's history.
  private func showsVerdict(in context: ViewContext) -> Bool {
    context.audience == .everyone && !exercise.hidesVerdict(in: context)
  }

  private func verdict(in context: ViewContext) -> (text: String, isViolated: Bool) {
    guard showsVerdict(in: context) else { return (context.audience == .everyone ? "you judge" : "", false) }
    let lost = context.world.rows(of: "lost_acked")?.count ?? 0
    guard lost == 0 else { return ("\(lost) acknowledged and lost", true) }
    let checks = checks(in: context)
    return (checks.verdict, checks.isViolated)
  }

  private func counterexample(in context: ViewContext) -> HistoryChecks.Counterexample? {
    showsVerdict(in: context) ? checks(in: context).counterexample : nil
  }

  func describe(in context: ViewContext) -> [String] {
    var lines = operationLines(in: context)
    let verdict = verdict(in: context).text
    if !verdict.isEmpty { lines.append("Client history: \(verdict).") }
    if let counterexample = counterexample(in: context) { lines.append(counterexample.explanation) }
    return lines
  }

  private func operationLines(in context: ViewContext) -> [String] {
    let order = exercise.annotations(in: context)
    let roster = context.roster
    return context.world.history.suffix(8).map { context.world.interpreted($0) }.map { operation in
      let letter = order?.byOperation[operation.number].map { "\($0.letter): " } ?? ""
      let label = context.run.requestLabels(in: context.lesson)[operation.words]
      let request = letter + (label ?? operation.words.map(\.text).joined(separator: " "))
      let number = context.mayFollowRequests && order == nil ? "Request \(operation.number + 1): " : ""
      let prefix =
        "\(number)\(roster.name(operation.client)) sent at \(eventTimeText(operation.invoked))s: \(request)"
      guard let returned = operation.returned else { return "\(prefix); no answer yet." }
      let value = operation.output.map { $0 == .none ? "" : " \(abbreviated($0))" } ?? ""
      return "\(prefix); \(operation.status.text)\(value) after \(abbreviated(returned - operation.invoked))."
    }
  }

  // MARK: Input

  func status(in context: ViewContext) -> PanelStatus {
    var status = PanelStatus(isPinned: context.lesson?.layout.judge == .learner)
    let isOrdering = exercise.isActive(in: context)
    status.handlesEnter = isOrdering || operationUnderCursor(in: context) != nil
    if let index = orderingIndex(in: context) {
      let letter = OrderClaim.letter(index)
      let label = exercise.order?.contains(index) == true ? "Take \(letter) out" : "Put \(letter) next"
      status.buttons = [
        .init(.enter, label), .init(.character("!"), "No order fits \(letter)"), .init(.escape, "Clear"),
      ]
    } else if isOrdering {
      status.buttons = [.init(keys: "up down", "Select an operation")]
    }
    return status
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .key(.enter) where exercise.isActive(in: context): return toggleNumber(in: context)
    case .move(let move): return [.pause, moveCursor(by: move.step, in: context)] + choice(in: context)
    case .click(let click):
      let pane = pane(in: context, Theme(), isFocused: false)
      guard let number = context.rect.flatMap({ pane.operation(at: click.point, in: $0) }) else { return [] }
      return [.status(select(number, in: context))] + choice(in: context)
    case .key(.enter): return handleEnter(in: context)
    case .key(.character("O")): return [.run(.order(.order([])))]
    case .key(.character("!")):
      guard let index = orderingIndex(in: context) else {
        let start: StatusText = exercise.isActive(in: context) ? "Select" : "\(press: .key("O")), and select"
        return [.showMessage("\(start) an operation with up and down first.")]
      }
      return [.run(.order(.impossible(index)))]
    case .undo:
      guard exercise.isActive(in: context), let order = exercise.order, !order.isEmpty else { return nil }
      return [.run(.order(.order(order.dropLast())))]
    case .command(.order(let order)): return exercise.submit(order, in: context)
    case .close:
      guard let order = exercise.order else { return nil }
      exercise = OrderingExercise()
      return [.showMessage(order.isEmpty ? "Automatic checking is back on." : "Cleared your ordering.")]
    case .pageChanged:
      if !answerLifetime.survivesPageTurn(in: context) { exercise = OrderingExercise() }
      if case .order(let order)? = context.lesson?.drawnAnswer { _ = exercise.submit(order, in: context) }
      cursor = nil
      return []
    case .audienceChanged:
      cursor = nil
      return []
    default: return nil
    }
  }

  /// Gives the selected operation the next number, or takes its number away.
  private mutating func toggleNumber(in context: ViewContext) -> [Intent] {
    guard let index = orderingIndex(in: context) else { return [.pause, moveCursor(by: 1, in: context)] }
    let order = exercise.order ?? []
    let toggled = order.contains(index) ? order.filter { $0 != index } : order + [index]
    return [.run(.order(.order(toggled)))]
  }

  /// Has Space-time draw the operation under the cursor, whenever it's opened.
  private func choice(in context: ViewContext) -> [Intent] {
    guard context.mayFollowRequests, let cursor else { return [] }
    return [.chooseRequest(.operation(cursor))]
  }

  private func handleEnter(in context: ViewContext) -> [Intent] {
    if context.mayFollowRequests, let operation = operationUnderCursor(in: context) {
      return [.follow(.operation(operation.number))]
    }
    guard let index = operationUnderCursor(in: context).flatMap({ lastEvent(of: $0, in: context) }) else {
      return [.showMessage("Select an operation with up and down first.")]
    }
    return [.jump(toEvent: index)]
  }

  /// Returns the operation under the cursor, unless the run has been rewound to before it.
  func operationUnderCursor(in context: ViewContext) -> Operation? {
    guard let cursor, cursor < context.world.operationCount else { return nil }
    return context.world.interpreted(context.world.operation(cursor))
  }

  /// Returns the index in `OrderChecker.operations` of the operation under the cursor, or nil unless the
  /// ordering exercise is active.
  private func orderingIndex(in context: ViewContext) -> Int? {
    guard exercise.isActive(in: context), let number = operationUnderCursor(in: context)?.number else {
      return nil
    }
    return OrderChecker(context.world).operations.firstIndex { $0.number == number }
  }

  /// Moves the cursor through the operations in list order: first the one that can't be linearized, if any,
  /// and then the rest from oldest to newest.
  private mutating func moveCursor(by step: Int, in context: ViewContext) -> Intent {
    let isOrdering = exercise.isActive(in: context)
    let culprit = counterexample(in: context)?.culprit
    let world = context.world
    var order = Array(0..<world.operationCount)
    if isOrdering { order.removeAll { !world.interpreted(world.operation($0)).canBeOrdered } }
    guard let newest = order.last else {
      return .showMessage("The history is empty. \(emptyHint(in: context))")
    }
    if let culprit { order = [culprit] + order.filter { $0 != culprit } }
    guard let current = operationUnderCursor(in: context).flatMap({ order.lastIndex(of: $0.number) }) else {
      return .status(select(isOrdering ? order[0] : (culprit ?? newest), in: context))
    }
    let next = (current + step).clamped(toLast: order.count - 1)
    var status = select(order[next], in: context)
    if next == current { status.text = (step < 0 ? "First: " : "Last: ") + status.text }
    return .status(status)
  }

  private mutating func select(_ number: Int, in context: ViewContext) -> StatusLine {
    cursor = number
    let operation = context.world.interpreted(context.world.operation(number))
    if let violation = violationMessage(for: operation, in: context) {
      return StatusLine(text: StatusText(violation))
    }
    let hint = context.mayFollowRequests ? StatusHint.follow : StatusHint.jumpToCause
    return StatusLine(
      text: StatusText(summary(operation, in: context)), hint: exercise.isActive(in: context) ? nil : hint)
  }

  // MARK: Explaining

  /// Describes an operation: `east: read cart=1, sent at 4.600 s, ok from n2 at 4.602 s.`
  private func summary(_ operation: Operation, in context: ViewContext) -> String {
    let client = context.roster.name(operation.client)
    let node = context.roster.name(operation.node)
    let sendTime = eventTimeText(operation.invoked)
    let request = operation.requestSummary(
      label: context.run.requestLabels(in: context.lesson)[operation.words])
    let prefix = "\(client): \(request), sent at \(sendTime) s"
    guard let returned = operation.returned else { return prefix + "; no answer yet." }
    let time = eventTimeText(returned)
    switch operation.status {
    case .timeout: return prefix + "; no answer, timed out at \(time) s."
    case .unknown: return prefix + "; outcome unknown at \(time) s."
    default: return prefix + ", \(operation.status.text) from \(node) at \(time) s."
    }
  }

  /// Returns why an operation fits no valid order, or nil unless it's the culprit of the visible
  /// counterexample.
  private func violationMessage(for operation: Operation, in context: ViewContext) -> String? {
    guard let counterexample = counterexample(in: context), counterexample.culprit == operation.number
    else {
      return nil
    }
    return counterexample.explanation.capitalizedFirst + "."
  }

  /// Returns the trace index at which an operation ended, or where it began if it's still pending.
  private func lastEvent(of operation: Operation, in context: ViewContext) -> Int? {
    let index = operation.endTraceIndex ?? operation.startTraceIndex
    return index < context.world.traceCount ? index : nil
  }
}
