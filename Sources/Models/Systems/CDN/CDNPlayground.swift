import Engine
import Figures

extension CDN: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("film"), .timer("episode"), .timer("show")],
    keepsWorkload: true,
    requests: [RequestPreset("w", "Publish a new version", "publish").sent(by: "origin")],
    featuredMoves: [.crash, .set, .cut],
    experiments: [
      Experiment(
        "Release a series to cold caches",
        watch: "Every edge misses at once, and the stampede swamps the origin.",
        needsNewRun: true, steps: ["set prefetch 0s", "set collapse off", "set premiere 1s"]),
      Experiment(
        "Crash the origin",
        watch: "The edges serve what they have cached, until it expires.",
        steps: ["crash origin"]),
      Experiment(
        "Lose an edge",
        watch: "Tokyo's viewers move to Berlin, which has none of their local shows.",
        steps: ["set local 40", "set reroute on", "crash tokyo"]),
    ])
}
