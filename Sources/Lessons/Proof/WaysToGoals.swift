import Engine
import Sessions

/// Looks for ways to a goal that its author did not think of.
extension ProofWalk {
  /// Plays random commands that the step allows, and reports the shortest list of them that reaches the goal.
  ///
  /// A way that has nothing to do with what the lesson is about shows that the goal asks for too little. That
  /// is for the author to judge, so a way is no failure.
  mutating func findWays(to goal: Goal, _ line: Int, _ subject: String, _ allowed: Allowed?) {
    // Random commands do not make the runs that a goal may ask for. To compare all events after each event
    // would take minutes.
    let isOpenToChance = goal.parts.allSatisfy { !$0.condition.asksRuns && !$0.condition.comparesEvents }
    guard isOpenToChance else { return }
    let verbs = allowed.map(\.commands).flatMap { $0.isEmpty ? nil : $0 }
    var search = GoalSearch(
      goal, allowed: verbs, in: lesson, mostEvents: seeds.count * Self.eventsForEachSeed)
    // The search often uses up its events, so the shortening has as many of its own.
    var shortening = search
    let ways = seeds.compactMap { seed in search.way(seed).map { (seed: seed, commands: $0.commands) } }
    // To leave out what a way does not need takes many runs, so only the shortest one is made shorter.
    guard var shortest = ways.min(by: { $0.commands.count < $1.commands.count }) else { return }
    shortening.shorten(&shortest.commands)
    let text = CommandText(roster: lesson.scenario.roster)
    let count = shortest.commands.count == 1 ? "1 command" : "\(shortest.commands.count) commands"
    let found = "\(ways.count) of \(search.played) random runs reach it"
    find(
      line, subject, nil, true, "\(found), the shortest with \(count)",
      counterexample: Counterexample(
        seed: shortest.seed, lines: ScriptText.print(Script(commands: shortest.commands), text: text)))
  }
  /// Conditions are evaluated after every event, so this decides how long a proof takes.
  private static let eventsForEachSeed = 500
}
