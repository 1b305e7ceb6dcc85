import Engine

/// Benchmark workload W2: 1,000 gossiping nodes. Ten times a second, each sends the highest number it knows
/// to three random peers.
///
/// It exercises only messages, message loss and one timer per node.
struct Gossip: System {
  static let description = SystemDescription.workload(
    name: "gossip-thousand", version: 1, title: "A thousand nodes that tell three others", nodes: 1_000)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Member {
    Member(nodeCount: nodes.count)
  }

  /// A node that increments its number in each round and gossips it.
  struct Member: WorkloadNode {
    enum Message: NamedKinds {
      case rumor(Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case round }

    let nodeCount: Int
    var value = 0

    mutating func start(_ io: inout Effects<Self>) {
      io.setTimer(.round, after: .microseconds(io.random.microseconds(0, through: 100_000)))
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      value += 1
      for _ in 0..<3 {
        // Pick uniformly among the other nodes by skipping over this node's index.
        let other = Int(io.random.below(Int64(nodeCount - 1)))
        io.send(.rumor(value), to: NodeID(other >= io.id.index ? other + 1 : other))
      }
      io.setTimer(.round, after: .microseconds(io.random.microseconds(90_000, through: 110_000)))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      guard case .rumor(let peerValue) = message else { return }
      value = max(value, peerValue)
    }
  }
}
