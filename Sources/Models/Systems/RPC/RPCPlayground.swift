import Engine
import Figures

extension RPC: Playable {
  private static let orders = ["lamp", "book", "mug", "sofa"]

  static let playground = Playground(
    slowdown: 4,
    setup: ["set opening 10000"],
    workload: [.requests(every: .milliseconds(600), ["user pay o$n 10"])],
    requests: [
      RequestPreset("w", "Pay", "pay {} 100", values: orders, labeled: "Pay for the {}", suggesting: .fresh),
      RequestPreset(
        "r", "Check", "check {}", values: orders, labeled: "Check the {} order", suggesting: .latest),
    ],
    featuredMoves: [.drop, .set, .crash],
    experiments: [
      Experiment(
        "Lose a reply, with no idempotency key",
        watch: "The client times out and retries, so one order is charged twice.",
        steps: ["set dedupe off", "drop {server>user reply}", "set workload off"]),
      Experiment(
        "Lose a reply, with idempotency keys",
        watch: "The server recognizes the retry's key, and charges only once.",
        steps: ["set dedupe atomic", "drop {server>user reply}", "set workload off"]),
      Experiment(
        "Crash the server",
        watch: "All the client sees is a timeout, just as if a message were lost.",
        steps: ["crash server"]),
    ])
}
