import Engine

extension Shop {
  /// Reads a price, cache-aside: asks the cache, and on a miss, asks the database and fills the cache.
  struct ProductPage: Procedure {
    private enum Stage: Sendable {
      case getting
      /// Waiting for another reader's fill.
      case waiting
      /// The lease is nil if the cache isn't to be filled.
      case selecting(lease: Int?)
      case filling(Price)
    }

    private let product: Product
    private var stage = Stage.getting
    private var timeWaited = Duration.zero

    init(_ product: Product) { self.product = product }

    mutating func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      guard host.shop.cache.policy != .bypass else { return select(lease: nil, host) }
      return .call(.get(product), timeout: Cache.timeout)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      switch (stage, answer) {
      case (.getting, .price): return .finish(answer)
      case (.getting, .lease(let token)): return select(lease: token, host)
      case (.getting, .beingFilled): return wait(atMost: host.shop.web.timeout)
      case (.getting, _): return select(lease: host.shop.cache.usesLeases ? nil : 0, host)
      case (.waiting, _):
        stage = .getting
        return .call(.recheck(product), timeout: Cache.timeout)
      case (.selecting(let lease?), .price(let price)):
        stage = .filling(price)
        return .call(.fill(product, price, lease: lease), timeout: Cache.timeout)
      case (.selecting, _): return .finish(answer)
      case (.filling(let price), _): return .finish(.price(price))
      }
    }

    private mutating func select(lease: Int?, _ host: Host) -> Instruction {
      stage = .selecting(lease: lease)
      return .call(.select(.price(product)), timeout: host.shop.web.timeout)
    }

    /// Waits twice as long each time, and in all no longer than a query of its own could have taken.
    private mutating func wait(atMost limit: Duration) -> Instruction {
      guard timeWaited < limit else { return .finish(.failed(.timeout)) }
      let pause = min(timeWaited + .milliseconds(30), limit - timeWaited)
      timeWaited = timeWaited + pause
      stage = .waiting
      return .work(pause)
    }
  }

  /// Writes a price to the database, and then removes the old one from the cache.
  ///
  /// With write-through, it goes on to cache the new price. It reads that back under a lease, because two
  /// writers that each stored their own price could reach the cache in the wrong order.
  struct PriceChange: Procedure {
    private enum Stage: Sendable {
      case committing, invalidating, refilling
    }

    private let product: Product
    private let change: Change
    private var stage = Stage.committing
    private var refill: ProductPage

    init(_ product: Product, dollars: Int, id: Int) {
      self.product = product
      change = .price(product, dollars: dollars, id: id)
      refill = ProductPage(product)
    }

    func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      .call(.commit(change), timeout: host.shop.web.timeout)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      // Once the price is committed, the request has succeeded, whatever the cache says.
      switch stage {
      case .committing:
        guard answer.failure == nil else { return .finish(answer) }
        stage = .invalidating
        return .call(.invalidate(product), timeout: Cache.timeout)
      case .invalidating:
        guard host.shop.cache.policy == .through, answer.failure == nil else { return .finish(.done) }
        stage = .refilling
        return refill.begin(&host, &io)
      case .refilling:
        let instruction = refill.resume(with: answer, &host, &io)
        if case .finish = instruction { return .finish(.done) }
        return instruction
      }
    }
  }
}
