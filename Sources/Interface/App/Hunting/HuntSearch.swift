import Engine
import Lessons
import ManyRuns
import Sessions

/// A hunt that goes on in the background, and what it has found so far.
struct HuntSearch: Sendable {
  /// What it was asked about, which still has free play's traffic.
  let scenario: Scenario
  private(set) var hunt: Hunt
  private var job: Job<Hunt>?

  init(_ scenario: Scenario) {
    let start = Hunt(scenario)
    self.scenario = scenario
    hunt = start
    job = Job(publishing: { progress, publish in
      var hunt = start
      while !hunt.isFinished, !progress.isCanceled {
        hunt.advance { !progress.isCanceled }
        publish(hunt)
      }
      return hunt
    })
  }

  var isRunning: Bool { job != nil }

  mutating func poll(waiting timeout: Duration) {
    let finished = job?.output(within: timeout)
    hunt = finished ?? job?.partialOutput ?? hunt
    if finished != nil { job = nil }
  }

  mutating func stop() {
    poll(waiting: .zero)
    job.take()?.progress.cancel()
    hunt.stop()
  }
}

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
