import Engine
import Figures

extension WebTiers: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    featuredMoves: [.set, .crash],
    experiments: [
      Experiment(
        "Overload the site",
        watch: "Requests arrive faster than they're served, so the queues keep growing.",
        steps: ["set rate 300"]),
      Experiment(
        "Slow one server",
        watch: "Round robin keeps feeding web4, so its queue drives up the p99.",
        steps: ["set policy round_robin", "set slow_web 4"]),
      Experiment(
        "Crash a database",
        watch: "Requests that need db1 get no answer.",
        steps: ["crash db1"]),
    ])
}
