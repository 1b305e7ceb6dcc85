import Engine

/// An event's causal past and future, computed incrementally.
///
/// The future is computed from the event to the end of the trace, even if the diagram's time window starts
/// after the event. The past is computed only back to the window's start.
struct CausalCones: Sendable {
  let event: TraceEvent
  private(set) var past: CausalCone
  private(set) var future: CausalCone

  /// The trace indices that have been walked so far.
  private var walked: Range<Int>

  init(of event: TraceEvent) {
    self.event = event
    past = CausalCone(.past, of: event)
    future = CausalCone(.future, of: event)
    walked = event.index..<event.index + 1
  }

  /// Extends the future to the end of the trace, and the past back to the trace index `first`.
  mutating func extend(in world: any WorldView, backTo first: Int = .max) {
    let range = min(first, walked.lowerBound)..<max(world.traceCount, walked.upperBound)
    for index in (range.lowerBound..<walked.lowerBound).reversed() {
      past.extend(to: world.traceEvent(index))
    }
    for index in walked.upperBound..<range.upperBound { future.extend(to: world.traceEvent(index)) }
    walked = range
  }

  func isInPast(_ index: Int) -> Bool { past.indices.contains(index) }
  func isInFuture(_ index: Int) -> Bool { future.indices.contains(index) }
}
