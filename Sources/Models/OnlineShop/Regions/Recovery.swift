import Engine

extension Shop {
  /// What failures have cost the users, in the two currencies of disaster recovery: data and time.
  struct Recovery: Sendable {
    /// Failed requests that start within this time of each other belong to the same outage.
    private static let maxGap = Duration.seconds(2)
    /// The same for writes, if none has succeeded in between. They can be so rare that an outage of only the
    /// writes would otherwise be counted in pieces.
    static let maxWriteGap = Duration.seconds(10)

    /// The IDs of the orders and price changes that users were told had succeeded.
    private(set) var confirmedWrites = ChunkedArray<Int>()
    /// When the first and the last failed request of the latest outage started.
    private var outage: (start: Instant, end: Instant)?
    private var earlierDowntime = Duration.zero
    private var didLatestWriteFail = false

    /// The total length of the outages, each from its first failed request to its last.
    var downtime: Duration { earlierDowntime + (outage.map { $0.end - $0.start } ?? .zero) }

    static let metrics: [Metric<Shop>] = [
      Metric("lost_writes", .int, "confirmed orders and price changes that the primaries don't have") {
        .int($0.lostWriteCount)
      },
      Metric("downtime", .time, "how long requests have been failing, over all outages") {
        .time($0.ledger.recovery.downtime)
      },
    ]

    mutating func observe(_ users: Users, at time: Instant) {
      for outcome in users.justFinished {
        let didFail = outcome.answer.failure != nil
        let start = time - outcome.latency
        switch outcome.request.action {
        case .buy, .setPrice:
          if didFail {
            recordFailure(startedAt: start, maxGap: didLatestWriteFail ? Self.maxWriteGap : Self.maxGap)
          } else {
            confirmedWrites.append(outcome.request.id)
          }
          didLatestWriteFail = didFail
        case .view, .listOrders:
          if didFail { recordFailure(startedAt: start, maxGap: Self.maxGap) }
        }
      }
    }

    private mutating func recordFailure(startedAt time: Instant, maxGap: Duration) {
      if let outage, time - outage.end <= maxGap {
        self.outage = (outage.start, max(outage.end, time))
      } else {
        earlierDowntime = downtime
        outage = (time, time)
      }
    }
  }

  func survivingWrites(in run: Simulation<Shop>) -> SurvivingWrites {
    var prices: [String: Set<Value>] = [:]
    for database in run.authorities {
      for case .price(let product, let dollars, _) in database.storage.log where product.isNamed {
        prices[product.description, default: []].insert(.int(dollars))
      }
    }
    return .writes { prices[$0.key ?? ""]?.contains($0.input ?? .none) == true }
  }
}

extension Simulation<Shop> {
  /// For each shard that still has a disk, the copy whose log the others will end up with, even if it's down.
  var authorities: [Shop.Database] {
    let replicas = replicas
    return topology.shards.compactMap { shard in
      shard.filter { replicas[$0.index].disk != nil }.compactMap { latest(Shop.Database.self, at: $0) }
        .max { $0.rank < $1.rank }
    }
  }

  /// How many of the writes that users were told had succeeded are gone.
  var lostWriteCount: Int {
    let databases = authorities
    return ledger.recovery.confirmedWrites.count { id in !databases.contains { $0.hasStored(request: id) } }
  }
}

extension Shop.Database {
  /// Orders copies by how up to date they are. With equal logs, the primary comes out ahead.
  fileprivate var rank: (epoch: Int, length: Int, primacy: Int) {
    (storage.log.epoch, storage.log.count, isPrimary ? 1 : 0)
  }

  /// Returns whether a user's write is in the log, even if a replica hasn't replayed it yet.
  func hasStored(request id: Int) -> Bool {
    if tables.hasApplied(request: id) { return true }
    return storage.log[appliedLength...].contains { change in
      if case .order(let order) = change { return order.id == id }
      if case .price(_, _, let requestID) = change { return requestID == id }
      return false
    }
  }
}
