import Engine
import Figures

extension Shop.PaymentProvider {
  private static let idempotencyKeys = Safeguard(
    "Idempotency keys", set: "payment_keys on",
    tradeoff: "The provider recognizes a repeated charge, but it has to remember every key.",
    lesson: "idempotency")

  private static let durableRefunds = Safeguard(
    "Using an outbox, with refunds in it", set: "durable_refunds on", "outbox on",
    tradeoff: "The refund is saved along with the cancellation, but it takes another trip through the queue.",
    lesson: "outbox-and-sagas")

  static let concerns: [Concern<Shop>] = [
    .invariant("no order is charged twice", remedy: Remedy(idempotencyKeys)) { run in
      guard let order = run.provider?.storage.charges.last else { return nil }
      let reason =
        run.system.orders.usesIdempotencyKeys
        ? "it had lost its record of the first charge" : "the request had no idempotency key"
      return Symptom(fact: "The provider charged for \(order.noun) a second time, because \(reason).")
    }.explaining("duplicates"),
    .condition(
      "a refund is forgotten", .stuck, lasting: .seconds(1), remedy: Remedy(durableRefunds),
      report: { $0.forgottenRefund }
    ).explaining("degraded"),
    .condition(
      "a charge has no order", .stuck, lasting: .seconds(1),
      remedy: Remedy(
        limit: "The provider and the database can't commit together.", lesson: "outbox-and-sagas"),
      report: { $0.chargeWithoutOrder }
    ).explaining("degraded"),
  ]
}

extension Shop.Relay {
  private static let outbox = Safeguard(
    "A transactional outbox", set: "outbox on",
    tradeoff:
      "The order and its event are saved together, but a relay has to publish it, and may do so twice.",
    lesson: "outbox-and-sagas")

  static let concerns: [Concern<Shop>] = [
    .condition(
      "an order has no event", .stuck, lasting: .seconds(1), remedy: Remedy(outbox),
      report: { $0.unpublishedOrder }
    ).explaining("degraded")
  ]
}

extension Simulation<Shop> {
  fileprivate var provider: Shop.PaymentProvider? {
    topology.nodes(.payments).first.flatMap { stored(Shop.PaymentProvider.self, at: $0) }
  }

  /// Returns the latest versions of orders that were written with no event in the outbox.
  private func ordersWithoutEvents(_ status: Shop.Order.Status) -> [Shop.Order] {
    authorities.flatMap { database in
      database.storage.log.suffix(Self.auditedWriteCount).compactMap { change in
        guard case .order(let order) = change, order.status == status, !order.writesOutbox,
          database.tables.status(of: order) == status
        else { return nil }
        return order
      }
    }
  }

  var unpublishedOrder: Symptom? {
    guard topology.has(.queue) else { return nil }
    let orders = ordersWithoutEvents(.placed).filter {
      !ledger.waits.isPublished($0.id) && !isAwaited(request: $0.id)
    }
    guard let order = orders.first else { return nil }
    return Symptom(
      fact: "\(order.noun.capitalizedFirst) was saved, but checkout's second write, to the queue, "
        + "hadn't gone through. No worker knew about the order.",
      now: "The database has \(counted(orders.count, "order")) that no worker knows about.")
  }

  var forgottenRefund: Symptom? {
    guard let provider else { return nil }
    let workers = topology.nodes(.worker).filter { condition(of: $0) != .down }
    let inHand = workers.flatMap { latest(Shop.Worker.self, at: $0)?.currentEvents ?? [] }.map(\.order.id)
    let orders = ordersWithoutEvents(.canceled).filter {
      provider.balance(of: $0) > 0 && !inHand.contains($0.id)
    }
    guard let order = orders.first else { return nil }
    return Symptom(
      fact:
        "\(order.noun.capitalizedFirst) had been charged and canceled, but not refunded. "
        + "Only the worker that canceled it had known that a refund was due.",
      now: "\(counted(orders.count, "refund is", plural: "refunds are")) still owed.")
  }

  var chargeWithoutOrder: Symptom? {
    guard let provider else { return nil }
    let databases = authorities
    let orders = provider.storage.charges.suffix(Self.auditedWriteCount).filter { order in
      !databases.contains { $0.hasStored(request: order.id) } && provider.balance(of: order) > 0
        && !isAwaited(request: order.id)
    }
    guard let order = orders.first else { return nil }
    return Symptom(
      fact: "The provider had charged for \(order.noun), but the database had no such order.",
      now: "Customers have paid for \(counted(Set(orders.map(\.id)).count, "order")) that the database lacks."
    )
  }
}
