import Engine
import Sessions

/// The trace records and operations that an audience knows about, found incrementally as a run advances.
///
/// Rewinding keeps them, because replaying the same run produces the same ones.
package struct KnownRecords: Sendable {
  /// Indices in the whole trace, in ascending order.
  private(set) var traceIndices: [Int] = []

  /// Numbers in the whole history, in ascending order.
  private(set) var operationNumbers: [Int] = []

  private var audience = Audience.everyone
  private var generation = -1
  private var scannedRecordCount = 0
  private var scannedOperationCount = 0

  package init() {}

  /// Scans whatever is new, or starts over for another audience or run. Everyone knows everything, so that
  /// takes no list.
  package mutating func update(from session: Session, for audience: Audience) {
    if audience != self.audience || session.generation != generation {
      self = KnownRecords()
      self.audience = audience
      generation = session.generation
    }
    guard audience != .everyone else { return }
    let world = session.world
    for index in (0..<world.traceCount).dropFirst(scannedRecordCount) {
      if audience.canSee(world.traceEvent(index)) { traceIndices.append(index) }
      scannedRecordCount += 1
    }
    for number in (0..<world.operationCount).dropFirst(scannedOperationCount) {
      if audience.canSee(world.operation(number).client) { operationNumbers.append(number) }
      scannedOperationCount += 1
    }
  }

  /// Returns how many known records come before an index in the whole trace. If the record at that index is
  /// known, this is the audience's index for it.
  func count(before index: Int) -> Int { traceIndices.partitioningIndex { $0 >= index } }
}
