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
    if let index = evaluators.position(where: { $0.holds(in: world, learnerState: learnerState) }) {
      setback = Setback(pause: goal.failures[index].pause, time: world.now)
    } else if let index = parts.position(where: { $0.isRefuted(at: world.now) }),
      let part = goal.parts.first(where: { $0.condition == parts[index].condition })
    {
      let message = "This run can no longer meet \"\(part.label)\"."
      setback = Setback(pause: Pause(message: message), time: world.now)
    }
  }
}

extension Goal {
  /// Returns whether a setback comes from one of the author's `lost:` lines.
  func explains(_ setback: Setback) -> Bool { failures.contains { $0.pause == setback.pause } }
}

extension Goal.Part {
  /// Returns the metrics that the part reads and that have a value, with their labels as names.
  func metrics(in world: any World) -> [Field] {
    world.schema.metrics.map(\.name).filter { condition.metrics.contains($0) }.compactMap { name in
      guard let value = world.global(name), value != .none else { return nil }
      return world.schema.labeled(Field(name: name, value: value))
    }
  }

  /// Returns the label in quotes, followed by the part's figures if there's a world to read them from.
  func quoted(in world: (any World)?) -> String {
    let figures = (world.map(metrics) ?? []).map { "\($0.name): \(abbreviated($0.value))" }
    return "\"\(label)\"" + (figures.isEmpty ? "" : " (\(figures.joined(separator: ", ")))")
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
