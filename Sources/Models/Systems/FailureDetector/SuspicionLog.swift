import Engine

/// One period in which the monitor suspected a node, in true time.
struct Suspicion: Sendable {
  let node: NodeID
  let lastHeartbeat: Instant
  let start: Instant
  var end: Instant?
}

extension FailureDetector {
  /// Every suspicion so far, whatever has happened to the monitor's disk and clock.
  struct SuspicionLog: Witness {
    private(set) var suspicions: [Suspicion] = []
    private var lastHeartbeats: [NodeID: Instant] = [:]
    /// The index of each suspected node's suspicion.
    private var openIndices: [NodeID: Int] = [:]

    mutating func observe(_ step: Step<Peer>) {
      for watch in step.process.watches {
        switch step.trigger {
        case .start, .message(_, from: watch.node): lastHeartbeats[watch.node] = step.time
        default: break
        }
        if !watch.isSuspected {
          if let index = openIndices.removeValue(forKey: watch.node) { suspicions[index].end = step.time }
        } else if openIndices[watch.node] == nil {
          openIndices[watch.node] = suspicions.count
          let lastHeartbeat = lastHeartbeats[watch.node] ?? .zero
          suspicions.append(Suspicion(node: watch.node, lastHeartbeat: lastHeartbeat, start: step.time))
        }
      }
    }
  }
}
