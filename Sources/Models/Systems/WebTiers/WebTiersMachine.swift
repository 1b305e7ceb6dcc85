import Engine

extension WebTiers {
  /// One node: the users, a load balancer, a web server or a database.
  ///
  /// Users arrive at `rate` per second, whether or not earlier ones have been served. Each requests a page
  /// from a web server, which does some work and then queries a database. Every server has a queue and
  /// handles one request per worker at a time. It rejects new requests once `queue_cap` are waiting.
  ///
  /// Each server is an M/M/c queue, and together the tiers form a Jackson network.
  ///
  /// The queues, the balancing policies and the users are in `WebTiersRoles.swift`.
  struct Machine: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// `request` and `response` carry the request number that the requester assigned. The trace ID
      /// is the number that the users gave it, so it's the same in every tier.
      case request(Int, trace: Int), response(Int)
      /// The server's queue is full, or no server is healthy.
      case reject(Int)
      case check, healthy

      static let isUnderLoad = true

      var callTag: CallTag? {
        switch self {
        case .request(let number, let trace): .call(number, traceID: trace)
        case .response(let number): .answer(number)
        case .reject(let number): .answer(number, failure: "too busy, or no healthy server")
        case .check, .healthy: nil
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case arrive, second, check
      /// The worker with this index has finished its request.
      case done(Int)
    }

    private let id: NodeID
    private let nodes: [NodeID]
    private(set) var settings: WebTiers
    /// Nil if the node is not in use.
    private(set) var tier: Tier?
    /// The mean service time of a request, in microseconds.
    private var meanServiceTime: Int64 = 0
    /// When a failing disk will have finished the work that's waiting for it.
    private var diskIdleTime = Instant.zero
    private(set) var dispatcher: Dispatcher
    private(set) var station = Station()
    private(set) var users: Users?
    /// When a full queue last turned a request away, and what its limit was then.
    private(set) var lastOverflow: (time: Instant, limit: Int)?

    init(id: NodeID, nodes: [NodeID], settings: WebTiers, forwardedCount: Int) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      dispatcher = Dispatcher(forwardedCount: forwardedCount, nodeCount: nodes.count)
      if id.index == 0 { users = Users() }
      reconfigure(with: settings)
    }

    /// How many requests this node has forwarded. It's persisted so that request numbers are never reused,
    /// and a late response can't match a newer request.
    var disk: Int { dispatcher.forwardedCount }

    var workerCount: Int { tier == .web ? settings.workersPerServer : 1 }

    var isSlow: Bool { meanServiceTime > WebTiers.pageServiceTime }

    mutating func start(_ io: inout Effects<Self>) {
      users?.start(&io.random)
      station.start(at: io.monotonic.microseconds)
      io.setTimer(.second, after: .seconds(1))
      io.setTimer(.check, after: .milliseconds(500))
      scheduleNextArrival(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      switch timer {
      case .arrive:
        users?.recordArrival()
        let trace = dispatcher.forwardedCount + 1
        io.beginSample(trace, "a page request")
        // The request originates here, so there's no upstream request number, and 0 is a placeholder.
        forward(.init(sender: id, number: 0, trace: trace), &io)
        scheduleNextArrival(&io)
      case .second:
        io.setTimer(.second, after: .seconds(1))
        station.measure(at: now, workers: workerCount)
        dispatcher.measure()
        let timeout = settings.timeout.inMicroseconds
        let expired = dispatcher.expireRequests(sentBefore: now - timeout)
        if users != nil, !expired.isEmpty {
          io.report(WebTiersDecision.giveUp(count: expired.count, after: settings.timeout))
          for number in expired { io.endSample(number, .timedOut) }
        }
        users?.recordTimeouts(expired.count, after: timeout)
        users?.measure()
      case .check: checkHealth(&io)
      case .done(let worker):
        if let job = station.finish(worker, at: now) {
          let isCacheHit = settings.hasCache && io.random.below(100) < WebTiers.cacheHitPercent
          if dispatcher.servers.isEmpty || isCacheHit {
            io.send(.response(job.number), to: job.sender)
          } else {
            forward(job, &io)
          }
        }
        startQueuedJobs(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number, let trace):
        let job = Station.Job(sender: sender, number: number, trace: trace)
        if tier == .balancers { return forward(job, &io) }
        guard station.enqueue(job, capacity: settings.queueCap) else {
          lastOverflow = (io.monotonic, settings.queueCap)
          io.send(.reject(number), to: sender)
          return
        }
        startQueuedJobs(&io)
      case .response(let number): complete(number, succeeded: true, &io)
      case .reject(let number): complete(number, succeeded: false, &io)
      case .check: io.send(.healthy, to: sender)
      case .healthy: dispatcher.recordHealthResponse(from: sender)
      }
    }

    private mutating func checkHealth(_ io: inout Effects<Self>) {
      io.setTimer(.check, after: .seconds(1))
      let previouslyHealthy = dispatcher.healthyServers
      for server in dispatcher.rotateHealthChecks() { io.report(WebTiersDecision.markUnhealthy(server)) }
      if dispatcher.healthyServers != previouslyHealthy {
        for server in dispatcher.healthyServers where !previouslyHealthy.contains(server) {
          io.report(WebTiersDecision.markHealthy(server))
        }
      }
      io.broadcast(.check, to: dispatcher.servers)
    }

    private mutating func scheduleNextArrival(_ io: inout Effects<Self>) {
      if let delay = users?.nextArrivalDelay(rate: settings.rate) { io.setTimer(.arrive, after: delay) }
    }

    /// Assigns queued requests to idle workers.
    private mutating func startQueuedJobs(_ io: inout Effects<Self>) {
      while let worker = station.startNextJob(maxWorkers: workerCount, at: io.monotonic.microseconds) {
        let start = isSlow ? max(io.monotonic, diskIdleTime) : io.monotonic
        let end = start + io.random.exponential(mean: .microseconds(meanServiceTime))
        if isSlow { diskIdleTime = end }
        io.setTimer(.done(worker), after: end - io.monotonic)
      }
    }

    /// Forwards a request to a server in the next tier, or rejects it if none is healthy.
    private mutating func forward(_ job: Station.Job, _ io: inout Effects<Self>) {
      let (number, sender) = (job.number, job.sender)
      let now = io.monotonic.microseconds
      if let server = dispatcher.forward(number, from: sender, policy: settings.policy, at: now, &io.random) {
        io.send(.request(dispatcher.forwardedCount, trace: job.trace), to: server)
      } else if sender == id {
        users?.recordRejection(latency: 0)
        io.endSample(
          job.trace, .failed("It was never sent, because no server had passed its last health check."))
      } else {
        io.send(.reject(number), to: sender)
      }
    }

    /// Relays a response or rejection to the original requester, unless the request has already completed or
    /// timed out.
    private mutating func complete(_ number: Int, succeeded: Bool, _ io: inout Effects<Self>) {
      guard let request = dispatcher.complete(number) else { return }
      let now = io.monotonic.microseconds
      if request.sender != id {
        io.send(succeeded ? .response(request.number) : .reject(request.number), to: request.sender)
      } else if succeeded {
        users?.recordSuccess(latency: now - request.sentAt, at: now)
        io.endSample(number, .served)
      } else {
        users?.recordRejection(latency: now - request.sentAt)
        io.endSample(number, .failed())
      }
    }

    /// Applies new settings, which can take this node or the servers that it forwards to in or out of use.
    mutating func reconfigure(with settings: WebTiers) {
      self.settings = settings
      tier = [Tier.users, .balancers, .web, .databases].first {
        settings.nodes(of: $0, in: nodes).contains(id)
      }
      let balancers = settings.nodes(of: .balancers, in: nodes)
      let webServers = settings.nodes(of: .web, in: nodes)
      let isSlow =
        settings.slowServerNumber > 0 && webServers.dropFirst(settings.slowServerNumber - 1).first == id
      let pageTime = WebTiers.pageServiceTime * (isSlow ? WebTiers.slowdownFactor : 1)
      meanServiceTime = tier == .databases ? WebTiers.queryServiceTime : pageTime
      switch tier {
      case .users where !balancers.isEmpty: dispatcher.setServers(balancers)
      case .users, .balancers: dispatcher.setServers(webServers)
      case .web: dispatcher.setServers(settings.nodes(of: .databases, in: nodes))
      case .databases, nil: dispatcher.setServers([])
      }
    }

    // MARK: For the checkers and the picture

    /// Whether a new request can expect to wait at least half a second.
    var isSaturated: Bool {
      Int64(station.queueLength) * meanServiceTime >= 500_000 * Int64(parallelism)
    }

    /// Whether every user who has arrived has either finished or is still waiting. Always true on nodes other
    /// than the users' node.
    var areUsersAccountedFor: Bool {
      guard let users else { return true }
      return users.arrivedCount == users.finishedCount + dispatcher.outstandingCount
    }

    /// How many requests can make progress at once.
    private var parallelism: Int { isSlow ? 1 : workerCount }

    /// How many requests per second the workers can serve between them.
    var capacity: Int { parallelism * 1_000_000 / Int(meanServiceTime) }
  }
}
