import Engine
import Figures

extension Shop: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    experiments: [
      Experiment(
        "Lose the cache at peak",
        watch: "Every page now needs the database, which can't keep up.",
        steps: ["set rate 120", "crash cache1"]),
      Experiment(
        "Fail over to the replica",
        watch: "Only cached pages load while db1a is down, until db1b takes over.",
        steps: ["set failover auto", "crash db1a"]),
      Experiment(
        "Wait on a slow provider",
        watch: "Checkouts hold every thread, so even product pages fail.",
        steps: [
          "set charge_in checkout", "set payment_time 8s", "set payment_timeout 10s", "set buying 20",
          "set threads 8",
        ]),
    ])
}
