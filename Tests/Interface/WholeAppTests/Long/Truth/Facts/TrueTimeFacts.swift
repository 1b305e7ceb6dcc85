import Engine

@testable import Systems

extension TrueTime: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} commit|commits out of order", .total, equals: \.misorderedCommitCount),
      Fact("{n} anomaly|anomalies", .total) { said, evidence in
        let unbalanced = evidence.auditTotals.count { $0 != 200 }
        let lost = said.counts[0] - evidence.misorderedCommitCount - unbalanced
        // `DataLossTests` checks the exact count.
        return lost == 0 || lost > 0 && !evidence.wipedNodes.isEmpty
      },
      Fact(
        "{n} of 2 shards can commit", equals: { evidence in ["X", "Y"].count(where: evidence.canCommit) }),
      Fact("no leader of {word}") { !$1.canCommit(on: $0.words[0]) },
      Fact("{node} is stale it still thinks it leads {word}") { said, evidence in
        let wins = evidence.trace(.note).filter {
          $0.noteWords.first == "becomes" && $0.noteWords.last == said.words[0]
        }
        return evidence.field("leads", of: said.nodes[0]).list.contains(.text(said.words[0]))
          && wins.contains { $0.node != said.nodes[0] }
      },
      Fact("audit {n} at {n} ms") { said, evidence in
        said.counts[0] == evidence.auditTotals.last
          && said.counts[1] == evidence.rows("audits").last?["stamp"]?.time.map { Int($0 / .milliseconds(1)) }
      },
      Fact("{node} follows has X {n} at {n} ms X {n} at {n} ms") { said, evidence in
        evidence.field("x", of: said.nodes[0]) == .int(said.counts[2]) && said.counts[1] <= said.counts[3]
          && [0, 10].contains(abs(said.counts[2] - said.counts[0]))
      },
      Fact("the last audit saw only half of a transfer") { $1.auditTotals.last != 200 },
      Fact("{time} clock uncertainty", .lasting) { said, evidence in
        let least = evidence.global("epsilon").time ?? .zero
        let growth = (evidence.now - .zero + .seconds(1)) * (evidence.global("drift").int ?? 0) / 1_000_000
        return evidence.nodes.dropFirst().contains { evidence.condition(of: $0) != .down }
          && said.times[0].isRounded(from: min(max(said.times[0], least), least + growth))
      },
      Fact("{time} of commit wait left") { said, evidence in
        evidence.running.flatMap(evidence.world.timers).contains {
          $0.name == "wait" && said.times[0].isRounded(from: max(said.times[0], $0.due - evidence.now))
        }
      },
      Fact("{node} the interval misses the true time") { said, evidence in
        (evidence.world.node(said.nodes[0]).clock - evidence.now).magnitude > evidence.global("epsilon").time
          ?? .zero
      },
      Fact("{word} ran after {word} but its timestamp is lower") { said, evidence in
        guard let row = evidence.rows("external_order_violations").last else { return false }
        return said.words == ["second", "first"].map { "T\(row[$0] ?? .none)" }
          && row["second_stamp"]?.time ?? .zero < row["first_stamp"]?.time ?? .zero
      },
    ]
  }

  static var scripts: [[String]] {
    let chain = ["set workload off", "op app chain x y"]
    return [
      ["set wait off"] + chain + ["wait 100ms", "crash app wipe", "restart app", "wait 50ms"],
      chain + ["wait 20ms", "freeze west", "wait 1s"], ["clock west +50ms", "wait 10ms"],
      ["set safe_time off", "set workload off", "op app transfer x y", "wait 100ms", "op app audit west now"]
        + ["wait 30ms"],
    ]
  }
}

extension Evidence {
  /// The app writes a note for each one, and for nothing else.
  fileprivate var misorderedCommitCount: Int {
    (0..<world.traceCount).count { world.traceKind($0) == .note && world.traceEvent($0).node == NodeID(0) }
  }

  /// The sum of the balances in each audit's reply, in the order in which they returned.
  fileprivate var auditTotals: [Int] {
    let audits = world.history.filter { $0.kind == "audit" && $0.isAcknowledged }
    return audits.sorted { $0.endTraceIndex ?? 0 < $1.endTraceIndex ?? 0 }.map { audit in
      let amounts = "\(audit.output ?? .none)".split(separator: " ").filter { $0.contains("$") }
      return amounts.compactMap { Int($0.filter { $0 != "$" }) }.reduce(0, +)
    }
  }

  fileprivate func canCommit(on shard: String) -> Bool {
    running.contains { node in
      field("leads", of: node).list.contains(.text(shard)) && reach(of: node).count { $0.index > 0 } >= 2
    }
  }
}
