import DequeModule
import Engine
import ServiceParts

/// Tracks which machines are up, and promotes replicas. It stands for a service that spans the regions, so
/// it never fails, and it's always on the larger side of a partition.
struct HealthMonitor: Sendable {
  private let deployment: Deployment
  private(set) var topology: ClusterMap
  private var version = 0
  private var reports: [(time: Instant, logEpoch: Int, logCount: Int)]

  init(_ deployment: Deployment) {
    self.deployment = deployment
    topology = ClusterMap(deployment)
    reports = deployment.machines.map { _ in (.zero, 0, 0) }
  }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    guard case .heartbeat(let logEpoch, let logCount, let knownVersion) = message else { return }
    reports[sender.index] = (io.monotonic, logEpoch, logCount)
    if knownVersion != version { io.send(.topology(topology, version: version), to: sender) }
  }

  mutating func tick(_ io: inout Effects<Machine>) {
    io.setTimer(.tick, after: .milliseconds(100))
    let previous = topology
    let cutoff = io.monotonic - .seconds(1)
    topology.isUp = reports.map { $0.time > cutoff }
    for (shard, copies) in deployment.shards.enumerated()
    where deployment.blueprint.hasFailover && !topology.isUp[topology.primaries[shard].index] {
      // A replica that failed along with the primary may not have been declared down yet.
      let candidates = copies.filter { reports[$0.index].time > cutoff + .milliseconds(500) }
      // Only a majority is sure to include a copy that has every write that a majority confirmed.
      guard !deployment.blueprint.isSynchronous || candidates.count * 2 > copies.count,
        let successor = candidates.max(by: { progress(of: $0) < progress(of: $1) })
      else { continue }
      topology.primaries[shard] = successor
      topology.epochs[shard] += 1
    }
    if topology != previous { version += 1 }
  }

  private func progress(of node: NodeID) -> (Int, Int) {
    (reports[node.index].logEpoch, reports[node.index].logCount)
  }
}

struct Cache: Sendable {
  private var entries = LRUCache<Row, (version: Int, expiry: Instant)>()
  private let size: Int
  private let lifetime: Duration

  init(_ deployment: Deployment) {
    size = Int(Hardware.cacheRows / deployment.ratio)
    lifetime = deployment.blueprint.cacheLifetime
  }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    switch message {
    case .lookUp(let tag, let row):
      guard let entry = entries[row], entry.expiry > io.monotonic else {
        return io.send(.miss(tag: tag), to: sender)
      }
      entries.use(entry, for: row)
      io.send(.response(tag: tag, .version(entry.version)), to: sender)
    case .fill(let row, let version):
      entries.use((version, io.monotonic + lifetime), for: row)
      entries.trim(to: size)
    case .invalidate(let row): entries.remove(row)
    default: break
    }
  }
}

/// A queue and its workers, which deliver each write at least once.
struct JobQueue: Sendable {
  typealias Job = (write: Write, shard: Int)

  private let deployment: Deployment
  var primaries: [NodeID]
  private var waiting = Deque<Job>()
  private var running: [Int: Job] = [:]
  private var deadlines = Deque<(time: Instant, tag: Int)>()
  private var nextTag = 0
  /// When the workers will have finished the jobs that they've taken.
  private var busyUntil = Instant.zero

  init(_ deployment: Deployment) {
    self.deployment = deployment
    primaries = ClusterMap(deployment).primaries
  }

  var backlog: Int { waiting.count }

  /// The writes that the database hasn't confirmed yet, in no particular order.
  var unfinished: [Write] { (0..<waiting.count).map { waiting[$0].write } + running.values.map(\.write) }

  mutating func receive(_ message: Machine.Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    switch message {
    case .enqueue(let tag, let write, let shard):
      waiting.append((write, shard))
      if !write.row.isCopy { io.send(.response(tag: tag, .written), to: sender) }
    case .response(let tag, _): running[tag] = nil
    default: break
    }
  }

  mutating func tick(_ capacity: inout Capacity, _ io: inout Effects<Machine>) {
    let interval = Duration.milliseconds(20)
    io.setTimer(.tick, after: interval)
    let now = io.monotonic
    while let deadline = deadlines.first, deadline.time <= now {
      _ = deadlines.popFirst()
      if let job = running.removeValue(forKey: deadline.tag) { waiting.append(job) }
    }
    let rate = Hardware.workerRate * Double(deployment.blueprint.workerCount)
    while busyUntil < now + interval, let job = waiting.popFirst() {
      let work = deployment.work(job.write.row.isCopy ? job.write.cost / Hardware.writeCost : 1, at: rate)
      busyUntil = max(busyUntil, now) + .microseconds(work)
      capacity.charge(work, at: now)
      nextTag += 1
      running[nextTag] = job
      deadlines.append((now + .seconds(1), nextTag))
      io.send(.write(tag: nextTag, job.write), to: primaries[job.shard])
    }
  }
}
