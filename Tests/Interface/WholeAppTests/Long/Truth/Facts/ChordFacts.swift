import Engine

@testable import Systems

/// What the diagram can say, and how to tell whether it's true. `StatementTests` checks these under faults.
extension Chord: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} hop|hops in this lookup") { said, evidence in
        evidence.lookupPaths.contains { $0.count == said.counts[0] + 1 }
      },
      Fact("{n} wrong successor|successors") { $0.counts[0] == $1.ringMembers.count(where: $1.isMisled) },
      Fact("wrong successor at {node}") { $1.isMisled($0.nodes[0]) },
      Fact("{n} separate rings") { said, evidence in
        // A walk that's long enough ends up going around a ring, unless it comes to a dead node.
        let count = evidence.nodes.count
        let rings = evidence.ringMembers.map {
          Set(sequence(first: $0, next: evidence.successor).prefix(2 * count + 1).dropFirst(count))
        }
        return Set(rings).subtracting([[]]).count == said.counts[0]
      },
      Fact("key {n} {node}") { said, evidence in
        evidence.lastLookup?.words[1].text == "\(said.counts[0])"
          && evidence.lastLookup?.client == said.nodes[0]
      },
      Fact("{node} {node} which answered") { said, evidence in
        evidence.lookupPaths.contains { $0.suffix(2) == said.nodes }
      },
      Fact("answered {node}") { $1.lastLookup?.output == .text($1.world.roster.name($0.nodes[0])) },
      Fact("key {n} {...} answered {node} instead of {node}") { said, evidence in
        let owner = evidence.world.node(said.nodes[1])
        return evidence.first(of: said.nodes, from: said.counts[0]) == owner.id
          && (owner.condition != .down || owner.since > evidence.lastLookup?.invoked ?? .zero)
      },
      Fact("in progress") { $1.lastLookup?.status == .pending },
      Fact("with no answer") { $1.lastLookup?.status == .unknown },
      Fact("table of {node} lost in the crash") { $1.condition(of: $0.nodes[0]) == .down },
      Fact("table of {node} {...} successor|successors {node}") {
        $1.successor(of: $0.nodes[0]) == $0.nodes[1]
      },
      Fact("{node} not joined") { !$1.ringMembers.contains($0.nodes[0]) },
    ]
  }

  static var scripts: [[String]] {
    [["set workload off", "op N8 lookup 54", "wait 50ms", "crash N8", "wait 500ms"]]
  }
}

extension Evidence {
  fileprivate var ringMembers: [NodeID] { liveNodes.filter { field("status", of: $0) == .text("member") } }

  fileprivate func successor(of node: NodeID) -> NodeID? {
    condition(of: node) == .down ? nil : world.roster.id(named: field("successor", of: node).description)
  }

  fileprivate func isMisled(_ node: NodeID) -> Bool {
    successor(of: node) != first(of: ringMembers, from: place(of: node) + 1)
  }

  /// Returns the first of some nodes that's at or after a key.
  fileprivate func first(of nodes: [NodeID], from key: Int) -> NodeID? {
    let sorted = nodes.sorted { place(of: $0) < place(of: $1) }
    return sorted.first { place(of: $0) >= key } ?? sorted.first
  }

  private func place(of node: NodeID) -> Int { Int(world.roster.name(node).dropFirst()) ?? 0 }

  /// The last lookup that a node took on.
  fileprivate var lastLookup: Operation? {
    guard let run = world as? Simulation<Chord> else { return nil }
    for index in (0..<run.traceCount).reversed() where run.traceKind(index) == .serve {
      guard case .request(.lookup, let call)? = run.content(ofRecord: index) else { continue }
      if run.operation(call.number).status != .refused { return run.operation(call.number) }
    }
    return nil
  }

  /// The ways that its messages took. A timeout can make it branch.
  fileprivate var lookupPaths: [[NodeID]] {
    guard let run = world as? Simulation<Chord>, let request = lastLookup else { return [] }
    var paths = [[request.client]]
    let start = (0..<run.traceCount).partitioningIndex { run.traceEvent($0).time >= request.invoked }
    for index in start..<run.traceCount where run.traceKind(index) == .receive {
      guard case .find(let lookup, _)? = run.content(ofRecord: index)?.message,
        lookup.call?.number == request.number, let name = run.traceEvent(index).message
      else { continue }
      paths += paths.filter { $0.last == name.from }.map { $0 + [name.to] }
    }
    return rows("faults").isEmpty ? paths.suffix(1) : paths
  }
}
