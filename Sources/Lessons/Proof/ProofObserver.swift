import Conditions
import Engine
import Sessions

/// Wraps a `LessonObserver` to also track the measurements that explain why a goal does or doesn't hold.
struct ProofObserver: Observer {
  private(set) var page: LessonObserver
  private let measures: [[Measure]]
  private var followed: [[Evaluator]]
  private(set) var evidence: LearnerState
  private var claims = Claims()
  /// The world and the subexpression evaluators as they were when the goal was reached.
  private var reached: (world: any World, evaluators: [[Evaluator]])?
  /// The time at which each watch fired, or nil if it hasn't.
  private(set) var fired: [Instant?]

  init(
    _ goal: Goal? = nil, watches: [Watch] = [], evidence: LearnerState = LearnerState(), scope: ConditionScope
  ) {
    page = LessonObserver(goal: goal, watches: watches, evidence: evidence)
    measures = goal?.parts.map { Measure.all(of: $0.condition, in: scope) } ?? []
    followed = measures.map { $0.map { Evaluator($0.condition) } }
    self.evidence = evidence
    fired = watches.map { _ in nil }
  }

  mutating func observe(_ world: any World) {
    page.observe(world)
    for part in followed.indices {
      followed[part].observe(world, evidence: evidence)
    }
    for index in fired.indices where fired[index] == nil && page.watchers[index].hasFired {
      fired[index] = world.now
    }
    noteReached(world)
  }

  mutating func note(_ claim: JudgedClaim) {
    claims.note(claim)
    evidence.claims = claims.all
  }

  /// Reevaluates the parts that query other runs, after recording the learner's command if there is one.
  mutating func refresh(_ world: any World, _ runs: RunsSoFar, verb: String? = nil) {
    if let name = verb, !evidence.verbs.contains(name) { evidence.verbs.append(name) }
    page.evidence = evidence
    for index in page.parts.indices where page.answers[index] != nil {
      page.answers[index] = page.parts[index].holds(in: world, evidence: evidence, runs: runs)
    }
    page.check(world)
    noteReached(world)
  }

  private mutating func noteReached(_ world: any World) {
    if reached == nil, page.isReached { reached = (world, followed) }
  }

  /// The time at which the goal was reached, or nil if it hasn't been.
  var reachedAt: Instant? { reached?.world.now }

  /// Describes a part's measurements as of when the goal was reached, or as of now if it hasn't been.
  func measured(part: Int, _ world: any World, _ runs: RunsSoFar) -> String {
    let (world, evaluators) = reached ?? (world, followed)
    return zip(measures[part], evaluators[part]).map { subexpression, evaluator in
      subexpression.described(evaluator.value(in: world, evidence: evidence, runs: runs))
    }.joined(separator: ", ")
  }
}
