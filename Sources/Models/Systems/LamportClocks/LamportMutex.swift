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
/// requests is still in flight. Our links can reorder, duplicate and drop messages. To compensate, every
/// message also carries its sender's outstanding request, and stale messages are ignored. A sender's
/// timestamps always increase, so they double as sequence numbers.
///
/// Source: the five rules of mutual exclusion in Lamport, "Time, Clocks, and the Ordering of Events" (CACM
/// 1978).
struct LamportMutex: Sendable {
  /// The timestamps of a peer's latest message and of the peer's outstanding request.
  private struct PeerState: Sendable {
    var time = 0
    var requestTime: Int?
  }

  let id: NodeID
  private let peers: [NodeID]
  private var peerStates: [PeerState]
  /// This node's outstanding request, if any.
  private(set) var ownRequest: LamportStamp?
  private(set) var isInCriticalSection = false

  /// - Parameter nodes: Every node, ordered by ID.
  init(id: NodeID, nodes: [NodeID]) {
    self.id = id
    peers = nodes.filter { $0 != id }
    peerStates = nodes.map { _ in PeerState() }
  }

  mutating func requestLock(at time: Int) { ownRequest = LamportStamp(time: time, node: id) }  // rule 1
  mutating func enter() { isInCriticalSection = true }

  /// Leaves the critical section and withdraws the request (rule 3).
  mutating func leave() {
    ownRequest = nil
    isInCriticalSection = false
  }

  /// Records the sender's outstanding request, unless a later message has already arrived (rules 2 and 4).
  mutating func record(requestTime: Int?, from sender: NodeID, at time: Int) {
    if time > peerStates[sender.index].time {
      peerStates[sender.index] = PeerState(time: time, requestTime: requestTime)
    }
  }

  /// All known requests, oldest first.
  var queue: [LamportStamp] {
    var requests = peers.compactMap { peer in
      peerStates[peer.index].requestTime.map { LamportStamp(time: $0, node: peer) }
    }
    if let ownRequest { requests.append(ownRequest) }
    return requests.sorted()
  }

  var isFirstInQueue: Bool { ownRequest != nil && queue.first == ownRequest }

  /// The peers that haven't yet sent a message with a later timestamp than this node's request.
  var peersNotHeardFrom: [NodeID] {
    guard let ownRequest else { return [] }
    return peers.filter { LamportStamp(time: peerStates[$0.index].time, node: $0) < ownRequest }
  }

  /// Whether this node's request is the oldest, and every peer has sent a message with a later timestamp
  /// (rule 5).
  var mayEnter: Bool { isFirstInQueue && peersNotHeardFrom.isEmpty }

  /// The peers that this node is waiting for before it can enter.
  var blockingPeers: [NodeID] {
    guard let ownRequest else { return [] }
    let silentPeers = peersNotHeardFrom
    let peersAhead = queue.filter { $0 < ownRequest }.map(\.node)
    return peers.filter { silentPeers.contains($0) || peersAhead.contains($0) }
  }
}
