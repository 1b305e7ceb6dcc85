import Engine

/// A node that embeds a Raft server, wrapping the server's messages and timers in its own types.
protocol RaftHost: Node {
  associatedtype Command: CustomStringConvertible & Sendable
  var raft: RaftServer<Self> { get }
  static func message(_ message: RaftMessage<Command>) -> Message
  static func timer(_ timer: RaftTimer) -> Timer
}

/// The timers of a Raft server. `send` paces the leader's messages when sending takes time.
enum RaftTimer: String, CaseIterable, NamedKinds { case election, heartbeat, send }

/// The persistent state of Figure 2.
///
/// It's saved before any reply leaves. A server that forgot its vote could vote twice and elect two leaders
/// in one term, and one that forgot its term could obey a deposed leader. If it forgot its log, a committed
/// entry could be left on a minority, and the next leader might not have it.
struct RaftDisk<Command: CustomStringConvertible & Sendable>: Inspectable, Sendable {
  var currentTerm = 0
  var votedFor: NodeID?
  var log = RaftLog<Command>()
  /// For the host to use. It isn't part of Raft.
  var refusals = RefusalLog()

  var fields: [Field] {
    [
      Field(name: "term", value: .int(currentTerm)),
      Field(name: "voted for", value: votedFor.map(Value.node) ?? .none),
      Field(name: "log", value: log.displayValue),
    ]
  }
}

/// The condition for serving a read: a majority has acknowledged heartbeat `round`, and the entry at
/// `index` has been applied.
///
/// Unless the leader has a lease, the round must start after the read arrives: an earlier round can't rule
/// out a more recent election. The index is at least that of the leader's no-op entry, because until that
/// commits, a new leader's commit index can be behind writes that its predecessor acknowledged.
struct ReadIndex: Sendable {
  let round: Int
  let index: Int
}

/// The history of one server, recorded for invariants and metrics. The protocol never reads it.
struct RaftObservations: Sendable {
  /// The terms in which this server was elected leader.
  var termsWon: Set<Int> = []
  var lastTermWon: Int?
  /// How often this server has timed out while it was collecting votes or pre-votes.
  var failedCampaignCount = 0
  /// For each term in which this server was deposed as the leader, who told it of a later one.
  var deposers: [Int: NodeID] = [:]
  /// A fingerprint of the log, taken when this server last won an election or appended an entry as leader.
  var leaderPrefix = LogPrefix()
  /// The longest log prefix that this server has ever applied.
  var appliedPrefix = LogPrefix()
  /// The term that this server was in when it applied the last entry of `appliedPrefix`.
  var appliedTerm = 0
  var installedSnapshotCount = 0
  /// The last vote that this server had cast when it crashed, whether or not it still knows that.
  var voteBeforeCrash: (candidate: NodeID, term: Int)?
  /// The reply in which each follower acknowledged its latest heartbeat round.
  var roundReceipts: [NodeID: Receipt] = [:]
}

extension RaftDisk {
  var vote: (candidate: NodeID, term: Int)? { votedFor.map { ($0, currentTerm) } }
}
