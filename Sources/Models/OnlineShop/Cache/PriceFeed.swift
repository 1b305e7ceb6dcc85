import Engine

extension Shop {
  /// The price changes in a database's log, which the caches ask for once a second.
  ///
  /// A change and its place in the feed are one write, so a crash can delay this invalidation but never lose
  /// it. Replicas have feeds too, which covers a fill that came from one that was lagging.
  struct PriceFeed: Sendable {
    /// How much of a feed a cache has seen.
    struct Cursor: Sendable {
      /// Changes whenever the database rebuilds its tables, since it may have dropped some of its log.
      fileprivate var generation: Instant?
      fileprivate var position = 0
    }

    struct Batch: Sendable, CustomStringConvertible {
      /// The current price of each product that has changed.
      let prices: [(product: Product, price: Price)]
      /// Whether the cursor was of no use, so that this lists every product that has ever changed.
      let isComplete: Bool
      let end: Cursor

      var description: String { counted(prices.count, "price") }
    }

    private var products = ChunkedArray<Product>()
    private var generation: Instant?

    mutating func append(_ product: Product) { products.append(product) }

    mutating func batch(after cursor: Cursor, prices: [Product: Price], at now: Instant) -> Batch {
      generation = generation ?? now
      let isComplete = cursor.generation != generation || cursor.position > products.count
      let changed: Set<Product> = isComplete ? Set(prices.keys) : Set(products[cursor.position...])
      return Batch(
        prices: changed.sorted().map { ($0, prices[$0] ?? $0.listPrice) }, isComplete: isComplete,
        end: Cursor(generation: generation, position: products.count))
    }
  }
}
