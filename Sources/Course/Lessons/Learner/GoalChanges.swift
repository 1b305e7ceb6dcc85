import Conditions
import Engine
import Sessions

/// An event that made one of a goal's conditions, called parts, true or false.
package struct GoalPartChange: Equatable, Sendable {
  package let instant: Instant
  /// The index of the event's trace record, or nil if it didn't produce one.
  package let traceIndex: Int?
  /// Whether the part holds after the event.
  package let holds: Bool
}

/// How one part of a goal has changed over the run so far.
package struct GoalPartHistory: Equatable, Sendable {
  package let label: String
  package let holds: Bool
  /// The first event that changed the part, or nil if none did.
  package let firstChange: GoalPartChange?
  /// The most recent event that changed the part, or nil if none did.
  package let lastChange: GoalPartChange?
  /// The other run that the part queries, if any. Events in this run can't change such a part.
  package let queriedRun: String?
}

/// Evaluates the parts of a goal after every event and command, and records when each one changes.
struct GoalChangeFinder: Observer {
  private var parts: [Evaluator]
  private var learnerState: LearnerState
  /// The names of the learner's commands in this run. Each name is added to `learnerState` when the replay
  /// reaches that command, so that `did(...)` becomes true at the right time.
  private let commandNames: [String]
  /// The number of the scenario's setup commands that have yet to appear in the trace.
  private var setupCommandsLeft: Int
  /// The number of trace records examined so far.
  private var traceCount = 0
  /// Whether each part held after the latest event. The array is empty before the first one.
  private(set) var partResults: [Bool] = []
  private(set) var firstChanges: [GoalPartChange?]
  private(set) var lastChanges: [GoalPartChange?]

  /// - Parameter setupCommandCount: The number of commands that the scenario runs at startup, which don't
  ///   count as the learner's.
  init(_ goal: Goal, learnerState: LearnerState, commandNames: [String], setupCommandCount: Int) {
    parts = goal.parts.map { Evaluator($0.condition) }
    self.learnerState = learnerState
    self.commandNames = commandNames
    setupCommandsLeft = setupCommandCount
    self.learnerState.commandNames.removeAll { commandNames.contains($0) }
    firstChanges = goal.parts.map { _ in nil }
    lastChanges = firstChanges
  }

  mutating func observe(_ world: any World) {
    let records = min(traceCount, world.traceCount)..<world.traceCount
    recordCommands(from: world, in: records)
    traceCount = world.traceCount
    for index in parts.indices { parts[index].observe(world, learnerState: learnerState) }
    let results = parts.map { $0.holds(in: world, learnerState: learnerState) }
    defer { partResults = results }
    guard partResults.count == results.count else { return }
    for index in results.indices where results[index] != partResults[index] {
      let change = GoalPartChange(
        instant: world.now, traceIndex: world.cause(in: records), holds: results[index])
      if firstChanges[index] == nil { firstChanges[index] = change }
      lastChanges[index] = change
    }
  }

  /// Adds any of the learner's commands in the given trace records to `learnerState`.
  private mutating func recordCommands(from world: any World, in records: Range<Int>) {
    for index in records where world.traceKind(index) == .command {
      if setupCommandsLeft > 0 {
        setupCommandsLeft -= 1
        continue
      }
      guard let name = world.traceView(index).command?.name else { continue }
      if commandNames.contains(name), !learnerState.commandNames.contains(name) {
        learnerState.commandNames.append(name)
      }
    }
  }
}

extension LessonRun {
  /// The ids of all the lesson's goals.
  package var goalIDs: [String] {
    lesson.steps.flatMap(\.blocks).compactMap { block in
      switch block.content {
      case .goal(let goal): goal.id
      default: nil
      }
    }
  }

  /// Returns how each part of a goal has changed over the run so far, or nil if there's no such goal.
  ///
  /// - Complexity: O(*n*) for a run of *n* events, because it replays a copy of the session from the start.
  package func changes(ofGoal id: String, in session: Session) -> [GoalPartHistory]? {
    guard let goal = lesson.goal(id) else { return nil }
    let commandNames = session.branches.commands.map(\.content.name)
    let setupCommandCount = session.scenario.script.count { $0.position == .start }
    var replay = session
    replay.observeFromStart(
      with: GoalChangeFinder(
        goal, learnerState: learnerState, commandNames: commandNames, setupCommandCount: setupCommandCount))
    guard let finder = replay.observer as? GoalChangeFinder else { return nil }
    let runs = BookmarkedRuns(runs: session.bookmarks)
    return goal.parts.indices.map { index in
      let part = goal.parts[index]
      guard let queriedRun = part.condition.runs.first else {
        return GoalPartHistory(
          label: part.label, holds: finder.partResults[index], firstChange: finder.firstChanges[index],
          lastChange: finder.lastChanges[index], queriedRun: nil)
      }
      let holds = Evaluator(part.condition).holds(in: session.world, learnerState: learnerState, runs: runs)
      return GoalPartHistory(
        label: part.label, holds: holds, firstChange: nil, lastChange: nil, queriedRun: queriedRun)
    }
  }
}
