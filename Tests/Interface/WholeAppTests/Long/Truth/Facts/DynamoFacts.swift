import Engine

@testable import CoreSystems
@testable import Systems

extension Dynamo: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} version|versions of the cart", equals: \.currentClocks.count),
      Fact("{n} hinted handoff|handoffs pending") { said, evidence in
        said.counts[0] == evidence.nodes.flatMap(evidence.hints).count
      },
      Fact("{node} stands in for {node}") { said, evidence in
        evidence.hints(at: said.nodes[0]).contains(.text(evidence.world.roster.name(said.nodes[1])))
      },
      Fact("no quorum {node} has only {n} of the {n} responses") { said, evidence in
        let isWaiting = evidence.world.history.contains { $0.node == said.nodes[0] && !$0.isAcknowledged }
        return isWaiting && said.counts[0] < said.counts[1]
      },
      Fact("the read missed {word}") { said, evidence in
        let history = evidence.world.history
        let item = Value.text(said.words[0])
        return history.last?.output?.list.contains(item) == false
          && history.contains { $0.kind == "add" && $0.input == item }
      },
      Fact("writes without a context left siblings") { $1.hasWrittenWithoutContext },
      Fact("concurrent writes left siblings") { !$1.hasWrittenWithoutContext },
    ]
  }

  static var scripts: [[String]] {
    let partition = [
      "partition A B mia | C D E tom", "op mia add cart pen", "op tom add cart mug", "wait 1s",
    ]
    let writes = ["op mia add cart pen", "wait 1s", "op mia add cart mug", "wait 1s"]
    return [
      [
        "set r 1", "set w 1", "crash C wipe", "restart C", "wait 2447ms", "crash A wipe", "restart A",
        "wait 1138ms",
      ],
      ["set workload off"] + partition + ["op mia read cart", "wait 1s"],
      // Changing a setting afterward doesn't change what happened.
      ["set workload off"] + partition + ["set context off", "wait 10ms"],
      ["set workload off", "set context off"] + writes + ["set context on", "wait 10ms"],
      [
        "set workload off", "set n 5", "set r 5", "crash B", "op mia read cart", "wait 1s", "set r 1",
        "wait 1ms",
      ],
    ]
  }
}

extension Evidence {
  fileprivate func hints(at node: NodeID) -> [Value] { survivingField("hints", of: node).list }

  /// The inspector's version vectors, without those that another one includes.
  fileprivate var currentClocks: [CausalContext] {
    let values = nodes.flatMap { survivingField("clocks", of: $0).list }
    let clocks = Set(values.compactMap { CausalContext($0.description) })
    return Array(clocks).filter { clock in !clocks.contains { $0 != clock && $0.union(clock) == $0 } }
  }

  fileprivate var hasWrittenWithoutContext: Bool {
    let start = trace(.command).first { $0.command == .set(parameter: "context", to: .bool(false)) }?.time
    return world.history.contains { write in
      write.effect == .write && start.map { write.returned ?? now >= $0 } == true
    }
  }
}
