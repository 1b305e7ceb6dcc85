import Engine

/// A Lamport timestamp paired with its node, which breaks ties to give a total order.
struct LamportStamp: Comparable, Sendable {
  let time: Int
  let node: NodeID

  static func < (lhs: Self, rhs: Self) -> Bool {
    (lhs.time, lhs.node.index) < (rhs.time, rhs.node.index)
  }
}

/// One node's state in Lamport's mutual exclusion algorithm.
///
/// The algorithm assumes FIFO links, where a later message from a node proves that none of its earlier
/// requests is still in flight. Our links can reorder, duplicate and drop messages. So every message also
/// carries its sender's outstanding request, and stale messages are ignored. A sender's timestamps always
/// increase, so they double as sequence numbers.
///
/// Source: the five rules of mutual exclusion in Lamport, "Time, Clocks, and the Ordering of Events" (CACM
/// 1978).
struct LamportMutex: Sendable {
  /// What a peer's latest message said: when it was sent, and the timestamp of its outstanding request.
  private struct Word: Sendable {
    var time = 0
    var asks: Int?
  }

  let id: NodeID
  private let others: [NodeID]
  private var words: [Word]
  /// This node's outstanding request, if any.
  private(set) var own: LamportStamp?
  private(set) var isInside = false

  /// - Parameter nodes: Every node, ordered by ID.
  init(id: NodeID, nodes: [NodeID]) {
    self.id = id
    others = nodes.filter { $0 != id }
    words = nodes.map { _ in Word() }
  }

  mutating func ask(at time: Int) { own = LamportStamp(time: time, node: id) }  // rule 1
  mutating func enter() { isInside = true }

  /// Leaves the critical section and withdraws the request (rule 3).
  mutating func leave() {
    own = nil
    isInside = false
  }

  /// Records the sender's outstanding request, unless a later message has already arrived (rules 2 and 4).
  mutating func hear(_ requestTime: Int?, from sender: NodeID, at time: Int) {
    if time > words[sender.index].time { words[sender.index] = Word(time: time, asks: requestTime) }
  }

  /// All known requests, oldest first.
  var queue: [LamportStamp] {
    var requests = others.compactMap { other in
      words[other.index].asks.map { LamportStamp(time: $0, node: other) }
    }
    if let request = own { requests.append(request) }
    return requests.sorted()
  }

  var isFirst: Bool { own != nil && queue.first == own }

  /// The peers that haven't yet been heard from with a timestamp later than this node's request.
  private var unheard: [NodeID] {
    guard let request = own else { return [] }
    return others.filter { LamportStamp(time: words[$0.index].time, node: $0) < request }
  }

  /// Whether this node's request is the oldest, and every peer has sent a later message (rule 5).
  var mayEnter: Bool { isFirst && unheard.isEmpty }

  /// The peers that this node is waiting for before it can enter.
  var obstacles: [NodeID] {
    guard let request = own else { return [] }
    let silentPeers = unheard
    let peersAhead = queue.filter { $0 < request }.map(\.node)
    return others.filter { silentPeers.contains($0) || peersAhead.contains($0) }
  }
}
