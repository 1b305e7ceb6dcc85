import Engine

@testable import Systems

extension ReplicatedRegister: Audited {
  static var facts: [Fact] {
    Fact.stampedValues(replicaCount: \.nodes.count).filter { !$0.wording.pattern.contains("up to date") } + [
      Fact("{n} operation|operations in the history", .total, equals: \.world.history.count),
      Fact("{node} timed out {node} has only {n} of the {n} replicas") { said, evidence in
        said.counts[0] < said.counts[1] && evidence.field("open", of: said.nodes[1]) != .int(0)
          && evidence.world.history.contains { $0.client == said.nodes[0] && $0.status == .timeout }
      },
      Fact("{n} recent request|requests timed out") { said, evidence in
        said.counts[0]
          == evidence.world.history.suffix(RecentRequests.capacity).count { $0.status == .timeout }
      },
      Fact("not available") { _, evidence in
        // CAP only asks for responses from the replicas that haven't crashed.
        evidence.world.history.contains { $0.status == .timeout && evidence.condition(of: $0.node) != .down }
      },
      Fact("not consistent") { !$1.rows("stale_reads").isEmpty },
      Fact("stale read {node} read {word}") { said, evidence in
        let read = evidence.rows("stale_reads").last
        return read?["client"] == .text(evidence.world.roster.name(said.nodes[0]))
          && (read?["value"] == .text(said.words[0]) || said.words[0] == "nothing")
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set mode local", "crash n3", "wait 3s", "wait 20s"],
      ["set workload off", "partition n1 n2 west mid | n3 east", "op east read x", "wait 100ms", "wait 20s"],
      // n1's counter is ahead, so the later write at n3 loses.
      [
        "set workload off", "set mode local", "cut n1-n3", "op west write x 1", "op west write x 2",
        "wait 1s",
        "op east write x 3", "wait 1s", "heal", "wait 1s", "op east read x", "wait 1s",
      ],
    ]
  }
}
