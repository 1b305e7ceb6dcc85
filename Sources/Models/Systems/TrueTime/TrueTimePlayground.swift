import Engine
import Figures

extension TrueTime: Playable {
  static let playground = Playground(
    slowdown: 20,
    setup: ["set epsilon 30ms", "clock west +25ms", "clock east -25ms"],
    workload: [
      .requests(
        every: .milliseconds(250),
        ["app transfer x y", "app audit east now", "app transfer y x", "app audit east now"])
    ],
    experiments: [
      Experiment(
        "Crash the coordinator's region",
        watch: "Row y stays locked until shard X has a new leader, which finishes the transfer.",
        steps: ["await {east>west prepared}", "crash west"]),
      Experiment(
        "Read without waiting for the safe time",
        watch: "The audit sees the transfer on shard X, but not yet on shard Y.",
        steps: ["set safe_time off", "await {west>east committed}", "op app audit west now"]),
      Experiment(
        "Skip commit wait",
        watch: "The later transaction gets the earlier timestamp, as east's clock is slow.",
        needsNewRun: true, steps: ["set wait off", "op app chain x y"]),
    ])
}
