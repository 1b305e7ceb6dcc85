import Engine

// The parts of a workshop: users, web servers, stores, and the log that passes writes on.

extension Workshop {
  /// A request that is over, as its user has noted it. Times are in microseconds.
  struct Visit: Sendable {
    let request: UserRequest
    let begin: Int64
    let end: Int64
    let outcome: Outcome
    let version: Version
    /// Whether it is a read that misses a post, though the user had seen a reply to that post.
    let missesCause: Bool
    var isTheft: Bool { request.isForged && outcome.isAnswer }
    /// A failure counts as the longest wait, so that failing fast does not look like speed.
    var latency: Int64 { outcome.isAnswer ? end - begin : Users.patience.inMicroseconds }
  }

  /// All users of one region. Each asks without waiting for the others.
  struct Users: Sendable {
    private struct Call: Sendable {
      let request: UserRequest
      let begin: Int64
      var untried: [NodeID]
      var isAccepted = false
    }
    static let patience = Duration.seconds(2)
    private static let keys: Int64 = 8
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
    /// For each key, when these users were first told each newer version.
    private var told: [Int: [(time: Int64, version: Version)]] = [:]

    mutating func keepMeasures(of last: Users) {
      visits = last.visits
      told = last.told
      served = last.served
      failed = last.failed
    }
    /// Whether an answer has an older version than these users were told before it was asked for.
    func outdates(_ visit: Visit) -> Bool {
      guard visit.outcome.isAnswer,
        let known = told[visit.request.key]?.last(where: { $0.time < visit.begin })
      else { return false }
      return visit.version < known.version
    }
    func isLastOutdated(beside others: Users) -> Bool {
      visits.last.map { outdates($0) || others.outdates($0) } ?? false
    }
    func expectNext(_ io: inout Effects<Machine>) {
      let now = io.monotonic.microseconds
      let mean: Int64 = now < rush ? 500_000 : 125_000
      guard now < closing else { return }
      io.setTimer(.arrive, after: .microseconds(io.random.microseconds(mean / 2, through: mean * 3 / 2)))
    }
    mutating func arrive(in region: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      asked += 1
      let id = 2 * asked + region
      let isForged = asked % Self.thiefEvery == 0
      // Each reading of a sensor is kept, so it has a key of its own.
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
    /// Asks the next server, or gives up. What a server has accepted is never sent again.
    mutating func timeOut(_ id: Int, _ io: inout Effects<Machine>) {
      guard let call = calls[id] else { return }
      guard !call.isAccepted, let server = call.untried.first else {
        return end(id, call.isAccepted ? .serverSilent : .noServer, Entry(key: call.request.key), &io)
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
      let hasRead = outcome.isAnswer && !call.request.isWrite
      visits.append(
        Visit(
          request: call.request, begin: call.begin, end: io.monotonic.microseconds, outcome: outcome,
          version: entry.version, missesCause: hasRead && entry.version < call.request.expected))
      if outcome.isAnswer, entry.version > told[entry.key]?.last?.version ?? .zero {
        told[entry.key, default: []].append((io.monotonic.microseconds, entry.version))
      }
      guard !call.request.isForged else { return }
      if !outcome.isAnswer, !isFailing { io.note("sees a request fail: \(outcome.words)") }
      isFailing = !outcome.isAnswer
      if isFailing { failed += 1 } else { served += 1 }
      guard hasRead else { return }
      lastRead = Cause(key: entry.key, version: entry.version)
      if let cause = entry.cause { causes[cause.key] = max(cause.version, causes[cause.key] ?? .zero) }
    }
  }

  /// A web server. Each request that waits for stores holds one of its threads.
  struct WebServer: Sendable {
    private struct Job: Sendable {
      let request: UserRequest
      let user: NodeID
      let permit: CircuitBreaker.Permit?
      var untried: [NodeID]
      /// The stores that have answered in this phase, and the newest entry among their answers.
      var heard: [NodeID] = []
      var newest: Entry
      var isUnanimous = true
      var isPutting = false
      var failure = Outcome.noStore
    }
    private static let threads = 8
    private static let freshness: Int64 = 10_000_000
    /// There are a tenth of the calls for which the usual settings are made.
    private static let tripping = CircuitBreaker.Settings(window: 2_000_000, volumeThreshold: 2)

    private(set) var served = 0
    private var jobs: [Int: Job] = [:]
    /// The last entry that it has seen of each key, and when.
    private var seen: [Int: (entry: Entry, time: Int64)] = [:]
    /// One for each shard.
    private var breakers = [CircuitBreaker(), CircuitBreaker()]
    var waiting: Int { jobs.count }

    mutating func accept(
      _ request: UserRequest, from user: NodeID, in region: Int, _ design: Workshop, _ outbox: inout Outbox,
      _ io: inout Effects<Machine>
    ) {
      guard jobs[request.id] == nil else { return }
      let now = io.monotonic.microseconds
      let shard = request.key % design.shards
      let known = seen[request.key]
      let empty = Entry(key: request.key)
      if design.identity, request.isForged { return answer(request, .denied, empty, to: user, &io) }
      if jobs.count >= Self.threads { return answer(request, .serverFull, empty, to: user, &io) }
      if design.queue, request.isWrite {
        let entry = (known?.entry ?? empty).overwritten(by: request)
        outbox.append(entry, &io)
        return answer(request, .queued, entry, to: user, &io)
      }
      if design.cache, !request.isWrite, let known, now - known.time < Self.freshness {
        return answer(request, .cached, known.entry, to: user, &io)
      }
      let permit = design.breaker ? breakers[shard].admit(at: now, Self.tripping) : nil
      let stores = design.stores(of: shard, near: region)
      jobs[request.id] = Job(request: request, user: user, permit: permit, untried: stores, newest: empty)
      if design.breaker, permit == nil { return finish(request.id, .noStore, design, &io) }
      io.send(.accept(request.id), to: user)
      timeOut(request.id, design, &io)
    }
    /// Asks the stores that are next, or gives up.
    mutating func timeOut(_ id: Int, _ design: Workshop, _ io: inout Effects<Machine>) {
      guard let job = jobs[id] else { return }
      guard !job.untried.isEmpty else { return finish(id, job.failure, design, &io) }
      let count = design.copying == .quorum ? job.untried.count : 1
      io.broadcast(.lookup(job.request), to: Array(job.untried.prefix(count)))
      jobs[id]?.untried.removeFirst(count)
      io.setTimer(.timeout(id), after: .milliseconds(count < job.untried.count ? 250 : 1_000))
    }
    mutating func receive(
      _ message: Machine.Message, from store: NodeID, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      switch message {
      case .busy(let id): jobs[id]?.failure = .storeFull
      case .found(let id, let entry) where design.copying == .async:
        // A replica that lacks the post is no use, so the next one is asked. A cache has no such rule.
        if let request = jobs[id]?.request, !request.isWrite, entry.version < request.expected {
          return timeOut(id, design, &io)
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
    /// A majority tells its newest entry. Then a majority gets the entry that the user will be told (ABD).
    private mutating func count(
      _ entry: Entry, of store: NodeID, _ id: Int, _ design: Workshop, _ io: inout Effects<Machine>
    ) {
      guard var job = jobs[id], !job.heard.contains(store) else { return }
      if !job.heard.isEmpty, entry.version != job.newest.version { job.isUnanimous = false }
      if entry.version > job.newest.version { job.newest = entry }
      job.heard.append(store)
      jobs[id] = job
      guard job.heard.count > design.replicas / 2 else { return }
      if job.isPutting || job.isUnanimous && !job.request.isWrite { return finish(id, .quorum, design, &io) }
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
      if !outcome.isAnswer, design.cache, !request.isWrite, let old = seen[request.key] {
        return answer(request, .cached, old.entry, to: job.user, &io)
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

  /// One replica of one shard. It looks up one key at a time. To append an entry takes it no time.
  struct Store: Sendable {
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
        guard lookups.count < Self.capacity else { return io.send(.busy(request.id), to: sender) }
        if lookups.isEmpty { io.setTimer(.done, after: design.brief.lookup) }
        lookups.append((request, sender))
      case .put(let id, let entry):
        merge(entry)
        io.send(.putAck(id, entry), to: sender)
      case .replicate(let first, let piece):
        for entry in piece where entry.key % design.shards == shard { merge(entry) }
        io.send(.ack(first + piece.count), to: sender)
      default: break
      }
    }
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

  /// A log of writes on the disk. It is sent to stores in its order, until each of them has confirmed it.
  struct Outbox: Sendable {
    private(set) var log: [Entry] = []
    private var confirmed: [NodeID: Int] = [:]
    private var isFlushing = false
    /// The most writes that one store has ever lacked.
    private(set) var largestLag = 0

    /// How many writes some store has not confirmed.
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
        let first = confirmed[store] ?? 0
        guard first < log.count else { continue }
        largestLag = max(largestLag, log.count - first)
        io.send(.replicate(from: first, Array(log[first...])), to: store)
        restart(&io)
      }
    }
  }
}
