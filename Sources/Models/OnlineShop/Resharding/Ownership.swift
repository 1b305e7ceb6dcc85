import Engine

extension Shop {
  /// A shard's part in moving a bucket. It's committed like any other change, so it's as durable as the rows.
  enum Handover: Equatable, Sendable {
    /// Stores changes from the bucket's current owner. `percent` is how much of the backfill that completes.
    case load(bucket: Int, [Change], percent: Int)
    /// Refuses writes to a bucket for as long as it has the owner that it got in `epoch`.
    case freeze(bucket: Int, epoch: Int)
    case install(ShardMap)
  }

  /// A request for the next part of a bucket's history.
  struct Export: Equatable, Sendable {
    /// How far a copy has come.
    struct Cursor: Equatable, Sendable {
      /// The replica whose log the positions refer to.
      let replica: NodeID
      var position = 0
      /// The length of the log when the backfill began.
      let snapshot: Int
    }

    struct Batch: Equatable, Sendable {
      let changes: [Change]
      let cursor: Cursor
      /// Whether the bucket is frozen and this reaches the end of the log, so that nothing can follow it.
      let isFinal: Bool
    }

    let shard: Int
    let bucket: Int
    let cursor: Cursor?
    /// How many batches the rest of the snapshot is split into, or nil to read to the end of the log.
    let batchCount: Int?
  }

  /// What a shard knows about its buckets, which follows from its log.
  struct Ownership: Sendable {
    private(set) var map = ShardMap()
    /// For each bucket that's being copied here, the percentage of its backfill that has arrived.
    private(set) var arrivals: [Int: Int] = [:]
    /// The latest epoch in which each bucket was frozen.
    private var freezes: [Int: Int] = [:]

    func isFrozen(_ bucket: Int) -> Bool { freezes[bucket] == map.epoch(of: bucket) }

    /// Returns false if the step changes nothing, as when it's a late duplicate.
    fileprivate mutating func apply(_ handover: Handover) -> Bool {
      switch handover {
      case .load(let bucket, _, let percent):
        guard percent > arrivals[bucket] ?? 0 else { return false }
        arrivals[bucket] = percent
      case .freeze(let bucket, let epoch):
        guard epoch > freezes[bucket] ?? 0 else { return false }
        freezes[bucket] = epoch
      case .install(let newMap):
        guard newMap.epoch > map.epoch else { return false }
        arrivals = arrivals.filter { newMap.epoch(of: $0.key) == map.epoch(of: $0.key) }
        map = newMap
      }
      return true
    }
  }
}

extension Shop.Change {
  /// The changes to the shop's own rows that this log entry holds.
  var rowChanges: [Shop.Change] {
    switch self {
    case .handover(.load(_, let changes, _), _): changes
    case .handover: []
    default: [self]
    }
  }
}

extension Shop.Tables {
  var orderCount: Int { ordersByCustomer.values.reduce(0) { $0 + $1.count } }

  /// Applies a step of a move, or returns false if it has been applied before.
  mutating func apply(_ handover: Shop.Handover) -> Bool {
    var isNew = ownership.apply(handover)
    if case .load(_, let changes, _) = handover {
      for change in changes where apply(change) { isNew = true }
    }
    return isNew
  }

  /// Returns the answer to a call that depends on which buckets this shard owns, or nil to run it as usual.
  func shardAnswer(
    to body: Shop.Body, log: some RandomAccessCollection<Shop.Change>, on host: Shop.Host
  ) -> Shop.Answer? {
    let sharding = host.shop.sharding
    guard sharding.hasController || sharding.scattersCustomers else { return nil }
    if case .select(.export(let export)) = body { return .batch(batch(for: export, from: log, on: host)) }
    guard let bucket = sharding.bucket(of: body) else { return nil }
    let shard = host.shop.topology.shard(of: host.id)
    func owns(_ bucket: Int) -> Bool { ownership.map.owner(of: bucket, sharding) == shard }
    if sharding.checksOwnership, !owns(bucket) { return .moved(ownership.map) }
    switch body {
    case .commit: return ownership.isFrozen(bucket) ? .failed(.frozen) : nil
    case .select(.scatter(let query)):
      // Copies of other shards' buckets mustn't be counted.
      let covered = query.buckets.filter { $0 == bucket || owns($0) }
      let count = ordersByCustomer[query.customer, default: []].count {
        covered.contains(sharding.bucket(of: $0))
      }
      return .someOrders(
        count: count, buckets: covered, hasNewFormat: customersWithNewFormat.contains(query.customer))
    default: return nil
    }
  }

  private func batch(
    for export: Shop.Export, from log: some RandomAccessCollection<Shop.Change>, on host: Shop.Host
  ) -> Shop.Export.Batch {
    // After a failover, the old positions mean nothing. Starting over is safe, since loads are idempotent.
    var cursor = Shop.Export.Cursor(replica: host.id, snapshot: log.count)
    if let old = export.cursor, old.replica == host.id, old.position <= log.count { cursor = old }
    let snapshotRest = max(0, min(cursor.snapshot, log.count) - cursor.position)
    let length = export.batchCount.map { snapshotRest / $0 } ?? log.count - cursor.position
    let changes = log.dropFirst(cursor.position).prefix(length).flatMap(\.rowChanges)
    cursor.position += length
    return Shop.Export.Batch(
      changes: changes.filter { host.shop.sharding.bucket(of: $0) == export.bucket }, cursor: cursor,
      isFinal: cursor.position == log.count && ownership.isFrozen(export.bucket))
  }
}
