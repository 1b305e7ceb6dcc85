import Conditions
import Engine
import Sessions

/// The moment after which a goal can't be reached in the current run, and why.
package struct Setback: Equatable, Sendable {
  package let pause: Pause
  package let time: Instant
  /// False if only the clock has run out, and another move starts it again.
  package var isFinal = true

  package var reason: String { pause.message }

  /// The turn that the learner gets instead of a loss, unless the setback is final.
  package var turn: Turn? {
    isFinal ? nil : Turn(sentence: "\(reason) Make another move, or press z to go back.")
  }
}

/// Notices when a goal can no longer be reached: either one of its `lost:` lines holds, or one of its parts
/// has become false for good.
struct SetbackDetector: Sendable {
  private let goal: Goal?
  private var evaluators: [Evaluator]
  private(set) var setback: Setback?

  init(_ goal: Goal?) {
    self.goal = goal
    evaluators = goal?.failures.map { Evaluator($0.condition) } ?? []
  }

  /// Takes in an event or a command. Call `check` afterward.
  mutating func observe(_ world: any World, learnerState: LearnerState) {
    if setback == nil { evaluators.observe(world, learnerState: learnerState) }
  }

  /// Looks for a setback, unless there has been one already.
  ///
  /// - Parameter parts: The evaluators of the goal's parts, in any order.
  mutating func check(_ parts: [Evaluator], in world: any World, learnerState: LearnerState) {
    guard setback == nil, let goal else { return }
    if let index = evaluators.firstIndex(where: { $0.holds(in: world, learnerState: learnerState) }) {
      setback = Setback(pause: goal.failures[index].pause, time: world.now)
    } else if let refuted = parts.first(where: { $0.isRefuted(at: world.now) }),
      let part = goal.parts.first(where: { $0.condition == refuted.condition })
    {
      let message = "This run can no longer meet \"\(part.label)\"."
      setback = Setback(pause: Pause(message: message), time: world.now)
    }
  }
}

extension LessonRun {
  /// Returns why the page's goal can no longer be reached from the playhead, or nil if it still can.
  package func setback(in session: Session) -> Setback? {
    taskState == .open ? attemptSetback(in: session) : nil
  }

  /// Like `setback(in:)`, but also for another try at a goal that was already reached.
  func attemptSetback(in session: Session) -> Setback? {
    if case .lost(let setback) = puzzle?.verdict(in: session) { return setback.isFinal ? setback : nil }
    return (session.observer as? LessonObserver)?.setback
  }
}
