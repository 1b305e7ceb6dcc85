import Conditions
import Engine
import Sessions

/// The runs that a proof has played, oldest first, each with its final state. This also enforces the proof's
/// event budget.
final class PlayedRuns {
  private struct Asked: Hashable {
    let index: Int
    let condition: CheckedCondition
  }

  private(set) var runs: [(run: Run, world: any World)] = []
  private(set) var eventsLeft: Int
  private var answers: [Asked: Value] = [:]

  init(eventLimit: Int) { eventsLeft = eventLimit }

  var isSpent: Bool { eventsLeft <= 0 }

  /// Plays a run from start to end. Returns nil if the event budget runs out.
  func play(_ run: Run, _ observer: (any Observer)?) -> Playback? {
    guard !isSpent else { return nil }
    var playback = Playback(run.scenario, observer: observer)
    return playOn(&playback, run.commands, to: run.end) ? playback : nil
  }

  /// Continues a playback up to a position. Returns false if the event budget runs out.
  func playOn(_ playback: inout Playback, _ commands: [Timed<Command>] = [], to end: Position) -> Bool {
    let startCount = playback.world.eventCount
    let didFinish = playback.run(commands, to: end, mostEvents: startCount + eventsLeft)
    eventsLeft -= playback.world.eventCount - startCount
    if !didFinish { eventsLeft = 0 }
    return didFinish
  }

  func add(_ run: Run, _ world: any World) { runs.append((run, world)) }

  /// Returns a condition's value at the end of a run. The result is cached unless it depends on other runs.
  func value(of condition: CheckedCondition, at index: Int, among visibleRuns: RunsSoFar) -> Value {
    if let cached = answers[Asked(index: index, condition: condition)] { return cached }
    var world = runs[index].world
    var evaluator = Evaluator(condition)
    if condition.needsTrace {
      guard let playback = play(runs[index].run, FollowedConditions([condition])),
        let observer = playback.observer as? FollowedConditions
      else { return .none }
      world = playback.world
      evaluator = observer.evaluators[0]
    }
    let value = evaluator.value(in: world, runs: visibleRuns)
    if !condition.asksRuns { answers[Asked(index: index, condition: condition)] = value }
    return value
  }
}

/// The runs that exist at some point in a lesson, namely the first `count` runs that the proof played.
struct RunsSoFar: Runs {
  let played: PlayedRuns
  let count: Int

  var names: [String] {
    var names: [String] = []
    for entry in played.runs.prefix(count) where !names.contains(entry.run.name) {
      names.append(entry.run.name)
    }
    return names
  }

  func run(_ name: String) -> Run? { played.runs.prefix(count).last { $0.run.name == name }?.run }

  func final(of name: String, evaluating condition: CheckedCondition) -> Value? {
    guard let index = played.runs.prefix(count).lastIndex(where: { $0.run.name == name }) else { return nil }
    return played.value(of: condition, at: index, among: self)
  }
}
