import Engine
import Figures

@testable import Systems

extension LamportClocks: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} highest Lamport timestamp", equals: { $0.nodes.map($0.counter).max() ?? 0 }),
      Fact("{node} Lamport clock {n}") { $0.counts[0] == $1.counter(of: $0.nodes[0]) },
      Fact("{node} Lamport clock {n} {n} behind") { said, evidence in
        said.counts[0] + said.counts[1] == evidence.nodes.map(evidence.counter).max()
      },
      Fact("{n} effect|effects before its|their cause|causes") { $0.counts[0] <= $1.overtakenCount },
      Fact("at {time} {node} sent to {node} stamped L {n}") { said, evidence in
        evidence.records(.send, matching: said).contains {
          $0.payload?.word(0) == "\(said.counts[0])"
        }
      },
      Fact("at {time} {node} heard from {node} stamped L {n}") { said, evidence in
        // The engine's clocks don't start over when a disk is wiped.
        evidence.records(.receive, matching: said).contains {
          evidence.wipedNodes.isEmpty ? $0.lamport == said.counts[0] : $0.lamport >= said.counts[0]
        }
      },
      Fact("at {time} {node} sent to {node} stamped {time}") { said, evidence in
        let errors = evidence.errors(ofTimestamp: said.times[1], on: said.nodes[0], at: said.times[0])
        return !evidence.records(.send, matching: said).isEmpty
          && errors.contains { $0.magnitude <= .milliseconds(1) }
      },
      Fact("{node} vector {n} {n} {n}") { $1.world.node($0.nodes[0]).vector == $0.counts },
      Fact("{node} to {node} {n} {n} {n}") { said, evidence in
        evidence.rows("events").contains {
          $0["kind"] == .text("send") && $0["vector"] == .clock(said.counts)
        }
      },
      Fact("causal order violated") { $1.overtakenCount > 0 },
      Fact("cross|crosses the partition") { _, evidence in
        evidence.nodes.contains { node in evidence.nodes.count { evidence.isOpen(from: node, to: $0) } < 3 }
      },
    ]
  }
}

extension Evidence {
  fileprivate func counter(of node: NodeID) -> Int { survivingField("counter", of: node).int ?? 0 }

  /// Returns the sends or receives at a sentence's first time, between its first two nodes.
  fileprivate func records(_ kind: TraceEntry.Kind, matching said: WordPattern.Match) -> [TraceEntry] {
    trace(kind).filter {
      $0.node == said.nodes[0] && $0.peer == said.nodes[1]
        && ($0.time - Instant.zero - said.times[0]).magnitude < .milliseconds(1)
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
