import Engine
import Figures

/// Workers append to a shared file, protected by a leased lock and fencing tokens.
///
/// A worker acquires the lock, reads the file, appends a line to its copy, checks that its lease is still
/// valid and writes the whole copy back. If the worker is paused between the check and the write, its lease
/// can expire and another worker can acquire the lock. Both workers then believe that they hold the lock.
///
/// To guard against that, each lease comes with a fencing token, a number that increases with every grant.
/// With `fencing all`, storage rejects any read or write whose token is lower than the highest it has seen.
/// With `fencing writes` it checks only writes. A stale write that arrives between the next holder's read and
/// that holder's write is then accepted, only to be overwritten. With `fencing off` it accepts everything,
/// which is the classic bug.
///
/// As in Gray & Cheriton, a worker measures its lease from the moment it sent the request, and a restarted
/// lock service waits out a full lease. The tokens correspond to Chubby's sequencers (§2.4).
struct LeaseLock: System {
  enum Fencing: String, CaseIterable, Sendable { case off, writes, all }

  var fencing = Fencing.all
  var lease = Duration.seconds(3)
  var editTime = Duration.milliseconds(100)
  var saveDelay = Duration.milliseconds(20)
  var retry = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "lease-lock", version: 4, title: "Leases and fencing tokens",
    summary: "worker1 and worker2 append to a shared file. Each may write only while it holds the lease.",
    sources: [
      "Gray & Cheriton, Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache "
        + "Consistency, SOSP 1989",
      "Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, OSDI 2006",
      "Kleppmann, How to do distributed locking, 2016",
    ],
    omissions:
      "replication of the lock service and the storage server, lease renewal, and a queue for the lock "
      + "(workers poll)",
    nodes: ["worker1", "lock", "worker2", "storage"], accepts: .count(3...6),
    examples: ["add nuts", "add aspirin", "read"])

  static let keepsOnlyLastWrite = false

  static let labels = Labels([.field("holds"): "holds lock"])

  static let parameters: [Parameter<LeaseLock>] = [
    .choice("fencing", \.fencing, "which requests storage rejects if their fencing token is stale"),
    .time("lease", \.lease, .milliseconds(100)...(.seconds(600)), "how long a worker may hold the lock"),
    .time(
      "edit", label: "Edit time", \.editTime, .milliseconds(1)...(.seconds(60)),
      "how long a worker spends editing its copy of the file"),
    .time(
      "save", label: "Save delay", \.saveDelay, .milliseconds(1)...(.seconds(60)),
      "the delay between checking the lease and writing"),
    .time(
      "retry", label: "Retry after", \.retry, .milliseconds(10)...(.seconds(10)),
      "how long a worker waits for a reply before retrying"),
  ]

  static let tables: [Table<LeaseLock>] = [
    Table(
      "writes", "every write that has reached storage, oldest first",
      [
        FieldSchema("worker", .node, "who sent it"), FieldSchema("token", .int, "its fencing token"),
        FieldSchema("highest", .int, "the highest token storage had seen before it"),
        FieldSchema("applied", .bool, "whether storage accepted it"),
      ]
    ) { run in
      (run.replicas.last?.disk?.writes ?? []).map {
        [.node($0.worker), .int($0.token), .int($0.highestToken), .bool($0.isApplied)]
      }
    }
  ]

  static let invariants = [
    Invariant<Participant>("no two workers have the same token") { participants in
      let tokens = participants.filter(\.holdsLock).map(\.token)
      return Set(tokens).count == tokens.count
    },
    Invariant<Participant>("storage never accepts a write with a stale token") { participants in
      participants.allSatisfy { participant in
        guard let write = participant.disk.writes.last, write.isApplied else { return true }
        return write.token >= write.highestToken
      }
    },
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Participant>("no worker is left waiting, and the lock is free") { participants in
      participants.allSatisfy { $0.jobs.isEmpty && $0.disk.holder == nil }
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Participant.Disk>) -> Participant {
    let disk = if case .restart(let savedDisk) = power { savedDisk } else { Participant.Disk() }
    return Participant(id: id, nodes: nodes, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Participant) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(run.replicas.last?.disk?.lines.map(\.callNumber) ?? [])
  }

  /// A read returns the file's lines, and the file starts out empty.
  static func initialValue(of key: String) -> Value { .list([]) }

  /// A line of the file.
  struct Line: CallRecord, CustomStringConvertible {
    let text: String
    /// The number of the operation that added the line, so that a retry doesn't add it twice.
    let callNumber: Int
    var description: String { text }
    var loggedCall: Int? { callNumber }
  }
}

extension LeaseLock {
  /// A worker, the lock service (the second node) or the storage server (the last node).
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
      let addedLine: Line?
      /// The lines that it erased from the file.
      let lostLines: [Line]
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

    /// The persistent state of the lock service and the storage server. Workers persist nothing.
    struct Disk: Sendable, Inspectable {
      /// The last token that the lock service issued, or the highest that storage has seen.
      var token = 0
      var holder: NodeID?
      var lines = CallLog<Line>()
      var writes = PersistentArray<Write>()

      var fields: [Field] {
        if token == 0 { return [] }
        let rows = writes.suffix(8).map { write -> [Value] in
          [
            .node(write.worker), .text("token \(write.token)"),
            .text(write.isApplied ? "accepted" : "rejected"),
          ]
        }
        return [
          Field(name: "token", value: .int(token)),
          Field(name: "holder", value: holder.map(Value.node) ?? .none),
          Field(name: "lines", value: .list(lines.map { .text($0.text) })),
          Field(name: "writes", value: .table(rows)),
        ]
      }
    }

    fileprivate enum Role { case worker, lock, storage }

    /// A line that a client has asked a worker to append.
    struct Job: Sendable {
      let line: Line
      let call: CallID
    }

    private let role: Role
    private let nodes: [NodeID]
    private let lock: NodeID
    private let storage: NodeID
    fileprivate(set) var settings: LeaseLock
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

    static let fields: [NodeField<Participant>] = [
      NodeField(
        "step", .symbol(Step.allCases.map(\.rawValue)), "what a worker is doing; nil for other nodes"
      ) {
        $0.role == .worker ? .text($0.step.rawValue) : .none
      },
      NodeField("holds", .bool, "whether a worker thinks it holds the lock; nil for other nodes") {
        $0.role == .worker ? .bool($0.holdsLock) : .none
      },
      NodeField(
        "token", .int,
        "a worker's fencing token, the last one the lock issued, or the highest storage has seen",
        believes: .latest
      ) { $0.displayedToken == 0 ? .none : .int($0.displayedToken) },
      NodeField("lines", .list(.text), "the lines of the file, or of a worker's copy") {
        $0.role == .lock ? .none : $0.displayedLines
      },
      NodeField(
        "holder", .node,
        "on the lock service: the current leaseholder"
      ) { $0.disk.holder.map(Value.node) ?? .none },
    ]

    var badge: Badge {
      if holdsLock { return Badge("HOLD", tone: .strong) }
      return step == .acquiring ? Badge("WAIT", tone: .waiting) : Badge()
    }

    private var displayedToken: Int {
      guard role == .worker else { return disk.token }
      return holdsLock ? token : 0
    }

    private var displayedLines: Value {
      .list((role == .storage ? disk.lines : localCopy).map { .text($0.text) })
    }

    private mutating func beginTenure(of worker: NodeID, token: Int, at now: Instant, until expiry: Instant) {
      endTenure(at: now)
      tenures = tenures.suffix(31) + [Tenure(worker: worker, token: token, start: now, expiry: expiry)]
    }

    private mutating func endTenure(at now: Instant) {
      if let last = tenures.indices.last, tenures[last].end == nil { tenures[last].end = now }
    }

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
