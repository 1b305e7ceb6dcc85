import Engine

extension Shop {
  /// How often each product is asked for: a Zipf distribution with exponent 0.8, which is typical of web
  /// traffic (Breslau et al., "Web Caching and Zipf-like Distributions", INFOCOM 1999).
  enum Popularity {
    static let maxProductCount = 10_000

    private static let cumulativeWeights: [Int64] = (1...maxProductCount).reduce(into: []) { sums, rank in
      sums.append((sums.last ?? 0) + Int64(1e9 * Numerics.exp(-0.8 * Numerics.ln(Double(rank)))))
    }

    /// Picks one of the `count` most popular products.
    static func randomProduct(among count: Int, _ random: inout Random) -> Product {
      let sample = random.below(cumulativeWeights[count - 1])
      return Product(rank: cumulativeWeights.partitioningIndex { sample < $0 })
    }
  }
}
