import Engine

/// A server of a group that agrees on one log: a committed entry stays in it for ever, at the same index.
///
/// This is Figure 2 of the paper. Names, rules and the numbers of sections are those of its extended version.
/// The node around a server hands it messages and timers, and applies what `nextCommitted` returns.
/// Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014.
/// PreVote and CheckQuorum follow sections 9.6, 6.2 and 4.2.3 of Ongaro's dissertation (Stanford, 2014).
struct RaftServer<Host: RaftHost>: Sendable {
  typealias Message = RaftMessage<Host.Command>
  enum Role: String, Sendable { case follower, precandidate, candidate, leader }
  /// What a read waits for: an answer to this round of heartbeats, and the entry at this index.
  struct ReadPoint: Sendable { let round: Int, index: Int }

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
  // Volatile state on leaders, new after each election
  private var nextIndex: [NodeID: Int] = [:]
  private var matchIndex: [NodeID: Int] = [:]
  /// The number of the last round of heartbeats, and of the last one that each follower has answered.
  private var round = 0
  private var answered: [NodeID: Int] = [:]
  /// The followers to which the leader has yet to send something, if sending takes it time (`sending`).
  private var unsent: [NodeID] = []
  /// The index of the empty entry with which this leader began its term.
  private var firstIndex = 0
  /// When this server last heard from the leader of its term, on its monotonic clock.
  private var lastHeartbeat = Instant.zero
  /// On a leader, when each follower last answered.
  private var lastAnswer: [NodeID: Instant] = [:]
  private(set) var measures = RaftMeasures()

  init(id: NodeID, servers: [NodeID], rules: RaftRules, disk: RaftDisk<Host.Command>) {
    self.id = id
    self.rules = rules
    self.disk = disk
    peers = servers.filter { $0 != id }
    if !rules.persistVotes { self.disk.votedFor = nil }
  }
  private var majority: Int { (peers.count + 1) / 2 + 1 }
  /// The last entry that this server knows a follower to have; nil if it does not lead.
  func matched(by peer: NodeID) -> Int? {
    role == .leader && peer != id ? matchIndex[peer, default: 0] : nil
  }
  /// The largest number that a majority has reached; `own` is that of this server.
  private func reached(_ numbers: [NodeID: Int], own: Int) -> Int {
    (peers.map { numbers[$0, default: 0] } + [own]).sorted(by: >)[majority - 1]
  }

  mutating func start(_ io: inout Effects<Host>) { waitForLeader(&io) }
  mutating func wake(_ timer: RaftTimer, _ io: inout Effects<Host>) {
    switch timer {
    case .election where role == .leader: break
    case .election: if rules.preVote { becomePreCandidate(&io) } else { stand(&io) }
    case .heartbeat where role != .leader: break
    case .heartbeat:
      guard rules.checkQuorum, !hearsMajority(at: io.monotonic) else { return beat(&io) }
      io.note("steps down: it hasn't heard from a majority for \(rules.timeout)")
      stepDown(&io)
    case .send: if role == .leader { sendNext(&io) }
    }
  }
  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Host>) {
    if case .requestVote(let term, _) = message, rules.checkQuorum, hasLiveLeader(at: io.monotonic) {
      // A leader that lost its majority steps down on its own, so nobody needs to depose it.
      return io.note("ignores \(sender)'s request for a vote in term \(term): the leader is still alive")
    }
    if let term = message.term, term > disk.currentTerm { becomeFollower(of: term, &io) }  // §5.1
    switch message {
    case .requestVote(let term, let last): answer(sender, term, last, &io)
    case .voteReply(let term, let isGranted):
      guard isGranted, role == .candidate, term == disk.currentTerm, !votes.contains(sender) else { return }
      votes.append(sender)
      if votes.count >= majority { lead(&io) }  // §5.2
    case .preVote(let term, let last):
      let isGranted = term > disk.currentTerm && isUpToDate(last) && !hasLiveLeader(at: io.monotonic)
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
      // The leader's own log can be shorter if its disk was wiped.
      learn(sender, has: min(index, disk.log.count), isMatch, &io)
    case .forward: return
    }
  }

  // MARK: Leader election (§5.2)

  /// Waits for a leader. The time is random, so that seldom two servers stand for election at once.
  private func waitForLeader(_ io: inout Effects<Host>) {
    let chance = io.random.duration(.zero...rules.spread)
    io.setTimer(Host.timer(.election), after: rules.timeout + chance)
  }
  /// Asks whether an election could succeed, without starting a term that would depose a healthy leader.
  private mutating func becomePreCandidate(_ io: inout Effects<Host>) {
    if majority == 1 { return stand(&io) }
    role = .precandidate
    leader = nil
    votes = [id]
    waitForLeader(&io)
    let term = disk.currentTerm + 1
    io.note("times out and asks whether it could win term \(term)")
    for peer in peers { send(.preVote(term: term, lastLog: disk.log.end), to: peer, &io) }
  }
  /// Whether this server leads, or has heard from its leader within the minimum election timeout.
  private func hasLiveLeader(at now: Instant) -> Bool {
    role == .leader || (leader != nil && now - lastHeartbeat < rules.timeout)
  }
  /// Whether a majority, counting this leader, has answered within the minimum election timeout.
  private func hearsMajority(at now: Instant) -> Bool {
    1 + peers.count { now - lastAnswer[$0, default: .zero] < rules.timeout } >= majority
  }
  /// Whether a log that ends at `last` passes the election restriction (§5.4.1).
  private func isUpToDate(_ last: LogPosition) -> Bool { !rules.restriction || last >= disk.log.end }

  private mutating func stand(_ io: inout Effects<Host>) {
    disk.currentTerm += 1
    disk.votedFor = id
    (role, leader, votes) = (.candidate, nil, [id])
    measures.elections.count(at: io.monotonic.microseconds)
    waitForLeader(&io)
    if votes.count >= majority { return lead(&io) }
    io.note("times out and starts an election for term \(disk.currentTerm)")
    for peer in peers { send(.requestVote(term: disk.currentTerm, lastLog: disk.log.end), to: peer, &io) }
  }
  private mutating func answer(
    _ candidate: NodeID, _ term: Int, _ last: LogPosition, _ io: inout Effects<Host>
  ) {
    let isFree = term == disk.currentTerm && (disk.votedFor ?? candidate) == candidate  // one vote in a term
    let isAsNew = isUpToDate(last)
    if isFree, isAsNew {
      disk.votedFor = candidate
      waitForLeader(&io)
    } else if isFree {
      io.note("denies \(candidate) its vote: that log ends at \(last), behind its own at \(disk.log.end)")
    }
    send(.voteReply(term: disk.currentTerm, granted: isFree && isAsNew), to: candidate, &io)
  }
  private mutating func lead(_ io: inout Effects<Host>) {
    (role, leader) = (.leader, id)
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
    // Only an entry of its own term tells a leader which entries are committed (§8).
    if rules.noop { disk.log.append(RaftEntry(term: disk.currentTerm, command: nil, serial: nil)) }
    firstIndex = rules.noop ? disk.log.count : 0
    measures.written = disk.log.mark(at: disk.log.count)
    beat(&io)
    advanceCommitIndex()
  }
  /// Follows the term of a message, which is later than this server's own (§5.1).
  private mutating func becomeFollower(of term: Int, _ io: inout Effects<Host>) {
    if role == .leader { io.note("steps down: term \(term) is newer than its term \(disk.currentTerm)") }
    stepDown(&io)
    disk.currentTerm = term
    disk.votedFor = nil
  }
  /// Becomes a follower that knows of no leader. The term and the vote stay as they are.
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

  /// Appends a client's command to the log of this leader, and returns the index of its entry.
  mutating func submit(_ command: Host.Command, serial: Int, _ io: inout Effects<Host>) -> Int {
    disk.log.append(RaftEntry(term: disk.currentTerm, command: command, serial: serial))
    measures.written = disk.log.mark(at: disk.log.count)
    for peer in peers { replicate(to: peer, &io) }
    advanceCommitIndex()
    return disk.log.count
  }
  /// Begins a read at this leader, with a round of heartbeats that shows whether it still leads (§8).
  mutating func beginRead(_ io: inout Effects<Host>) -> ReadPoint {
    beat(&io)
    return ReadPoint(round: round, index: max(commitIndex, firstIndex))
  }
  func isReady(_ read: ReadPoint) -> Bool { lastApplied >= read.index && confirmed >= read.round }
  /// The last round of heartbeats that a majority has answered.
  var confirmed: Int { reached(answered, own: round) }

  private mutating func beat(_ io: inout Effects<Host>) {
    round += 1
    for peer in peers { replicate(to: peer, &io) }
    io.setTimer(Host.timer(.heartbeat), after: rules.heartbeat)
  }
  /// Sends what comes next for this peer, at once or when its turn comes.
  private mutating func replicate(to peer: NodeID, _ io: inout Effects<Host>) {
    if rules.sending == .zero { return sendEntries(to: peer, &io) }
    guard !unsent.contains(peer) else { return }
    unsent.append(peer)
    if unsent.count == 1 { io.setTimer(Host.timer(.send), after: rules.sending) }
  }
  /// Sends one message to the peer whose turn it is, and goes on with the next one.
  private mutating func sendNext(_ io: inout Effects<Host>) {
    guard !unsent.isEmpty else { return }
    let peer = unsent.removeFirst()
    sendEntries(to: peer, &io)
    if nextIndex[peer, default: 1] <= disk.log.count { unsent.append(peer) }
    if !unsent.isEmpty { io.setTimer(Host.timer(.send), after: rules.sending) }
  }
  /// Sends at most `batch` entries. Without entries it is a heartbeat.
  private mutating func sendEntries(to peer: NodeID, _ io: inout Effects<Host>) {
    let next = nextIndex[peer, default: 1]
    let last = min(next + rules.batch - 1, disk.log.count)
    let batch = AppendEntries(
      term: disk.currentTerm, prevLog: disk.log.position(at: next - 1),
      entries: Array(disk.log.entries[(next - 1)..<last]), committed: commitIndex, round: round)
    send(.appendEntries(batch), to: peer, &io)
    nextIndex[peer] = last + 1  // if this message is lost, the next one fails the consistency check
  }
  /// Hears which entry is the last that this peer has, or can have if its log does not match.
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
  /// Commits what a majority holds, if its last entry is of the leader's own term (§5.3, §5.4.2).
  private mutating func advanceCommitIndex() {
    let index = reached(matchIndex, own: disk.log.count)
    let isOwn = disk.log.position(at: index).term == disk.currentTerm
    if index > commitIndex, isOwn || rules.commit == .anyTerm { commitIndex = index }
  }

  // MARK: Log replication (§5.3), on a follower

  private mutating func append(
    _ batch: AppendEntries<Host.Command>, from sender: NodeID, _ io: inout Effects<Host>
  ) {
    func answer(_ isMatch: Bool, _ index: Int, round: Int = batch.round, _ io: inout Effects<Host>) {
      send(.appendReply(term: disk.currentTerm, ok: isMatch, index: index, round: round), to: sender, &io)
    }
    if batch.term < disk.currentTerm {  // §5.1
      // The sender may lead again by now. An old round confirms none of its new reads.
      return answer(false, disk.log.count, round: 0, &io)
    }
    // Two leaders of one term need a vote that was given twice. Then each ignores the other.
    if role == .leader { return }
    (role, leader, votes) = (.follower, sender, [])
    lastHeartbeat = io.monotonic
    waitForLeader(&io)
    let previous = batch.prevLog
    let count = disk.log.count
    guard previous.index <= count, !rules.check || disk.log.position(at: previous.index) == previous else {
      return answer(false, min(previous.index - 1, count), &io)  // consistency check
    }
    for (index, entry) in zip((previous.index + 1)..., batch.entries) {
      if index <= disk.log.count {
        if disk.log.position(at: index).term == entry.term { continue }
        let dropped = disk.log.entries[(index - 1)...].map(\.description).joined(separator: " ")
        io.note("discards \(dropped): the leader of term \(batch.term) has conflicting entries")
        disk.log.remove(from: index)
      }
      disk.log.append(entry)
    }
    let last = previous.index + batch.entries.count
    commitIndex = max(commitIndex, min(batch.committed, last))
    answer(true, last, &io)
  }

  /// The next entry for the state machine; nil when everything that is committed has been applied.
  mutating func nextCommitted() -> (index: Int, entry: RaftEntry<Host.Command>)? {
    guard lastApplied < commitIndex else { return nil }
    lastApplied += 1
    if lastApplied > measures.applied.index {
      (measures.applied, measures.appliedIn) = (disk.log.mark(at: lastApplied), disk.currentTerm)
    }
    return (lastApplied, disk.log.entries[lastApplied - 1])
  }
  mutating func keepMeasures(of last: Self) { measures = last.measures }

  private func send(_ message: Message, to peer: NodeID, _ io: inout Effects<Host>) {
    io.send(Host.message(message), to: peer)
  }
}

/// A node with a Raft server in it. It wraps the server's messages and timers in its own.
protocol RaftHost: Node {
  associatedtype Command: CustomStringConvertible & Sendable
  var raft: RaftServer<Self> { get }
  static func message(_ message: RaftMessage<Command>) -> Message
  static func timer(_ timer: RaftTimer) -> Timer
}

/// The rules that a lesson can leave out, and the times.
struct RaftRules: Sendable {
  enum Commit: String, CaseIterable, Sendable {
    case currentTerm = "current_term"
    case anyTerm = "any_term"
  }
  var timeout = Duration.milliseconds(150)
  var spread = Duration.milliseconds(150)
  var heartbeat = Duration.milliseconds(50)
  /// How long a leader takes to send one message.
  var sending = Duration.zero
  var restriction = true
  var check = true
  var commit = Commit.currentTerm
  var noop = true
  var persistVotes = true
  var batch = 1
  var preVote = false
  var checkQuorum = false
}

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

/// A client's command, with the term of the leader that took it.
struct RaftEntry<Command: CustomStringConvertible & Sendable>: CustomStringConvertible, Sendable {
  let term: Int
  /// nil in the empty entry with which a leader begins its term.
  let command: Command?
  /// The number of the client's operation. It stays the same when the client asks again.
  let serial: Int?
  var description: String { "\(term):\(command?.description ?? "-")" }
}

/// A place in a log. Of two logs, that with the later end is more up-to-date (§5.4.1).
struct LogPosition: Comparable, CustomStringConvertible, Sendable {
  let term: Int
  let index: Int
  static func < (one: Self, other: Self) -> Bool { (one.term, one.index) < (other.term, other.index) }
  var description: String { "\(index) (term \(term))" }
}

/// Entries with indexes from 1 on.
struct RaftLog<Command: CustomStringConvertible & Sendable>: Sendable {
  private(set) var entries: [RaftEntry<Command>] = []
  /// For each entry a digest of the log up to it, so that the invariants need not compare whole logs.
  private var digests: [UInt64] = []

  var count: Int { entries.count }
  var end: LogPosition { position(at: count) }
  var value: Value { .list(entries.map { .text("\($0)") }) }
  func position(at index: Int) -> LogPosition {
    LogPosition(term: index == 0 ? 0 : entries[index - 1].term, index: index)
  }
  mutating func append(_ entry: RaftEntry<Command>) {
    var digest = Random(seed: digests.last ?? 0, stream: "\(entry)")
    digests.append(digest.next())
    entries.append(entry)
  }
  mutating func remove(from index: Int) {
    entries.removeSubrange((index - 1)...)
    digests.removeSubrange((index - 1)...)
  }
  func mark(at index: Int) -> LogMark { LogMark(index: index, digest: index == 0 ? 0 : digests[index - 1]) }
  /// Whether this log is the same as the marked one, up to the mark.
  func has(_ mark: LogMark) -> Bool { mark.index <= count && self.mark(at: mark.index) == mark }
  /// Whether two logs are the same up to the last index at which both have an entry of the same term.
  func matches(_ other: Self) -> Bool {
    var index = min(count, other.count)
    while index > 0, entries[index - 1].term != other.entries[index - 1].term { index -= 1 }
    return other.has(mark(at: index))
  }
}

/// A log up to an index, as an onlooker remembers it.
struct LogMark: Equatable, Sendable { var index = 0, digest: UInt64 = 0 }

/// What an onlooker notes of a server, for the invariants and charts. The server does not act on it.
struct RaftMeasures: Sendable {
  /// The terms in which it was elected.
  var won: Set<Int> = []
  var lastWon: Int?
  /// The log of a leader after its last append; all that was ever applied here, with the term of that time.
  var written = LogMark()
  var applied = LogMark()
  var appliedIn = 0
  var elections = EachSecond()
}

extension RaftHost {
  /// The five properties of Figure 3, in its order.
  static var safety: [Invariant<Self>] {
    [
      Invariant("at most one leader is elected in each term") { nodes in
        nodes.allSatisfy { one in
          guard let term = one.raft.measures.lastWon else { return true }
          return nodes.allSatisfy { $0.raft.id == one.raft.id || !$0.raft.measures.won.contains(term) }
        }
      },
      Invariant("a leader only appends to its log") { nodes in
        nodes.allSatisfy { $0.raft.role != .leader || $0.raft.disk.log.has($0.raft.measures.written) }
      },
      Invariant("logs that share an entry's index and term are identical up to that entry") { nodes in
        nodes.allSatisfy { one in nodes.allSatisfy { $0.raft.disk.log.matches(one.raft.disk.log) } }
      },
      Invariant("every leader has all entries that were committed before its term") { nodes in
        nodes.allSatisfy { leader in
          leader.raft.role != .leader
            || nodes.allSatisfy {
              $0.raft.measures.appliedIn > leader.raft.disk.currentTerm
                || leader.raft.disk.log.has($0.raft.measures.applied)
            }
        }
      },
      Invariant("no two servers apply different entries at the same index") { nodes in
        nodes.allSatisfy { one in
          let applied = one.raft.measures.applied
          return nodes.allSatisfy { $0.raft.lastApplied < applied.index || $0.raft.disk.log.has(applied) }
        }
      },
    ]
  }
}
