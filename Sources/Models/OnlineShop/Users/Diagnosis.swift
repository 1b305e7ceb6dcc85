import Engine
import Figures

extension Shop {
  /// Explains why a request that has just ended failed or was slow, by examining the path that it took.
  ///
  ///     users ──► balancer ──► web server ─┬─► payment provider
  ///                                        ├─► database ──► synchronous replicas
  ///                                        └─► queue
  ///
  /// Each arrow is a *hop*. Each *check*, such as `busyDatabase`, looks for one kind of trouble, and gives
  /// a clause in the past tense ("db1 had 40 queries waiting") or nil. `explanation` tries the relevant
  /// checks in order, and reports the first finding. The checks see only the current state of the simulation,
  /// so they miss trouble that's already over. How far the request got, and what a balancer decided about it,
  /// were recorded at the time.
  struct Diagnosis {
    private let run: Simulation<Shop>
    private let visit: RecentVisits.Visit

    init(of visit: RecentVisits.Visit, in run: Simulation<Shop>) {
      self.run = run
      self.visit = visit
    }

    private var request: UserRequest { visit.outcome.request }
    /// The web server, if it received the request.
    private var server: WebServer? {
      visit.progress.lastStop.flatMap { run.latest(WebServer.self, at: $0) }
    }
    private var isPurchase: Bool { if case .buy = request.action { true } else { false } }

    /// Whether the customer gave up, as opposed to being sent an error.
    private var wasUnanswered: Bool {
      visit.failure == .timeout && visit.outcome.latency >= run.system.users.timeout
    }

    /// Whether a fault or a setting has changed since the request ended, which makes the checks meaningless.
    private var isOutdated: Bool {
      let commands = (0..<run.landmarkCount).reversed().lazy.map(run.traceIndex(ofLandmark:))
      return commands.prefix { run.traceEvent($0).time > visit.end }
        .contains { run.traceView($0).command?.kind != .request }
    }

    /// Words such as `because db1a was down`. A fault that only might be to blame gets `while` instead.
    var explanation: FailureCause? {
      if visit.failure != .timeout, let balancerRefusal { return FailureCause("because \(balancerRefusal)") }
      if !isOutdated {
        if visit.failure == .timeout, let brokenHop { return brokenHop.worded { "because \($0)" } }
        if let cause { return FailureCause("because \(cause)") }
        if let circumstance { return circumstance.worded { "while \($0)" } }
      }
      return slowCall.map { FailureCause("while \($0)") }
    }

    /// A call on the request's path that was in transit for most of its time. It's read from the trace, so it
    /// holds even if the link has been repaired since.
    private var slowCall: String? {
      guard visit.failure == nil, let server = server?.host.id else { return nil }
      let targets = backendHops.map(\.target)
      let first = run.firstTraceIndex(atOrAfter: visit.end - visit.outcome.latency)
      var sendTimes: [MessageName: Instant] = [:]
      for index in (first..<run.firstTraceIndex(atOrAfter: visit.end)).prefix(2_000) {
        let event = run.traceEvent(index)
        guard let message = event.message, message.from == server, targets.contains(message.to) else {
          continue
        }
        if event.kind == .send { sendTimes[message] = event.time }
        guard event.kind == .receive, let sent = sendTimes[message],
          (event.time - sent) * 2 > visit.outcome.latency
        else { continue }
        return "a call from \(run.name(server)) took \(abbreviated(event.time - sent)) to reach "
          + run.name(message.to)
      }
      return nil
    }

    private var cause: String? {
      switch visit.failure {
      case nil, .misrouted?, .rateLimited?: nil
      case .frozen?: "writes to its bucket were frozen for a move"
      case .serverError?: server?.defect(for: request)
      case .notPrimary?: wrongPrimary
      case .unavailable?: serverRefusal ?? missingReplica
      case .overloaded?: fullQueue ?? busyThreads ?? busyDatabase
      case .timeout?: timeoutCause
      }
    }

    private var timeoutCause: String? {
      if wasUnanswered, let busyThreads { return busyThreads }
      return missingReplica ?? slowProvider ?? busyDatabase
    }

    private var circumstance: FailureCause? {
      switch visit.failure {
      case nil:
        let slowService = stall ?? busyThreads ?? busyDatabase ?? slowProvider
        return slowService.map { FailureCause($0) } ?? run.impairment(of: hops + replicationHops)
          ?? slowQueries(over: RecentVisits.slowLatency)
      case .overloaded?:
        return (connectionLimit ?? database.flatMap { run.handicap(of: $0.host.id) }).map { FailureCause($0) }
      case .timeout?:
        let timeout = min(run.system.web.timeout, run.system.users.timeout)
        // A call crosses its link twice, so half of the timeout in each direction uses it all up.
        return run.impairment(of: hops + replicationHops, slowBy: timeout / 2) ?? slowQueries(over: timeout)
      default: return nil
      }
    }

    // MARK: The path

    /// The message that a web server sends to the database for this request.
    private var query: Body {
      switch request.action {
      case .view(let product): .select(.price(product))
      case .setPrice(let product, let dollars): .commit(.price(product, dollars: dollars, id: request.id))
      case .buy(let product):
        .commit(.order(Order(id: request.id, customer: request.customer, product: product)))
      case .listOrders: .select(.orders(customer: request.customer))
      }
    }

    /// The database that the web server would send `query` to, if there's just one.
    private var database: Database? {
      // Unless orders are sharded by customer, one customer's orders can be on several shards.
      let mayNeedAnyShard = request.action == .listOrders && run.system.sharding.scattersCustomers
      guard !mayNeedAnyShard, let server,
        let target = server.threads.routes.target(of: query, from: server.host)
      else { return nil }
      return run.latest(Database.self, at: target)
    }

    /// The payment provider, if the request had to wait for a charge.
    private var provider: NodeID? {
      isPurchase && run.system.orders.chargePoint == .checkout ? run.topology.nodes(.payments).first : nil
    }

    /// The hops that may be to blame, in order, apart from replication.
    private var hops: [Hop] {
      // If an error came back, then the hops from the user were working.
      let receivedError = visit.failure != nil && !wasUnanswered
      return receivedError ? backendHops : inboundHops + backendHops
    }

    /// The hops from the user to the web server, or only the one that the request never got across.
    private var inboundHops: [Hop] {
      // Request IDs start at 1, and are divided among the users' nodes in turn.
      let userNodes = run.topology.nodes(.users)
      let sender = userNodes.isEmpty ? nil : userNodes[(request.id - 1) % userNodes.count]
      let path: [NodeID] = [sender, visit.outcome.entrance, visit.forwardedTo].compactMap(\.self)
      let hops = zip(path, path.dropFirst())
      guard visit.progress.lastStop == path.last else {
        return hops.suffix(1).map { Hop("request", from: $0, to: $1, hasArrived: false) }
      }
      return hops.map { Hop("request", from: $0, to: $1, hasArrived: true) }
    }

    /// The calls that the web server makes.
    private var backendHops: [Hop] {
      guard let host = server?.host else { return [] }
      let publishesDirectly = isPurchase && !run.system.usesOutbox
      let queue = publishesDirectly ? host.nearby(.queue).first : nil
      let calls = [("charge", provider), (Body.kinds[query.kind], database?.host.id), ("publish", queue)]
      return calls.compactMap { kind, target in target.map { Hop(kind, from: host.id, to: $0) } }
    }

    /// The hops that a write takes from the database to its synchronous replicas.
    private var replicationHops: [Hop] {
      guard case .commit = query, run.system.database.mode == .sync, let primary = database?.host.id,
        let shard = run.topology.shard(of: primary)
      else { return [] }
      return run.topology.shards[shard].filter { $0 != primary }.map {
        Hop("replicate", from: primary, to: $0)
      }
    }

    // MARK: Checks

    private var brokenHop: FailureCause? {
      run.outage(on: hops.filter { run.condition(of: $0.caller) == .up }).map(FailureCause.init(obstacle:))
    }

    private var balancerRefusal: String? {
      guard let name = visit.outcome.entrance.map(run.name) else { return nil }
      return switch visit.progress.routing {
      case nil, .forwarded?: nil
      case .shed?: "\(name) was shedding load"
      case .blocked?: "the customer was blocked"
      case .overLimit?: "the customer was over the rate limit"
      case .uncounted?: "\(name) got no answer when it checked the rate limit"
      case .noServer(let hasCells)?:
        "\(name) had no web server in rotation\(hasCells ? " in the customer's cell" : "")"
      }
    }

    private var wrongPrimary: String? {
      guard let database, !database.isPrimary else { return nil }
      return "\(run.name(database.host.id)) wasn't the primary"
    }

    private var serverRefusal: String? {
      guard let server else { return nil }
      let name = run.name(server.host.id)
      if !run.system.balancer.fleet.isRunning(server.host) { return "\(name) had been shut down" }
      return server.installation.isRestarting ? "\(name) was restarting" : nil
    }

    private var fullQueue: String? {
      let capacity = run.system.queue.capacity
      guard isPurchase, capacity > 0, let queueID = server?.host.nearby(.queue).first,
        let queue = run.running(Broker.self, at: queueID)
      else { return nil }
      // Orders that were accepted but haven't reached the queue yet also count toward its limit.
      let waitingCount = queue.backlog.count + run.ledger.waits.unpublishedCount
      return waitingCount >= capacity ? "the order queue was at its limit" : nil
    }

    private var busyThreads: String? {
      guard let id = visit.progress.lastStop, let server = run.running(WebServer.self, at: id),
        server.isSaturated
      else {
        return nil
      }
      let culprit = server.bottleneck.map { ", mostly waiting for \(run.name($0))" } ?? ""
      return "all of \(run.name(id))'s threads were busy\(culprit)"
    }

    private var busyDatabase: String? {
      guard let database, run.condition(of: database.host.id) == .up, database.isBackedUp else { return nil }
      let queries = counted(database.station.queueLength, "query", plural: "queries")
      return "\(run.name(database.host.id)) had \(queries) waiting"
    }

    private var connectionLimit: String? {
      let limit = run.system.database.connectionLimit
      guard let database, limit > 0 else { return nil }
      return "\(run.name(database.host.id)) allowed only \(counted(limit, "connection"))"
    }

    private func slowQueries(over limit: Duration) -> FailureCause? {
      // A query takes up to half as long again as a typical one.
      let longest = run.system.database.queryTime * 3 / 2
      guard database != nil, longest > limit else { return nil }
      return FailureCause("queries were taking up to \(abbreviated(longest))")
    }

    private var missingReplica: String? {
      guard case .commit = query, let database, let absent = run.missingReplicas(of: database) else {
        return nil
      }
      return "\(run.name(database.host.id)) got no confirmation from \(run.names(absent))"
    }

    private var slowProvider: String? {
      guard let provider, server != nil else { return nil }
      let chargeTime = run.system.orders.paymentTime * run.node(provider).slowdown
      let longestWait = min(run.system.orders.paymentTimeout, visit.outcome.latency)
      // To explain a failure, the charge must take up the whole wait. To explain a delay, half is enough.
      let threshold = visit.failure == nil ? longestWait / 2 : longestWait
      guard chargeTime >= threshold else { return nil }
      return "the payment provider was taking \(abbreviated(chargeTime)) for each charge"
    }

    /// The node that the `stalls` setting keeps pausing, if the request went to it.
    private var stall: String? {
      // The setting numbers the nodes from 1.
      let stallingIndex = run.system.stalls.position - 1
      guard let hop = hops.first(where: { $0.target.index == stallingIndex }) else { return nil }
      return "\(run.name(hop.target)) was prone to pauses"
    }
  }
}

extension Simulation<Shop> {
  /// Returns whether a running node is too slow to read its messages as they arrive.
  func hasUnreadBacklog(_ node: NodeID) -> Bool {
    guard condition(of: node) == .up, let oldestArrival = arrivalTimes(queuedAt: node).first else {
      return false
    }
    let tolerableWait = Duration.milliseconds(200)
    return now - oldestArrival > tolerableWait
  }
}
