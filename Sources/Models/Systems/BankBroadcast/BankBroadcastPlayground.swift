import Engine
import Figures

extension BankBroadcast: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(every: .milliseconds(700), ["n2 deposit", "n3 interest"]), .restart(after: .seconds(4)),
    ],
    requests: [
      RequestPreset("e", "Deposit", "deposit"),
      RequestPreset("i", "Pay interest", "interest"),
    ],
    featuredMoves: [.crash, .hold, .cut, .set],
    experiments: [
      Experiment(
        "Race two updates under causal broadcast",
        watch: "The updates are concurrent, so n2 and n3 each deliver their own first.", needsNewRun: true,
        steps: ["set broadcast causal", "op n2 deposit", "op n3 interest"]),
      Experiment(
        "Crash a best-effort sender halfway",
        watch: "n1 gets the deposit, but nobody passes it on to n3.", needsNewRun: true,
        steps: ["set broadcast best_effort", "cut n2>n3", "op n2 deposit", "wait 50ms", "crash n2"]),
      Experiment(
        "Crash the sequencer",
        watch: "In total order broadcast, new updates are held back until n1 returns.", needsNewRun: true,
        steps: ["crash n1", "op n2 deposit"]),
    ])
}
