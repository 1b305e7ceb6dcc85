import Engine

extension FailureDetector {
  /// Either the monitor or one of the nodes it watches.
  ///
  /// Nodes send heartbeats to a monitor, which suspects any node that stays silent for too long and clears
  /// the suspicion when it hears from the node again. With `detector fixed`, "too long" means `timeout`. With
  /// `detector phi`, it's the time that the suspicion level phi (see `PhiAccrual`) takes to reach
  /// `threshold`.
  struct Peer: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case heartbeat(Int)
    }

    enum Timer: Hashable, NamedKinds {
      case beat
      case suspect(NodeID)
    }

    /// What the monitor knows about a node.
    struct Watch: Sendable {
      let node: NodeID
      var lastHeartbeat: Instant
      var lastSequenceNumber = 0
      var detector: PhiAccrual
      var isSuspected = false
    }

    let id: NodeID
    /// The node to send heartbeats to, or nil on the monitor itself.
    let monitor: NodeID?
    private let watchedNodes: [NodeID]
    /// Whether this is the last node, the only one whose heartbeats can be late or irregular.
    private let isLastNode: Bool
    var settings: FailureDetector
    /// On the monitor, the state of each node that it watches.
    private(set) var watches: [Watch] = []
    private(set) var heartbeatsSent = 0
    /// Whether a heartbeat is due but is being held back, to simulate a busy node.
    private(set) var isBusy = false

    init(
      id: NodeID, monitor: NodeID?, watchedNodes: [NodeID], isLastNode: Bool, settings: FailureDetector
    ) {
      self.id = id
      self.monitor = monitor
      self.watchedNodes = watchedNodes
      self.isLastNode = isLastNode
      self.settings = settings
    }

    mutating func start(_ io: inout Effects<Self>) {
      if monitor != nil {
        sendHeartbeat(&io)
        return
      }
      let expectedGap = settings.heartbeatInterval.inMicroseconds
      for node in watchedNodes {
        let detector = PhiAccrual(capacity: settings.windowSize, expectedGap: expectedGap)
        watches.append(Watch(node: node, lastHeartbeat: io.monotonic, detector: detector))
        resetTimeout(watchIndex: watches.count - 1, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      guard case .heartbeat(let sequenceNumber) = message,
        let index = watches.firstIndex(where: { $0.node == sender })
      else { return }
      let gap = (io.monotonic - watches[index].lastHeartbeat).inMicroseconds
      // Don't sample the gap before a heartbeat that's reordered, duplicated or from a restarted node.
      if sequenceNumber > watches[index].lastSequenceNumber {
        if watches[index].lastSequenceNumber > 0 { watches[index].detector.add(gap) }
      }
      watches[index].lastSequenceNumber = sequenceNumber
      watches[index].lastHeartbeat = io.monotonic
      if watches[index].isSuspected {
        guard settings.clearsSuspicions else { return }
        clearSuspicion(watchIndex: index, &io)
      }
      resetTimeout(watchIndex: index, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .suspect(let node): suspect(node, &io)
      case .beat:
        let isLate =
          isLastNode && settings.latePercentage > 0 && !isBusy
          && io.random.chance(ppm: settings.latePercentage * 10_000)
        guard isLate else {
          sendHeartbeat(&io)
          return
        }
        isBusy = true
        let delay = io.random.duration(.zero...settings.maxLateness)
        io.note("is busy, so its heartbeat goes out \(delay) late")
        io.setTimer(.beat, after: delay)
      }
    }

    // MARK: Watched nodes

    private mutating func sendHeartbeat(_ io: inout Effects<Self>) {
      guard let monitor else { return }
      isBusy = false
      heartbeatsSent += 1
      io.send(.heartbeat(heartbeatsSent), to: monitor)
      var interval = settings.heartbeatInterval
      if isLastNode, settings.intervalDeviation > .zero {
        interval = max(.milliseconds(1), interval + settings.intervalDeviation * io.random.normal())
      }
      io.setTimer(.beat, after: interval)
    }

    // MARK: The monitor

    /// Restarts the timer that suspects a watched node unless another heartbeat arrives first.
    private func resetTimeout(watchIndex index: Int, _ io: inout Effects<Self>) {
      let timeout =
        switch settings.detector {
        case .fixed: settings.timeout
        case .phi:
          Duration.microseconds(
            watches[index].detector.silence(
              reaching: settings.threshold, minDeviation: settings.minDeviation.inMicroseconds))
        }
      io.setTimer(.suspect(watches[index].node), after: timeout)
    }

    private mutating func suspect(_ node: NodeID, _ io: inout Effects<Self>) {
      guard let index = watches.firstIndex(where: { $0.node == node }), !watches[index].isSuspected else {
        return
      }
      watches[index].isSuspected = true
      io.report(FailureDetectorDecision.suspect(node, silence: io.monotonic - watches[index].lastHeartbeat))
    }

    private mutating func clearSuspicion(watchIndex index: Int, _ io: inout Effects<Self>) {
      watches[index].isSuspected = false
      io.report(FailureDetectorDecision.clear(watches[index].node))
    }
  }
}
