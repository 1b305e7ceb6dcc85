import Engine

/// Benchmark workload W3: 200 groups of five nodes, in which each heartbeat from a leader resets the election
/// timers of its four followers.
///
/// It measures the cost of timers that almost never fire.
struct TimerChurn: System {
  static let description = SystemDescription.workload(
    name: "timer-churn", version: 1, title: "Heartbeats that set timers anew", nodes: 1_000)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> GroupMember {
    GroupMember(leader: NodeID(id.index / 5 * 5), startsWithin: 50_000, answers: false)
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
    GroupMember(leader: NodeID(0), startsWithin: 0, answers: true)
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
  let startsWithin: Int64
  let answers: Bool
  var count = 0

  mutating func start(_ io: inout Effects<Self>) {
    if io.id == leader {
      io.setTimer(.heartbeat, after: .microseconds(io.random.microseconds(0, through: startsWithin)))
    } else {
      waitForLeader(&io)
    }
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    guard timer == .heartbeat else {
      waitForLeader(&io)
      return
    }
    for follower in 1..<5 { io.send(.heartbeat, to: NodeID(leader.index + follower)) }
    io.setTimer(.heartbeat, after: .milliseconds(50))
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    count += 1
    guard message == .heartbeat else { return }
    waitForLeader(&io)
    if answers { io.send(.answer, to: sender) }
  }

  private func waitForLeader(_ io: inout Effects<Self>) {
    io.setTimer(.election, after: .microseconds(io.random.microseconds(150_000, through: 300_000)))
  }
}
