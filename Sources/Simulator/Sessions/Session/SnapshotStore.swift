import Engine

/// The snapshots that a session rewinds to, oldest first. The first one is from before any event.
///
/// Close snapshots make rewinding quick, but cost time and memory. When they outgrow their budget, they're
/// thinned out, except near the playhead, and a stretch gets its snapshots back when it's replayed. Here, a
/// request or a command counts as an event, since it takes as long to replay.
struct SnapshotStore: Sendable {
  /// The snapshots of a branch that the session has left, so that undo or redo needn't simulate it again.
  private struct ParkedBranch {
    let commands: [Timed<Command>]
    let snapshots: [WorldDriver]
    let bytes: Int
  }

  /// The fewest events between snapshots. A debug build doesn't optimize most models, so there an event takes
  /// far longer to replay, while a snapshot costs about the same.
  #if DEBUG
    static let minInterval = 128
  #else
    static let minInterval = 1_024
  #endif
  private static let maxInterval = 8_192
  /// An observer makes every event slow, in any build.
  private static let maxObservedInterval = 500
  /// A model with many events a second has cheap ones, and more frequent snapshots would slow it down.
  private static let minSpacing = Duration.milliseconds(500)
  /// How much state can be copied for each event without slowing a run down.
  private static let bytesPerEvent = 1_000

  /// The budget for the current branch's snapshots.
  static let maxBytes = 100_000_000
  /// The budget for the snapshots and the traces of all branches. Only parked ones have to make room.
  private static let maxTotalBytes = 200_000_000

  private(set) var all: [WorldDriver]
  private var bytes: Int
  private var parked: [ParkedBranch] = []

  init(_ snapshots: [WorldDriver]) {
    assert(!snapshots.isEmpty && snapshots.areInOrder, "Seeking is a binary search from the first snapshot.")
    all = snapshots
    bytes = snapshots.bytes
  }

  var first: WorldDriver { all[0] }
  var last: WorldDriver { all[all.count - 1] }

  /// Returns the last snapshot that satisfies `predicate`, or else the first one. Those that satisfy it must
  /// come before those that don't.
  func last(where predicate: (WorldDriver) -> Bool) -> WorldDriver { all[count(while: predicate) - 1] }

  /// The first snapshot suits every branch, so it always counts.
  private func count(while predicate: (WorldDriver) -> Bool) -> Int {
    max(1, all.partitioningIndex { !predicate($0) })
  }

  mutating func removeObservers() {
    for index in all.indices where all[index].observer != nil { all[index].observer = nil }
  }

  // MARK: Taking snapshots

  /// Returns the `workCount` at which a run should next be passed to `offer`.
  static func nextOffer(after driver: WorldDriver) -> Int {
    let interval = driver.observer == nil ? minInterval : min(minInterval, maxObservedInterval)
    return (driver.workCount / interval + 1) * interval
  }

  /// Keeps a snapshot of the run, unless there's one shortly before it.
  mutating func offer(_ driver: WorldDriver) {
    let world = driver.world
    let index = count { $0.workCount <= driver.workCount }
    let previous = all[index - 1].world
    let gap = driver.workCount - all[index - 1].workCount
    let isOverdue = gap >= (driver.observer == nil ? Self.maxInterval : Self.maxObservedInterval)
    let isCheap = world.now - previous.now >= Self.minSpacing && gap > world.stateBytes / Self.bytesPerEvent
    guard isOverdue || isCheap else { return }
    all.insert(driver, at: index)
    bytes += driver.bytes
    if bytes > Self.maxBytes { thin(sparing: driver.workCount) }
    dropParkedBranches()
  }

  /// Spreads the snapshots out until there's room for more, or only three are left.
  private mutating func thin(sparing playhead: Int) {
    var spacing = Self.minInterval
    while all.count > 3, bytes > Self.maxBytes / 4 * 3 {
      spacing += spacing / 2
      var kept = [first]
      for snapshot in all.dropFirst().dropLast() {
        let distance = min(abs(snapshot.workCount - playhead), Self.maxInterval)
        let gap = snapshot.workCount - kept[kept.count - 1].workCount
        if gap > spacing * distance / Self.maxInterval { kept.append(snapshot) }
      }
      all = kept + [last]
      bytes = all.bytes
    }
  }

  // MARK: Changing branches

  /// Returns a store with only the snapshots from before a time.
  func prefix(before time: Instant) -> SnapshotStore {
    SnapshotStore(Array(all.prefix(count { $0.world.now < time })))
  }

  /// Sets aside the snapshots of a branch that's being left, except for those that the next branch shares.
  mutating func park(_ branch: Branches, keeping isShared: (WorldDriver) -> Bool) {
    let leaving = Array(all[count(while: isShared)...])
    guard let end = leaving.last else { return }
    all.removeLast(leaving.count)
    bytes -= leaving.bytes
    assert(!all.isEmpty, "Every branch needs the first snapshot.")
    // A parked observer would miss the updates that come from outside the world.
    guard end.observer == nil else { return }
    let traceBytes = end.world.traceBytes - last.world.traceBytes
    parked.append(
      ParkedBranch(commands: branch.commands, snapshots: leaving, bytes: leaving.bytes + traceBytes))
  }

  /// Brings back the snapshots of a branch, if they're still parked.
  mutating func restore(_ branch: Branches) {
    guard let index = parked.lastIndex(where: { $0.commands == branch.commands }) else { return }
    let workCount = last.workCount
    let returning = parked.remove(at: index).snapshots.filter {
      $0.workCount > workCount && $0.position.precedes(branch.end)
    }
    all += returning
    assert(all.areInOrder, "A parked branch has to continue the one that it was left for.")
    bytes += returning.bytes
  }

  private mutating func dropParkedBranches() {
    let room = Self.maxTotalBytes - bytes - last.world.traceBytes
    while !parked.isEmpty, parked.reduce(0, { $0 + $1.bytes }) > room { parked.removeFirst() }
  }
}

extension WorldDriver {
  /// A snapshot shares the trace, except for the last chunk of each of its arrays. This is their usual size.
  private static let unsharedTraceBytes = 150_000

  fileprivate var bytes: Int { world.stateBytes + Self.unsharedTraceBytes }
}

extension [WorldDriver] {
  fileprivate var bytes: Int { reduce(0) { $0 + $1.bytes } }
  fileprivate var areInOrder: Bool { zip(self, dropFirst()).allSatisfy { $0.workCount <= $1.workCount } }
}
