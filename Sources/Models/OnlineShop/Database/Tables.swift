import Engine

extension Shop {
  enum Query: Sendable {
    case price(Product)
    case orders(customer: Int)
    case status(Order)
    indirect case scatter(ScatteredOrders.Query)
    indirect case export(Export)

    /// Prices are sharded by product, and orders by customer unless `Sharding` says otherwise.
    var shardKey: Int {
      switch self {
      case .price(let product): product.rank
      case .orders(let customer): customer
      case .status(let order): order.customer
      case .scatter(let query): query.buckets[0]
      case .export(let export): export.bucket
      }
    }
  }

  /// One transaction, as it's sent to the database and as it's kept in the log.
  enum Change: Equatable, Sendable {
    /// `id` is that of the user's request.
    case price(Product, dollars: Int, id: Int)
    /// Inserts an order, or records its outcome.
    case order(Order)
    indirect case handover(Handover, shard: Int)

    var shardKey: Int {
      switch self {
      case .price(let product, _, _): product.rank
      case .order(let order): order.customer
      case .handover(_, let shard): shard
      }
    }
  }

  /// The rows that result from applying a database's log.
  struct Tables: Sendable {
    private var prices: [Product: Price] = [:]
    private var feed = PriceFeed()
    var ownership = Ownership()
    private(set) var ordersByCustomer: [Int: [Order]] = [:]
    private(set) var customersWithNewFormat: Set<Int> = []
    private var orderStatuses: [Int: Order.Status] = [:]
    /// The price changes that have been applied, which acts as a unique index.
    private var requestIDs: Set<Int> = []

    func price(of product: Product) -> Price { prices[product] ?? product.listPrice }
    func status(of order: Order) -> Order.Status? { orderStatuses[order.id] }

    mutating func priceChanges(after cursor: PriceFeed.Cursor, at now: Instant) -> PriceFeed.Batch {
      feed.batch(after: cursor, prices: prices, at: now)
    }

    func hasApplied(request id: Int) -> Bool { requestIDs.contains(id) || orderStatuses[id] != nil }

    func answer(_ query: Query) -> Answer {
      switch query {
      case .price(let product): .price(price(of: product))
      case .orders(let customer):
        .orders(
          count: ordersByCustomer[customer]?.count ?? 0,
          hasNewFormat: customersWithNewFormat.contains(customer))
      // These are for `shardAnswer`.
      case .scatter, .export: .failed(.misrouted)
      case .status(let order): .status(status(of: order) ?? .placed)
      }
    }

    /// Applies a change, or returns false if it has been applied before.
    @discardableResult
    mutating func apply(_ change: Change) -> Bool {
      switch change {
      case .price(let product, let dollars, let id):
        guard requestIDs.insert(id).inserted else { return false }
        prices[product] = Price(dollars: dollars, version: price(of: product).version + 1)
        feed.append(product)
      case .order(let order):
        let old = status(of: order)
        guard old == nil || old == .placed && order.status != .placed else { return false }
        orderStatuses[order.id] = order.status
        if order.hasNewFormat { customersWithNewFormat.insert(order.customer) }
        if old == nil { ordersByCustomer[order.customer, default: []].append(order) }
      case .handover(let handover, _): return apply(handover)
      }
      return true
    }
  }
}
