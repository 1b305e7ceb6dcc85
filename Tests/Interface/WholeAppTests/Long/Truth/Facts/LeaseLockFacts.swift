import Engine

@testable import Systems

extension LeaseLock: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} worker|workers thinks|think it|they has|have the lock") { said, evidence in
        said.counts[0] == evidence.nodes.count(where: evidence.believesItHoldsLock)
      },
      Fact("{n} lost update|updates", equals: { $0.rows("lost_acked").count }),
      Fact("{node} thinks it still has the lock") { said, evidence in
        evidence.believesItHoldsLock(said.nodes[0])
          && evidence.holder != said.nodes[0]
      },
      Fact("{node} checked its lease") { $1.field("step", of: $0.nodes[0]) == .text("saving") },
      Fact("check passed") { _, evidence in
        evidence.trace(.note).contains { $0.noteWords.contains("checks") }
      },
      Fact("reads empty file") { _, evidence in
        evidence.trace(.receive).contains {
          $0.message?.kind == "lines" && $0.payload?.parts.first?.value.list.isEmpty == true
        }
      },
      Fact("leased to {node}") { $1.holder == $0.nodes[0] },
      Fact("rejected token {n} {n}") { said, evidence in
        said.counts[0] < said.counts[1]
          && evidence.rows("writes").contains {
            $0["token"] == .int(said.counts[0]) && $0["applied"] == .bool(false)
          }
      },
      Fact("writes {word}") { said, evidence in
        evidence.trace(.receive).contains {
          $0.message?.kind == "write" && $0.payload?.parts.first?.value.list.last == .text(said.words[0])
        }
      },
      Fact("{word} erases {word}") { said, evidence in
        evidence.world.history.contains { $0.input == .text(said.words[0]) }
          && evidence.trace(.note).contains { $0.noteWords.drop { $0 != "loses" }.contains(said.words[1]) }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      [
        "set workload off", "op worker1 add nuts", "wait 600ms", "freeze worker1 for 4s",
        "op worker2 add aspirin", "wait 4020ms", "wait 1s",
      ],
      ["set workload off", "op worker1 add first", "op worker1 add second", "wait 700ms"],
      [
        "wait 5s", "set workload off", "wait 2s", "crash storage wipe", "wait 100ms", "restart storage",
        "wait 1s",
      ],
    ]
  }
}

extension Evidence {
  fileprivate var holder: NodeID? { world.roster.id(named: field("holder", of: NodeID(1)).description) }

  fileprivate func believesItHoldsLock(_ node: NodeID) -> Bool {
    condition(of: node) != .down && field("holds", of: node) == .bool(true)
  }
}
