import Engine
import Figures

extension CDN: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("film"), .timer("episode"), .timer("show")],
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

extension ServiceRegistry: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [.timer("visit")],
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

extension APIGateway: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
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

extension StreamingService: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.timer("viewer")],
    experiments: [
      .init(
        "Expose a hidden dependency",
        watch: "The fallback needs profile too, so movies stop starting.",
        steps: ["set fallback remote", "crash profile"]),
      .init(
        "Let the monkey loose",
        watch: "The monkey takes down each service in turn. Do movies still start?",
        steps: ["set target random"]),
      .init(
        "Crash an edge server",
        watch: "Calls to edge1 time out, and playback fails over to edge2.",
        steps: ["crash edge1"]),
    ])
}
