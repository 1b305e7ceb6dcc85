import Engine

/// A Lamport time with its node. This gives a total order, because the node decides between equal times.
struct LamportStamp: Comparable, Sendable {
  let time: Int
  let node: NodeID
  static func < (one: Self, other: Self) -> Bool {
    (one.time, one.node.index) < (other.time, other.node.index)
  }
}

/// One node's state in Lamport's mutual exclusion, which lets one node at a time into a critical section.
///
/// Lamport's rules need links that keep the order of messages. Then a later message from a node proves that
/// none of its older requests is still on its way. The links here can reorder, duplicate and lose messages.
/// So every message also contains its sender's open request, and a message that is older than the last one is
/// ignored. The times of one sender's messages always grow, so they serve as sequence numbers.
/// Source: Lamport, "Time, Clocks, and the Ordering of Events" (CACM 1978), its
/// five rules of mutual exclusion.
struct LamportMutex: Sendable {
  /// The last message of another node: when it was sent, and the time of the sender's open request.
  private struct Word: Sendable {
    var time = 0
    var asks: Int?
  }
  let id: NodeID
  private let others: [NodeID]
  private var words: [Word]
  /// This node's open request; nil if there is none.
  private(set) var own: LamportStamp?
  private(set) var isInside = false

  /// - Parameter nodes: All nodes, in the order of their ids.
  init(id: NodeID, nodes: [NodeID]) {
    self.id = id
    others = nodes.filter { $0 != id }
    words = nodes.map { _ in Word() }
  }

  mutating func ask(at time: Int) { own = LamportStamp(time: time, node: id) }  // rule 1
  mutating func enter() { isInside = true }
  mutating func leave() { (own, isInside) = (nil, false) }  // rule 3

  /// Records the sender's open request from a message that was sent at `time` (rules 2 and 4).
  mutating func hear(_ asks: Int?, from sender: NodeID, at time: Int) {
    if time > words[sender.index].time { words[sender.index] = Word(time: time, asks: asks) }
  }

  /// All known requests, oldest first.
  var queue: [LamportStamp] {
    let known = others.compactMap { other in
      words[other.index].asks.map { LamportStamp(time: $0, node: other) }
    }
    return (known + (own.map { [$0] } ?? [])).sorted()
  }
  var isFirst: Bool { own != nil && queue.first == own }
  /// The nodes that have sent nothing later than this node's own request.
  private var unheard: [NodeID] {
    guard let own else { return [] }
    return others.filter { LamportStamp(time: words[$0.index].time, node: $0) < own }
  }
  /// Rule 5: its own request is the oldest, and every other node has sent something later.
  var mayEnter: Bool { isFirst && unheard.isEmpty }
  /// The nodes that this node must wait for before it may enter.
  var obstacles: [NodeID] {
    guard let own else { return [] }
    let silent = unheard
    let older = queue.filter { $0 < own }.map(\.node)
    return others.filter { silent.contains($0) || older.contains($0) }
  }
}
