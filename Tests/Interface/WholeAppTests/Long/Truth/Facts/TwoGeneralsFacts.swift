import Engine

@testable import Systems

extension TwoGenerals: Audited {
  static var facts: [Fact] {
    [
      Fact("{time} until dawn") { said, evidence in
        if evidence.now == .zero {
          return said.times[0].isRounded(from: evidence.global("dawn").time ?? .zero)
        }
        return evidence.running.flatMap(evidence.world.timers).contains {
          $0.name == "dawn" && said.times[0].isRounded(from: $0.due - evidence.now)
        }
      },
      Fact("{n} of 2 generals attack", equals: { $0.latestAttackers.count }),
      Fact("{n} lone attack|attacks", .total) { said, evidence in
        let decisions = evidence.decisions
        let loneCount = decisions.count { decision in
          let others = decisions.filter {
            $0.general != decision.general && $0.isSimultaneous(with: decision)
          }
          let isSettled = !others.isEmpty || evidence.now - decision.time > .milliseconds(500)
          return decision.isAttack && isSettled && !others.contains(where: \.isAttack)
        }
        return said.counts[0] == loneCount
      },
      Fact("{n} of {n} messages delivered") { said, evidence in
        let arrivals = evidence.trace(.note).map(\.noteWords).filter {
          $0.first == "receives" && $0.last != "late"
        }
        return said.counts[1] == max(said.counts[0], (evidence.global("k").int ?? 0) + 1)
          && said.counts[0] == arrivals.last.flatMap { Int($0[2]) } ?? 0
      },
      Fact("{node} attacks|attacked alone") { $1.latestAttackers == $0.nodes },
      Fact("both attack") { $1.latestAttackers.count == 2 },
      Fact("neither general attacks") { $1.latestAttackers.isEmpty },
      Fact("only because the last message got through") { _, evidence in
        evidence.nodes.compactMap { evidence.field("knows", of: $0).int }.max()
          == (evidence.global("k").int ?? 0) + 1
      },
      Fact("the messenger was captured") { _, evidence in
        evidence.trace(.lost).last.map { ![.receiverDown, .receiverCrashed].contains($0.lossReason) } ?? false
      },
      Fact("nobody was there to get the message") { _, evidence in
        [.receiverDown, .receiverCrashed].contains(evidence.trace(.lost).last?.lossReason)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["drop g2>g1 ack#1", "wait 4500ms", "crash g1 wipe", "crash g2 wipe", "wait 1s"],
      ["set g1_rule first", "set g2_rule first", "drop g2>g1 ack#1", "wait 4500ms"],
      [
        "wait 1500ms", "crash g2", "wait 2700ms", "wait 500ms", "wait 8s", "restart g2", "wait 1s",
        "wait 10s",
      ],
      ["clock g1 +1s", "wait 8500ms", "wait 1s", "wait 5s"],
    ]
  }
}

extension Evidence {
  fileprivate struct Decision {
    let general: NodeID?
    let time: Instant
    let isAttack: Bool

    func isSimultaneous(with other: Decision) -> Bool { abs((time - other.time).inMicroseconds) <= 500_000 }
  }

  /// The decisions that the generals have noted.
  fileprivate var decisions: [Decision] {
    trace(.note).filter { ["attacks", "waits"].contains($0.noteWords.first) }.map {
      Decision(general: $0.node, time: $0.time, isAttack: $0.noteWords.first == "attacks")
    }
  }

  fileprivate var latestAttackers: [NodeID] {
    let all = decisions
    return all.filter { $0.isAttack && $0.isSimultaneous(with: all[all.count - 1]) }.compactMap(\.general)
  }
}
