import Engine

// The workshop's components: users, web servers, stores, and the outbox that forwards writes.

extension Workshop {
  /// A completed request, as its user recorded it. Times are in microseconds.
  struct Visit: Sendable {
    let request: UserRequest
    let begin: Int64
    let end: Int64
    let outcome: Outcome
    let version: Version
    /// Whether this read missed a post even though the user had seen a reply to it.
    let missesCause: Bool
    var isTheft: Bool { request.isForged && outcome.isAnswer }
    /// A failure counts as a full timeout, so that failing fast doesn't improve the latency.
    var latency: Int64 { outcome.isAnswer ? end - begin : Users.patience.inMicroseconds }
  }

  /// All the users in one region. They send requests independently of each other (an open loop).
  struct Users: Sendable {
    /// A request that is waiting for its response.
    private struct Call: Sendable {
      let request: UserRequest
      let begin: Int64
      var untried: [NodeID]
      var isAccepted = false
    }

    static let patience = Duration.seconds(2)
    private static let keys: Int64 = 8
    /// One in this many requests is forged.
    private static let thiefEvery = 50

    var asked = 0
    private(set) var visits: [Visit] = []
    private(set) var served = 0
    private(set) var failed = 0
    private(set) var isFailing = false
    private var calls: [Int: Call] = [:]
    private var lastRead: Cause?
    /// For each key, the newest post to which these users have seen a reply.
    private var causes: [Int: Version] = [:]
    /// For each key, when these users first saw each successively newer version.
    private var told: [Int: [(time: Int64, version: Version)]] = [:]

    mutating func keepMeasures(of previous: Users) {
      visits = previous.visits
      told = previous.told
      served = previous.served
      failed = previous.failed
    }

    /// Returns whether the response is older than a version that these users had seen before its request
    /// started.
    func outdates(_ record: Visit) -> Bool {
      guard record.outcome.isAnswer,
        let newestSeen = told[record.request.key]?.last(where: { $0.time < record.begin })
      else { return false }
      return record.version < newestSeen.version
    }

    func isLastOutdated(beside others: Users) -> Bool {
      guard let last = visits.last else { return false }
      return outdates(last) || others.outdates(last)
    }

    func expectNext(_ io: inout Effects<Machine>) {
      let now = io.monotonic.microseconds
      let meanInterval: Int64 = now < rush ? 500_000 : 125_000
      guard now < closing else { return }
      io.setTimer(
        .arrive, after: .microseconds(io.random.microseconds(meanInterval / 2, through: meanInterval * 3 / 2))
      )
    }

    mutating func arrive(in region: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      asked += 1
      let id = 2 * asked + region
      let isForged = asked % Self.thiefEvery == 0
      // Sensor readings are never overwritten, so each one gets its own key.
      let key = design.brief == .sensors ? id : Int(io.random.below(Self.keys))
      let isWrite = io.random.below(100) < design.brief.writes
      let servers = design.webServers(near: region, turn: design.balancer ? asked : 0)
      calls[id] = Call(
        request: UserRequest(
          id: id, key: key, isWrite: isWrite, isForged: isForged, cause: lastRead,
          expected: causes[key] ?? .zero),
        begin: io.monotonic.microseconds,
        untried: design.balancer ? servers : [servers[0]])
      timeOut(id, &io)
      expectNext(&io)
    }

    /// Sends the request to the next server, or gives up. A request that a server has accepted is never
    /// resent.
    mutating func timeOut(_ id: Int, _ io: inout Effects<Machine>) {
      guard let call = calls[id] else { return }
      guard !call.isAccepted, let server = call.untried.first else {
        end(id, call.isAccepted ? .serverSilent : .noServer, Entry(key: call.request.key), &io)
        return
      }
      calls[id]?.untried.removeFirst()
      io.send(.request(call.request), to: server)
      io.setTimer(.timeout(id), after: .milliseconds(call.untried.count > 1 ? 100 : 500))
    }

    mutating func receive(_ message: Machine.Message, _ io: inout Effects<Machine>) {
      switch message {
      case .accept(let id) where calls[id] != nil:
        calls[id]?.isAccepted = true
        io.setTimer(.timeout(id), after: Self.patience)
      case .response(let id, let outcome, let entry): end(id, outcome, entry, &io)
      default: break
      }
    }

    private mutating func end(_ id: Int, _ outcome: Outcome, _ entry: Entry, _ io: inout Effects<Machine>) {
      guard let call = calls.removeValue(forKey: id) else { return }
      io.cancel(.timeout(id))
      let isSuccessfulRead = outcome.isAnswer && !call.request.isWrite
      visits.append(
        Visit(
          request: call.request, begin: call.begin, end: io.monotonic.microseconds, outcome: outcome,
          version: entry.version, missesCause: isSuccessfulRead && entry.version < call.request.expected))
      if outcome.isAnswer, entry.version > told[entry.key]?.last?.version ?? .zero {
        told[entry.key, default: []].append((io.monotonic.microseconds, entry.version))
      }
      guard !call.request.isForged else { return }
      if !outcome.isAnswer, !isFailing { io.note("sees a request fail: \(outcome.words)") }
      isFailing = !outcome.isAnswer
      if isFailing { failed += 1 } else { served += 1 }
      guard isSuccessfulRead else { return }
      lastRead = Cause(key: entry.key, version: entry.version)
      if let cause = entry.cause { causes[cause.key] = max(cause.version, causes[cause.key] ?? .zero) }
    }
  }

  /// A web server. Each request that is waiting for stores occupies one of its threads.
  struct WebServer: Sendable {
    /// A request that is waiting for stores.
    private struct Job: Sendable {
      let request: UserRequest
      let user: NodeID
      let permit: CircuitBreaker.Permit?
      var untried: [NodeID]
      /// The stores that have responded in this phase.
      var heard: [NodeID] = []
      /// The newest entry among the responses, or the entry being stored once `isPutting` is set.
      var newest: Entry
      var isUnanimous = true
      var isPutting = false
      /// The outcome to report if the request times out.
      var failure = Outcome.noStore
    }

    private static let threads = 8
    /// How long a cached entry stays fresh, in microseconds.
    private static let freshness: Int64 = 10_000_000
    /// Scaled down, because a server here gets a tenth of the traffic that the defaults are meant for.
    private static let tripping = CircuitBreaker.Settings(window: 2_000_000, volumeThreshold: 2)

    private(set) var served = 0
    private var jobs: [Int: Job] = [:]
    /// The last entry seen for each key, and when it was seen.
    private var seen: [Int: (entry: Entry, time: Int64)] = [:]
    /// One breaker per shard.
    private var breakers = [CircuitBreaker(), CircuitBreaker()]
    var waiting: Int { jobs.count }

    mutating func accept(
      _ request: UserRequest, from user: NodeID, in region: Int, _ design: Workshop, _ outbox: inout Outbox,
      _ io: inout Effects<Machine>
    ) {
      guard jobs[request.id] == nil else { return }
      let now = io.monotonic.microseconds
      let shard = request.key % design.shards
      let cachedCopy = seen[request.key]
      let emptyEntry = Entry(key: request.key)
      if design.identity, request.isForged {
        answer(request, .denied, emptyEntry, to: user, &io)
        return
      }
      if jobs.count >= Self.threads {
        answer(request, .serverFull, emptyEntry, to: user, &io)
        return
      }
      if design.queue, request.isWrite {
        let entry = (cachedCopy?.entry ?? emptyEntry).overwritten(by: request)
        outbox.append(entry, &io)
        answer(request, .queued, entry, to: user, &io)
        return
      }
      if design.cache, !request.isWrite, let cachedCopy, now - cachedCopy.time < Self.freshness {
        answer(request, .cached, cachedCopy.entry, to: user, &io)
        return
      }
      let permit = design.breaker ? breakers[shard].admit(at: now, Self.tripping) : nil
      let stores = design.stores(of: shard, near: region)
      jobs[request.id] = Job(
        request: request, user: user, permit: permit, untried: stores, newest: emptyEntry)
      if design.breaker, permit == nil {
        finish(request.id, .noStore, design, &io)
        return
      }
      io.send(.accept(request.id), to: user)
      timeOut(request.id, design, &io)
    }

    /// Queries the next store (or all of them, for a quorum), or gives up if none are left.
    mutating func timeOut(_ id: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      guard let job = jobs[id] else { return }
      guard !job.untried.isEmpty else {
        finish(id, job.failure, design, &io)
        return
      }
      let fanout = design.copying == .quorum ? job.untried.count : 1
      io.broadcast(.lookup(job.request), to: Array(job.untried.prefix(fanout)))
      jobs[id]?.untried.removeFirst(fanout)
      io.setTimer(.timeout(id), after: .milliseconds(fanout < job.untried.count ? 250 : 1_000))
    }

    mutating func receive(
      _ message: Machine.Message, from store: NodeID, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      switch message {
      case .busy(let id): jobs[id]?.failure = .storeFull
      case .found(let id, let entry) where design.copying == .async:
        // This replica doesn't have the post yet, so try the next one. The cache makes no such check.
        if let request = jobs[id]?.request, !request.isWrite, entry.version < request.expected {
          timeOut(id, design, &io)
          return
        }
        jobs[id]?.newest = entry
        finish(id, .replica, design, &io)
      case .found(let id, let entry) where jobs[id]?.isPutting == false:
        count(entry, of: store, id, design, &io)
      case .putAck(let id, let entry) where jobs[id]?.isPutting == true:
        if entry.version == jobs[id]?.newest.version { count(entry, of: store, id, design, &io) }
      default: break
      }
    }

    /// Counts a store's response toward the current ABD phase. The first phase reads the newest entry from a
    /// majority, and the second stores the result on a majority before the user sees it.
    private mutating func count(
      _ entry: Entry, of store: NodeID, _ id: Int, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      guard var job = jobs[id], !job.heard.contains(store) else { return }
      if !job.heard.isEmpty, entry.version != job.newest.version { job.isUnanimous = false }
      if entry.version > job.newest.version { job.newest = entry }
      job.heard.append(store)
      jobs[id] = job
      guard job.heard.count > design.replicas / 2 else { return }
      // A read can skip the write-back if the whole majority returned the same version.
      if job.isPutting || (job.isUnanimous && !job.request.isWrite) {
        finish(id, .quorum, design, &io)
        return
      }
      if job.request.isWrite { job.newest = job.newest.overwritten(by: job.request) }
      job.heard = []
      job.isPutting = true
      jobs[id] = job
      io.broadcast(.put(id, job.newest), to: design.stores(of: entry.key % design.shards))
    }

    private mutating func finish(
      _ id: Int, _ outcome: Outcome, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      guard let job = jobs.removeValue(forKey: id) else { return }
      let request = job.request
      io.cancel(.timeout(id))
      if let permit = job.permit {
        breakers[request.key % design.shards]
          .record(permit, succeeded: outcome.isAnswer, at: io.monotonic.microseconds, Self.tripping)
      }
      if !outcome.isAnswer, design.cache, !request.isWrite, let staleCopy = seen[request.key] {
        answer(request, .cached, staleCopy.entry, to: job.user, &io)
        return
      }
      answer(request, outcome, job.newest, to: job.user, &io)
    }

    private mutating func answer(
      _ request: UserRequest, _ outcome: Outcome, _ entry: Entry, to user: NodeID,
      _ io: inout Effects<Machine>
    ) {
      io.send(.response(request.id, outcome, entry), to: user)
      guard outcome.isAnswer else { return }
      served += 1
      if outcome != .cached { seen[request.key] = (entry, io.monotonic.microseconds) }
    }
  }

  /// One replica of one shard. It performs one lookup at a time, while storing an entry takes no time.
  struct Store: Sendable {
    /// The maximum number of lookups that can be queued or running.
    static let capacity = 5
    var entries: [Int: Entry] = [:]
    private(set) var served = 0
    private var lookups = Deque<(request: UserRequest, server: NodeID)>()
    var waiting: Int { lookups.count }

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
        if lookups.isEmpty { io.setTimer(.done, after: design.brief.lookup) }
        lookups.append((request, sender))
      case .put(let id, let entry):
        merge(entry)
        io.send(.putAck(id, entry), to: sender)
      case .replicate(let startIndex, let batch):
        for entry in batch where entry.key % design.shards == shard { merge(entry) }
        io.send(.ack(startIndex + batch.count), to: sender)
      default: break
      }
    }

    /// Completes the lookup at the head of the queue and starts the next one.
    mutating func finish(_ design: Workshop, _ outbox: inout Outbox, _ io: inout Effects<Machine>) {
      guard let (request, server) = lookups.popFirst() else { return }
      var entry = entries[request.key] ?? Entry(key: request.key)
      if design.copying == .async, request.isWrite {
        entry = entry.overwritten(by: request)
        merge(entry)
        outbox.append(entry, &io)
      }
      served += 1
      io.send(.found(request.id, entry), to: server)
      if !lookups.isEmpty { io.setTimer(.done, after: design.brief.lookup) }
    }

    private mutating func merge(_ entry: Entry) {
      if entry.version > entries[entry.key]?.version ?? .zero { entries[entry.key] = entry }
    }
  }

  /// An on-disk log of writes, which is resent in order to each store until that store acknowledges it.
  struct Outbox: Sendable {
    private(set) var log: [Entry] = []
    private var confirmed: [NodeID: Int] = [:]
    private var isFlushing = false
    /// The most writes that any one store has ever been behind by.
    private(set) var largestLag = 0

    /// Returns the number of writes that at least one store hasn't acknowledged.
    func backlog(_ design: Workshop) -> Int {
      log.count - (design.allStores.map { confirmed[$0] ?? 0 }.min() ?? 0)
    }

    mutating func append(_ entry: Entry, _ io: inout Effects<Machine>) {
      log.append(entry)
      if !isFlushing { restart(&io) }
    }

    mutating func restart(_ io: inout Effects<Machine>) {
      isFlushing = !log.isEmpty
      if isFlushing { io.setTimer(.flush, after: .milliseconds(500)) }
    }

    mutating func confirm(_ count: Int, by store: NodeID) {
      confirmed[store] = max(count, confirmed[store] ?? 0)
    }

    mutating func flush(to stores: [NodeID], _ io: inout Effects<Machine>) {
      isFlushing = false
      for store in stores {
        let startIndex = confirmed[store] ?? 0
        guard startIndex < log.count else { continue }
        largestLag = max(largestLag, log.count - startIndex)
        io.send(.replicate(from: startIndex, Array(log[startIndex...])), to: store)
        restart(&io)
      }
    }
  }
}
