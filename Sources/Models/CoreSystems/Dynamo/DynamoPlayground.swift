import Engine
import Figures

extension Dynamo: Playable {
  private static let items = ["pen", "mug", "book", "hat"]

  static let playground: Playground = Self().playground(for: defaultRoster)

  func playground(for roster: Roster) -> Playground {
    let first = roster.sender(0, or: roster.nodes[0]).name
    let second = roster.sender(1, or: roster.nodes[serverCount - 1]).name
    let strictQuorums = Experiment(
      "Partition without hinted handoff",
      watch: "The side that lacks a quorum of home replicas can't write.",
      steps: ["set handoff off", roster.partition(cuttingOff: roster.nodes.prefix(minorityCount))])
    return Playground(
      slowdown: 10,
      clients: [.sticky],
      workload: [
        .requests(
          every: .milliseconds(200),
          [
            "\(first) add cart book", "\(second) read cart", "\(second) add cart hat",
            "\(first) remove cart book",
            "\(second) remove cart hat",
          ])
      ],
      requests: [
        RequestPreset("i", "Add", "add cart {}", values: Self.items, suggesting: .fresh),
        RequestPreset("e", "Remove", "remove cart {}", values: Self.items, suggesting: .latest),
        RequestPreset("r", "Read", "read cart"),
      ],
      featuredMoves: [.partition, .crash, .set],
      experiments: [divergence(in: roster), replicaCrash(in: roster), strictQuorums])
  }

  /// How many nodes the experiments cut off from the rest.
  private var minorityCount: Int { min(2, serverCount / 2) }

  private func divergence(in roster: Roster) -> Experiment {
    let writers = [roster.nodes.prefix(minorityCount), roster.nodes.dropFirst(minorityCount)].map { side in
      roster.clientNames(near: side).first ?? side[side.startIndex]
    }
    let isAlone = minorityCount == 1
    let quorums = isAlone ? ["set r 1", "set w 1"] : []
    return Experiment(
      "Partition the ring",
      watch: isAlone
        ? "With R = W = 1, both sides accept a write, and the versions conflict."
        : "Both sides accept a write, with hints for replicas they can't reach.",
      needsNewRun: true,
      steps: quorums + [
        "set workload off", roster.partition(cuttingOff: roster.nodes.prefix(minorityCount)),
        "op \(writers[0]) add cart pen",
        "op \(writers[1]) add cart mug",
      ])
  }

  private func replicaCrash(in roster: Roster) -> Experiment {
    let ring = Self.ring(of: Array(roster.ids.prefix(serverCount)))
    let homes = ring.nodes(after: "cart").prefix(n).map(roster.name)
    let victim = homes.last { roster.clientNames(near: [$0]).isEmpty } ?? homes[0]
    let outcome =
      n < serverCount
      ? "another node stands in for \(victim), and keeps a hint for it"
      : "writes can't finish, since no node is left to stand in for \(victim)"
    return Experiment(
      "Crash a replica", watch: "With W = \(homeCount), \(outcome).",
      steps: ["set w \(homeCount)", "crash \(victim)"])
  }

  /// Leaves out removing an item that isn't in the cart on the sender's side, unless that leaves nothing.
  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    guard case .remove(let key, let item) = request else { return true }
    let coordinator = run.server(of: sender)
    let reachable = run.replicas.filter {
      $0.id == coordinator || run.canSend("get", from: coordinator, to: $0.id, reply: "getReply")
    }
    let held = reachable.flatMap { $0.disk?.versions(of: key) ?? [] }.withoutSuperseded.flatMap(\.items)
    return held.contains(item) || !held.contains(where: items.contains)
  }
}
