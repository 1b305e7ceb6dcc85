import Engine

// The workshop's components: users, web servers, stores, and the outbox that forwards writes.

extension Workshop {
  /// A completed request, as its user recorded it. Times are in microseconds.
  struct RequestRecord: Sendable {
    let request: UserRequest
    let start: Int64
    let end: Int64
    let outcome: Outcome
    let version: Version
    /// Whether this read missed a post even though the user had seen a reply to it.
    let missesCause: Bool
    /// Whether an attacker's request was served.
    var isBreach: Bool { request.isForged && outcome.isSuccess }
    /// A failure counts as a full timeout, so that failing fast doesn't improve the latency.
    var latency: Int64 { outcome.isSuccess ? end - start : Users.timeout.inMicroseconds }
  }

  /// All the users in one region. They send requests independently of each other (an open loop).
  struct Users: Sendable {
    /// A request that is waiting for its response.
    private struct Call: Sendable {
      let request: UserRequest
      let start: Int64
      var untriedServers: [NodeID]
      var isAccepted = false
    }

    static let timeout = Duration.seconds(2)
    private static let keyCount: Int64 = 8
    /// One in this many requests is forged.
    private static let forgeryPeriod = 50

    var requestCount = 0
    private(set) var records: [RequestRecord] = []
    private(set) var servedCount = 0
    private(set) var failedCount = 0
    /// Whether the latest legitimate request failed.
    private(set) var isFailing = false
    private var calls: [Int: Call] = [:]
    private var lastRead: Cause?
    /// For each key, the newest post to which these users have seen a reply.
    private var minVersions: [Int: Version] = [:]
    /// For each key, when these users first saw each successively newer version.
    private var versionHistory: [Int: [(time: Int64, version: Version)]] = [:]

    mutating func inheritStatistics(from previous: Users) {
      records = previous.records
      versionHistory = previous.versionHistory
      servedCount = previous.servedCount
      failedCount = previous.failedCount
    }

    /// Returns whether the record's request succeeded with an older version than these users had seen before
    /// the request started.
    func hasSeenNewerVersion(than record: RequestRecord) -> Bool {
      guard record.outcome.isSuccess,
        let newestSeen = versionHistory[record.request.key]?.last(where: { $0.time < record.start })
      else { return false }
      return record.version < newestSeen.version
    }

    func isLastResponseStale(comparedWith others: Users) -> Bool {
      guard let last = records.last else { return false }
      return hasSeenNewerVersion(than: last) || others.hasSeenNewerVersion(than: last)
    }

    func scheduleNextArrival(_ io: inout Effects<Machine>) {
      let now = io.monotonic.microseconds
      let meanInterval: Int64 = now < rushStart ? 500_000 : 125_000
      guard now < arrivalsEnd else { return }
      io.setTimer(
        .arrive, after: .microseconds(io.random.microseconds(meanInterval / 2, through: meanInterval * 3 / 2))
      )
    }

    mutating func startRequest(in region: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      requestCount += 1
      let id = 2 * requestCount + region
      let isForged = requestCount % Self.forgeryPeriod == 0
      // Sensor readings are never overwritten, so each one gets its own key.
      let key = design.brief == .sensors ? id : Int(io.random.below(Self.keyCount))
      let isWrite = io.random.below(100) < design.brief.writePercent
      let servers = design.webServers(near: region, turn: design.hasBalancer ? requestCount : 0)
      calls[id] = Call(
        request: UserRequest(
          id: id, key: key, isWrite: isWrite, isForged: isForged, cause: lastRead,
          minVersion: minVersions[key] ?? .zero),
        start: io.monotonic.microseconds,
        untriedServers: design.hasBalancer ? servers : [servers[0]])
      tryNextServer(id, &io)
      scheduleNextArrival(&io)
    }

    /// Sends the request to the next server, or gives up if none are left. A request that a server has
    /// accepted is never resent.
    mutating func tryNextServer(_ id: Int, _ io: inout Effects<Machine>) {
      guard let call = calls[id] else { return }
      guard !call.isAccepted, let server = call.untriedServers.first else {
        finish(id, call.isAccepted ? .serverSilent : .noServer, Entry(key: call.request.key), &io)
        return
      }
      calls[id]?.untriedServers.removeFirst()
      io.send(.request(call.request), to: server)
      io.setTimer(.timeout(id), after: .milliseconds(call.untriedServers.count > 1 ? 100 : 500))
    }

    mutating func receive(_ message: Machine.Message, _ io: inout Effects<Machine>) {
      switch message {
      case .accept(let id) where calls[id] != nil:
        calls[id]?.isAccepted = true
        io.setTimer(.timeout(id), after: Self.timeout)
      case .response(let id, let outcome, let entry): finish(id, outcome, entry, &io)
      default: break
      }
    }

    private mutating func finish(_ id: Int, _ outcome: Outcome, _ entry: Entry, _ io: inout Effects<Machine>)
    {
      guard let call = calls.removeValue(forKey: id) else { return }
      io.cancel(.timeout(id))
      let isSuccessfulRead = outcome.isSuccess && !call.request.isWrite
      records.append(
        RequestRecord(
          request: call.request, start: call.start, end: io.monotonic.microseconds, outcome: outcome,
          version: entry.version, missesCause: isSuccessfulRead && entry.version < call.request.minVersion))
      if outcome.isSuccess, entry.version > versionHistory[entry.key]?.last?.version ?? .zero {
        versionHistory[entry.key, default: []].append((io.monotonic.microseconds, entry.version))
      }
      guard !call.request.isForged else { return }
      if !outcome.isSuccess, !isFailing { io.note("sees a request fail: \(outcome.summary)") }
      isFailing = !outcome.isSuccess
      if isFailing { failedCount += 1 } else { servedCount += 1 }
      guard isSuccessfulRead else { return }
      lastRead = Cause(key: entry.key, version: entry.version)
      if let cause = entry.cause {
        minVersions[cause.key] = max(cause.version, minVersions[cause.key] ?? .zero)
      }
    }
  }

  /// A web server. Each request that is waiting for stores occupies one of its threads.
  struct WebServer: Sendable {
    /// A request that is waiting for stores.
    private struct Job: Sendable {
      let request: UserRequest
      let user: NodeID
      let permit: CircuitBreaker.Permit?
      var untriedStores: [NodeID]
      /// The stores that have responded in this phase.
      var responders: [NodeID] = []
      /// The newest entry among the responses, or the entry being stored once `isPutting` is set.
      var newestEntry: Entry
      /// Whether all the responses so far had the same version.
      var isUnanimous = true
      /// Whether the job is in its second phase, storing `newestEntry` on a majority.
      var isPutting = false
      /// The outcome to report if the request times out.
      var timeoutOutcome = Outcome.noStore
    }

    static let threadCount = 8
    /// How long a cached entry stays fresh, in microseconds.
    private static let cacheTTL: Int64 = 10_000_000
    /// Uses a shorter window and a lower volume threshold than the defaults, because those are meant for ten
    /// times as much traffic.
    private static let breakerSettings = CircuitBreaker.Settings(window: 2_000_000, volumeThreshold: 2)

    private(set) var servedCount = 0
    private var jobs: [Int: Job] = [:]
    /// The last entry seen for each key, and when it was seen, in microseconds.
    private var cache: [Int: (entry: Entry, time: Int64)] = [:]
    /// One breaker per shard.
    private var breakers = [CircuitBreaker(), CircuitBreaker()]
    var busyThreadCount: Int { jobs.count }

    mutating func accept(
      _ request: UserRequest, from user: NodeID, in region: Int, _ design: Workshop, _ outbox: inout Outbox,
      _ io: inout Effects<Machine>
    ) {
      guard jobs[request.id] == nil else { return }
      let now = io.monotonic.microseconds
      let shard = request.key % design.shardCount
      let cachedCopy = cache[request.key]
      let emptyEntry = Entry(key: request.key)
      if design.hasAuth, request.isForged {
        respond(request, .denied, emptyEntry, to: user, &io)
        return
      }
      if jobs.count >= Self.threadCount {
        respond(request, .serverFull, emptyEntry, to: user, &io)
        return
      }
      if design.hasQueue, request.isWrite {
        let entry = (cachedCopy?.entry ?? emptyEntry).overwritten(by: request)
        outbox.append(entry, &io)
        respond(request, .queued, entry, to: user, &io)
        return
      }
      if design.hasCache, !request.isWrite, let cachedCopy, now - cachedCopy.time < Self.cacheTTL {
        respond(request, .cached, cachedCopy.entry, to: user, &io)
        return
      }
      let permit = design.hasBreaker ? breakers[shard].admit(at: now, Self.breakerSettings) : nil
      let stores = design.stores(of: shard, near: region)
      jobs[request.id] = Job(
        request: request, user: user, permit: permit, untriedStores: stores, newestEntry: emptyEntry)
      if design.hasBreaker, permit == nil {
        finish(request.id, .noStore, design, &io)
        return
      }
      io.send(.accept(request.id), to: user)
      tryNextStores(request.id, design, &io)
    }

    /// Queries the next store (or all of them, for a quorum), or gives up if none are left.
    mutating func tryNextStores(_ id: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      guard let job = jobs[id] else { return }
      guard !job.untriedStores.isEmpty else {
        finish(id, job.timeoutOutcome, design, &io)
        return
      }
      let fanout = design.replication == .quorum ? job.untriedStores.count : 1
      io.broadcast(.lookup(job.request), to: Array(job.untriedStores.prefix(fanout)))
      jobs[id]?.untriedStores.removeFirst(fanout)
      io.setTimer(.timeout(id), after: .milliseconds(fanout < job.untriedStores.count ? 250 : 1_000))
    }

    mutating func receive(
      _ message: Machine.Message, from store: NodeID, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      switch message {
      case .busy(let id): jobs[id]?.timeoutOutcome = .storeFull
      case .found(let id, let entry) where design.replication == .async:
        // If the user has seen a reply to a post that this replica lacks, try the next replica. Reads from
        // the cache skip this check.
        if let request = jobs[id]?.request, !request.isWrite, entry.version < request.minVersion {
          tryNextStores(id, design, &io)
          return
        }
        jobs[id]?.newestEntry = entry
        finish(id, .replica, design, &io)
      case .found(let id, let entry) where jobs[id]?.isPutting == false:
        countTowardQuorum(entry, from: store, id, design, &io)
      case .putAck(let id, let entry) where jobs[id]?.isPutting == true:
        if entry.version == jobs[id]?.newestEntry.version {
          countTowardQuorum(entry, from: store, id, design, &io)
        }
      default: break
      }
    }

    /// Counts a store's response toward the current phase of the ABD algorithm (Attiya, Bar-Noy & Dolev). The
    /// first phase reads the newest entry from a majority, and the second stores the result on a majority
    /// before the user sees it.
    private mutating func countTowardQuorum(
      _ entry: Entry, from store: NodeID, _ id: Int, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      guard var job = jobs[id], !job.responders.contains(store) else { return }
      if !job.responders.isEmpty, entry.version != job.newestEntry.version { job.isUnanimous = false }
      if entry.version > job.newestEntry.version { job.newestEntry = entry }
      job.responders.append(store)
      jobs[id] = job
      guard job.responders.count > design.replicaCount / 2 else { return }
      // A read can skip the write-back if the whole majority returned the same version.
      if job.isPutting || (job.isUnanimous && !job.request.isWrite) {
        finish(id, .quorum, design, &io)
        return
      }
      if job.request.isWrite { job.newestEntry = job.newestEntry.overwritten(by: job.request) }
      job.responders = []
      job.isPutting = true
      jobs[id] = job
      io.broadcast(.put(id, job.newestEntry), to: design.stores(of: entry.key % design.shardCount))
    }

    private mutating func finish(
      _ id: Int, _ outcome: Outcome, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      guard let job = jobs.removeValue(forKey: id) else { return }
      let request = job.request
      io.cancel(.timeout(id))
      if let permit = job.permit {
        breakers[request.key % design.shardCount]
          .record(permit, succeeded: outcome.isSuccess, at: io.monotonic.microseconds, Self.breakerSettings)
      }
      if !outcome.isSuccess, design.hasCache, !request.isWrite, let staleCopy = cache[request.key] {
        respond(request, .cached, staleCopy.entry, to: job.user, &io)
        return
      }
      respond(request, outcome, job.newestEntry, to: job.user, &io)
    }

    private mutating func respond(
      _ request: UserRequest, _ outcome: Outcome, _ entry: Entry, to user: NodeID,
      _ io: inout Effects<Machine>
    ) {
      io.send(.response(request.id, outcome, entry), to: user)
      guard outcome.isSuccess else { return }
      servedCount += 1
      if outcome != .cached { cache[request.key] = (entry, io.monotonic.microseconds) }
    }
  }

  /// One replica of one shard. Lookups take time and run one at a time, but storing an entry is
  /// instantaneous.
  struct Store: Sendable {
    /// The maximum number of lookups that can be queued or running.
    static let capacity = 5
    var entries: [Int: Entry] = [:]
    private(set) var servedCount = 0
    private var lookups = Deque<(request: UserRequest, server: NodeID)>()
    var queueLength: Int { lookups.count }

    mutating func receive(
      _ message: Machine.Message, from sender: NodeID, shard: Int, _ design: Workshop,
      _ io: inout Effects<Machine>
    ) {
      switch message {
      case .lookup(let request):
        guard lookups.count < Self.capacity else {
          io.send(.busy(request.id), to: sender)
          return
        }
        if lookups.isEmpty { io.setTimer(.done, after: design.brief.lookupTime) }
        lookups.append((request, sender))
      case .put(let id, let entry):
        merge(entry)
        io.send(.putAck(id, entry), to: sender)
      case .replicate(let startIndex, let batch):
        for entry in batch where entry.key % design.shardCount == shard { merge(entry) }
        io.send(.ack(startIndex + batch.count), to: sender)
      default: break
      }
    }

    /// Completes the lookup at the head of the queue and starts the next one.
    mutating func finishLookup(_ design: Workshop, _ outbox: inout Outbox, _ io: inout Effects<Machine>) {
      guard let (request, server) = lookups.popFirst() else { return }
      var entry = entries[request.key] ?? Entry(key: request.key)
      if design.replication == .async, request.isWrite {
        entry = entry.overwritten(by: request)
        merge(entry)
        outbox.append(entry, &io)
      }
      servedCount += 1
      io.send(.found(request.id, entry), to: server)
      if !lookups.isEmpty { io.setTimer(.done, after: design.brief.lookupTime) }
    }

    private mutating func merge(_ entry: Entry) {
      if entry.version > entries[entry.key]?.version ?? .zero { entries[entry.key] = entry }
    }
  }

  /// An on-disk log of writes, whose entries are resent to each store, oldest first, until that store
  /// acknowledges them.
  struct Outbox: Sendable {
    private(set) var log: [Entry] = []
    private var ackedCounts: [NodeID: Int] = [:]
    private var isFlushScheduled = false
    /// The largest number of unacknowledged writes that any one store has had.
    private(set) var maxLag = 0

    /// Returns the number of writes that at least one store hasn't acknowledged.
    func backlog(_ design: Workshop) -> Int {
      log.count - (design.allStores.map { ackedCounts[$0] ?? 0 }.min() ?? 0)
    }

    mutating func append(_ entry: Entry, _ io: inout Effects<Machine>) {
      log.append(entry)
      if !isFlushScheduled { scheduleFlush(&io) }
    }

    mutating func scheduleFlush(_ io: inout Effects<Machine>) {
      isFlushScheduled = !log.isEmpty
      if isFlushScheduled { io.setTimer(.flush, after: .milliseconds(500)) }
    }

    mutating func recordAck(_ count: Int, by store: NodeID) {
      ackedCounts[store] = max(count, ackedCounts[store] ?? 0)
    }

    mutating func flush(to stores: [NodeID], _ io: inout Effects<Machine>) {
      isFlushScheduled = false
      for store in stores {
        let startIndex = ackedCounts[store] ?? 0
        guard startIndex < log.count else { continue }
        maxLag = max(maxLag, log.count - startIndex)
        io.send(.replicate(from: startIndex, Array(log[startIndex...])), to: store)
        scheduleFlush(&io)
      }
    }
  }
}
