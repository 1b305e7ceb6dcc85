import Engine

/// What Raft servers send each other.
enum RaftMessage<Command: CustomStringConvertible & Sendable>: NamedKinds {
  /// RequestVote, with the end of the candidate's log.
  case requestVote(term: Int, lastLog: LogPosition)
  case voteReply(term: Int, granted: Bool)
  case appendEntries(AppendEntries<Command>)
  /// `index` is the last entry that both logs have; if they do not match, the last that both can have.
  case appendReply(term: Int, ok: Bool, index: Int, round: Int)
  /// A client's request that a follower hands on to the leader.
  case forward(Command, CallID)
  /// PreVote: would you vote for me in `term`? The sender hasn't started that term yet.
  case preVote(term: Int, lastLog: LogPosition)
  /// `term` is the proposed term if the pre-vote is granted, and the sender's current term if it isn't.
  case preVoteReply(term: Int, granted: Bool)
  /// The sender's current term, if the message carries it.
  var term: Int? {
    switch self {
    case .requestVote(let term, _), .voteReply(let term, _), .appendReply(let term, _, _, _): term
    case .appendEntries(let batch): batch.term
    case .preVoteReply(let term, let isGranted): isGranted ? nil : term
    case .forward, .preVote: nil
    }
  }
}

/// Entries of a leader's log, from the one after `prevLog` on.
struct AppendEntries<Command: CustomStringConvertible & Sendable>: Readable, Sendable {
  let term: Int
  let prevLog: LogPosition
  let entries: [RaftEntry<Command>]
  let committed: Int
  let round: Int
  var fields: [Field] {
    [
      Field(name: "term", value: .int(term)), Field(name: "prevLog", value: .text("\(prevLog)")),
      Field(name: "entries", value: .list(entries.map { .text("\($0)") })),
      Field(name: "leaderCommit", value: .int(committed)), Field(name: "round", value: .int(round)),
    ]
  }
}
