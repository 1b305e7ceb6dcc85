import Engine

/// The faults that got in the way of some messages, or of a node's own work, and are still in force.
///
/// It's where a narrator gets the words for a fault, so that none is named merely for being in force. Get one
/// from `obstacle(to:)`, put its `clause` in a sentence, and add `citing(_:)` to the `Symptom`.
public struct Obstacle: Sendable {
  /// What it does to the messages, mildest first.
  public enum Effect: Comparable, Sendable { case delays, dropsSome, holds, dropsAll }

  /// The worst of its faults' effects.
  public let effect: Effect

  /// A clause in the past tense, such as `n2 was down and n3 was cut off from n1`.
  public let clause: String

  /// The clause as it starts a sentence. A node's name keeps its case.
  public let opening: String

  /// What bears out each part of the clause.
  package let citations: [Citation]

  /// Whether nothing gets through.
  public var isOutage: Bool { effect >= .holds }
  public var losesMessages: Bool { effect == .dropsSome || effect == .dropsAll }

  /// The obstacle, unless it only delays messages, or drops some of them.
  public var asOutage: Obstacle? { isOutage ? self : nil }

  /// The latest message that ran into it. There's none if it only kept a node from sending.
  public var witness: Evidence { .record(citations.filter { $0.message != nil }.map(\.record).max()) }
}

/// A clause on why something failed, which may or may not name an obstacle.
public struct FailureCause: Sendable {
  public let clause: String
  public let obstacle: Obstacle?

  public init(_ clause: String, citing obstacle: Obstacle? = nil) {
    self.clause = clause
    self.obstacle = obstacle
  }

  public init(obstacle: Obstacle) { self.init(obstacle.clause, citing: obstacle) }

  /// Returns the same cause, as part of a longer clause.
  public func worded(_ wording: (String) -> String) -> FailureCause {
    FailureCause(wording(clause), citing: obstacle)
  }
}

/// A record that shows what one move did.
package struct Citation: Hashable, Sendable {
  /// The index of the move in the trace.
  package var move: Int

  /// The index of the message's loss, receipt or send. For a node's own work, it's the move again.
  package var record: Int

  /// The message and its fate. Both are nil if the move stopped or slowed a node that had work to do.
  package var message: MessageName?
  package var fate: MessageFate.Kind?

  /// The node that the move stopped or slowed, or nil if it was a move on the network.
  package var node: NodeID?
}

extension World {
  /// Returns what the faults that are in force have done to some messages, or nil if they've done nothing.
  ///
  /// A message that was never sent, because its sender had stopped, counts too. If any of the faults is an
  /// outage, the milder ones are left out.
  ///
  /// - Complexity: O(n) in the run's moves. If a fault is in the way, it also reads a bounded part of the
  ///   trace.
  public func obstacle(to messages: Messages) -> Obstacle? {
    guard !isClear(messages) else { return nil }
    return obstacle(from: ObstacleSearch(in: self).findings(along: messages.routes), on: messages)
  }

  /// Returns only the faults that lost some of the messages, for a sentence that says that one was lost.
  public func obstacle(losing messages: Messages) -> Obstacle? {
    guard !isClear(messages) else { return nil }
    return obstacle(from: ObstacleSearch(in: self).losses(along: messages.routes), on: messages)
  }

  /// Returns which of some nodes are down or frozen or, if none is, which are slowed. It's for a sentence
  /// about work that they do unasked. A node can't have failed a request that never reached it.
  public func obstacle(toWorkOf ids: [NodeID]) -> Obstacle? {
    let troubled = unhealthy(among: ids)
    return troubled.isEmpty ? nil : obstacle(from: troubled.compactMap(ObstacleSearch(in: self).finding))
  }

  /// Returns whether no fault is in force on the way of some messages, whether or not any has been sent.
  ///
  /// It's for deciding that a problem is over. It says nothing about what caused one.
  public func isClear(_ messages: Messages) -> Bool {
    unhealthy(among: messages.nodes).isEmpty
      && (hasDefaultLinks || messages.routes.joined().allSatisfy(isLinkClear))
  }

  /// The nodes that are slowed down, in the order that they were.
  public var slowedNodes: [NodeID] {
    guard roster.ids.contains(where: { slowdown(of: $0) > 1 }) else { return [] }
    return faultPeriods.filter { $0.kind == .slow && $0.end == nil }.compactMap(\.node)
  }

  /// Returns those of some nodes that are down, frozen or slowed.
  public func unhealthy(among ids: [NodeID]) -> [NodeID] {
    ids.filter { condition(of: $0) != .up || slowdown(of: $0) > 1 }.uniqued()
  }

  func isLinkClear(for leg: Messages.Leg) -> Bool {
    let link = link(from: leg.sender, to: leg.receiver)
    let isKindCut = link.cutKinds.contains { leg.kinds.isEmpty || leg.kinds.contains($0) }
    return !(link.isDown || isKindCut || link.isLossy || link.isSlow || link.cloggedUntil != nil)
  }

  private func obstacle(from findings: [ObstacleSearch.Finding], on messages: Messages = .all([]))
    -> Obstacle?
  {
    guard let effect = findings.map(\.effect).max() else { return nil }
    let kept = effect >= .holds ? findings.filter { $0.effect >= .holds } : findings
    let clause = ObstacleWording(world: self, searched: messages.routes.flatMap(\.self)).clause(on: kept)
    let startsWithName = roster.ids.contains { clause.hasPrefix(name($0)) }
    return Obstacle(
      effect: effect, clause: clause, opening: startsWithName ? clause : clause.capitalizedFirst,
      citations: kept.map(\.citation).uniqued())
  }
}
