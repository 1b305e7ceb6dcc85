import Conditions
import Engine
import Sessions

/// Evaluates a page's conditions after every event, since a condition can hold too briefly for any frame to
/// catch it.
struct LessonObserver: Observer {
  /// A watch (a condition that pauses the run) and its evaluation state. A watch fires at most once per run.
  struct Watcher: Sendable {
    let watch: Watch
    var evaluator: Evaluator
    var hasFired = false

    init(_ watch: Watch) {
      self.watch = watch
      evaluator = Evaluator(watch.condition)
    }
  }

  /// One evaluator for each part of the goal.
  var parts: [Evaluator]
  private let checkingOrder: [Int]
  /// The cached result of each goal part that queries other runs, and nil for the other parts. Such queries
  /// replay those runs, so they're evaluated in `update` rather than after every event.
  var crossRunResults: [Bool?]
  var watchers: [Watcher]
  var learnerState: LearnerState
  /// The first moment in this run at which all parts of the goal held simultaneously.
  private(set) var goalPosition: Position?
  /// The pause of the watch that has just fired. `LessonRun.takeAlert` clears it.
  var alert: Pause?
  private var setbacks: SetbackDetector
  /// Whether each part of the goal held when the goal was lost.
  private var resultsAtSetback: [Bool]?

  init(goal: Goal?, watches: [Watch], learnerState: LearnerState) {
    parts = goal?.parts.map { Evaluator($0.condition) } ?? []
    checkingOrder = goal?.checkingOrder ?? []
    crossRunResults = parts.map { $0.condition.readsOtherRuns ? false : nil }
    watchers = watches.map(Watcher.init)
    setbacks = SetbackDetector(goal)
    self.learnerState = learnerState
  }

  var isGoalReached: Bool { goalPosition != nil }
  var wantsPause: Bool { alert != nil }
  /// Why the goal can't be reached anymore, or nil if it can be or has been.
  var setback: Setback? { setbacks.setback }

  mutating func observe(_ world: any World) {
    parts.observe(world, learnerState: learnerState)
    setbacks.observe(world, learnerState: learnerState)
    if !watchers.isEmpty { checkWatches(in: world) }
    checkGoal(in: world)
  }

  private mutating func checkWatches(in world: any World) {
    for index in watchers.indices where !watchers[index].hasFired {
      watchers[index].evaluator.observe(world, learnerState: learnerState)
      guard watchers[index].evaluator.holds(in: world, learnerState: learnerState) else { continue }
      watchers[index].hasFired = true
      alert = watchers[index].watch.pause
    }
  }

  /// Rechecks the goal between events, since the learner's actions, other runs or the passage of time can
  /// also satisfy it.
  mutating func update(in world: any World, learnerState: LearnerState, runs: BookmarkedRuns) {
    self.learnerState = learnerState
    for index in parts.indices where crossRunResults[index] == false {
      crossRunResults[index] = parts[index].holds(in: world, learnerState: learnerState, runs: runs)
    }
    checkGoal(in: world)
  }

  /// Returns whether each part of the goal currently holds.
  func partResults(in world: any World) -> [Bool] { parts.indices.map { holds($0, in: world) } }

  /// Returns the parts to show as done. Once the goal is lost, a part that comes true doesn't count.
  func checklist(in world: any World) -> [Bool] {
    parts.indices.map { resultsAtSetback?[$0] != false && holds($0, in: world) }
  }

  private func holds(_ part: Int, in world: any World) -> Bool {
    crossRunResults[part] ?? parts[part].holds(in: world, learnerState: learnerState)
  }

  /// Sets `goalPosition` if all parts of the goal hold now, or pauses the run if they never will.
  mutating func checkGoal(in world: any World) {
    guard !isGoalReached, !parts.isEmpty, setback == nil else { return }
    setbacks.check(parts, in: world, learnerState: learnerState)
    if let setback {
      alert = setback.pause
      resultsAtSetback = partResults(in: world)
      return
    }
    // This runs after every event, and a `for` loop is slow in a debug build.
    var heldCount: Int = 0
    while heldCount < checkingOrder.count, holds(checkingOrder[heldCount], in: world) { heldCount += 1 }
    guard heldCount == checkingOrder.count else { return }
    goalPosition = Position(world.now, eventCount: world.eventsAtNow)
  }
}

extension Goal {
  /// The indices of the parts, starting with those that are quick to check. One that fails settles it.
  var checkingOrder: [Int] {
    let isQuick = parts.map(\.condition.isQuickToCheck)
    return parts.indices.filter { isQuick[$0] } + parts.indices.filter { !isQuick[$0] }
  }
}

/// Exposes a session's bookmarked runs to conditions. Every evaluation replays the run.
struct BookmarkedRuns: RunProvider {
  let runs: [Run]

  func finalValue(of condition: CheckedCondition, inRunNamed name: String) -> Value? {
    guard let run = runs.last(where: { $0.name == name }) else { return nil }
    // Replays are faster without an observer, and only conditions that depend on the run's history need one.
    let observer = condition.needsTrace ? ConditionObserver(condition) : nil
    let driver = WorldDriver(playing: run, observer: observer)
    let evaluator = (driver.observer as? ConditionObserver)?.evaluator ?? Evaluator(condition)
    return evaluator.value(in: driver.world, learnerState: run.learnerState(for: [condition]), runs: self)
  }
}

extension Session {
  /// Plays the part of a run that only sets up the learner's problem.
  mutating func advanceIgnoringWatches(to start: Instant, maxEvents: Int = LessonLimits.maxEvents) {
    while start > .zero, advance(to: start, maxEvents: maxEvents) == .paused {
      discardAlert()
    }
  }

  /// Forgets the last watch that fired. Going back replays the run, which fires its old watches again.
  mutating func discardAlert() {
    updateObserver { (observer: inout LessonObserver, _) in observer.alert = nil }
  }

  /// Executes everything up to the end of an instant, and leaves any alert for the caller to collect.
  mutating func finishInstant(_ instant: Instant) {
    while advance(to: instant, maxEvents: LessonLimits.maxEvents) == .paused,
      world.eventCount < LessonLimits.maxEvents
    {}
  }
}

extension Run {
  /// Returns the learner state implied by the run's commands, or an empty state if no condition reads it.
  func learnerState(for conditions: [CheckedCondition]) -> LearnerState {
    LearnerState(commandNames: conditions.contains(where: \.readsLearnerState) ? commandNames : [])
  }

  /// The names of all commands in this run, in the form that conditions use.
  package var commandNames: [String] { (scenario.script + commands).map(\.content.name) }
}
