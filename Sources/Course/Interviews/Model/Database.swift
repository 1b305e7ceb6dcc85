import DequeModule
import Engine

/// A database server's durable state. It's chunked because the engine copies it after every handler.
struct WriteLog: Sendable {
  private static let chunkSize = 32

  /// The epoch of the primary that this log is a copy of.
  var epoch = 0
  private var chunks: [[Write]] = []
  private var tail: [Write] = []

  var count: Int { chunks.count * Self.chunkSize + tail.count }

  func writes(in range: Range<Int>) -> [Write] {
    range.map { index in
      let (chunk, offset) = index.quotientAndRemainder(dividingBy: Self.chunkSize)
      return chunk < chunks.count ? chunks[chunk][offset] : tail[offset]
    }
  }

  mutating func append(_ write: Write) {
    tail.append(write)
    guard tail.count == Self.chunkSize else { return }
    chunks.append(tail)
    tail = []
  }
}

/// One copy of one shard. The primary ships its log to the others.
struct Database: Sendable {
  private struct Follower {
    let id: NodeID
    var sentCount = 0
    var confirmedCount = 0
    var lastContact = Instant.zero
  }

  private let id: NodeID
  private let shard: Int
  private let deployment: Deployment
  private(set) var log = WriteLog()
  private var versions: [Row: Int] = [:]
  private var appliedIDs: Set<Int> = []
  private var epoch = 0
  private var isPrimary = false
  private var followers: [Follower] = []
  /// Responses that are held until a majority has the first `count` writes.
  private var held = Deque<(count: Int, response: Machine.Message, client: NodeID)>()
  /// The log's length at the last few ticks, which is how asynchronous replication lags.
  private var recentCounts = Deque<Int>()
  /// Whether the server has restarted, and has yet to learn whether it's the primary.
  private(set) var isRecovering = false

  init(_ id: NodeID, shard: Int, _ deployment: Deployment, log saved: WriteLog?) {
    self.id = id
    self.shard = shard
    self.deployment = deployment
    guard let saved else {
      adopt(ClusterMap(deployment))
      return
    }
    for write in saved.writes(in: 0..<saved.count) { apply(write) }
    log.epoch = saved.epoch
    isRecovering = true
  }

  mutating func adopt(_ topology: ClusterMap) {
    isRecovering = false
    let isNowPrimary = topology.primaries[shard] == id
    guard topology.epochs[shard] > epoch || topology.epochs[shard] == epoch && isNowPrimary != isPrimary
    else {
      return
    }
    enter(topology.epochs[shard], asPrimary: isNowPrimary)
  }

  private mutating func enter(_ epoch: Int, asPrimary: Bool) {
    self.epoch = epoch
    isPrimary = asPrimary
    held = Deque()
    recentCounts = Deque()
    followers = asPrimary ? deployment.shards[shard].filter { $0 != id }.map { Follower(id: $0) } : []
    if asPrimary { log.epoch = epoch }
  }

  mutating func tick(_ io: inout Effects<Machine>) {
    io.setTimer(.tick, after: .milliseconds(50))
    guard isPrimary else { return }
    for index in followers.indices where io.monotonic - followers[index].lastContact > .milliseconds(500) {
      followers[index].sentCount = followers[index].confirmedCount
      followers[index].lastContact = io.monotonic
    }
    recentCounts.append(log.count)
    guard recentCounts.count > 4, let count = recentCounts.popFirst() else { return }
    ship(upTo: deployment.blueprint.isSynchronous ? log.count : count, &io)
  }

  mutating func receive(
    _ message: Machine.Message, from sender: NodeID, _ capacity: inout Capacity, _ io: inout Effects<Machine>
  ) {
    switch message {
    case .read(let tag, let row, _) where !isRecovering:
      io.send(.response(tag: tag, .version(versions[row] ?? 0)), to: sender)
    case .write(let tag, let write) where isPrimary:
      let answer = execute(write)
      held.append((log.count, .response(tag: tag, answer), sender))
      if deployment.blueprint.isSynchronous { ship(upTo: log.count, &io) }
      release(&io)
    case .append(let epoch, let start, let writes) where epoch >= self.epoch:
      if epoch > self.epoch { enter(epoch, asPrimary: false) }
      let isNewHistory = epoch > log.epoch
      guard start <= (isNewHistory ? 0 : log.count) else { return }
      let newCount = max(0, start + writes.count - log.count)
      if isNewHistory {
        // Whatever the new primary doesn't have is discarded.
        log = WriteLog()
        versions = [:]
        appliedIDs = []
        log.epoch = epoch
      }
      for write in writes.dropFirst(log.count - start) { apply(write) }
      let cost = writes.suffix(newCount).reduce(0) { $0 + $1.cost } / Hardware.writeCost
      capacity.charge(deployment.work(cost, at: Hardware.databaseRate), at: io.monotonic)
      io.send(.appended(epoch: epoch, count: log.count), to: sender)
    case .appended(let epoch, let count) where epoch == self.epoch:
      guard let index = followers.firstIndex(where: { $0.id == sender }) else { return }
      followers[index].confirmedCount = count
      followers[index].lastContact = io.monotonic
      release(&io)
    default: break
    }
  }

  private mutating func execute(_ write: Write) -> Answer {
    if deployment.blueprint.hasIdempotencyKeys, !write.row.isCopy, appliedIDs.contains(write.id) {
      return .written
    }
    if write.isConditional, versions[write.row] != nil { return .taken }
    apply(write)
    return .written
  }

  private mutating func apply(_ write: Write) {
    log.append(write)
    versions[write.row] = max(versions[write.row] ?? 0, write.id)
    if !write.row.isCopy { appliedIDs.insert(write.id) }
  }

  private mutating func ship(upTo count: Int, _ io: inout Effects<Machine>) {
    for index in followers.indices where followers[index].sentCount < count {
      let start = followers[index].sentCount
      io.send(.append(epoch: epoch, start: start, log.writes(in: start..<count)), to: followers[index].id)
      followers[index].sentCount = count
    }
  }

  private mutating func release(_ io: inout Effects<Machine>) {
    let needed = deployment.blueprint.isSynchronous ? (followers.count + 1) / 2 : 0
    while let first = held.first, followers.count(where: { $0.confirmedCount >= first.count }) >= needed {
      _ = held.popFirst()
      io.send(first.response, to: first.client)
    }
  }
}
