import Engine
import Figures

extension SocialGraph: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: [
      "region europe oslo rome bonn kyiv", "region america lima reno quito miami", "link europe-america 40ms",
    ],
    workload: [.timer("open"), .timer("post")],
    featuredMoves: [.set, .crash],
    experiments: [
      Experiment(
        "Raise the traffic",
        watch: "Every timeline asks almost every server, so the load rises on all of them.",
        steps: ["set rate 200"]),
      Experiment(
        "Shard by town",
        watch: "Friends live on the same server, so most reads stay local.",
        steps: ["set placement town"]),
      Experiment(
        "Fan out a celebrity's posts",
        watch: "Each of the celebrity's posts is written to everyone's timeline.",
        steps: ["set celebrity on", "set fanout write", "set posts 20"]),
    ])
}
