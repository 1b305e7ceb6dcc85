import Engine
import Figures

extension FactoryFloor: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set fire_at 0s"],
    workload: [.timer("measure")],
    keepsWorkload: true,
    requests: [RequestPreset("i", "Install version 2", "upgrade").sent(by: "s1", "s2", "s3")],
    featuredMoves: [.set, .cut, .crash],
    experiments: [
      Experiment(
        "Upgrade a sensor before the gateway",
        watch: "The gateway can't parse format v2, so s1's fire goes unnoticed.",
        needsNewRun: true, steps: ["set reads v1", "op s1 upgrade", "set fire_at 1200ms"]),
      Experiment(
        "Lose the cloud during a fire",
        watch: "The alarm rule runs in the cloud, so no alarm goes off.",
        needsNewRun: true, steps: ["set rule cloud", "cut gateway-cloud", "set fire_at 1s"]),
      Experiment(
        "Switch a sensor to Fahrenheit",
        watch: "The reading parses fine but means something else: a false alarm.",
        steps: ["set fahrenheit on", "op s3 upgrade"]),
    ])
}
