import Engine
import Figures

/// Who leads a Raft cluster, and how its writes are doing.
struct RaftOverview<S: RaftSystem> {
  private typealias Server = RaftServer<S.Process>

  @Boxed private var run: Simulation<S>
  private let commits: RaftCommits<S.Request>
  private let lostWrites: [Operation]

  /// The servers that aren't down.
  private let servers: [Server]

  /// The servers that think they're the leader, from the oldest term to the newest.
  private let leaders: [Server]

  init(_ run: Simulation<S>, lostWrites: [Operation]) {
    self.run = run
    self.lostWrites = lostWrites
    commits = run.commits
    servers = run.replicas.compactMap(\.process?.raft)
    leaders = servers.filter { $0.role == .leader }.sorted { $0.disk.currentTerm < $1.disk.currentTerm }
  }

  private func name(_ id: NodeID) -> String { run.roster.name(id) }

  private func isRunning(_ server: Server) -> Bool { run.condition(of: server.id) == .up }

  private func reachesQuorum(_ leader: Server) -> Bool {
    leader.membership.hasQuorum { run.canReplicate(from: leader.id, to: $0) }
  }

  private func hasHeardFromQuorum(_ leader: Server) -> Bool {
    let peers = leader.responsivePeers
    return leader.membership.hasQuorum { $0 == leader.id || peers.contains($0) }
  }

  private func backlog(of leader: Server) -> Int {
    leader.disk.log.count - commits.count(in: leader.disk.log)
  }

  /// Whether sending takes time, which makes the leader's fan-out the thing to watch.
  var isSendingSlow: Bool { run.system.config.sendTime > .zero }

  // MARK: Headlines

  var leadership: Headline {
    let (detail, state) = election
    var headline = Headline(count: leaders.count, "leader", detail: detail, state: state)
    // The story says that there's no working leader, which a bare "1 leader" would seem to deny.
    if leaders.count == 1, !reachesQuorum(leaders[0]) { headline.label = "stuck leader" }
    return headline
  }

  /// Who leads, or what's in the way.
  private var election: (detail: String, state: State) {
    if leaders.count > 1 {
      let terms = leaders.map { "\(name($0.id)) in term \($0.disk.currentTerm)" }
      let isUnsafe = Set(leaders.map(\.disk.currentTerm)).count < leaders.count
      return (terms.joined(separator: ", "), isUnsafe ? .bad : .waiting)
    }
    let candidate = servers.filter { $0.role == .candidate }
      .max { ($0.disk.currentTerm, $0.votes.count) < ($1.disk.currentTerm, $1.votes.count) }
    // Beside "1 leader", a candidate's votes would seem to name the leader.
    if let candidate, leaders.isEmpty {
      let (count, size) = candidate.membership.tally(where: candidate.votes.contains)
      return ("\(count) of \(size) votes for \(name(candidate.id))", .waiting)
    }
    guard let leader = leaders.last else { return vacancy }
    guard isRunning(leader) else { return ("\(name(leader.id)) is frozen", .bad) }
    guard reachesQuorum(leader) else {
      let (count, size) = leader.membership.tally { run.canReplicate(from: leader.id, to: $0) }
      return ("\(name(leader.id)) reaches \(count) of \(size)", .bad)
    }
    return ("\(name(leader.id)) leads term \(leader.disk.currentTerm)", .normal)
  }

  /// Whether a cluster without a leader can elect one.
  private var vacancy: (detail: String, state: State) {
    let running = servers.filter(isRunning)
    if running.contains(where: { $0.membership.hasQuorum { run.condition(of: $0) == .up } }) {
      return ("a timeout starts an election", .waiting)
    }
    if S.Request.changesMembership { return ("too few voters are running", .bad) }
    // A frozen server is up, but it isn't running.
    let condition = running.count < servers.count ? "running" : "up"
    return ("\(running.count) of \(run.roster.nodes.count) servers \(condition): no majority", .bad)
  }

  /// Who votes, according to the newest leader.
  var voters: Headline {
    guard let membership = leaders.last?.membership else {
      return Headline(count: 0, "voting server").unknown("no leader")
    }
    return Headline(count: membership.allVoters.count, "voting server", detail: membership.votersText)
  }

  var writes: Headline {
    var headline = isSendingSlow ? throughput : commitCount
    if !lostWrites.isEmpty {
      headline.detail = "\(counted(lostWrites.count, "acknowledged write")) lost"
      headline.state = .bad
    } else if !run.violations.isEmpty {
      headline.detail = "\(counted(run.violations.count, "safety guarantee")) broken"
      headline.state = .bad
    }
    return headline
  }

  private var throughput: Headline {
    let rate = commits.recentWrites.count(at: run.now.microseconds)
    guard let backlog = leaders.last.map(backlog) else {
      return Headline(.rate(rate), "commits/s", state: .waiting)
    }
    return Headline(
      .rate(rate), "commits/s", detail: "backlog: \(backlog)", state: backlog > 10 ? .bad : .normal)
  }

  /// Counts the committed entries that some log still has, so that it agrees with the logs after a loss.
  private var commitCount: Headline {
    let count = run.replicas.compactMap(\.disk?.log).map(commits.count(in:)).max() ?? 0
    guard let leader = leaders.first(where: { backlog(of: $0) > 0 }) else {
      return Headline(count: count, "entry", "committed")
    }
    let prefix = leader.disk.log.prefix(through: leader.disk.log.count)
    // A successor that has the same entries will commit them.
    let isStuck = leaders.last?.disk.log.starts(with: prefix) == false
    let place = isStuck ? "stuck on \(name(leader.id))" : "pending, \(progress(of: leader))"
    return Headline(
      count: count, "entry", "committed", detail: "\(backlog(of: leader)) \(place)", state: .waiting)
  }

  /// Says how many voters have the first of a leader's pending entries, which is the next to commit.
  private func progress(of leader: Server) -> String {
    let prefix = leader.disk.log.prefix(through: commits.count(in: leader.disk.log) + 1)
    let voters = leader.membership.allVoters
    let copies = run.replicas.count { voters.contains($0.id) && $0.disk?.log.starts(with: prefix) == true }
    return "\(backlog(of: leader) > 1 ? "first on" : "on") \(copies) of \(voters.count)"
  }

  // MARK: The cluster

  var cluster: Cluster { cluster(usualLineCount: 2) }

  /// - Parameter usualLineCount: The lines of a card that has no load or membership to show.
  func cluster(usualLineCount: Int) -> Cluster {
    let members = run.replicas.map { replica in
      Cluster.Member(replica.process.map { card(for: $0.raft) } ?? Card(replica.id))
    }
    let remarks = leaders.compactMap { leader -> Remark? in
      if run.isStale(leader) {
        let caption = Caption("Stale: still thinks it leads", or: "Stale leader", "Stale", state: .waiting)
        return Remark(caption, about: leader.id)
      }
      guard isRunning(leader), !reachesQuorum(leader) else { return nil }
      // Until a leader misses some replies, its card still says that a majority replied.
      let caption =
        hasHeardFromQuorum(leader)
        ? Caption("Has since lost its majority", or: "Majority since lost", "Lost majority", state: .waiting)
        : Caption("No majority, can't commit", or: "No majority", state: .waiting)
      return Remark(caption, about: leader.id)
    }
    let lineCount = isSendingSlow || S.Request.changesMembership ? 3 : usualLineCount
    var cluster = Cluster(
      members, lineCount: lineCount, links: leaderLinks + electionLinks, remarks: remarks, in: run)
    if isSendingSlow { cluster.root = leaders.last?.id ?? NodeID(0) }
    return cluster
  }

  /// The cluster without its terms and election timers.
  var clusterWithoutTerms: Cluster {
    var cluster = cluster
    for index in cluster.nodes.indices {
      cluster.nodes[index].card.tag = nil
      cluster.nodes[index].card.countdown = nil
    }
    return cluster
  }

  /// Arrows from each running leader to its term's servers, even if they don't know that it has won.
  private var leaderLinks: [Cluster.Link] {
    servers.compactMap { server in
      let leader = leaders.first { leader in
        leader.disk.currentTerm == server.disk.currentTerm && (server.leader ?? leader.id) == leader.id
      }
      guard let leader, isRunning(leader), leader.peers.contains(server.id) else { return nil }
      return Cluster.Link(leader.id, server.id)
    }
  }

  /// An arrow for each request for a vote that's on its way, and for each vote that a candidate has counted.
  private var electionLinks: [Cluster.Link] {
    servers.filter { $0.role == .candidate && isRunning($0) }.flatMap { candidate in
      let requests = run.inFlightMessages.compactMap { view -> Cluster.Link? in
        guard view.name.from == candidate.id, case .requestVote? = S.message(in: view) else { return nil }
        return Cluster.Link(candidate.id, view.name.to, state: .waiting)
      }
      let voters = candidate.peers.filter {
        candidate.votes.contains($0) && run.canSend("voteReply", from: $0, to: candidate.id)
      }
      return requests
        + voters.map { Cluster.Link($0, candidate.id, state: .good, label: Caption("voted", state: .good)) }
    }
  }

  private func card(for server: Server) -> Card {
    var card = roleCard(for: server)
    guard S.Request.changesMembership else { return card }
    let membership = server.membership
    if server.role == .follower, !server.mayCampaign {
      card.lines = [Card.Line(membership.nonvoterRole(of: server.id))]
      guard membership.isMember(server.id) else {
        // A new server is the last to know that it has been added.
        let isJoining = leaders.last?.membership.isMember(server.id) == true
        let status = isJoining ? [Card.Line("joining", state: .waiting).asHindsight] : []
        return Card(server.id, status + card.lines, state: .muted)
      }
    }
    card.lines.insert(Card.Line(membership.caption), at: 1)
    return card
  }

  private func roleCard(for server: Server) -> Card {
    let term = server.disk.currentTerm
    let tag = Caption("term \(term)", or: "T\(term)", state: .identity(term))
    let config = run.system.config
    let timeout = Countdown("election timeout", timer: .election, of: server.id, in: run)?
      .racing(onScale: config.electionTimeout + config.electionJitter)
    switch server.role {
    case .leader:
      let leader = Chip.leader("LEADER")
      var title = Card.Line(
        server.hasJustWon ? Caption(winner: leader, tallies: server.tallies) : leader.caption)
      title.mayTouchBorders = true
      return Card(server.id, tag: tag, [title] + details(of: server), state: .strong)
    case .candidate, .precandidate:
      let titles = server.role == .candidate ? ("CANDIDATE", "CAND") : ("PRE-VOTE", "PRE")
      let title = Caption(candidate: titles, tallies: server.tallies)
      let voters = run.roster.ids.filter(server.votes.contains).map(name).joined(separator: ", ")
      let line = Card.Line(title.spoken(as: "\(title.spokenText), backed by \(voters)"))
      return Card(server.id, tag: tag, [line], state: .waiting, countdown: timeout)
    case .follower:
      var role = Caption("Follower")
      if let vote = server.disk.votedFor, server.leader == nil {
        role = Caption(
          "Follower, voted for \(name(vote))", or: "Voted for \(name(vote))", "Voted \(name(vote))",
          "Follower")
      }
      let leader = server.leader.map { Card.Line("follows \(name($0))", or: "", state: .muted) }
      let lines = [
        Card.Line(role), leader ?? Card.Line("knows of no leader", or: "no leader", state: .muted),
      ]
      return Card(server.id, tag: tag, lines, countdown: timeout)
    }
  }

  /// Says who replied to a leader's latest heartbeats. A card shows only what its server knows, and a leader
  /// can't know whom it would reach now.
  private func details(of leader: Server) -> [Card.Line] {
    let peers = leader.responsivePeers
    guard hasHeardFromQuorum(leader) else {
      let names = peers.isEmpty ? "nobody" : "only " + peers.map(name).joined(separator: ", ")
      let count = peers.isEmpty ? "none" : "only \(peers.count)"
      return [Card.Line(Caption("\(names) replied", or: "\(count) replied", "few acks", state: .waiting))]
    }
    if case let silence = timeSinceMajorityReplied(to: leader), silence >= .seconds(1) {
      let age = "\(abbreviated(silence)) ago"
      return [Card.Line(Caption("a majority replied \(age)", or: "acks \(age)", "old acks", state: .muted))]
    }
    // Until it commits an entry of its own, a leader doesn't know how much of its log is committed.
    if isSendingSlow, leader.hasCommittedInOwnTerm { return load(on: leader) }
    return [Card.Line(Caption("a majority replied", or: "majority replied", "got acks", state: .muted))]
  }

  /// Returns how long it has been since a majority last replied, by the leader's own clock.
  private func timeSinceMajorityReplied(to leader: Server) -> Duration {
    let now = run.monotonicTime(at: leader.id)
    let microseconds = leader.membership.quorumValue {
      Int(($0 == leader.id ? now : leader.lastReplyTimes[$0, default: .zero]).microseconds)
    }
    return .microseconds(now.microseconds - Int64(microseconds))
  }

  /// Says how much sending a leader has to do.
  private func load(on leader: Server) -> [Card.Line] {
    let backlog = backlog(of: leader)
    let state: State = backlog > 10 ? .bad : .normal
    let copies = leader.peers.count
    let unit = run.system.config.maxBatchSize > 1 ? "batch" : "write"
    return [
      Card.Line("backlog \(backlog)", or: "", state: state, gauge: .bar(Double(backlog) / 40, state)),
      Card.Line(
        Caption(
          "sends each \(unit) \(counted(copies, "time"))", or: "\(counted(copies, "send")) per \(unit)", "")),
    ]
  }
}

extension RaftMembership {
  /// The voters, in words that fit on a card.
  var caption: Caption {
    let digits = voterSets.map { $0.map { "\($0.index + 1)" }.joined() }.joined(separator: "&")
    return Caption("voters \(votersText)", or: votersText, digits, state: isJoint ? .waiting : .normal)
  }

  /// What to call a server that doesn't vote.
  func nonvoterRole(of id: NodeID) -> Caption {
    isMember(id) ? Caption("learner", state: .waiting) : Caption("not a member", or: "spare", state: .muted)
  }
}

extension RaftServer {
  /// The votes and the voters in each group whose majority it needs.
  fileprivate var tallies: [(votes: Int, voters: Int)] {
    membership.voterSets.map { ($0.count(where: votes.contains), $0.count) }
  }

  /// On a leader: whether others have voted for it, and it has had no reply or request since.
  var hasJustWon: Bool {
    guard votes.count > 1, ackedRounds.isEmpty else { return false }
    return disk.log.lastPosition.term < disk.currentTerm || disk.log.entries.last?.command == nil
  }

  /// On a leader: the followers that had replied recently when it last sent heartbeats.
  var responsivePeers: [NodeID] {
    let window = config.heartbeatInterval * 2 + config.sendTime * peers.count
    return peers.filter { peer in
      let hasReplied = ackedRounds[peer] != nil || votes.contains(peer)
      return hasReplied && lastRoundTime - lastReplyTimes[peer, default: .zero] < window
    }
  }
}
