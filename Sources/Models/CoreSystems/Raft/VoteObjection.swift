import Engine

/// Why a Raft server refuses a vote or a pre-vote.
enum VoteObjection {
  case reachedTerm(Int)
  /// The candidate is nil if the server voted for itself.
  case alreadyVoted(for: NodeID?, term: Int)
  case olderLog(LogPosition, own: LogPosition)
  case liveLeader

  var reason: Note {
    switch self {
    case .reachedTerm(let term): "it has already reached term \(term)"
    case .alreadyVoted(let id?, let term): "it has already voted for \(id) in term \(term)"
    case .alreadyVoted(nil, let term): "it has already voted for itself in term \(term)"
    case .olderLog(let lastLog, let own): "that log ends at \(lastLog), behind its own at \(own)"
    case .liveLeader: "it thinks that the leader is still alive"
    }
  }
}

/// The rules for voting (§5.2, §5.4.1).
extension RaftServer {
  /// Returns why this server can't vote for a candidate, or nil if it can.
  func objection(to candidate: NodeID, term: Int, lastLog: LogPosition) -> VoteObjection? {
    if term < disk.currentTerm { return .reachedTerm(disk.currentTerm) }
    // One vote per term. Any two majorities share a voter, so at most one candidate can win a term.
    if let choice = disk.votedFor, choice != candidate {
      return .alreadyVoted(for: choice == id ? nil : choice, term: term)
    }
    return isUpToDate(lastLog) ? nil : .olderLog(lastLog, own: disk.log.lastPosition)
  }

  /// Returns why this server can't grant a pre-vote, or nil if it can.
  func objectionToPreVote(term: Int, lastLog: LogPosition, at now: Instant) -> VoteObjection? {
    if hasLiveLeader(at: now) { return .liveLeader }
    if term <= disk.currentTerm { return .reachedTerm(disk.currentTerm) }
    return isUpToDate(lastLog) ? nil : .olderLog(lastLog, own: disk.log.lastPosition)
  }

  /// Whether this server is the leader, or has heard from one within the minimum election timeout.
  func hasLiveLeader(at now: Instant) -> Bool {
    role == .leader || (leader != nil && now - lastHeartbeat < config.electionTimeout)
  }

  /// Whether this server ignores candidates. With CheckQuorum, a leader that loses its majority steps down on
  /// its own, so nobody needs to depose it. With leases, a leader may be counting on our last reply.
  func protectsLeader(at now: Instant) -> Bool {
    (config.checkQuorum && hasLiveLeader(at: now))
      || (config.readMode == .lease && config.isSticky && now - lastHeartbeat < config.electionTimeout)
  }

  /// Whether a log that ends at `lastLog` is at least as up to date as this server's. Always true if the
  /// election restriction is off.
  ///
  /// A leader makes every log match its own, so one that lacked a committed entry would erase it. The
  /// majority that has the entry prevents that by refusing to vote for such a candidate.
  func isUpToDate(_ lastLog: LogPosition) -> Bool {
    !config.electionRestriction || lastLog >= disk.log.lastPosition
  }
}
