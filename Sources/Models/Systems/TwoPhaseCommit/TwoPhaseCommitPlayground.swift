import Engine
import Figures

extension TwoPhaseCommit: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.requests(every: .milliseconds(300), ["ana transfer 100", "ana return 100"])],
    requests: [
      RequestPreset(
        "t", "Transfer",
        choices: [
          "Move 100 to milan": "transfer 100", "Move 100 to lyon": "return 100",
          "Overdraw lyon": "transfer 5000", "Overdraw milan": "return 5000",
        ]
      ).sent(by: "ana"),
      RequestPreset("b", "Balance", "balance").sent(by: "shop", "ben"),
    ],
    featuredMoves: [.crash, .drop, .partition, .set],
    experiments: [
      Experiment(
        "Crash the coordinator after the votes",
        watch: "Both branches voted yes, so they hold their locks and wait for paris.",
        steps: ["await {milan>paris yes}", "crash paris"]),
      Experiment(
        "Crash a branch before it votes",
        watch: "The coordinator times out, and aborts the transfer everywhere.",
        steps: ["await {paris>milan prepare}", "crash milan"]),
      Experiment(
        "Lose the decision",
        watch: "milan stays locked until it asks the coordinator what was decided.",
        steps: ["drop {paris>milan commit}"]),
    ])
}
