import Engine
import Figures

extension ChandyLamport: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [.timer("pay"), .requests(every: .seconds(2), ["auditor audit"])],
    requests: [
      RequestPreset("r", "Audit", "audit"),
      RequestPreset("t", "Pay", forEachNode: "pay {} 50", labeled: "Pay {} 50 coins").sent(
        by: "oslo", "bern", "rome"),
    ],
    featuredMoves: [.hold, .set, .crash],
    experiments: [
      Experiment(
        "Audit without a snapshot",
        watch: "Coins in flight are missed or counted twice, so the total is wrong.",
        steps: ["set audit naive", "op auditor audit"]),
      Experiment(
        "Take a consistent snapshot",
        watch: "Markers catch the coins in flight, so the total is exact.",
        steps: ["set audit markers", "op auditor audit"]),
      Experiment(
        "Crash a branch during an audit",
        watch: "The snapshot can't finish without a marker from rome.",
        steps: ["op auditor audit", "crash rome"]),
    ])
}
