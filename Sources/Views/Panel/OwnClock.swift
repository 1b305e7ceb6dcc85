import Engine

/// A node's own clock over a run: what it showed at each instant.
package struct OwnClock: Sendable {
  private let changes: [ClockChange]

  package init(of id: NodeID, in world: any World) { changes = world.clockChanges(of: id) }
  package func reading(at instant: Instant) -> Instant {
    let clock = changes.last { $0.instant <= instant }?.clock ?? LocalClock()
    return clock.reading(at: instant)
  }
}
