import Diagrams
import Engine

extension SharedPool: Illustrated {
  static func diagram(of run: Simulation<SharedPool>, topics: [String]) -> Diagram {
    let picture = Picture(run: run)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = .routine
    return diagram
  }

  /// Describes one moment of a run.
  private struct Picture {
    let run: Simulation<SharedPool>

    private var poolID: NodeID { NodeID(run.roster.nodes.count - 1) }
    private var tenantIDs: [NodeID] { (0..<poolID.index).map(NodeID.init) }
    private var pool: Pool? { run.replicas[poolID.index].process?.pool }

    private func rate(of tenant: NodeID) -> Int {
      run.system.rate(of: tenant.index, at: run.now.microseconds)
    }
    private func isBursting(_ tenant: NodeID) -> Bool { tenant.index == 2 && rate(of: tenant) > 0 }
    private func p99(of tenant: NodeID) -> Duration? {
      run.tenant(tenant.index)?.users.p99Latency.map { .microseconds($0) }
    }
    private func state(ofLatency p99: Duration) -> State {
      p99 >= .seconds(1) ? .bad : p99 >= .milliseconds(250) ? .waiting : .normal
    }

    /// A tenant's initial in its own color, which marks its jobs in the queue and on the servers.
    private func mark(of tenant: NodeID) -> Mark {
      Mark(.identity(tenant.index * 2 + 1), symbol: run.roster.name(tenant).first ?? "?")
    }

    var headlines: [Headline] {
      let busy = Headline(
        "\(pool?.busyCount ?? 0)", unit: "of \(run.system.serverCount)", "servers busy",
        detail: "time of day \(hour(at: run.now.microseconds)):00", knownTo: poolID)
      guard let shop = tenantIDs.first, let p99 = p99(of: shop) else { return [busy] }
      return [Headline(p99, "p99 latency for \(run.roster.name(shop))", state: state(ofLatency: p99)), busy]
    }

    var flow: Flow {
      let tiers = [
        Flow.Tier(tenantIDs.map(station), title: "tenants", textWidth: 16),
        Flow.Tier(
          [poolStation], title: Caption("\(run.system.serverCount) shared servers", or: "servers"),
          textWidth: 19),
      ]
      let links = tenantIDs.map { Flow.Link($0, poolID, rate: rate(of: $0), state: mark(of: $0).state) }
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private func station(of tenant: NodeID) -> Flow.Station {
      let rate = rate(of: tenant)
      let tag = Caption(String(mark(of: tenant).symbol), state: mark(of: tenant).state)
      let unfinished = run.tenant(tenant.index)?.dispatcher.outstandingCount ?? 0
      let load =
        if isBursting(tenant) {
          Card.Line("burst: \(rate) req/s", or: "\(rate)/s", state: .waiting)
        } else if rate > 0 {
          Card.Line("\(rate) req/s", or: "\(rate)/s")
        } else if unfinished > 0 {
          Card.Line("\(unfinished) jobs left", or: "\(unfinished)", state: .waiting)
        } else {
          Card.Line("no jobs", or: "quiet", state: .muted)
        }
      guard let p99 = p99(of: tenant) else { return Flow.Station(Card(tenant, tag: tag, [load, ""])) }
      let state = state(ofLatency: p99)
      let latency = Card.Line("p99 \(p99.captionText)", or: p99.captionText, state: state)
      return Flow.Station(Card(tenant, tag: tag, [latency, load], state: state))
    }

    /// Shows how many servers each tenant holds.
    private var poolStation: Flow.Station {
      let served = pool?.servedTenants ?? []
      var lines = tenantIDs.map { tenant in
        let count = served.count { $0 == tenant }
        return serverLine(run.roster.name(tenant), count: count, mark: Mark(mark(of: tenant).state))
      }
      lines.append(serverLine("idle", count: max(0, run.system.serverCount - served.count), mark: .free))
      return Flow.Station(Card(poolID, lines), queue: queue)
    }

    private func serverLine(_ name: String, count: Int, mark: Mark) -> Card.Line {
      let label = name + String(repeating: " ", count: max(1, 8 - name.count))
      let caption = Caption("\(label)\(count)", or: "\(name.prefix(1)) \(count)", "", state: mark.state)
      return Card.Line(caption, gauge: .marks(Array(repeating: mark, count: count), text: "servers"))
    }

    private var queue: Flow.Queue {
      let length = pool?.queuedCount ?? 0
      let name =
        switch run.system.policy {
        case .fifo: "one FIFO queue"
        case .fair: "fair queues"
        case .quota: "quota queues"
        }
      let label = Caption(
        "\(name): \(length) waiting", or: "\(name): \(length)", "\(length) queued", "\(length)",
        state: length > 50 ? .waiting : .muted)
      guard run.system.policy == .fifo else {
        let lanes = tenantIDs.map { (mark(of: $0), pool?.queueLength(of: $0) ?? 0) }
        return Flow.Queue(runs: lanes, label: label, scale: 60, hasLanes: true)
      }
      let marks = tenantIDs.map(mark)
      return Flow.Queue(
        runs: (pool?.queuedTenants ?? []).map { (marks[$0.index], 1) }, label: label, scale: 60)
    }

    /// Warns of a burst that hasn't built up a backlog yet.
    private var burstRemarks: [Flow.Remark] {
      let capacity = run.system.capacity
      guard let tenant = tenantIDs.first(where: isBursting), rate(of: tenant) > capacity else { return [] }
      let text = "A burst begins: \(rate(of: tenant)) req/s, but the pool can only serve \(capacity)"
      return [Flow.Remark(at: poolID, Caption(text, or: "A burst begins", state: .waiting))]
    }

    private var remarks: [Flow.Remark] {
      guard let pool,
        let noisiest = tenantIDs.max(by: { pool.queueLength(of: $0) < pool.queueLength(of: $1) }),
        pool.queueLength(of: noisiest) > 50
      else { return burstRemarks }
      let name = run.roster.name(noisiest)
      let caption =
        switch run.system.policy {
        case .fifo:
          Caption("Noisy neighbor: everyone waits behind \(name)", or: "Noisy neighbor", state: .bad)
        case .fair: Caption("The backlog mostly delays \(name) itself", or: "Isolated", state: .good)
        case .quota: Caption("\(name) is held to its quota", or: "At its quota", state: .waiting)
        }
      return [Flow.Remark(at: poolID, caption)]
    }
  }
}
