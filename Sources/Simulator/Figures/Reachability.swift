import Engine

extension LinkSnapshot {
  /// Whether no message can get through, because of a cut, a partition or total loss.
  public var isDown: Bool { isCut || isPartitioned || lossPPM >= 1_000_000 }

  /// Whether nothing is getting through, because the link is down or is cut for everything that it carries.
  public var isBlocked: Bool { isDown || isEveryUsedKindCut }

  /// Whether it loses more messages than it did at the start of the run.
  public var isLossy: Bool { lossPPM > defaultLossPPM }

  /// Whether it's slower than it was at the start of the run.
  public var isSlow: Bool { delay.typical > defaultDelay.typical }

  /// Returns whether no message of one kind can get through.
  public func blocks(_ kind: String) -> Bool { isDown || cutKinds.contains(kind) }
}

extension WorldView {
  /// Returns whether `sender` is running and its messages can get to `receiver`, which is running too.
  ///
  /// If the link carries several kinds of message, this only means that some of them can. To claim that a
  /// protocol can make progress, name the kinds that it needs.
  public func canSend(from sender: NodeID, to receiver: NodeID) -> Bool {
    condition(of: sender) == .up && condition(of: receiver) == .up
      && (sender == receiver || !link(from: sender, to: receiver).isBlocked)
  }

  /// Returns whether messages of one kind can get from one running node to another.
  public func canSend(_ kind: String, from sender: NodeID, to receiver: NodeID) -> Bool {
    assert(schema.allMessageKinds.contains(kind), "There's no message called \(kind).")
    return condition(of: sender) == .up && condition(of: receiver) == .up
      && (sender == receiver || !link(from: sender, to: receiver).blocks(kind))
  }

  /// Returns whether a request can get to `receiver`, and its reply can get back.
  public func canSend(_ kind: String, from sender: NodeID, to receiver: NodeID, reply: String) -> Bool {
    canSend(kind, from: sender, to: receiver) && canSend(reply, from: receiver, to: sender)
  }

  /// Returns whether both nodes are running and can exchange messages in both directions.
  public func canTalk(_ first: NodeID, _ second: NodeID) -> Bool {
    canSend(from: first, to: second) && canSend(from: second, to: first)
  }

  /// Returns whether any of these nodes can get a reply from more than half of them, counting itself.
  public func hasConnectedMajority(of ids: [NodeID], sending kind: String, reply: String) -> Bool {
    ids.contains { id in ids.count { canSend(kind, from: id, to: $0, reply: reply) } * 2 > ids.count }
  }

  /// Returns whether a node is down with an empty disk.
  public func isWiped(_ id: NodeID) -> Bool { condition(of: id) == .down && node(id).crash == .wipe }
}
