import Engine

@testable import Systems

// Checks that the diagram of the web tiers tells the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
//     users ─► load balancers (lb1...) ─► web servers (web1...) ─► databases (db1...)
//
// A *page* is a response that reached the users. Two timers in the model matter here: a server has a `done`
// timer for each request that it's working on, and nodes update their statistics when `second` fires.

extension WebTiers: Audited {
  static var facts: [Fact] { headlineFacts + serverFacts }

  private static var headlineFacts: [Fact] {
    [
      Fact("{n} req/s throughput") { said, evidence in
        if said.count == 0, evidence.isSiteDown { return true }
        let window = evidence.measuredWindow
        let seconds: Double = (window.upperBound - window.lowerBound) / Duration.seconds(1)
        let pagesPerSecond = Double(evidence.pageCount(in: window)) / seconds
        return abs(said.numbers[0] - pagesPerSecond) <= 1
      },
      Fact("{n} req/s current throughput") { said, evidence in
        if said.count == 0, evidence.isSiteDown { return true }
        let end = evidence.measuredWindow.upperBound
        let lastSecond = (end - Duration.seconds(1))...end
        return abs(said.count - evidence.pageCount(in: lastSecond)) <= 1
      },
      Fact("total outage") { _, evidence in evidence.isSiteDown },
      Fact("{time} p99 latency") { said, evidence in evidence.isLatency(said.time, atPercentile: 99) },
      Fact("p50 is {time}") { said, evidence in evidence.isLatency(said.time, atPercentile: 50) },
      Fact("{n} offered", equals: \.offeredLoad),
      Fact("users {n} req/s", equals: \.offeredLoad),
    ]
  }

  private static var serverFacts: [Fact] {
    [
      Fact("{node} {n} % busy") { said, evidence in
        let isServer = (evidence.nodes(named: "web") + evidence.nodes(named: "db")).contains(said.node)
        return isServer && evidence.isUtilization(said.count, of: said.node)
      },
      Fact("{node} busy") { said, evidence in evidence.busyWorkerCount(of: said.node) > 0 },
      Fact("{node} idle") { said, evidence in evidence.busyWorkerCount(of: said.node) == 0 },
      // These are the first words of the balancing policies, which only a load balancer should show.
      Fact("{node} round|random|picks|least") { said, evidence in
        evidence.nodes(named: "lb").contains(said.node)
      },
      Fact("{node} is down and nothing can take over") { said, evidence in
        evidence.stoppedTiers.contains { tier in tier.contains(said.node) }
      },
      Fact("{node} failed its health check") { said, evidence in
        let checks = evidence.messages(.send, "check", inLast: .seconds(60))
        let replies = evidence.messages(.receive, "healthy", inLast: .seconds(1))
        let wasChecked = checks.contains { $0.message?.to == said.node }
        let hasJustReplied = replies.contains { $0.peer == said.node }
        return wasChecked && !hasJustReplied
      },
      Fact("{node} can only serve {n} req/s, and gets more") { said, evidence in
        let capacity = said.counts[0]
        // The demand was measured over some second within the last two.
        let requests = evidence.messages(.send, "request", inLast: .seconds(2))
        return capacity == evidence.capacity(of: said.node)
          && requests.count { $0.peer == said.node } > capacity
      },
      Fact("{node} has a backlog") { said, evidence in
        evidence.running.contains(said.node) && evidence.queueLength(of: said.node) > 0
      },
    ]
  }

  static var scripts: [[String]] {
    let servers = (1...4).map { "web\($0)" } + ["db1", "db2"]
    return [
      ["set balancers 1", "wait 2s", "crash web1", "wait 3s", "crash lb1", "wait 100ms", "wait 3s"],
      ["wait 2s"] + servers.map { "crash \($0)" } + ["wait 100ms", "wait 3s", "wait 10s"],
      ["crash web1", "wait 9s", "restart web1", "wait 1500ms"],
      ["wait 2s", "crash users", "crash web1", "wait 3s"],
      [
        "set policy round_robin", "set balancers 2", "set slow_web 4", "set workers 10", "wait 500ms",
        "wait 4s",
      ],
      ["set web 1", "set rate 200", "wait 2s", "set rate 5", "wait 2s", "freeze web1", "wait 1s"],
    ]
  }
}

/// The model's capacities, in requests per second.
private enum ServiceRate {
  static let database = 120
  static let webWorker = 50
  static let slowWebServer = 5
}

// MARK: Servers

extension Evidence {
  /// The tiers that are in use, but have no running server.
  fileprivate var stoppedTiers: [[NodeID]] {
    let tiers = [
      tier("lb", sizedBy: "balancers"), tier("web", sizedBy: "web"), tier("db", sizedBy: "databases"),
    ]
    return tiers.filter { servers in !servers.isEmpty && !servers.contains(where: running.contains) }
  }

  private func tier(_ namePrefix: String, sizedBy setting: String) -> [NodeID] {
    Array(nodes(named: namePrefix).prefix(global(setting).int ?? 0))
  }

  fileprivate func capacity(of server: NodeID) -> Int {
    let name = world.roster.name(server)
    if name.hasPrefix("db") { return ServiceRate.database }
    // `slow_web` is the number of the slow server: 4 means web4.
    if name == "web\(global("slow_web"))" { return ServiceRate.slowWebServer }
    return ServiceRate.webWorker * (global("workers").int ?? 0)
  }

  fileprivate func busyWorkerCount(of server: NodeID) -> Int {
    world.timers(of: server).count { $0.name == "done" }
  }

  fileprivate func queueLength(of server: NodeID) -> Int { field("queue", of: server).int ?? 0 }

  /// Checks a percentage against the server's own `busy` field and, if possible, against the trace.
  fileprivate func isUtilization(_ percent: Int, of server: NodeID) -> Bool {
    let ppmPerPercent = 10_000
    guard running.contains(server), case .percent(let ppm) = field("busy", of: server),
      ppm == percent * ppmPerPercent
    else { return false }
    // `tracedUtilization` allows for the server's own restart, but not for a slowdown or any other command.
    let recentCommands = trace(.command, inLast: .seconds(3))
    let isTraceUsable =
      world.node(server).slowdown == 1 && recentCommands.allSatisfy { $0.fault == .restart(server) }
    guard isTraceUsable else { return true }
    return abs(tracedUtilization(of: server) * 100 - Double(percent)) <= 1
  }

  /// Returns the fraction of its workers' time that a server used between its last two measurements.
  ///
  /// We only know how many jobs it has now. So this walks the trace backward, and undoes each event to find
  /// how many it had before.
  ///
  ///     ──── measurement ════ busy time is added up ════ measurement ──── now
  private func tracedUtilization(of server: NodeID) -> Double {
    let workers = nodes(named: "db").contains(server) ? 1 : (global("workers").int ?? 1)
    var jobs = busyWorkerCount(of: server) + queueLength(of: server)
    var busyTime = Duration.zero
    var periodEnd: Instant?
    var laterEvent: TraceEvent?
    let newestFirst = (0..<world.traceCount).reversed().lazy.map(world.traceEvent)
    for event in newestFirst where event.node == server {
      // `periodEnd` is set once the walk reaches the newer measurement. `jobs` counts the requests that were
      // queued or being served between this event and the later one, and each worker serves one at a time.
      if periodEnd != nil, let laterEvent { busyTime += (laterEvent.time - event.time) * min(jobs, workers) }
      let isMeasurement = isTimer(event, named: "second") || event.kind == .boot
      if isMeasurement {
        if let periodEnd { return busyTime / ((periodEnd - event.time) * workers) }
        periodEnd = event.time
      }
      jobs -= changeInJobs(at: event, followedBy: laterEvent)
      laterEvent = event
    }
    return 0
  }

  private func changeInJobs(at event: TraceEvent, followedBy next: TraceEvent?) -> Int {
    if isTimer(event, named: "done") { return -1 }
    let isRequest = event.kind == .receive && event.message?.kind == "request"
    let isRejected = next?.kind == .send && next?.message?.kind == "reject"
    return isRequest && !isRejected ? 1 : 0
  }

  private func isTimer(_ event: TraceEvent, named name: String) -> Bool {
    event.kind == .timer && world.traceView(event.index).content == .timer(name)
  }
}

// MARK: Users

extension Evidence {
  private var users: NodeID { NodeID(0) }
  private var requestTimeout: Duration { global("timeout").time ?? .zero }
  private var runLength: Duration { now - Instant.zero }

  /// In requests per second.
  fileprivate var offeredLoad: Int {
    guard running.contains(users), world.isWorkloadOn else { return 0 }
    return global("rate").int ?? 0
  }

  /// The five seconds up to the users' latest measurement.
  fileprivate var measuredWindow: ClosedRange<Instant> {
    let end = world.timers(of: users).first { $0.name == "second" }?.setAt ?? now
    return max(.zero, end - .seconds(5))...end
  }

  /// Goes back far enough to cover `measuredWindow`, which ended up to a second ago.
  private var recentPages: [TraceEvent] {
    messages(.receive, "response", inLast: .seconds(6)).filter { $0.node == users }
  }

  fileprivate func pageCount(in window: ClosedRange<Instant>) -> Int {
    recentPages.count { window.contains($0.time) }
  }

  /// Whether the users or a whole tier have stopped, or the users' requests got no page in the last second.
  fileprivate var isSiteDown: Bool {
    guard running.contains(users), stoppedTiers.isEmpty else { return true }
    return offeredLoad > 0 && !recentPages.contains { now - $0.time < .seconds(1) }
  }

  fileprivate func isLatency(_ claimed: Duration, atPercentile percent: Int) -> Bool {
    // The diagram shouldn't show a latency at all once the pages have stopped coming.
    let pages = recentPages
    guard let lastPage = pages.last, now - lastPage.time <= .seconds(3) else { return false }
    let latencies = measuredLatencies(of: pages).sorted()
    // With no page in the window, the users can only have measured timeouts.
    guard !latencies.isEmpty else { return claimed.isRounded(from: requestTimeout) }
    // This is the nearest-rank method. For example, the p50 of 5 latencies is the 3rd (2.5 rounded up).
    let rankRoundedUp = (latencies.count * percent + 99) / 100
    let exact = latencies[rankRoundedUp - 1]
    if claimed.isRounded(from: exact) { return true }
    // The diagram also counts each request that timed out, as taking the whole timeout. We only see the ones
    // that were answered, so if there may have been timeouts, we only have a lower bound.
    let mayIncludeTimeouts = runLength > requestTimeout
    return mayIncludeTimeouts && claimed >= min(exact, requestTimeout)
  }

  /// Returns the time from request to response for each of the pages that the users measured.
  private func measuredLatencies(of pages: [TraceEvent]) -> [Duration] {
    func requestNumber(_ event: TraceEvent) -> Int {
      world.traceView(event.index).payload?.parts.first?.value.int ?? 0
    }
    let requests = messages(.send, "request", inLast: runLength).filter { $0.node == users }
    let newestNumber = requests.last.map(requestNumber) ?? 0
    let window = measuredWindow
    let latencies: [Duration] = pages.filter { window.contains($0.time) }.map { page in
      // Requests are numbered consecutively, so count back from the newest.
      let requestsSince = newestNumber - requestNumber(page)
      return page.time - requests[requests.count - 1 - requestsSince].time
    }
    // The users only look for expired requests once a second, so they can accept a page that much too late.
    let maxLatency = requestTimeout + .seconds(1)
    return latencies.filter { $0 <= maxLatency }
  }
}
