import Engine

@testable import Systems

extension MapReduce: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of 24 map tasks done") { said, evidence in
        // A backup task can leave the same output on two workers.
        let outputs = evidence.workers.map { evidence.field("outputs", of: $0).int ?? 0 }.reduce(0, +)
        let duplicateCount = evidence.rows("tasks").count {
          $0["again"] == .bool(true) || $0["state"] == .text("copy")
        }
        return (outputs - duplicateCount...outputs).contains(said.counts[0])
      },
      Fact("map tasks done {n} cut off") { said, evidence in
        let cutOff = evidence.workers.filter { !evidence.isOpen(from: $0, to: evidence.master) }
        return said.counts[0] <= cutOff.map { evidence.field("outputs", of: $0).int ?? 0 }.reduce(0, +)
      },
      Fact("{node} its reports to the master are lost") {
        $1.running.contains($0.nodes[0]) && !$1.isOpen(from: $0.nodes[0], to: $1.master)
      },
      Fact("{n} of 6 reduce tasks done") { said, evidence in
        said.counts[0] == evidence.partitions(in: ["renamed", "appended"]).count
      },
      Fact("{n} of {n} words counted") { said, evidence in
        let words = evidence.diskField("words", of: evidence.store)?.int ?? 0
        return said.counts[0] == words && .int(said.counts[1]) == evidence.global("expected")
      },
      Fact("{time} elapsed", .lasting) { $0.times[0] <= $1.now - .zero },
      Fact("{time} elapsed {word} of") { $0.times[0].isRounded(from: $1.now - .zero) },
      Fact("{time} elapsed the job is finished") { said, evidence in
        let commits = evidence.trace(.send).filter { $0.node == evidence.store }
        return Set(commits.map { $0.payload?.parts.first?.value }).count == 6
          && commits.contains { said.times[0].isRounded(from: $0.time - .zero) }
          && evidence.world.node(evidence.store).crash != .wipe
      },
      Fact("wrong counts") {
        !$1.world.violations.isEmpty || $1.global("counted").int ?? 0 > $1.global("expected").int ?? 0
      },
      Fact("job done") { $1.global("right") == .bool(true) },
      Fact("{node} lost its work on") { said, evidence in
        evidence.condition(of: said.nodes[0]) == .down
          && evidence.rows("tasks").contains { $0["state"] == .text("lost") }
      },
      Fact("{node} can't store its output") { !$1.areConnected($0.nodes[0], $1.store) },
      Fact("{node} straggler {n} slower") { $1.world.node($0.nodes[0]).slowdown == $0.counts[0] },
      Fact("{node} assigns map|reduce tasks") { $1.running.contains($0.nodes[0]) },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 500ms", "partition w1 w2 | rest", "wait 1600ms"],
      ["wait 11s", "crash index wipe", "wait 1s", "restart index", "wait 1s"],
      ["set output append", "wait 9s", "slow w3 10", "wait 6s", "wait 10s"],
    ]
  }
}

extension Evidence {
  fileprivate var master: NodeID { nodes(named: "master")[0] }
  fileprivate var store: NodeID { nodes(named: "index")[0] }
  fileprivate var workers: [NodeID] { nodes(named: "w").filter { condition(of: $0) != .down } }

  /// Returns the partitions that the received messages of these kinds were about.
  fileprivate func partitions(in kinds: [String]) -> Set<Value?> {
    Set(
      trace(.receive).filter { kinds.contains($0.message?.kind ?? "") }.map { $0.payload?.parts.first?.value }
    )
  }
}
