import Engine

extension Shop {
  /// Counts a customer's orders when they aren't sharded by customer, which takes a query to every shard.
  struct ScatteredOrders: Procedure {
    /// Goes to the owner of the first bucket, which answers for as many of them as it owns.
    struct Query: Equatable, Sendable {
      let customer: Int
      /// The buckets that no shard has answered for yet.
      fileprivate(set) var buckets: [Int]
      /// How many shards have been asked, including this one.
      fileprivate(set) var shardCount = 1
    }

    private var query: Query
    private var total = 0
    private var hasNewFormat = false

    init(customer: Int, _ sharding: Sharding) {
      query = Query(customer: customer, buckets: Array(0..<sharding.bucketCount))
    }

    func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      .call(.select(.scatter(query)), timeout: host.shop.web.timeout)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      guard case .someOrders(let count, let buckets, let isNew) = answer else { return .finish(answer) }
      total += count
      hasNewFormat = hasNewFormat || isNew
      query.buckets.removeAll(where: buckets.contains)
      query.shardCount += 1
      guard query.buckets.isEmpty else { return begin(&host, &io) }
      return .finish(.orders(count: total, hasNewFormat: hasNewFormat))
    }
  }
}
