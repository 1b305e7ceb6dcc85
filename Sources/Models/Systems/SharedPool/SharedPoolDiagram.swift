import Engine
import Figures
import TextLayout

extension SharedPool: MultiPicture {
  enum PictureOption: String, CaseIterable {
    case noWaiting = "no-waiting"
    /// Draws each tenant's share as an area, instead of with its initial.
    case shaded
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let moment = Moment(
      run: run, showsWaiting: !options.contains(.noWaiting), isShaded: options.contains(.shaded))
    return Diagram(headlines: moment.headlines, moment.flow, messages: .routine)
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<SharedPool>
    /// Whether to show latencies and the queue. A page that's only about who uses the servers doesn't.
    let showsWaiting: Bool
    let isShaded: Bool

    private static let shades: [Character] = ["▒", "░", "█"]

    /// A larger pool is drawn to scale.
    private static let maxChartRows = 9

    /// Says that a node is down or frozen, or returns nil if it's running.
    private func outage(of id: NodeID) -> String? {
      run.condition(of: id) == .up ? nil : "\(run.roster.name(id)) is \(run.condition(of: id).rawValue)"
    }

    private func state(ofLatency p99: Duration) -> State {
      if p99 >= .seconds(1) { return .bad }
      return p99 >= .milliseconds(250) ? .waiting : .normal
    }

    /// A tenant's initial or shade in its own color, which marks its jobs in the queue and on the servers.
    private func mark(of tenant: NodeID) -> Mark {
      let shade = isShaded ? Self.shades.dropFirst(tenant.index).first : nil
      return Mark(.identity(tenant.index * 2 + 1), symbol: shade ?? run.roster.name(tenant).first ?? "?")
    }

    var headlines: [Headline] {
      // After the pool shrinks, the removed servers still finish their jobs.
      let busyCount = min(run.livePool?.busyCount ?? 0, run.system.serverCount)
      let busy = Headline(
        .part(busyCount, of: run.system.serverCount), "servers busy",
        detail: "time of day \(hour(at: run.now.microseconds)):00", knownTo: run.poolID)
      let latency = showsWaiting ? run.tenantIDs.prefix(1).map(latencyHeadline) : []
      return latency + [outage(of: run.poolID).map(busy.unknown) ?? busy]
    }

    private func latencyHeadline(of tenant: NodeID) -> Headline {
      let label = "p99 latency for \(run.roster.name(tenant))"
      if let p99 = run.p99(of: tenant) {
        return Headline(.duration(p99), label, state: state(ofLatency: p99))
      }
      let isResponding = run.canTalk(tenant, run.poolID)
      return Headline(.duration(.zero), label)
        .unknown(outage(of: tenant) ?? (isResponding ? "no recent samples" : "no responses"))
    }

    var flow: Flow {
      let tiers = [
        Flow.Tier(
          run.tenantIDs.map(station), title: showsWaiting ? "tenants" : "companies",
          textWidth: showsWaiting ? 16 : 23),
        Flow.Tier(
          [poolStation], title: Caption("\(run.system.serverCount) shared servers", or: "servers"),
          textWidth: PoolUsage.periodCount),
      ]
      let traffic = RecentTraffic(run)
      let links = run.tenantIDs.map { tenant in
        let rate = run.rate(of: tenant) > 0 ? traffic.rate(from: tenant, to: run.poolID) : 0
        return Flow.Link(tenant, run.poolID, rate: rate, state: mark(of: tenant).state)
      }
      return Flow(tiers: tiers, links: links, remarks: remark.map { [Remark($0, about: run.poolID)] } ?? [])
    }

    private func station(of tenant: NodeID) -> Flow.Station {
      let rate = run.rate(of: tenant)
      let tag = Caption(String(mark(of: tenant).symbol), state: mark(of: tenant).state)
      guard run.condition(of: tenant) != .down else { return Flow.Station(Card(tenant, tag: tag, ["", ""])) }
      let unfinished = run.tenant(tenant.index)?.dispatcher.outstandingCount ?? 0
      let load =
        if run.isBursting(tenant) {
          Card.Line("burst: \(rate) req/s", or: "\(rate)/s", state: .waiting)
        } else if rate > 0 {
          Card.Line("\(rate) req/s", or: "\(rate)/s")
        } else if unfinished > 0 {
          Card.Line("\(counted(unfinished, "job")) left", or: "\(unfinished)", state: .waiting)
        } else {
          Card.Line("no jobs", or: "quiet", state: .muted)
        }
      guard showsWaiting else {
        let legend = Card.Line("\(tag.text) = a server it's using", or: "", state: mark(of: tenant).state)
        return Flow.Station(Card(tenant, tag: tag, [load, legend]))
      }
      guard let p99 = run.p99(of: tenant) else {
        return Flow.Station(Card(tenant, tag: tag, [load, ""]))
      }
      // Nobody is waiting for a batch job, so a slow one isn't a failure.
      let state = tenant == SharedPool.studio && p99 >= .seconds(1) ? State.waiting : state(ofLatency: p99)
      let latency = Card.Line(
        "p99 \(abbreviated(p99))", or: abbreviated(p99), state: state, gauge: .bar(p99 / .seconds(2), state))
      return Flow.Station(Card(tenant, tag: tag, [latency, load], state: state))
    }

    /// Shows who has had the servers as a stacked chart, with a row per server and the present on the right.
    private var poolStation: Flow.Station {
      let serverCount = run.system.serverCount
      let rowCount = min(serverCount, Self.maxChartRows)
      let served = run.livePool?.servedTenants ?? []
      let present = run.tenantIDs.map { tenant in served.count { $0 == tenant } }
      let past =
        run.livePool?.usage.history(of: run.tenantIDs, at: run.monotonicTime(at: run.poolID).microseconds)
        ?? []
      var columns = Array(past.dropFirst())
      columns.append(present.map { Double($0) })
      let shares = zip(run.tenantIDs, present).map { "\(run.roster.name($0)) has \(counted($1, "server"))" }
      let lines = (0..<rowCount).reversed().map { row -> Card.Line in
        let level = (Double(row) + 0.5) * Double(serverCount) / Double(rowCount)
        let marks = columns.map { column in
          column.map { mark(at: level, in: $0) } ?? Mark(.muted, symbol: "·")
        }
        return Card.Line("", gauge: .marks(marks, text: row == 0 ? shares.joined(separator: ", ") : ""))
      }
      let tag = Caption("last 12 hours", or: "12 h", state: .muted)
      return Flow.Station(Card(run.poolID, tag: tag, lines + [hourAxis]), queue: showsWaiting ? queue : nil)
    }

    /// Labels every third hour, starting under its first column. A chart that's squeezed has no room for it.
    private var hourAxis: Card.Line {
      let now = run.monotonicTime(at: run.poolID).microseconds
      var axis = ""
      for (column, start) in PoolUsage.periodStarts(through: now).enumerated()
      where start >= 0 && start % 1_000_000 == 0 && hour(at: start) % 3 == 0 {
        let label = "\(hour(at: start)):00"
        if column + label.count <= PoolUsage.periodCount { axis = axis.padded(to: column) + label }
      }
      return Card.Line(axis.isEmpty ? "" : axis.padded(to: PoolUsage.periodCount), or: "", state: .muted)
    }

    /// Returns the mark of the tenant that's at some height in a stack of the servers that each one uses.
    private func mark(at level: Double, in serverCounts: [Double]) -> Mark {
      var top = 0.0
      for (tenant, count) in zip(run.tenantIDs, serverCounts) {
        top += count
        if top > level { return mark(of: tenant) }
      }
      return .free
    }

    private var queue: Flow.Queue {
      let length = run.livePool?.queuedCount ?? 0
      let name =
        switch run.system.policy {
        case .fifo: "one FIFO queue"
        case .fair: "fair queues"
        case .quota: "quota queues"
        }
      let label = Caption(
        "\(name): \(length) waiting", or: "\(name): \(length)", "\(length) queued", "\(length)",
        state: length > SharedPool.backlogLength ? .waiting : .muted)
      guard run.system.policy == .fifo else {
        let lanes = run.tenantIDs.map { (mark(of: $0), run.livePool?.queueLength(of: $0) ?? 0) }
        return Flow.Queue(runs: lanes, label: label, scale: 60, hasLanes: true)
      }
      let marks = run.tenantIDs.map(mark)
      return Flow.Queue(
        runs: (run.livePool?.queuedTenants ?? []).map { (marks[$0.index], 1) }, label: label, scale: 60)
    }

    private var remark: Caption? {
      guard let pool = run.livePool, run.condition(of: run.poolID) == .up else { return nil }
      let senders = run.tenantIDs.filter { run.canSend(from: $0, to: run.poolID) }
      let capacity = run.system.capacity
      let limit = "the pool can only serve \(capacity)"
      guard pool.queuedCount > SharedPool.backlogLength else {
        guard let tenant = senders.first(where: run.isBursting), run.rate(of: tenant) > capacity else {
          return nil
        }
        return Caption(
          "A burst begins: \(run.rate(of: tenant)) req/s, but \(limit)", or: "A burst begins", state: .waiting
        )
      }
      if let diagnosis = diagnosis(of: pool) { return diagnosis }
      let demand = senders.map(run.rate).reduce(0, +)
      return demand > capacity
        ? Caption("Overloaded: \(demand) req/s, but \(limit)", or: "Overloaded", state: .bad)
        : Caption("The pool is working through a backlog", or: "Backlog", state: .waiting)
    }

    /// Says what the policy does about the tenant with the longest queue, if that explains the backlog.
    private func diagnosis(of pool: Pool) -> Caption? {
      guard let tenant = run.tenantIDs.max(by: { pool.queueLength(of: $0) < pool.queueLength(of: $1) }) else {
        return nil
      }
      let name = run.roster.name(tenant)
      switch run.system.policy {
      // When another tenant has the most requests waiting, it's a victim.
      case .fifo where tenant == SharedPool.studio:
        return Caption("Noisy neighbor: everyone waits behind \(name)", or: "Noisy neighbor", state: .bad)
      case .fair where pool.queuedCount - pool.queueLength(of: tenant) <= 20:
        return Caption("The backlog mostly delays \(name) itself", or: "Isolated", state: .good)
      case .quota where pool.servedTenants.count(where: { $0 == tenant }) >= run.system.quota:
        return Caption("\(name) is held to its quota", or: "At its quota", state: .waiting)
      default: return nil
      }
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<SharedPool> {
  var poolID: NodeID { NodeID(roster.nodes.count - 1) }

  var tenantIDs: [NodeID] { (0..<poolID.index).map(NodeID.init) }

  var livePool: SharedPool.Pool? { replicas[poolID.index].process?.pool }

  func rate(of tenant: NodeID) -> Int {
    isWorkloadOn && condition(of: tenant) == .up ? latestProcess(at: tenant)?.rate ?? 0 : 0
  }

  func isBursting(_ tenant: NodeID) -> Bool { tenant == SharedPool.studio && rate(of: tenant) > 0 }

  /// Returns a tenant's p99 latency, or nil unless the tenant is running and has recent samples.
  func p99(of id: NodeID) -> Duration? {
    guard condition(of: id) == .up, let tenant = self.tenant(id.index), let time = tenant.lastSampleTime,
      now - MonotonicClock(of: id, in: self).trueTime(of: time) <= Headline.maxSampleAge
    else { return nil }
    return tenant.users.p99Latency.map { .microseconds($0) }
  }
}
