import Engine
import Figures

extension ConsistentHashing: Playable {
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
