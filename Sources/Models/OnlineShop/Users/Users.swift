import Engine

extension Shop {
  /// The shop's customers, who arrive at random whether or not earlier ones have been served.
  ///
  /// Success is measured here. The learner's own requests also start here, and take the same path.
  struct Users: Component {
    struct Settings: Sendable {
      var rate = 50
      var productCount = 1_000
      var shopperCount = Users.customerCount
      var hotPercent = 0
      var buyPercent = 2
      var listPercent = 3
      var repricePercent = 1
      var timeout = Duration.seconds(2)
      var tries = 1
      var filesTickets = false
    }

    struct Storage: Sendable, Inspectable {
      /// How many requests have been made, so that a restart never reuses an ID.
      var requestCount = 0
      /// The learner's operations that have been seen, so that a duplicate isn't sent again.
      var seenCalls: Set<CallID> = []
      /// The orders that the shop has acknowledged.
      var receipts = ChunkedArray<Order>()

      var fields: [Field] { [Field(name: "requests", value: .int(requestCount))] }
    }

    /// A request that has ended, after any retries.
    struct Outcome: Sendable {
      let request: UserRequest
      let answer: Answer
      let latency: Duration
      /// Where its last try was sent.
      let entrance: NodeID?
    }

    private struct Visit: Sendable {
      let request: UserRequest
      let start: Instant
      /// The learner's call, if the request is theirs.
      let call: CallID?
      var tryCount = 0
      var entrance: NodeID?
    }

    static let role: Role? = .users
    /// The learner is customer 0.
    static let customerCount = 10_000

    var host: Host
    /// The requests that ended in the latest handler, for the ledger and the monitors.
    private(set) var justFinished: [Outcome] = []
    private var storage = Storage()
    private var calls = Calls<Visit>()
    private var bursts = Bursts()
    private var resolver = Resolver()
    /// A stream of its own, so that the traffic is the same whatever the shop does with it.
    private var traffic = Random(seed: 0, stream: "")

    init(_ host: Host, _ power: PowerOn<Disk>) {
      self.host = host
      if case .restart(.users(let saved)) = power { storage = saved }
    }

    var disk: Disk { .users(storage) }
    var receipts: ChunkedArray<Order> { storage.receipts }
    private var settings: Settings { host.shop.users }

    /// The products whose price someone is waiting to change.
    var productsBeingRepriced: [Product] {
      calls.pending.compactMap { call in
        guard case .setPrice(let product, _) = call.context.request.action else { return nil }
        return product
      }
    }

    /// Returns whether someone is still waiting for the answer to a request.
    func isWaiting(for id: Int) -> Bool { calls.pending.contains { $0.context.request.id == id } }

    static let parameters: [Parameter<Shop>] = [
      .count(
        "rate", label: "Request rate", \.users.rate, 0...2_000,
        "requests per second, from each group of users"),
      .count("products", \.users.productCount, 1...Popularity.maxProductCount, "how many products there are"),
      .count(
        "shoppers", \.users.shopperCount, 1...customerCount, "how many customers the requests come from"),
      .count("hot_key", \.users.hotPercent, 0...100, "the percentage of requests that rush to the lamp"),
      .count(
        "buying", label: "Orders (%)", \.users.buyPercent, 0...100,
        "the percentage of requests that place an order"),
      .count(
        "listing", label: "Order lists (%)", \.users.listPercent, 0...100,
        "the percentage of requests that list someone's orders"),
      .count(
        "repricing", label: "Price changes (%)", \.users.repricePercent, 0...100,
        "the percentage of requests that change a price"),
      .time("user_timeout", \.users.timeout, .milliseconds(100)...(.seconds(10)), "how long a user waits"),
      .count("user_tries", \.users.tries, 1...5, "how many times a user tries a request"),
      .flag(
        "tickets", label: "Support tickets", \.users.filesTickets,
        "whether customers complain when a page shows wrong data"),
    ]

    static let metrics: [Metric<Shop>] = [
      Metric("success", .percent, "the share of requests that succeeded in the last 3 s") {
        let (succeeded, total) = $0.ledger.outcomes.counts(inLast: 3, at: $0.now)
        return total == 0 ? .none : .percent(ppm: succeeded * 1_000_000 / total)
      },
      Metric("failed", .int, "how many requests have failed") { .int($0.ledger.outcomes.failureCount) },
    ]

    mutating func beginStep() { justFinished = [] }

    func report(_ step: Step<Machine>, to ledger: inout Ledger) { ledger.observe(self, after: step) }

    mutating func start(_ io: inout IO) {
      traffic = Random(state: (io.random.next(), io.random.next(), io.random.next(), io.random.next()))
      host.shop.balancer.heavyCustomer.schedule(&io)
      scheduleArrival(&io)
    }

    mutating func tick(_ io: inout IO) {
      // Arrivals are memoryless, so drawing again changes nothing, except to pick up a new rate.
      host.shop.balancer.heavyCustomer.schedule(&io)
      scheduleArrival(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout IO) {
      if timer == .arrive {
        begin(randomAction(), by: 1 + traffic.integer(below: settings.shopperCount), call: nil, &io)
        scheduleArrival(&io)
      } else if timer == .heavy {
        let heavy = host.shop.balancer.heavyCustomer
        if heavy.rate > 0 { begin(.listOrders, by: heavy.id, call: nil, &io) }
        heavy.schedule(&io)
      } else {
        while let call = calls.nextExpired(&host, &io) {
          conclude(call.context, .failed(.timeout), hasExpired: true, &io)
        }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout IO) {
      guard case .response(let answer) = message.body,
        let call = calls.complete(message.header, answer, &host, &io)
      else { return }
      conclude(call.context, answer, &io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout IO) {
      guard storage.seenCalls.insert(call).inserted else { return }
      let lamp = Product(rank: 0)
      switch request {
      case .visit(let action): begin(action, by: 0, call: call, &io)
      case .poison(let product): begin(.buy(product), by: 0, call: call, isPoison: true, &io)
      case .burst(let size, let balancer):
        guard bursts.begin(size: size, balancer: balancer, call: call, &io) else { return }
        for _ in 0..<size { begin(.view(lamp), by: 0, call: call, &io) }
      case .operate(let command): command.forward(call: call, from: host, &io)
      }
    }

    private mutating func scheduleArrival(_ io: inout IO) {
      guard settings.rate > 0 else { return io.cancel(.arrive) }
      io.setTimer(.arrive, after: traffic.exponential(mean: .seconds(1) / settings.rate))
    }

    private mutating func randomAction() -> Action {
      let isHot = settings.hotPercent > 0 && traffic.chance(ppm: settings.hotPercent * 10_000)
      let product = Popularity.randomProduct(among: isHot ? 1 : settings.productCount, &traffic)
      let dollars = 10 + Int(traffic.below(90))
      let roll = Int(traffic.below(100))
      if roll < settings.buyPercent { return .buy(product) }
      if roll < settings.buyPercent + settings.listPercent { return .listOrders }
      let isRepricing = roll < settings.buyPercent + settings.listPercent + settings.repricePercent
      return isRepricing && !product.isNamed ? .setPrice(product, dollars: dollars) : .view(product)
    }

    private mutating func begin(
      _ action: Action, by customer: Int, call: CallID?, isPoison: Bool = false, _ io: inout IO
    ) {
      // The groups of users take turns with the IDs.
      let groups = host.shop.topology.nodes(.users)
      let id = storage.requestCount * groups.count + (groups.firstIndex(of: host.id) ?? 0) + 1
      storage.requestCount += 1
      var request = UserRequest(id: id, customer: customer, action: action)
      request.hasOddAddress = isPoison || call == nil && host.shop.queue.poisons(request: id)
      let visit = Visit(request: request, start: io.monotonic, call: call)
      if isTraced(visit) { io.beginSample(id, action.sampleName) }
      send(visit, &io)
    }

    private func isTraced(_ visit: Visit) -> Bool {
      visit.call != nil || host.shop.monitoring.samples(requestID: visit.request.id)
    }

    private mutating func send(_ visit: Visit, _ io: inout IO) {
      var visit = visit
      visit.tryCount += 1
      let id = visit.request.id
      let entrances = resolver.entrances(for: visit.request.customer, host, at: io.monotonic)
      guard !entrances.isEmpty else { return conclude(visit, .failed(.unavailable), &io) }
      let entrance = bursts.balancer(for: visit.call) ?? entrances[(id + visit.tryCount) % entrances.count]
      visit.entrance = entrance
      calls.send(
        .request(visit.request), to: entrance,
        timeout: settings.timeout, for: Header(traceID: isTraced(visit) ? id : nil), visit, &host, &io)
    }

    /// - Parameter hasExpired: Whether the user stopped waiting, as opposed to being told of a timeout.
    private mutating func conclude(_ visit: Visit, _ answer: Answer, hasExpired: Bool = false, _ io: inout IO)
    {
      if answer.failure != nil, visit.tryCount < settings.tries { return send(visit, &io) }
      if isTraced(visit) {
        let failure: SampleOutcome = hasExpired ? .timedOut : .failed()
        io.endSample(visit.request.id, answer.failure == nil ? .served : failure)
      }
      // Turning away a customer who has been blocked on purpose isn't a failure of the service.
      if visit.call == nil, answer.failure == .rateLimited,
        visit.request.customer == host.shop.balancer.blockedCustomer
      {
        return
      }
      let latency = io.monotonic - visit.start
      host.telemetry.record(answer, latency: latency)
      if host.shop.monitoring.objective.isMissed(by: answer, after: latency) {
        host.telemetry.current.badCount += 1
      }
      justFinished.append(
        Outcome(request: visit.request, answer: answer, latency: latency, entrance: visit.entrance))
      if case .buy(let product) = visit.request.action, answer.failure == nil {
        storage.receipts.append(
          Order(id: visit.request.id, customer: visit.request.customer, product: product))
      }
      guard let call = visit.call, !bursts.absorb(answer, of: call, &io) else { return }
      switch answer {
      // Whatever the error says, an earlier try may have taken effect.
      case .failed(let failure): io.reply(.text(failure.rawValue), to: call, .unknown)
      case .price(let price): io.reply(.int(price.dollars), to: call)
      case .orders(let count, _): io.reply(.int(count), to: call)
      default: io.reply(.none, to: call)
      }
    }
  }
}

extension Shop.Action {
  fileprivate var sampleName: String {
    switch self {
    case .view: "a product page"
    case .buy: "an order"
    case .listOrders: "a list of orders"
    case .setPrice: "a price change"
    }
  }
}
