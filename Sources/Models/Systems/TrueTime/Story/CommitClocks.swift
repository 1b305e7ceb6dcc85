import Engine

extension TrueTime {
  /// Remembers how wrong the leaders' clocks were when each commit relied on them.
  struct CommitClocks: Sendable {
    struct Reading: Sendable {
      let node: NodeID
      /// How far the clock was ahead of true time.
      let error: Duration
      let epsilon: Duration
    }

    /// The clock that chose each transaction's timestamp.
    private(set) var atStamping: [Transaction: Reading] = [:]
    /// The clock that ended each transaction's commit wait.
    private(set) var afterWaiting: [Transaction: Reading] = [:]

    mutating func observe(_ step: Step<SpannerServer>) {
      guard let region = step.process.region else { return }
      func reading(_ clock: Instant) -> Reading {
        Reading(node: step.node, error: clock - step.time, epsilon: region.epsilon(at: clock))
      }
      let finished = region.finishedWaits.reversed().prefix { $0.end == step.monotonic }
      for wait in region.waits + finished {
        if wait.start == step.monotonic { atStamping[wait.transaction] = reading(wait.startClock) }
        afterWaiting[wait.transaction] = wait.endClock.map(reading)
      }
    }
  }
}
