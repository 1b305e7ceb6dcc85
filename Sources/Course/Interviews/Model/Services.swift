import DequeModule
import Engine
import ServiceParts

/// Tracks which machines are up, and promotes replicas. It stands for a service that spans the regions, so a
/// test never breaks it. If it does restart, it learns everything again from the heartbeats.
struct HealthMonitor: Sendable {
  /// What a database server says in its heartbeats, once it has a copy of its shard.
  struct Report: Sendable {
    let term: ClusterMap.Term
    let logEpoch: Int
    let logCount: Int
  }

  private static let timeout = Duration.seconds(1)

  private let deployment: Deployment
  private(set) var topology: ClusterMap
  /// When the topology last changed, or nil if the monitor hasn't been listening for long enough to know it.
  private var version: Instant?
  private var tickCount = 0
  private var lastHeard: [Instant]
  private var reports: [Report?]

  init(_ deployment: Deployment) {
    self.deployment = deployment
    topology = ClusterMap(deployment)
    lastHeard = deployment.machines.map { _ in .zero }
    reports = deployment.machines.map { _ in nil }
  }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    guard case .heartbeat(let report, let knownVersion) = message else { return }
    lastHeard[sender.index] = io.monotonic
    reports[sender.index] = report
    if let version, knownVersion != version { io.send(.topology(topology, version: version), to: sender) }
  }

  mutating func tick(_ io: inout Effects<Machine>) {
    let interval = Duration.milliseconds(100)
    io.setTimer(.tick, after: interval)
    tickCount += 1
    guard interval * tickCount > Self.timeout else { return }
    let (previous, now) = (topology, io.monotonic)
    topology.isUp = lastHeard.map { now - $0 < Self.timeout }
    for (shard, copies) in deployment.shards.enumerated() {
      for copy in copies {
        let term = reports[copy.index]?.term
        if term == nil { topology.isUp[copy.index] = false }
        if let term, term.follows(topology.terms[shard]) { topology.terms[shard] = term }
      }
      if deployment.blueprint.hasFailover { failOver(shard, &io) }
    }
    guard topology != previous || version == nil else { return }
    version = now
    io.broadcast(.topology(topology, version: now), to: deployment.ids.filter { $0 != deployment.monitor })
  }

  /// Replaces a shard's primary if it's down. The replicas first have to stop following it, since it may
  /// still be running.
  private mutating func failOver(_ shard: Int, _ io: inout Effects<Machine>) {
    let (term, copies, now) = (topology.terms[shard], deployment.shards[shard], io.monotonic)
    guard term.election != nil || !topology.isUp[term.primary.index] else { return }
    let isSynchronous = deployment.blueprint.isSynchronous
    let candidates = copies.compactMap { id in reports[id.index].map { (id: id, report: $0) } }.filter {
      // A replica that failed along with the primary may not have been declared down yet.
      now - lastHeard[$0.id.index] < Self.timeout / 2
        && (!isSynchronous || copies.count > 2 || $0.report.logEpoch == term.epoch)
    }
    // Any half of the copies includes one that has every write that a majority confirmed.
    guard candidates.count >= (isSynchronous ? (copies.count + 1) / 2 : 1) else { return }
    // Epochs follow the clock, so that a restarted monitor doesn't reuse one.
    let epoch = max(term.election ?? term.epoch, Int(now.microseconds)) + 1
    if term.election == nil {
      topology.terms[shard].election = epoch
    } else if candidates.allSatisfy({ $0.report.term == term }),
      let successor = candidates.max(by: {
        ($0.report.logEpoch, $0.report.logCount) < ($1.report.logEpoch, $1.report.logCount)
      })
    {
      topology.terms[shard] = .init(epoch: epoch, primary: successor.id)
      io.note("promotes \(successor.id) to primary")
    }
  }
}

struct Cache: Sendable {
  private var entries = LRUCache<Row, (version: Int, expiry: Instant)>()
  private let size: Int
  private let lifetime: Duration

  init(_ deployment: Deployment) {
    size = Int(Hardware.cacheRows / deployment.round.sampleRatio)
    lifetime = deployment.blueprint.cacheLifetime
  }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    switch message {
    case .lookUp(let tag, let row, _):
      guard let entry = entries[row], entry.expiry > io.monotonic else {
        return io.send(.miss(tag: tag), to: sender)
      }
      entries.use(entry, for: row)
      io.send(.response(tag: tag, .version(entry.version)), to: sender)
    case .fill(let row, let version):
      // A cache that has been running for a while has entries of every age, which don't expire together.
      let isOld = io.monotonic < Deployment.warmUp && entries[row] == nil
      let remaining = isOld ? io.random.duration(.zero...lifetime) : lifetime
      entries.use((version, io.monotonic + remaining), for: row)
      entries.trim(to: size)
    case .invalidate(let row): entries.remove(row)
    default: break
    }
  }
}

/// A durable queue of posts, and the workers that copy each one to its readers' lists, in order.
struct JobQueue: Sendable {
  struct Storage: Sendable {
    /// Each post's weight is the number of copies to make.
    var posts = WriteLog(epoch: 0)
    /// How many of the posts have been delivered in full. After a restart, the rest start over.
    var deliveredCount = 0
  }

  private typealias Batch = (post: Int, write: Write, shard: Int)

  private let deployment: Deployment
  var primaries: [NodeID]
  private(set) var storage = Storage()
  /// The post that the workers are on, and how many of its copies they've taken.
  private var cursor: (post: Int, copies: Double)
  private var running: [Int: Batch] = [:]
  private var deadlines = Deque<(time: Instant, tag: Int)>()
  private var lastTag = 0
  /// When the workers will have finished the batches that they've taken.
  private var busyUntil = Instant.zero

  init(_ deployment: Deployment, _ power: PowerOn<Machine.Disk>) {
    self.deployment = deployment
    primaries = ClusterMap(deployment).primaries
    if case .restart(.queue(let saved)) = power { storage = saved }
    cursor = (storage.deliveredCount, 0)
  }

  /// The number of real copies that no worker has started on.
  var backlog: Int { Int(storage.posts[cursor.post...].reduce(0) { $0 + $1.weight } - cursor.copies) }

  mutating func receive(_ message: Machine.Message) {
    switch message {
    case .enqueue(let post): storage.posts.append(post)
    case .response(let tag, _): running[tag] = nil
    default: break
    }
  }

  mutating func tick(_ capacity: inout Capacity, _ io: inout Effects<Machine>) {
    let interval = Duration.milliseconds(20)
    io.setTimer(.tick, after: interval)
    let now = io.monotonic
    storage.deliveredCount = running.values.lazy.map(\.post).min() ?? cursor.post
    while busyUntil < now + interval, let batch = overdueBatch(at: now) ?? nextBatch(&io) {
      let work = batch.write.weight / Hardware.workerRate / Double(deployment.blueprint.workerCount)
      busyUntil = max(busyUntil, now) + .seconds(work)
      capacity.charge(work, at: now)
      lastTag = max(lastTag + 1, Int(now.microseconds))
      running[lastTag] = batch
      deadlines.append((now + .seconds(1), lastTag))
      io.send(.write(tag: lastTag, batch.write), to: primaries[batch.shard])
    }
  }

  private mutating func overdueBatch(at now: Instant) -> Batch? {
    while let deadline = deadlines.first, deadline.time <= now {
      deadlines.removeFirst()
      if let batch = running.removeValue(forKey: deadline.tag) { return batch }
    }
    return nil
  }

  /// Takes some of a post's copies. The last batch goes to the reader whom the test watches.
  private mutating func nextBatch(_ io: inout Effects<Machine>) -> Batch? {
    let post = cursor.post
    guard post < storage.posts.count else { return nil }
    var write = storage.posts[post]
    let remaining = write.weight - cursor.copies
    write.weight = min(remaining, 150)
    if write.weight < remaining { write.row.number = -1 - io.random.integer(below: 1_000_000) }
    cursor = write.weight < remaining ? (post, cursor.copies + write.weight) : (post + 1, 0)
    return (post, write, deployment.shard(of: write.row))
  }
}
