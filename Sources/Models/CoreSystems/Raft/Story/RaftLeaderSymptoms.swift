import Engine
import Figures

/// What can go wrong while a cluster has a working leader. RaftAvailability.swift defines the terms.
extension Simulation where S: RaftSystem {
  // MARK: Servers

  /// Voters that the leader has lost since its election, while it still has a majority.
  ///
  /// A symptom is reported again when its `stage` reaches a new high, which here means more absent voters.
  var absentVoters: Symptom? {
    guard let leader = workingLeader else { return nil }
    let present = servers.filter { $0.leader == leader.id && canReplicate(from: leader.id, to: $0.id) }
      .map(\.id)
    let absent = leader.membership.allVoters.filter { !present.contains($0) }
    // `ackedRounds` lists the followers that have answered this leader. The other voters aren't news, since
    // the report of its election gave the vote count.
    let hasLostFollower = absent.contains { leader.ackedRounds[$0] != nil }
    guard hasLostFollower, leader.membership.hasQuorum(where: present.contains) else { return nil }
    return Symptom(
      "\(name(leader.id)) could commit without \(names(absent)), because a majority is enough.",
      witness: .increase(
        in: "commits by \(name(leader.id)) without \(names(absent))", total: leader.commitIndex),
      about: [leader.id], stage: absent.count)
  }

  /// A leader that has been replaced without knowing it, and has writes that it can't commit.
  var isolatedLeader: Symptom? {
    let working = workingLeaders.map(\.id)
    let leader = servers.first { server in
      guard server.role == .leader, condition(of: server.id) == .up else { return false }
      let log = server.disk.log
      let hasUncommittedWrite = log.count > server.commitIndex && log.entries.last?.command != nil
      return hasUncommittedWrite && !working.contains(server.id)
    }
    guard let id = leader?.id, let write = leader?.disk.log.entries.last?.serial, !working.isEmpty else {
      return nil
    }
    return Symptom(
      "\(name(id)) still acted as the leader, but without a majority, it couldn't commit the writes "
        + "that it appended.", witness: .request(operation(write)), about: [id])
  }

  /// Followers that the leader can reach, but that don't have all of the committed entries yet.
  var laggards: Symptom? {
    guard let leader = workingLeader else { return nil }
    let ids = servers.filter {
      $0.leader == leader.id && $0.disk.log.count < leader.commitIndex
        && canReplicate(from: leader.id, to: $0.id)
    }.map(\.id)
    guard !ids.isEmpty else { return nil }
    return Symptom(
      "\(names(ids)) lacked some committed entries, and needed to catch up from \(name(leader.id)).",
      witness: .delivered("appendEntries", from: [leader.id], to: ids), about: ids)
  }

  /// Servers that are cut off from a majority, and whose failed elections have raised their terms above the
  /// leader's. They can force it to step down when they reconnect.
  var strandedCandidates: Symptom? {
    guard let term = workingLeader?.disk.currentTerm else { return nil }
    let ids = servers.filter {
      $0.disk.currentTerm > term && $0.role != .precandidate && $0.mayCampaign && condition(of: $0.id) == .up
        && !canReachVoters($0)
    }.map(\.id)
    guard !ids.isEmpty else { return nil }
    let loss = Evidence.lost("requestVote", from: ids).or(.lost("voteReply", to: ids))
    return Symptom(
      "\(names(ids)) couldn't get enough votes to win, but each try raised "
        + "\(inflected("its", plural: "their", for: ids.count)) term.",
      witness: loss.since(now - system.config.electionTimeout), about: ids)
  }

  // MARK: Clients

  /// A working leader that no running client can get an answer from.
  var unreachableLeader: Symptom? {
    guard !hasDefaultLinks, outage == .unreachableLeader, let leader = workingLeader?.id else { return nil }
    guard
      let obstacle = obstacle(to: .all(runningClients.map { roundTrip(of: $0, toLeader: leader) }))?.asOutage
    else { return .unwitnessed }
    return Symptom(
      fact: "Only the leader answers requests, and \(obstacle.clause).",
      now: "No client has a working connection to the leader.", about: [leader]
    ).citing(obstacle)
  }

  /// A client that has trouble with a leader which others can use.
  var strandedClient: Symptom? {
    let slowed = slowedNodes
    let clients = clientIDs.filter { client in
      let contact = server(of: client)
      return condition(of: client) == .up
        && (!hasDefaultLinks || condition(of: contact) != .up || slowed.contains(contact))
    }
    guard !clients.isEmpty, case let leaders = workingLeaders, leaders.count == 1 else { return nil }
    for client in clients {
      guard let symptom = brokenPath(from: client, toLeader: leaders[0].id) else { continue }
      return outage == .unreachableLeader ? nil : symptom
    }
    return nil
  }

  /// A client may try any server, which forwards its request to the leader. The answer comes straight back.
  private func roundTrip(of client: NodeID, toLeader leader: NodeID) -> Messages {
    let forwarders = replicas.map(\.id).filter { condition(of: $0) == .up }
    return .all([
      .calls(from: [client], to: [server(of: client), leader]),
      .from(forwarders, to: [leader], sending: "forward"),
    ])
  }

  private func brokenPath(from client: NodeID, toLeader leader: NodeID) -> Symptom? {
    let contact = server(of: client)
    if !canSend(from: leader, to: client),
      let obstacle = obstacle(
        to: .calls(from: [client], to: [leader, contact].filter { !canTalk(client, $0) }))?.asOutage
    {
      return Symptom(
        "Only the leader answers requests, and \(obstacle.clause).",
        now: "\(name(client)) can't hear from the leader.", witness: obstacle.witness, about: [client]
      ).citing(obstacle)
    }
    var steps = [Messages.along([client, contact])]
    if condition(of: contact) == .up {
      steps.append(.along([contact, leader], sending: "forward"))
      // A server holds on to requests until a heartbeat tells it who leads.
      if latestProcess(at: contact)?.raft.leader != leader {
        steps.append(.along([leader, contact], sending: "appendEntries"))
      }
    }
    guard let obstacle = steps.compactMap(obstacle(to:)).first, obstacle.isOutage || !hasWaitFromPastOutage
    else { return nil }
    let wait = Evidence.waited(over: RaftThreshold.longWait, by: [client], at: [contact])
    let isPastContact = obstacle.isOutage && canSend(from: client, to: contact) && contact != leader
    let rule = isPastContact ? "only the leader answers them, and " : ""
    return Symptom(
      "\(name(client)) sent its requests to \(name(contact)), but \(rule)\(obstacle.clause).",
      witness: wait.or(.lost(from: [client], to: [contact])), about: [client]
    ).citing(obstacle)
  }

  /// A leader that has a majority, but not a prompt one.
  var slowReplication: Symptom? {
    let handlingTime = max(system.timePerEvent, system.config.sendTime)
    let isBusy = handlingTime >= RaftThreshold.longHandlingTime
    guard isBusy || !hasDefaultLinks || !slowedNodes.isEmpty, let leader = workingLeader else { return nil }
    func replication(to voters: [NodeID]) -> Messages {
      .calls(from: [leader.id], to: voters, sending: "appendEntries", reply: "appendReply")
    }
    let reachable = leader.membership.allVoters.filter { canReplicate(from: leader.id, to: $0) }
    let hasPromptMajority = leader.membership.hasQuorum { voter in
      voter == leader.id || reachable.contains(voter) && isClear(replication(to: [voter]))
    }
    let obstacle = hasPromptMajority ? nil : obstacle(to: replication(to: reachable))
    let busyness = isBusy ? "the leader took \(abbreviated(handlingTime)) per message" : nil
    guard let delay = obstacle?.clause ?? busyness, !hasWaitFromPastOutage else { return nil }
    return Symptom(
      "A write has to wait for a round trip to a majority, and \(delay).",
      witness: .waited("write", over: RaftThreshold.longWait)
    ).citing(obstacle)
  }
}
