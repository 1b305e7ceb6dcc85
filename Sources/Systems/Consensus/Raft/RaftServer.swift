import Engine

/// The Raft consensus module of one server. Once an entry is committed, it stays at its log index forever.
///
/// The host node passes in messages and timers, and applies the entries that `nextCommitted()` returns.
///
/// This implements Figure 2 of Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm",
/// USENIX ATC 2014. Names and section numbers refer to the extended version. PreVote and CheckQuorum follow
/// §9.6, §6.2 and §4.2.3 of Ongaro's dissertation (Stanford, 2014).
struct RaftServer<Host: RaftHost>: Sendable {
  typealias Message = RaftMessage<Host.Command>

  enum Role: String, Sendable { case follower, precandidate, candidate, leader }

  /// The condition for serving a read: a majority has acknowledged heartbeat `round`, and the entry at
  /// `index` has been applied.
  struct ReadPoint: Sendable {
    let round: Int
    let index: Int
  }

  let id: NodeID
  let peers: [NodeID]
  var rules: RaftRules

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
  private var answered: [NodeID: Int] = [:]
  /// The followers that are waiting their turn for a message. Used only if `config.sendTime` isn't zero.
  private var unsent: [NodeID] = []
  /// The index of the no-op entry that started this leader's term, or 0 if there is none.
  private var firstIndex = 0
  /// When this server last heard from the leader of its term, on its monotonic clock.
  private var lastHeartbeat = Instant.zero
  /// On a leader: when each follower last replied.
  private var lastAnswer: [NodeID: Instant] = [:]
  private(set) var measures = RaftMeasures()

  init(id: NodeID, servers: [NodeID], rules config: RaftRules, disk: RaftDisk<Host.Command>) {
    self.id = id
    self.rules = config
    self.disk = disk
    peers = servers.filter { $0 != id }
    if !config.persistVotes { self.disk.votedFor = nil }
  }

  private var majority: Int { (peers.count + 1) / 2 + 1 }

  /// Returns the index of the last entry known to be replicated on `peer`, or nil if this server isn't the
  /// leader or `peer` is this server.
  func matched(by peer: NodeID) -> Int? {
    role == .leader && peer != id ? matchIndex[peer, default: 0] : nil
  }

  /// Returns the highest value that a majority has reached, given each peer's value and this server's own.
  private func reached(_ values: [NodeID: Int], own ownValue: Int) -> Int {
    (peers.map { values[$0, default: 0] } + [ownValue]).sorted(by: >)[majority - 1]
  }

  mutating func start(_ io: inout Effects<Host>) { waitForLeader(&io) }

  mutating func wake(_ timer: RaftTimer, _ io: inout Effects<Host>) {
    switch timer {
    case .election where role == .leader: break
    case .election: if rules.preVote { becomePreCandidate(&io) } else { stand(&io) }
    case .heartbeat where role != .leader: break
    case .heartbeat:
      if rules.checkQuorum, !hearsMajority(at: io.monotonic) {
        io.note("steps down: it hasn't heard from a majority for \(rules.timeout)")
        stepDown(&io)
      } else {
        beat(&io)
      }
    case .send: if role == .leader { sendNext(&io) }
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Host>) {
    if case .requestVote(let term, _) = message, rules.checkQuorum, hasLiveLeader(at: io.monotonic) {
      // A leader that lost its majority steps down on its own, so nobody needs to depose it.
      io.note("ignores \(sender)'s request for a vote in term \(term): the leader is still alive")
      return
    }
    if let term = message.term, term > disk.currentTerm { becomeFollower(of: term, &io) }  // §5.1
    switch message {
    case .requestVote(let term, let lastLog): answer(sender, term, lastLog, &io)
    case .voteReply(let term, let isGranted):
      guard isGranted, role == .candidate, term == disk.currentTerm, !votes.contains(sender) else { return }
      votes.append(sender)
      if votes.count >= majority { lead(&io) }  // §5.2
    case .preVote(let term, let lastLog):
      let isGranted = term > disk.currentTerm && isUpToDate(lastLog) && !hasLiveLeader(at: io.monotonic)
      send(.preVoteReply(term: isGranted ? term : disk.currentTerm, granted: isGranted), to: sender, &io)
    case .preVoteReply(let term, let isGranted):
      guard isGranted, role == .precandidate, term == disk.currentTerm + 1 else { return }
      if !votes.contains(sender) { votes.append(sender) }
      if votes.count >= majority { stand(&io) }
    case .appendEntries(let batch): append(batch, from: sender, &io)
    case .appendReply(let term, let isMatch, let index, let round):
      guard role == .leader, term == disk.currentTerm else { return }
      lastAnswer[sender] = io.monotonic
      answered[sender] = max(answered[sender, default: 0], round)
      // The follower's log can be longer than the leader's if the leader's disk was wiped.
      learn(sender, has: min(index, disk.log.count), isMatch, &io)
    case .forward: return
    }
  }

  // MARK: Leader election (§5.2)

  /// Restarts the election timer. The timeout is randomized to make split votes rare.
  private func waitForLeader(_ io: inout Effects<Host>) {
    let jitter = io.random.duration(.zero...rules.spread)
    io.setTimer(Host.timer(.election), after: rules.timeout + jitter)
  }

  /// Asks whether an election could succeed, without starting a term that would depose a healthy leader.
  private mutating func becomePreCandidate(_ io: inout Effects<Host>) {
    if majority == 1 {
      stand(&io)
      return
    }
    role = .precandidate
    leader = nil
    votes = [id]
    waitForLeader(&io)
    let term = disk.currentTerm + 1
    io.note("times out and asks whether it could win term \(term)")
    for peer in peers { send(.preVote(term: term, lastLog: disk.log.end), to: peer, &io) }
  }

  /// Whether this server is the leader, or has heard from one within the minimum election timeout.
  private func hasLiveLeader(at now: Instant) -> Bool {
    role == .leader || (leader != nil && now - lastHeartbeat < rules.timeout)
  }

  /// Whether a majority, including this leader, has replied within the minimum election timeout.
  private func hearsMajority(at now: Instant) -> Bool {
    1 + peers.count { now - lastAnswer[$0, default: .zero] < rules.timeout } >= majority
  }

  /// Whether a log that ends at `lastLog` satisfies the election restriction (§5.4.1).
  private func isUpToDate(_ lastLog: LogPosition) -> Bool { !rules.restriction || lastLog >= disk.log.end }

  private mutating func stand(_ io: inout Effects<Host>) {
    disk.currentTerm += 1
    disk.votedFor = id
    role = .candidate
    leader = nil
    votes = [id]
    measures.elections.count(at: io.monotonic.microseconds)
    waitForLeader(&io)
    if votes.count >= majority {
      lead(&io)
      return
    }
    io.note("times out and starts an election for term \(disk.currentTerm)")
    for peer in peers { send(.requestVote(term: disk.currentTerm, lastLog: disk.log.end), to: peer, &io) }
  }

  private mutating func answer(
    _ candidate: NodeID, _ term: Int, _ lastLog: LogPosition, _ io: inout Effects<Host>
  ) {
    let canVote = term == disk.currentTerm && (disk.votedFor ?? candidate) == candidate  // one vote per term
    let isLogCurrent = isUpToDate(lastLog)
    if canVote, isLogCurrent {
      disk.votedFor = candidate
      waitForLeader(&io)
    } else if canVote {
      io.note("denies \(candidate) its vote: that log ends at \(lastLog), behind its own at \(disk.log.end)")
    }
    send(.voteReply(term: disk.currentTerm, granted: canVote && isLogCurrent), to: candidate, &io)
  }

  private mutating func lead(_ io: inout Effects<Host>) {
    role = .leader
    leader = id
    nextIndex = [:]
    matchIndex = [:]
    answered = [:]
    round = 0
    unsent = []
    for peer in peers {
      nextIndex[peer] = disk.log.count + 1
      lastAnswer[peer] = io.monotonic
    }
    io.cancel(Host.timer(.election))
    io.note("wins the election for term \(disk.currentTerm) with \(votes.count) of \(peers.count + 1) votes")
    measures.won.insert(disk.currentTerm)
    measures.lastWon = disk.currentTerm
    // A new leader doesn't know which entries are committed until it commits one from its own term (§8).
    if rules.noop { disk.log.append(RaftEntry(term: disk.currentTerm, command: nil, serial: nil)) }
    firstIndex = rules.noop ? disk.log.count : 0
    measures.written = disk.log.mark(at: disk.log.count)
    beat(&io)
    advanceCommitIndex()
  }

  /// Moves to a newer term that another server has reported (§5.1).
  private mutating func becomeFollower(of term: Int, _ io: inout Effects<Host>) {
    if role == .leader { io.note("steps down: term \(term) is newer than its term \(disk.currentTerm)") }
    stepDown(&io)
    disk.currentTerm = term
    disk.votedFor = nil
  }

  /// Becomes a follower with no known leader, keeping the current term and vote.
  private mutating func stepDown(_ io: inout Effects<Host>) {
    if role == .leader {
      io.cancel(Host.timer(.heartbeat))
      waitForLeader(&io)
    }
    role = .follower
    leader = nil
    votes = []
  }

  // MARK: Log replication (§5.3), on a leader

  /// Appends a client's command to the leader's log, starts replicating it and returns its index.
  mutating func submit(_ command: Host.Command, serial: Int, _ io: inout Effects<Host>) -> Int {
    disk.log.append(RaftEntry(term: disk.currentTerm, command: command, serial: serial))
    measures.written = disk.log.mark(at: disk.log.count)
    for peer in peers { replicate(to: peer, &io) }
    advanceCommitIndex()
    return disk.log.count
  }

  /// Starts a linearizable read by sending a round of heartbeats to confirm that this server is still the
  /// leader (§8).
  mutating func beginRead(_ io: inout Effects<Host>) -> ReadPoint {
    beat(&io)
    return ReadPoint(round: round, index: max(commitIndex, firstIndex))
  }

  /// Whether a read that was started with `beginRead(_:)` can now be served.
  func isReady(_ read: ReadPoint) -> Bool { lastApplied >= read.index && confirmed >= read.round }

  /// The latest heartbeat round that a majority has acknowledged.
  var confirmed: Int { reached(answered, own: round) }

  private mutating func beat(_ io: inout Effects<Host>) {
    round += 1
    for peer in peers { replicate(to: peer, &io) }
    io.setTimer(Host.timer(.heartbeat), after: rules.heartbeat)
  }

  /// Sends `peer` its next entries, or queues it if sending takes time.
  private mutating func replicate(to peer: NodeID, _ io: inout Effects<Host>) {
    if rules.sending == .zero {
      sendEntries(to: peer, &io)
      return
    }
    guard !unsent.contains(peer) else { return }
    unsent.append(peer)
    if unsent.count == 1 { io.setTimer(Host.timer(.send), after: rules.sending) }
  }

  /// Sends one message to the first queued peer, and schedules the next send.
  private mutating func sendNext(_ io: inout Effects<Host>) {
    guard !unsent.isEmpty else { return }
    let peer = unsent.removeFirst()
    sendEntries(to: peer, &io)
    if nextIndex[peer, default: 1] <= disk.log.count { unsent.append(peer) }
    if !unsent.isEmpty { io.setTimer(Host.timer(.send), after: rules.sending) }
  }

  /// Sends `peer` up to `config.maxBatchSize` entries, or a heartbeat if there are none left to send.
  private mutating func sendEntries(to peer: NodeID, _ io: inout Effects<Host>) {
    let next = nextIndex[peer, default: 1]
    let last = min(next + rules.batch - 1, disk.log.count)
    let batch = AppendEntries(
      term: disk.currentTerm, prevLog: disk.log.position(at: next - 1),
      entries: Array(disk.log.entries[(next - 1)..<last]), committed: commitIndex, round: round)
    send(.appendEntries(batch), to: peer, &io)
    nextIndex[peer] = last + 1  // if this message is lost, the next one fails the consistency check
  }

  /// Updates `nextIndex` and `matchIndex` from a follower's reply, and sends it any entries it still needs.
  private mutating func learn(
    _ peer: NodeID, has index: Int, _ isMatch: Bool, _ io: inout Effects<Host>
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
  /// §5.4.2).
  private mutating func advanceCommitIndex() {
    let index = reached(matchIndex, own: disk.log.count)
    let isFromCurrentTerm = disk.log.position(at: index).term == disk.currentTerm
    if index > commitIndex, isFromCurrentTerm || rules.commit == .anyTerm { commitIndex = index }
  }

  // MARK: Log replication (§5.3), on a follower

  private mutating func append(
    _ batch: AppendEntries<Host.Command>, from sender: NodeID, _ io: inout Effects<Host>
  ) {
    func reply(ok isMatch: Bool, index: Int, round: Int = batch.round, _ io: inout Effects<Host>) {
      send(.appendReply(term: disk.currentTerm, ok: isMatch, index: index, round: round), to: sender, &io)
    }
    if batch.term < disk.currentTerm {  // §5.1
      // The sender may have been reelected since. Reply with round 0, so that this can't confirm new reads.
      reply(ok: false, index: disk.log.count, round: 0, &io)
      return
    }
    // A term can have two leaders only if some server voted twice. They ignore each other.
    if role == .leader { return }
    role = .follower
    leader = sender
    votes = []
    lastHeartbeat = io.monotonic
    waitForLeader(&io)
    let prevLog = batch.prevLog
    let count = disk.log.count
    guard prevLog.index <= count, !rules.check || disk.log.position(at: prevLog.index) == prevLog else {
      // The consistency check failed.
      reply(ok: false, index: min(prevLog.index - 1, count), &io)
      return
    }
    for (index, entry) in zip((prevLog.index + 1)..., batch.entries) {
      if index <= disk.log.count {
        if disk.log.position(at: index).term == entry.term { continue }
        let discardedEntries = disk.log.entries[(index - 1)...].map(\.description).joined(separator: " ")
        io.note("discards \(discardedEntries): the leader of term \(batch.term) has conflicting entries")
        disk.log.remove(from: index)
      }
      disk.log.append(entry)
    }
    let lastNewIndex = prevLog.index + batch.entries.count
    commitIndex = max(commitIndex, min(batch.committed, lastNewIndex))
    reply(ok: true, index: lastNewIndex, &io)
  }

  /// Returns the next entry to apply to the state machine, or nil if every committed entry has been applied.
  mutating func nextCommitted() -> (index: Int, entry: RaftEntry<Host.Command>)? {
    guard lastApplied < commitIndex else { return nil }
    lastApplied += 1
    if lastApplied > measures.applied.index {
      measures.applied = disk.log.mark(at: lastApplied)
      measures.appliedIn = disk.currentTerm
    }
    return (lastApplied, disk.log.entries[lastApplied - 1])
  }

  /// Carries the observations over from the process that ran here before a crash.
  mutating func keepMeasures(of previous: Self) { measures = previous.measures }

  private func send(_ message: Message, to peer: NodeID, _ io: inout Effects<Host>) {
    io.send(Host.message(message), to: peer)
  }
}

/// The timers of a Raft server. `send` paces the leader's messages when sending takes time.
enum RaftTimer: String, CaseIterable, NamedKinds { case election, heartbeat, send }

/// The persistent state of Figure 2.
struct RaftDisk<Command: CustomStringConvertible & Sendable>: Readable, Sendable {
  var currentTerm = 0
  var votedFor: NodeID?
  var log = RaftLog<Command>()

  var fields: [Field] {
    [
      Field(name: "term", value: .int(currentTerm)),
      Field(name: "voted for", value: votedFor.map(Value.node) ?? .none),
      Field(name: "log", value: log.value),
    ]
  }
}
