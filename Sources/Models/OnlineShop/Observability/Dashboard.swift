import Engine

/// Everything that an operator can see of the shop at one moment.
///
/// It's built from the nodes' telemetry and the customers' experience alone. It doesn't know which nodes are
/// down, only which have stopped reporting.
package struct Dashboard: Sendable {
  /// One node, as it describes itself.
  package struct Service: Sendable {
    package let name: String
    /// Its version or its role when it last reported, such as `v2` or `primary`.
    package let label: String
    /// Whether it has reported in the last second.
    package let isReporting: Bool
    /// Only those that it has ever reported.
    package let graphs: [Graph]
    /// The figures that matter for its kind of service, such as `hits 96%`.
    package let remark: String
    let log: ServiceLog

    /// Oldest first.
    package var logEntries: [LogEntry] { log.entries }

    package subscript(signal: Signal) -> Graph? { graphs.first { $0.signal == signal } }
  }

  /// How many seconds the graphs go back, at most.
  private static let maxSeconds = 360

  package let now: Instant
  /// The service as a whole. Which graphs there are depends only on how it's set up on a normal day.
  package let overview: [Graph]
  package let services: [Service]
  /// A few recent traces of each kind: failed, then slow, then normal.
  package let traces: [Waterfall]
  /// How many of the users' requests have failed since the run began.
  package let failedCount: Int

  /// Whether everything that measures the customers' experience is normal.
  package var looksHealthy: Bool {
    overview.filter { [.success, .ordersOnTime, .complaints].contains($0.signal) }
      .allSatisfy { $0.state(of: $0.latest) == .normal }
  }

  /// Returns nil if the world isn't a shop.
  package init?(_ world: any World) {
    guard let run = world as? Simulation<Shop> else { return nil }
    let collector = Shop.Collector(run)
    let topology = run.topology
    let length = min(Self.maxSeconds, max(1, Int(run.now.microseconds / 1_000_000)))
    let nodes = topology.roster.nodes.indices.map(NodeID.init)
    let histories = nodes.map { collector.history(of: $0, seconds: length) }
    func total(_ signal: Signal, of role: Shop.Role, over window: Int = 1) -> Graph {
      let reports = topology.nodes(role).map { histories[$0.index] }
      let values = (0..<length).map { second in
        signal.value(of: reports.flatMap { $0[...second].suffix(window).compactMap(\.self) })
      }
      return Graph(signal, values: values)
    }

    let times = (0..<length).reversed().map { run.now - Duration.seconds($0) }
    let support = run.system.users.filesTickets ? [Service(supportOf: run, at: times)] : []
    let orders =
      topology.has(.queue)
      ? [Graph(.ordersOnTime, values: times.map(run.ledger.deadlines.percentOnTime))] : []
    now = run.now
    // The success rate has the same window as the metric `success`, which alerts use.
    overview =
      [total(.requests, of: .users), total(.success, of: .users, over: 3), total(.p99, of: .users)]
      + (topology.has(.database) ? [total(.queries, of: .database)] : [])
      + (support.first?.graphs ?? orders)
    let servers = nodes.compactMap { node -> Service? in
      guard let role = topology.role(of: node), role != .users else { return nil }
      let telemetry = collector.telemetry(of: node) ?? Shop.Telemetry()
      return Service(node, role: role, telemetry, history: histories[node.index], roster: topology.roster)
    }
    services = support + servers
    traces = Waterfall.selection(from: collector, roster: topology.roster)
    failedCount = topology.nodes(.users).reduce(0) {
      $0 + (collector.telemetry(of: $1)?.totals.errorCount ?? 0)
    }
  }
}

extension Dashboard.Service {
  fileprivate init(
    _ node: NodeID, role: Shop.Role, _ telemetry: Shop.Telemetry, history: [Shop.Telemetry.Sample?],
    roster: Roster
  ) {
    let latest = history[history.count - 1]
    name = roster.name(node)
    label = telemetry.samples.last.map { Self.label(of: $0, role: role) } ?? ""
    isReporting = latest != nil
    graphs = Dashboard.Signal.ofServices.compactMap { signal in
      let values = history.map { $0.flatMap { signal.value(of: [$0]) } }
      return values.contains { $0 != nil } ? Dashboard.Graph(signal, values: values) : nil
    }
    remark = latest.map(Self.remark) ?? "no data"
    log = ServiceLog(lines: telemetry.logLines, roster: roster)
  }

  /// The support desk, whose log is the customers' tickets.
  fileprivate init(supportOf run: Simulation<Shop>, at times: [Instant]) {
    let complaints = run.ledger.complaints
    name = "support"
    label = "tickets"
    isReporting = true
    graphs = [Dashboard.Graph(.complaints, values: times.map(complaints.recentCount))]
    remark = counted(complaints.tickets.count, "complaint")
    log = ServiceLog(lines: complaints.tickets, roster: run.topology.roster)
  }

  private static func label(of sample: Shop.Telemetry.Sample, role: Shop.Role) -> String {
    switch role {
    case .web: sample.isStopped ? "stopped" : "v\(sample.release) cfg \(sample.config)"
    case .database: sample.isPrimary ? "primary" : "replica"
    case .payments: "external"
    default: ""
    }
  }

  private static func remark(on sample: Shop.Telemetry.Sample) -> String {
    var parts: [String] = []
    func add(_ name: String, _ signal: Dashboard.Signal, unlessZero: Bool = false) {
      guard let value = signal.value(of: [sample]), value > 0 || !unlessZero else { return }
      parts.append("\(name) \(signal.text(for: value))")
    }
    if let balancer = sample.balancer {
      parts.append("\(balancer.healthyCount) of \(balancer.listedCount) healthy")
      if let top = balancer.top { parts.append("top customer #\(top.customer) \(top.requestCount)/s") }
    }
    add("hits", .hitRatio)
    add("keys", .keys)
    add("lag", .lag)
    add("depth", .depth)
    add("oldest", .oldestAge, unlessZero: true)
    add("dead letters", .deadLetters, unlessZero: true)
    add("waiting", .waiting, unlessZero: true)
    add("retries", .retries, unlessZero: true)
    return parts.joined(separator: ", ")
  }
}
