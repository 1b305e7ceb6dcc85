import Engine

/// A load test of a design, with the round's failures. It's a value, and the same seed gives the same run.
package struct TestRun: Sendable {
  /// How the machines of one kind in one region are doing.
  package struct Component: Sendable {
    package enum Kind: String, CaseIterable, Sendable {
      case web = "web servers"
      case cache = "caches"
      case primary = "primaries"
      case replica = "replicas"
      case queue = "queue workers"
    }

    package let kind: Kind
    package let region: Region
    /// Each machine's demand as a fraction of its capacity, which can exceed 1, or nil if it's down.
    package let loads: [Double?]

    /// The load on the busiest machine.
    package var load: Double { loads.compactMap { $0 }.max() ?? 0 }
    package var downCount: Int { loads.count { $0 == nil } }
  }

  /// What the users of one operation saw during one second.
  package struct Traffic: Sendable {
    package let endpoint: String
    /// These three are in real requests per second.
    package let answered: Int
    package let failed: Int
    package let turnedAway: Int
    /// The 95th percentile, or nil if nothing was answered.
    package let latency: Duration?
  }

  package let design: Design
  package let seed: UInt64
  let deployment: Deployment
  @Boxed private var simulation: Simulation<DesignedSystem>
  /// The faults that have yet to be injected, latest first.
  private var agenda: [(time: Instant, fault: Fault)] = []

  package init(_ design: Design, round: Round, seed: UInt64) {
    self.init(design, round: round, seed: seed, onlookers: nil)
  }

  init(_ design: Design, round: Round, seed: UInt64, onlookers: Region?) {
    self.design = design
    self.seed = seed
    deployment = Deployment(Blueprint(design, for: round), seed: seed, onlookers: onlookers)
    let roster = Roster(nodes: deployment.machines.map(\.name))
    simulation = Simulation(DesignedSystem(deployment: deployment), setup: Setup(seed: seed, roster: roster))
    for fault in deployment.geography { simulation.replay(.fault(fault), by: .script) }
    var random = Random(seed: seed, stream: "victims")
    for episode in deployment.episodes {
      let (start, end) = deployment.faults(for: episode.disruption, &random)
      agenda += start.map { (episode.period.lowerBound, $0) } + end.map { (episode.period.upperBound, $0) }
    }
    agenda.reverse()
  }

  package var blueprint: Blueprint { deployment.blueprint }
  /// How many real requests each simulated one stands for.
  package var sampleRatio: Int { Int(deployment.ratio) }
  package var now: Instant { simulation.now }
  /// The end of the test, by which time every user has had an answer or given up.
  package var end: Instant { deployment.closingTime + .seconds(4) }
  package var isFinished: Bool { now >= end || simulation.stopReason != nil }
  package var isWarmingUp: Bool { now < Deployment.warmUp }
  /// The disruptions that have started so far.
  package var episodes: [Episode] { deployment.episodes.filter { $0.period.lowerBound <= now } }
  package var currentDisruption: Mishap? { episodes.first { $0.period.contains(now) }?.disruption }
  /// The number of real jobs that are waiting in the queue.
  package var backlog: Int { (deployment.queue.flatMap(machine)?.queue?.backlog ?? 0) * sampleRatio }

  package mutating func advance(by duration: Duration) {
    let target = min(now + duration, end)
    while let next = agenda.last, next.time <= target {
      agenda.removeLast()
      simulation.run(until: next.time)
      simulation.replay(.fault(next.fault), by: .script)
    }
    simulation.run(until: target)
  }

  /// Runs the rest of the test, and judges it.
  package mutating func finish() -> DesignReport {
    advance(by: end - now)
    return DesignReport(self)
  }

  /// The state of the design's parts, with their load over the last two seconds.
  package var components: [Component] {
    components(during: max(0, now.second - 2)..<now.second, showsDown: true)
  }

  func components(during seconds: Range<Int>, showsDown: Bool) -> [Component] {
    let primaries = primaries
    func kind(of node: NodeID) -> Component.Kind? {
      switch deployment.machines[node.index].role {
      case .monitor, .users: nil
      case .web: .web
      case .cache: .cache
      case .queue: .queue
      case .database: primaries.contains(node) ? .primary : .replica
      }
    }
    func load(of node: NodeID) -> Double? {
      if showsDown, !isUp(node) { return nil }
      let demand = machine(node)?.capacity.demand ?? []
      return Double(demand[seconds.clamped(to: demand.indices)].reduce(0, +)) / 1e6
        / Double(max(1, seconds.count))
    }
    return Component.Kind.allCases.flatMap { wanted in
      blueprint.round.regions.compactMap { region in
        let nodes = deployment.ids.filter { kind(of: $0) == wanted && deployment.region(of: $0) == region }
        return nodes.isEmpty ? nil : Component(kind: wanted, region: region, loads: nodes.map(load))
      }
    }
  }

  /// The outcomes of each operation's requests that ended in the last second.
  package var traffic: [Traffic] {
    let since = now - .seconds(1)
    let recent = visits(startedAfter: now - .seconds(5)).filter { ($0.end ?? since) > since }
    return blueprint.round.endpoints.enumerated().map { index, endpoint in
      let visits = recent.filter { $0.query.endpoint == index }
      let latencies = visits.compactMap(\.latency)
      return Traffic(
        endpoint: endpoint.name, answered: latencies.count * sampleRatio,
        failed: visits.count { $0.answer == nil } * sampleRatio,
        turnedAway: visits.count { $0.answer == .waitingRoom } * sampleRatio,
        latency: latencies.percentile(95))
    }
  }

  func visits(startedAfter time: Instant) -> [Visit] {
    deployment.nodes(.users).flatMap { node -> ArraySlice<Visit> in
      let visits = machine(node)?.users?.visits ?? []
      return visits[((visits.lastIndex { $0.start <= time } ?? -1) + 1)...]
    }
  }

  /// Audits the data that survives, and returns how many times each write was applied, by its ID. A write
  /// that's still in the queue counts as applied once.
  var applications: [Int: Int] {
    var counts: [Int: Int] = [:]
    for (primary, copies) in zip(primaries, deployment.shards) {
      let logs = (isUp(primary) ? [primary] : copies.filter(isUp)).compactMap { machine($0)?.disk }
      guard let log = logs.max(by: { ($0.epoch, $0.count) < ($1.epoch, $1.count) }) else { continue }
      for write in log.writes(in: 0..<log.count) where !write.row.isCopy { counts[write.id, default: 0] += 1 }
    }
    for id in queuedWrites where counts[id] == nil { counts[id] = 1 }
    return counts
  }

  /// The IDs of the users' writes that are waiting in the queue, unless it's down.
  var queuedWrites: [Int] {
    guard let queue = deployment.queue, isUp(queue) else { return [] }
    return (machine(queue)?.queue?.unfinished ?? []).filter { !$0.row.isCopy }.map(\.id)
  }

  private var primaries: [NodeID] { machine(Deployment.monitor)?.topology?.primaries ?? [] }
  private func machine(_ node: NodeID) -> Machine? { simulation.latestProcess(at: node) }
  private func isUp(_ node: NodeID) -> Bool { simulation.condition(of: node) != .down }
}

extension Deployment {
  fileprivate var ids: [NodeID] { machines.indices.map(NodeID.init) }

  /// The pairs of machines that exchange messages, apart from the users and the monitor.
  private var backbone: [(NodeID, NodeID)] {
    let databases = shards.flatMap { $0 }
    let frontEnds = nodes(.web) + nodes(.queue)
    let all =
      frontEnds.flatMap { a in (databases + nodes(.queue)).map { (a, $0) } }
      + shards.flatMap { copies in copies.flatMap { a in copies.filter { $0 > a }.map { (a, $0) } } }
    return all.filter { region(of: $0.0) != region(of: $0.1) }
  }

  private var lastMile: [(user: NodeID, web: NodeID)] {
    nodes(.users).flatMap { user in nodes(.web).map { (user, $0) } }
  }

  /// The changes that give each link its delay.
  fileprivate var geography: [Fault] {
    func delay(_ a: NodeID, _ b: NodeID) -> Int64 { region(of: a).delay(to: region(of: b)) }
    return backbone.map { .link(.both($0, $1), LinkChange(delay: .constant(delay($0, $1)))) }
      + lastMile.map {
        .link(.both($0, $1), LinkChange(delay: .uniform(delay($0, $1) + 3_000, delay($0, $1) + 12_000)))
      }
  }

  /// Returns the faults that start and end a disruption.
  fileprivate func faults(for disruption: Mishap, _ random: inout Random) -> (
    start: [Fault], end: [Fault]
  ) {
    func crashOne(of nodes: [NodeID]) -> ([Fault], [Fault]) {
      guard !nodes.isEmpty else { return ([], []) }
      let victim = random.element(of: nodes)
      return ([.crash(victim, .plain)], [.restart(victim)])
    }
    func loss(ppm: Int) -> [Fault] {
      lastMile.map { .link(.one(from: $1, to: $0), LinkChange(lossPPM: ppm)) }
    }
    let target = disruption == .regionLoss ? blueprint.weakestRegion : blueprint.home
    let inTarget = ids.filter {
      region(of: $0) == target && ![.users, .monitor].contains(machines[$0.index].role)
    }
    switch disruption {
    case .webCrash: return crashOne(of: nodes(.web))
    case .cacheCrash: return crashOne(of: nodes(.cache))
    case .primaryCrash: return crashOne(of: shards.map { $0[0] })
    case .cacheFlush: return (nodes(.cache).flatMap { [.crash($0, .plain), .restart($0)] }, [])
    case .packetLoss: return (loss(ppm: 50_000), loss(ppm: 0))
    case .regionLoss: return (inTarget.map { .crash($0, .plain) }, [])
    case .surge: return ([], [])
    case .partition:
      let crossing = backbone.filter { inTarget.contains($0) || inTarget.contains($1) }
      let links = (crossing + inTarget.map { ($0, Self.monitor) }).map { LinkSet.both($0, $1) }
      return (links.map { .cut($0) }, links.map { .restore($0) })
    }
  }
}

extension Visit {
  /// How long the user waited, or nil if they weren't served.
  var latency: Duration? { answer == nil || answer == .waitingRoom ? nil : end.map { $0 - start } }

  /// Whether a read that checks on a write came back without it.
  var missedWrite: Bool {
    if case .version(let version) = answer { version < query.expectedVersion } else { false }
  }
}
