import Engine
import Sessions

extension Lesson {
  /// Returns the scenario for the learner's own run.
  package func scenario(for page: Page) -> Scenario {
    let activity = page.activity
    var result = scenarios[page.part]
    result.seed = activity?.seed ?? result.seed
    result.script = sortedByPosition(result.script + (activity?.workload ?? []))
    return (activity?.settings ?? []).reduce(result) { $0.starting(with: $1) }
  }

  /// Returns the scenario in which the learner attempts a goal.
  func scenario(of goal: Goal) -> Scenario {
    page(of: goal).map(scenario(for:)) ?? scenario
  }

  /// Returns the scenario that a run had before the learner changed its number of nodes, or nil if they
  /// didn't.
  package func scenario(resizedIn run: Run) -> Scenario? {
    guard let size = run.scenario.system.schema.sizeParameter, run.lastChange(to: size.name) != nil else {
      return nil
    }
    let pages = steps.flatMap(Page.pages).filter(\.hasOwnRun)
    // Two pages may differ only in their size, so the one that names the run goes first.
    return (pages.filter { $0.runName == run.name } + pages).lazy.map(scenario(for:)).first { original in
      var resized = original.resized(by: run.commands.map(\.content))
      resized.version = run.scenario.version
      return resized == run.scenario && resized.roster != original.roster
    }
  }

  /// Returns the `do` fence on a goal's page.
  func activity(of goal: Goal) -> Activity? { page(of: goal)?.activity }

  private func page(of goal: Goal) -> Page? { steps.lazy.flatMap(Page.pages).first { $0.goal == goal } }

  /// Returns the lesson's scenario with the commands of a scripted run added to its script.
  package func scenario(of run: ScriptedRun) -> Scenario {
    var result = scenarios[run.part]
    result.script = sortedByPosition(result.script + run.script.commands)
    return result
  }

  /// Returns the time at which a scripted run ends. That's its `until` time if it has one, and otherwise 2 s
  /// after its last command. A run with neither ends at 10 s.
  package func end(of run: ScriptedRun) -> Instant {
    if let until = run.script.until { return until.instant }
    guard let lastCommand = run.script.commands.last else { return Instant(microseconds: 10_000_000) }
    return lastCommand.position.instant + .seconds(2)
  }

  /// All predictions and quiz questions, in file order.
  var questions: [Question] { steps.flatMap(\.blocks).compactMap(\.content.question) }
}

extension Scenario {
  /// Returns the scenario that a learner's commands run in, and the commands for it.
  ///
  /// If they change the number of nodes at time zero, the scenario is rebuilt with that many nodes, as it is
  /// for the learner, and the commands are remapped to the new node ids.
  func preparing(for commands: [Timed<Command>]) -> (scenario: Scenario, commands: [Timed<Command>]) {
    var scenario = self
    var result = commands
    for command in commands where command.position.instant == .zero {
      guard system.schema.resized(scenario.roster, by: command.content) != nil else { continue }
      let resizedScenario = scenario.starting(with: command.content)
      result = result.translated(from: scenario.roster, to: resizedScenario.roster)
      scenario = resizedScenario
    }
    return (scenario, result)
  }
}
