import Engine

/// The messages that Raft servers exchange.
enum RaftMessage<Command: CustomStringConvertible & Sendable>: NamedKinds {
  /// `lastLog` is the position of the candidate's last log entry.
  case requestVote(term: Int, lastLog: LogPosition)
  case voteReply(term: Int, granted: Bool)
  case appendEntries(AppendEntries<Command>)
  /// On success, `index` is the last entry that matches the leader's log. On failure, it's the last entry
  /// that might match. `round` echoes the request's heartbeat round.
  case appendReply(term: Int, ok: Bool, index: Int, round: Int)
  /// A client's request, forwarded to the leader by a follower.
  case forward(Command, CallID)
  /// PreVote: would you vote for me in `term`? The sender hasn't started that term yet.
  case preVote(term: Int, lastLog: LogPosition)
  /// `term` is the proposed term if the pre-vote is granted, and the sender's current term if it isn't.
  case preVoteReply(term: Int, granted: Bool)

  /// The sender's current term, or nil if the message has no term or only a proposed one.
  var term: Int? {
    switch self {
    case .requestVote(let term, _), .voteReply(let term, _), .appendReply(let term, _, _, _): term
    case .appendEntries(let batch): batch.term
    case .preVoteReply(let term, let isGranted): isGranted ? nil : term
    case .forward, .preVote: nil
    }
  }
}

extension RaftMessage: RequestCarrying {
  var forwardedCall: CallID? { if case .forward(_, let call) = self { call } else { nil } }

  func isWork(for operation: Int) -> Bool {
    guard case .appendEntries(let batch) = self else { return false }
    return batch.entries.contains { $0.serial == operation }
  }
}

/// The arguments of the AppendEntries RPC (Figure 2). A heartbeat has no entries.
struct AppendEntries<Command: CustomStringConvertible & Sendable>: Inspectable, Sendable {
  let term: Int
  /// The position of the entry just before `entries`.
  let prevLog: LogPosition
  let entries: [RaftEntry<Command>]
  let leaderCommit: Int
  /// The leader's heartbeat round. Replies echo it, which lets the leader confirm reads.
  let round: Int
  /// The snapshot that ends at `prevLog`, which turns this message into InstallSnapshot (Figure 13).
  var snapshot: RaftSnapshot?

  var fields: [Field] {
    [
      Field(name: "term", value: .int(term)), Field(name: "prevLog", value: .text("\(prevLog)")),
      Field(name: "entries", value: .list(entries.map { .text("\($0)") })),
      Field(name: "leaderCommit", value: .int(leaderCommit)), Field(name: "round", value: .int(round)),
    ] + (snapshot.map { [Field(name: "snapshot", value: .int($0.last.index))] } ?? [])
  }
}
