import Engine
import Sessions
import Systems
import TestSupport
import Testing

@testable import Lessons
@testable import ModelChecking

/// Returns a system's default problem with some changes, which are `set` and `op` commands.
func problem(
  _ system: String, nodes: Int? = nil, _ commands: [String] = [], steps: Int? = nil, timers: Int? = nil,
  crashes: Int = 0, wipes: Int = 0, duplicates: Int = 0
) throws -> SearchProblem {
  var problem = try #require(SearchProblem(Catalog.netsplit.entry(named: system), nodeCount: nodes))
  let commandText = CommandText(roster: problem.roster, schema: problem.entry.schema)
  let parsed = try commands.map { try commandText.parse($0) }
  let requests = parsed.filter { $0.kind == .request }
  problem.settings = parsed.filter { $0.kind == .set }
  if !requests.isEmpty { problem.requests = requests }
  problem.steps = steps ?? problem.steps
  problem.timers = timers ?? problem.timers
  problem.crashes = crashes
  problem.wipes = wipes
  problem.duplicates = duplicates
  return problem
}

/// Finishes a search, and checks that any counterexample happens in the real simulation.
///
/// Bounds that are too short to mean anything fail the test, unless `mayBeTooShort` is set.
func solve(_ problem: SearchProblem, mayBeTooShort: Bool = false) -> (
  counterexample: ModelChecking.Counterexample?, stateCount: Int
) {
  var search = Search(problem)
  switch search.run() {
  case .holds: break
  case .tooShort(let shortfall): #expect(mayBeTooShort, "\(shortfall)")
  case .violated(let counterexample):
    #expect(counterexample.run != nil, "\(counterexample.steps)")
    return (counterexample, search.stateCount)
  case .outOfMemory, .interrupted: Issue.record("the search didn't finish")
  }
  return (nil, search.stateCount)
}

let root = projectRoot.path

/// Loads one of the course's lessons or challenges.
func lesson(_ id: String) throws -> Lesson {
  let paths = LessonSearchPaths(folder: root + "/lessons", environment: [:], workingFolder: root)
  let panels = ["cluster", "deliveries", "messages", "diagram"]
  return try LessonLibrary(paths, systems: .netsplit, panels: panels).lesson(id)
}

extension World {
  /// Applies commands a microsecond from now, which leaves no time for a timer to fire by itself.
  mutating func take(_ commands: [Command]) throws {
    run(until: now + .microseconds(1))
    for command in commands {
      try apply(command, by: .script)
      run(until: now)
    }
  }
}
