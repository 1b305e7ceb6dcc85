import Engine
import Figures

extension Shop: Narrated {
  static let indicators: [Indicator<Self>] = [
    .counter("failed", totals: { [$0.ledger.visits.totals.failed] }) { cost, run in
      let exception = run.system.balancer.heavyCustomer.rate > 0 ? ", not counting the heavy customer's" : ""
      return "\(counted(cost.count, "request")) failed\(exception)."
    }
    .otherwise("No shopper saw an error."),
    .counter("duplicates", totals: { [$0.doubleChargeCount] }) { cost, _ in
      "Shoppers got \(counted(cost.count, "duplicate charge"))."
    },
    .counter("slow", totals: { [$0.ledger.visits.totals.slow] }) { cost, _ in
      "\(counted(cost.count, "request")) succeeded, but took over \(abbreviated(RecentVisits.slowLatency))."
    },
    .time("degraded", noise: .milliseconds(200), affected: degradations) { cost, _ in
      "\(cost.forHowLong.capitalizedFirst), the shop had \(alternatives(cost.subjects))."
    },
  ]

  /// Names what's wrong even though no request has to fail or wait because of it.
  @Sendable private static func degradations(in run: Simulation<Shop>) -> [String] {
    let hasTraffic = run.system.users.rate > 0
    let hasNoUsers = run.topology.nodes(.users).allSatisfy { run.condition(of: $0) != .up }
    let states: KeyValuePairs = [
      "no traffic": hasTraffic && hasNoUsers,
      "a cache outage": hasTraffic && run.cacheOutage != nil,
      "orders queued for over \(abbreviated(OrderWaits.patience))": run.hasOverdueOrders,
      "a stale price": run.staleCache != nil,
      "a forgotten refund": run.forgottenRefund != nil,
      "an order that no worker knew about": run.unpublishedOrder != nil,
      "a charge with no order": run.chargeWithoutOrder != nil,
    ]
    return states.filter(\.value).map(\.key)
  }

  static let defenses = [
    Defense(
      "Charges had no idempotency keys", set: "payment_keys off", onWhen: ["payment_keys on"],
      measuredBy: ["duplicates", "no order is charged twice"],
      credit: "Idempotency keys made it safe to retry a charge.", lesson: "idempotency"),
    Defense(
      "There were no outbox", set: "outbox off", onWhen: ["outbox on"],
      measuredBy: ["failed", "degraded", "the queue has lost orders"],
      credit: "The outbox saved each order's event along with it, so no second write could go missing.",
      lesson: "outbox-and-sagas"),
  ]

  static let harms: [HarmCheck<Self>] = [
    HarmCheck(.twice, "An order is charged twice", concern: "no order is charged twice"),
    HarmCheck(.lost, exposedBy: "replication async", "failover auto"),
    HarmCheck(.stale, remedy: Remedy(Cache.leasing)),
    HarmCheck(
      .own("late_fill"), "A late fill caches an old price", concern: "no fill undoes an invalidation",
      exposedBy: "leases off"),
    HarmCheck(.down, "Shoppers get errors"),
  ]

  static let quietSettings: [String] = ["rate 0"]

  static let concerns = components.flatMap { $0.concerns } + [slowServer, Pager.concern]

  static let sampleInterval = Duration.milliseconds(200)

  /// Long enough to see what an automatic failover, which takes about 4 s, would have saved.
  static let settlingTime = Duration.seconds(6)

  static func role(of node: NodeID, in run: Simulation<Shop>) -> String? {
    switch run.topology.role(of: node) {
    case .database?:
      run.latest(Database.self, at: node).map { $0.isPrimary ? "was the primary" : "was a replica" }
    case .balancer? where run.topology.nodes(.balancer).count == 1: "was the only load balancer"
    case .worker?: "fulfills orders in the background"
    case .relay? where run.system.usesOutbox: "moves orders from the outbox to the queue"
    case .limitStore?: "keeps the rate limiter's counts"
    default: nil
    }
  }

  /// Leaves out the databases and the provider, whose work takes far longer than reading a message.
  private static let slowServer = Concern<Shop>.condition("a server is slow", .notable, lasting: .seconds(1))
  { run in
    let slow = run.roster.nodes.indices.map(NodeID.init).filter {
      run.node($0).slowdown > 1 && run.condition(of: $0) == .up
        && ![.database, .payments].contains(run.topology.role(of: $0))
    }
    guard !slow.isEmpty else { return nil }
    let behind = slow.filter(run.hasUnreadBacklog)
    return behind.isEmpty
      ? Symptom(fact: "\(run.names(slow)) took longer over each message, but still kept up.", about: slow)
        .asCoping
      : Symptom(
        fact: "Messages arrived faster than \(run.names(behind)) handled them.", about: behind, stage: 1)
  }.explaining("failed", "slow", "degraded")

  static func summary(of run: Simulation<Shop>) -> String? {
    let visits = run.recentVisits
    guard !visits.isEmpty else {
      return run.topology.has(.users) && run.system.users.rate > 0
        ? "No customer's request has ended lately." : nil
    }
    // The reports on the failures and the database have said it all.
    guard visits.allSatisfy({ $0.failure == nil }), run.canCommit else { return nil }
    let median = visits.map(\.outcome.latency).sorted()[visits.count / 2]
    let isCaughtUp =
      run.topology.has(.queue) && !run.isFulfillmentBlocked
      && !run.hasOverdueOrders
      && run.backlogs.allSatisfy(\.deadLetters.isEmpty) && run.unpublishedOrder == nil
    return "Recent requests have succeeded, typically in \(abbreviated(median))"
      + (isCaughtUp ? ", and no order is overdue." : ".")
  }

  static func phrase(for request: Operation) -> String? { Request(words: request.words)?.phrase }

  static func response(to operation: Operation, in run: Simulation<Shop>) -> String? {
    guard let request = Request(words: operation.words) else { return nil }
    let client = run.name(operation.client)
    let subject = "\(client == "you" ? "Your" : "\(client)'s") request to \(request.phrase)"
    let wait = abbreviated((operation.returned ?? run.now) - operation.invoked)
    switch (request, operation.status, operation.output) {
    case (.visit(.view), .ok, .int(let dollars)?): return "\(subject) showed $\(dollars), after \(wait)."
    case (.visit(.listOrders), .ok, .int(let count)?): return "\(subject) found \(counted(count, "order"))."
    case (.burst, .ok, .text(let tally)?): return "\(subject) ended: \(tally)."
    case (.operate(.redrive), .ok, .int(let count)?):
      return "The queue took back \(counted(count, "dead letter"))."
    case (.operate(.release), .ok, _), (.operate(.promote), .ok, _): return "\(subject) was accepted."
    case (.operate(.reshard(let move)), .ok, _) where move.kind == .move: return "\(subject) was accepted."
    case (_, .unknown, .text(let failure)?):
      let visit = run.ledger.visits.all.last { visit in
        visit.outcome.request.customer == 0 && visit.failure?.rawValue == failure
          && visit.outcome.request.action == request.action
      }
      return visit.map { "\(subject) \(run.fate(of: $0))." }
    default: return nil
    }
  }
}

extension Shop.Request {
  fileprivate var action: Shop.Action? {
    switch self {
    case .visit(let action): action
    case .poison(let product): .buy(product)
    case .burst, .operate: nil
    }
  }

  fileprivate var phrase: String {
    switch self {
    case .visit(.view(let product)): "view \(product.noun)"
    case .visit(.setPrice(let product, let dollars)): "price \(product.noun) at $\(dollars)"
    case .visit(.buy(let product)): "buy \(product.noun)"
    case .visit(.listOrders): "see the order history"
    case .burst(let size, let balancer):
      "load \(counted(size, "page")) at once" + (balancer == 0 ? "" : " through lb\(balancer)")
    case .poison(let product): "buy \(product.noun) with a malformed address"
    case .operate(.flush(let product)): product.map { "drop \($0.noun) from the cache" } ?? "empty the cache"
    case .operate(.redrive): "retry the dead letters"
    case .operate(.promote(let name)): "make \(name) the primary"
    case .operate(.reshard(let request)): request.phrase
    case .operate(.release(let request)): request.phrase
    }
  }
}

extension Shop.Pager {
  /// Only speaks up once someone has changed the rule. Otherwise, it would add a line to every outage.
  fileprivate static let concern = Concern<Shop>.condition(
    "the alert is firing", .notable,
    report: { run in
      let rule = run.system.monitoring.alert
      guard run.ledger.pager.isFiring, rule != Shop.AlertRule() else { return nil }
      return Symptom(
        fact:
          "The alert fired, because the error budget was burning more than \(rule.burnRate) times too fast.",
        now: "The alert is firing.")
    },
    recovery: { run, length in
      run.ledger.pager.isFiring ? nil : "The alert cleared, after \(roughly(length))."
    })
}
