import Engine
import Figures

extension Shop: Playable {
  private static let products = ["lamp", "book", "mug", "sofa"]

  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    keepsWorkload: true,
    requests: [
      RequestPreset("r", "View", "view {}", values: products, labeled: "View the {}"),
      RequestPreset("b", "Buy", "buy {}", values: products, labeled: "Buy a {}"),
      RequestPreset(
        "w", "Reprice", "price lamp {}", values: ["25", "35", "45", "55"], labeled: "Price the lamp at ${}",
        suggesting: .fresh),
      RequestPreset(
        "e", "Operate",
        choices: [
          "Fail over to db1b": "promote db1b", "Fail back to db1a": "promote db1a",
          "Empty the cache": "flush all", "Retry dead letters": "redrive",
        ]),
      RequestPreset("t", "Burst", "burst {}", values: ["10", "20", "30"], labeled: "Send {} requests"),
      RequestPreset("l", "Count orders", "orders"),
      RequestPreset("i", "Poison order", "poison"),
    ],
    featuredMoves: [.crash, .set, .slow],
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
