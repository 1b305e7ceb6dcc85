import Checkers
import Engine
import Lessons

/// The learner's attempt to say in which order the client operations took effect.
///
/// Operations are identified by their indices in `OrderChecker.operations`.
struct OrderingExercise: Sendable {
  /// The order so far, or nil if the learner hasn't started.
  private(set) var order: [Int]?
  /// The operation at which the learner's last answer was wrong.
  private var mistake: Int?
  private var isSolved = false

  private func isRequested(in context: ViewContext) -> Bool {
    order != nil || context.lesson?.layout.judge == .learner
  }

  /// Returns whether the checker's verdict would give away the answer.
  func hidesVerdict(in context: ViewContext) -> Bool { !isSolved && isRequested(in: context) }

  /// Returns whether the learner is ordering the operations, so that Enter assigns the next position.
  func isActive(in context: ViewContext) -> Bool {
    guard context.audience == .everyone, !context.isReplay else { return false }
    guard let lesson = context.lesson, lesson.layout.judge == .learner else { return order != nil }
    return lesson.goal != nil && lesson.taskState == .open
  }

  func annotations(in context: ViewContext) -> OrderAnnotations? {
    guard context.audience == .everyone, isRequested(in: context) else { return nil }
    return OrderAnnotations(order ?? [], by: OrderChecker(context.world), mistake: mistake)
  }

  /// Submits a partial order, a complete order, or the answer that one operation fits no valid order. An
  /// order is checked only once it's complete.
  mutating func submit(_ claim: OrderClaim, in context: ViewContext) -> [Intent] {
    guard context.audience == .everyone else {
      return [.showMessage("One node can't judge this. \(press: .leaveNodeView) to leave its view.")]
    }
    let checker = OrderChecker(context.world)
    let count = checker.operations.count
    if count == 0, context.world.schema.isExternal, context.world.operationCount > 0 {
      return [.showMessage("Only a lin-kv history without retries can be put in order.")]
    }
    guard count > 0 else { return [.showMessage("No reads or writes yet. Send a request first.")] }
    if case .order(let steps) = claim, let unknown = steps.first(where: { $0 >= count }) {
      return [.showMessage(StatusText(Self.message(for: .noSuchOperation(unknown), checker)))]
    }
    mistake = nil
    isSolved = false
    let showHistory: [Intent] = context.rect == nil ? [.pause, .focus(.history)] : [.pause]
    return showHistory + evaluate(claim, checker)
  }

  private mutating func evaluate(_ claim: OrderClaim, _ checker: OrderChecker) -> [Intent] {
    if case .order(let steps) = claim {
      order = steps
      if steps.isEmpty {
        return [.showMessage("Which operation took effect first? Select it, and \(press: .enter).")]
      }
      let missing = checker.missingOperations(in: steps)
      if !missing.isEmpty {
        guard let message = Self.progressMessage(steps, missing: missing, checker) else { return [] }
        return [.showMessage(StatusText(message))]
      }
    } else if order == nil {
      order = []
    }
    if let flaw = checker.flaw(of: claim) {
      let feedback = Intent.showMessage(StatusText(Self.message(for: flaw, checker)))
      if case .noSuchOperation = flaw { return [feedback] }
      mistake = flaw.operation
      return [.record(.order(claim)), feedback]
    }
    isSolved = true
    var feedback = "Right: in this order, a single copy would have returned the same results."
    if case .impossible(let index) = claim {
      feedback = "Right: there's a valid order without \(OrderClaim.letter(index)), but none with it."
    }
    return [.record(.order(claim)), .showMessage(StatusText(feedback))]
  }

  /// Describes the last step of a partial order, and lists the operations that remain.
  private static func progressMessage(_ order: [Int], missing: [Int], _ checker: OrderChecker) -> String? {
    guard let last = order.last, let value = checker.replay(order).values.last else { return nil }
    let letters = missing.map(OrderClaim.letter)
    let remaining =
      letters.joined(separator: ", ") + " " + inflected("has", plural: "have", for: letters.count)
    let state = "\(checker.operations[last].key ?? "") is \(text(value))"
    return "Step \(order.count) is \(OrderClaim.letter(last)), so \(state). \(remaining) no number yet."
  }

  private static func message(for flaw: OrderChecker.Flaw, _ checker: OrderChecker) -> String {
    let letter = OrderClaim.letter
    return switch flaw {
    case .noSuchOperation: "The operations are labeled a to \(letter(checker.operations.count - 1)) here."
    case .refused(let index): "No: \(letter(index)) was refused, so it never took effect."
    case .missing(let index): "No: \(letter(index)) completed, so it took effect and needs a number."
    case .reversed(let first, let second):
      "No: \(letter(first)) finished before \(letter(second)) started, so \(letter(first)) took effect first."
    case .mismatchedRead(let index, let value) where checker.operations[index].isSwap:
      "No: \(letter(index)) would find \(text(value)) there, but it "
        + (checker.operations[index].effect == .write ? "succeeded." : "failed.")
    case .mismatchedRead(let index, let value):
      "No: \(letter(index)) would read \(text(value)) there, but it got "
        + "\(text(checker.operations[index].output ?? .none))."
    case .orderExists: "No: there is a valid order for all the operations. Which one could go first?"
    case .stillImpossible(let index):
      "No: there's no valid order either way, with or without \(letter(index))."
    case .undecided: "There are too many operations to check."
    }
  }

  private static func text(_ value: Value) -> String { value == .none ? "nothing" : abbreviated(value) }
}

extension OrderChecker.Flaw {
  /// The operation at which an order is wrong.
  fileprivate var operation: Int? {
    switch self {
    case .refused(let index), .missing(let index), .mismatchedRead(let index, _): index
    case .reversed(_, let second): second
    case .noSuchOperation, .orderExists, .stillImpossible, .undecided: nil
    }
  }
}
