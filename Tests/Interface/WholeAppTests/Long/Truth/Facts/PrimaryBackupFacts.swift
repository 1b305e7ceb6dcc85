import Engine

@testable import Systems

extension PrimaryBackup: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} write|writes of replication lag") { said, evidence in
        guard let primary = evidence.latestPrimary else { return false }
        let replicated = Set(evidence.log(of: NodeID(1 - primary.index)))
        return said.counts[0] == evidence.log(of: primary).count { !replicated.contains($0) }
      },
      // The engine's count depends on the model, so compare it with the disks too.
      Fact("{n} acknowledged write|writes lost") { said, evidence in
        let holders = evidence.latestPrimary.map { [$0] } ?? evidence.nodes
        let kept = Set(holders.flatMap(evidence.log))
        return said.counts[0] == evidence.acknowledgedValues.count { !kept.contains($0) }
      },
      Fact("{n} write|writes behind") { said, evidence in
        let logs = evidence.nodes.map { Set(evidence.log(of: $0)) }
        return [logs[0].subtracting(logs[1]).count, logs[1].subtracting(logs[0]).count].contains(
          said.counts[0])
      },
      Fact("split brain") { $1.running.count == 2 && $1.primaries.count == 2 },
      Fact("neither server is the primary") { $1.primaries.isEmpty },
      Fact("the new primary lacks {word}") { said, evidence in
        let value = Value.text(said.words[0])
        guard let primary = evidence.latestPrimary, evidence.acknowledgedValues.contains(value) else {
          return false
        }
        let wasPromoted = evidence.world.history.contains { $0.kind == "promote" && $0.node == primary }
        return wasPromoted && !evidence.log(of: primary).contains(value)
      },
      Fact("acknowledged then lost {word}") { said, evidence in
        evidence.rows("lost_acked").contains { $0["value"] == .text(said.words[0]) }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 2s", "crash n1 wipe", "wait 3s", "op n2 promote", "wait 1s", "restart n1", "wait 2s"],
      // The lost writes still count after many more requests.
      [
        "set mode async", "set interval 5s", "wait 2s", "crash n1", "op n2 promote", "restart n1", "wait 30s",
      ],
      ["wait 1s", "crash n1", "op n2 promote", "op n2 add only", "wait 1s", "crash n2 wipe", "wait 1s"],
    ]
  }
}

extension Evidence {
  fileprivate func log(of node: NodeID) -> [Value] { survivingField("log", of: node).list }

  fileprivate var primaries: [NodeID] { nodes.filter { survivingField("role", of: $0) == .text("primary") } }

  fileprivate var latestPrimary: NodeID? {
    primaries.max { survivingField("epoch", of: $0).int ?? 0 < survivingField("epoch", of: $1).int ?? 0 }
  }

  fileprivate var acknowledgedValues: [Value] { world.history.filter(\.isAcknowledged).compactMap(\.input) }
}
