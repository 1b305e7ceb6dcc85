import Engine

/// Workers append to a shared file, protected by a leased lock and fencing tokens.
///
/// The algorithm is in `LeaseLockParticipant.swift`.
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
    algorithmFile: "Systems/LeaseLock/LeaseLockParticipant.swift",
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
    Invariant<Participant>("no two workers have the same token", reading: { $0.holdsLock ? $0.token : nil }) {
      let tokens: [Int] = $0.compactMap { $0 }
      return Set(tokens).count == tokens.count
    },
    Invariant<Participant>.atEachNode("storage never accepts a write with a stale token") { participant in
      guard let write = participant.disk.writes.last, write.isApplied else { return true }
      return write.token >= write.highestToken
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

extension LeaseLock.Participant {
  static let fields: [NodeField<Self>] = [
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
}

extension LeaseLock.Participant.Disk {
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
