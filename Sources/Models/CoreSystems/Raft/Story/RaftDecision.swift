import Engine
import Figures

/// Something that a Raft server does, which deserves a note in the trace and a place in the story.
enum RaftDecision: Reportable {
  /// Why a server asks for votes or pre-votes.
  enum CampaignReason: Equatable {
    /// Giving up on a leader is news, whereas trying again without one isn't.
    case lostLeader, noLeader
    /// Its timer fired before the leader had been silent for a whole election timeout.
    case earlyTimeout(silence: Duration)
    case wonPreVote
  }

  case askForPreVotes(term: Int, CampaignReason)
  case startElection(term: Int, CampaignReason)
  case ignoreCandidate(NodeID, term: Int)
  case denyVote(NodeID, VoteObjection)
  case denyPreVote(NodeID, VoteObjection)
  case voteForOlderLog(NodeID)
  case win(term: Int, voteCount: Int, voterCount: Int)
  case yieldToLaterTerm(Int, of: NodeID, ownTerm: Int)
  case loseQuorum(after: Duration)
  case commitInherited(writes: [String])
  case leaveCluster
  case changeMembership(RaftMembership)
  case installSnapshot(entryCount: Int, from: NodeID)
  /// `writes` are the clients' commands among the `entries`.
  case discard(entries: [String], writes: [String], leader: NodeID, term: Int)

  // What a server does only if one of its safeguards is off, or if it has lost its disk.
  case voteAgain(NodeID, first: NodeID?, term: Int, savesVotes: Bool)
  case acceptMismatch(index: Int, leader: NodeID)
  case commitByCounting(LogPosition)
  case readUnconfirmed(CallID, hasLease: Bool)
  case readBeforeCommitting(CallID, index: Int)
  case applyAgain(String)

  var note: Note? {
    switch self {
    case .askForPreVotes(let term, _): "times out and asks whether it could win term \(term)"
    case .startElection(let term, _): "times out and starts an election for term \(term)"
    case .ignoreCandidate(let id, let term):
      "ignores \(id)'s request for a vote in term \(term): the leader is still alive"
    case .denyVote(let id, let objection): "denies \(id) its vote: \(objection.reason)"
    case .denyPreVote(let id, let objection): "denies \(id) its pre-vote: \(objection.reason)"
    case .voteForOlderLog, .commitInherited: nil
    case .voteAgain, .acceptMismatch, .commitByCounting, .readUnconfirmed, .readBeforeCommitting, .applyAgain:
      nil
    case .win(let term, let voteCount, let voterCount):
      "wins the election for term \(term) with \(voteCount) of \(voterCount) votes"
    case .yieldToLaterTerm(let term, _, let ownTerm):
      "steps down: term \(term) is newer than its term \(ownTerm)"
    case .loseQuorum(let timeout): "steps down: it hasn't heard from a majority for \(timeout)"
    case .leaveCluster: "steps down: it has been removed from the cluster"
    case .changeMembership(let membership): "changes the membership to \(membership.description)"
    case .installSnapshot(let count, _): "installs a snapshot of the first \(counted(count, "entry"))"
    case .discard(let entries, _, _, let term):
      "discards \(entries.joined(separator: " ")): the leader of term \(term) has conflicting entries"
    }
  }

  var telling: Telling? {
    switch self {
    case .askForPreVotes(_, let reason):
      reason.telling(of: "asked for pre-votes", repeated: "asked for pre-votes {} times")
    case .startElection(let term, let reason):
      reason.telling(of: "started an election for term \(term)", repeated: "started {} elections")
    case .ignoreCandidate(let id, _):
      Telling(
        "ignored a request for votes from \(id), because there may still be a leader",
        repeated: "ignored {} requests for votes, because there may still be a leader")
    case .denyVote(let id, .olderLog):
      Telling(
        "refused to vote for \(id), whose log was out of date",
        repeated: "refused {} times to vote for a server whose log was out of date", isDetail: true)
    // The story tells how the election went, and leaves routine refusals to the trace.
    case .denyVote, .denyPreVote: nil
    case .voteForOlderLog, .voteAgain, .acceptMismatch, .commitByCounting, .readUnconfirmed, .applyAgain,
      .readBeforeCommitting:
      lapse
    case .win(let term, let voteCount, let voterCount):
      Telling(
        "became the leader of term \(term), with \(voteCount) of \(voterCount) votes",
        repeated: "won {} elections")
    case .yieldToLaterTerm(let term, let id, _):
      Telling(
        "stepped down, because \(id) had reached a later term, \(term)",
        repeated: "stepped down {} times, because another server had reached a later term")
    case .loseQuorum(let timeout):
      Telling(
        "stepped down, because it hadn't heard from a majority for \(timeout)",
        repeated: "stepped down {} times, because it hadn't heard from a majority")
    case .leaveCluster: Telling("stepped down, because its own removal had been committed")
    case .changeMembership(let membership): Telling(membership.announcement)
    case .installSnapshot(_, let leader):
      Telling(
        "was too far behind for \(leader)'s log, so it installed a snapshot",
        repeated: "installed {} snapshots")
    // Nobody misses a no-op.
    case .discard(_, [], _, _), .commitInherited([]): nil
    case .commitInherited(let writes):
      Telling(
        "confirmed the commit of \(quoted(writes)) from an earlier term", scope: .withoutTraffic)
    case .discard(_, let writes, let leader, _):
      Telling(
        "erased \(quoted(writes)) to match \(leader)'s log",
        repeated: "erased writes {} times, to match the leader's log")
    }
  }
}

extension RaftDecision {
  /// The wording of a decision that a safeguard would have prevented.
  private var lapse: Telling? {
    switch self {
    case .voteForOlderLog(let id):
      return Telling(
        "voted for \(id), though that server's log was out of date",
        repeated: "voted {} times for a server whose log was out of date"
      ).skipping("restriction")
    case .voteAgain(let id, let first, let term, let savesVotes):
      let earlier: Note = first.map { "\($0)" } ?? "itself"
      let cause =
        savesVotes ? "lost that vote in a crash" : "restarted and forgot, because votes aren't saved"
      return Telling(
        "voted for \(earlier) in term \(term), but \(cause). Then it voted for \(id) in the same term"
      )
      .skipping("persist_votes").inHindsight
    case .acceptMismatch(let index, let leader):
      let claim: Note = "told \(leader) that their logs matched"
      return Telling(
        "\(claim), though entry \(index) differed, because the log check was off",
        scope: .breach()
      ).skipping("check")
    case .commitByCounting(let entry):
      return Telling(
        "committed entry \(entry.index) once a majority had it, though it was from an earlier term",
        scope: .breach()
      ).skipping("commit")
    case .readUnconfirmed(let call, let hasLease):
      let basis = hasLease ? "trusting its lease instead of checking" : "without checking"
      return Telling(
        "answered the read from its own copy, \(basis) that it was still the leader",
        scope: .breach(request: call.number)
      ).skipping("reads")
    case .readBeforeCommitting(let call, let index):
      return Telling(
        "took the read without knowing whether entry \(index), from an earlier term, was committed",
        scope: .breach(request: call.number)
      ).skipping("noop")
    case .applyAgain(let write):
      return Telling(
        "applied \(quoted([write])) again, because without sessions, a retry looks like a new write",
        scope: .breach()
      ).skipping("sessions")
    default: return nil
    }
  }
}

extension RaftDecision.CampaignReason {
  fileprivate func telling(of action: String, repeated: String) -> Telling {
    switch self {
    case .lostLeader:
      Telling("heard from no leader, and \(action)", repeated: "heard from no leader, and \(repeated)")
    case .noLeader:
      Telling(
        "knew of no leader, and \(action)", repeated: "heard from no leader, and \(repeated)", isDetail: true)
    case .earlyTimeout(let silence):
      Telling("\(action), only \(abbreviated(silence)) after hearing from the leader")
    case .wonPreVote: Telling("got enough pre-votes, and \(action)", repeated: repeated, isDetail: true)
    }
  }
}

extension RaftServer {
  /// Returns the decision to vote twice in one term, if that's what a vote for this candidate would be.
  func secondVote(for candidate: NodeID) -> RaftDecision? {
    guard disk.votedFor == nil, let first = observations.voteBeforeCrash, first.term == disk.currentTerm,
      first.candidate != candidate
    else { return nil }
    return .voteAgain(
      candidate, first: first.candidate == id ? nil : first.candidate, term: first.term,
      savesVotes: config.persistVotes)
  }

  /// Returns why this server is about to ask for votes or pre-votes.
  func reasonToCampaign(at now: Instant) -> RaftDecision.CampaignReason {
    if role == .precandidate, hasWonVote { return .wonPreVote }
    if hasLiveLeader(at: now) { return .earlyTimeout(silence: now - lastHeartbeat) }
    return leader == nil ? .noLeader : .lostLeader
  }
}

extension RaftLog {
  /// Returns the decision to commit those of some entries that are from before a leader's term.
  func committing(_ indices: ClosedRange<Int>, inheritedBy term: Int) -> RaftDecision {
    .commitInherited(
      writes: indices.compactMap { self[$0].term < term ? self[$0].command?.description : nil })
  }

  /// Returns the decision to remove the entries from an index on, which conflict with a leader's.
  func discarding(from index: Int, for leader: NodeID, term: Int) -> RaftDecision {
    let entries = entries(after: index - 1)
    // Each retry of a write has an entry of its own.
    var serials: Set<Int?> = []
    let commands = entries.compactMap { serials.insert($0.serial).inserted ? $0.command : nil }
    // A write goes by its value, as it does on its chip.
    let writes = commands.map { ($0 as? any ClientRequest)?.input?.unquotedText ?? $0.description }
    return .discard(entries: entries.map(\.description), writes: writes, leader: leader, term: term)
  }
}

extension RaftMembership {
  /// What a leader has done by appending this membership to its log.
  fileprivate var announcement: Note {
    guard !isJoint else {
      let old: Note = "the old voters (\(Note(oldVoters)))"
      return "started joint consensus between \(old) and the new ones (\(Note(voters)))"
    }
    let voting: Note = "proposed \(Note(voters)) as the voters"
    return learners.isEmpty ? voting : "\(voting), with \(Note(learners)) catching up first"
  }
}
