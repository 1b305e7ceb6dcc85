import Engine
import Figures

extension ServiceRegistry: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [.timer("visit")],
    featuredMoves: [.crash, .set, .partition],
    experiments: [
      Experiment(
        "Crash an instance, with no retries",
        watch: "The gateway keeps calling recs2 until the registry evicts it.",
        steps: ["set retries 0", "crash recs2"]),
      Experiment(
        "Crash the registry",
        watch: "The gateway carries on with its cached list.",
        steps: ["crash registry"]),
      Experiment(
        "Deploy a new version",
        watch: "Each instance deregisters, drains and restarts in turn.",
        steps: ["set version 2"]),
    ])
}
