import Engine

@testable import Systems

extension HeartbeatFailover: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} primary|primaries", equals: { $0.primaries.count }),
      Fact("{node} in epoch {n}") { $1.primaries == $0.nodes && $1.epoch(of: $0.nodes[0]) == $0.counts[0] },
      Fact("each accepts writes") { $1.primaries.allSatisfy($1.running.contains) },
      Fact("only one has a majority") { $1.primaries.count(where: $1.hasMajority) == 1 },
      Fact("none has a majority") { !$1.primaries.contains(where: $1.hasMajority) },
      Fact("{node} thinks it's still primary") { $1.stepsDownAfterHealing($0.nodes[0]) },
      Fact("{n} write|writes stored") { said, evidence in
        let acknowledged = evidence.world.history.count { $0.effect == .write && $0.isAcknowledged }
        let longest = evidence.nodes.map { evidence.field("log", of: $0).list.count }.max() ?? 0
        return said.counts[0] >= acknowledged && said.counts[0] <= longest
      },
      Fact("some are at risk") { _, evidence in
        evidence.global("rule") == .text("alone")
          && Set(evidence.nodes.map { evidence.field("log", of: $0).list.count }).count > 1
      },
      Fact("{n} at risk") { said, evidence in
        let losers = evidence.primaries.filter(evidence.stepsDownAfterHealing)
        let kept = evidence.primaries.filter { !losers.contains($0) }.flatMap {
          evidence.field("log", of: $0).list
        }
        return said.counts[0] == evidence.acknowledgedEntries.count { !kept.contains($0) }
      },
      Fact("{n} acknowledged write|writes lost") { said, evidence in
        let served = evidence.primaries.flatMap { evidence.field("log", of: $0).list }
        return said.counts[0] <= evidence.acknowledgedEntries.count { !served.contains($0) }
      },
      Fact("{node} its write is gone") { said, evidence in
        let write = evidence.world.history.last { $0.client == said.nodes[0] && $0.effect == .write }
        return evidence.rows("lost_acked").contains { $0["value"] == write?.input }
      },
    ]
  }

  static var scripts: [[String]] {
    let majority = ["set rule majority", "wait 1s"]
    let split = ["set workload off", "op west write cart book", "wait 1s", "partition n1 west | n2 n3 east"]
    return [
      majority + ["isolate n1", "wait 1s", "isolate n2", "wait 10ms", "wait 3s"],
      majority + ["cut n1-n2", "wait 700ms", "wait 100ms", "wait 1s"],
      split + ["wait 1s", "freeze n1", "wait 100ms"],
      split + [
        "op west write cart lamp", "wait 1s", "heal", "wait 1s", "op west write cart vase", "wait 1s",
      ],
      ["wait 1s", "cut n1>n2", "op west write cart book", "wait 200ms"],
      // Two primaries share an epoch.
      ["wait 1s", "crash n1", "partition n2 | n1 n3 west east", "wait 2s", "wait 1s"],
    ]
  }
}

extension Evidence {
  fileprivate var primaries: [NodeID] { nodes(withRole: "primary") }

  fileprivate func epoch(of node: NodeID) -> Int { field("epoch", of: node).int ?? 0 }

  fileprivate func hasMajority(_ primary: NodeID) -> Bool {
    reach(of: primary).count { epoch(of: $0) <= epoch(of: primary) } >= majority
  }

  /// The acknowledged writes, as they appear in a log.
  fileprivate var acknowledgedEntries: [Value] {
    world.history.filter { $0.effect == .write && $0.isAcknowledged }.map {
      .text("\($0.key ?? "")=\($0.input ?? .none)")
    }
  }

  /// Heals and thaws a copy of the run, and returns whether a primary gives up its role.
  fileprivate func stepsDownAfterHealing(_ primary: NodeID) -> Bool {
    var future = world
    let thaws = nodes.filter { condition(of: $0) == .frozen }.map(Fault.thaw)
    for fault in [.heal] + thaws { try? future.apply(.fault(fault), by: .learner) }
    future.run(until: now + (global("heartbeat").time ?? .zero) + .milliseconds(50))
    return Evidence(world: future).field("role", of: primary) != .text("primary")
  }
}
