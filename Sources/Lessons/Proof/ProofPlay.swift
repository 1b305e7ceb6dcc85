import Conditions
import Engine
import Sessions

/// The runs that a proof has played, oldest first, each with the world at its end. It also limits the number
/// of events that the proof may execute.
final class PlayedRuns {
  private struct Asked: Hashable {
    let index: Int
    let condition: CheckedCondition
  }
  private(set) var runs: [(run: Run, world: any World)] = []
  /// The number of events that may still be executed.
  private(set) var eventsLeft: Int
  private var answers: [Asked: Value] = [:]

  init(eventLimit: Int) { eventsLeft = eventLimit }

  var isSpent: Bool { eventsLeft <= 0 }

  /// Plays a run from its start to its end. Returns nil if there are too many events.
  func play(_ run: Run, _ observer: (any Observer)?) -> Playback? {
    guard !isSpent else { return nil }
    var playback = Playback(run.scenario, observer: observer)
    return playOn(&playback, run.commands, to: run.end) ? playback : nil
  }

  /// Continues a playback. Returns false if there are too many events.
  func playOn(_ playback: inout Playback, _ commands: [Timed<Command>] = [], to end: Position) -> Bool {
    let before = playback.world.eventCount
    let isWhole = playback.run(commands, to: end, mostEvents: before + eventsLeft)
    eventsLeft -= playback.world.eventCount - before
    if !isWhole { eventsLeft = 0 }
    return isWhole
  }

  func add(_ run: Run, _ world: any World) { runs.append((run, world)) }

  /// Returns the value of a condition at the end of a run.
  func value(of condition: CheckedCondition, at index: Int, among known: RunsSoFar) -> Value {
    if let answer = answers[Asked(index: index, condition: condition)] { return answer }
    var world = runs[index].world
    var evaluator = Evaluator(condition)
    if condition.needsTrace {
      guard let playback = play(runs[index].run, FollowedConditions([condition])),
        let followed = playback.observer as? FollowedConditions
      else { return .none }
      world = playback.world
      evaluator = followed.evaluators[0]
    }
    let value = evaluator.value(in: world, runs: known)
    if !condition.asksRuns { answers[Asked(index: index, condition: condition)] = value }
    return value
  }
}

/// The runs that exist at one point of a lesson, which are the first `count` runs of the proof.
struct RunsSoFar: Runs {
  let played: PlayedRuns
  let count: Int

  var names: [String] {
    var out: [String] = []
    for entry in played.runs.prefix(count) where !out.contains(entry.run.name) { out.append(entry.run.name) }
    return out
  }
  func run(_ name: String) -> Run? { played.runs.prefix(count).last { $0.run.name == name }?.run }

  func final(of name: String, evaluating condition: CheckedCondition) -> Value? {
    guard let index = played.runs.prefix(count).lastIndex(where: { $0.run.name == name }) else { return nil }
    return played.value(of: condition, at: index, among: self)
  }
}

/// Evaluates a goal as a learner's page does, together with the measures that explain the result.
struct ProofObserver: Observer {
  private(set) var page: LessonObserver
  private let measures: [[Measure]]
  private var followed: [[Evaluator]]
  private(set) var evidence: LearnerState
  private var claims = Claims()
  /// The world in which the goal was reached, and the state of the measures at that time.
  private var reached: (world: any World, followed: [[Evaluator]])?
  /// The time at which each watch fired; nil if it has not.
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

  /// Records what the learner says of the run.
  mutating func note(_ claim: JudgedClaim) {
    claims.note(claim)
    evidence.claims = claims.all
  }

  /// Updates the parts that read other runs, and adds a command of the learner to the evidence.
  mutating func refresh(_ world: any World, _ runs: RunsSoFar, verb: String? = nil) {
    if let verb, !evidence.verbs.contains(verb) { evidence.verbs.append(verb) }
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

  /// The time at which the goal was reached; nil if it was not.
  var reachedAt: Instant? { reached?.world.now }

  /// Returns the measured values of a part, at the time when the goal was reached or else now.
  func measured(part: Int, _ world: any World, _ runs: RunsSoFar) -> String {
    let (world, followed) = reached ?? (world, followed)
    return zip(measures[part], followed[part]).map { measure, evaluator in
      measure.described(evaluator.value(in: world, evidence: evidence, runs: runs))
    }.joined(separator: ", ")
  }
}
