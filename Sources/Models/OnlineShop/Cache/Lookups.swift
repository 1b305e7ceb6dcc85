import Engine
import ServiceParts

extension Shop {
  /// The caches' hits and misses in each second of true time. Waiting for another reader's fill is one miss.
  struct Lookups: Sendable {
    private(set) var hits = PerSecondSeries()
    private(set) var misses = PerSecondSeries()
    private(set) var hitCount = 0
    private(set) var missCount = 0
    private(set) var lastTime: Instant?

    static let metrics: [Metric<Shop>] = [
      Metric("hit_ratio", .percent, "the share of cache lookups that hit in the last 3 s") {
        let (hits, total) = $0.ledger.lookups.recentCounts(at: $0.now)
        return total == 0 ? .none : .percent(ppm: hits * 1_000_000 / total)
      },
      Metric("cache_hits", .int, "how many cache lookups have hit") { .int($0.ledger.lookups.hitCount) },
      Metric("cache_misses", .int, "how many have missed") { .int($0.ledger.lookups.missCount) },
      Metric("evictions", .int, "how many keys the caches have evicted to make room") { run in
        let caches = run.topology.nodes(.cache).compactMap { run.latest(Cache.self, at: $0)?.host.telemetry }
        let samples: [Telemetry.Sample] = caches.flatMap { Array($0.samples) + [$0.current] }
        return .int(samples.reduce(0) { $0 + $1.cache.evictions })
      },
    ]

    mutating func observe(_ step: Step<Machine>) {
      guard case .message(let message, _) = step.trigger, case .get = message.body else { return }
      lastTime = step.time
      if case .response(.price)? = step.sentMessages.first?.message.body {
        hits.increment(at: step.time.microseconds)
        hitCount += 1
      } else {
        misses.increment(at: step.time.microseconds)
        missCount += 1
      }
    }

    /// Returns how many lookups hit, and how many there were, in the last three complete seconds.
    func recentCounts(at now: Instant) -> (hits: Int, total: Int) {
      let hitCount = hits.total(inLast: 3, at: now)
      return (hitCount, hitCount + misses.total(inLast: 3, at: now))
    }
  }
}
