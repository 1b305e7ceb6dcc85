import Engine

@testable import Systems

extension TwoPhaseCommit: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} account|accounts locked", equals: { $0.lockedBranches.count }),
      Fact("blocked for {time}") { said, evidence in
        said.times[0].isRounded(
          from: evidence.lockedBranches.compactMap(evidence.timeSinceVote).max() ?? .zero)
      },
      Fact("{n} euros in total", equals: { $0.total }),
      Fact("{n} missing", equals: { 1_000 - $0.total }),
      Fact("{n} in transit") { $0.counts[0] == 1_000 - $1.total && !$1.halfAppliedTransfers.isEmpty },
      Fact("{n} counted twice") { $0.counts[0] == $1.total - 1_000 && !$1.halfAppliedTransfers.isEmpty },
      Fact("{node} voted yes") { $1.lockedBranches == $0.nodes },
      Fact("both voted yes") { $1.lockedBranches.count == 2 },
      Fact("the coordinator is down") { _, evidence in
        evidence.condition(of: NodeID(0)) == .down && evidence.global("mode") != .text("replicated")
      },
      Fact("voted yes so it|neither can't|can") { $1.global("wait") == .bool(true) },
      Fact("will abort alone") { $1.global("wait") == .bool(false) },
      Fact("only one side has applied the transfer so far") { _, evidence in
        evidence.halfAppliedTransfers.count == 1 && evidence.total != 1_000
      },
      Fact("only one side applied the transfer so {n} vanished|appeared") { said, evidence in
        // With several half applied, the total also reflects those that are still running.
        let count = evidence.halfAppliedTransfers.count
        return (count > 1 || count == 1 && said.counts[0] == abs(evidence.total - 1_000))
          && evidence.wipedNodes.allSatisfy { $0 == NodeID(0) }
      },
      Fact("{node} lost data in a crash") { $1.wipedNodes.contains($0.nodes[0]) },
      Fact("any two of the three servers can decide") { $1.global("majority") == .bool(true) },
    ]
  }

  static var scripts: [[String]] {
    let transfer = ["set workload off", "op paris transfer 100"]
    let orphaned = transfer + ["wait 30ms", "crash paris", "wait 100ms", "wait 2s"]
    return [
      ["set wait off"] + orphaned,
      ["set mode replicated"] + orphaned,
      ["set mode replicated", "set majority off"] + orphaned,
      // One branch has heard the decision, and the other is still locked.
      transfer + ["wait 30ms", "cut paris>lyon", "wait 100ms"],
      transfer + ["wait 30ms", "cut paris>milan", "wait 100ms"],
      // The money from one transfer is gone for good while the next one runs.
      ["set mode naive"] + orphaned + ["restart paris", "op paris transfer 50", "wait 10ms", "wait 20ms"],
      transfer + ["wait 1s", "crash lyon wipe", "wait 10ms", "restart lyon", "wait 1s"],
      // The lock is much younger than its transfer.
      ["freeze lyon", "crash milan"] + transfer + [
        "wait 100ms", "crash paris", "wait 3s", "thaw lyon", "wait 1s",
      ],
    ]
  }
}

extension Evidence {
  private var branches: [NodeID] { Array(nodes.dropFirst()) }

  /// The branches whose disks still have what the inspector shows.
  private var intactBranches: [NodeID] { branches.filter { world.node($0).crash != .wipe } }

  fileprivate var lockedBranches: [NodeID] { intactBranches.filter { field("lock", of: $0) != .none } }

  fileprivate var total: Int { intactBranches.compactMap { field("money", of: $0).int }.reduce(0, +) }

  /// The transfers that have changed one branch's balance but not the other's.
  fileprivate var halfAppliedTransfers: Set<String> {
    var transfers: Set<String> = []
    for words in trace(.note).map(\.noteWords) where ["commits", "compensates"].contains(words.first) {
      transfers.formSymmetricDifference([words[words[0] == "commits" ? 1 : 2]])
    }
    return transfers
  }

  /// Returns how long ago a branch voted for the transfer that holds its lock.
  fileprivate func timeSinceVote(of branch: NodeID) -> Duration? {
    let vote = trace(.send).first {
      $0.node == branch && $0.message?.kind == "yes"
        && .text($0.payload?.word(0) ?? "") == field("lock", of: branch)
    }
    return vote.map { now - $0.time }
  }
}
