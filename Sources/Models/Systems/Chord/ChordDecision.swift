import Engine

/// The ways in which a node's successor changes.
enum ChordDecision: Reportable {
  case skip(NodeID, to: NodeID)
  case runOut(after: NodeID, guess: NodeID?)
  case adopt(NodeID)
  case rediscover(NodeID)
  /// The keys run clockwise. They're nil unless the successor still counted them as its own.
  case join(before: NodeID, keys: (first: Int, last: Int)?)
  case startRing

  var telling: Telling? {
    switch self {
    case .skip(let silent, let next):
      Telling(
        "got no reply from \(silent), and moved on to \(next), the next successor on its list",
        repeated: "got no reply, and moved down the successor list {} times")
    case .runOut(let silent, let guess?):
      Telling("got no reply from \(silent) and had no successors left, so it fell back on \(guess)")
    case .runOut(let silent, nil): Telling("got no reply from \(silent), the last node that it knew")
    case .adopt(let node):
      Telling("found a closer successor, \(node)", repeated: "found a closer successor {} times")
    case .rediscover(let node):
      Telling(
        "asked a well-known node for its place on the ring, and learned of \(node)",
        repeated: "learned of a closer node through a well-known one {} times")
    case .join(let next, let keys?) where keys.first == keys.last:
      Telling("joined the ring, to take over key \(keys.last) from its successor, \(next)")
    case .join(let next, let keys?):
      Telling("joined the ring, to take over keys \(keys.first) to \(keys.last) from its successor, \(next)")
    case .join(let next, nil): Telling("joined the ring, with \(next) as its successor")
    case .startRing: Telling("found no well-known node to join through, so it started a ring of its own")
    }
  }
}
