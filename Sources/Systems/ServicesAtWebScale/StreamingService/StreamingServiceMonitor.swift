import Engine

extension StreamingService {
  /// Checks that `api` fails a viewer only after trying every video server and timing out on the last one.
  struct PlaybackMonitor: Monitor {
    private static let videoServers = [east, west]
    /// The video servers tried so far for each waiting viewer, in order.
    private var asked: [Int: [NodeID]] = [:]
    private var errors = 0

    mutating func accepts(_ step: Step<Party>) -> Bool {
      guard let outcomes = step.process.front?.outcomes else { return true }
      let hasFailed = outcomes.failed > errors
      errors = outcomes.failed
      for case (.request(let viewer, _), let server) in step.sent where Self.videoServers.contains(server) {
        asked[viewer, default: []].append(server)
      }
      var triedServers: [NodeID] = []
      switch step.trigger {
      case .start: asked = [:]
      case .message(.response(let viewer), let server) where asked[viewer]?.last == server:
        asked[viewer] = nil
      case .timer(.timeout(let viewer)) where hasFailed:
        triedServers = asked.removeValue(forKey: viewer) ?? []
      default: break
      }
      // A video server that the scenario leaves out can't be tried.
      return !hasFailed
        || Self.videoServers.allSatisfy { triedServers.contains($0) || $0.index >= step.nodeCount }
    }
  }
}
