import Engine
import Figures

extension WebTiers: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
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

extension HashPlacement: Playable {
  static let playground = Playground(
    slowdown: 4,
    // With many more virtual nodes, the arcs are too short to see.
    setup: ["set virtual_nodes 8"],
    workload: [
      .requests(
        every: .milliseconds(1500), ["admin join E", "admin find 17", "admin leave E", "admin find 17"])
    ],
    experiments: [
      Experiment(
        "Add a server with hash mod N",
        watch: "Changing N moves about four in five keys, not just the new server's share.",
        needsNewRun: true, steps: ["set placement mod", "set workload off", "op admin join E"]),
      Experiment(
        "Add a server to the ring",
        watch: "Only the keys on E's arcs move, which is about one in five.",
        needsNewRun: true, steps: ["set workload off", "op admin join E"]),
      Experiment(
        "Use one position per server",
        watch: "Without virtual nodes, some servers own far more keys than others.",
        needsNewRun: true, steps: ["set virtual_nodes 1", "set workload off"]),
    ])
}

extension SocialGraph: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: [
      "region europe oslo rome bonn kyiv", "region america lima reno quito miami", "link europe-america 40ms",
    ],
    workload: [.timer("open"), .timer("post")],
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
