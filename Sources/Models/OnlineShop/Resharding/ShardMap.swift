import Engine

extension Shop {
  /// How rows are divided among the shards: a row's shard key picks a bucket, and a `ShardMap` says which
  /// shard has that bucket.
  ///
  /// Without a controller, nothing can move, so each shard is one bucket.
  struct Sharding: Sendable {
    /// The column that orders are sharded by. Prices are always sharded by product.
    enum OrderKey: String, CaseIterable, Sendable {
      /// Ranges of consecutive orders.
      case time
      case product
      /// A hash of the order's ID.
      case orderID = "order_id"
      case customer
    }

    var orderKey = OrderKey.customer
    var movableBucketCount = 12
    var spareShardCount = 0
    var backfillTime = Duration.seconds(4)
    var catchesUp = true
    var checksOwnership = true

    private(set) var hasController = false
    private var shardCount = 1

    /// With `order_key time`, how many consecutive request IDs share a range.
    private static let rangeLength = 1_000

    var bucketCount: Int { hasController ? max(movableBucketCount, shardCount) : shardCount }

    /// Whether one customer's orders can be on different shards.
    var scattersCustomers: Bool { orderKey != .customer && bucketCount > 1 }

    mutating func adopt(_ topology: Topology) {
      hasController = topology.has(.controller)
      shardCount = max(1, topology.shards.count)
    }

    func firstOwner(of bucket: Int) -> Int {
      bucket % (hasController ? max(1, shardCount - spareShardCount) : shardCount)
    }

    func bucket(of order: Order) -> Int {
      let key =
        switch orderKey {
        case .time: order.id / Self.rangeLength
        case .product: order.product.rank
        // Fibonacci hashing.
        case .orderID: Int((UInt64(truncatingIfNeeded: order.id) &* 0x9E37_79B9_7F4A_7C15) >> 33)
        case .customer: order.customer
        }
      return key % bucketCount
    }

    func bucket(of change: Change) -> Int {
      if case .order(let order) = change { bucket(of: order) } else { change.shardKey % bucketCount }
    }

    /// Returns the bucket that a database call is about, or nil if it's for a shard as a whole.
    func bucket(of body: Body) -> Int? {
      switch body {
      case .select(.export), .commit(.handover): nil
      case .select(.status(let order)): bucket(of: order)
      case .select(let query): query.shardKey % bucketCount
      case .commit(let change): bucket(of: change)
      default: nil
      }
    }
  }

  /// Which shard owns each bucket, as the list of moves since the start. Every server has its own copy.
  struct ShardMap: Equatable, Sendable, CustomStringConvertible {
    private struct Entry: Equatable, Sendable {
      let bucket: Int
      let shard: Int
    }

    private var moves: [Entry] = []

    /// The routing epoch, which tells the newer of two maps from the older.
    var epoch: Int { moves.count + 1 }
    var lastMovedBucket: Int? { moves.last?.bucket }
    var description: String { "map \(epoch)" }

    func owner(of bucket: Int, _ sharding: Sharding) -> Int {
      moves.last { $0.bucket == bucket }?.shard ?? sharding.firstOwner(of: bucket)
    }

    /// Returns the epoch in which a bucket got its current owner.
    func epoch(of bucket: Int) -> Int { moves.lastIndex { $0.bucket == bucket }.map { $0 + 2 } ?? 1 }

    func hasEverAssigned(_ bucket: Int, to shard: Int, _ sharding: Sharding) -> Bool {
      sharding.firstOwner(of: bucket) == shard || moves.contains(Entry(bucket: bucket, shard: shard))
    }

    func moving(_ bucket: Int, to shard: Int) -> ShardMap {
      var map = self
      map.moves.append(Entry(bucket: bucket, shard: shard))
      return map
    }

    /// Returns the shard that a database call should go to.
    func shard(for body: Body, _ sharding: Sharding) -> Int {
      switch body {
      case .select(.export(let export)): export.shard
      case .commit(.handover(_, let shard)): shard
      default: owner(of: sharding.bucket(of: body) ?? 0, sharding)
      }
    }
  }
}

extension Shop.Routes {
  /// Switches to a map, unless it's no newer than the current one.
  mutating func adopt(_ map: Shop.ShardMap, _ host: inout Shop.Host, _ io: inout Shop.IO) {
    guard map.epoch > shardMap.epoch else { return }
    shardMap = map
    host.log("switches to shard map \(map.epoch)", &io)
  }

  /// Learns from a shard's refusal of a call, and returns whether there's now another shard to try.
  mutating func reroutes(
    _ body: Shop.Body, refusedBy node: NodeID, with map: Shop.ShardMap, _ host: inout Shop.Host,
    _ io: inout Shop.IO
  ) -> Bool {
    adopt(map, &host, &io)
    return shardMap.shard(for: body, host.shop.sharding) != host.shop.topology.shard(of: node)
  }
}
