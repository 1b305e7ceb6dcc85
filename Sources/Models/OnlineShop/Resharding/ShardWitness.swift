import Engine

extension Shop {
  /// Where the writes have really gone, which takes comparing the shards' logs.
  struct ShardWitness: Sendable {
    /// Some changes, without duplicates.
    private struct Tally: Sendable {
      private var tables = Tables()
      private(set) var countsByBucket: [Int: Int] = [:]

      /// Returns false if the change is already here.
      @discardableResult
      mutating func add(_ change: Change, bucket: Int) -> Bool {
        guard tables.apply(change) else { return false }
        countsByBucket[bucket, default: 0] += 1
        return true
      }
    }

    static let orderWindow = 150

    /// The newest map that any shard has installed.
    private(set) var map = ShardMap()
    /// The shards that took the latest orders, oldest first.
    private(set) var recentOrders: [Int] = []
    /// The most shards that one customer's order history has needed, or nil if nobody has asked for theirs.
    private(set) var fanOut: Int?
    private var freeze: (bucket: Int, start: Instant, end: Instant?)?
    private var isSharded = false
    private var committedLengths: [NodeID: Int] = [:]
    private var everywhere = Tally()
    private var byShard: [Int: Tally] = [:]

    static let metrics: [Metric<Shop>] = [
      Metric(
        "stranded", .int, "how many committed writes are missing from the shard that now owns their bucket",
        needsGlobalView: true
      ) { .int($0.ledger.shards.strandedCount($0.system.sharding)) },
      Metric("freeze_time", .time, "how long the latest write freeze has lasted", needsGlobalView: true) {
        .time($0.ledger.shards.freezeTime(at: $0.now))
      },
      Metric(
        "hottest", .percent, "the largest share of the last \(orderWindow) orders that one shard took",
        needsGlobalView: true
      ) { run in
        let witness = run.ledger.shards
        return witness.hottest.map { .percent(ppm: $0.count * 1_000_000 / witness.recentOrders.count) }
          ?? .none
      },
      Metric("fan_out", .int, "the most shards that one order history has needed", needsGlobalView: true) {
        $0.ledger.shards.fanOut.map(Value.int) ?? .none
      },
    ]

    /// The shard that took the most of the latest orders.
    var hottest: (shard: Int, count: Int)? {
      guard let last = recentOrders.max() else { return nil }
      return (0...last).map { (shard: $0, count: recentOrderCount(on: $0)) }.max { $0.count < $1.count }
    }

    func recentOrderCount(on shard: Int) -> Int { recentOrders.count { $0 == shard } }

    /// Returns how many of a bucket's committed writes a shard doesn't have.
    func missingCount(of bucket: Int, on shard: Int) -> Int {
      (everywhere.countsByBucket[bucket] ?? 0) - (byShard[shard]?.countsByBucket[bucket] ?? 0)
    }

    func strandedCount(_ sharding: Sharding) -> Int {
      (0..<sharding.bucketCount).reduce(0) { $0 + missingCount(of: $1, on: map.owner(of: $1, sharding)) }
    }

    func freezeTime(at now: Instant) -> Duration { freeze.map { ($0.end ?? now) - $0.start } ?? .zero }

    mutating func observe(_ step: Step<Machine>) {
      if case .start = step.trigger { isSharded = step.process.component.host.shop.topology.shards.count > 1 }
      guard isSharded, let database = step.process[Database.self],
        let shard = database.host.shop.topology.shard(of: step.node)
      else { return }
      if case .message(let message, _) = step.trigger {
        if case .select(.orders) = message.body { fanOut = fanOut ?? 1 }
        if case .select(.scatter(let query)) = message.body { fanOut = max(fanOut ?? 1, query.shardCount) }
      }
      let start = committedLengths[step.node] ?? 0
      let end = database.committedLength
      guard start != end else { return }
      committedLengths[step.node] = end
      for index in min(start, end)..<end {
        record(database.storage.log[index], on: shard, database.host.shop.sharding, at: step.time)
      }
    }

    private mutating func record(_ entry: Change, on shard: Int, _ sharding: Sharding, at time: Instant) {
      switch entry {
      case .handover(.freeze(let bucket, let epoch), _) where epoch == map.epoch(of: bucket):
        if freeze == nil || freeze?.end != nil { freeze = (bucket, time, nil) }
      case .handover(.install(let newMap), _):
        if newMap.epoch > map.epoch { map = newMap }
        if let freeze, freeze.end == nil, newMap == map, map.lastMovedBucket == freeze.bucket,
          map.owner(of: freeze.bucket, sharding) == shard
        {
          self.freeze?.end = time
        }
      default: break
      }
      for change in entry.rowChanges {
        let bucket = sharding.bucket(of: change)
        byShard[shard, default: Tally()].add(change, bucket: bucket)
        guard everywhere.add(change, bucket: bucket), case .order = change else { continue }
        recentOrders.append(shard)
        if recentOrders.count > Self.orderWindow { recentOrders.removeFirst() }
      }
    }
  }
}
