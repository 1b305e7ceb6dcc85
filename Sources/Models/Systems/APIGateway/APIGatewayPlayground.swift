import Engine
import Figures

extension APIGateway: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    featuredMoves: [.set, .crash, .freeze],
    experiments: [
      Experiment(
        "Slow a dependency, with no protection",
        watch: "Calls to recs take up every thread, so playback fails too.",
        steps: [
          "set timeout 0s", "set bulkhead off", "set breaker off", "set fallback off", "set recs_latency 10s",
        ]),
      Experiment(
        "Slow a dependency, with a breaker",
        watch: "The circuit breaker opens, and the fallback answers for recs.",
        steps: ["set window 2s", "set volume 5", "set recs_latency 10s"]),
      Experiment(
        "Crash playback",
        watch: "There's no fallback for playback, so its breaker just fails fast.",
        steps: ["crash playback"]),
    ])
}
