import Engine

extension StreamingService {
  /// Rejects an error for a viewer unless `api` asked every video server, and timed out on the last one.
  struct PlaybackMonitor: Monitor {
    private static let videoServers = [east, west]
    /// The video servers that were asked for each waiting viewer, in order.
    private var asked: [Int: [NodeID]] = [:]
    private var errors = 0

    mutating func accepts(_ step: Step<Party>) -> Bool {
      guard let outcomes = step.process.front?.outcomes else { return true }
      let hasFailed = outcomes.failed > errors
      errors = outcomes.failed
      for case (.request(let viewer, _), let server) in step.sent where Self.videoServers.contains(server) {
        asked[viewer, default: []].append(server)
      }
      var silent: [NodeID] = []
      switch step.trigger {
      case .start: asked = [:]
      case .message(.response(let viewer), let server) where asked[viewer]?.last == server:
        asked[viewer] = nil
      case .timer(.timeout(let viewer)) where hasFailed: silent = asked.removeValue(forKey: viewer) ?? []
      default: break
      }
      // A scenario can leave out a video server, and then nobody can ask it.
      return !hasFailed || Self.videoServers.allSatisfy { silent.contains($0) || $0.index >= step.nodeCount }
    }
  }
}
