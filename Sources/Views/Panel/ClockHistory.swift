import Engine

/// A node's local clock over a whole run, including every jump and change of drift.
package struct ClockHistory: Sendable {
  private let changes: [ClockChange]

  package init(of id: NodeID, in world: any World) { changes = world.clockChanges(of: id) }

  /// Returns what the clock showed at a given true time.
  package func reading(at instant: Instant) -> Instant {
    let clock = changes.last { $0.instant <= instant }?.clock ?? LocalClock()
    return clock.reading(at: instant)
  }
}
