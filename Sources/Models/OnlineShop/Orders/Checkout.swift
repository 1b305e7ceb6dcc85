import Engine

extension Shop {
  /// Saves an order, along with an event that tells a worker to fulfill it.
  ///
  /// Without an outbox, that's a dual write: one call to the database, and then another to the queue.
  struct Checkout: Procedure {
    enum ChargePoint: String, CaseIterable, Sendable { case worker, checkout }

    struct Settings: Sendable {
      var hasOutbox = true
      var chargePoint = ChargePoint.worker
      var usesIdempotencyKeys = true
      var refundsDuplicates = false
      var refundsAreDurable = true
      var paymentTime = Duration.milliseconds(200)
      var paymentTimeout = Duration.seconds(1)
      var soldOutPercent = 5
    }

    private enum Stage: Sendable { case charging, saving, publishing }

    private var order: Order
    private var stage = Stage.saving

    init(_ order: Order) { self.order = order }

    mutating func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      order.writesOutbox = host.shop.usesOutbox
      order.isPrepaid = host.shop.orders.chargePoint == .checkout && host.shop.topology.has(.payments)
      guard order.isPrepaid else { return save(host) }
      stage = .charging
      return .call(.charge(order), timeout: host.shop.orders.paymentTimeout)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      if let failure = answer.failure {
        if stage == .charging { host.log("can't charge for \(order): \(failure.rawValue)", &io) }
        if stage == .publishing { host.log("can't publish \(order): \(failure.rawValue)", &io) }
        return .finish(answer)
      }
      switch stage {
      case .charging: return save(host)
      case .saving where !order.writesOutbox && host.shop.topology.has(.queue):
        stage = .publishing
        return .call(.publish(.placed(order)), timeout: host.shop.web.timeout)
      case .saving, .publishing: return .finish(.done)
      }
    }

    private mutating func save(_ host: Host) -> Instruction {
      stage = .saving
      return .call(.commit(.order(order)), timeout: host.shop.web.timeout)
    }
  }
}
