import Engine

/// Benchmark workload W3: 200 groups of five nodes, in which each heartbeat from a leader resets the election
/// timers of its four followers.
///
/// It measures the cost of timers that almost never fire.
struct TimerChurn: System {
  static let description = SystemDescription.workload(
    name: "timer-churn", version: 1, title: "Heartbeats that set timers anew", nodes: 1_000)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> GroupMember {
    GroupMember(leader: NodeID(id.index / 5 * 5), maxStartDelay: 50_000, respondsToHeartbeats: false)
  }
}

/// Benchmark workload W4: five nodes that exchange heartbeats and responses like an idle Raft cluster.
///
/// It models only that traffic and the election timers. The timing follows Ongaro & Ousterhout, USENIX ATC
/// 2014, section 9.3.
struct RaftShaped: System {
  static let description = SystemDescription.workload(
    name: "raft-shaped", version: 1, title: "Five nodes with heartbeats and answers", nodes: 5)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> GroupMember {
    GroupMember(leader: NodeID(0), maxStartDelay: 0, respondsToHeartbeats: true)
  }
}

/// A node in a group of five: either the leader or one of its followers.
struct GroupMember: WorkloadNode {
  enum Message: NamedKinds {
    case heartbeat, answer
  }

  enum Timer: String, CaseIterable, NamedKinds { case heartbeat, election }

  let leader: NodeID
  /// The maximum delay before the leader's first heartbeat, in microseconds.
  let maxStartDelay: Int64
  let respondsToHeartbeats: Bool
  var messagesReceived = 0

  mutating func start(_ io: inout Effects<Self>) {
    if io.id == leader {
      io.setTimer(.heartbeat, after: .microseconds(io.random.microseconds(0, through: maxStartDelay)))
    } else {
      resetElectionTimer(&io)
    }
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    guard timer == .heartbeat else {
      resetElectionTimer(&io)
      return
    }
    for follower in 1..<5 { io.send(.heartbeat, to: NodeID(leader.index + follower)) }
    io.setTimer(.heartbeat, after: .milliseconds(50))
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    messagesReceived += 1
    guard message == .heartbeat else { return }
    resetElectionTimer(&io)
    if respondsToHeartbeats { io.send(.answer, to: sender) }
  }

  private func resetElectionTimer(_ io: inout Effects<Self>) {
    io.setTimer(.election, after: .microseconds(io.random.microseconds(150_000, through: 300_000)))
  }
}
