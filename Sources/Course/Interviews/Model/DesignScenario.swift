import Engine
import Figures
import Sessions

extension Blueprint {
  /// The first moment with a whole second of peak traffic to show.
  package static let peakTime = Deployment.warmUp + .seconds(2)

  /// Returns the design as an ordinary run: either its test, or endless peak traffic with no failures.
  ///
  /// - Parameter guarantees: The requirements that the picture may show. It shows those about data.
  package func scenario(
    seed: UInt64, isTest: Bool, failures: [DesignReport.Finding] = [], guarantees: [Requirement] = []
  ) -> Scenario {
    let deployment = Deployment(self, seed: seed, isEndless: !isTest)
    let designed = DesignedSystem(
      deployment: deployment, failures: failures, guarantees: guarantees.filter(\.isAboutData))
    let system = SystemEntry(schema: .of(DesignedSystem.self)) { Simulation(designed, setup: $0) }
    return Scenario(
      system: system, seed: seed, roster: Roster(nodes: deployment.machines.map(\.name)),
      script: deployment.script.map { Timed($0.time == .zero ? .start : Position($0.time), .fault($0.fault)) }
    )
  }
}

extension DesignedSystem: Playable, Illustrated {
  static let playground = Playground(
    slowdown: 1, workload: [],
    experiments: [
      Experiment(
        "Crash a primary", watch: "{primary} is down. Does a replica take over?", steps: ["crash {primary}"]),
      Experiment(
        "Freeze a primary for 5 s", watch: "{primary} will wake up believing that it's the primary.",
        steps: ["freeze {primary} for 5s"]),
    ])

  static func diagram(of run: Simulation<Self>) -> Diagram {
    run.system.deployment.map { DesignDiagram(run: run, deployment: $0).diagram } ?? Diagram()
  }
}

extension Brief {
  /// The version of the model that designs are tested on.
  package static var modelVersion: Int { DesignedSystem.description.version }
}
