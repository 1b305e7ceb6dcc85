import Engine

extension SocialGraph {
  /// The latest timelines that users have seen, with the true time at which each one loaded.
  struct PageLoads: Witness {
    private static let capacity = 160
    /// Longer than any timeline takes in a healthy run.
    static let normalWait = Duration.milliseconds(120)

    /// How many timelines have loaded after more than `normalWait`.
    private(set) var slowCount = 0

    /// Oldest first.
    private(set) var samples: [(time: Instant, timeline: Server.LoadedTimeline)] = []
    private var loadedCounts: [NodeID: Int] = [:]

    /// The pushes that won't be resent, and haven't arrived. There's at most one per author and receiver.
    private(set) var singlePushes: [(sender: NodeID, receiver: NodeID, author: Int, time: Instant)] = []

    mutating func observe(_ step: Step<Server>) {
      let server = step.process
      if !singlePushes.isEmpty, case .message(.push(let author, _), _) = step.trigger {
        singlePushes.removeAll { $0.receiver == step.node && $0.author == author }
      }
      if !server.settings.retriesPushes {
        for case (.push(let author, _), let receiver) in step.sentMessages
        where !singlePushes.contains(where: { $0.receiver == receiver && $0.author == author }) {
          singlePushes.append((step.node, receiver, author, step.time))
        }
      }
      guard server.loadedCount > loadedCounts[step.node, default: 0], let timeline = server.lastLoaded else {
        return
      }
      loadedCounts[step.node] = server.loadedCount
      if timeline.latency > Self.normalWait.inMicroseconds { slowCount += 1 }
      if samples.count == Self.capacity { samples.removeFirst() }
      samples.append((step.time, timeline))
    }
  }
}
