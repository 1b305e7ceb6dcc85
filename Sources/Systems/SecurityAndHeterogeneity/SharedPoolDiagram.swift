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
        detail: "at \(hour(at: run.now.microseconds)):00", knownTo: poolID)
      guard let shop = tenantIDs.first, let p99 = p99(of: shop) else { return [busy] }
      return [Headline(p99, "p99 latency for \(run.roster.name(shop))", state: state(ofLatency: p99)), busy]
    }

    var flow: Flow {
      let tiers = [
        Flow.Tier(tenantIDs.map(station), title: "tenants", textWidth: 11),
        Flow.Tier([poolStation], title: Caption("shared servers", or: "shared"), textWidth: 16),
      ]
      let links = tenantIDs.map { Flow.Link($0, poolID, rate: rate(of: $0)) }
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private func station(of tenant: NodeID) -> Flow.Station {
      let rate = rate(of: tenant)
      let tag = Caption(String(mark(of: tenant).symbol), state: mark(of: tenant).state)
      let load =
        rate > 0
        ? Card.Line("\(rate) req/s", or: "\(rate)/s") : Card.Line("no new jobs", or: "quiet", state: .muted)
      guard let p99 = p99(of: tenant) else { return Flow.Station(Card(tenant, tag: tag, [load, ""])) }
      let state = state(ofLatency: p99)
      let latency = Card.Line("p99 \(p99.captionText)", or: p99.captionText, state: state)
      return Flow.Station(Card(tenant, tag: tag, [latency, load], state: state))
    }

    private var poolStation: Flow.Station {
      let busy = (pool?.servedTenants ?? []).map(mark)
      let servers = busy + Array(repeating: .free, count: max(0, run.system.serverCount - busy.count))
      let policy =
        switch run.system.policy {
        case .fifo: Caption("one FIFO queue", or: "FIFO")
        case .fair: Caption("fair queueing", or: "fair")
        case .quota: Caption("tenant quotas", or: "quota")
        }
      let gauge = Gauge.marks(servers, text: "\(busy.count) of \(servers.count) busy")
      let length = pool?.queuedCount ?? 0
      let queue = Flow.Queue(
        runs: tenantIDs.map { (mark(of: $0), pool?.queueLength(of: $0) ?? 0) },
        label: Caption("\(length) queued", or: "\(length)", state: length > 50 ? .waiting : .muted), scale: 60
      )
      return Flow.Station(
        Card(poolID, [Card.Line("servers", or: "", gauge: gauge), Card.Line(policy)]), queue: queue)
    }

    private var remarks: [Flow.Remark] {
      guard let pool,
        let noisiest = tenantIDs.max(by: { pool.queueLength(of: $0) < pool.queueLength(of: $1) }),
        pool.queueLength(of: noisiest) > 50
      else { return [] }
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
