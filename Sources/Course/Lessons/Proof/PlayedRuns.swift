import Conditions
import Engine
import Sessions

/// The runs that have been played while checking a lesson, oldest first, each with its final state. It also
/// enforces a budget on the total number of events.
final class PlayedRuns {
  private struct CacheKey: Hashable {
    let index: Int
    let condition: CheckedCondition
  }

  private(set) var runs: [(run: Run, world: any World)] = []
  private(set) var eventsLeft: Int
  private var cache: [CacheKey: Value] = [:]

  init(eventLimit: Int) { eventsLeft = eventLimit }

  var isExhausted: Bool { eventsLeft <= 0 }

  /// Plays a run from start to end. Returns nil if the event budget runs out.
  func play(_ run: Run, _ observer: (any Observer)?) -> WorldDriver? {
    guard !isExhausted else { return nil }
    var driver = WorldDriver(run.scenario, observer: observer)
    return advance(&driver, run.commands, to: run.end) ? driver : nil
  }

  /// Continues a playback up to a position. Returns false if the event budget runs out.
  func advance(_ driver: inout WorldDriver, _ commands: [Timed<Command>] = [], to end: Position) -> Bool {
    let startCount = driver.world.eventCount
    let didFinish = driver.run(commands, to: end, maxEvents: startCount + eventsLeft)
    eventsLeft -= driver.world.eventCount - startCount
    if !didFinish { eventsLeft = 0 }
    return didFinish
  }

  func add(_ run: Run, _ world: any World) { runs.append((run, world)) }

  /// Returns a condition's value at the end of `runs[index]`. The result is cached unless it depends on other
  /// runs.
  ///
  /// - Parameter visibleRuns: The other runs that the condition may query.
  func value(of condition: CheckedCondition, inRunAt index: Int, otherRuns visibleRuns: RunsSoFar) -> Value {
    if let cached = cache[CacheKey(index: index, condition: condition)] { return cached }
    var world = runs[index].world
    var evaluator = Evaluator(condition)
    if condition.needsTrace {
      guard let driver = play(runs[index].run, ConditionObserver(condition)),
        let observer = driver.observer as? ConditionObserver
      else { return .none }
      world = driver.world
      evaluator = observer.evaluator
    }
    let value = evaluator.value(in: world, runs: visibleRuns)
    if !condition.readsOtherRuns { cache[CacheKey(index: index, condition: condition)] = value }
    return value
  }
}

/// The runs that exist at some point in a lesson, namely the first `count` runs played while checking it.
struct RunsSoFar: RunProvider {
  let playedRuns: PlayedRuns
  let count: Int

  var names: [String] {
    var names: [String] = []
    for entry in playedRuns.runs.prefix(count) where !names.contains(entry.run.name) {
      names.append(entry.run.name)
    }
    return names
  }

  func run(named name: String) -> Run? { playedRuns.runs.prefix(count).last { $0.run.name == name }?.run }

  func finalValue(of condition: CheckedCondition, inRunNamed name: String) -> Value? {
    guard let index = playedRuns.runs.prefix(count).lastIndex(where: { $0.run.name == name }) else {
      return nil
    }
    return playedRuns.value(of: condition, inRunAt: index, otherRuns: self)
  }
}
