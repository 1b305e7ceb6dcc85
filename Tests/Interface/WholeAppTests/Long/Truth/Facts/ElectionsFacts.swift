import Engine

@testable import Systems

extension Elections: Audited {
  static var facts: [Fact] { headlineFacts + cardFacts }

  private static var headlineFacts: [Fact] {
    let kinds = ["election", "ok", "coordinator", "elected"]
    return kinds.map { kind in Fact("{n} \(kind)", equals: { $0.firstSendCount(of: [kind]) }) } + [
      Fact("{n} message|messages", .total, equals: { $0.firstSendCount(of: kinds) }),
      Fact("{n} leader|leaders", equals: { $0.nodes(withRole: "leader").count }),
      Fact("1 leader {node}") { $1.nodes(withRole: "leader") == $0.nodes },
      Fact("2 leaders {node} and {node}") { $1.nodes(withRole: "leader") == $0.nodes },
      Fact("id {n} is still circling") { said, evidence in
        let sent = evidence.trace(.send, inLast: evidence.global("timeout").time)
        return evidence.owner(ofID: said.counts[0]).map(evidence.condition) == .down
          && sent.contains { $0.payload?.parts.first?.value == .int(said.counts[0]) }
      },
    ]
  }

  private static var cardFacts: [Fact] {
    [
      Fact("{node} follows {node}") {
        $1.field("elected", of: $0.nodes[0]) == .text($1.world.roster.name($0.nodes[1]))
      },
      Fact("{node} no ok yet") { $1.answerers(of: $0.nodes[0]).isEmpty },
      Fact("{node} ok from {node}") { $1.answerers(of: $0.nodes[0]).first == $0.nodes[1] },
      Fact("{node} proposed {n}") { said, evidence in
        evidence.hasSentElection(said) && evidence.owner(ofID: said.counts[0]) == said.nodes[0]
      },
      Fact("{node} passed on {n}") { said, evidence in
        evidence.hasSentElection(said) && evidence.owner(ofID: said.counts[0]) != said.nodes[0]
      },
    ]
  }

  static var scripts: [[String]] {
    let waits = ["150ms", "500ms", "1s", "2s", "2s", "5s"].map { "wait \($0)" }
    let faults = [
      "set purge on", "set skip off", "restart P5", "partition P0 P2 | rest", "freeze P3", "crash P1",
    ]
    return faults.map { ["experiment 3", "wait 1s", $0] + waits } + [["crash P5", "op P0 elect"] + waits]
  }
}

extension Evidence {
  /// Counts the messages of some kinds, except those that a process sent past a neighbor after a timeout.
  fileprivate func firstSendCount(of kinds: [String]) -> Int {
    events(.send, inLast: now - .zero).compactMap(\.message).count { message in
      let isToNeighbor = message.to.index == (message.from.index + 1) % nodes.count
      return kinds.contains(message.kind) && (isToNeighbor || global("algorithm") == .text("bully"))
    }
  }

  /// Returns the processes whose OK has reached a node since it last asked.
  fileprivate func answerers(of node: NodeID) -> [NodeID] {
    let asked = messages(.send, "election", inLast: now - .zero).last { $0.node == node }?.index ?? 0
    return messages(.receive, "ok", inLast: now - .zero).filter { $0.node == node && $0.index > asked }
      .compactMap(\.message?.from)
  }

  fileprivate func hasSentElection(_ said: WordPattern.Match) -> Bool {
    messages(.send, "election", inLast: now - .zero).contains {
      $0.node == said.nodes[0]
        && world.traceView($0.index).payload?.parts.first?.value == .int(said.counts[0])
    }
  }

  fileprivate func owner(ofID id: Int) -> NodeID? {
    nodes.first { Int(world.roster.name($0).dropFirst()) == id }
  }
}
