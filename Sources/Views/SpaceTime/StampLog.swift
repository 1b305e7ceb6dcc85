import Engine

/// The vector timestamp of every event in a run, computed incrementally from the trace.
///
/// Rewinding keeps the timestamps, because replaying the same run produces the same ones.
package struct StampLog: Sendable {
  private var clocks = VectorStamps(endpoints: 0)
  /// All timestamps, concatenated in trace order. Events without a timestamp are stored as zeros.
  private var entries: [UInt32] = []
  private var count = 0
  private var size = 0
  private var generation = -1

  package init() {}

  /// Processes any new events, or starts over if the generation has changed.
  package mutating func follow(_ world: any World, generation: Int) {
    if generation != self.generation {
      self = StampLog()
      self.generation = generation
      size = world.roster.count
      clocks = VectorStamps(endpoints: size)
    }
    while count < world.traceCount {
      let stamp = clocks.stamp(world.traceEvent(count)) ?? []
      for entry in 0..<size {
        entries.append(entry < stamp.count ? UInt32(truncatingIfNeeded: stamp[entry]) : 0)
      }
      count += 1
    }
  }

  /// Returns an event's timestamp, or nil if it has none or hasn't been processed yet.
  func stamp(of event: TraceEvent) -> [Int]? {
    guard event.isCounted, event.index < count else { return nil }
    let stamp = entries[event.index * size..<(event.index + 1) * size].map(Int.init)
    return stamp.allSatisfy { $0 == 0 } ? nil : stamp
  }
}
