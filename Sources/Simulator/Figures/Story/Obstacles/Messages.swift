import Engine

/// The messages that a narrator means: from whom, to whom, and of what kinds.
///
/// Leaving out the kinds accepts any. A client's message has its request's kind, and the answer's is `reply`.
public struct Messages: Sendable {
  /// One step of a route.
  struct Leg: Hashable, Sendable {
    let sender: NodeID
    let receiver: NodeID
    let kinds: [String]
    var isReply = false
  }

  /// Along a route, each message is sent because the one before it arrived.
  let routes: [[Leg]]

  /// Everyone who sends or receives them.
  let nodes: [NodeID]

  /// What each of the senders sends to each of the receivers, with no reply.
  public static func from(_ senders: [NodeID], to receivers: [NodeID], sending kinds: String...) -> Messages {
    let routes = senders.flatMap { sender in receivers.map { legs(along: [sender, $0], kinds) } }
    return Messages(routes: routes, nodes: routes.isEmpty ? [] : senders + receivers)
  }

  /// The requests from each of the callers to each of the callees, and their replies.
  public static func calls(
    from callers: [NodeID], to callees: [NodeID], sending kinds: String..., reply: String...
  ) -> Messages {
    let paths = callers.flatMap { caller in callees.map { [caller, $0] } }
    let routes = paths.map { legs(along: $0, kinds) + replies(along: $0, reply) }
    return Messages(routes: routes, nodes: routes.isEmpty ? [] : callers + callees)
  }

  /// What each node of a path passes on to the next. There's no way back unless a `reply` is named.
  public static func along(_ path: [NodeID], sending kinds: String..., reply: String...) -> Messages {
    let back = reply.isEmpty ? [] : replies(along: path, reply)
    return Messages(routes: [legs(along: path, kinds) + back], nodes: path)
  }

  /// Whatever some nodes send to each other.
  public static func among(_ ids: [NodeID]) -> Messages { from(ids, to: ids) }

  public static func all(_ parts: [Messages]) -> Messages {
    Messages(routes: parts.flatMap(\.routes), nodes: parts.flatMap(\.nodes))
  }

  private static func legs(along path: [NodeID], _ kinds: [String], areReplies: Bool = false) -> [Leg] {
    zip(path, path.dropFirst()).filter { $0 != $1 }.map {
      Leg(sender: $0, receiver: $1, kinds: kinds, isReply: areReplies)
    }
  }

  private static func replies(along path: [NodeID], _ kinds: [String]) -> [Leg] {
    legs(along: path.reversed(), kinds, areReplies: true)
  }
}
