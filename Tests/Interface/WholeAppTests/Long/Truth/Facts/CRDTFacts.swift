import Engine

@testable import Systems

extension CRDT: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} like|likes net|accepted", equals: \.netLikes),
      Fact("{n} of {n} replicas have the right total") { said, evidence in
        let values = evidence.nodes.map(evidence.value)
        return said.counts == [values.count { $0 == .int(evidence.netLikes) }, values.count]
      },
      Fact("{n} of {n} replicas are fully merged") { said, evidence in
        let values = evidence.nodes.map(evidence.value)
        // Such replicas agree with each other. Once every update is merged, all of them must agree.
        let largestGroup = values.map { value in values.count { $0 == value } }.max() ?? 0
        let isQuiet = evidence.hasMergedEverything
        return said.counts[1] == values.count && said.counts[0] <= largestGroup
          && (!isQuiet || said.counts[0] == values.count)
      },
      Fact("merged|total {n} down") { said, evidence in
        said.counts[0] == evidence.nodes.count { evidence.condition(of: $0) == .down }
      },
      Fact("{node} got the same update twice") { said, evidence in
        let updates = evidence.trace(.receive).filter { $0.node == said.nodes[0] }.compactMap(
          \.message?.original)
        return Set(updates).count < updates.count
      },
      Fact("{n} too many") { said, evidence in
        evidence.nodes.contains { evidence.value(of: $0) == .int(evidence.netLikes + said.counts[0]) }
      },
      Fact("missing {n}") { said, evidence in
        evidence.nodes.contains { evidence.value(of: $0) == .int(evidence.netLikes - said.counts[0]) }
      },
      Fact("a replica lost data so merging gives {n} instead of {n}") { said, evidence in
        // A merge can lose likes and unlikes, but it can't invent them.
        let requests = evidence.trace(.receive).compactMap(\.message?.kind)
        let possible = -requests.count { $0 == "unlike" }...requests.count { $0 == "like" }
        return possible.contains(said.counts[0]) && said.counts[0] != said.counts[1]
          && said.counts[1] == evidence.netLikes && !evidence.wipedNodes.isEmpty
      },
    ]
  }

  static var scripts: [[String]] {
    let likes = ["set workload off", "op ann like", "op ann like"]
    return [
      likes + [
        "wait 2s", "crash n1 wipe", "wait 10ms", "restart n1", "op ann like", "wait 200ms", "wait 5s",
      ],
      ["set type counter"] + likes + ["wait 2s", "crash n1 wipe", "restart n1", "wait 3s"],
      ["set type counter", "link n1>n2 dup 100%"] + likes + ["wait 2s"],
      // Neither an update in flight nor a disk carries likes over from before a change of type.
      likes + ["wait 1050ms", "crash n1", "set type or-set", "set type pn-counter", "restart n1", "wait 5s"],
    ]
  }
}

extension Evidence {
  /// The likes minus the unlikes that replicas have confirmed since the type last changed.
  fileprivate var netLikes: Int {
    var type = Value.text("pn-counter")
    var start = 0
    for record in trace(.command) {
      guard case .set("type", let value)? = record.command, value != type else { continue }
      type = value
      start = record.index
    }
    let events = (start..<world.traceCount).filter { world.traceKind($0) == .receive }
    let kinds = events.compactMap { world.traceEvent($0).message?.kind }
    let canDecrement = type == .text("pn-counter")
    return kinds.count { $0 == "like" } - (canDecrement ? kinds.count { $0 == "unlike" } : 0)
  }

  fileprivate func value(of node: NodeID) -> Value {
    let value = field("value", of: node)
    guard world.node(node).crash == .wipe else { return value }
    return value.int == nil ? .list([]) : .int(0)
  }

  /// Whether every replica has heard from every other one since the last request or fault took effect.
  fileprivate var hasMergedEverything: Bool {
    let start = (trace(.command).last?.time ?? .zero) + .seconds(1)
    let updates = trace(.receive).filter { $0.time > start }.compactMap(\.message).filter {
      $0.kind == "update"
    }
    return Set(updates.map { [$0.from, $0.to] }).count == nodes.count * (nodes.count - 1)
  }
}
