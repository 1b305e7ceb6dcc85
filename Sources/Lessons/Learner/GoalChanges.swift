import Conditions
import Engine
import Sessions

/// An event that changed whether a part of a goal holds.
package struct PartChange: Equatable, Sendable {
  package let instant: Instant
  /// The index of the event's record in the trace; nil if the event left no record.
  package let record: Int?
  /// Whether the part holds after the event.
  package let holds: Bool
}

/// The changes of one part of a goal in the run up to now.
package struct PartChanges: Equatable, Sendable {
  package let label: String
  package let holds: Bool
  /// The first and the last event that changed the part; nil if none did.
  package let first: PartChange?
  package let last: PartChange?
  /// The other runs that the part reads, if any. No event of this run changes such a part.
  package let asked: AskedRuns?

  package enum AskedRuns: Equatable, Sendable {
    case run(String), bookmarks
  }
}

/// Checks the parts of a goal after every event and command, and notes their changes.
struct GoalChangeFinder: Observer {
  private var parts: [Evaluator]
  private var evidence: LearnerState
  /// The commands that the learner gave in this run. Each counts as evidence only from its time on.
  private let verbs: [String]
  private var passing: Int
  private var traceCount = 0
  private(set) var holds: [Bool] = []
  private(set) var first: [PartChange?]
  private(set) var last: [PartChange?]

  /// - Parameter passing: The number of commands at the scenario's start, which are not the learner's.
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
    let now = parts.map { $0.holds(in: world, evidence: evidence) }
    defer { holds = now }
    guard holds.count == now.count else { return }
    for index in now.indices where now[index] != holds[index] {
      let change = PartChange(instant: world.now, record: world.cause(in: records), holds: now[index])
      if first[index] == nil { first[index] = change }
      last[index] = change
    }
  }

  /// Adds the learner's commands among the new trace records to the evidence.
  private mutating func note(_ world: any World, _ records: Range<Int>) {
    for index in records where world.traceKind(index) == .command {
      if passing > 0 {
        passing -= 1
        continue
      }
      guard let verb = world.traceLine(index).command?.name else { continue }
      if verbs.contains(verb), !evidence.verbs.contains(verb) { evidence.verbs.append(verb) }
    }
  }
}

extension LessonRun {
  /// The ids of all goals of the lesson.
  package var goalIDs: [String] {
    lesson.steps.flatMap(\.blocks).compactMap { block in
      switch block.content {
      case .goal(let goal), .stretch(let goal): goal.id
      default: nil
      }
    }
  }

  /// Returns the changes of each part of a goal in the run up to now; nil if there is no such goal. It
  /// replays a copy of the session from the start.
  ///
  /// - Complexity: O(*n*) for a run of *n* events.
  package func changes(ofGoal id: String, in session: Session) -> [PartChanges]? {
    guard let goal = lesson.goal(id) else { return nil }
    let verbs = session.branches.commands.map(\.content.name)
    let passing = session.scenario.script.count { $0.position == .start }
    var copy = session
    copy.observe(
      with: GoalChangeFinder(goal, evidence: evidence, verbs: verbs, passing: passing))
    guard let finder = copy.observer as? GoalChangeFinder else { return nil }
    let runs = BookmarkedRuns(runs: session.bookmarks)
    return goal.parts.indices.map { index in
      let part = goal.parts[index]
      guard part.condition.asksRuns else {
        return PartChanges(
          label: part.label, holds: finder.holds[index], first: finder.first[index],
          last: finder.last[index], asked: nil)
      }
      let holds = Evaluator(part.condition).holds(in: session.world, evidence: evidence, runs: runs)
      let asked = part.condition.runs.first.map(PartChanges.AskedRuns.run) ?? .bookmarks
      return PartChanges(label: part.label, holds: holds, first: nil, last: nil, asked: asked)
    }
  }
}
