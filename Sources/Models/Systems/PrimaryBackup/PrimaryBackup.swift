import Engine

/// Primary-backup replication with manual failover. With `mode sync`, a failover never loses an acknowledged
/// write.
///
/// The primary accepts all writes and replicates them to the backup. With `mode sync`, a write is normally
/// acknowledged once both nodes have it. With `mode async`, it's acknowledged as soon as the primary has it,
/// and replicated later in a batch. Asynchronous replication is the classic mistake, because a failover loses
/// the most recent writes.
///
/// An operator triggers a failover with the `promote` request. The new primary starts a new epoch and serves
/// requests alone until the other node is back and has caught up. The two are then paired again, which means
/// that the primary waits for the backup on synchronous writes. The primary announces the pairing in a
/// `check` message. Until that message arrives, the backup refuses promotion, because it may be missing
/// writes.
///
/// Synchronous mode follows Alsberg & Day, where a client only gets a response once two hosts know about its
/// request.
struct PrimaryBackup: System {
  /// Whether the primary acknowledges a write before or after replicating it.
  enum Mode: String, CaseIterable, Sendable { case async, sync }

  var mode = Mode.sync
  var batchInterval = Duration.milliseconds(500)
  var retryInterval = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "primary-backup", version: 4, title: "Primary-backup replication",
    summary: "n1 accepts writes and replicates them to n2. An operator can promote n2.",
    sources: [
      "Alsberg & Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976",
      "Budhiraja, Marzullo, Schneider & Toueg, The Primary-Backup Approach, in Distributed Systems, 1993",
    ],
    omissions:
      "automatic failover, shutting down the old primary, continuous streaming (async writes go in "
      + "batches), and a second backup (a new primary acknowledges writes alone, even in sync mode). Our old "
      + "primary steps down when it hears of the new one, but PostgreSQL's comes back writable, so you have "
      + "to keep it down until it's been rewound or rebuilt. In sync mode, our reads wait for the backup, "
      + "and PostgreSQL's don't",
    nodes: ["n1", "n2"],
    clients: [Client(name: "user", near: "n1", maxAttempts: 2)], examples: ["add ana", "read", "promote"],
    epochField: "epoch", leaderRole: "primary", stripField: "log")

  static let latency = Duration.milliseconds(20)
  static let keepsOnlyLastWrite = false

  static let labels = Labels([.field("open"): "open requests"])

  static let parameters: [Parameter<PrimaryBackup>] = [
    .choice(
      "mode", label: "Replication", \.mode,
      "when a write is acknowledged: once both have it (sync), or the primary does (async)"),
    .time(
      "interval", label: "Batch interval", \.batchInterval, .milliseconds(1)...(.seconds(60)),
      "with async: how long the primary batches writes before replicating them"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long the primary waits before resending unacknowledged writes"),
  ]

  static let invariants = [
    Invariant<Server>("at most one node is primary in each epoch") { replicas in
      let epochs = replicas.filter { $0.disk.role == .primary }.map(\.disk.epoch)
      return Set(epochs).count == epochs.count
    }
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("there is one primary, and no request is left waiting") { replicas in
      replicas.count { $0.disk.role == .primary } == 1 && replicas.allSatisfy(\.pending.isEmpty)
    },
    Invariant<Server>("both nodes hold the same log") { replicas in
      replicas.allSatisfy { $0.disk.log == replicas.first?.disk.log }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    switch power {
    case .first:
      disk = Server.Disk(epoch: 1, role: id == nodes.first ? .primary : .backup, isPaired: true)
    case .restart(let savedDisk): disk = savedDisk
    case .wiped: break
    }
    return Server(peer: nodes.first { $0 != id } ?? id, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }
  func epoch(of node: Server) -> Int? { node.disk.epoch }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(Self.authority(among: run.replicas.compactMap(\.disk))?.log.map(\.callNumber) ?? [])
  }

  /// Returns the disk whose log the system continues from. That's the latest primary's, even while it's down,
  /// or its backup's if the primary has lost its disk.
  static func authority(among disks: [Server.Disk]) -> Server.Disk? {
    disks.max { ($0.epoch, $0.role == .primary ? 1 : 0) < ($1.epoch, $1.role == .primary ? 1 : 0) }
  }

  /// A read returns the whole log, which starts out empty.
  static func initialValue(of key: String) -> Value { .list([]) }

  /// A request from a client, or from the operator in the case of `promote`.
  enum Request: ClientRequest {
    case add(String)
    case read, promote

    static var usages: [Usage] {
      [
        Usage("add", ["VALUE"], "adds a value to the log"),
        Usage("read", [], "returns all values"),
        Usage("promote", [], "promotes the backup to primary"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("add", 2): self = .add(words[1].text)
      case ("read", 1): self = .read
      case ("promote", 1): self = .promote
      default: return nil
      }
    }

    var effect: Operation.Effect {
      switch self {
      case .add: .write
      case .read: .read
      case .promote: .none
      }
    }

    var key: String? { if case .promote = self { nil } else { "log" } }
    var input: Value? { if case .add(let value) = self { .text(value) } else { nil } }
  }

  /// A log entry. The call number distinguishes writes of the same value.
  struct Entry: CallRecord, CustomStringConvertible {
    let value: String
    let callNumber: Int
    var description: String { value }
    var loggedCall: Int? { callNumber }
  }
}

extension PrimaryBackup {
  /// A node that acts as either the primary or the backup.
  struct Server: Node {
    typealias Request = PrimaryBackup.Request
    enum Role: String, Sendable { case primary, backup }

    enum Message: NamedKinds {
      /// Entries from the primary's log, starting at `index`.
      case replicate([Entry], index: Int, epoch: Int)
      /// The primary's entire log, for a backup that may be missing part of it.
      case log(CallLog<Entry>, epoch: Int, round: Int)
      /// How many entries of this epoch's log the backup holds, and whether the backup is eligible for
      /// promotion.
      case ack(Int, epoch: Int, round: Int, paired: Bool)
      /// Tells the backup that it's paired with the primary, and asks it to confirm that the epoch is still
      /// current. `round` numbers these messages, and the `ack` echoes it.
      case check(epoch: Int, round: Int)

      fileprivate var epoch: Int {
        switch self {
        case .replicate(_, _, let epoch), .log(_, let epoch, _), .ack(_, let epoch, _, _),
          .check(let epoch, _):
          epoch
        }
      }
    }

    enum Timer: String, CaseIterable, NamedKinds { case batch, retry }

    /// A node's durable state. The inspector displays these property names.
    struct Disk: Sendable {
      var epoch = 0
      var role = Role.backup
      /// On the primary, whether synchronous writes wait for the backup. On the backup, whether the primary
      /// has announced the pairing, which makes the backup eligible for promotion.
      var isPaired = false
      var log: CallLog<Entry> = []
      var refusals = RefusalLog()
    }

    /// A client request that is waiting for the backup's acknowledgment.
    struct PendingRequest: Sendable {
      let call: CallID
      let isRead: Bool
      /// How many log entries the backup must acknowledge first.
      let entryCount: Int
      /// The round of `check` messages that the backup must acknowledge first.
      let round: Int
    }

    private let peer: NodeID
    fileprivate(set) var settings: PrimaryBackup
    private(set) var disk: Disk
    private(set) var pending: [PendingRequest] = []
    /// The number of entries that the backup has acknowledged in this epoch.
    private(set) var ackedCount = 0
    /// The latest round that the backup has acknowledged in this epoch.
    private var ackedRound = 0
    /// Whether the backup has acknowledged being paired in this epoch.
    private var isPairingAcked = false
    /// The number of entries sent to the backup in this epoch.
    private var sentCount = 0
    /// The sequence number of the latest `check` message. A synchronous read sends a new `check` and waits
    /// for its acknowledgment, which proves that the backup hadn't been promoted when the read arrived.
    private var round = 0
    private var isRetryScheduled = false
    private var isBatchScheduled = false

    init(peer: NodeID, settings: PrimaryBackup, disk: Disk) {
      self.peer = peer
      self.settings = settings
      self.disk = disk
    }

    private var isPrimary: Bool { disk.role == .primary }

    static let fields: [NodeField<Server>] = [
      NodeField("role", .symbol(["primary", "backup"]), "the role it thinks it has") {
        .text($0.disk.role.rawValue)
      },
      // `believes: .latest` makes the inspector check whether another node has a later epoch.
      NodeField("epoch", .int, "how many primaries there have been, as far as it knows", believes: .latest) {
        .int($0.disk.epoch)
      },
      NodeField("log", .list(.text), "the writes that it holds, oldest first") { node in
        .list(node.disk.log.map { .text($0.value) })
      },
      NodeField("open", .int, "its pending requests") { .int($0.pending.count) },
      NodeField("lag", .int, "on the primary: writes the backup hasn't acknowledged") {
        $0.isPrimary ? .int($0.disk.log.count - $0.ackedCount) : .none
      },
    ]

    var badge: Badge { isPrimary ? Badge("PRIM", tone: .strong) : Badge("BACK") }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      if isPrimary, !disk.log.isEmpty || !disk.isPaired { sendLog(&io) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .batch:
        isBatchScheduled = false
        if isPrimary { replicate(from: sentCount, &io) }
      case .retry:
        isRetryScheduled = false
        guard isPrimary, !isFullyAcked else { return }
        if !disk.isPaired {
          sendLog(&io)
        } else if ackedCount < sentCount {
          replicate(from: ackedCount, &io)
        } else {
          sendCheck(&io)
        }
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .promote:
        if disk.refusals.admit(call, unless: objectionToPromotion, &io) { becomePrimary(call, &io) }
        return
      case .add(let value):
        guard disk.refusals.admit(call, unless: isPrimary ? nil : redirect, &io) else { return }
        let existingIndex = disk.log.lastIndex(ofCall: call.number)
        let index = existingIndex ?? disk.log.count
        if existingIndex == nil {
          disk.log.append(Entry(value: value, callNumber: call.number))
          if settings.mode == .sync { replicate(from: sentCount, &io) } else { scheduleBatch(&io) }
          if settings.mode == .async { io.report(PrimaryBackupDecision.acknowledgeAlone(value, call)) }
        }
        pending.append(PendingRequest(call: call, isRead: false, entryCount: index + 1, round: 0))
      case .read:
        guard isPrimary else { return io.reply(redirect, to: call, .refused) }
        if waitsForBackup { sendCheck(&io) }
        pending.append(PendingRequest(call: call, isRead: true, entryCount: disk.log.count, round: round))
      }
      replyToCompletedRequests(&io)
      scheduleRetry(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      if message.epoch < disk.epoch {
        if isPrimary { sendLog(&io) }
        return
      }
      if case .log(let entries, let epoch, let round) = message {
        if epoch > disk.epoch { becomeBackup(epoch, entries, &io) }
        if entries.count > disk.log.count { disk.log = entries }
        sendAck(round, &io)
        return
      }
      // This node can't act on a message from a newer epoch until it has that epoch's log. Acknowledging with
      // the old epoch prompts the primary to send the log.
      if message.epoch > disk.epoch {
        sendAck(0, &io)
        return
      }
      switch message {
      case .replicate(let entries, let index, _):
        if index <= disk.log.count { disk.log += entries.dropFirst(disk.log.count - index) }
        sendAck(0, &io)
      case .check(_, let round):
        disk.isPaired = true
        sendAck(round, &io)
      case .ack(let count, _, let round, let isPaired):
        ackedCount = max(ackedCount, count)
        ackedRound = max(ackedRound, round)
        isPairingAcked = isPairingAcked || isPaired
        if !disk.isPaired, ackedCount == (settings.mode == .sync ? disk.log.count : sentCount) {
          io.report(PrimaryBackupDecision.pair(with: peer))
          disk.isPaired = true
          sendCheck(&io)
        }
        replyToCompletedRequests(&io)
      case .log: break
      }
    }

    // MARK: The primary

    var waitsForBackup: Bool { settings.mode == .sync && disk.isPaired }
    /// Whether the backup has acknowledged everything, so there's nothing to retry.
    private var isFullyAcked: Bool { ackedCount >= sentCount && isPairingAcked && pending.isEmpty }

    private mutating func scheduleBatch(_ io: inout Effects<Self>) {
      if isBatchScheduled { return }
      isBatchScheduled = true
      io.setTimer(.batch, after: settings.batchInterval)
    }

    private mutating func replicate(from index: Int, _ io: inout Effects<Self>) {
      sentCount = disk.log.count
      if index == sentCount { return }
      io.send(.replicate(Array(disk.log[index...]), index: index, epoch: disk.epoch), to: peer)
      scheduleRetry(&io)
    }

    private mutating func sendLog(_ io: inout Effects<Self>) {
      sentCount = disk.log.count
      io.send(.log(disk.log, epoch: disk.epoch, round: round), to: peer)
      scheduleRetry(&io)
    }

    private mutating func sendCheck(_ io: inout Effects<Self>) {
      round += 1
      io.send(.check(epoch: disk.epoch, round: round), to: peer)
      scheduleRetry(&io)
    }

    private mutating func scheduleRetry(_ io: inout Effects<Self>) {
      guard !isRetryScheduled, !isFullyAcked else { return }
      isRetryScheduled = true
      io.setTimer(.retry, after: settings.retryInterval)
    }

    /// Replies to the pending requests that no longer have to wait for the backup.
    private mutating func replyToCompletedRequests(_ io: inout Effects<Self>) {
      for request in pending where isComplete(request) {
        let entries = disk.log.prefix(request.entryCount)
        io.reply(request.isRead ? .list(entries.map { .text($0.value) }) : .none, to: request.call)
      }
      pending = pending.filter { !isComplete($0) }
    }

    private func isComplete(_ request: PendingRequest) -> Bool {
      !waitsForBackup || (ackedCount >= request.entryCount && ackedRound >= request.round)
    }

    // MARK: The backup

    private var redirect: Value { .redirect(to: peer) }

    private var objectionToPromotion: Value? {
      if isPrimary { return .text("already primary") }
      return disk.isPaired ? nil : .text("may be missing writes")
    }

    private func sendAck(_ round: Int, _ io: inout Effects<Self>) {
      io.send(
        .ack(disk.log.count, epoch: disk.epoch, round: round, paired: disk.isPaired), to: peer)
    }

    private mutating func becomePrimary(_ call: CallID, _ io: inout Effects<Self>) {
      disk.epoch += 1
      disk.role = .primary
      disk.isPaired = false
      ackedCount = 0
      ackedRound = 0
      isPairingAcked = false
      io.report(PrimaryBackupDecision.takeOver(epoch: disk.epoch, writeCount: disk.log.count))
      io.reply(.none, to: call)
      sendLog(&io)
    }

    /// Becomes the backup in a later epoch and adopts the new primary's log.
    private mutating func becomeBackup(_ epoch: Int, _ entries: CallLog<Entry>, _ io: inout Effects<Self>) {
      let lostCount = disk.log.records(missingFrom: entries).count
      io.report(PrimaryBackupDecision.follow(peer, epoch: epoch, lostCount: lostCount))
      disk.epoch = epoch
      disk.role = .backup
      disk.isPaired = false
      disk.log = entries
      for request in pending {
        // If the new primary doesn't have a write by now, this attempt at it will never be applied.
        let didSurvive = !request.isRead && entries.contains(call: request.call.number)
        if didSurvive {
          io.reply(.none, to: request.call, .ok)
        } else {
          disk.refusals.refuse(request.call, because: redirect, &io)
        }
      }
      pending = []
    }
  }
}

extension PrimaryBackup.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    guard case .replicate(let entries, _, _) = self else { return false }
    return entries.contains { $0.callNumber == operation }
  }
}
