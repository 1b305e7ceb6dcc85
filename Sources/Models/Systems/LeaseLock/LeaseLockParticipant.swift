import Engine

extension LeaseLock {
  /// A worker, the lock service (the second node) or the storage server (the last node).
  ///
  /// A worker acquires the lock, reads the file, appends a line to its copy, checks that its lease is still
  /// valid and writes the whole copy back. If the worker is paused between the check and the write, its lease
  /// can expire and another worker can acquire the lock. Both workers then believe that they hold the lock.
  ///
  /// To guard against that, each lease comes with a fencing token, a number that increases with every grant.
  /// With `fencing all`, storage rejects any read or write whose token is lower than the highest it has seen.
  /// With `fencing writes` it checks only writes. A stale write that arrives between the next holder's read
  /// and that holder's write is then accepted, only to be overwritten. With `fencing off` it accepts
  /// everything, which is the classic bug.
  ///
  /// As in Gray & Cheriton, a worker measures its lease from the moment it sent the request, and a restarted
  /// lock service waits out a full lease. The tokens correspond to Chubby's sequencers (§2.4).
  struct Participant: Node {
    typealias Request = LeaseLock.Request

    enum Message: NamedKinds {
      /// Requests the lock. `at` is the time on the worker's clock, which the grant echoes.
      case acquire(at: Instant)
      case grant(token: Int, at: Instant)
      case release(token: Int)
      case fetch(token: Int)
      case lines(CallLog<Line>, token: Int)
      case write(CallLog<Line>, token: Int)
      case written(token: Int)
      /// The storage server rejected the request, because it has already seen a higher token.
      case stale(token: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case edit, save, retry, lease }

    /// The steps of a worker's job. `saving` is the gap between checking the lease and sending the write.
    enum Step: String, CaseIterable, Sendable { case idle, acquiring, reading, editing, saving, writing }

    /// The persistent state of the lock service and the storage server. Workers persist nothing.
    struct Disk: Sendable, Inspectable {
      /// The last token that the lock service issued, or the highest that storage has seen.
      var token = 0
      var holder: NodeID?
      var lines = CallLog<Line>()
      var writes = PersistentArray<Write>()
    }

    enum Role { case worker, lock, storage }

    /// A line that a client has asked a worker to append.
    struct Job: Sendable {
      let line: Line
      let call: CallID
    }

    let role: Role
    private let nodes: [NodeID]
    private let lock: NodeID
    private let storage: NodeID
    var settings: LeaseLock
    private(set) var disk: Disk
    /// A worker's queue. The first job is the one in progress.
    private(set) var jobs: [Job] = []
    private(set) var step = Step.idle
    /// The token of the lease that the worker is using.
    private(set) var token = 0
    /// The highest token that the worker has been granted. This exceeds `token` if the worker retried its
    /// request and the lock service granted both attempts.
    private var highestGrantedToken = 0
    /// When the worker began its current job, according to its own clock.
    private var jobStart = Instant.zero
    /// When the worker's lease expires, according to its own clock.
    private var leaseExpiry = Instant.zero
    private(set) var localCopy = CallLog<Line>()
    /// The last few leases that this node has granted or held, oldest first, for the diagram.
    private(set) var tenures: [Tenure] = []

    init(id: NodeID, nodes: [NodeID], settings: LeaseLock, disk: Disk) {
      lock = nodes[min(1, nodes.count - 1)]
      storage = nodes[nodes.count - 1]
      if id == storage {
        role = .storage
      } else if id == lock {
        role = .lock
      } else {
        role = .worker
      }
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }

    /// Whether this worker believes that it holds the lock.
    var holdsLock: Bool { [.reading, .editing, .saving, .writing].contains(step) }

    mutating func start(_ io: inout Effects<Self>) {
      // There's no telling how much is left of a lease granted before the crash, so wait out a full one.
      guard let holder = disk.holder else { return }
      io.report(LeaseLockDecision.waitOutLease(of: holder))
      io.setTimer(.lease, after: settings.lease)
      beginTenure(of: holder, token: disk.token, at: io.monotonic, until: io.monotonic + settings.lease)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch (request, role) {
      case (.read, .storage): io.reply(.list(disk.lines.map { .text($0.text) }), to: call)
      case (.add(let text), .worker):
        if jobs.contains(where: { $0.line.callNumber == call.number }) { return }
        jobs.append(Job(line: Line(text: text, callNumber: call.number), call: call))
        if jobs.count == 1 { startJob(&io) }
      case (.read, _): io.reply(.redirect(to: storage), to: call, .refused)
      case (.add, _): io.reply(.redirect(to: nodes[0]), to: call, .refused)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .acquire(let time): grantLock(to: sender, requestTime: time, &io)
      case .release(let token):
        guard token == disk.token, disk.holder == sender else { return }
        disk.holder = nil
        endTenure(at: io.monotonic)
        io.cancel(.lease)
      case .fetch(let token):
        guard admit(token: token, isWrite: false) else {
          io.report(LeaseLockDecision.rejectRead(from: sender, token: token, highest: disk.token))
          io.send(.stale(token: token), to: sender)
          return
        }
        io.send(.lines(disk.lines, token: token), to: sender)
      case .write(let lines, let token): handleWrite(lines, token: token, from: sender, &io)
      case .grant(let token, let time): handleGrant(token: token, requestTime: time, &io)
      case .lines(let lines, let token):
        if step == .reading, token == self.token { editCopy(lines, &io) }
      case .written(let token):
        if step == .writing, token == self.token { finishJob(&io) }
      case .stale(let token):
        guard step == .reading || step == .writing, token == self.token else { return }
        io.note("starts over: its token \(token) is stale")
        requestLock(&io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch (timer, step) {
      case (.lease, _):
        io.report(LeaseLockDecision.expire(token: disk.token, holder: disk.holder))
        disk.holder = nil
        endTenure(at: io.monotonic)
      case (.edit, .editing), (.retry, .writing): checkLease(&io)
      case (.save, .saving):
        step = .writing
        io.send(.write(localCopy, token: token), to: storage)
        io.setTimer(.retry, after: settings.retry)
      case (.retry, .acquiring): requestLock(&io)
      case (.retry, .reading): fetchFile(&io)
      default: break
      }
    }
  }
}

// MARK: - Workers

extension LeaseLock.Participant {
  /// A job's routine steps are only worth telling if the learner asked for it.
  private var jobScope: TurningPoint.Scope { jobs.first.map { .request($0.call.number) } ?? .withoutTraffic }

  private mutating func startJob(_ io: inout Effects<Self>) {
    jobStart = io.monotonic
    requestLock(&io)
  }

  private mutating func requestLock(_ io: inout Effects<Self>) {
    step = .acquiring
    endTenure(at: io.monotonic)
    localCopy = []
    io.send(.acquire(at: io.monotonic), to: lock)
    io.setTimer(.retry, after: settings.retry)
  }

  private mutating func handleGrant(token: Int, requestTime: Instant, _ io: inout Effects<Self>) {
    highestGrantedToken = max(highestGrantedToken, token)
    switch step {
    case .idle: io.send(.release(token: token), to: lock)
    case .acquiring:
      // If two jobs shared a token, storage couldn't fence off a delayed write from the first one.
      guard requestTime >= jobStart else { return }
      self.token = token
      io.report(LeaseLockDecision.acquire(settings.lease, token: token, scope: jobScope))
      leaseExpiry = requestTime + settings.lease  // measured from the request (Gray & Cheriton)
      beginTenure(of: io.id, token: token, at: io.monotonic, until: leaseExpiry)
      fetchFile(&io)
    default: break
    }
  }

  private mutating func fetchFile(_ io: inout Effects<Self>) {
    step = .reading
    io.send(.fetch(token: token), to: storage)
    io.setTimer(.retry, after: settings.retry)
  }

  /// Appends the current job's line to a copy of the file.
  private mutating func editCopy(_ lines: CallLog<LeaseLock.Line>, _ io: inout Effects<Self>) {
    guard let line = jobs.first?.line else { return }
    // An earlier write may have succeeded even though the worker never got the acknowledgment.
    if lines.contains(call: line.callNumber) {
      finishJob(&io)
      return
    }
    step = .editing
    localCopy = lines
    localCopy.append(line)
    io.cancel(.retry)
    io.setTimer(.edit, after: settings.editTime)
  }

  /// Checks that the lease is still valid and schedules the write. The worker can't detect a pause between
  /// the two.
  private mutating func checkLease(_ io: inout Effects<Self>) {
    guard io.monotonic < leaseExpiry else {
      io.report(LeaseLockDecision.startOver(token: token))
      requestLock(&io)
      return
    }
    io.report(LeaseLockDecision.write(token: token, remaining: leaseExpiry - io.monotonic, scope: jobScope))
    step = .saving
    io.setTimer(.save, after: settings.saveDelay)
  }

  private mutating func finishJob(_ io: inout Effects<Self>) {
    io.reply(.none, to: jobs.removeFirst().call)
    io.send(.release(token: highestGrantedToken), to: lock)
    io.cancel(.retry)
    step = .idle
    endTenure(at: io.monotonic)
    localCopy = []
    if !jobs.isEmpty { startJob(&io) }
  }
}

// MARK: - The lock service

extension LeaseLock.Participant {
  /// Grants the lock with a new token if it's free or `worker` already holds it. Otherwise there's no reply,
  /// and the worker retries.
  private mutating func grantLock(to worker: NodeID, requestTime: Instant, _ io: inout Effects<Self>) {
    guard disk.holder == nil || disk.holder == worker else { return }
    disk.token += 1
    disk.holder = worker
    beginTenure(of: worker, token: disk.token, at: io.monotonic, until: io.monotonic + settings.lease)
    io.note("grants the lock to \(worker) with token \(disk.token)")
    io.send(.grant(token: disk.token, at: requestTime), to: worker)
    io.setTimer(.lease, after: settings.lease)
  }
}

// MARK: - The storage server

extension LeaseLock.Participant {
  /// Returns whether a request with this token passes the fencing check. Also updates the highest token seen,
  /// except for a read with `fencing writes`.
  private mutating func admit(token: Int, isWrite: Bool) -> Bool {
    let isStale = token < disk.token
    if isWrite || settings.fencing != .writes { disk.token = max(disk.token, token) }
    let isFenced = settings.fencing == .all || (settings.fencing == .writes && isWrite)
    return !(isStale && isFenced)  // Chubby, §2.4
  }

  private mutating func handleWrite(
    _ lines: CallLog<LeaseLock.Line>, token: Int, from worker: NodeID, _ io: inout Effects<Self>
  ) {
    let highestToken = disk.token
    let isAccepted = admit(token: token, isWrite: true)
    let lostLines = isAccepted ? disk.lines.records(missingFrom: lines) : []
    disk.writes.append(
      Write(
        worker: worker, token: token, highestToken: highestToken, isApplied: isAccepted, time: io.monotonic,
        addedLine: lines.last, lostLines: lostLines))
    guard isAccepted else {
      io.report(LeaseLockDecision.rejectWrite(from: worker, token: token, highest: highestToken))
      io.send(.stale(token: token), to: worker)
      return
    }
    disk.lines = lines
    if !lostLines.isEmpty { io.report(LeaseLockDecision.overwrite(lostLines.map(\.text), by: worker)) }
    io.send(.written(token: token), to: worker)
  }
}

// MARK: - Records of writes and leases

extension LeaseLock.Participant {
  /// A write that has reached storage.
  struct Write: Equatable, Sendable {
    let worker: NodeID
    let token: Int
    /// The highest token that storage had seen before this write.
    let highestToken: Int
    let isApplied: Bool
    /// When it arrived, by storage's monotonic clock.
    let time: Instant
    /// The line that the worker had added to its copy.
    let addedLine: LeaseLock.Line?
    /// The lines that it erased from the file.
    let lostLines: [LeaseLock.Line]
  }

  /// A lease as the lock service or its holder sees it, timed by that node's monotonic clock.
  struct Tenure: Sendable {
    let worker: NodeID
    let token: Int
    let start: Instant
    let expiry: Instant
    /// When the node stopped treating the lease as held, or nil if it still does.
    var end: Instant?
  }

  private mutating func beginTenure(of worker: NodeID, token: Int, at now: Instant, until expiry: Instant) {
    endTenure(at: now)
    tenures = tenures.suffix(31) + [Tenure(worker: worker, token: token, start: now, expiry: expiry)]
  }

  private mutating func endTenure(at now: Instant) {
    if let last = tenures.indices.last, tenures[last].end == nil { tenures[last].end = now }
  }
}
