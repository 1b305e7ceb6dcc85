import Engine

extension PrimaryBackup {
  /// A node that acts as either the primary or the backup.
  ///
  /// The primary accepts all writes and replicates them to the backup. With `mode sync`, a write is normally
  /// acknowledged once both nodes have it. With `mode async`, it's acknowledged as soon as the primary has
  /// it, and replicated later in a batch.
  ///
  /// An operator triggers a failover with the `promote` request. The new primary starts a new epoch and
  /// serves requests alone until the other node is back and has caught up. The two are then paired again,
  /// which means that the primary waits for the backup on synchronous writes. The primary announces the
  /// pairing in a `check` message. Until that message arrives, the backup refuses promotion, because it may
  /// be missing writes.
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
    var settings: PrimaryBackup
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

    var isPrimary: Bool { disk.role == .primary }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      if isPrimary, !disk.log.isEmpty || !disk.isPaired { sendLog(&io) }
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
      if pending.last.map(isComplete) == true { replyToCompletedRequests(&io) }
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
      let erased = disk.log.records(missingFrom: entries).map(\.value)
      io.report(PrimaryBackupDecision.follow(peer, epoch: epoch, erased: erased))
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

  /// A log entry. The call number distinguishes writes of the same value.
  struct Entry: CallRecord, CustomStringConvertible {
    let value: String
    let callNumber: Int
    var description: String { value }
    var loggedCall: Int? { callNumber }
  }
}

extension PrimaryBackup.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    guard case .replicate(let entries, _, _) = self else { return false }
    return entries.contains { $0.callNumber == operation }
  }
}
