import Engine

/// The Raft consensus module of one server. Once an entry is committed, it stays at its log index forever.
///
/// A follower that stops hearing from a leader starts a new term and asks for votes. With a majority, it
/// leads: it appends commands to its log, copies them to the others, and commits them once a majority has
/// them. Any two majorities overlap, so every later election involves a server that has those entries, and
/// the rules in VoteObjection.swift keep it from voting for a candidate that lacks them.
///
/// A leader counts copies only of entries from its own term, because an older entry can be overwritten even
/// after it reaches a majority. Older entries are committed along with the first new one (§5.4.2).
///
/// The host node passes in messages and timers, and applies the entries that `takeNextCommitted()` returns.
/// Nothing here syncs `disk`, because the engine saves it after each handler, before sending that handler's
/// messages. A real server has to call `fsync` at that point.
///
/// Read RaftMessage.swift and RaftLog.swift first, and then start at `wake` and `receive` below. After that,
/// see VoteObjection.swift, ReplicationProgress.swift and the host, RaftStore.swift.
///
/// This implements Figure 2 of Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm",
/// USENIX ATC 2014. Names and section numbers refer to the paper's extended version. PreVote and CheckQuorum
/// follow §9.6, §6.2 and §4.2.3 of Ongaro's dissertation (Stanford, 2014), and membership changes follow its
/// chapter 4.
struct RaftServer<Host: RaftHost>: Sendable {
  typealias Message = RaftMessage<Host.Command>

  enum Role: String, Sendable { case follower, precandidate, candidate, leader }

  let id: NodeID
  private let initialMembership: RaftMembership
  var config: RaftConfig

  // Persistent state on all servers
  private(set) var disk: RaftDisk<Host.Command>
  var refusals: RefusalLog {
    get { disk.refusals }
    set { disk.refusals = newValue }
  }

  // Volatile state on all servers
  private(set) var commitIndex = 0
  private(set) var lastApplied = 0
  private(set) var role = Role.follower
  private(set) var leader: NodeID?
  private(set) var votes: [NodeID] = []

  // Volatile state on leaders, reinitialized after each election
  /// The servers that get the log: the other members, and those whose removal isn't committed yet.
  private(set) var peers: [NodeID] = []
  private(set) var lease = LeaderLease()
  private(set) var progress = ReplicationProgress()
  /// The number of the latest heartbeat round.
  private var round = 0
  /// The latest heartbeat round that each follower has acknowledged.
  private(set) var ackedRounds: [NodeID: Int] = [:]
  /// The followers that are waiting their turn for a message. Used only if `config.sendTime` isn't zero.
  private var sendQueue: [NodeID] = []
  /// The index of the no-op entry that started this leader's term, or 0 if there is none.
  private var termStartIndex = 0
  /// When this server last heard from the leader of its term, or else started, on its monotonic clock.
  private(set) var lastHeartbeat = Instant.zero
  /// On a leader: when each follower last replied.
  private(set) var lastReplyTimes: [NodeID: Instant] = [:]
  /// On a leader: when it last sent a round of heartbeats.
  private(set) var lastRoundTime = Instant.zero
  private(set) var observations = RaftObservations()

  init(id: NodeID, membership: RaftMembership, config: RaftConfig, disk: RaftDisk<Host.Command>) {
    self.id = id
    self.config = config
    self.disk = disk
    initialMembership = membership
    commitIndex = disk.log.compactedCount
    if !config.persistVotes { self.disk.votedFor = nil }
  }

  /// The latest membership in the log. A server uses it whether or not it's committed (§6).
  var membership: RaftMembership { disk.log.membership(at: disk.log.count) ?? initialMembership }

  private var otherVoters: [NodeID] { membership.allVoters.filter { $0 != id } }
  var hasWonVote: Bool { membership.hasQuorum(where: votes.contains) }

  /// Returns the highest value that a majority has reached, given each peer's value and this server's own.
  private func quorumValue(of values: [NodeID: Int], including ownValue: Int) -> Int {
    membership.quorumValue { $0 == id ? ownValue : values[$0, default: 0] }
  }

  mutating func start(_ io: inout Effects<Host>) {
    lastHeartbeat = io.monotonic
    resetElectionTimer(&io)
  }

  mutating func wake(_ timer: RaftTimer, _ io: inout Effects<Host>) {
    switch timer {
    case .election where role == .leader: break
    case .election where !mayCampaign: stepDown(&io)
    case .election:
      if role != .follower { observations.failedCampaignCount += 1 }
      if config.preVote { becomePreCandidate(&io) } else { becomeCandidate(&io) }
    case .heartbeat where role != .leader: break
    case .heartbeat:
      if config.checkQuorum, !hasActiveQuorum(at: io.monotonic) {
        io.report(RaftDecision.loseQuorum(after: config.electionTimeout))
        stepDown(&io)
      } else {
        sendHeartbeats(&io)
      }
    case .send: if role == .leader { sendNext(&io) }
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Host>) {
    if case .requestVote(let term, _) = message, protectsLeader(at: io.monotonic) {
      io.report(RaftDecision.ignoreCandidate(sender, term: term))
      return
    }
    if let term = message.term, term > disk.currentTerm { adoptTerm(term, reportedBy: sender, &io) }
    switch message {
    case .requestVote(let term, let lastLog):
      handleRequestVote(from: sender, term: term, lastLog: lastLog, &io)
    case .voteReply(let term, let isGranted):
      // Counting a duplicate, or a vote from an earlier term, could elect a leader without a majority.
      guard isGranted, role == .candidate, term == disk.currentTerm, !votes.contains(sender) else { return }
      votes.append(sender)
      if hasWonVote { becomeLeader(&io) }  // §5.2
    case .preVote(let term, let lastLog):
      let objection = objectionToPreVote(term: term, lastLog: lastLog, at: io.monotonic)
      if let objection { io.report(RaftDecision.denyPreVote(sender, objection)) }
      let isGranted = objection == nil
      send(.preVoteReply(term: isGranted ? term : disk.currentTerm, granted: isGranted), to: sender, &io)
    case .preVoteReply(let term, let isGranted):
      guard isGranted, role == .precandidate, term == disk.currentTerm + 1 else { return }
      if !votes.contains(sender) { votes.append(sender) }
      if hasWonVote { becomeCandidate(&io) }
    case .appendEntries(let batch): handleAppendEntries(batch, from: sender, &io)
    case .appendReply(let term, let isMatch, let index, let round):
      // A reply from an earlier term may vouch for entries that have since been overwritten.
      guard role == .leader, term == disk.currentTerm else { return }
      lastReplyTimes[sender] = io.monotonic
      if round > ackedRounds[sender, default: 0] { observations.roundReceipts[sender] = io.receipt }
      ackedRounds[sender] = max(ackedRounds[sender, default: 0], round)
      if config.readMode == .lease { lease.confirm(round: confirmedRound) }
      // The follower's log can be longer than the leader's if the leader's disk was wiped.
      updateProgress(of: sender, index: min(index, disk.log.count), isMatch: isMatch, &io)
    case .forward: return
    }
  }

  // MARK: Leader election (§5.2)

  /// Whether this server is a voter. Until its removal is committed, the cluster may need it to lead.
  var mayCampaign: Bool {
    membership.isVoter(id) || (membershipIndex > commitIndex && previousMembership.isVoter(id))
  }

  /// Restarts the election timer. The timeout is randomized to make split votes rare.
  private func resetElectionTimer(_ io: inout Effects<Host>) {
    let jitter = io.random.duration(.zero...config.electionJitter)
    io.setTimer(Host.timer(.election), after: config.electionTimeout + jitter)
  }

  /// Asks whether an election could succeed, without starting a term that would depose a healthy leader.
  private mutating func becomePreCandidate(_ io: inout Effects<Host>) {
    if membership.hasQuorum(where: { $0 == id }) {
      becomeCandidate(&io)
      return
    }
    let reason = reasonToCampaign(at: io.monotonic)
    role = .precandidate
    leader = nil
    votes = [id]
    resetElectionTimer(&io)
    let term = disk.currentTerm + 1
    io.report(RaftDecision.askForPreVotes(term: term, reason))
    for peer in otherVoters { send(.preVote(term: term, lastLog: disk.log.lastPosition), to: peer, &io) }
  }

  /// Whether a majority, including this leader, has replied within the minimum election timeout.
  private func hasActiveQuorum(at now: Instant) -> Bool {
    membership.hasQuorum { $0 == id || now - lastReplyTimes[$0, default: .zero] < config.electionTimeout }
  }

  private mutating func becomeCandidate(_ io: inout Effects<Host>) {
    let reason = reasonToCampaign(at: io.monotonic)
    disk.currentTerm += 1
    disk.votedFor = id
    role = .candidate
    leader = nil
    votes = [id]
    resetElectionTimer(&io)
    if hasWonVote {
      becomeLeader(&io)
      return
    }
    io.report(RaftDecision.startElection(term: disk.currentTerm, reason))
    for peer in otherVoters {
      send(.requestVote(term: disk.currentTerm, lastLog: disk.log.lastPosition), to: peer, &io)
    }
  }

  private mutating func handleRequestVote(
    from candidate: NodeID, term: Int, lastLog: LogPosition, _ io: inout Effects<Host>
  ) {
    let objection = objection(to: candidate, term: term, lastLog: lastLog)
    if let objection {
      io.report(RaftDecision.denyVote(candidate, objection))
    } else {
      if lastLog < disk.log.lastPosition { io.report(RaftDecision.voteForOlderLog(candidate)) }
      if let decision = secondVote(for: candidate) { io.report(decision) }
      disk.votedFor = candidate
      // Only a granted vote resets the timer. Otherwise, a candidate whose log is too old to win could keep
      // postponing the campaigns of the servers that can.
      resetElectionTimer(&io)
    }
    send(.voteReply(term: disk.currentTerm, granted: objection == nil), to: candidate, &io)
  }

  private mutating func becomeLeader(_ io: inout Effects<Host>) {
    role = .leader
    leader = id
    progress = ReplicationProgress()
    ackedRounds = [:]
    round = 0
    sendQueue = []
    lease = LeaderLease()
    peers = []
    addPeers(membership.members + (membershipIndex > commitIndex ? previousMembership.members : []), &io)
    io.cancel(Host.timer(.election))
    let voterCount = membership.allVoters.count
    io.report(RaftDecision.win(term: disk.currentTerm, voteCount: votes.count, voterCount: voterCount))
    observations.termsWon.insert(disk.currentTerm)
    observations.lastTermWon = disk.currentTerm
    // A new leader doesn't know which entries are committed until it commits one from its own term (§8).
    if config.appendsNoOp { disk.log.append(RaftEntry(term: disk.currentTerm)) }
    termStartIndex = config.appendsNoOp ? disk.log.count : 0
    observations.leaderPrefix = disk.log.prefix(through: disk.log.count)
    sendHeartbeats(&io)
    advanceCommitIndex(&io)
  }

  /// Moves to a newer term that another server has reported (§5.1). A voter that stayed in the old term could
  /// help the old leader commit entries that the new one doesn't have.
  /// The sender isn't necessarily the new leader, so this server follows nobody until it hears from one.
  private mutating func adoptTerm(_ term: Int, reportedBy sender: NodeID, _ io: inout Effects<Host>) {
    if role == .leader {
      observations.deposers[disk.currentTerm] = sender
      io.report(RaftDecision.yieldToLaterTerm(term, of: sender, ownTerm: disk.currentTerm))
    }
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
    append(RaftEntry(term: disk.currentTerm, command: command, serial: serial), &io)
    return disk.log.count
  }

  private mutating func append(_ entry: RaftEntry<Host.Command>, _ io: inout Effects<Host>) {
    disk.log.append(entry)
    observations.leaderPrefix = disk.log.prefix(through: disk.log.count)
    for peer in peers { replicate(to: peer, &io) }
    advanceCommitIndex(&io)
  }

  /// Starts a linearizable read. Unless this server has a lease, it sends a round of heartbeats to confirm
  /// that it's still the leader (§8). A deposed leader could miss writes that its successor has committed.
  mutating func beginRead(_ io: inout Effects<Host>) -> ReadIndex {
    let hasLease = config.readMode == .lease && lease.timeLeft(at: io.monotonic) > .zero
    if !hasLease { sendHeartbeats(&io) }
    return ReadIndex(round: hasLease ? 0 : round, index: max(commitIndex, termStartIndex))
  }

  /// Whether a read that was started with `beginRead(_:)` can now be served.
  func isReady(_ read: ReadIndex) -> Bool { lastApplied >= read.index && confirmedRound >= read.round }

  /// The latest heartbeat round that a majority has acknowledged.
  var confirmedRound: Int { quorumValue(of: ackedRounds, including: round) }

  private mutating func sendHeartbeats(_ io: inout Effects<Host>) {
    round += 1
    lastRoundTime = io.monotonic
    if config.readMode == .lease { lease.begin(round: round, at: io.monotonic, length: config.leaseLength) }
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
    if progress.hasUnsentEntries(for: peer, in: disk.log) { sendQueue.append(peer) }
    if !sendQueue.isEmpty { io.setTimer(Host.timer(.send), after: config.sendTime) }
  }

  private mutating func sendEntries(to peer: NodeID, _ io: inout Effects<Host>) {
    let batch = progress.takeBatch(
      for: peer, from: disk, maxSize: config.maxBatchSize, leaderCommit: commitIndex, round: round)
    send(.appendEntries(batch), to: peer, &io)
  }

  /// Updates `nextIndex` and `matchIndex` from a follower's reply, and sends it any entries it still needs.
  private mutating func updateProgress(
    of peer: NodeID, index: Int, isMatch: Bool, _ io: inout Effects<Host>
  ) {
    if isMatch {
      progress.recordMatch(of: peer, through: index, receipt: io.receipt)
      advanceCommitIndex(&io)
      if progress.hasUnsentEntries(for: peer, in: disk.log) { replicate(to: peer, &io) }
    } else if progress.backUp(peer, toFollow: index) {
      replicate(to: peer, &io)
    }
  }

  /// Commits up to the last entry that a majority has, provided that it's from the current term (§5.3,
  /// §5.4.2). The `anyTerm` commit rule drops that condition.
  ///
  /// An older entry isn't safe even on a majority: a server whose log ends in a later term may still win an
  /// election and overwrite it (Figure 8). Once a majority has an entry from this term, no server without it
  /// can win, so that commits everything before it too.
  private mutating func advanceCommitIndex(_ io: inout Effects<Host>) {
    guard commitIndex < disk.log.count else { return }
    let index = quorumValue(of: progress.matchIndex, including: disk.log.count)
    guard index > commitIndex else { return }
    guard disk.log[index].term == disk.currentTerm || config.commitRule == .anyTerm else { return }
    if disk.log[commitIndex + 1].term < disk.currentTerm {
      io.report(disk.log.committing(commitIndex + 1...index, inheritedBy: disk.currentTerm))
    }
    if disk.log[index].term < disk.currentTerm {
      io.report(RaftDecision.commitByCounting(disk.log.position(at: index)))
    }
    commitIndex = index
  }

  // MARK: Membership changes (§6), on a leader

  private var membershipIndex: Int { disk.log.membershipIndexes.last ?? 0 }
  private var previousMembership: RaftMembership {
    disk.log.membership(at: membershipIndex - 1) ?? initialMembership
  }

  /// Whether this leader may start a change. The last one must be committed, and so must an entry from this
  /// term, which rules out any change that an earlier leader started and this one hasn't seen. Otherwise,
  /// memberships that are two changes apart could both be in use, and their majorities needn't overlap.
  var isMembershipSettled: Bool {
    commitIndex >= membershipIndex && (hasCommittedInOwnTerm || !config.changesInOwnTerm)
  }

  var hasCommittedInOwnTerm: Bool {
    disk.log.position(at: min(commitIndex, disk.log.count)).term == disk.currentTerm
  }

  /// Finishes the change that's under way, or else takes the next step toward `change`, if it's time to.
  mutating func advanceMembership(toward change: MembershipChange?, _ io: inout Effects<Host>) {
    guard role == .leader, isMembershipSettled else { return }
    let current = membership
    // A last message tells the removed servers that their removal is committed.
    for peer in peers where !current.isMember(peer) || !current.isVoter(id) { sendEntries(to: peer, &io) }
    peers.removeAll { !current.isMember($0) }
    guard current.isVoter(id) else {
      io.report(RaftDecision.leaveCluster)
      return stepDown(&io)
    }
    let step = change.flatMap { current.step(toward: $0, config, isCaughtUp: isCaughtUp) }
    guard let next = current.isJoint ? current.leavingJoint : step else { return }
    io.report(RaftDecision.changeMembership(next))
    addPeers(next.members, &io)
    append(RaftEntry(term: disk.currentTerm, membership: next), &io)
  }

  /// Whether a learner knows that it's a member, and is at most a few entries behind.
  private func isCaughtUp(_ learner: NodeID) -> Bool {
    progress.matchIndex[learner, default: 0] >= max(1, membershipIndex, commitIndex - 4)
  }

  private mutating func addPeers(_ servers: [NodeID], _ io: inout Effects<Host>) {
    for peer in servers where peer != id && !peers.contains(peer) {
      peers.append(peer)
      progress.add(peer, after: disk.log.count)
      lastReplyTimes[peer] = io.monotonic
    }
  }

  // MARK: Log replication (§5.3), on a follower

  private mutating func handleAppendEntries(
    _ batch: AppendEntries<Host.Command>, from sender: NodeID, _ io: inout Effects<Host>
  ) {
    func reply(ok isMatch: Bool, index: Int, round: Int = batch.round, _ io: inout Effects<Host>) {
      send(.appendReply(term: disk.currentTerm, ok: isMatch, index: index, round: round), to: sender, &io)
    }
    // A deposed leader must be refused, or it could overwrite entries that its successor has committed.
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
    // Installing a snapshot that the log already covers would erase the acknowledged entries after it.
    if let snapshot = batch.snapshot, !disk.log.contains(prevLog) {
      io.report(RaftDecision.installSnapshot(entryCount: prevLog.index, from: sender))
      disk.log.install(snapshot)
      observations.installedSnapshotCount += 1
      commitIndex = max(commitIndex, prevLog.index)
    }
    guard prevLog.index <= disk.log.count, !config.consistencyCheck || disk.log.contains(prevLog) else {
      // The consistency check failed. Appending anyway could leave another leader's entries before the new
      // ones, and this server would apply different commands from everyone else.
      reply(ok: false, index: min(prevLog.index - 1, disk.log.count), &io)
      return
    }
    if !config.consistencyCheck, !disk.log.contains(prevLog) {
      io.report(RaftDecision.acceptMismatch(index: prevLog.index, leader: sender))
    }
    for (index, entry) in zip((prevLog.index + 1)..., batch.entries) {
      if index <= disk.log.count {
        // Truncate only on a conflict, or a delayed message could erase entries that the leader has counted.
        if index <= disk.log.compactedCount || disk.log[index].term == entry.term { continue }
        io.report(disk.log.discarding(from: index, for: sender, term: batch.term))
        disk.log.truncate(from: index)
      }
      disk.log.append(entry)
    }
    let lastNewIndex = prevLog.index + batch.entries.count
    // Anything past `lastNewIndex` may be left over from an old leader, so `leaderCommit` doesn't cover it.
    commitIndex = max(commitIndex, min(batch.leaderCommit, lastNewIndex))
    reply(ok: true, index: lastNewIndex, &io)
  }

  // MARK: The state machine

  /// Compacts the log if enough entries have been applied to `state` since the last snapshot (§7).
  mutating func takeSnapshotIfDue(of state: KeyValueState) {
    let isDue =
      config.snapshotInterval > 0 && lastApplied >= disk.log.compactedCount + config.snapshotInterval
    if isDue, lastApplied <= disk.log.count { disk.log.compact(through: lastApplied, into: state) }
  }

  /// Returns the snapshot's state for the host to load, if the snapshot is ahead of the state machine.
  mutating func takeSnapshotToLoad() -> KeyValueState? {
    guard lastApplied < disk.log.compactedCount else { return nil }
    lastApplied = disk.log.compactedCount
    return disk.log.snapshot.state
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
    return (lastApplied, disk.log[lastApplied])
  }

  /// Copies `observations` from the process that ran here before a crash.
  mutating func inheritObservations(from previous: Self) {
    observations = previous.observations
    observations.voteBeforeCrash = previous.disk.vote ?? observations.voteBeforeCrash
  }

  private func send(_ message: Message, to peer: NodeID, _ io: inout Effects<Host>) {
    io.send(Host.message(message), to: peer)
  }
}
