import Engine
import Figures

extension Shop.Broker {
  private static let deadLettering = Safeguard(
    "Dead-lettering after 3 deliveries", set: "max_deliveries 3",
    tradeoff: "A poison order gets out of the way, but an outage sends healthy orders there too.",
    lesson: "backpressure")

  private static let backpressure = Safeguard(
    "Backpressure at 8 queued orders", set: "queue_limit 8", "push_back on",
    tradeoff: "The orders that are accepted don't wait long, because checkout turns the rest away.",
    lesson: "backpressure")

  static let concerns: [Concern<Shop>] = [
    .condition(
      "the queue has lost orders", .broken, remedy: Remedy(lesson: "eleven-nines"),
      report: { run in
        guard run.lostEventCount > 0 else { return nil }
        let orders = counted(run.lostEventCount, "order")
        return Symptom(
          fact: "The queue had lost \(orders) along with its disk, before any acknowledgment had arrived.",
          now: "The queue has lost \(orders).")
      }
    ).explaining("degraded"),
    .condition(
      "a poison order blocks the queue", .stuck, remedy: Remedy(deadLettering),
      report: { $0.blockedQueue }
    ).explaining("degraded"),
    .condition(
      "orders can't be fulfilled", .stuck, lasting: .seconds(1),
      remedy: Remedy(
        limit: "A queue lets accepted orders wait out an outage, but it can't fulfill them any sooner.",
        lesson: "outbox-and-sagas"),
      report: { run in
        guard run.lostEventCount <= 0, run.isFulfillmentBlocked else { return nil }
        let outage = run.outage(on: run.brokenFulfillmentHops)
        guard let cause = outage?.clause ?? run.fulfillmentStall else { return .unwitnessed }
        return Symptom(fact: "Accepted orders were waiting, because \(cause).", now: run.waitingOrders)
          .citing(outage)
      }
    ).explaining("degraded"),
    .condition("orders are late", .notable, report: { $0.lateOrders }).explaining("degraded").asDetail,
    .condition(
      "orders pile up", .overloaded, lasting: .seconds(1), remedy: Remedy(backpressure),
      report: { $0.growingBacklog },
      recovery: { run, _ in
        run.hasOverdueOrders || run.backlogs.contains { !$0.deadLetters.isEmpty }
          ? nil : "The workers had caught up."
      }
    ).explaining("degraded"),
  ]
}

extension Simulation<Shop> {
  /// How many orders have reached a queue and never left it, and yet aren't there.
  fileprivate var lostEventCount: Int {
    ledger.waits.count - ledger.waits.unpublishedCount - backlogs.reduce(0) { $0 + $1.count }
  }

  var hasOverdueOrders: Bool { ledger.waits.longestWait(at: now) >= Shop.OrderWaits.patience }

  /// A lost order waits forever, which says nothing about the others.
  fileprivate var hasLateOrders: Bool {
    hasOverdueOrders && lostEventCount <= 0
  }

  fileprivate var waitingOrders: String {
    let wait = abbreviated(ledger.waits.longestWait(at: now))
    let count = ledger.waits.count
    return count == 1
      ? "1 order has been waiting for \(wait)." : "\(count) orders are waiting, the oldest for \(wait)."
  }

  fileprivate var lateOrders: Symptom? {
    guard hasLateOrders else { return nil }
    let lead = "An order had been waiting for \(abbreviated(Shop.OrderWaits.patience))"
    guard !isFulfillmentBlocked, (blockedQueue ?? growingBacklog) == nil else {
      return Symptom(fact: "\(lead).").asCoping
    }
    let hasPoison = backlogs.compactMap(\.oldest).contains { system.isPoison($0.event) }
    // Only the stage that the order has reached can be holding it up.
    let trouble: FailureCause? =
      if ledger.waits.isOldestUnpublished {
        impairment(of: topology.nodes(.relay).flatMap(relayHops))
      } else if hasPoison {
        FailureCause("the queue's oldest order was poison")
      } else {
        awaitedRedelivery.map { FailureCause($0) }
          ?? impairment(of: topology.nodes(.worker).flatMap(workerHops))
      }
    guard let trouble else { return Symptom(fact: "\(lead).", now: waitingOrders).asCoping }
    return Symptom(fact: "\(lead), while \(trouble.clause).", now: waitingOrders).citing(trouble.obstacle)
  }

  /// A clause in the past tense if a queue has delivered its oldest order, but no worker has it.
  private var awaitedRedelivery: String? {
    let events = topology.nodes(.worker).flatMap { running(Shop.Worker.self, at: $0)?.currentEvents ?? [] }
    let isAbandoned = backlogs.compactMap(\.oldest).contains { item in
      item.deliveryCount > 0 && !events.contains { $0.order.id == item.event.order.id }
    }
    return isAbandoned ? "the queue's oldest order had been sent out but not acknowledged" : nil
  }

  private var primaries: [Shop.Database] { topology.shards.compactMap(primary(among:)) }

  /// The payment provider, if it's the workers that call it.
  private var workersProvider: NodeID? {
    system.orders.chargePoint == .worker ? topology.nodes(.payments).first : nil
  }

  private func relayHops(from relay: NodeID) -> [Shop.Hop] {
    primaries.map { Shop.Hop("tail", from: relay, to: $0.host.id) }
      + topology.nodes(.queue, near: relay).prefix(1).map { Shop.Hop("publish", from: relay, to: $0) }
  }

  /// Returns the calls that it takes to fulfill an order, in the order that a worker makes them.
  private func workerHops(from worker: NodeID) -> [Shop.Hop] {
    let queue = topology.nodes(.queue, near: worker).first
    let warehouse = topology.nodes(.warehouse).first
    let databases: [NodeID?] = warehouse == nil ? [] : primaries.map(\.host.id)
    let calls: KeyValuePairs<String, [NodeID?]> = [
      "poll": [queue], "select": databases, "charge": [workersProvider], "reserve": [warehouse],
      "commit": databases, "ack": [queue],
    ]
    return calls.flatMap { kind, targets in
      targets.compactMap(\.self).map { Shop.Hop(kind, from: worker, to: $0) }
    }
  }

  var isFulfillmentBlocked: Bool { !brokenFulfillmentHops.isEmpty || fulfillmentStall != nil }

  /// The calls that the waiting orders need, unless some relay or worker can make all of its own.
  fileprivate var brokenFulfillmentHops: [Shop.Hop] {
    func broken(for role: Shop.Role, along hops: (NodeID) -> [Shop.Hop]) -> [Shop.Hop] {
      let broken = topology.nodes(role).map { hops($0).filter(isBroken) }
      return broken.contains(where: \.isEmpty) ? [] : broken.flatMap(\.self)
    }
    let waits = ledger.waits
    return (waits.unpublishedCount > 0 ? broken(for: .relay, along: relayHops) : [])
      + (waits.count > waits.unpublishedCount ? broken(for: .worker, along: workerHops) : [])
  }

  /// A clause in the past tense on a service that the workers can reach, but that won't answer in time.
  fileprivate var fulfillmentStall: String? {
    guard ledger.waits.count > ledger.waits.unpublishedCount else { return nil }
    if topology.has(.warehouse), let absent = primaries.compactMap(missingReplicas).first {
      return "the database was waiting for \(names(absent)) to confirm its writes"
    }
    guard let provider = workersProvider,
      system.orders.paymentTime * node(provider).slowdown >= system.orders.paymentTimeout
    else { return nil }
    return "a charge took longer than the workers' timeout"
  }

  fileprivate var blockedQueue: Symptom? {
    guard system.queue.isOrdered, hasLateOrders else { return nil }
    for backlog in backlogs where backlog.count > 1 {
      guard let head = backlog.oldest, head.deliveryCount > 1, system.isPoison(head.event) else { continue }
      return Symptom(
        fact: "The queue delivers in order, so \(counted(backlog.count - 1, "order")) sat behind "
          + "\(head.event.order.noun), whose address hangs the workers' parser.",
        now: waitingOrders)
    }
    return nil
  }

  fileprivate var growingBacklog: Symptom? {
    let workers = topology.nodes(.worker).compactMap { running(Shop.Worker.self, at: $0) }
    let threadCount = workers.count * system.queue.workerThreadCount
    guard hasLateOrders, !workers.isEmpty, ledger.waits.count > 2 * threadCount, !isFulfillmentBlocked,
      workers.allSatisfy({ $0.host.telemetry.lastSecond?.busyPercent ?? 0 >= 80 })
    else { return nil }
    let unpublishedCount = ledger.waits.unpublishedCount
    let outbox =
      unpublishedCount * 4 > ledger.waits.count ? ", \(unpublishedCount) of them in the outbox" : ""
    return Symptom(
      fact: "The workers were busy, but they had fallen behind: "
        + "\(ledger.waits.count) orders were waiting\(outbox).",
      now: waitingOrders)
  }
}
