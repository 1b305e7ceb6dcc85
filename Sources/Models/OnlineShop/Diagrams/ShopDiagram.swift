import Engine
import Figures

extension Shop {
  /// The parts of a flow through the shop, which every picture can start from.
  struct Tiers {
    @Boxed var run: Simulation<Shop>

    init(_ run: Simulation<Shop>) { self.run = run }

    /// Returns a flow with a tier for each group of roles.
    ///
    /// - Parameter customize: Replaces or adds to a node's standard station.
    func flow(
      _ columns: [[Role]] = [
        [.users], [.balancer], [.limitStore, .web], [.cache, .database, .queue, .deployer],
        [.relay, .worker],
        [.payments, .warehouse],
      ],
      remarks: [Remark] = [], customize: (inout Flow.Station) -> Void = { _ in }
    ) -> Flow {
      let nodes = columns.map { $0.flatMap(run.topology.nodes) }
      guard nodes.contains(where: { !$0.isEmpty }) else { return Flow(listing: run.roster) }
      let tiers = nodes.map { column in
        Flow.Tier(
          column.map { node in
            var station = station(node)
            customize(&station)
            return station
          })
      }
      return Flow(tiers: tiers, links: nodes.joined().flatMap(links) + replicationLinks, remarks: remarks)
    }

    /// A link from each running primary to the other replicas of its shard.
    private var replicationLinks: [Flow.Link] {
      run.topology.shards.flatMap { (shard: [NodeID]) -> [Flow.Link] in
        let primaries = shard.filter { run.running(Database.self, at: $0)?.isPrimary == true }
        let replicas = shard.filter { !primaries.contains($0) }
        return primaries.flatMap { primary in
          replicas.map { replica in
            var link = Flow.Link(primary, replica)
            link.revealsState = true
            return link
          }
        }
      }
    }

    /// Returns a node's last second of metrics, unless a fault has stopped them or stretched that second.
    func sample(_ node: NodeID) -> Telemetry.Sample? {
      guard run.condition(of: node) == .up, run.ledger.ticks.isRegular(on: node, at: run.now) else {
        return nil
      }
      return run.latestProcess(at: node)?.component.host.telemetry.lastSecond
    }

    /// Returns a count for a node's last second, or for the current one as soon as that's higher, so that a
    /// surge shows while it's happening.
    func rate(at node: NodeID, of count: (Telemetry.Sample) -> Int) -> Int? {
      guard let last = sample(node), let machine = run.latestProcess(at: node) else { return nil }
      return max(count(last), count(machine.component.host.telemetry.current))
    }

    func callRate(from node: NodeID, to target: NodeID) -> Int {
      rate(at: node) { $0.callCounts[target] ?? 0 } ?? 0
    }

    func station(_ node: NodeID) -> Flow.Station {
      guard let rate = rate(at: node, of: \.requestCount) else { return Flow.Station(Card(node)) }
      return Flow.Station(Card(node, [Card.Line("\(rate) req/s", or: "\(rate)/s")]))
    }

    /// Whether checkout publishes its own events, or asks if the queue has room.
    private var usesQueueDirectly: Bool {
      let queue = run.system.queue
      return !run.system.usesOutbox || queue.capacity > 0 && queue.checkoutHeedsCapacity
    }

    func links(from node: NodeID) -> [Flow.Link] {
      let topology = run.topology
      let roles: [Role] =
        switch topology.role(of: node) {
        case .users: [topology.has(.balancer) ? .balancer : .web]
        case .balancer: [.limitStore, .web]
        case .web:
          usesQueueDirectly ? [.cache, .database, .queue, .deployer] : [.cache, .database, .deployer]
        case .relay: [.database, .queue]
        case .worker: [.queue] + (topology.has(.warehouse) ? [.database] : []) + [.payments, .warehouse]
        default: []
        }
      return roles.flatMap { topology.nodes($0, near: node) }.map {
        Flow.Link(node, $0, rate: callRate(from: node, to: $0))
      }
    }
  }
}

extension Simulation<Shop> {
  /// Returns a share of the complete seconds before now. If those were idle, it includes the current one.
  func latestShare(_ share: (_ end: Instant) -> (Int, Int)) -> (part: Int, total: Int) {
    let (part, total) = share(now)
    return total > 0 ? (part, total) : share(now + .seconds(1))
  }

  /// The share of the users' requests that succeeded in the last three seconds.
  var successHeadline: Headline {
    let outcomes = ledger.outcomes
    var (succeeded, total) = latestShare { outcomes.counts(inLast: 3, at: $0) }
    // The first failure can't wait for its second to end.
    let latest = outcomes.counts(inLast: 3, at: now + .seconds(1))
    if succeeded == total, latest.succeeded < latest.total {
      succeeded = latest.succeeded
      total = latest.total
    }
    let state: State =
      if succeeded * 100 >= total * 99 {
        .normal
      } else if succeeded * 10 >= total * 9 {
        .waiting
      } else {
        .bad
      }
    let headline = Headline(
      .share(Percentage(succeeded, of: total)), "of requests succeed", detail: "over the last 3 s",
      state: state)
    if total == 0 { return headline.unsampled(since: outcomes.lastTime) }
    // With steady traffic, a long silence means that every request is hanging, and has yet to time out.
    let silence: Duration =
      succeeded < total ? .seconds(3) : .seconds(12) / max(4, min(24, system.users.rate))
    return headline.sampled(at: outcomes.lastTime, now: now, maxAge: silence)
  }

  var failureHeadline: Headline {
    let count = ledger.outcomes.failureCount
    return Headline(count: count, "request", "failed since the start", state: count > 0 ? .bad : .normal)
  }

  /// The failures of everyone but the learner and the heavy customer.
  var shopperFailureHeadline: Headline {
    let count = ledger.admissions.shopperFailureCount
    return Headline(count: count, "shopper request", "failed", state: count > 0 ? .bad : .normal)
  }
}
