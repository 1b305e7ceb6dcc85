import Conditions
import Engine
import Sessions

/// An event that changed whether a part of a goal holds.
package struct PartChange: Equatable, Sendable {
  package let instant: Instant
  /// The index of the event's trace record, or nil if it didn't produce one.
  package let record: Int?
  /// Whether the part holds after the event.
  package let holds: Bool
}

/// How one part of a goal has changed over the run so far.
package struct PartChanges: Equatable, Sendable {
  package let label: String
  package let holds: Bool
  /// The first event that changed the part, or nil if none did.
  package let first: PartChange?
  /// The most recent event that changed the part, or nil if none did.
  package let last: PartChange?
  /// The other runs that the part queries, if any. Events in this run can't change such a part.
  package let asked: AskedRuns?

  /// Either one named run or all of the bookmarked runs.
  package enum AskedRuns: Equatable, Sendable {
    case run(String), bookmarks
  }
}

/// Evaluates the parts of a goal after every event and command, and records when each one changes.
struct GoalChangeFinder: Observer {
  private var parts: [Evaluator]
  private var evidence: LearnerState
  /// The names of the learner's commands in this run. Conditions see each one only once it has been executed.
  private let verbs: [String]
  /// The number of the scenario's setup commands that have yet to appear in the trace.
  private var passing: Int
  private var traceCount = 0
  private(set) var holds: [Bool] = []
  private(set) var first: [PartChange?]
  private(set) var last: [PartChange?]

  /// - Parameter setupCommandCount: The number of commands that the scenario runs at startup, which don't
  ///   count as the learner's.
  init(_ goal: Goal, evidence: LearnerState, verbs: [String], passing: Int) {
    parts = goal.parts.map { Evaluator($0.condition) }
    self.evidence = evidence
    self.verbs = verbs
    self.passing = passing
    self.evidence.verbs.removeAll { verbs.contains($0) }
    first = goal.parts.map { _ in nil }
    last = first
  }

  mutating func observe(_ world: any World) {
    let records = min(traceCount, world.traceCount)..<world.traceCount
    note(world, records)
    traceCount = world.traceCount
    for index in parts.indices { parts[index].observe(world, evidence: evidence) }
    let results = parts.map { $0.holds(in: world, evidence: evidence) }
    defer { holds = results }
    guard holds.count == results.count else { return }
    for index in results.indices where results[index] != holds[index] {
      let change = PartChange(instant: world.now, record: world.cause(in: records), holds: results[index])
      if first[index] == nil { first[index] = change }
      last[index] = change
    }
  }

  /// Adds any of the learner's commands in the given trace records to `learnerState`.
  private mutating func note(_ world: any World, _ records: Range<Int>) {
    for index in records where world.traceKind(index) == .command {
      if passing > 0 {
        passing -= 1
        continue
      }
      guard let name = world.traceLine(index).command?.name else { continue }
      if verbs.contains(name), !evidence.verbs.contains(name) { evidence.verbs.append(name) }
    }
  }
}

extension LessonRun {
  /// The ids of all the lesson's goals.
  package var goalIDs: [String] {
    lesson.steps.flatMap(\.blocks).compactMap { block in
      switch block.content {
      case .goal(let goal), .stretch(let goal): goal.id
      default: nil
      }
    }
  }

  /// Returns how each part of a goal has changed over the run so far, or nil if there's no such goal.
  ///
  /// - Complexity: O(*n*) for a run of *n* events, because it replays a copy of the session from the start.
  package func changes(ofGoal id: String, in session: Session) -> [PartChanges]? {
    guard let goal = lesson.goal(id) else { return nil }
    let commandNames = session.branches.commands.map(\.content.name)
    let setupCommandCount = session.scenario.script.count { $0.position == .start }
    var replay = session
    replay.observe(
      with: GoalChangeFinder(goal, evidence: evidence, verbs: commandNames, passing: setupCommandCount))
    guard let finder = replay.observer as? GoalChangeFinder else { return nil }
    let runs = BookmarkedRuns(runs: session.bookmarks)
    return goal.parts.indices.map { index in
      let part = goal.parts[index]
      guard part.condition.asksRuns else {
        return PartChanges(
          label: part.label, holds: finder.holds[index], first: finder.first[index],
          last: finder.last[index], asked: nil)
      }
      let holds = Evaluator(part.condition).holds(in: session.world, evidence: evidence, runs: runs)
      let queriedRuns = part.condition.runs.first.map(PartChanges.AskedRuns.run) ?? .bookmarks
      return PartChanges(label: part.label, holds: holds, first: nil, last: nil, asked: queriedRuns)
    }
  }
}
