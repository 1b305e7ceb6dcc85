import Engine
import Lessons
import ManyRuns
import Sessions

extension Session {
  /// The scenario in which today's settings hold from the start, whoever changed them.
  var scenarioWithCurrentSettings: Scenario {
    let opening = scenario.initialWorld
    let changed = world.parameters.filter { $0.value != opening.global($0.name) }
    return scenario.startingFreePlay(with: changed.map { .set(parameter: $0.name, to: $0.value) })
  }
}

extension ScenarioFile {
  /// Creates the scenario of a break. It opens just before the first move.
  package init(_ found: Break) {
    let opening = found.steps.first.map { Position(max(.zero, $0.time - .milliseconds(20))) }
    self.init(found.run.scenario, title: found.headline, opening: opening, end: found.run.end)
  }
}
