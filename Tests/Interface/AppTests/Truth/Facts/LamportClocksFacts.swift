import Engine

@testable import Systems

extension LamportClocks: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} highest Lamport timestamp", equals: { $0.nodes.map($0.counter).max() ?? 0 }),
      Fact("{node} Lamport clock {n}") { $0.counts[0] == $1.counter(of: $0.nodes[0]) },
      Fact("{node} Lamport clock {n} {n} behind") { said, evidence in
        said.counts[0] + said.counts[1] == evidence.nodes.map(evidence.counter).max()
      },
      Fact("{n} waiting for the lock") { said, evidence in
        said.counts[0] == evidence.world.history.count { $0.kind == "lock" && $0.status == .pending }
      },
      Fact("{node} needs a later timestamp from {node}") { !$1.hasHeard($0.nodes[0], from: $0.nodes[1]) },
      Fact("{node} needs a release from {node}") { said, evidence in
        let queue = evidence.field("queue", of: said.nodes[0]).list.map { $0.list.last?.unquotedText }
        let names = said.nodes.map(evidence.world.roster.name)
        return queue.prefix { $0 != names[0] }.contains(names[1])
      },
      Fact("until it hears from {node} which is down") { $1.condition(of: $0.nodes[0]) == .down },
      Fact("{node} and {node} hold the lock") { said, evidence in
        said.nodes.allSatisfy { evidence.field("state", of: $0) == .text("inside") }
      },
      Fact("{n} effect|effects before its|their cause|causes") { $0.counts[0] <= $1.overtakenCount },
      Fact("causal order violated") { $1.overtakenCount > 0 },
      Fact("cross|crosses the partition") { _, evidence in
        evidence.nodes.contains { node in evidence.nodes.count { evidence.isOpen(from: node, to: $0) } < 3 }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set stay 5s", "op p lock", "wait 2s", "op q lock", "wait 10ms", "wait 2s"],
      ["set enter when_first", "op p lock", "op q lock", "wait 10ms"],
    ]
  }
}

extension Evidence {
  fileprivate func counter(of node: NodeID) -> Int { survivingField("counter", of: node).int ?? 0 }

  /// Returns whether a node has received a message from a peer that was stamped later than its lock request.
  fileprivate func hasHeard(_ node: NodeID, from peer: NodeID) -> Bool {
    let request = trace(.note).last { $0.node == node && $0.noteWords.first == "requests" }
    let stamp = request?.noteWords.last.flatMap { Int($0) } ?? 0
    return trace(.receive).contains {
      $0.node == node && $0.message?.from == peer && $0.payload?.parts.first?.value.int ?? 0 > stamp
    }
  }

  /// The number of messages whose receiver first got a later message from some other node.
  fileprivate var overtakenCount: Int {
    let sends = trace(.send)
    let arrivals = Dictionary(trace(.receive).map { ($0.message, $0.index) }, uniquingKeysWith: min)
    return sends.count { first in
      sends.contains {
        $0.index > first.index && $0.node != first.node && $0.message?.to == first.message?.to
          && arrivals[$0.message] ?? .max < arrivals[first.message] ?? .max
      }
    }
  }
}
