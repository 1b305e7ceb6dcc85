import Engine

/// Statistics of a run over simulated time, in buckets of equal width from its start until now.
///
/// New records of the trace are read one by one. If a run needs more than `mostBuckets`, each two neighbours
/// are merged, so that the number of buckets does not grow with the run.
package struct RunSeries: Sendable {
  /// The statistics for the times from `width * index` up to, but not including, `width * (index + 1)`.
  package struct Bucket: Equatable, Sendable {
    /// The number of operations that ended, and how many of them succeeded.
    package var ended = 0
    package var answered = 0
    /// The latencies of the operations that succeeded, in microseconds and in no order.
    package var latencies: [Int64] = []
    /// The maximum number of operations that waited for an answer at the same time.
    package var waiting = 0
    /// The maximum number of messages that were in flight at the same time, without duplicates.
    package var inFlight = 0
    /// The number of events by node and client: starts, sends, receipts, timers, and direct requests.
    package var events: [Int]

    /// The share of the ended operations that succeeded, in thousandths; nil if none ended. An operation that
    /// still waits is not counted.
    package var availability: Int? { ended == 0 ? nil : answered * 1000 / ended }

    /// Returns a percentile of the latencies (nearest rank) in microseconds; nil if there are none.
    package func latency(percent: Int) -> Int64? {
      guard !latencies.isEmpty else { return nil }
      let rank = max(1, (latencies.count * percent + 99) / 100)
      return latencies.sorted()[min(latencies.count, rank) - 1]
    }

    /// Merges the next bucket into this one.
    mutating func join(_ next: Bucket) {
      ended += next.ended
      answered += next.answered
      latencies += next.latencies
      (waiting, inFlight) = (max(waiting, next.waiting), max(inFlight, next.inFlight))
      for node in events.indices { events[node] += next.events[node] }
    }
  }

  package private(set) var buckets: [Bucket] = []
  /// The width of each bucket in microseconds.
  package private(set) var width: Int64 = Self.leastWidth
  package static let leastWidth: Int64 = 50_000
  package static let mostBuckets = 512

  private var roster = 0
  private var seen = 0
  private var begun = 0
  private var last: TraceEvent?
  private var generation = -1
  /// The numbers of the operations that have not ended yet.
  private var open: [Int] = []
  private var inFlight = 0

  package init() {}

  /// Whether everything that has happened in this run has been read.
  package func isComplete(_ world: any World, generation: Int) -> Bool {
    generation == self.generation && seen == world.traceCount && isPast(of: world)
  }
  /// Whether this world has the last record that was read.
  private func isPast(of world: any World) -> Bool {
    last.map { $0.index < world.traceCount && world.traceEvent($0.index) == $0 } ?? true
  }

  /// Reads at most `mostEvents` new records. It starts again from the first record if the world belongs to
  /// another run or to an earlier time.
  package mutating func follow(_ world: any World, generation: Int, mostEvents: Int = .max) {
    let count = world.traceCount
    if generation != self.generation || !isPast(of: world) { self = RunSeries() }
    self.generation = generation
    roster = world.roster.count
    let end = mostEvents < count - seen ? seen + mostEvents : count
    while seen < end {
      let event = world.traceEvent(seen)
      reach(event.time)
      read(event, world)
      last = event
      seen += 1
    }
    if seen == count { reach(world.now) }
  }

  private mutating func read(_ event: TraceEvent, _ world: any World) {
    if event.isCounted, let node = event.node { buckets[buckets.count - 1].events[node.index] += 1 }
    switch event.kind {
    case .send: count(event.message, 1)
    case .receive, .lost: count(event.message, -1)
    case .outcome: closeOperations(world)
    default: break
    }
    while begun < world.operationCount, world.operation(begun).begun <= event.index {
      open.append(begun)
      begun += 1
    }
    // An operation that began with this record may also have ended with it, so operations are closed again.
    if event.kind == .outcome { closeOperations(world) }
    buckets[buckets.count - 1].waiting = max(buckets[buckets.count - 1].waiting, open.count)
  }
  private mutating func count(_ message: MessageName?, _ change: Int) {
    guard let message, message.original == message else { return }
    inFlight += change
    buckets[buckets.count - 1].inFlight = max(buckets[buckets.count - 1].inFlight, inFlight)
  }
  private mutating func closeOperations(_ world: any World) {
    let bucket = buckets.count - 1
    open.removeAll { number in
      let operation = world.operation(number)
      guard operation.status != .pending, operation.ended.map({ $0 <= seen }) ?? true else { return false }
      buckets[bucket].ended += 1
      if operation.isAcknowledged, let returned = operation.returned {
        buckets[bucket].answered += 1
        buckets[bucket].latencies.append((returned - operation.invoked).inMicroseconds)
      }
      return true
    }
  }

  /// Adds buckets until the last one contains `time`.
  private mutating func reach(_ time: Instant) {
    while time.microseconds / width >= Int64(Self.mostBuckets) { halve() }
    let wanted = Int(time.microseconds / width) + 1
    while buckets.count < wanted {
      var bucket = Bucket(events: Array(repeating: 0, count: roster))
      (bucket.waiting, bucket.inFlight) = (open.count, inFlight)
      buckets.append(bucket)
    }
  }
  private mutating func halve() {
    buckets = merged(by: 2)
    width *= 2
  }
  /// Returns the buckets merged in groups of `factor`. The last group may have fewer.
  package func merged(by factor: Int) -> [Bucket] {
    guard factor > 1 else { return buckets }
    return stride(from: 0, to: buckets.count, by: factor).map { first in
      var bucket = buckets[first]
      for next in buckets[first..<min(buckets.count, first + factor)].dropFirst() { bucket.join(next) }
      return bucket
    }
  }
}
