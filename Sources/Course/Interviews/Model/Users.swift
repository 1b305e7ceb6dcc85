import DequeModule
import Engine

/// What one user saw of one request.
struct Visit: Sendable {
  let query: Query
  let region: Region
  let start: Instant
  var attemptCount = 0
  /// When the user got an answer or gave up.
  var end: Instant?
  var answer: Answer?
}

/// The users in one region. They keep arriving however slow the service is, and try each request three times.
struct Users: Sendable {
  private static let interval = Duration.milliseconds(10)
  private static let timeout = Duration.seconds(1)

  private let id: NodeID
  private let region: Region
  private let deployment: Deployment
  private let share: Double
  private var servers: [NodeID] = []
  private(set) var visits: [Visit] = []
  /// The index in `visits` of each unanswered request.
  private var pending: [Int: Int] = [:]
  private var deadlines = Deque<(time: Instant, id: Int)>()
  private var readBacks = Deque<(time: Instant, write: Query, endpoint: Int)>()
  /// For each endpoint, the fraction of a request that has arrived.
  private var arrivals: [Double]
  private var lastSerial = 0

  init(_ id: NodeID, _ deployment: Deployment) {
    self.id = id
    self.deployment = deployment
    region = deployment.region(of: id)
    share = deployment.round.share(of: region)
    arrivals = deployment.round.endpoints.map { _ in 0 }
    adopt(ClusterMap(deployment))
  }

  mutating func adopt(_ topology: ClusterMap) {
    servers = deployment.nearest(topology.preferred(deployment.nodes(.web)), to: region)
  }

  mutating func tick(_ io: inout Effects<Machine>) {
    guard share > 0 else { return }
    io.setTimer(.tick, after: Self.interval)
    let now = io.monotonic
    while let deadline = deadlines.first, deadline.time <= now {
      _ = deadlines.popFirst()
      guard let index = pending[deadline.id] else { continue }
      if visits[index].attemptCount < 3 { attempt(index, &io) } else { finish(deadline.id, nil, at: now) }
    }
    while let (time, write, endpoint) = readBacks.first, time <= now {
      _ = readBacks.popFirst()
      begin(
        Query(
          id: nextID(at: now), endpoint: endpoint, row: write.row, placement: write.placement,
          expectedVersion: write.id), &io)
    }
    if now < deployment.closingTime { for endpoint in arrivals.indices { arrive(at: endpoint, &io) } }
  }

  mutating func receive(_ message: Machine.Message, _ io: inout Effects<Machine>) {
    guard case .response(let tag, let answer) = message, let index = pending[tag] else { return }
    finish(tag, answer, at: io.monotonic)
    let query = visits[index].query
    guard answer == .written, deployment.onlookers == region || io.random.chance(ppm: 250_000),
      let read = deployment.round.endpoints[query.endpoint].readBack.flatMap(deployment.round.endpointIndex)
    else { return }
    readBacks.append((io.monotonic + .milliseconds(50), query, read))
  }

  private mutating func arrive(at index: Int, _ io: inout Effects<Machine>) {
    let endpoint = deployment.round.endpoints[index]
    let now = io.monotonic
    var factor = min(1, Double(now.microseconds) / Double(Deployment.warmUp.microseconds))
    var hotShare = 0.0
    for episode in deployment.episodes where episode.period.contains(now) {
      guard case .surge(endpoint.name, let surge, let isHotKey) = episode.disruption else { continue }
      factor = surge
      hotShare = isHotKey ? 1 - 1 / surge : 0
    }
    arrivals[index] += endpoint.rate * factor * share / deployment.ratio * (Self.interval / .seconds(1))
    while arrivals[index] >= 1 {
      arrivals[index] -= 1
      let number = io.random.uniform() < hotShare ? 0 : rowNumber(for: endpoint, &io)
      let id = nextID(at: now)
      // If the shard key describes the buyer, two claims on one row can land on different shards.
      let isScattered = endpoint.kind == .claim && !deployment.blueprint.routes[index].hasShardKey
      let row = Row(dataset: endpoint.dataset, number: number)
      begin(Query(id: id, endpoint: index, row: row, placement: isScattered ? id : number), &io)
    }
  }

  private func rowNumber(for endpoint: Endpoint, _ io: inout Effects<Machine>) -> Int {
    if endpoint.kind == .claim {
      // Everyone wants one of the best few rows that were still free a moment ago.
      let sold = Double(io.monotonic.microseconds) / 1e6 * endpoint.rate / deployment.ratio
      return Int(sold) + Int(io.random.below(16))
    }
    let count = max(1, deployment.round.datasets[endpoint.dataset].activeRows / deployment.ratio)
    guard endpoint.isSkewed else { return Int(io.random.uniform() * count) }
    // Zipf's law, with the top flattened because each sampled row stands for many real ones.
    return max(0, Int(5 * Numerics.exp(io.random.uniform() * Numerics.ln(count / 5 + 1)) - 5))
  }

  private mutating func nextID(at now: Instant) -> Int {
    lastSerial = max(lastSerial + 1, Int(now.microseconds))
    return lastSerial * deployment.machines.count + id.index
  }

  private mutating func begin(_ query: Query, _ io: inout Effects<Machine>) {
    pending[query.id] = visits.count
    visits.append(Visit(query: query, region: region, start: io.monotonic))
    attempt(visits.count - 1, &io)
  }

  private mutating func attempt(_ index: Int, _ io: inout Effects<Machine>) {
    visits[index].attemptCount += 1
    deadlines.append((io.monotonic + Self.timeout, visits[index].query.id))
    guard !servers.isEmpty else { return }
    io.send(.request(visits[index].query), to: servers[(index + visits[index].attemptCount) % servers.count])
  }

  private mutating func finish(_ id: Int, _ answer: Answer?, at now: Instant) {
    guard let index = pending.removeValue(forKey: id) else { return }
    visits[index].end = now
    visits[index].answer = answer
  }
}
