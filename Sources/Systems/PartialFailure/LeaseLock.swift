import Engine

/// Workers add lines to one file. A lock with a lease lets in one worker at a time, and storage refuses a
/// worker whose lease is over.
///
/// A worker takes the lock, reads the file, adds its line to its copy, looks whether its lease still runs,
/// and writes the whole copy back. It can be paused between the look and the write. Then its lease ends,
/// another worker takes the lock, and both believe that they hold it.
/// So each lease has a number, its fencing token, which is larger than all before. With `fencing all`,
/// storage refuses reads and writes with a smaller token than it has seen. With `fencing writes`, it checks
/// only writes: one that arrives between the next holder's read and write is accepted, and then lost.
/// With `fencing off`, it takes everything: the classic bug.
///
/// As in Gray & Cheriton, a worker counts its lease from the moment it asked, and a lock service that was
/// down waits out a whole lease. The tokens are Chubby's sequencers (§2.4).
struct LeaseLock: System {
  enum Fencing: String, CaseIterable, Sendable { case off, writes, all }
  var fencing = Fencing.all
  var lease = Duration.seconds(3)
  var edit = Duration.milliseconds(100)
  var save = Duration.milliseconds(20)
  var retry = Duration.milliseconds(500)

  init() {}
  static let description = SystemDescription(
    name: "lease-lock", version: 3, title: "Leases and fencing tokens",
    summary: "worker1 and worker2 append to a shared file. Each may write only while it holds the lease.",
    sources: [
      "Gray & Cheriton, Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache "
        + "Consistency, SOSP 1989",
      "Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, OSDI 2006",
      "Kleppmann, How to do distributed locking, 2016",
    ],
    leftOut: "replication of the lock service and the storage server, and lease renewal",
    shape: .ring, nodes: ["worker1", "lock", "worker2", "storage"],
    examples: ["add nuts", "add aspirin", "read"])
  static let keepsOnlyLastWrite = false
  static let parameters: [Parameter<LeaseLock>] = [
    .choice("fencing", \.fencing, "which requests storage rejects if their fencing token is stale"),
    .time("lease", \.lease, .milliseconds(100)...(.seconds(600)), "how long a worker may hold the lock"),
    .time(
      "edit", \.edit, .milliseconds(1)...(.seconds(60)),
      "how long a worker spends editing its copy of the file"),
    .time(
      "save", \.save, .milliseconds(1)...(.seconds(60)),
      "the delay between checking the lease and writing"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(10)),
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
        [.node($0.worker), .int($0.token), .int($0.highest), .bool($0.isApplied)]
      }
    }
  ]
  static let invariants = [
    Invariant<Participant>("no two workers have the same token") { all in
      let tokens = all.filter(\.holds).map(\.token)
      return Set(tokens).count == tokens.count
    },
    Invariant<Participant>("storage never accepts a write with a stale token") { all in
      all.allSatisfy { $0.disk.writes.last.map { !$0.isApplied || $0.token >= $0.highest } ?? true }
    },
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]
  static let eventualInvariants = [
    Invariant<Participant>("no worker is left waiting, and the lock is free") { all in
      all.allSatisfy { $0.jobs.isEmpty && $0.disk.holder == nil }
    }
  ]
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Participant.Disk>) -> Participant {
    let disk = if case .restart(let kept) = power { kept } else { Participant.Disk() }
    return Participant(id: id, nodes: nodes, settings: self, disk: disk)
  }
  func adjust(_ node: inout Participant) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Participant>]) -> SurvivingWrites {
    .numbers(replicas.last?.disk?.lines.map(\.call) ?? [])
  }
  /// A read returns all lines, so this list is empty.
  static func initial(of key: String) -> Value { .list([]) }

  enum Request: ClientRequest {
    case add(String)
    case read

    static var usages: [Usage] {
      [
        Usage("add", ["VALUE"], "asks a worker to add this line to the file"),
        Usage("read", [], "returns the file's lines"),
      ]
    }
    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("add", 2): self = .add(words[1].text)
      case ("read", 1): self = .read
      default: return nil
      }
    }
    var effect: Operation.Effect { if case .add = self { .write } else { .read } }
    var key: String? { "file" }
    var input: Value? { if case .add(let line) = self { .text(line) } else { nil } }
  }
  /// A line of the file.
  struct Line: Equatable, Sendable, CustomStringConvertible {
    let text: String
    /// The number of the operation that added it, so that no line is added twice.
    let call: Int
    var description: String { text }
  }
}

extension LeaseLock {
  /// A worker, the lock service, which is the second node, or the storage server, which is the last.
  struct Participant: Node {
    typealias Request = LeaseLock.Request
    enum Message: NamedKinds {
      /// Asks for the lock. `at` is the time on the worker's clock; the grant brings it back.
      case acquire(at: Instant)
      case grant(token: Int, at: Instant)
      case release(token: Int)
      case fetch(token: Int)
      case lines([Line], token: Int)
      case write([Line], token: Int)
      case written(token: Int)
      /// Storage has seen a larger token than this one.
      case stale(token: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case edit, save, retry, lease }
    enum Step: String, CaseIterable, Sendable { case idle, acquiring, reading, editing, saving, writing }
    /// A write that has reached storage.
    struct Write: Equatable, Sendable {
      let worker: NodeID
      let token: Int
      let highest: Int
      let isApplied: Bool
    }
    /// What the lock service and storage must not forget. Workers keep nothing.
    struct Disk: Sendable, Readable {
      /// The last token that the lock gave, or the largest that storage has seen.
      var token = 0
      var holder: NodeID?
      var lines: [Line] = []
      var writes: [Write] = []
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
    fileprivate struct Job: Sendable { let line: Line, call: CallID }

    private let role: Role
    private let nodes: [NodeID]
    private let lock: NodeID
    private let storage: NodeID
    fileprivate(set) var settings: LeaseLock
    private(set) var disk: Disk
    /// What a worker has to do; it is busy with the first.
    fileprivate private(set) var jobs: [Job] = []
    private var step = Step.idle
    /// The token that the worker uses, and the last one that it was given.
    fileprivate private(set) var token = 0
    private var granted = 0
    /// When the worker's lease ends, by its own clock.
    private var end = Instant.zero
    private var copy: [Line] = []

    init(id: NodeID, nodes: [NodeID], settings: LeaseLock, disk: Disk) {
      lock = nodes[min(1, nodes.count - 1)]
      storage = nodes[nodes.count - 1]
      role = id == storage ? .storage : id == lock ? .lock : .worker
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }
    fileprivate var holds: Bool { [.reading, .editing, .saving, .writing].contains(step) }

    static let fields: [NodeField<Participant>] = [
      NodeField(
        "step", .symbol(Step.allCases.map(\.rawValue)), "what a worker is doing; nil for other nodes"
      ) {
        $0.role == .worker ? .text($0.step.rawValue) : .none
      },
      NodeField("holds", .bool, "whether a worker thinks it holds the lock; nil for other nodes") {
        $0.role == .worker ? .bool($0.holds) : .none
      },
      NodeField(
        "token", .int,
        "a worker's fencing token, the last one the lock issued, or the highest storage has seen",
        believes: .latest
      ) { $0.shownToken == 0 ? .none : .int($0.shownToken) },
      NodeField("lines", .list(.text), "the lines of the file, or of a worker's copy") {
        $0.role == .lock ? .none : $0.shownLines
      },
      NodeField(
        "holder", .node,
        "on the lock service: the current leaseholder"
      ) { $0.disk.holder.map(Value.node) ?? .none },
    ]
    var badge: Badge {
      holds ? Badge("HOLD", tone: .strong) : step == .acquiring ? Badge("WAIT", tone: .waiting) : Badge()
    }
    private var shownToken: Int { role == .worker ? (holds ? token : 0) : disk.token }
    private var shownLines: Value { .list((role == .storage ? disk.lines : copy).map { .text($0.text) }) }

    mutating func start(_ io: inout Effects<Self>) {
      // Nobody knows how long the lease still runs that was given before the crash.
      if disk.holder != nil { io.setTimer(.lease, after: settings.lease) }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch (request, role) {
      case (.read, .storage): io.reply(.list(disk.lines.map { .text($0.text) }), to: call)
      case (.add(let text), .worker):
        if jobs.contains(where: { $0.line.call == call.number }) { return }
        jobs.append(Job(line: Line(text: text, call: call.number), call: call))
        if jobs.count == 1 { ask(&io) }
      case (.read, _): io.reply(.list([.text("ask"), .node(storage)]), to: call, .refused)
      case (.add, _): io.reply(.list([.text("ask"), .node(nodes[0])]), to: call, .refused)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .acquire(let time): give(sender, time, &io)
      case .release(let token):
        guard token == disk.token, disk.holder == sender else { return }
        disk.holder = nil
        io.cancel(.lease)
      case .fetch(let token):
        if isStale(token, isWrite: false) { return io.send(.stale(token: token), to: sender) }
        io.send(.lines(disk.lines, token: token), to: sender)
      case .write(let lines, let token): take(lines, token, from: sender, &io)
      case .grant(let token, let time): accept(token, time, &io)
      case .lines(let lines, let token):
        if step == .reading, token == self.token { change(lines, &io) }
      case .written(let token):
        if step == .writing, token == self.token { finish(&io) }
      case .stale(let token):
        guard step == .reading || step == .writing, token == self.token else { return }
        io.note("starts over: its token \(token) is stale")
        ask(&io)
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch (timer, step) {
      case (.lease, _):
        disk.holder = nil
        io.note("frees the lock: lease \(disk.token) has expired")
      case (.edit, .editing), (.retry, .writing): look(&io)
      case (.save, .saving):
        step = .writing
        io.send(.write(copy, token: token), to: storage)
        io.setTimer(.retry, after: settings.retry)
      case (.retry, .acquiring): ask(&io)
      case (.retry, .reading): fetch(&io)
      default: break
      }
    }
  }
}

// MARK: - A worker

extension LeaseLock.Participant {
  private mutating func ask(_ io: inout Effects<Self>) {
    step = .acquiring
    copy = []
    io.send(.acquire(at: io.monotonic), to: lock)
    io.setTimer(.retry, after: settings.retry)
  }
  private mutating func accept(_ token: Int, _ time: Instant, _ io: inout Effects<Self>) {
    granted = max(granted, token)
    switch step {
    case .idle: io.send(.release(token: token), to: lock)
    case .acquiring:
      self.token = token
      end = time + settings.lease  // counted from the question (Leases)
      fetch(&io)
    default: break
    }
  }
  private mutating func fetch(_ io: inout Effects<Self>) {
    step = .reading
    io.send(.fetch(token: token), to: storage)
    io.setTimer(.retry, after: settings.retry)
  }
  private mutating func change(_ lines: [LeaseLock.Line], _ io: inout Effects<Self>) {
    guard let line = jobs.first?.line else { return }
    // An earlier write of this line may have been taken, though the worker heard nothing of it.
    if lines.contains(where: { $0.call == line.call }) { return finish(&io) }
    step = .editing
    copy = lines + [line]
    io.cancel(.retry)
    io.setTimer(.edit, after: settings.edit)
  }
  /// Looks whether the lease still runs. What happens between this and the write, the worker cannot know.
  private mutating func look(_ io: inout Effects<Self>) {
    guard io.monotonic < end else {
      io.note("finds that lease \(token) has expired and requests the lock again")
      return ask(&io)
    }
    io.note("checks lease \(token): \((end - io.monotonic).text) left, so it will write")
    step = .saving
    io.setTimer(.save, after: settings.save)
  }
  private mutating func finish(_ io: inout Effects<Self>) {
    io.reply(.none, to: jobs.removeFirst().call)
    io.send(.release(token: granted), to: lock)
    io.cancel(.retry)
    step = .idle
    copy = []
    if !jobs.isEmpty { ask(&io) }
  }
}

// MARK: - The lock service

extension LeaseLock.Participant {
  /// Gives the lock with a new token, if it is free or the asker has it. Others hear nothing and ask again.
  private mutating func give(_ worker: NodeID, _ time: Instant, _ io: inout Effects<Self>) {
    guard disk.holder == nil || disk.holder == worker else { return }
    disk.token += 1
    disk.holder = worker
    io.note("grants the lock to \(worker) with token \(disk.token)")
    io.send(.grant(token: disk.token, at: time), to: worker)
    io.setTimer(.lease, after: settings.lease)
  }
}

// MARK: - The storage server

extension LeaseLock.Participant {
  /// Compares a token with the largest one so far, which it may become.
  private mutating func isStale(_ token: Int, isWrite: Bool) -> Bool {
    let isOld = token < disk.token
    if isWrite || settings.fencing != .writes { disk.token = max(disk.token, token) }
    return isOld && (settings.fencing == .all || settings.fencing == .writes && isWrite)  // Chubby, 2.4
  }
  private mutating func take(
    _ lines: [LeaseLock.Line], _ token: Int, from worker: NodeID, _ io: inout Effects<Self>
  ) {
    let highest = disk.token
    let isStale = isStale(token, isWrite: true)
    disk.writes.append(Write(worker: worker, token: token, highest: highest, isApplied: !isStale))
    if isStale {
      io.note("rejects the write with token \(token): it has already seen token \(highest)")
      return io.send(.stale(token: token), to: worker)
    }
    let lost = disk.lines.filter { !lines.contains($0) }.map(\.text).joined(separator: ", ")
    disk.lines = lines
    if !lost.isEmpty { io.note("is overwritten by \(worker) and loses \(lost)") }
    io.send(.written(token: token), to: worker)
  }
}
