/// The timing of a Raft server, and the rules that a lesson can turn off.
struct RaftConfig: Sendable {
  /// Which entries a leader may commit by counting replicas (§5.4.2).
  enum CommitRule: String, CaseIterable, Sendable {
    case currentTerm = "current_term"
    case anyTerm = "any_term"
  }

  /// How a leader makes sure that it's still the leader before it serves a read.
  enum ReadMode: String, CaseIterable, Sendable {
    /// ReadIndex: it waits for a majority to acknowledge a new round of heartbeats.
    case confirmed
    /// It doesn't.
    case local
    /// It relies on its lease, and uses ReadIndex if that has expired.
    case lease
  }

  /// The minimum election timeout.
  var electionTimeout = Duration.milliseconds(150)
  /// The maximum random amount that's added to each election timeout.
  var electionJitter = Duration.milliseconds(150)
  var heartbeatInterval = Duration.milliseconds(50)
  /// How long a leader takes to send one AppendEntries message.
  var sendTime = Duration.zero
  /// Whether a server votes only for candidates whose logs are up to date (§5.4.1).
  var electionRestriction = true
  /// Whether a follower checks that the entry preceding the new ones has the term that the leader expects
  /// (§5.3).
  var consistencyCheck = true
  var commitRule = CommitRule.currentTerm
  /// Whether a new leader starts its term with a no-op entry (§8).
  var appendsNoOp = true
  /// Whether a server remembers its vote after a restart.
  var persistVotes = true
  /// The maximum number of entries in one AppendEntries message.
  var maxBatchSize = 1
  /// Whether a server checks that it could win an election before it starts a new term.
  var preVote = false
  /// Whether a leader steps down when it stops hearing from a majority.
  var checkQuorum = false
  /// Whether client sessions deduplicate retried writes (§8).
  var usesSessions = true
  var readMode = ReadMode.confirmed
  var leaseLength = Duration.milliseconds(100)
  /// With leases, whether a server refuses to vote for `electionTimeout` after a heartbeat or a restart.
  var isSticky = true
  var changeMethod = MembershipChange.Method.joint
  /// Whether a leader commits an entry from its own term before it changes the membership.
  var changesInOwnTerm = true
  /// Whether a new server catches up as a learner before it becomes a voter.
  var usesLearners = true
  /// How many entries a server applies between snapshots, or 0 if it takes none.
  var snapshotInterval = 0
}
