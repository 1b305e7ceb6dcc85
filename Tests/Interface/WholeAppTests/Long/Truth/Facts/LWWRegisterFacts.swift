import Engine
import Figures

@testable import Systems

extension LWWRegister: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} write|writes acknowledged but lost") { said, evidence in
        // `DataLossTests` checks the exact count.
        let total = evidence.world.history.count { $0.effect == .write && $0.isAcknowledged }
        return said.counts[0] >= evidence.rows("lost_acked").count && said.counts[0] <= total
      },
      Fact("{n} discarded in a conflict") { said, evidence in
        // One write has to have won. `DataLossTests` checks the exact count.
        said.counts[0] < evidence.world.history.map(\.attempts).reduce(0, +)
      },
      Fact("some are at risk") { _, evidence in
        evidence.world.history.contains {
          $0.effect == .write && !$0.isAcknowledged && evidence.condition(of: $0.node) == .frozen
        }
      },
      Fact("{time} clock skew", .lasting) { said, evidence in
        let clocks = evidence.nodes.map { evidence.world.node($0).clock }.sorted()
        return said.times[0].isRounded(from: clocks[clocks.count - 1] - clocks[0])
      },
      Fact("{node} {time} fast|slow") { said, evidence in
        said.times[0].isRounded(from: (evidence.world.node(said.nodes[0]).clock - evidence.now).magnitude)
      },
      Fact("at {time} {node} wrote {word}") { said, evidence in
        let arrivals = evidence.trace(.receive).filter { $0.peer == said.nodes[0] } + evidence.trace(.serve)
        let times: [Duration] = arrivals.map { $0.time - Instant.zero }
        return evidence.writes(of: said.words[0]).contains { $0.client == said.nodes[0] }
          && times.contains { ($0 - said.times[0]).magnitude < .milliseconds(1) }
      },
      Fact("at {time} {node} wrote {word} stamped {time} by {node}") { said, evidence in
        let errors = evidence.errors(ofTimestamp: said.times[1], on: said.nodes[1], at: said.times[0])
        // A hybrid timestamp can be ahead of the clock.
        let isExact = evidence.global("stamp") == .text("clock")
        return errors.contains { $0 >= .milliseconds(-1) && (!isExact || $0 <= .milliseconds(1)) }
      },
      Fact("{word} is kept") { $1.holders(of: $0.words[0]) == $1.nodes },
      Fact("{word} is only on {node}") { $1.holders(of: $0.words[0]).contains($0.nodes[0]) },
      Fact("{word} is lost|replaced|discarded") { said, evidence in
        // The same value can be written twice.
        evidence.holders(of: said.words[0]).isEmpty || evidence.writes(of: said.words[0]).count > 1
      },
      Fact("{word} is lost") { $1.writes(of: $0.words[0]).contains(where: \.isAcknowledged) },
    ]
  }

  /// The thawed replica stamps an old, timed-out write, which is concurrent with the one that it beats.
  static var scripts: [[String]] { [["wait 2200ms", "freeze A", "wait 1600ms", "thaw A", "wait 100ms"]] }
}

extension Evidence {
  fileprivate func writes(of value: String) -> [Operation] {
    world.history.filter { $0.effect == .write && $0.input == .text(value) }
  }

  /// Returns the nodes that have a value on their disks.
  fileprivate func holders(of value: String) -> [NodeID] {
    nodes.filter { world.disk(of: $0).contains { $0.value.list.first == .text(value) } }
  }
}
