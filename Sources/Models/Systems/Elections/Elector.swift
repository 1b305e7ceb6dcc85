import Engine

/// A process that runs an election algorithm, with the failure detector that the textbooks take for granted.
struct Elector: Node {
  enum Message: Hashable, NamedKinds {
    /// Proposes an ID, which in the bully algorithm is always the sender's.
    case election(Int)
    /// Announces the winner's ID around the ring.
    case elected(Int)
    /// Tells a process on the ring that it needn't skip this one.
    indirect case ack(Message)
    case ok, coordinator, heartbeat
  }

  enum Timer: Hashable, NamedKinds {
    case skip(Message)
    case answer, announcement, startup, heartbeat, suspect
  }

  enum Request: ClientRequest {
    case elect

    static var usages: [Usage] { [Usage("elect", [], "gives up on the leader, and starts an election")] }

    init?(words: [Word]) {
      guard words.map(\.text) == ["elect"] else { return nil }
      self = .elect
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  static let heartbeatInterval = Duration.milliseconds(500)

  /// The most that's added at random to the failure detector's timeout.
  static let spreadMilliseconds: Int64 = 1_000

  var election: any ElectionAlgorithm
  let hasRestarted: Bool

  var isLeader: Bool { election.leader == election.me }

  mutating func start(_ io: inout Effects<Self>) {
    if hasRestarted {
      io.report(ElectionDecision.rejoin)
      election.start(&io)
    } else {
      election.leader = election.settings.incumbent
      // The failure detector waits a moment, because its settings aren't final until time has passed.
      io.setTimer(.startup, after: .milliseconds(1))
    }
  }

  mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
    io.reply(.none, to: call)
    election.start(&io)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    let wasLeader = isLeader
    let ids = election.settings.ids
    if message != .heartbeat {
      election.receive(message, from: sender, &io)
    } else if !election.isElecting, ids[sender] >= ids[election.leader ?? election.me] {
      // Following the higher of two leaders is what reunites the sides of a partition.
      election.recognize(sender, &io)
    }
    if wasLeader, !isLeader, let leader = election.leader {
      io.report(ElectionDecision.stepDown(for: leader))
    }
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    switch timer {
    case .startup where !isLeader: if !election.isElecting { election.expectNews(&io) }
    case .startup, .heartbeat:
      guard isLeader, election.settings.hasHeartbeats else { return }
      io.broadcast(.heartbeat, to: election.settings.nodes.filter { $0 != election.me })
      io.setTimer(.heartbeat, after: Self.heartbeatInterval)
    case .suspect:
      io.report(election.isElecting ? ElectionDecision.retry : .suspect(election.leader))
      election.start(&io)
    case .answer, .announcement, .skip: election.wake(timer, &io)
    }
  }
}

/// One process's part in choosing a leader.
protocol ElectionAlgorithm: Sendable {
  var me: NodeID { get }
  var settings: Elections { get set }
  /// The process that it takes for the leader, or nil until it learns who has won.
  var leader: NodeID? { get set }
  var isElecting: Bool { get }

  /// Gives up on the leader, if there is one, and calls an election.
  mutating func start(_ io: inout Effects<Elector>)
  mutating func receive(_ message: Elector.Message, from sender: NodeID, _ io: inout Effects<Elector>)
  mutating func wake(_ timer: Elector.Timer, _ io: inout Effects<Elector>)
}

extension ElectionAlgorithm {
  var id: Int { settings.ids[me] }

  /// Accepts a leader, and starts to send heartbeats or to expect them.
  mutating func recognize(_ node: NodeID, _ io: inout Effects<Elector>) {
    leader = node
    guard node == me else { return expectNews(&io) }
    io.cancel(.suspect)
    if settings.hasHeartbeats { io.setTimer(.heartbeat, after: Elector.heartbeatInterval) }
  }

  /// Restarts the failure detector. Its timeout is random, so that the processes don't all start at once.
  func expectNews(allowing extra: Duration = .zero, _ io: inout Effects<Elector>) {
    guard settings.hasHeartbeats else { return }
    let spread = Duration.milliseconds(io.random.below(Elector.spreadMilliseconds))
    io.setTimer(.suspect, after: Elector.heartbeatInterval * 3 + spread + extra)
  }
}
