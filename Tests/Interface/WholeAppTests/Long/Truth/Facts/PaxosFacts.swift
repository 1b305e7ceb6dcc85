import Engine

@testable import Systems

extension Paxos: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} value|values chosen", .total, equals: { Set($0.chosenProposals.map(\.value)).count }),
      Fact("{n} highest ballot", .total) { said, evidence in
        let ballots = evidence.trace(.send).compactMap(\.payload).filter { $0.name == "prepare" }
        return said.counts[0] == ballots.compactMap { $0.parts[0].value.int }.max() ?? 0
      },
      Fact("needs {n} of {n} acceptor|acceptors") {
        $0.counts == [$1.acceptors.count / 2 + 1, $1.acceptors.count]
      },
      Fact("{word} is chosen a majority accepted it in ballot {n}") { said, evidence in
        evidence.chosenProposals.contains(Proposal(ballot: said.counts[0], value: said.words[0]))
      },
      Fact("ballot {n} chose {word}") {
        $1.chosenProposals.contains(Proposal(ballot: $0.counts[0], value: $0.words[0]))
      },
      Fact("no single ballot has a majority yet") { $1.chosenProposals.isEmpty },
      Fact("dueling proposers") { _, evidence in
        let reachMajorities = evidence.nodes(named: "p").allSatisfy {
          2 * evidence.reach(of: $0).count(where: evidence.acceptors.contains) > evidence.acceptors.count
        }
        return reachMajorities && evidence.chosenProposals.isEmpty
          && evidence.trace(.send).contains { $0.message?.kind == "reject" }
      },
      Fact("{node} acceptor promised {n}") { said, evidence in
        evidence.condition(of: said.nodes[0]) != .down
          && evidence.field("ballot", of: said.nodes[0]).int == said.counts[0]
      },
      Fact("knows {word}") { said, evidence in evidence.chosenProposals.contains { $0.value == said.words[0] }
      },
    ]
  }

  static var scripts: [[String]] {
    let duel = ["set workload off", "op p1 propose mia", "wait 75ms", "op p2 propose tom", "wait 130ms"]
    return [
      duel + ["crash a1", "crash a2", "wait 10ms", "wait 2s"],
      // The acceptors forget the chosen value, and choose another.
      ["set workload off", "op p1 propose mia", "wait 1s"]
        + ["p1", "a1", "a2", "a3"].flatMap { ["crash \($0) wipe", "restart \($0)"] }
        + ["wait 10ms", "op p2 propose tom", "wait 1s"],
    ]
  }
}

extension Evidence {
  fileprivate var acceptors: [NodeID] { nodes(named: "a") }

  /// The proposals for which a majority of the acceptors has sent `accepted`.
  fileprivate var chosenProposals: [Paxos.Proposal] {
    let votes = trace(.send).filter { $0.message?.kind == "accepted" }
    return Dictionary(grouping: votes) { $0.payload?.word(0) ?? "" }.compactMap { proposal, votes in
      let parts = proposal.split(separator: ":")
      guard 2 * Set(votes.map(\.node)).count > acceptors.count, let ballot = Int(parts[0]) else { return nil }
      return Paxos.Proposal(ballot: ballot, value: String(parts[1]))
    }
  }
}
