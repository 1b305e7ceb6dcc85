import Engine

/// The Raft consensus module of one server. Once an entry is committed, it stays at its log index forever.
///
/// The host node passes in messages and timers, and applies the entries that `takeNextCommitted()` returns.
///
/// This implements Figure 2 of Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm",
/// USENIX ATC 2014. Names and section numbers refer to the paper's extended version. PreVote and CheckQuorum
/// follow §9.6, §6.2 and §4.2.3 of Ongaro's dissertation (Stanford, 2014).
struct RaftServer<Host: RaftHost>: Sendable {
  typealias Message = RaftMessage<Host.Command>

  enum Role: String, Sendable { case follower, precandidate, candidate, leader }

  /// The condition for serving a read: a majority has acknowledged heartbeat `round`, and the entry at
  /// `index` has been applied.
  struct ReadIndex: Sendable {
    let round: Int
    let index: Int
  }

  let id: NodeID
  let peers: [NodeID]
  var config: RaftConfig

  // Persistent state on all servers
  private(set) var disk: RaftDisk<Host.Command>

  // Volatile state on all servers
  private(set) var commitIndex = 0
  private(set) var lastApplied = 0
  private(set) var role = Role.follower
  private(set) var leader: NodeID?
  private(set) var votes: [NodeID] = []

  // Volatile state on leaders, reinitialized after each election
  private var nextIndex: [NodeID: Int] = [:]
  private var matchIndex: [NodeID: Int] = [:]
  /// The number of the latest heartbeat round.
  private var round = 0
  /// The latest heartbeat round that each follower has acknowledged.
  private var ackedRounds: [NodeID: Int] = [:]
  /// The followers that are waiting their turn for a message. Used only if `config.sendTime` isn't zero.
  private var sendQueue: [NodeID] = []
  /// The index of the no-op entry that started this leader's term, or 0 if there is none.
  private var termStartIndex = 0
  /// When this server last heard from the leader of its term, on its monotonic clock.
  private var lastHeartbeat = Instant.zero
  /// On a leader: when each follower last replied.
  private var lastReplyTimes: [NodeID: Instant] = [:]
  /// On a leader: when it last sent a round of heartbeats.
  private var lastRoundTime = Instant.zero
  private(set) var observations = RaftObservations()

  init(id: NodeID, servers: [NodeID], config: RaftConfig, disk: RaftDisk<Host.Command>) {
    self.id = id
    self.config = config
    self.disk = disk
    peers = servers.filter { $0 != id }
    if !config.persistVotes { self.disk.votedFor = nil }
  }

  private var majority: Int { (peers.count + 1) / 2 + 1 }

  /// On a leader: the followers that had replied recently when it last sent heartbeats.
  var responsivePeers: [NodeID] {
    let window = config.heartbeatInterval * 2 + config.sendTime * peers.count
    return peers.filter { peer in
      let hasReplied = ackedRounds[peer] != nil || votes.contains(peer)
      return hasReplied && lastRoundTime - lastReplyTimes[peer, default: .zero] < window
    }
  }

  /// Returns the highest value that a majority has reached, given each peer's value and this server's own.
  private func quorumValue(of values: [NodeID: Int], including ownValue: Int) -> Int {
    (peers.map { values[$0, default: 0] } + [ownValue]).sorted(by: >)[majority - 1]
  }

  mutating func start(_ io: inout Effects<Host>) { resetElectionTimer(&io) }

  mutating func wake(_ timer: RaftTimer, _ io: inout Effects<Host>) {
    switch timer {
    case .election where role == .leader: break
    case .election: if config.preVote { becomePreCandidate(&io) } else { becomeCandidate(&io) }
    case .heartbeat where role != .leader: break
    case .heartbeat:
      if config.checkQuorum, !hasActiveQuorum(at: io.monotonic) {
        io.note("steps down: it hasn't heard from a majority for \(config.electionTimeout)")
        stepDown(&io)
      } else {
        sendHeartbeats(&io)
      }
    case .send: if role == .leader { sendNext(&io) }
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Host>) {
    if case .requestVote(let term, _) = message, config.checkQuorum, hasLiveLeader(at: io.monotonic) {
      // With CheckQuorum, a leader that loses its majority steps down on its own, so nobody needs to depose
      // it.
      io.note("ignores \(sender)'s request for a vote in term \(term): the leader is still alive")
      return
    }
    if let term = message.term, term > disk.currentTerm { becomeFollower(term: term, &io) }  // §5.1
    switch message {
    case .requestVote(let term, let lastLog):
      handleRequestVote(from: sender, term: term, lastLog: lastLog, &io)
    case .voteReply(let term, let isGranted):
      guard isGranted, role == .candidate, term == disk.currentTerm, !votes.contains(sender) else { return }
      votes.append(sender)
      if votes.count >= majority { becomeLeader(&io) }  // §5.2
    case .preVote(let term, let lastLog):
      let isGranted = term > disk.currentTerm && isUpToDate(lastLog) && !hasLiveLeader(at: io.monotonic)
      send(.preVoteReply(term: isGranted ? term : disk.currentTerm, granted: isGranted), to: sender, &io)
    case .preVoteReply(let term, let isGranted):
      guard isGranted, role == .precandidate, term == disk.currentTerm + 1 else { return }
      if !votes.contains(sender) { votes.append(sender) }
      if votes.count >= majority { becomeCandidate(&io) }
    case .appendEntries(let batch): handleAppendEntries(batch, from: sender, &io)
    case .appendReply(let term, let isMatch, let index, let round):
      guard role == .leader, term == disk.currentTerm else { return }
      lastReplyTimes[sender] = io.monotonic
      ackedRounds[sender] = max(ackedRounds[sender, default: 0], round)
      // The follower's log can be longer than the leader's if the leader's disk was wiped.
      updateProgress(of: sender, index: min(index, disk.log.count), isMatch: isMatch, &io)
    case .forward: return
    }
  }

  // MARK: Leader election (§5.2)

  /// Restarts the election timer. The timeout is randomized to make split votes rare.
  private func resetElectionTimer(_ io: inout Effects<Host>) {
    let jitter = io.random.duration(.zero...config.electionJitter)
    io.setTimer(Host.timer(.election), after: config.electionTimeout + jitter)
  }

  /// Asks whether an election could succeed, without starting a term that would depose a healthy leader.
  private mutating func becomePreCandidate(_ io: inout Effects<Host>) {
    if majority == 1 {
      becomeCandidate(&io)
      return
    }
    role = .precandidate
    leader = nil
    votes = [id]
    resetElectionTimer(&io)
    let term = disk.currentTerm + 1
    io.note("times out and asks whether it could win term \(term)")
    for peer in peers { send(.preVote(term: term, lastLog: disk.log.lastPosition), to: peer, &io) }
  }

  /// Whether this server is the leader, or has heard from one within the minimum election timeout.
  private func hasLiveLeader(at now: Instant) -> Bool {
    role == .leader || (leader != nil && now - lastHeartbeat < config.electionTimeout)
  }

  /// Whether a majority, including this leader, has replied within the minimum election timeout.
  private func hasActiveQuorum(at now: Instant) -> Bool {
    1 + peers.count { now - lastReplyTimes[$0, default: .zero] < config.electionTimeout } >= majority
  }

  /// Whether a log that ends at `lastLog` is at least as up to date as this server's (§5.4.1). Always true if
  /// the election restriction is off.
  private func isUpToDate(_ lastLog: LogPosition) -> Bool {
    !config.electionRestriction || lastLog >= disk.log.lastPosition
  }

  private mutating func becomeCandidate(_ io: inout Effects<Host>) {
    disk.currentTerm += 1
    disk.votedFor = id
    role = .candidate
    leader = nil
    votes = [id]
    observations.elections.increment(at: io.monotonic.microseconds)
    resetElectionTimer(&io)
    if votes.count >= majority {
      becomeLeader(&io)
      return
    }
    io.note("times out and starts an election for term \(disk.currentTerm)")
    for peer in peers {
      send(.requestVote(term: disk.currentTerm, lastLog: disk.log.lastPosition), to: peer, &io)
    }
  }

  private mutating func handleRequestVote(
    from candidate: NodeID, term: Int, lastLog: LogPosition, _ io: inout Effects<Host>
  ) {
    let canVote = term == disk.currentTerm && (disk.votedFor ?? candidate) == candidate  // one vote per term
    let isLogUpToDate = isUpToDate(lastLog)
    if canVote, isLogUpToDate {
      disk.votedFor = candidate
      resetElectionTimer(&io)
    } else if canVote {
      let ownLastLog = disk.log.lastPosition
      io.note("denies \(candidate) its vote: that log ends at \(lastLog), behind its own at \(ownLastLog)")
    }
    send(.voteReply(term: disk.currentTerm, granted: canVote && isLogUpToDate), to: candidate, &io)
  }

  private mutating func becomeLeader(_ io: inout Effects<Host>) {
    role = .leader
    leader = id
    nextIndex = [:]
    matchIndex = [:]
    ackedRounds = [:]
    round = 0
    sendQueue = []
    for peer in peers {
      nextIndex[peer] = disk.log.count + 1
      lastReplyTimes[peer] = io.monotonic
    }
    io.cancel(Host.timer(.election))
    io.note("wins the election for term \(disk.currentTerm) with \(votes.count) of \(peers.count + 1) votes")
    observations.termsWon.insert(disk.currentTerm)
    observations.lastTermWon = disk.currentTerm
    // A new leader doesn't know which entries are committed until it commits one from its own term (§8).
    if config.appendsNoOp { disk.log.append(RaftEntry(term: disk.currentTerm, command: nil, serial: nil)) }
    termStartIndex = config.appendsNoOp ? disk.log.count : 0
    observations.leaderPrefix = disk.log.prefix(through: disk.log.count)
    sendHeartbeats(&io)
    advanceCommitIndex()
  }

  /// Moves to a newer term that another server has reported (§5.1).
  private mutating func becomeFollower(term: Int, _ io: inout Effects<Host>) {
    if role == .leader { io.note("steps down: term \(term) is newer than its term \(disk.currentTerm)") }
    stepDown(&io)
    disk.currentTerm = term
    disk.votedFor = nil
  }

  /// Becomes a follower with no known leader, keeping the current term and vote.
  private mutating func stepDown(_ io: inout Effects<Host>) {
    if role == .leader {
      io.cancel(Host.timer(.heartbeat))
      resetElectionTimer(&io)
    }
    role = .follower
    leader = nil
    votes = []
  }

  // MARK: Log replication (§5.3), on a leader

  /// Appends a client's command to the leader's log, starts replicating it and returns its index.
  mutating func submit(_ command: Host.Command, serial: Int, _ io: inout Effects<Host>) -> Int {
    disk.log.append(RaftEntry(term: disk.currentTerm, command: command, serial: serial))
    observations.leaderPrefix = disk.log.prefix(through: disk.log.count)
    for peer in peers { replicate(to: peer, &io) }
    advanceCommitIndex()
    return disk.log.count
  }

  /// Starts a linearizable read by sending a round of heartbeats to confirm that this server is still the
  /// leader (§8).
  mutating func beginRead(_ io: inout Effects<Host>) -> ReadIndex {
    sendHeartbeats(&io)
    return ReadIndex(round: round, index: max(commitIndex, termStartIndex))
  }

  /// Whether a read that was started with `beginRead(_:)` can now be served.
  func isReady(_ read: ReadIndex) -> Bool { lastApplied >= read.index && confirmedRound >= read.round }

  /// The latest heartbeat round that a majority has acknowledged.
  var confirmedRound: Int { quorumValue(of: ackedRounds, including: round) }

  private mutating func sendHeartbeats(_ io: inout Effects<Host>) {
    round += 1
    lastRoundTime = io.monotonic
    for peer in peers { replicate(to: peer, &io) }
    io.setTimer(Host.timer(.heartbeat), after: config.heartbeatInterval)
  }

  /// Sends `peer` its next entries, or adds `peer` to `sendQueue` if sending takes time.
  private mutating func replicate(to peer: NodeID, _ io: inout Effects<Host>) {
    if config.sendTime == .zero {
      sendEntries(to: peer, &io)
      return
    }
    guard !sendQueue.contains(peer) else { return }
    sendQueue.append(peer)
    if sendQueue.count == 1 { io.setTimer(Host.timer(.send), after: config.sendTime) }
  }

  /// Sends one message to the first queued peer, and schedules the next send.
  private mutating func sendNext(_ io: inout Effects<Host>) {
    guard !sendQueue.isEmpty else { return }
    let peer = sendQueue.removeFirst()
    sendEntries(to: peer, &io)
    if nextIndex[peer, default: 1] <= disk.log.count { sendQueue.append(peer) }
    if !sendQueue.isEmpty { io.setTimer(Host.timer(.send), after: config.sendTime) }
  }

  /// Sends `peer` up to `config.maxBatchSize` entries, or a heartbeat if there are none left to send.
  private mutating func sendEntries(to peer: NodeID, _ io: inout Effects<Host>) {
    let next = nextIndex[peer, default: 1]
    let lastIndex = min(next + config.maxBatchSize - 1, disk.log.count)
    let batch = AppendEntries(
      term: disk.currentTerm, prevLog: disk.log.position(at: next - 1),
      entries: Array(disk.log.entries[(next - 1)..<lastIndex]), leaderCommit: commitIndex, round: round)
    send(.appendEntries(batch), to: peer, &io)
    nextIndex[peer] = lastIndex + 1  // if this message is lost, the next one fails the consistency check
  }

  /// Updates `nextIndex` and `matchIndex` from a follower's reply, and sends it any entries it still needs.
  private mutating func updateProgress(
    of peer: NodeID, index: Int, isMatch: Bool, _ io: inout Effects<Host>
  ) {
    let next = nextIndex[peer, default: 1]
    if isMatch {
      nextIndex[peer] = max(next, index + 1)
      matchIndex[peer] = max(matchIndex[peer, default: 0], index)
      advanceCommitIndex()
      if max(next, index + 1) <= disk.log.count { replicate(to: peer, &io) }
    } else if index + 1 < next {
      nextIndex[peer] = index + 1
      replicate(to: peer, &io)
    }
  }

  /// Commits up to the last entry that a majority has, provided that it's from the current term (§5.3,
  /// §5.4.2). The `anyTerm` commit rule drops that condition.
  private mutating func advanceCommitIndex() {
    let index = quorumValue(of: matchIndex, including: disk.log.count)
    let isFromCurrentTerm = disk.log.position(at: index).term == disk.currentTerm
    if index > commitIndex, isFromCurrentTerm || config.commitRule == .anyTerm { commitIndex = index }
  }

  // MARK: Log replication (§5.3), on a follower

  private mutating func handleAppendEntries(
    _ batch: AppendEntries<Host.Command>, from sender: NodeID, _ io: inout Effects<Host>
  ) {
    func reply(ok isMatch: Bool, index: Int, round: Int = batch.round, _ io: inout Effects<Host>) {
      send(.appendReply(term: disk.currentTerm, ok: isMatch, index: index, round: round), to: sender, &io)
    }
    if batch.term < disk.currentTerm {  // §5.1
      // The sender may have won a later term since sending this. Reply with round 0, so that it can't take
      // this stale reply as confirmation of a read in that term.
      reply(ok: false, index: disk.log.count, round: 0, &io)
      return
    }
    // A term can have two leaders only if some server voted twice. If so, the leaders ignore each other.
    if role == .leader { return }
    role = .follower
    leader = sender
    votes = []
    lastHeartbeat = io.monotonic
    resetElectionTimer(&io)
    let prevLog = batch.prevLog
    guard prevLog.index <= disk.log.count,
      !config.consistencyCheck || disk.log.position(at: prevLog.index) == prevLog
    else {
      // The consistency check failed.
      reply(ok: false, index: min(prevLog.index - 1, disk.log.count), &io)
      return
    }
    for (index, entry) in zip((prevLog.index + 1)..., batch.entries) {
      if index <= disk.log.count {
        if disk.log.position(at: index).term == entry.term { continue }
        let discardedEntries = disk.log.entries[(index - 1)...].map(\.description).joined(separator: " ")
        io.note("discards \(discardedEntries): the leader of term \(batch.term) has conflicting entries")
        disk.log.truncate(from: index)
      }
      disk.log.append(entry)
    }
    let lastNewIndex = prevLog.index + batch.entries.count
    commitIndex = max(commitIndex, min(batch.leaderCommit, lastNewIndex))
    reply(ok: true, index: lastNewIndex, &io)
  }

  /// Advances `lastApplied` and returns the entry for the host to apply to its state machine. Returns nil if
  /// every committed entry has been applied.
  mutating func takeNextCommitted() -> (index: Int, entry: RaftEntry<Host.Command>)? {
    guard lastApplied < commitIndex else { return nil }
    lastApplied += 1
    if lastApplied > observations.appliedPrefix.index {
      observations.appliedPrefix = disk.log.prefix(through: lastApplied)
      observations.appliedTerm = disk.currentTerm
    }
    return (lastApplied, disk.log.entries[lastApplied - 1])
  }

  /// Copies `observations` from the process that ran here before a crash.
  mutating func inheritObservations(from previous: Self) { observations = previous.observations }

  private func send(_ message: Message, to peer: NodeID, _ io: inout Effects<Host>) {
    io.send(Host.message(message), to: peer)
  }
}

/// The timers of a Raft server. `send` paces the leader's messages when sending takes time.
enum RaftTimer: String, CaseIterable, NamedKinds { case election, heartbeat, send }

/// The persistent state of Figure 2.
struct RaftDisk<Command: CustomStringConvertible & Sendable>: Inspectable, Sendable {
  var currentTerm = 0
  var votedFor: NodeID?
  var log = RaftLog<Command>()

  var fields: [Field] {
    [
      Field(name: "term", value: .int(currentTerm)),
      Field(name: "voted for", value: votedFor.map(Value.node) ?? .none),
      Field(name: "log", value: log.displayValue),
    ]
  }
}
