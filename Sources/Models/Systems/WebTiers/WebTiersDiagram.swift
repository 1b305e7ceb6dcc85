import Engine
import Figures

/// One node simulates all of the users.
private let usersNode = NodeID(0)

extension WebTiers: MultiPicture {
  enum Picture: String, NamedPicture {
    case withoutPrices = "without-prices"
    case withPrices = "with-prices"

    var title: String {
      switch self {
      case .withoutPrices: "Without prices"
      case .withPrices: "With prices"
      }
    }
  }

  enum PictureOption: String, CaseIterable {
    /// Features requests per second instead of latency.
    case throughput
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    let moment = Moment(
      run: run, showsPrices: picture == .withPrices, isAboutThroughput: options.contains(.throughput))
    // Lessons on throughput are for beginners, so drop the latency percentiles and keep the last headline.
    let headlines = moment.isAboutThroughput ? Array(moment.headlines.suffix(1)) : moment.headlines
    return Diagram(headlines: headlines, moment.flow, messages: .routine)
  }

  /// Draws one moment of a run, as requests flowing through the tiers.
  ///
  ///     users ──► balancer ─┬─► ▪▪▪ web server ─┬─► cache ──► database
  ///                         └─►   ▪ web server ─┘
  ///
  /// A *station* is a node's card, with its queue (▪) if it has one. A node's *dispatcher* spreads its
  /// requests over the next tier. The *offered load* is the rate at which the users send requests, and a
  /// *page* is a successful response.
  private struct Moment {
    private static let slowLatency = Duration.milliseconds(500)
    private static let badLatency = Duration.seconds(1)

    /// Throughput below this percentage of the offered load is highlighted.
    private static let healthyThroughputPercent = 85

    /// A queue at this percentage of its capacity is shown as full.
    private static let fullQueuePercent = 90

    /// The columns of text that a card needs, depending on what it shows.
    private static let textWidth = (plain: 9, withPolicy: 11, withWorkers: 12)

    @Boxed var run: Simulation<WebTiers>
    let showsPrices: Bool
    let isAboutThroughput: Bool

    private var settings: WebTiers { run.system }

    private var throughputLabel: String { isAboutThroughput ? "current throughput" : "throughput" }

    private func isEntirelyStopped(_ tier: Tier) -> Bool {
      !run.members(of: tier).isEmpty && run.members(of: tier).allSatisfy { run.running($0) == nil }
    }

    // MARK: Headlines

    /// Latency, and then throughput.
    var headlines: [Headline] {
      // With a cache, some requests succeed even when no database is running.
      let requiredTiers: [Tier] = [.users, .balancers, .web] + (settings.hasCache ? [] : [.databases])
      // Check for an outage first. The measurements cover the last five seconds, so they'd hide one.
      guard let users = run.activeUsers, !requiredTiers.contains(where: isEntirelyStopped),
        !run.havePagesStopped
      else {
        return outageHeadlines
      }
      guard let p99 = users.p99Latency, let median = users.medianLatency else { return unmeasuredHeadlines }
      let latency = latencyHeadline(p99: .microseconds(p99), median: .microseconds(median))
      return [latency, throughputHeadline(of: users)].map { headline in
        if run.isSettling { return headline.unknown("still measuring") }
        return headline.sampled(at: run.lastPageTime, now: run.now)
      }
    }

    private var outageHeadlines: [Headline] {
      // A node's own view only shows a headline that's `knownTo` it. The users don't learn of an outage until
      // their pages stop coming.
      let knownTo = run.havePagesStopped ? usersNode : nil
      return [
        Headline(nil, "p99 latency").unknown("no responses"),
        Headline(
          .rate(0, unit: "req/s"), throughputLabel, detail: "total outage", state: .bad, knownTo: knownTo),
      ]
    }

    private var unmeasuredHeadlines: [Headline] {
      [
        Headline(nil, "p99 latency").unsampled(since: nil),
        Headline(.rate(0, unit: "req/s"), throughputLabel).unknown("\(run.offeredLoad) offered"),
      ]
    }

    private func latencyHeadline(p99: Duration, median: Duration) -> Headline {
      let state: State =
        if p99 >= Self.badLatency { .bad } else if p99 >= Self.slowLatency { .waiting } else { .normal }
      return Headline(.duration(p99), "p99 latency", detail: "p50 is \(abbreviated(median))", state: state)
    }

    private func throughputHeadline(of users: Users) -> Headline {
      // When throughput is the topic, adding a server should show at once, and the average would lag.
      let pagesPerSecond = isAboutThroughput ? users.pagesLastSecond : users.averagePagesPerSecond
      let isFallingShort = pagesPerSecond * 100 < run.offeredLoad * Self.healthyThroughputPercent
      return Headline(
        .rate(pagesPerSecond, unit: "req/s"), throughputLabel, detail: "about \(run.offeredLoad) offered",
        state: isFallingShort ? .waiting : .normal, knownTo: usersNode)
    }

    // MARK: Tiers

    var flow: Flow {
      let senders: [NodeID] = run.members(of: .users) + run.members(of: .balancers) + run.members(of: .web)
      return Flow(
        tiers: [usersTier, balancerTier, webTier, databaseTier], links: senders.flatMap(links),
        remarks: remarks)
    }

    private var policyLine: Card.Line { Card.Line(settings.policy.caption) }

    private var usersTier: Flow.Tier {
      let load = Card.Line("\(run.offeredLoad) req/s", or: "\(run.offeredLoad)/s")
      // Without a load balancer, the users pick the servers. Mention how only if it isn't the default.
      let showsPolicy = run.members(of: .balancers).isEmpty && settings.policy != WebTiers().policy
      let lines = showsPolicy ? [load, policyLine] : [load]
      let stations = run.members(of: .users).map { Flow.Station(Card($0, lines)) }
      return Flow.Tier(stations, textWidth: showsPolicy ? Self.textWidth.withPolicy : Self.textWidth.plain)
    }

    private var balancerTier: Flow.Tier {
      let stations = run.members(of: .balancers).map { node in
        let title = "\(run.roster.name(node)) (balancer)"
        return Flow.Station(Card(node, [policyLine], state: .strong), title: title)
      }
      return Flow.Tier(stations, textWidth: Self.textWidth.withPolicy)
    }

    private var webTier: Flow.Tier {
      let servers = run.members(of: .web)
      let showsWorkers = servers.compactMap(run.latestProcess).contains { $0.workerCount > 1 }
      return Flow.Tier(
        servers.map(serverStation),
        title: showsPrices ? bill(for: servers) : title(of: servers, "web server"),
        textWidth: showsWorkers ? Self.textWidth.withWorkers : Self.textWidth.plain)
    }

    private var databaseTier: Flow.Tier {
      let databases = run.members(of: .databases)
      return Flow.Tier(
        databases.map(serverStation), title: title(of: databases, "database"),
        filter: usesCache ? cache : nil)
    }

    private var cache: Flow.Filter {
      let hits = WebTiers.cacheHitPercent
      return Flow.Filter("cache", notes: [Caption("\(hits)% hits"), Caption("\(100 - hits)% misses")])
    }

    private func title(of nodes: [NodeID], _ noun: String) -> Caption {
      nodes.count == 1 ? Caption(noun) : Caption(counted(nodes.count, noun), or: "\(nodes.count)")
    }

    private var usesCache: Bool { settings.hasCache && settings.databaseCount > 0 }

    private func bill(for servers: [NodeID]) -> Caption {
      let price = counted(settings.webServerPrice, "coin")
      return Caption(
        "\(counted(servers.count, "server")) at \(price)", or: "\(servers.count) × \(price)",
        "\(servers.count)")
    }

    // MARK: Servers

    private func serverStation(_ node: NodeID) -> Flow.Station {
      guard let machine = run.latestProcess(at: node) else { return Flow.Station(Card(node)) }
      let queueLength = run.queueLength(at: node)
      // A `queueCap` of 0 means that the queue is unbounded.
      let isFull = settings.queueCap > 0 && queueLength * 100 >= settings.queueCap * Self.fullQueuePercent
      let state: State = if isFull { .bad } else if machine.isSaturated { .waiting } else { .normal }
      // This `Station` is the model's pool of workers, as opposed to the `Flow.Station` that draws it.
      let workers = run.replicas[node.index].process?.station ?? Station()
      let isBusy = workers.busyWorkerCount > 0
      var lines = [loadLine(of: node, utilization: workers.utilization, isBusy: isBusy, state: state)]
      if machine.workerCount > 1 {
        let gauge = Gauge.slots(used: workers.busyWorkerCount, of: machine.workerCount, state)
        lines.append(Card.Line("workers", or: "", state: .muted, gauge: gauge))
      }
      let ownCard = Card(node, tag: tag(of: machine), lines, state: state)
      // Utilization covers the last full second, so a server that was just cut off would still look busy.
      // Show it as idle, except in its own view, since it can't know that it's cut off.
      var card = ownCard
      if !isBusy, isUnreachable(node) { card.lines[0] = Card.Line("idle", state: state) }
      return Flow.Station(card, queue: Flow.Queue(length: queueLength, state: state), ownCard: ownCard)
    }

    private func loadLine(of node: NodeID, utilization: Int?, isBusy: Bool, state: State) -> Card.Line {
      // A frozen server isn't idle, and its last measurement is out of date.
      if run.condition(of: node) == .frozen { return Card.Line("stalled", or: "", state: .waiting) }
      guard let utilization else { return Card.Line(isBusy ? "busy" : "idle", state: state) }
      return Card.Line("\(utilization)% busy", or: "\(utilization)%", state: state)
    }

    private func tag(of machine: Machine) -> Caption? {
      if machine.isSlow { return Caption("\(slowdownFactor)× slower", or: "slow", state: .waiting) }
      let isBehindCache = usesCache && machine.tier == .databases
      return isBehindCache ? Caption("cache misses", or: "", state: .muted) : nil
    }

    /// Returns whether a server is running, but can't get requests from anyone.
    private func isUnreachable(_ node: NodeID) -> Bool {
      guard run.running(node) != nil else { return false }
      let hasSender = run.replicas.contains { sender in
        guard let dispatcher = run.running(sender.id)?.dispatcher else { return false }
        return dispatcher.servers.contains(node) && run.canSend("request", from: sender.id, to: node)
      }
      return !hasSender
    }

    private func links(from node: NodeID) -> [Flow.Link] {
      guard let dispatcher = run.latestProcess(at: node)?.dispatcher else { return [] }
      return dispatcher.servers.map { server in
        let isHealthy = dispatcher.healthyServers.contains(server)
        let rate = isHealthy && run.running(node) != nil ? dispatcher.rate(to: server) : 0
        return Flow.Link(node, server, rate: rate, state: isHealthy ? .normal : .muted)
      }
    }

    // MARK: Remarks

    private var remarks: [Remark] {
      let servers = run.members(of: .web) + run.members(of: .databases)
      let down = (run.members(of: .balancers) + servers).filter { run.condition(of: $0) == .down }
      return down.prefix(1).map(outageRemark) + overloadRemarks(among: servers)
    }

    private func outageRemark(at node: NodeID) -> Remark {
      let name = run.roster.name(node)
      let brief = "\(name) is down"
      let dispatchers = run.dispatchers(to: node)
      let caption =
        if let tier = run.latestProcess(at: node)?.tier, isEntirelyStopped(tier) {
          Caption("\(brief), and nothing can take over", or: brief, state: .bad)
        } else if dispatchers.contains(where: { $0.healthyServers.contains(node) }) {
          Caption("\(brief), but still in rotation", or: brief, state: .bad)
        } else {
          Caption(dispatchers.isEmpty ? brief : "\(name) failed its health check", or: brief, state: .waiting)
        }
      return Remark(caption, about: node)
    }

    /// Returns whether an overloaded server's arrival rate is safe to quote. It was measured over the last
    /// second, so it's out of date if the load has since dropped, a sender was cut off, or a server was
    /// added. During the first second, it's only a partial count.
    private func isArrivalRateCurrent(at node: NodeID) -> Bool {
      guard run.now - Instant.zero >= Duration.seconds(1) else { return false }
      guard let machine = run.latestProcess(at: node), let tier = machine.tier else { return false }
      let senders = run.replicas.map(\.id).filter { sender in
        guard let dispatcher = run.running(sender)?.dispatcher else { return false }
        return dispatcher.rate(to: node) > 0
      }
      let isLoadStillHigh = run.offeredLoad > machine.capacity
      let areSendersConnected = senders.allSatisfy { run.canSend("request", from: $0, to: node) }
      // A running server with no arrivals yet is about to take some of the load.
      let hasNewServer = run.members(of: tier).contains {
        run.running($0) != nil && run.arrivalRate(at: $0) == 0
      }
      return isLoadStillHigh && areSendersConnected && !hasNewServer
    }

    /// Points at the server with the longest queue, if it's falling behind.
    private func overloadRemarks(among servers: [NodeID]) -> [Remark] {
      let saturated = servers.filter { run.running($0)?.isSaturated ?? false }
      guard let node = saturated.max(by: { run.queueLength(at: $0) < run.queueLength(at: $1) }),
        let machine = run.latestProcess(at: node)
      else { return [] }
      let name = run.roster.name(node)
      let arrivals = run.arrivalRate(at: node)
      let subject = saturated.count > 1 ? "Longest queue: \(name)" : name
      let text =
        arrivals > machine.capacity && isArrivalRateCurrent(at: node)
        ? "\(subject) can only serve \(machine.capacity) req/s, and gets more"
        : "\(subject) has a backlog"
      return [Remark(Caption(text, or: "\(name) is the bottleneck", state: .waiting), about: node)]
    }
  }
}

extension WebTiers.Policy {
  fileprivate var caption: Caption {
    switch self {
    case .roundRobin: Caption("round robin", or: "in turn")
    case .random: "random"
    case .twoChoices: Caption("picks less busy of 2", or: "best of two", "2 picks")
    case .leastConnections: Caption("least connections", or: "least conn.", "least")
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<WebTiers> {
  var activeUsers: WebTiers.Users? { running(usersNode)?.users }

  /// The requests per second that the users are sending.
  var offeredLoad: Int { activeUsers != nil && isWorkloadOn ? system.rate : 0 }

  func members(of tier: WebTiers.Tier) -> [NodeID] { system.nodes(of: tier, in: replicas.map(\.id)) }

  /// Returns a node's state, unless it's down or frozen and its measurements have stopped.
  func running(_ node: NodeID) -> WebTiers.Machine? {
    condition(of: node) == .up ? latestProcess(at: node) : nil
  }

  /// The true time at which the users last got a page.
  var lastPageTime: Instant? {
    activeUsers?.lastPageTime.map {
      MonotonicClock(of: usersNode, in: self).trueTime(of: Instant(microseconds: $0))
    }
  }

  /// Whether the users have stopped getting pages. It takes several requests as well as some time without a
  /// page, so that a low request rate isn't mistaken for an outage.
  var havePagesStopped: Bool {
    let minRequestCount = 10
    let minSilence = Duration.seconds(1)
    guard let users = activeUsers, offeredLoad > 0, users.arrivalsSinceLastPage >= minRequestCount else {
      return false
    }
    let silenceStart = lastPageTime ?? node(usersNode).since
    return now - silenceStart >= minSilence
  }

  /// Whether the users' measurements are unreliable. After a freeze, their five-second window still holds
  /// older samples. While their node is slowed, each "second" that it measures lasts longer than a second.
  var isSettling: Bool {
    let timeToRefillWindow = Duration.seconds(6)
    let users = node(usersNode)
    let wasRecentlyInterrupted = users.since > .zero && now - users.since < timeToRefillWindow
    return wasRecentlyInterrupted || users.slowdown > 1
  }

  /// Counts the requests that are waiting for a worker, and the messages that the node hasn't read yet.
  func queueLength(at node: NodeID) -> Int {
    (replicas[node.index].process?.station.queueLength ?? 0) + arrivalTimes(queuedAt: node).count
  }

  func dispatchers(to node: NodeID) -> [WebTiers.Dispatcher] {
    replicas.compactMap { running($0.id)?.dispatcher }.filter { $0.servers.contains(node) }
  }

  /// Returns the requests per second that the running nodes have been sending to a server.
  func arrivalRate(at node: NodeID) -> Int {
    dispatchers(to: node).reduce(0) { total, dispatcher in total + dispatcher.rate(to: node) }
  }
}
