import Drawing
import Engine
import TUI
import Wording

extension PanelID { package static let history = PanelID("history") }

/// What clients asked for and were told, with a cursor, and whether the answers can be right.
struct HistoryPanel: Panel {
  static let id = PanelID.history
  static let otherNames = ["acked-writes"]
  static let keys = [
    TableRow(
      .enter(id), "enter", "jump to the end of the selected operation", "go there", "", in: id),
    TableRow(
      .view(.order(.order([]))), "O", "judge: Enter numbers operations in the order they took effect",
      "judge", "order b a c", in: id),
    TableRow(
      .line(impossible), "!", "judge: the selected operation fits no valid order", nil,
      "order impossible c", in: id),
  ]
  static let keysComeFirst = false
  static let viewName: String? = "history"
  static func title(in play: Play) -> String { "The client history" }
  static func isOpen(in play: Play) -> Bool {
    guard !play.world.schema.requests.isEmpty else { return false }
    return play.lesson == nil || !play.roster.clients.isEmpty || play.named.contains(id)
  }
  static func isReachable(in play: Play) -> Bool { true }

  /// What a checker says of the clients' operations, as far as they were looked at.
  private(set) var checks = HistoryChecks()
  /// The number of the operation under the cursor; nil: it was not moved.
  var cursor: Int?

  // What the learner says of the operations, as indices of those that `OrderJudge` knows.
  /// The order as far as it is given; nil where nobody was asked for it.
  var given: [Int]?
  /// The operation at which it was found to be wrong.
  var flawed: Int?
  /// Whether the last claim was one, and whether it was right.
  var isJudged = false
  var isSettled = false

  mutating func follow(_ play: Play) { checks.follow(play.session) }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    pane(play, frame.scene, frame.theme, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }
  private func pane(_ play: Play, _ scene: Scene, _ theme: Theme, isFocused: Bool) -> HistoryPane {
    var pane = HistoryPane(
      scene.history, roster: play.roster, now: scene.now, verdict: verdict(in: play),
      broken: broken(in: play),
      cursor: operationUnderCursor(in: play)?.number, theme: theme, isFocused: isFocused)
    let isWatching = play.lesson?.stage == .open && play.lesson?.runEnd != nil
    pane.invitation =
      play.isBeforeRun
      ? "Press Space to play."
      : isWatching || play.reason(against: .operation) != nil ? "" : "Press i to send one."
    pane.isViolated = play.fog == nil && !isSecret(in: play) && (checks.isViolated || lostCount(in: play) > 0)
    pane.order = shownOrder(in: play)
    pane.isJudging = isJudging(in: play)
    return pane
  }

  // A client knows its own history; a node knows nobody's. So in fog no checker says anything.

  /// What became of what clients were told.
  func verdict(in play: Play) -> String {
    guard play.fog == nil else { return "" }
    if isSecret(in: play) { return "you judge" }
    let lost = lostCount(in: play)
    return lost == 0 ? checks.verdict : "\(lost) acknowledged and lost"
  }
  private func lostCount(in play: Play) -> Int { play.world.rows(of: "lost_acked")?.count ?? 0 }
  func broken(in play: Play) -> HistoryChecks.Broken? {
    play.fog == nil && !isSecret(in: play) ? checks.broken : nil
  }

  func lines(in play: Play) -> [String] {
    var out = operationLines(in: play)
    let verdict = verdict(in: play)
    if !verdict.isEmpty { out.append("Client history: \(verdict).") }
    if let broken = broken(in: play) { out.append(broken.sentence) }
    return out
  }
  private func operationLines(in play: Play) -> [String] {
    let order = shownOrder(in: play)
    let fog = play.fog
    let roster = play.roster
    return play.world.history.filter { fog == nil || $0.client == fog }.suffix(8).map { operation in
      let letter = order?.steps[operation.number].map { "\($0.letter): " } ?? ""
      let words = letter + operation.words.map(\.text).joined(separator: " ")
      let asked = "\(roster.name(operation.client)) sent at \(clock(operation.invoked))s: \(words)"
      guard let returned = operation.returned else { return "\(asked); no answer yet." }
      let value = operation.output.map { $0 == .none ? "" : " \(brief($0))" } ?? ""
      return "\(asked); \(operation.status.text)\(value) after \(brief(returned - operation.invoked))."
    }
  }

  // MARK: The cursor

  /// Nil where it was not moved, or where the run is no longer in which it stood.
  func operationUnderCursor(in play: Play) -> Operation? {
    guard let cursor, cursor < play.world.operationCount else { return nil }
    let operation = play.world.operation(cursor)
    return play.fog == nil || operation.client == play.fog ? operation : nil
  }

  /// From what breaks the order, which is listed first, to the newest.
  mutating func move(_ move: Action.Move, in play: inout Play) {
    play.isPlaying = false
    let stuck = broken(in: play)?.stuck
    let seen = play.seenScene.history
    let numbers = seen.filter { !isJudging(in: play) || $0.canBeOrdered }.map(\.number)
    guard let newest = numbers.last else {
      return play.say("No requests yet. Press i to send one.")
    }
    let order = (stuck.map { [$0] } ?? []) + numbers.filter { $0 != stuck }
    guard let current = operationUnderCursor(in: play).flatMap({ order.firstIndex(of: $0.number) }) else {
      return select(isJudging(in: play) ? order[0] : stuck ?? newest, in: &play)
    }
    let next = (current + move.step).clamped(toLast: order.count - 1)
    select(order[next], in: &play)
    if next == current {
      play.statusLine.text = (move.step < 0 ? "First: " : "Last: ") + play.statusLine.text
    }
  }
  private mutating func select(_ number: Int, in play: inout Play) {
    cursor = number
    guard let operation = operationUnderCursor(in: play) else { return }
    if let violation = violation(of: operation, in: play) { return play.say(violation) }
    play.say(sentence(operation, in: play), hint: isJudging(in: play) ? nil : StatusHint.goesThere)
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    let pane = pane(play, play.seenScene, Theme(), isFocused: false)
    if let number = pane.operation(at: click.point, in: rect) { select(number, in: &play) }
    return []
  }

  /// `east asked for read cart=1 at 4.600 s and was told ok by n2 at 4.602 s.`
  private func sentence(_ operation: Operation, in play: Play) -> String {
    let client = play.roster.name(operation.client)
    let node = play.roster.name(operation.node)
    let asked = "\(client): \(operation.spoken), sent at \(clock(play.localTime(operation.invoked))) s"
    guard let returned = operation.returned else { return asked + "; no answer yet." }
    let time = clock(play.localTime(returned))
    switch operation.status {
    case .timeout: return asked + "; no answer, timed out at \(time) s."
    case .unknown: return asked + "; outcome unknown at \(time) s."
    default: return asked + ", \(operation.status.text) from \(node) at \(time) s."
    }
  }
  /// Why no order has room for the operation; nil where one has.
  private func violation(of operation: Operation, in play: Play) -> String? {
    guard let broken = broken(in: play), broken.stuck == operation.number else { return nil }
    return broken.sentence.capitalisedFirst + "."
  }

  // MARK: Its cause

  /// The record in which it ended, or in which it began while it has no answer.
  private func record(of operation: Operation, in play: Play) -> Int? {
    let index = operation.ended ?? operation.begun
    return index < play.world.traceCount ? index : nil
  }

  func why(in play: Play) -> WhyAnswer? {
    guard let operation = operationUnderCursor(in: play) else { return nil }
    let place = record(of: operation, in: play)
    if let violation = violation(of: operation, in: play) {
      return WhyAnswer(sentence: violation, place: place.map { .record($0) })
    }
    // The answer that came, or the tries so far, are what there is to ask about.
    let last = place.flatMap {
      operation.ended == nil ? nil : answer(endingAt: $0, operation.client, in: play)
    }
    let cause = last.map { " That was \(play.causeText($0))." } ?? ""
    return WhyAnswer(
      sentence: sentence(operation, in: play) + cause, place: (last ?? place).map { .record($0) })
  }
  /// The message that ended an operation: the receipt of the same instant before its end.
  private func answer(endingAt end: Int, _ client: NodeID, in play: Play) -> Int? {
    let world = play.world
    let time = world.traceEvent(end).time
    for index in stride(from: end - 1, through: max(0, end - 100), by: -1) {
      let event = world.traceEvent(index)
      if event.time < time { return nil }
      if event.node == client, event.kind == .receive { return index }
    }
    return nil
  }

  func hasChoice(in play: Play) -> Bool { isJudging(in: play) || operationUnderCursor(in: play) != nil }

  mutating func enter(in play: inout Play) -> [Request] {
    if isJudging(in: play) {
      move(.down, in: &play)
    } else if let index = operationUnderCursor(in: play).flatMap({ record(of: $0, in: play) }) {
      play.go(to: .record(index))
      play.say(play.lastEvent, hint: StatusHint.goesBack)
    } else {
      play.status = "Select an operation with up and down first."
    }
    return []
  }

  /// Puts away the numbers that the learner gave, then the panel itself.
  mutating func close(in play: inout Play) -> Bool {
    if given != nil {
      let hadNumbers = given?.isEmpty == false
      forgetOrder()
      play.status = hadNumbers ? "Cleared your ordering." : "Automatic checking is back on."
      return true
    }
    guard play.picture == Self.id, play.lesson?.layout.judge != .learner else { return false }
    play.show(.cluster)
    return true
  }
  func footer(in play: Play) -> [(key: String, label: String)]? {
    guard isJudging(in: play) else { return nil }
    let hint = play.lesson?.page.hints.isEmpty == false ? [("H", "hint")] : []
    return [
      ("up down", "choose"), ("enter", "next number"), ("!", "no fit"), ("z", "undo"), ("esc", "clear"),
    ] + hint + [("?", "help")]
  }
}
