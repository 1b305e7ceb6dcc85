import Engine
import Figures

/// Why a cluster has no working leader, or keeps losing it. RaftAvailability.swift defines the terms.
extension Simulation where S: RaftSystem {
  var missingMajority: Symptom? {
    guard workingLeader == nil, !isMajorityConnected else { return nil }
    let tallies = servers.filter(\.mayCampaign).map { server in
      server.membership.tally { areLinked(server.id, $0) }
    }
    let shortfall: String =
      switch tallies.max(by: { $0.count < $1.count }) {
      case let best? where best.count > 1: "at most \(best.count) of the \(best.size) voters were connected"
      case let best? where best.count == 1: "no two voters were connected"
      default: "no voter was running"
      }
    return Symptom(
      fact: "It takes a majority to elect a leader or commit a write, and \(shortfall).",
      now: "Too few voters are connected.")
  }

  /// Some servers could win an election, but none of them has timed out yet.
  var slowDetection: Symptom? {
    guard isLeaderless, deafLeader == nil else { return nil }
    let servers = servers
    let electable = servers.filter { $0.role != .leader && canReachVoters($0) && canWin($0, among: servers) }
    guard !electable.isEmpty, electable.allSatisfy({ $0.role == .follower }) else { return nil }
    let stoppage = commits.latestLeader.flatMap { obstacle(toWorkOf: [$0])?.asOutage }
    let cause = stoppage?.opening ?? vacancy
    return Symptom(fact: "\(cause), and it takes an election timeout for a follower to step up.")
      .citing(stoppage)
  }

  /// A clause on what became of the latest leader, while it's running but there's no working one.
  private var vacancy: String {
    guard let id = commits.latestLeader, let server = latestProcess(at: id)?.raft else {
      return "There was no leader yet"
    }
    if server.role == .leader { return "\(name(id)) had lost its majority" }
    guard let term = server.observations.lastTermWon, let rival = server.observations.deposers[term] else {
      return "\(name(id)) was no longer the leader"
    }
    return "A later term from \(name(rival)) had deposed \(name(id))"
  }

  /// Returns whether a candidate's votes, plus those it could still get from `voters`, make a majority.
  private func canWin(_ candidate: RaftServer<S.Process>, among voters: [RaftServer<S.Process>]) -> Bool {
    // A server only votes for a candidate whose log is at least as up to date as its own.
    let willing = voters.filter { $0.isUpToDate(candidate.disk.log.lastPosition) }.map(\.id)
    return candidate.membership.hasQuorum { voter in
      if candidate.votes.contains(voter) { return true }
      return willing.contains(voter) && canGetVote(for: candidate.id, from: voter)
    }
  }

  /// An election that none of its candidates can win, though they can reach a majority.
  var failedElection: Symptom? {
    guard workingLeader == nil else { return nil }
    let servers = servers
    let contenders = servers.filter { $0.role == .candidate && canReachVoters($0) }
    guard let term = contenders.map(\.disk.currentTerm).max(), lockstepCandidates.isEmpty else { return nil }
    let candidates = contenders.filter { $0.disk.currentTerm == term }
    let ids = candidates.map(\.id)
    guard candidates.contains(where: { canWin($0, among: servers) }) else {
      let logs = inflected("its log was", plural: "their logs were", for: ids.count)
      return Symptom(
        "\(names(ids)) couldn't win the election, because \(logs) out of date.",
        witness: refusedVote(for: ids, in: term), about: ids
      ).asCoping
    }
    let canAnyoneStillWin = candidates.contains { candidate in
      let availableVoters = servers.filter { voter in
        let hasVoted = voter.disk.currentTerm >= term && voter.disk.votedFor != nil
        return !hasVoted || voter.disk.votedFor == candidate.id
      }
      return canWin(candidate, among: availableVoters)
    }
    guard !canAnyoneStillWin, ids.count > 1 else { return nil }
    return Symptom(fact: "\(names(ids)) split the vote, leaving nobody with a majority.", about: ids)
  }

  private func refusedVote(for candidates: [NodeID], in term: Int) -> Evidence {
    .event(EventPattern(.send, ["voteReply"], from: nil, to: candidates), "a refusal in term \(term)") {
      index in
      if case .voteReply(term, granted: false)? = content(ofRecord: index)?.message { true } else { false }
    }
  }

  /// A connected majority with no working leader. It's one condition whatever the cause, so that a setting
  /// which only swaps one cause for another doesn't pass for a cure.
  var stalledElections: Symptom? {
    // With CheckQuorum, a deaf leader is only a brief stage between two elections.
    guard workingLeader == nil, isMajorityConnected, system.config.checkQuorum || deafLeader == nil else {
      return nil
    }
    if let blockedLeader { return blockedLeader }
    let contenders = servers.filter(canReachVoters)
    guard !contenders.isEmpty else { return blockedVotes }
    let failure = Evidence.increase(
      in: "failed campaigns of \(contenders.map(\.id.index))",
      total: contenders.reduce(0) { $0 + $1.observations.failedCampaignCount })
    guard contenders.contains(where: hasTimeToCollectVotes) else {
      return Symptom(
        "Candidates gave up before their votes came back, because a round trip took longer than the "
          + "election timeout.", witness: failure)
    }
    let rivals = lockstepCandidates
    guard !rivals.isEmpty else {
      return Symptom("A majority was connected, but no candidate got enough votes in time.", witness: failure)
    }
    return Symptom(
      "The votes kept splitting, because \(names(rivals)) timed out at nearly the same moment, and each "
        + "voted for itself.", now: "The votes keep splitting.", witness: failure)
  }

  private func hasTimeToCollectVotes(_ server: RaftServer<S.Process>) -> Bool {
    let longestTimeout = system.config.electionTimeout + system.config.electionJitter
    return server.membership.hasQuorum { voter in
      guard voter != server.id else { return true }
      let roundTrip =
        link(from: server.id, to: voter).delay.typical + link(from: voter, to: server.id).delay.typical
      return roundTrip < longestTimeout.inMicroseconds && canGetVote(for: server.id, from: voter)
    }
  }

  /// A leader whose links are up, but block the messages that replicate its log.
  private var blockedLeader: Symptom? {
    let leader = servers.first { $0.role == .leader && isLinkedToMajority($0) && !canReplicateToMajority($0) }
    guard let leader else { return nil }
    let id = leader.id
    let isHeard = leader.membership.hasQuorum { canSend("appendEntries", from: id, to: $0) }
    let loss = isHeard ? "its followers' replies" : "its AppendEntries messages"
    return Symptom(
      "\(name(id)) had been elected, but \(loss) were being lost.",
      witness: isHeard ? .lost("appendReply", to: [id]) : .lost("appendEntries", from: [id]), about: [id])
  }

  /// Says which half of the exchange fails, given that no server can collect votes from a majority.
  private var blockedVotes: Symptom {
    let requests = system.config.preVote ? ["preVote", "requestVote"] : ["requestVote"]
    let isAnyoneHeard = servers.contains { server in
      server.mayCampaign
        && server.membership.hasQuorum { voter in
          requests.allSatisfy { canSend($0, from: server.id, to: voter) }
        }
    }
    let loss = isAnyoneHeard ? "votes were lost on their way back" : "requests for votes were lost"
    return Symptom(
      "No server could win an election, because the \(loss).",
      witness: isAnyoneHeard ? .lost("voteReply", "preVoteReply") : .lost("requestVote", "preVote"))
  }

  /// The candidates that can reach a majority, but split the vote because their timeouts are too similar.
  private var lockstepCandidates: [NodeID] {
    guard system.config.electionJitter < RaftThreshold.lowJitter else { return [] }
    let servers = servers
    let candidates = servers.filter { server in
      server.disk.votedFor == server.id && server.role != .leader
        && server.membership.hasQuorum { canGetVote(for: server.id, from: $0) }
    }
    guard let latestTerm = candidates.map(\.disk.currentTerm).max() else { return [] }
    // A candidate that's one term behind may be just about to time out, so it counts too.
    let rivals = candidates.filter { $0.disk.currentTerm >= latestTerm - 1 }
    return rivals.count > 1 ? rivals.map(\.id) : []
  }

  /// A leader whose heartbeats get through to a majority, but which doesn't get enough replies.
  var deafLeader: Symptom? {
    guard workingLeader == nil else { return nil }
    let servers = servers
    let leader = servers.first { leader in
      guard leader.role == .leader, !canReplicateToMajority(leader) else { return false }
      return leader.membership.hasQuorum { follower in
        canSend("appendEntries", from: leader.id, to: follower)
          && servers.contains { $0.id == follower && $0.leader == leader.id }
      }
    }
    guard let id = leader?.id else { return nil }
    return Symptom(
      "\(name(id)) couldn't hear from a majority, but its heartbeats still got through, "
        + "so nobody replaced it.",
      now: "\(name(id))'s heartbeats are holding off an election.",
      witness: .lost("appendReply", to: [id]).and(.delivered("appendEntries", from: [id])), about: [id])
  }

  /// Returns whether a server's requests for votes reach a leader, while it gets no heartbeats from that
  /// leader.
  private func canDisrupt(_ leader: RaftServer<S.Process>, from server: NodeID) -> Bool {
    guard canSend("requestVote", from: server, to: leader.id) else { return false }
    let getsHeartbeats =
      canSend("appendEntries", from: leader.id, to: server) && leader.membership.isMember(server)
    return !getsHeartbeats
  }

  /// A server that has recently forced leaders to step down at least twice, and can do so again.
  var disruption: Symptom? {
    let servers = servers
    guard servers.contains(where: { !$0.observations.deposers.isEmpty }) else { return nil }
    let latestTerm = servers.map(\.disk.currentTerm).max() ?? 0
    let recentTerms = max(0, latestTerm - RaftThreshold.recentTermCount)...latestTerm
    let culprit = servers.first { suspect in
      guard suspect.leader == nil, suspect.role != .precandidate else { return false }
      // `deposers[term]` is whoever ended a server's leadership of that term, by telling it of a later one.
      let deposedLeaders = recentTerms.flatMap { term in
        servers.filter { $0.observations.deposers[term] == suspect.id }
      }
      // Once the others ignore a server, its term runs ahead of theirs.
      let listeners = deposedLeaders.filter { $0.disk.currentTerm + 1 >= suspect.disk.currentTerm }
      return deposedLeaders.count >= 2 && listeners.contains { canDisrupt($0, from: suspect.id) }
    }
    guard let id = culprit?.id else { return nil }
    return Symptom(
      "\(name(id)) got no heartbeats, so it kept starting new terms, "
        + "which forced working leaders to step down.",
      now: "\(name(id)) keeps forcing new elections.", witness: .delivered("requestVote", from: [id]),
      about: [id])
  }

  var rareHeartbeats: Symptom? {
    let config = system.config
    guard config.heartbeatInterval > config.electionTimeout, hasEverHadLeader else { return nil }
    let deposalCount = roster.ids.reduce(0) {
      $0 + (latestProcess(at: $1)?.raft.observations.deposers.count ?? 0)
    }
    return Symptom(
      "Heartbeats were \(abbreviated(config.heartbeatInterval)) apart, but a follower could give up on a "
        + "healthy leader after \(abbreviated(config.electionTimeout)).",
      witness: .increase(in: "deposed leaders", total: deposalCount))
  }
}
