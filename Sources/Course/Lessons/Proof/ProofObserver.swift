import Conditions
import Engine
import Sessions

/// Wraps a `LessonObserver` and also tracks measurements, which explain why a goal does or doesn't hold. A
/// measurement is the value of a subexpression, such as `count(ops where acked) is 1`.
struct ProofObserver: Observer {
  private(set) var lessonObserver: LessonObserver
  /// The subexpressions of each part of the goal.
  private let subexpressions: [[Subexpression]]
  private var subexpressionEvaluators: [[Evaluator]]
  private(set) var learnerState: LearnerState
  private var claims = Claims()
  /// The world and the subexpression evaluators as they were when the goal was reached.
  private var stateWhenReached: (world: any World, evaluators: [[Evaluator]])?
  /// The world as it was when each watch fired, or nil if it hasn't.
  private(set) var firings: [(any World)?]

  init(
    _ goal: Goal? = nil, watches: [Watch] = [], learnerState: LearnerState = LearnerState(),
    scope: ConditionScope
  ) {
    lessonObserver = LessonObserver(goal: goal, watches: watches, learnerState: learnerState)
    subexpressions = goal?.parts.map { Subexpression.all(of: $0.condition, in: scope) } ?? []
    subexpressionEvaluators = subexpressions.map { $0.map { Evaluator($0.condition) } }
    self.learnerState = learnerState
    firings = watches.map { _ in nil }
  }

  mutating func observe(_ world: any World) {
    lessonObserver.observe(world)
    for part in subexpressionEvaluators.indices {
      subexpressionEvaluators[part].observe(world, learnerState: learnerState)
    }
    for index in firings.indices where firings[index] == nil && lessonObserver.watchers[index].hasFired {
      firings[index] = world
    }
    captureStateIfReached(world)
  }

  mutating func record(_ claim: CheckedClaim) {
    claims.record(claim)
    learnerState.claims = claims.all
  }

  /// Reevaluates the parts that query other runs, after recording the learner's command if there is one.
  mutating func refresh(_ world: any World, _ runs: RunsSoFar, commandName: String? = nil) {
    if let name = commandName, !learnerState.commandNames.contains(name) {
      learnerState.commandNames.append(name)
    }
    lessonObserver.learnerState = learnerState
    for index in lessonObserver.parts.indices where lessonObserver.crossRunResults[index] != nil {
      lessonObserver.crossRunResults[index] = lessonObserver.parts[index].holds(
        in: world, learnerState: learnerState, runs: runs)
    }
    lessonObserver.checkGoal(in: world)
    captureStateIfReached(world)
  }

  private mutating func captureStateIfReached(_ world: any World) {
    if stateWhenReached == nil, lessonObserver.isGoalReached {
      stateWhenReached = (world, subexpressionEvaluators)
    }
  }

  /// The time at which the goal was reached, or nil if it hasn't been.
  var reachedAt: Instant? { stateWhenReached?.world.now }

  /// Describes a part's measurements as of when the goal was reached, or as of now if it hasn't been.
  func measurements(ofPart part: Int, in world: any World, runs: RunsSoFar) -> String {
    let (world, evaluators) = stateWhenReached ?? (world, subexpressionEvaluators)
    return zip(subexpressions[part], evaluators[part]).map { subexpression, evaluator in
      subexpression.describe(evaluator.value(in: world, learnerState: learnerState, runs: runs))
    }.joined(separator: ", ")
  }
}
