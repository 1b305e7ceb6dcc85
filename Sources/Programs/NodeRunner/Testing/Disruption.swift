import Engine

/// One fault in a test, from its start to its repair. Shrinking removes both together.
package struct Disruption: Equatable, Sendable {
  /// What goes wrong.
  package enum Effect: Equatable, Sendable {
    /// Cuts off these nodes from the others.
    case partition(minority: [NodeID])
    /// Arranges the nodes in a ring, where each can reach only the `reach` nearest ones in each direction.
    case ring([NodeID], reach: Int)
    case kill([NodeID])
    case pause([NodeID])
    case loss(percent: Int)
    case duplicate(percent: Int)
    /// Blocks the messages that a node sends to the other servers, or else those that they send to it.
    case oneWay(NodeID, isOutgoing: Bool)
    /// Drops the messages of one type. It's nil until the run has shown which types there are to choose from.
    case messageType(choice: Int, String?)
  }

  package var effect: Effect
  package var start: Instant
  package var end: Instant

  package init(_ effect: Effect, from start: Instant, to end: Instant) {
    self.effect = effect
    self.start = start
    self.end = end
  }

  /// The kind of fault, or nil if it had no effect.
  package var nemesis: Nemesis? {
    switch effect {
    case .partition, .ring: .partition
    case .kill: .kill
    case .pause: .pause
    case .loss: .loss
    case .duplicate: .duplicate
    case .oneWay: .oneWay
    case .messageType(_, let type): type == nil ? nil : .messageType
    }
  }

  func delayed(by delay: Duration) -> Disruption { Disruption(effect, from: start + delay, to: end + delay) }

  /// Returns the commands that start and repair the fault, in a cluster of this many servers.
  func commands(serverCount: Int) -> [Timed<Fault>] {
    onset(serverCount: serverCount).map { Timed(Position(start), $0) }
      + repair.map { Timed(Position(end), $0) }
  }

  private func onset(serverCount: Int) -> [Fault] {
    switch effect {
    case .partition(let minority):
      return [.partition([minority, (0..<serverCount).map(NodeID.init).filter { !minority.contains($0) }])]
    case .ring(let order, let reach):
      // A node can reach everyone it shares a side with, so each side is an arc of the ring.
      let arcs = order.indices.map { first in (first...first + reach).map { order[$0 % order.count] } }
      return [.partition(arcs)]
    case .kill(let nodes): return nodes.map { .crash($0, .plain) }
    case .pause(let nodes): return nodes.map { .freeze($0, for: nil) }
    case .loss(let percent): return [.link(.all, LinkChange(lossPPM: percent * 10_000))]
    case .duplicate(let percent): return [.link(.all, LinkChange(duplicatePPM: percent * 10_000))]
    case .oneWay(let node, let isOutgoing):
      return (0..<serverCount).map(NodeID.init).filter { $0 != node }.map {
        .cut(isOutgoing ? .one(from: node, to: $0) : .one(from: $0, to: node))
      }
    case .messageType: return []
    }
  }

  private var repair: [Fault] {
    switch effect {
    case .partition, .ring, .loss, .duplicate, .oneWay: [.heal]
    case .messageType: []
    case .kill(let nodes): nodes.map(Fault.restart)
    case .pause(let nodes): nodes.map(Fault.thaw)
    }
  }

  /// The same fault with one node fewer, in every possible way.
  var narrowed: [Disruption] {
    func subsets(of nodes: [NodeID]) -> [[NodeID]] {
      nodes.count > 1 ? nodes.map { removed in nodes.filter { $0 != removed } } : []
    }
    let effects: [Effect] =
      switch effect {
      case .partition(let minority): subsets(of: minority).map { .partition(minority: $0) }
      case .ring(let order, _): order.prefix(2).map { .partition(minority: [$0]) }
      case .kill(let nodes): subsets(of: nodes).map(Effect.kill)
      case .pause(let nodes): subsets(of: nodes).map(Effect.pause)
      case .loss, .duplicate, .oneWay, .messageType: []
      }
    return effects.map { Disruption($0, from: start, to: end) }
  }

  /// Describes the fault in a sentence.
  package func summary(in roster: Roster) -> String {
    let period = "From \(preciseText(start - .zero)) to \(preciseText(end - .zero))"
    switch effect {
    case .partition(let minority):
      return "\(period), a partition cuts off \(roster.list(minority)) from the other nodes."
    case .ring(let order, let reach):
      let neighbors = reach == 1 ? "its two neighbors" : "the \(reach) nearest nodes on each side"
      let names = order.map(roster.name).joined(separator: " ")
      return "\(period), a partition leaves a ring (\(names)) in which each node reaches only \(neighbors)."
    case .kill(let nodes): return "\(period), a crash takes down \(roster.list(nodes))."
    case .pause(let nodes): return "\(period), a pause freezes \(roster.list(nodes))."
    case .loss(let percent): return "\(period), the network drops \(percent)% of the messages."
    case .duplicate(let percent): return "\(period), the network duplicates \(percent)% of the messages."
    case .oneWay(let node, let isOutgoing):
      let ability =
        isOutgoing
        ? "hear the other nodes, but can't reach them" : "reach the other nodes, but can't hear them"
      return "\(period), \(roster.name(node)) can \(ability)."
    case .messageType(_, let type?): return "\(period), the network drops every \(type) message."
    case .messageType(_, nil): return "\(period), there's no type of message to drop."
    }
  }
}

extension Roster {
  /// Names nodes for a sentence, such as `n0, n1 and n3`.
  func list(_ ids: [NodeID]) -> String { listed(ids.map(name)) }
}
