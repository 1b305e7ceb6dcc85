import Engine

@testable import Systems

extension BankBroadcast: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} balance|balances on live replicas") { said, evidence in
        said.counts[0] == Set(evidence.liveNodes.map(evidence.replayedBalance)).count
      },
      Fact("{n} update|updates held back") { said, evidence in
        let counts = evidence.nodes.compactMap { evidence.survivingField("waiting", of: $0).int }
        return said.counts[0] == counts.reduce(0, +)
      },
      Fact("the same updates in a different order") { _, evidence in
        let logs = evidence.nodes.map { evidence.survivingField("log", of: $0).list }
        return logs.contains { log in logs.contains { $0 != log && Set($0) == Set(log) } }
      },
      Fact("vector {word}") { said, evidence in
        let vector: [Int] = said.words[0].split(separator: ",").compactMap { Int($0) }
        return evidence.nodes.contains { evidence.deliveriesBySender(at: $0) == vector }
      },
    ]
  }
}

extension Evidence {
  /// Counts the requests that a replica has delivered, by the node that made them.
  fileprivate func deliveriesBySender(at node: NodeID) -> [Int] {
    let senders = field("log", of: node).list.compactMap(\.int).map { world.operation($0 - 1).client }
    return nodes.map { sender in senders.count { $0 == sender } }
  }

  /// Works out a replica's balance from the requests that it has delivered.
  fileprivate func replayedBalance(of node: NodeID) -> Int {
    field("log", of: node).list.compactMap(\.int).reduce(1_000) { balance, number in
      world.operation(number - 1).kind == "deposit" ? balance + 100 : balance * 101 / 100
    }
  }
}
