import Engine
import Figures

extension FailureDetector: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["link all 60ms"],
    workload: [],
    featuredMoves: [.crash, .freeze, .link, .set],
    experiments: [
      Experiment(
        "Pause a healthy node",
        watch: "The monitor will suspect n2, although it's only paused for 4 s.",
        steps: ["freeze n2 for 4s"]),
      Experiment(
        "Crash a node",
        watch: "The monitor can't know until the timeout has passed.",
        steps: ["crash n3"]),
      Experiment(
        "Shorten the timeout",
        watch: "n3's heartbeats are sometimes late, so it's falsely suspected.",
        steps: ["set timeout 300ms", "set late 30"]),
    ])
}
