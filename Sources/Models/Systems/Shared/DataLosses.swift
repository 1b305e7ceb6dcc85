import Engine

/// Notices when a node restarts with something other than what it had stored. For use in a witness.
struct DataLosses<Content: Equatable & Sendable>: Sendable {
  /// When each node last restarted after losing data.
  private(set) var latest: [NodeID: Instant] = [:]

  private var stored: [NodeID: Content] = [:]

  /// - Parameter data: The part of the node's disk to watch, as of the end of the step.
  mutating func observe(_ step: Step<some Node>, data: Content) {
    if case .start = step.trigger, let old = stored[step.node], old != data { latest[step.node] = step.time }
    stored[step.node] = data
  }
}
