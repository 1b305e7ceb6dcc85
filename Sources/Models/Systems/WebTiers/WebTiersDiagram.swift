import Engine
import Figures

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
    // A beginner's page about throughput has no use for percentiles.
    let headlines = moment.isAboutThroughput ? Array(moment.headlines.suffix(1)) : moment.headlines
    return Diagram(headlines: headlines, moment.flow, messages: .routine)
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<WebTiers>
    let showsPrices: Bool
    let isAboutThroughput: Bool

    private var settings: WebTiers { run.system }

    private var throughputLabel: String { isAboutThroughput ? "current throughput" : "throughput" }

    private func isDead(_ tier: Tier) -> Bool {
      !run.members(of: tier).isEmpty && run.members(of: tier).allSatisfy { run.running($0) == nil }
    }

    var headlines: [Headline] {
      let requiredTiers: [Tier] = [.users, .balancers, .web] + (settings.hasCache ? [] : [.databases])
      // The percentiles and the average cover the last five seconds, so they would hide an outage.
      let noLatency = Headline(nil, "p99 latency")
      guard let users = run.activeUsers, !requiredTiers.contains(where: isDead), !run.havePagesStopped else {
        let knownTo = run.havePagesStopped ? NodeID(0) : nil
        return [
          noLatency.unknown("no responses"),
          Headline(
            .rate(0, unit: "req/s"), throughputLabel, detail: "total outage", state: .bad, knownTo: knownTo),
        ]
      }
      guard let p99 = users.p99Latency, let median = users.medianLatency else {
        return [
          noLatency.unsampled(since: nil),
          Headline(.rate(0, unit: "req/s"), throughputLabel).unknown("\(run.offeredLoad) offered"),
        ]
      }
      let latency = Headline(
        .duration(.microseconds(p99)), "p99 latency",
        detail: "p50 is \(abbreviated(Duration.microseconds(median)))",
        state: p99 >= 1_000_000 ? .bad : p99 >= 500_000 ? .waiting : .normal)
      // The average takes five seconds to show what another server has done.
      let pages = isAboutThroughput ? users.pagesLastSecond : users.averagePagesPerSecond
      let throughput = Headline(
        .rate(pages, unit: "req/s"), throughputLabel,
        detail: "about \(run.offeredLoad) offered",
        state: pages * 100 < run.offeredLoad * 85 ? .waiting : .normal,
        knownTo: NodeID(0))
      return [latency, throughput].map {
        run.isSettling ? $0.unknown("still measuring") : $0.sampled(at: run.lastPageTime, now: run.now)
      }
    }

    var flow: Flow {
      let web = run.members(of: .web)
      let balancers = run.members(of: .balancers)
      let databases = run.members(of: .databases)
      let policy = Card.Line(settings.policy.caption)
      let load = Card.Line("\(run.offeredLoad) req/s", or: "\(run.offeredLoad)/s")
      // Without a load balancer, the policy is only worth mentioning once someone has changed it.
      let showsPolicy = balancers.isEmpty && settings.policy != WebTiers().policy
      let senders = run.members(of: .users).map {
        Flow.Station(Card($0, showsPolicy ? [load, policy] : [load]))
      }
      let balancerStations = balancers.map { node in
        let title = "\(run.roster.name(node)) (balancer)"
        return Flow.Station(Card(node, [policy], state: .strong), title: title)
      }
      let hasWorkers = web.contains { run.latestProcess(at: $0)?.workerCount ?? 1 > 1 }
      let tiers = [
        Flow.Tier(senders, textWidth: showsPolicy ? 11 : 9),
        Flow.Tier(balancerStations, textWidth: 11),
        Flow.Tier(
          web.map(server), title: showsPrices ? bill(for: web) : title(of: web, "web server"),
          textWidth: hasWorkers ? 12 : 9),
        Flow.Tier(
          databases.map(server), title: title(of: databases, "database"), filter: usesCache ? "cache" : nil),
      ]
      let links = (run.members(of: .users) + balancers + web).flatMap(links)
      return Flow(tiers: tiers, links: links, remarks: remarks)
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

    private func server(_ node: NodeID) -> Flow.Station {
      guard let machine = run.latestProcess(at: node) else { return Flow.Station(Card(node)) }
      let length = run.queueLength(at: node)
      let isFull = settings.queueCap > 0 && length * 10 >= settings.queueCap * 9
      let state: State = isFull ? .bad : machine.isSaturated ? .waiting : .normal
      let station = run.replicas[node.index].process?.station ?? Station()
      let present = Card.Line(station.busyWorkerCount > 0 ? "busy" : "idle", state: state)
      // A frozen server isn't idle, and its last measurement is out of date.
      let load =
        run.condition(of: node) == .frozen
        ? Card.Line("stalled", or: "", state: .waiting)
        : station.utilization.map { Card.Line("\($0)% busy", or: "\($0)%", state: state) } ?? present
      var lines = [load]
      if machine.workerCount > 1 {
        let workers = Gauge.slots(used: station.busyWorkerCount, of: machine.workerCount, state)
        lines.append(Card.Line("workers", or: "", state: .muted, gauge: workers))
      }
      let isBehindCache = usesCache && machine.tier == .databases
      let cache = isBehindCache ? Caption("cache misses", or: "", state: .muted) : nil
      let tag = machine.isSlow ? Caption("\(slowdownFactor)× slower", or: "slow", state: .waiting) : cache
      let ownCard = Card(node, tag: tag, lines, state: state)
      var card = ownCard
      // The measurement covers the last full second, so it would lag behind a fault.
      if station.busyWorkerCount == 0, isUnreachable(node) { card.lines[0] = present }
      return Flow.Station(card, queue: Flow.Queue(length: length, state: state), ownCard: ownCard)
    }

    /// Returns whether a server is running, but can't get requests from anyone.
    private func isUnreachable(_ node: NodeID) -> Bool {
      run.running(node) != nil
        && !run.replicas.lazy.map(\.id).contains {
          run.running($0)?.dispatcher.servers.contains(node) == true
            && run.canSend("request", from: $0, to: node)
        }
    }

    private func links(from node: NodeID) -> [Flow.Link] {
      guard let dispatcher = run.latestProcess(at: node)?.dispatcher else { return [] }
      return dispatcher.servers.map { server in
        let isHealthy = dispatcher.healthyServers.contains(server)
        let rate = isHealthy && run.running(node) != nil ? dispatcher.rate(to: server) : 0
        return Flow.Link(node, server, rate: rate, state: isHealthy ? .normal : .muted)
      }
    }

    private var remarks: [Remark] {
      let servers = run.members(of: .web) + run.members(of: .databases)
      let down = (run.members(of: .balancers) + servers).filter { run.condition(of: $0) == .down }
      return (down.first.map { [outageRemark(at: $0)] } ?? []) + overloadRemarks(among: servers)
    }

    private func outageRemark(at node: NodeID) -> Remark {
      let name = run.roster.name(node)
      let brief = "\(name) is down"
      let dispatchers = run.dispatchers(to: node)
      let caption =
        if run.latestProcess(at: node)?.tier.map(isDead) == true {
          Caption("\(brief), and nothing can take over", or: brief, state: .bad)
        } else if dispatchers.contains(where: { $0.healthyServers.contains(node) }) {
          Caption("\(brief), but still in rotation", or: brief, state: .bad)
        } else {
          Caption(dispatchers.isEmpty ? brief : "\(name) failed its health check", or: brief, state: .waiting)
        }
      return Remark(caption, about: node)
    }

    /// Returns false if a fault, a new server or a lighter load has overtaken the last second's count.
    private func isArrivalRateCurrent(at node: NodeID) -> Bool {
      guard let machine = run.latestProcess(at: node), let tier = machine.tier else { return false }
      let senders = run.replicas.map(\.id).filter { run.running($0)?.dispatcher.rate(to: node) ?? 0 > 0 }
      return run.offeredLoad > machine.capacity
        && senders.allSatisfy { run.canSend("request", from: $0, to: node) }
        && run.members(of: tier).allSatisfy { run.running($0) == nil || run.arrivalRate(at: $0) > 0 }
    }

    /// Points at the server with the longest queue, if it's falling behind.
    private func overloadRemarks(among servers: [NodeID]) -> [Remark] {
      let saturated = servers.filter { run.running($0)?.isSaturated == true }
      guard let node = saturated.max(by: { run.queueLength(at: $0) < run.queueLength(at: $1) }),
        let machine = run.latestProcess(at: node)
      else { return [] }
      let name = run.roster.name(node)
      let arrivals = run.arrivalRate(at: node)
      let subject = saturated.count > 1 ? "Longest queue: \(name)" : name
      let text =
        arrivals > machine.capacity && isArrivalRateCurrent(at: node)
        ? "\(subject) gets \(arrivals) req/s but can only serve \(machine.capacity)"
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
  var activeUsers: WebTiers.Users? { running(NodeID(0))?.users }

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
      MonotonicClock(of: NodeID(0), in: self).trueTime(of: Instant(microseconds: $0))
    }
  }

  /// Whether the users have gone without a page for too long to blame it on a low request rate.
  var havePagesStopped: Bool {
    guard let users = activeUsers, offeredLoad > 0, users.arrivalsSinceLastPage >= 10 else { return false }
    return now - (lastPageTime ?? node(NodeID(0)).since) >= .seconds(1)
  }

  /// After a freeze, the users' five-second window still holds samples from before it. While they're
  /// slowed, their seconds run long.
  var isSettling: Bool {
    let users = node(NodeID(0))
    return users.since > .zero && now - users.since < .seconds(6) || users.slowdown > 1
  }

  func queueLength(at node: NodeID) -> Int {
    (replicas[node.index].process?.station.queueLength ?? 0) + arrivalTimes(queuedAt: node).count
  }

  func dispatchers(to node: NodeID) -> [WebTiers.Dispatcher] {
    replicas.compactMap { running($0.id)?.dispatcher }.filter { $0.servers.contains(node) }
  }

  func arrivalRate(at node: NodeID) -> Int { dispatchers(to: node).reduce(0) { $0 + $1.rate(to: node) } }
}
