import Engine

extension StreamingService {
  /// Checks that `api` fails a viewer only after trying every video server and timing out on the last one.
  struct PlaybackMonitor: Monitor {
    private static let videoServers = [east, west]
    /// The video servers tried so far for each waiting viewer, in order.
    private var attempts: [Int: [NodeID]] = [:]
    private var failureCount = 0

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard let outcomes = step.process.frontEnd?.outcomes else { return true }
      let hasNewFailure = outcomes.failedCount > failureCount
      failureCount = outcomes.failedCount
      for case (.request(let viewer, _), let server) in step.sentMessages
      where Self.videoServers.contains(server) {
        attempts[viewer, default: []].append(server)
      }
      var triedServers: [NodeID] = []
      switch step.trigger {
      case .start: attempts = [:]
      case .message(.response(let viewer), let server) where attempts[viewer]?.last == server:
        attempts[viewer] = nil
      case .timer(.timeout(let viewer)) where hasNewFailure:
        triedServers = attempts.removeValue(forKey: viewer) ?? []
      default: break
      }
      // A video server that the scenario leaves out can't be tried.
      return !hasNewFailure
        || Self.videoServers.allSatisfy { triedServers.contains($0) || $0.index >= step.nodeCount }
    }
  }
}
