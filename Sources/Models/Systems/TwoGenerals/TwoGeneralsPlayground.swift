import Engine
import Figures

extension TwoGenerals: Playable {
  static let playground = Playground(
    slowdown: 1,
    setup: ["set nights 10000", "set dawn 4s"],
    workload: [.timer("dusk")],
    featuredMoves: [.drop, .link, .set],
    experiments: [
      Experiment(
        "Capture the acknowledgment",
        watch: "g2 attacks alone, because g1 never learns that the plan arrived.",
        steps: ["drop {g2>g1 ack}"]),
      Experiment(
        "Acknowledge the acknowledgment",
        watch: "The last message can still be lost, and now g1 attacks alone.",
        steps: ["set k 2", "drop {g1>g2 ack}"]),
      Experiment(
        "Send more messengers",
        watch: "With 30% loss, four messengers make failure rare but not impossible.",
        steps: ["link g1-g2 1s loss 30%", "set copies 4"]),
    ])
}
