import Documents
import Engine
import Sessions

extension Prover {
  /// Looks for solutions that the author didn't intend, by playing random commands that the step allows, and
  /// reports the shortest one.
  ///
  /// A solution that has nothing to do with the lesson's topic suggests that the goal is too easy. That's the
  /// author's call, so it doesn't count as a failure.
  mutating func findRandomSolutions(to goal: Goal, line: Int, subject: String, activity: Activity?) {
    // Random commands can't create the other runs that a goal may query, and comparing all pairs of events
    // after every event would take minutes.
    let isSearchable = goal.parts.allSatisfy { !$0.condition.readsOtherRuns && !$0.condition.comparesEvents }
    guard isSearchable else { return }
    let commandNames = activity.map(\.allowedCommands).flatMap { $0.isEmpty ? nil : $0 }
    var search = GoalSearch(
      goal, allowedCommands: commandNames, in: lesson, maxEvents: seeds.count * Self.eventBudgetPerSeed)
    // Searching often uses up the event budget, so make a copy with a full budget for shrinking (removing
    // unneeded commands).
    var shrinker = search
    let solutions = seeds.compactMap { seed in
      search.solution(seed: seed).map { (seed: seed, commands: $0.commands) }
    }
    // Shrinking takes many runs, so only the shortest solution gets shrunk.
    guard var shortest = solutions.min(by: { $0.commands.count < $1.commands.count }) else { return }
    shrinker.shrink(&shortest.commands)
    let printer = CommandText(roster: lesson.scenario.roster)
    let length = counted(shortest.commands.count, "command")
    let summary = "\(solutions.count) of \(search.playedCount) random runs reach it"
    addFinding(
      line: line, subject: subject, label: nil, holds: true, "\(summary), the shortest with \(length)",
      counterexample: UnexpectedWin(
        seed: shortest.seed,
        lines: ScriptText.print(Script(commands: shortest.commands), commandText: printer)))
  }

  /// The average number of events that the search may play per seed. Conditions are evaluated after every
  /// event, so this largely determines how long `netsplit prove` takes.
  private static let eventBudgetPerSeed = 500
}
