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
  mutating func forgetOrder() { (given, flawed, isSettled, isJudged) = (nil, nil, false, false) }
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
    let judge = OrderJudge(play.world), count = judge.operations.count
    guard play.fog == nil else { return play.say("In fog nobody can judge: V lifts it.") }
    guard count > 0 else { return play.say("No client has read or written anything yet: i asks.") }
    let named = if case .order(let steps) = order { steps } else { [] as [Int] }
    if let unknown = named.first(where: { $0 >= count }) { return say(.unknown(unknown), judge, in: &play) }
    play.isPlaying = false
    (flawed, isSettled) = (nil, false)
    if play.layout[Self.id] == nil { play.focus = Self.id }
    if case .order(let steps) = order {
      given = steps
      if steps.isEmpty {
        return play.say("Which operation took effect first? Arrows choose it, Enter gives it the number 1.")
      }
      let missing = judge.missing(in: steps)
      if !missing.isEmpty { return tellStep(steps, missing, judge, in: &play) }
    } else if given == nil {
      given = []
    }
    let flaw = judge.flaw(of: order)
    if case .unknown? = flaw { return say(flaw, judge, in: &play) }
    (isJudged, isSettled) = (true, flaw == nil)
    play.note(.order(order))
    flawed = flaw?.operation
    if let flaw { return say(flaw, judge, in: &play) }
    guard case .impossible(let index) = order else {
      return play.say("Right: in this order, one single copy would have given all these answers.")
    }
    let letter = GivenOrder.letter(index)
    play.status = "Right: without \(letter) the others have an order, and with it there is none."
  }

  /// What has a number by now, and what has none.
  private func tellStep(_ order: [Int], _ missing: [Int], _ judge: OrderJudge, in play: inout Play) {
    guard let last = order.last, let value = judge.steps(of: order).values.last else { return }
    let operation = judge.operations[last], letters = missing.map(GivenOrder.letter)
    let rest = letters.count == 1 ? "\(letters[0]) has" : "\(letters.joined(separator: ", ")) have"
    let state = "\(operation.key ?? "") is \(value == .none ? "nothing" : brief(value))"
    play.status = "\(order.count). is \(GivenOrder.letter(last)): \(state) then. \(rest) no number yet."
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
      case .unknown: "The operations are called a to \(letter(judge.operations.count - 1)) here."
      case .refused(let index): "No: \(letter(index)) was refused, so it never took effect."
      case .missing(let index): "No: \(letter(index)) was answered, so it took effect and needs a number."
      case .reversed(let first, let second):
        "No: \(letter(first)) had ended before \(letter(second)) was asked for. So \(letter(first)) took "
          + "effect first."
      case .unread(let index, let value):
        "No: there, \(letter(index)) would read \(value == .none ? "nothing" : brief(value)). It was told "
          + "\(told(index))."
      case .possible: "No: there is an order of all operations. Which one can be the first?"
      case .stillImpossible(let index):
        "No: the others have no order either, with or without \(letter(index))."
      case .undecided: "These are too many operations to look at."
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
