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
    requests: [
      RequestPreset("j", "Add", forEachNode: "join {}", labeled: "Add server {}"),
      RequestPreset("l", "Remove", forEachNode: "leave {}", labeled: "Remove server {}"),
      RequestPreset(
        "r", "Find", "find {}", values: ["17", "42", "256", "500", "999"], labeled: "Find key {}"),
      RequestPreset("w", "Weight", forEachNode: "reweight {} 2", labeled: "Give {} weight 2"),
    ],
    featuredMoves: [.set, .crash],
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

  /// Leaves out the changes that the server taking the request has already made.
  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    guard case .change(let name, let weight) = request, let server = run.roster.id(named: name),
      let contact = run.latestProcess(at: run.roster.nearestNode(to: sender) ?? sender)
    else { return true }
    let current = contact.disk.membership[server]
    return weight == 1 ? current == 0 : current != 0 && current != weight
  }
}
