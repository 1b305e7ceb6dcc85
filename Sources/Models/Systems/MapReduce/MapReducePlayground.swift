import Engine
import Figures

extension MapReduce: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.restart(after: .seconds(18))],
    featuredMoves: [.crash, .slow, .set],
    experiments: [
      Experiment(
        "Slow one worker",
        watch: "The whole job waits for the straggler, w3.",
        steps: ["set backup off", "slow w3 10"]),
      Experiment(
        "Slow one worker, with backup tasks",
        watch: "Idle workers rerun w3's task, and the first copy to finish wins.",
        steps: ["set backup on", "slow w3 10"]),
      Experiment(
        "Crash a worker",
        watch: "w5's map output is lost with it, so its tasks have to run again.",
        steps: ["wait 3s", "crash w5"]),
    ])
}
