import Engine

/// Benchmark workload W1: pairs of nodes that bounce a message back and forth.
///
/// It measures the cost of a message and nothing else.
struct PingPong: System {
  static let description = SystemDescription.workload(
    name: "ping-pong", version: 1, title: "Pairs that pass a ball to and fro", nodes: 200)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Player {
    Player(partner: NodeID(id.index ^ 1), servesFirst: id.index % 2 == 0)
  }

  /// A node that returns every ball it receives.
  struct Player: WorkloadNode {
    enum Message: NamedKinds {
      case ball(Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case none }

    let partner: NodeID
    let servesFirst: Bool
    var messagesReceived = 0

    mutating func start(_ io: inout Effects<Self>) {
      if servesFirst { io.send(.ball(0), to: partner) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      guard case .ball(let number) = message else { return }
      messagesReceived += 1
      io.send(.ball(number + 1), to: sender)
    }
  }
}
