import Engine

/// Carries each request along the route that the design chose for it. It never retries: users do.
struct WebServer: Sendable {
  private struct Job {
    let query: Query
    let user: NodeID
    /// The number of shards that have yet to answer a read.
    var awaitedCount = 0
    var version = 0
    var fillsCache = false
  }

  private let region: Region
  private let deployment: Deployment
  private var primaries: [NodeID] = []
  private var nearestCopies: [[NodeID]] = []
  private var caches: [NodeID] = []
  private var jobs: [Int: Job] = [:]
  private var lastTag = 0
  /// The rate limiter's token bucket, as the time at which it will be full again.
  private var bucketFullAt = Instant.zero

  init(in region: Region, _ deployment: Deployment) {
    self.region = region
    self.deployment = deployment
    adopt(ClusterMap(deployment))
  }

  mutating func adopt(_ topology: ClusterMap) {
    primaries = topology.primaries
    nearestCopies = deployment.shards.map { deployment.nearest(topology.preferred($0), to: region) }
    caches = deployment.nodes(.cache, in: region).filter { topology.isUp[$0.index] }
  }

  /// Applies this server's share of the rate limit.
  mutating func admits(_ query: Query, at now: Instant) -> Bool {
    guard let limit = deployment.blueprint.rateLimit, deployment.round.endpoints[query.endpoint].kind != .read
    else { return true }
    guard bucketFullAt < now + .milliseconds(500) else { return false }
    let share = Double(limit) / Double(deployment.blueprint.webServerCount)
    bucketFullAt = max(bucketFullAt, now) + .microseconds(deployment.work(1, at: share))
    return true
  }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    switch message {
    case .request(let query):
      // Tags follow the clock, so that a restarted server doesn't reuse one.
      lastTag = max(lastTag + 1, Int(io.monotonic.microseconds))
      jobs[lastTag] = Job(query: query, user: sender)
      begin(query, tag: lastTag, &io)
    case .miss(let tag):
      jobs[tag]?.fillsCache = true
      read(tag, fromPrimary: false, &io)
    case .response(let tag, .version(let version)): finishRead(tag, version: version, &io)
    case .response(let tag, let answer): finishWrite(tag, answer, &io)
    default: break
    }
  }

  private mutating func begin(_ query: Query, tag: Int, _ io: inout Effects<Machine>) {
    let route = deployment.blueprint.routes[query.endpoint]
    switch deployment.round.endpoints[query.endpoint].kind {
    case .read:
      if route.path == .primary || isPinned(query) {
        read(tag, fromPrimary: true, &io)
      } else if route.path == .cache, let cache = cache(for: query.row) {
        io.send(.lookUp(tag: tag, query.row), to: cache)
      } else {
        read(tag, fromPrimary: false, &io)
      }
    case .claim where !route.isStrict: read(tag, fromPrimary: false, &io)
    case .claim, .write: write(query, tag: tag, &io)
    }
  }

  /// Whether a read has to see a write that its user has just made.
  private func isPinned(_ query: Query) -> Bool {
    query.expectedVersion > 0 && deployment.onlookers == nil
      && deployment.blueprint.routes[query.endpoint].isStrict
  }

  private func cache(for row: Row) -> NodeID? { caches.isEmpty ? nil : caches[row.number % caches.count] }

  private mutating func read(_ tag: Int, fromPrimary: Bool, _ io: inout Effects<Machine>) {
    guard let query = jobs[tag]?.query else { return }
    let endpoint = deployment.round.endpoints[query.endpoint]
    let hasList = endpoint.fan > 1 && deployment.blueprint.fansOut(endpoint.dataset)
    let rowCount = hasList || endpoint.kind != .read ? 1 : endpoint.fan
    let home = deployment.shard(of: query)
    let isTargeted = deployment.blueprint.routes[query.endpoint].hasShardKey
    let shardCount = isTargeted ? min(primaries.count, Int(rowCount)) : primaries.count
    // A user's own posts are merged into their list from the original rows.
    var row = query.row
    row.isCopy = hasList && !isPinned(query)
    jobs[tag]?.awaitedCount = shardCount
    for offset in 0..<shardCount {
      let shard = (home + offset) % primaries.count
      let copies = nearestCopies[shard]
      let server = fromPrimary ? primaries[shard] : io.random.element(of: copies)
      let cost = isTargeted ? rowCount / Double(shardCount) : rowCount
      io.send(.read(tag: tag, row, cost: cost), to: server)
    }
  }

  private mutating func finishRead(_ tag: Int, version: Int, _ io: inout Effects<Machine>) {
    guard var job = jobs.removeValue(forKey: tag) else { return }
    job.version = max(job.version, version)
    job.awaitedCount -= 1
    let isClaim = deployment.round.endpoints[job.query.endpoint].kind == .claim
    if job.awaitedCount > 0 {
      jobs[tag] = job
    } else if isClaim, job.version == 0 {
      jobs[tag] = job
      write(job.query, tag: tag, &io)
    } else {
      if job.fillsCache, let cache = cache(for: job.query.row) {
        io.send(.fill(job.query.row, version: job.version), to: cache)
      }
      io.send(.response(tag: job.query.id, isClaim ? .taken : .version(job.version)), to: job.user)
    }
  }

  private func write(_ query: Query, tag: Int, _ io: inout Effects<Machine>) {
    let route = deployment.blueprint.routes[query.endpoint]
    let cost =
      (route.path == .queue ? Hardware.batchedWriteCost : Hardware.writeCost)
      + (deployment.blueprint.hasIdempotencyKeys ? Hardware.idempotencyCost : 0)
    let write = Write(id: query.id, row: query.row, cost: cost, isConditional: route.isStrict)
    let shard = deployment.shard(of: query)
    if route.path != .queue {
      io.send(.write(tag: tag, write), to: primaries[shard])
    } else if let queue = deployment.queue {
      io.send(.enqueue(tag: tag, write, shard: shard), to: queue)
    }
  }

  private mutating func finishWrite(_ tag: Int, _ answer: Answer, _ io: inout Effects<Machine>) {
    guard let job = jobs.removeValue(forKey: tag) else { return }
    let query = job.query
    io.send(.response(tag: query.id, answer), to: job.user)
    if let cache = cache(for: query.row) { io.send(.invalidate(query.row), to: cache) }
    guard deployment.blueprint.routes[query.endpoint].path == .fanOut, let queue = deployment.queue else {
      return
    }
    // The readers' lists are spread over all of the shards.
    var row = query.row
    row.isCopy = true
    let cost = deployment.round.endpoints[query.endpoint].fan * Hardware.fanOutCost / Double(primaries.count)
    for shard in primaries.indices {
      io.send(.enqueue(tag: tag, Write(id: query.id, row: row, cost: cost), shard: shard), to: queue)
    }
  }
}
