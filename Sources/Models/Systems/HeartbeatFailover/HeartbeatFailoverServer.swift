import Engine

extension HeartbeatFailover {
  /// A replica, which acts as the primary, a backup or a candidate.
  ///
  /// The primary handles all requests and sends heartbeats, and a backup takes over when the heartbeats stop.
  /// With `rule alone`, a backup promotes itself unilaterally and the primary acknowledges writes
  /// immediately, which is the classic split-brain bug. With `rule majority`, a backup needs a majority of
  /// votes to take over, and the primary responds only once a majority has its log. As a result, no
  /// acknowledged write is lost and no read is stale.
  ///
  /// Each failover starts a new epoch, which is like a Raft term. A node never replaces its log with one from
  /// an earlier epoch, and it votes only for a candidate whose log is at least as up to date as its own. Logs
  /// are compared by the epoch of the primary they came from, then by length. The primary also uses the log
  /// to recognize requests it has already executed. With `dedupe off` it skips that check, so a request that
  /// the network duplicates is written twice.
  struct Server: Node {
    typealias Request = KeyValueRequest

    enum Role: String, Sendable { case primary, backup, candidate }

    enum Message: NamedKinds {
      /// `count` is the length of the primary's log, and `round` numbers the heartbeats.
      case heartbeat(epoch: Int, count: Int, round: Int)
      case replicate(epoch: Int, index: Int, entry: Entry)
      /// The primary's entire log, sent after a failover or when a backup has fallen behind.
      case syncLog(epoch: Int, entries: CallLog<Entry>)
      /// `count` is how many entries of this epoch's log the sender has, or `missingLog`.
      case ack(epoch: Int, count: Int, round: Int)
      case requestVote(epoch: Int, logEpoch: Int, count: Int)
      case vote(epoch: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, promote }

    /// The state that survives a crash, unless `persist` is off.
    struct Disk: Sendable {
      var epoch = 0
      /// The epoch of the primary that this log came from.
      var logEpoch = 0
      /// That primary. With `rule alone`, an epoch can have several, each with a log of its own.
      var logSource: NodeID?
      var votedFor: NodeID?
      var log: CallLog<Entry> = []
      var refusals = RefusalLog()

      func hasLog(of primary: NodeID, in epoch: Int) -> Bool { logEpoch == epoch && logSource == primary }
    }

    /// A response that's held back until a majority has acknowledged `logLength` entries and heartbeat
    /// `round`.
    private struct PendingReply: Sendable {
      let call: CallID
      let logLength: Int
      let round: Int
      let response: Value
    }

    /// The entry count that a backup reports when it doesn't have the current epoch's log yet.
    private static let missingLog = -1

    let id: NodeID
    let nodes: [NodeID]
    var settings: HeartbeatFailover
    private(set) var disk: Disk
    private(set) var role: Role
    private(set) var primary: NodeID?
    private(set) var votes: [NodeID] = []
    /// The number of the latest heartbeat that this node has sent.
    private var round = 0
    /// On the primary: how many entries each node has acknowledged, by node index.
    private var ackedCounts: [Int]
    /// On the primary: the latest heartbeat round that each node has acknowledged, by node index.
    private var ackedRounds: [Int]
    private var pendingReplies: [PendingReply] = []
    private var keyIndex = KeyIndex()
    /// On a backup: when it last restarted its failover timer.
    private var waitingSince = Instant.zero

    init(id: NodeID, nodes: [NodeID], settings: HeartbeatFailover, disk: Disk, primary: NodeID?) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      self.primary = primary
      role = primary == id ? .primary : .backup
      ackedCounts = nodes.map { _ in primary == id ? 0 : Self.missingLog }
      ackedRounds = nodes.map { _ in 0 }
    }

    private var peers: [NodeID] { nodes.filter { $0 != id } }
    private var majority: Int { nodes.count / 2 + 1 }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      if role == .primary { sendHeartbeats(&io) } else { resetFailoverTimer(&io) }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      let redirect = Value.redirect(to: primary)
      switch request {
      case .read(let key):
        guard role == .primary else { return io.reply(redirect, to: call, .refused) }
        let values = keyIndex.values(of: key, in: disk.log)
        if settings.rule == .alone {
          io.reply(.list(values), to: call)
          return
        }
        round += 1
        pendingReplies.append(
          PendingReply(call: call, logLength: disk.log.count, round: round, response: .list(values)))
        for peer in peers { io.send(currentHeartbeat, to: peer) }
      case .write(let key, let value):
        guard disk.refusals.admit(call, unless: role == .primary ? nil : redirect, &io) else { return }
        let index = appendAndReplicate(Entry(key: key, value: value, callNumber: call.number), &io)
        if settings.rule == .alone {
          io.reply(.none, to: call)
          return
        }
        pendingReplies.append(PendingReply(call: call, logLength: index + 1, round: 0, response: .none))
      }
      sendConfirmedReplies(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let epoch, let count, let round):
        guard follow(sender, epoch: epoch, &io) else { return }
        let storedCount = disk.hasLog(of: sender, in: epoch) ? disk.log.count : Self.missingLog
        io.send(.ack(epoch: epoch, count: min(storedCount, count), round: round), to: sender)
      case .replicate(let epoch, let index, let entry):
        guard follow(sender, epoch: epoch, &io) else { return }
        if disk.hasLog(of: sender, in: epoch), index == disk.log.count { disk.log.append(entry) }
        let storedCount = disk.hasLog(of: sender, in: epoch) ? disk.log.count : Self.missingLog
        io.send(.ack(epoch: epoch, count: storedCount, round: 0), to: sender)
      case .syncLog(let epoch, let entries):
        guard follow(sender, epoch: epoch, &io) else { return }
        adoptLog(entries, from: sender, epoch: epoch, &io)
        io.send(.ack(epoch: epoch, count: disk.log.count, round: 0), to: sender)
      case .ack(let epoch, let count, let round):
        if epoch > disk.epoch {
          stepDown(epoch: epoch, &io)
          return
        }
        guard role == .primary, epoch == disk.epoch else { return }
        ackedCounts[sender.index] = max(ackedCounts[sender.index], count)
        ackedRounds[sender.index] = max(ackedRounds[sender.index], round)
        // Resend the whole log if the backup lacks this epoch's log, or is still behind when it acknowledges
        // a heartbeat. Only heartbeat acks have a nonzero round.
        if count < disk.log.count, round > 0 || count == Self.missingLog {
          io.send(.syncLog(epoch: epoch, entries: disk.log), to: sender)
        }
        sendConfirmedReplies(&io)
      case .requestVote(let epoch, let logEpoch, let count):
        handleRequestVote(from: sender, epoch: epoch, logEpoch: logEpoch, count: count, &io)
      case .vote(let epoch):
        guard role == .candidate, epoch == disk.epoch, !votes.contains(sender) else { return }
        votes.append(sender)
        guard votes.count >= majority else { return }
        io.report(HeartbeatFailoverDecision.win(votes: votes.count, of: nodes.count, epoch: epoch))
        becomePrimary(&io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .heartbeat: if role == .primary { sendHeartbeats(&io) }
      case .promote: if role != .primary { startFailover(&io) }
      }
    }

    // MARK: The primary

    private var currentHeartbeat: Message {
      .heartbeat(epoch: disk.epoch, count: disk.log.count, round: round)
    }

    private mutating func sendHeartbeats(_ io: inout Effects<Self>) {
      round += 1
      io.broadcast(currentHeartbeat, to: peers)
      io.setTimer(.heartbeat, after: settings.heartbeat)
    }

    /// Appends an entry to the log, sends it to the backups and returns its index.
    ///
    /// With `dedupe` on, a repeated request isn't appended again, and this returns the index of its existing
    /// entry.
    private mutating func appendAndReplicate(_ entry: Entry, _ io: inout Effects<Self>) -> Int {
      if settings.dedupe, let number = entry.callNumber, let index = disk.log.lastIndex(ofCall: number) {
        return index
      }
      disk.log.append(entry)
      let index = disk.log.count - 1
      for peer in peers { io.send(.replicate(epoch: disk.epoch, index: index, entry: entry), to: peer) }
      return index
    }

    /// Sends each pending response once a majority has acknowledged its log entries and heartbeat round. With
    /// `rule alone`, sends them all.
    private mutating func sendConfirmedReplies(_ io: inout Effects<Self>) {
      pendingReplies = pendingReplies.filter { reply in
        let confirmers = peers.filter {
          ackedCounts[$0.index] >= reply.logLength && ackedRounds[$0.index] >= reply.round
        }
        let isConfirmed = settings.rule == .alone || confirmers.count + 1 >= majority
        if isConfirmed { io.reply(reply.response, to: reply.call) }
        return !isConfirmed
      }
    }

    private mutating func becomePrimary(_ io: inout Effects<Self>) {
      role = .primary
      primary = id
      disk.logEpoch = disk.epoch
      disk.logSource = id
      ackedCounts = nodes.map { _ in Self.missingLog }
      ackedRounds = nodes.map { _ in 0 }
      io.cancel(.promote)
      io.report(HeartbeatFailoverDecision.takeOver(epoch: disk.epoch))
      io.broadcast(.syncLog(epoch: disk.epoch, entries: disk.log), to: peers)  // StartView (VR Revisited)
      sendHeartbeats(&io)
    }

    // MARK: Backups

    /// Restarts the failover timer.
    ///
    /// Timeouts are staggered so that backups don't compete: the first waits `promote_after`, the second
    /// twice as long, and so on. If the primary is unknown, every node counts as a backup.
    private mutating func resetFailoverTimer(_ io: inout Effects<Self>) {
      let backups = nodes.filter { $0 != primary }
      let rank = primary == nil ? id.index + 1 : (backups.firstIndex(of: id) ?? id.index) + 1
      io.setTimer(.promote, after: settings.promoteAfter * rank)
      waitingSince = io.monotonic
    }

    /// Starts a new epoch, and either takes over immediately or calls an election.
    private mutating func startFailover(_ io: inout Effects<Self>) {
      let silence = io.monotonic - waitingSince
      disk.epoch += 1
      disk.votedFor = id
      votes = [id]
      primary = nil
      if settings.rule == .alone {
        io.report(HeartbeatFailoverDecision.promoteSelf(epoch: disk.epoch, silence: silence))
        becomePrimary(&io)
        return
      }
      role = .candidate
      io.report(HeartbeatFailoverDecision.requestVotes(epoch: disk.epoch, silence: silence))
      io.broadcast(
        .requestVote(epoch: disk.epoch, logEpoch: disk.logEpoch, count: disk.log.count), to: peers)
      resetFailoverTimer(&io)
    }

    private mutating func handleRequestVote(
      from candidate: NodeID, epoch: Int, logEpoch: Int, count: Int, _ io: inout Effects<Self>
    ) {
      if epoch > disk.epoch { stepDown(epoch: epoch, &io) }
      let isUpToDate = (logEpoch, count) >= (disk.logEpoch, disk.log.count)
      if !isUpToDate { io.report(HeartbeatFailoverDecision.refuseVote(candidate)) }
      guard epoch == disk.epoch, isUpToDate, (disk.votedFor ?? candidate) == candidate, role != .primary
      else {
        return
      }
      disk.votedFor = candidate  // one vote per epoch
      resetFailoverTimer(&io)
      io.send(.vote(epoch: epoch), to: candidate)
    }

    /// Follows `sender` as the primary and returns true. Returns false if `sender` has been superseded.
    ///
    /// A sender from an older epoch is told the current epoch, so that it steps down.
    private mutating func follow(_ sender: NodeID, epoch: Int, _ io: inout Effects<Self>) -> Bool {
      if epoch < disk.epoch {
        io.send(.ack(epoch: disk.epoch, count: Self.missingLog, round: 0), to: sender)
        return false
      }
      if epoch > disk.epoch { stepDown(epoch: epoch, &io) }
      // Only `rule alone` can produce two primaries in one epoch. The lower ID wins.
      if role == .primary {
        if id < sender { return false }
        stepDown(epoch: epoch, &io)
      }
      role = .backup
      primary = sender
      resetFailoverTimer(&io)
      return true
    }

    private mutating func stepDown(epoch: Int, _ io: inout Effects<Self>) {
      let wasPrimary = role == .primary
      if wasPrimary { io.report(HeartbeatFailoverDecision.stepDown(from: disk.epoch, to: epoch)) }
      if epoch > disk.epoch { disk.votedFor = nil }
      disk.epoch = epoch
      role = .backup
      primary = nil
      votes = []
      pendingReplies = []
      io.cancel(.heartbeat)
      // Don't reset a backup's timer. Otherwise, a candidate that can't win could postpone failover forever
      // by requesting votes in ever higher epochs.
      if wasPrimary { resetFailoverTimer(&io) }
    }

    /// Replaces the local log with the primary's, discarding any entries that the primary doesn't have.
    private mutating func adoptLog(
      _ entries: CallLog<Entry>, from sender: NodeID, epoch: Int, _ io: inout Effects<Self>
    ) {
      // Ignore a delayed, outdated copy.
      if disk.hasLog(of: sender, in: epoch), entries.count < disk.log.count { return }
      let discardedEntries = disk.log.records(missingFrom: entries)
      if !discardedEntries.isEmpty { io.report(HeartbeatFailoverDecision.discard(discardedEntries)) }
      disk.log = entries
      disk.logEpoch = epoch
      disk.logSource = sender
    }

    // MARK: Lookups

    /// The values in a log by key, so that a read only has to look at the entries since the last one.
    private struct KeyIndex: Sendable {
      private var indexedLog = CallLog<Entry>()
      private var valuesByKey: [String: [Value]] = [:]

      mutating func values(of key: String, in log: CallLog<Entry>) -> [Value] {
        if !log.hasPrefix(indexedLog) { self = KeyIndex() }
        for entry in log[indexedLog.count...] {
          valuesByKey[entry.key, default: []].append(.text(entry.value))
        }
        indexedLog = log
        return valuesByKey[key] ?? []
      }
    }

    /// On the primary: whether others have voted for it, and none has taken its log yet.
    var hasJustWon: Bool { votes.count > 1 && ackedCounts.allSatisfy { $0 == Self.missingLog } }

    /// The request whose response has been waiting longest for a majority.
    var oldestPendingCall: CallID? { pendingReplies.first?.call }
  }
}

extension HeartbeatFailover.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    if case .replicate(_, _, let entry) = self { entry.callNumber == operation } else { false }
  }
}
