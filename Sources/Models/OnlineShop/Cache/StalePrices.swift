import Engine

extension Shop {
  /// Compares the caches with the databases, which no node can do.
  struct StalePrices {
    private let tables: [Tables]

    /// Once the faults have healed and the shop has had its recovery time, every cached price is the one in
    /// the database, unless someone is still waiting for a change to it.
    ///
    /// With `leases` and `tail_log`, that really takes about a second from when a cache can reach the
    /// databases again. While it can't, or without them, only `ttl` limits how long a price stays stale.
    static let invariant = Invariant<Machine>("no price is stale forever") { machines in
      let prices = StalePrices(machines.compactMap { $0[Database.self] })
      let changing = Set(machines.flatMap { $0[Users.self]?.productsBeingRepriced ?? [] })
      return machines.compactMap { $0[Cache.self] }.flatMap(prices.products).allSatisfy(changing.contains)
    }

    static let metric = Metric<Shop>(
      "stale_prices", .int, "how many cached prices differ from the database's", needsGlobalView: true
    ) { .int($0.staleCachedProducts.count) }

    /// Each shard's newest primary has the last word, even if a failover has cost it some writes.
    init(_ databases: [Database]) {
      let primaries = databases.filter(\.isPrimary)
      let shards: [[NodeID]] = databases.first?.host.shop.topology.shards ?? []
      tables = shards.compactMap { shard in
        primaries.filter { shard.contains($0.host.id) }.max { $0.storage.epoch < $1.storage.epoch }?.tables
      }
    }

    /// Returns a product's true price, or nil if there's no primary. Other shards have an older version.
    func current(_ product: Product) -> Price? {
      tables.map { $0.price(of: product) }.max { $0.version < $1.version }
    }

    func isStale(_ price: Price, of product: Product) -> Bool {
      current(product).map { $0.dollars != price.dollars } ?? false
    }

    func products(in cache: Cache) -> [Product] {
      cache.contents.filter { isStale($0.price, of: $0.product) }.map(\.product)
    }
  }
}

extension Simulation<Shop> {
  var stalePrices: Shop.StalePrices {
    Shop.StalePrices(topology.nodes(.database).compactMap { latest(Shop.Database.self, at: $0) })
  }

  /// The product of each stale price in any cache.
  var staleCachedProducts: [Shop.Product] {
    topology.nodes(.cache).compactMap(liveCache).flatMap(stalePrices.products)
  }

  /// Returns a node's cache, unless a crash has erased it.
  func liveCache(at node: NodeID) -> Shop.Cache? {
    condition(of: node) == .down ? nil : latest(Shop.Cache.self, at: node)
  }
}
