import Engine

/// The bully algorithm as textbooks give it: ask every higher process, and take over if none of them answers.
///
/// The ring algorithm is in `RingElection.swift`. `Elector.swift` has the node that runs either one, with its
/// messages, timers and failure detector.
struct BullyElection: ElectionAlgorithm {
  enum Phase: Equatable {
    case idle
    /// It has sent an election message to these processes, and none has answered.
    case asking([NodeID])
    /// This higher process has answered, so someone else will win.
    case outranked(by: NodeID)
  }

  let me: NodeID
  var settings: Elections
  var leader: NodeID?
  private(set) var phase = Phase.idle

  var isElecting: Bool { phase != .idle }
  private var higher: [NodeID] { settings.nodes.filter { settings.ids[$0] > id } }
  private var lower: [NodeID] { settings.nodes.filter { settings.ids[$0] < id } }

  mutating func start(_ io: inout Effects<Elector>) {
    ask(higher.filter { settings.asksOldLeader || $0 != leader }, &io)
  }

  mutating func receive(_ message: Elector.Message, from sender: NodeID, _ io: inout Effects<Elector>) {
    switch message {
    case .election:
      io.send(.ok, to: sender)
      if !isElecting { ask(higher, &io) }
    case .ok:
      guard case .asking = phase else { return }
      io.report(ElectionDecision.giveWay(to: sender))
      leader = nil
      enter(.outranked(by: sender), &io)
      // The winner has a timeout of its own to wait out first.
      io.setTimer(.announcement, after: settings.timeout * 3)
    case .coordinator:
      enter(.idle, &io)
      recognize(sender, &io)
    default: break
    }
  }

  mutating func wake(_ timer: Elector.Timer, _ io: inout Effects<Elector>) {
    if timer == .answer {
      io.report(ElectionDecision.winUnanswered)
      win(&io)
    } else {
      io.report(ElectionDecision.retry)
      ask(higher, &io)
    }
  }

  private mutating func ask(_ processes: [NodeID], _ io: inout Effects<Elector>) {
    guard !processes.isEmpty else {
      io.report(ElectionDecision.winUnopposed)
      return win(&io)
    }
    // A sitting leader stays in office unless someone answers.
    if leader != me { leader = nil }
    enter(.asking(processes), &io)
    io.broadcast(.election(id), to: processes)
    io.setTimer(.answer, after: settings.timeout)
  }

  private mutating func win(_ io: inout Effects<Elector>) {
    enter(.idle, &io)
    recognize(me, &io)
    io.broadcast(.coordinator, to: lower)
  }

  /// Changes the phase, and stops the timer of the previous one.
  private mutating func enter(_ next: Phase, _ io: inout Effects<Elector>) {
    phase = next
    for timer in [Elector.Timer.suspect, .answer, .announcement] { io.cancel(timer) }
  }
}
