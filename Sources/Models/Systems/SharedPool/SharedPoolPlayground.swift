import Engine
import Figures

extension SharedPool: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    featuredMoves: [.set, .crash],
    experiments: [
      Experiment(
        "Let a noisy neighbor in",
        watch: "At noon, the video studio's burst queues ahead of the shop's requests.",
        needsNewRun: true, steps: ["set policy fifo"]),
      Experiment(
        "Give each tenant a quota",
        watch: "The shop is protected, but servers sit idle while videos wait.",
        needsNewRun: true, steps: ["set policy quota"]),
      Experiment(
        "Shrink the pool",
        watch: "Four servers can't keep up, and every tenant waits.",
        steps: ["set servers 4"]),
    ])
}
