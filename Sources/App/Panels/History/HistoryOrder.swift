import Checkers
import Conditions
import Drawing
import Engine
import Lessons
import Wording

// MARK: The learner says in which order the operations took effect

extension HistoryPanel {
  /// Whether the program keeps its verdict to itself, since the learner is to judge.
  func isSecret(in play: Play) -> Bool {
    !isSettled && (given != nil || play.lesson?.layout.judge == .learner)
  }
  /// Whether keys number the operations.
  func isJudging(in play: Play) -> Bool {
    guard play.fog == nil, !play.isReplay else { return false }
    guard let lesson = play.lesson, lesson.layout.judge == .learner else { return given != nil }
    return lesson.goal != nil && lesson.stage == .open
  }
  func shownOrder(in play: Play) -> ShownOrder? {
    guard play.fog == nil, given != nil || play.lesson?.layout.judge == .learner else { return nil }
    return ShownOrder(given ?? [], by: OrderJudge(play.world), flawed: flawed)
  }
  mutating func forgetOrder() {
    given = nil
    flawed = nil
    isSettled = false
    isJudged = false
  }
  /// Another page may speak of other operations.
  mutating func turnPage() {
    forgetOrder()
    cursor = nil
  }

  func command(for action: Action, in play: Play) -> ViewCommand? {
    guard isJudging(in: play) else { return nil }
    let order = given ?? []
    if action == .view(.undo) { return order.isEmpty ? nil : .order(.order(order.dropLast())) }
    let chosen = operationUnderCursor(in: play)?.number
    guard let chosen, let index = OrderJudge(play.world).operations.firstIndex(where: { $0.number == chosen })
    else { return nil }
    switch action {
    case .enter(Self.id):
      return .order(.order(order.contains(index) ? order.filter { $0 != index } : order + [index]))
    case .line(Self.impossible): return .order(.impossible(index))
    default: return nil
    }
  }
  static let impossible = "order impossible "

  static let verbs = [ViewVerb.order]
  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool {
    if case .order(let given) = command { order(given, in: &play) }
    return isJudged
  }
  mutating func order(_ order: GivenOrder, in play: inout Play) {
    isJudged = false
    let judge = OrderJudge(play.world)
    let count = judge.operations.count
    guard play.fog == nil else { return play.say("One node can't judge this. Press V to leave its view.") }
    guard count > 0 else { return play.say("No reads or writes yet. Press i to send a request.") }
    let named = if case .order(let steps) = order { steps } else { [] as [Int] }
    if let unknown = named.first(where: { $0 >= count }) { return say(.unknown(unknown), judge, in: &play) }
    play.isPlaying = false
    flawed = nil
    isSettled = false
    if play.layout[Self.id] == nil { play.focus = Self.id }
    if case .order(let steps) = order {
      given = steps
      if steps.isEmpty {
        return play.say("Which operation took effect first? Select it with the arrows and press Enter.")
      }
      let missing = judge.missing(in: steps)
      if !missing.isEmpty { return tellStep(steps, missing, judge, in: &play) }
    } else if given == nil {
      given = []
    }
    let flaw = judge.flaw(of: order)
    if case .unknown? = flaw { return say(flaw, judge, in: &play) }
    isJudged = true
    isSettled = flaw == nil
    play.note(.order(order))
    flawed = flaw?.operation
    if let flaw { return say(flaw, judge, in: &play) }
    guard case .impossible(let index) = order else {
      return play.say("Right: in this order, a single copy would have returned the same results.")
    }
    let letter = GivenOrder.letter(index)
    play.status = "Right: there's a valid order without \(letter), but none with it."
  }

  /// What has a number by now, and what has none.
  private func tellStep(_ order: [Int], _ missing: [Int], _ judge: OrderJudge, in play: inout Play) {
    guard let last = order.last, let value = judge.steps(of: order).values.last else { return }
    let operation = judge.operations[last]
    let letters = missing.map(GivenOrder.letter)
    let rest = letters.count == 1 ? "\(letters[0]) has" : "\(letters.joined(separator: ", ")) have"
    let state = "\(operation.key ?? "") is \(value == .none ? "nothing" : brief(value))"
    play.status = "Step \(order.count) is \(GivenOrder.letter(last)), so \(state). \(rest) no number yet."
  }

  private func say(_ flaw: OrderJudge.Flaw?, _ judge: OrderJudge, in play: inout Play) {
    let letter = GivenOrder.letter
    func told(_ index: Int) -> String {
      let output = judge.operations[index].output ?? .none
      return output == .none ? "nothing" : brief(output)
    }
    play.status =
      switch flaw {
      case nil: ""
      case .unknown: "The operations are labeled a to \(letter(judge.operations.count - 1)) here."
      case .refused(let index): "No: \(letter(index)) was refused, so it never took effect."
      case .missing(let index): "No: \(letter(index)) completed, so it took effect and needs a number."
      case .reversed(let first, let second):
        "No: \(letter(first)) finished before \(letter(second)) started, so \(letter(first)) took "
          + "effect first."
      case .unread(let index, let value):
        "No: \(letter(index)) would read \(value == .none ? "nothing" : brief(value)) there, but it got "
          + "\(told(index))."
      case .possible: "No: there is a valid order for all the operations. Which one could go first?"
      case .stillImpossible(let index):
        "No: there's no valid order either way, with or without \(letter(index))."
      case .undecided: "There are too many operations to check."
      }
  }
}

extension OrderJudge.Flaw {
  /// The operation at which an order is wrong.
  fileprivate var operation: Int? {
    switch self {
    case .refused(let index), .missing(let index), .unread(let index, _): index
    case .reversed(_, let second): second
    case .unknown, .possible, .stillImpossible, .undecided: nil
    }
  }
}
