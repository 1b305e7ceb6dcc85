import Engine

extension TrueTime {
  /// A region, with one clock and one replica of each shard.
  ///
  /// For a shard that it leads, it locks a transaction's row, picks a timestamp, and replicates the record
  /// while it waits for that timestamp to pass. Any region can serve a snapshot read, up to its safe time.
  struct Region: Sendable {
    /// A transaction that's waiting for a lock at a shard's leader.
    struct Job: Sendable {
      let transaction: Transaction
      let shard: Shard
      /// At a transfer's coordinator, the participant's prepare timestamp.
      var preparedAt = Instant.zero
    }

    var settings: TrueTime
    private(set) var groups: [PaxosGroup]
    private(set) var tablets = Shard.allCases.map(Tablet.init)
    private(set) var jobs: [Job] = []
    private(set) var waits: [CommitWait] = []
    /// For statistics only.
    var finishedWaits: [CommitWait] = []
    /// The audits that are waiting for the safe time to reach their timestamps.
    private(set) var reads: [(number: Int, stamp: Instant)] = []
    /// The messages between two leaders that are both in this region.
    private var localMessages: [Message] = []
    /// The clock reading at the last sync.
    private var lastSync = Instant.zero

    init(settings: TrueTime, groups: [PaxosGroup]) {
      self.settings = settings
      self.groups = groups
    }

    func leads(_ shard: Shard) -> Bool { groups[shard.rawValue].role == .leader }

    /// The highest timestamp at which this region can read both shards.
    var safeTime: Instant { tablets.map(\.safeTime).min() ?? .zero }

    /// Returns ε, the clock's maximum error, which grows with the time since the last sync.
    func epsilon(at clock: Instant) -> Duration {
      let age = max((clock - lastSync).inMicroseconds, 0)
      return settings.epsilon + .microseconds(age * Int64(settings.drift) / 1_000_000)
    }

    /// Returns the rows of a shard that are locked, as far as this replica knows.
    func lockedKeys(of shard: Shard) -> Set<String> {
      Set(transactionsInProgress(on: shard).map(tablets[shard.rawValue].key))
    }

    private func transactionsInProgress(on shard: Shard) -> [Transaction] {
      let prepared = tablets[shard.rawValue].prepared.map { [$0.transaction] } ?? []
      return prepared + groups[shard.rawValue].uncommitted.compactMap(\.transaction)
    }

    // MARK: Events

    mutating func start(_ io: inout Effects<SpannerServer>) {
      io.setTimer(.heartbeat, after: heartbeatInterval)
      wake(.sync, &io)
    }

    mutating func wake(_ timer: SpannerServer.Timer, _ io: inout Effects<SpannerServer>) {
      switch timer {
      case .sync:
        lastSync = io.clock
        io.setTimer(.sync, after: settings.syncInterval)
      case .heartbeat:
        io.setTimer(.heartbeat, after: heartbeatInterval)
        for index in groups.indices { groups[index].heartbeat(&io) }
        // These messages may have been lost, or the leader that got them may have been replaced.
        sendVote(&io)
        if let stamp = reads.map(\.stamp).max() { requestSafeTime(stamp, &io) }
      case .wait, .retry: break
      }
      proceed(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<SpannerServer>) {
      handle(message, from: sender, &io)
      proceed(&io)
    }

    private mutating func handle(_ message: Message, from sender: NodeID, _ io: inout Effects<SpannerServer>)
    {
      switch message {
      case .nextBallot(let shard, _, _), .promise(let shard, _, _, _), .accept(let shard, _, _, _, _),
        .accepted(let shard, _, _), .rejected(let shard, _, _):
        groups[shard.rawValue].receive(message, from: sender, &io)
      case .findLeader:
        for shard in Shard.allCases where leads(shard) { io.send(.leader(shard), to: sender) }
      case .txn(let transaction):
        guard let stamp = admit(Job(transaction: transaction, shard: Shard(of: transaction.key))) else {
          return
        }
        io.send(.done(transaction, stamp), to: sender)
      case .prepared(let transaction, let preparedAt):
        guard let stamp = admit(Job(transaction: transaction, shard: .x, preparedAt: preparedAt)) else {
          return
        }
        send(.committed(transaction, stamp), to: sender, &io)
      case .committed(let transaction, let stamp):
        let (group, tablet) = (groups[Shard.y.rawValue], tablets[Shard.y.rawValue])
        guard leads(.y), tablet.prepared?.transaction == transaction,
          !group.uncommitted.contains(where: { $0.transaction == transaction })
        else { return }
        groups[Shard.y.rawValue].propose(
          .outcome(transaction, stamp, balance: tablet.balance(after: transaction)))
      case .read(let number, let time):
        guard !reads.contains(where: { $0.number == number }) else { return }
        // A read of the present uses the clock's upper bound. The clock may be behind, so a lower timestamp
        // could miss a transaction that has already returned.
        let latest = io.clock + epsilon(at: io.clock)
        let stamp = min(time ?? latest, latest)
        reads.append((number, stamp))
        requestSafeTime(stamp, &io)
      case .advance(let shard, let stamp):
        if leads(shard), highestStamp(on: shard) < stamp { groups[shard.rawValue].propose(.advance(stamp)) }
      case .leader, .done, .snapshot: break
      }
    }

    /// Does everything that the last event has made possible.
    private mutating func proceed(_ io: inout Effects<SpannerServer>) {
      let now = (earliest: io.clock - epsilon(at: io.clock), latest: io.clock + epsilon(at: io.clock))
      jobs = jobs.filter { leads($0.shard) }
      waits = waits.filter { leads($0.shard) }
      while true {
        for shard in Shard.allCases {
          repeat {
            if leads(shard) { lead(shard, now, &io) }
          } while applyCommitted(on: shard, &io)
        }
        guard !localMessages.isEmpty else { break }
        handle(localMessages.removeFirst(), from: io.id, &io)
      }
      for index in groups.indices { groups[index].sendChanges(&io) }
      answerReads(&io)
      if let stamp = waits.map(\.stamp).min() {
        // Wait at least 10 µs, because on a fast clock the last few microseconds could round down to zero.
        io.setTimer(.wait, after: max(stamp - now.earliest + .microseconds(1), .microseconds(10)))
      }
    }

    private mutating func send(_ message: Message, to node: NodeID, _ io: inout Effects<SpannerServer>) {
      if node == io.id { localMessages.append(message) } else { io.send(message, to: node) }
    }

    // MARK: Read-write transactions

    /// Queues a job unless it's a duplicate. Returns the transaction's timestamp if it has already committed.
    private mutating func admit(_ job: Job) -> Instant? {
      if let stamp = tablets[job.shard.rawValue].stamps[job.transaction.number] { return stamp }
      let isQueued = jobs.contains { $0.shard == job.shard && $0.transaction == job.transaction }
      if leads(job.shard), !isQueued, !transactionsInProgress(on: job.shard).contains(job.transaction) {
        jobs.append(job)
      }
      return nil
    }

    private func highestStamp(on shard: Shard) -> Instant {
      groups[shard.rawValue].uncommitted.map(\.stamp).reduce(tablets[shard.rawValue].lastStamp, max)
    }

    /// Starts the jobs that can lock their rows, and commits the records that are replicated and in the past.
    private mutating func lead(
      _ shard: Shard, _ now: (earliest: Instant, latest: Instant), _ io: inout Effects<SpannerServer>
    ) {
      // Without the lock, two transactions could start from the same balance, and one update would be lost.
      var locked = lockedKeys(of: shard)
      var blocked: [Job] = []
      for job in jobs {
        if job.shard == shard, locked.insert(tablets[shard.rawValue].key(of: job.transaction)).inserted {
          begin(job, latest: now.latest, &io)
        } else {
          blocked.append(job)
        }
      }
      jobs = blocked
      // No replica may apply a commit before its timestamp has passed (Spanner, §4.1.2: Commit Wait).
      // Otherwise, a client could see it, and then get a lower timestamp from a leader whose clock lags.
      let usesCommitWait = settings.usesCommitWait
      func hasPassed(_ stamp: Instant) -> Bool { !usesCommitWait || now.earliest > stamp }
      while let index = waits.firstIndex(where: { hasPassed($0.stamp) }) {
        waits[index].end = io.monotonic
        waits[index].endClock = io.clock
        waits[index].wasSkipped = !usesCommitWait
        let wait = waits.remove(at: index)
        finishedWaits.append(wait)
        guard usesCommitWait else { continue }
        io.report(TrueTimeDecision.finishWait(wait.transaction, after: io.monotonic - wait.start))
      }
      groups[shard.rawValue].commit { if case .commit = $0 { hasPassed($0.stamp) } else { true } }
    }

    /// Timestamps a job that holds its lock, and starts to replicate it.
    private mutating func begin(_ job: Job, latest: Instant, _ io: inout Effects<SpannerServer>) {
      let (transaction, index) = (job.transaction, job.shard.rawValue)
      // Spanner, §4.1.2: Start. A timestamp below `latest` could precede that of a transaction that has
      // already returned. One below either of the other bounds could change a snapshot that has already been
      // read.
      let stamp = max(latest, highestStamp(on: job.shard) + .microseconds(1), job.preparedAt)
      if transaction.payment != nil, job.shard == .y {
        groups[index].propose(.prepare(transaction, stamp))
        return io.report(TrueTimeDecision.prepare(transaction, at: stamp))
      }
      groups[index].propose(.commit(transaction, stamp, balance: tablets[index].balance(after: transaction)))
      waits.append(
        CommitWait(
          transaction: transaction, stamp: stamp, epsilon: epsilon(at: io.clock), start: io.monotonic,
          startClock: io.clock))
      io.report(TrueTimeDecision.stamp(transaction, at: stamp))
    }

    /// Applies the newly committed records, and has a leader act on them. Returns false if there were none.
    private mutating func applyCommitted(on shard: Shard, _ io: inout Effects<SpannerServer>) -> Bool {
      let disk = groups[shard.rawValue].disk
      let records = disk.log.elements(from: tablets[shard.rawValue].appliedCount, to: disk.committedCount)
      for record in records {
        tablets[shard.rawValue].apply(record)
        guard leads(shard) else { continue }
        switch record {
        case .prepare: sendVote(&io)
        case .commit(let transaction, let stamp, _):
          io.report(TrueTimeDecision.commit(transaction))
          io.send(.done(transaction, stamp), to: app)
          if transaction.payment != nil { send(.committed(transaction, stamp), toLeaderOf: .y, &io) }
        case .outcome, .advance: break
        }
      }
      return !records.isEmpty
    }

    private mutating func sendVote(_ io: inout Effects<SpannerServer>) {
      guard leads(.y), let prepared = tablets[Shard.y.rawValue].prepared else { return }
      send(.prepared(prepared.transaction, prepared.stamp), toLeaderOf: .x, &io)
    }

    private mutating func send(
      _ message: Message, toLeaderOf shard: Shard, _ io: inout Effects<SpannerServer>
    ) {
      send(message, to: groups[shard.rawValue].leader, &io)
    }

    // MARK: Snapshot reads

    /// Asks the leader of each shard that has been too quiet to rule out any more writes up to `stamp`.
    private mutating func requestSafeTime(_ stamp: Instant, _ io: inout Effects<SpannerServer>) {
      for shard in Shard.allCases where settings.waitsForSafeTime && highestStamp(on: shard) < stamp {
        send(.advance(shard, stamp), toLeaderOf: shard, &io)
      }
    }

    /// Answers the reads that the safe time has reached. Any sooner, and one shard might have applied a
    /// transfer that the other hasn't, so the balances wouldn't add up.
    private mutating func answerReads(_ io: inout Effects<SpannerServer>) {
      while let index = reads.firstIndex(where: { !settings.waitsForSafeTime || $0.stamp <= safeTime }) {
        let (number, stamp) = reads.remove(at: index)
        if stamp > safeTime {
          io.report(TrueTimeDecision.readEarly(request: number))
        }
        let balances = tablets.map { $0.balance(of: $0.shard.account, at: stamp) }
        io.send(.snapshot(number, stamp, x: balances[0], y: balances[1]), to: app)
      }
    }
  }

  /// A leader's wait for a transaction's timestamp to pass. Its start and end are on the monotonic clock.
  struct CommitWait: Sendable {
    let transaction: Transaction
    let stamp: Instant
    let epsilon: Duration
    let start: Instant
    /// What the clock read when the timestamp was chosen.
    let startClock: Instant
    var end: Instant?
    var endClock: Instant?
    /// Whether it ended because commit wait was off.
    var wasSkipped = false

    /// The shard that chose the timestamp. X coordinates every transfer.
    var shard: Shard { transaction.payment == nil ? Shard(of: transaction.key) : .x }
  }
}
