import Engine

/// A time series of a run's statistics, in equal-width buckets of simulated time.
///
/// The series is built incrementally from the trace. Whenever it would exceed `maxBuckets`, adjacent buckets
/// are merged in pairs, so their number stays bounded however long the run gets.
package struct RunSeries: Sendable {
  /// The statistics for one interval. Bucket `i` covers `bucketWidth * i ..< bucketWidth * (i + 1)`.
  package struct Bucket: Equatable, Sendable {
    /// The number of operations that completed, successfully or not.
    package var ended = 0
    package var answered = 0
    /// The latencies of the successful operations, in microseconds, unsorted.
    package var latencies: [Int64] = []
    /// The peak number of operations waiting for a response.
    package var waiting = 0
    /// The peak number of messages in flight, not counting duplicates.
    package var inFlight = 0
    /// The number of boots, sends, receives, timers and direct requests, indexed by node or client ID.
    package var events: [Int]

    /// The fraction of completed operations that succeeded, in thousandths, or nil if none completed.
    package var availability: Int? { ended == 0 ? nil : answered * 1000 / ended }

    /// Returns a latency percentile in microseconds, by the nearest-rank method, or nil if there's no data.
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
      waiting = max(waiting, next.waiting)
      inFlight = max(inFlight, next.inFlight)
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
  /// The numbers of the operations that are still waiting for a response.
  private var open: [Int] = []
  private var inFlight = 0

  package init() {}

  /// Returns true if the series reflects the entire trace of `world`.
  package func isComplete(_ world: any World, generation: Int) -> Bool {
    generation == self.generation && seen == world.traceCount && isPast(of: world)
  }

  /// Returns true if the trace of `world` contains the last record that the series processed.
  private func isPast(of world: any World) -> Bool {
    guard let event = last else { return true }
    return event.index < world.traceCount && world.traceEvent(event.index) == event
  }

  /// Processes up to `maxEvents` new trace records. Starts over if `generation` has changed or the world has
  /// been rewound.
  package mutating func follow(_ world: any World, generation: Int, mostEvents: Int = .max) {
    let traceCount = world.traceCount
    if generation != self.generation || !isPast(of: world) { self = RunSeries() }
    self.generation = generation
    roster = world.roster.count
    let end = mostEvents < traceCount - seen ? seen + mostEvents : traceCount
    while seen < end {
      let event = world.traceEvent(seen)
      reach(event.time)
      read(event, world)
      last = event
      seen += 1
    }
    if seen == traceCount { reach(world.now) }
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
    // An operation can start and complete in the same record, so check again.
    if event.kind == .outcome { closeOperations(world) }
    buckets[buckets.count - 1].waiting = max(buckets[buckets.count - 1].waiting, open.count)
  }

  private mutating func count(_ message: MessageName?, _ delta: Int) {
    guard let message, message.original == message else { return }
    inFlight += delta
    buckets[buckets.count - 1].inFlight = max(buckets[buckets.count - 1].inFlight, inFlight)
  }

  private mutating func closeOperations(_ world: any World) {
    let bucketIndex = buckets.count - 1
    open.removeAll { number in
      let operation = world.operation(number)
      guard operation.status != .pending, operation.ended.map({ $0 <= seen }) ?? true else { return false }
      buckets[bucketIndex].ended += 1
      if operation.isAcknowledged, let returnTime = operation.returned {
        buckets[bucketIndex].answered += 1
        buckets[bucketIndex].latencies.append((returnTime - operation.invoked).inMicroseconds)
      }
      return true
    }
  }

  /// Adds buckets until the last one contains `time`.
  private mutating func reach(_ time: Instant) {
    while time.microseconds / width >= Int64(Self.mostBuckets) { halve() }
    let requiredCount = Int(time.microseconds / width) + 1
    while buckets.count < requiredCount {
      var bucket = Bucket(events: Array(repeating: 0, count: roster))
      bucket.waiting = open.count
      bucket.inFlight = inFlight
      buckets.append(bucket)
    }
  }

  private mutating func halve() {
    buckets = merged(by: 2)
    width *= 2
  }

  /// Returns the buckets merged in groups of `factor`. The last group may be smaller.
  package func merged(by factor: Int) -> [Bucket] {
    guard factor > 1 else { return buckets }
    return stride(from: 0, to: buckets.count, by: factor).map { first in
      var bucket = buckets[first]
      for next in buckets[first..<min(buckets.count, first + factor)].dropFirst() { bucket.join(next) }
      return bucket
    }
  }
}
