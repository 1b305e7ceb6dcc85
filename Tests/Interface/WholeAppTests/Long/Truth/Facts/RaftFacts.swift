import Engine

@testable import CoreSystems
@testable import Systems

// Checks that Raft's diagrams tell the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
// No server knows exactly what's committed: a commit index lags behind, and is lost in a crash. So the facts
// about logs accept anything between the highest known commit index and what a majority has on disk.
//
// A server's `reach` is the running servers that it can exchange messages with, including itself.

extension Raft: Audited {
  static var facts: [Fact] { leadershipFacts + logFacts + readFacts }

  static var scripts: [[String]] {
    let quiet = ["wait 2s", "set workload off", "wait 1s"]
    let everyone = ["n1", "n2", "n3", "n4", "n5"]
    let ledByN1 = quiet + ["fire n1 election", "wait 100ms"]
    let stranded = ledByN1 + ["partition n1 n2 west | n3 n4 n5 east", "op west write cart book"]
    let replaced = stranded + ["fire n3 election", "wait 100ms", "op east write cart lamp", "wait 400ms"]
    return [
      // Hundreds of no-ops push the last writes far from the end of the log.
      quiet + ["set heartbeat 400ms", "set timeout 30ms", "set spread 100ms", "wait 60s"],
      // The leader crashes before the followers hear of its last commit.
      ledByN1 + ["op n1 write cart vase", "wait 21ms", "crash n1", "wait 1ms", "wait 1s"],
      // A new leader inherits a long log, without knowing that any of it is committed.
      ["set sending 1ms"] + quiet + everyone.flatMap { ["crash \($0)", "restart \($0)"] }
        + ["fire n1 election", "wait 25ms", "wait 100ms"],
      quiet + everyone.flatMap { ["crash \($0)", "restart \($0)"] } + ["fire n1 election", "wait 25ms"],
      replaced + ["crash n3", "wait 10ms", "heal", "wait 1ms", "wait 1s"],
      replaced + ["op west write cart vase", "wait 100ms"],
      ledByN1 + ["crash n3", "crash n4", "freeze n5", "wait 1ms", "wait 1s"],
      // The second write hasn't spread as far as the first.
      stranded + ["wait 30ms", "op n1 write cart vase", "wait 1ms"],
      ["set reads lease"] + ledByN1 + ["crash n1", "wait 100ms", "wait 60ms"],
      // A slow clock keeps the old leader's lease alive after it has been replaced.
      ["set reads lease", "set sticky off"] + ledByN1
        + ["op west read cart", "wait 10ms", "clock n1 drift -900000ppm", "wait 1ms"]
        + ["partition n1 n2 west | n3 n4 n5 east", "fire n3 election", "wait 100ms", "wait 2s"],
    ]
  }

  private static var leadershipFacts: [Fact] {
    [
      Fact("{n} of {n} servers up|running") { said, evidence in
        said.counts == [evidence.running.count, evidence.nodes.count]
      },
      Fact("servers up|running no majority") { _, evidence in evidence.running.count < evidence.majority },
      Fact("{n} leader|leaders", equals: { $0.leaders.count }),
      Fact("1 stuck leader") { _, evidence in
        evidence.hasOneStuckLeader { evidence.reach(of: $0).count >= evidence.majority }
      },
      Fact("a timeout starts an election") { _, evidence in evidence.running.count >= evidence.majority },
      Fact("{node} in term {n}") { said, evidence in
        evidence.leaders.contains(said.node) && evidence.term(of: said.node) == said.count
      },
      Fact("{node} leads term {n}") { said, evidence in
        evidence.leaders == said.nodes && evidence.term(of: said.node) == said.count
          && evidence.reach(of: said.node).count >= evidence.majority
      },
      Fact("{n} of {n} votes for {node}") { said, evidence in
        said.counts == [evidence.field("votes", of: said.node).list.count, evidence.nodes.count]
          && evidence.condition(of: said.node) != .down
      },
      Fact("{node} reaches {n} of {n}") { said, evidence in
        said.counts == [evidence.reach(of: said.node).count, evidence.nodes.count]
      },
      Fact("{node} no majority can't commit") { said, evidence in
        evidence.reach(of: said.node).count < evidence.majority
      },
      Fact("{node} has since lost its majority") { said, evidence in
        evidence.reach(of: said.node).count < evidence.majority
      },
      Fact("{node} stale still thinks it leads") { said, evidence in evidence.isReplaced(said.node) },
      // We can't tell exactly which round of heartbeats the diagram means. So a claim that servers replied
      // may look back three rounds, while a claim that they didn't only has to hold for one.
      Fact("{node} leader a majority replied") { said, evidence in
        evidence.formsMajorityWithLeader(evidence.repliers(to: said.node, inLastRounds: 3).count)
      },
      Fact("{node} leader a majority replied {time} ago") { said, evidence in
        // The claim is about the latest majority: "2 s ago" is false if another has replied since. Search
        // only the last half of that time, because it's rounded, and measured on the leader's own clock.
        let replies = evidence.messages(.receive, "appendReply", inLast: said.time / 2)
        let repliers = Set(replies.filter { $0.node == said.node }.map(\.peer))
        return !evidence.formsMajorityWithLeader(repliers.count)
      },
      Fact("{node} leader nobody replied") { said, evidence in
        // The window may include stray replies from another round, so only a majority disproves this.
        !evidence.formsMajorityWithLeader(evidence.repliers(to: said.node, inLastRounds: 1).count)
      },
      Fact("{node} leader only {node} replied") { said, evidence in
        evidence.repliers(to: said.nodes[0], inLastRounds: 3).contains(said.nodes[1])
      },
      Fact("that of {node} the newest leader") { said, evidence in !evidence.isReplaced(said.node) },
    ]
  }

  private static var readFacts: [Fact] {
    [
      Fact("{time} for the last read") { said, evidence in
        let reads = evidence.world.history.filter { $0.effect == .read && $0.isAcknowledged }
        guard let read = reads.last, let returned = read.returned else { return false }
        return said.time.isRounded(from: returned - read.invoked)
      },
      Fact("{node} {...} refuses to vote") { said, evidence in
        // It must have heard from a leader within its election timeout, which lasts longer on a slow clock.
        let normalRatePPM = 1_000_000
        let clockRatePPM = normalRatePPM + min(0, Int(evidence.world.node(said.node).driftPPM))
        let timeout = evidence.global("timeout").time ?? .zero
        let realTimeout: Duration = timeout * normalRatePPM / clockRatePPM
        let heartbeats = evidence.messages(.receive, "appendEntries", inLast: realTimeout)
        // `sticky` is the setting that makes a server refuse votes while it believes that it has a leader.
        return evidence.global("sticky") == .bool(true) && heartbeats.contains { $0.node == said.node }
      },
      Fact("{node} replaced but trusts its lease") { said, evidence in evidence.isReplaced(said.node) },
      Fact("{node} clock runs {n} % slow") { said, evidence in
        // Drift is in parts per million, and is negative for a slow clock.
        let driftPercent = evidence.world.node(said.node).driftPPM / 10_000
        return driftPercent == -said.count
      },
    ]
  }

  private static var logFacts: [Fact] {
    [
      Fact("{n} entry|entries committed") { said, evidence in evidence.couldBeCommitIndex(said.count) },
      Fact("committed before index {n}") { said, evidence in evidence.couldBeCommitIndex(said.count - 1) },
      // For example, "n1 ... commit index 4, cart=book". The two words can also be "no data".
      Fact("{node} {...} commit index {n} {word} {word}") { said, evidence in
        let applied = evidence.field("store", of: said.node).list.first?.unquotedText ?? "no data"
        return evidence.field("committed", of: said.node).int == said.count
          && WordPattern.words(in: applied).map(\.text).starts(with: said.words)
      },
      Fact("{n} pending") { said, evidence in
        evidence.leaders.contains { evidence.couldHave(uncommitted: said.count, on: $0) }
      },
      Fact("{n} stuck on {node}") { said, evidence in
        evidence.isReplaced(said.node)
          && evidence.couldHave(uncommitted: said.count, on: said.node)
      },
      Fact("pending on {n} of {n}") { said, evidence in
        let logs = evidence.logs
        return evidence.leaders.contains { leader in
          logs.count { $0.starts(with: logs[leader.index]) } == said.counts[0]
        }
      },
      Fact("{n} pending first on {n} of {n}") { said, evidence in
        let pendingCount = said.counts[0]
        let copyCount = said.counts[1]
        let serverCount = said.counts[2]
        let logs = evidence.logs
        return evidence.leaders.contains { leader in
          let throughFirstPending = logs[leader.index].dropLast(pendingCount - 1)
          let copies = logs.count { $0.starts(with: throughFirstPending) }
          return !throughFirstPending.isEmpty && copies == copyCount && logs.count == serverCount
        }
      },
      Fact("backlog {n}") { said, evidence in
        evidence.leaders.contains { evidence.couldHave(uncommitted: said.count, on: $0) }
      },
      Fact("{n} commits/s") { said, evidence in evidence.possibleCommitsInLastSecond.contains(said.count) },
      Fact("{n} acknowledged write|writes lost") { _, evidence in
        !evidence.leaderStillHasLostWrite && !evidence.isIntact
      },
      Fact("then overwritten by a new leader") { _, evidence in
        evidence.trace(.note).contains { $0.noteWords.first == "discards" }
      },
      Fact("{n} safety guarantee|guarantees broken", equals: { $0.trace(.violation).count }),
    ]
  }
}

extension RaftReconfig: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} leader|leaders", equals: { $0.leaders.count }),
      Fact("1 stuck leader") { _, evidence in evidence.hasOneStuckLeader(evidence.reachesItsVoters) },
      Fact("{node} in term {n}") { said, evidence in
        evidence.leaders.contains(said.node) && evidence.term(of: said.node) == said.count
      },
      Fact("{node} leads term {n}") { said, evidence in
        evidence.leaders == said.nodes && evidence.term(of: said.node) == said.count
          && evidence.reachesItsVoters(said.node)
      },
      // A majority of the votes would have made it the leader.
      Fact("{n} of {n} votes for {node}") { said, _ in 2 * said.counts[0] <= said.counts[1] },
      Fact("{node} reaches {n} of {n}") { said, evidence in
        let reached = said.counts[0]
        let voterCount = said.counts[1]
        let isShortOfMajority = 2 * reached <= voterCount
        guard isShortOfMajority, !evidence.reachesItsVoters(said.node) else { return false }
        // Not every server is a voter, so these are only upper bounds.
        return reached <= evidence.reach(of: said.node).count && voterCount <= evidence.nodes.count
      },
      Fact("{node} no majority can't commit") { said, evidence in !evidence.reachesItsVoters(said.node) },
      Fact("{node} has since lost its majority") { said, evidence in !evidence.reachesItsVoters(said.node) },
      Fact("{n} voting server|servers") { said, evidence in
        let newestTerm = evidence.leaders.map(evidence.term).max()
        return evidence.leaders.contains { leader in
          let voters = evidence.field("voters", of: leader).list
          let leaving = evidence.field("old_voters", of: leader).list.count { !voters.contains($0) }
          return evidence.term(of: leader) == newestTerm && voters.count + leaving == said.count
        }
      },
      Fact("too few voters are running") { _, evidence in
        !evidence.running.contains(where: evidence.reachesItsVoters)
      },
      Fact("{node} not a member") { said, evidence in
        let name = Value.text(evidence.world.roster.name(said.node))
        return ["voters", "old_voters", "nonvoters"].allSatisfy {
          !evidence.field($0, of: said.node).list.contains(name)
        }
      },
      Fact("{n} entry|entries committed") { said, evidence in
        // A wipe can erase committed entries, and a crash can erase the only commit index that covers them.
        let known = evidence.liveNodes.compactMap { evidence.field("committed", of: $0).int }.max() ?? 0
        let stored = evidence.nodes.compactMap { evidence.field("last_index", of: $0).int }.max() ?? 0
        return said.count <= stored && (known <= said.count || !evidence.isIntact)
      },
    ]
  }
}

extension Evidence {
  /// Returns whether a server can talk to a majority of each set of voters that it knows of.
  /// During a change of membership, there are two sets. Otherwise, `old_voters` is empty.
  fileprivate func reachesItsVoters(_ node: NodeID) -> Bool {
    let reached = reach(of: node).map { Value.text(world.roster.name($0)) }
    return ["voters", "old_voters"].map { field($0, of: node).list }.allSatisfy { voters in
      voters.isEmpty || 2 * voters.count(where: reached.contains) > voters.count
    }
  }

  /// Returns whether there's one leader, which is frozen or out of its quorum's reach.
  fileprivate func hasOneStuckLeader(_ reachesQuorum: (NodeID) -> Bool) -> Bool {
    leaders.map { running.contains($0) && reachesQuorum($0) } == [false]
  }

  fileprivate var leaders: [NodeID] { nodes(withRole: "leader") }

  fileprivate func term(of node: NodeID) -> Int { field("term", of: node).int ?? 0 }

  /// Returns whether another server has won a later term.
  fileprivate func isReplaced(_ leader: NodeID) -> Bool {
    // The note reads "wins the election for term 7 with ...".
    let termPosition = 5
    let latestWin = notes(startingWith: "wins").last
    let latestTerm = latestWin.flatMap { words in Int(words[termPosition]) } ?? 0
    return latestTerm > term(of: leader)
  }

  fileprivate func formsMajorityWithLeader(_ followerCount: Int) -> Bool { followerCount + 1 >= majority }

  /// Returns the servers that replied to a leader in its current round of heartbeats, or the `rounds` before.
  fileprivate func repliers(to leader: NodeID, inLastRounds rounds: Int) -> Set<NodeID> {
    let sendingTime: Duration = (global("sending").time ?? .zero) * nodes.count
    let roundLength: Duration = (global("heartbeat").time ?? .zero) + sendingTime
    let window: Duration = roundLength * rounds + timeSinceLastHeartbeat(of: leader)
    let replies = trace(.receive, inLast: window).filter { record in
      guard record.node == leader, let message = record.message else { return false }
      return message.kind.hasSuffix("Reply")
    }
    return Set(replies.compactMap(\.peer))
  }

  /// A leader sends heartbeats as soon as it wins, and then whenever its timer fires.
  private func timeSinceLastHeartbeat(of leader: NodeID) -> Duration {
    let traceIndex = (0..<world.traceCount).last { index in
      guard world.traceEvent(index).node == leader else { return false }
      let record = world.traceView(index)
      return record.content == .timer("heartbeat") || record.noteWords.first == "wins"
    }
    guard let traceIndex else { return .zero }
    return now - world.traceEvent(traceIndex).time
  }

  /// A request that was both sent and acknowledged in the last second must have been committed in it. Any
  /// attempt at a request that was open during it, or was never acknowledged, may have been.
  fileprivate var possibleCommitsInLastSecond: ClosedRange<Int> {
    let recentlyOpen = world.history.filter { now - ($0.returned ?? now) < .seconds(1) }
    let unacknowledged = world.history.filter { !$0.isAcknowledged }
    let fewest = recentlyOpen.count { $0.isAcknowledged && now - $0.invoked < .seconds(1) }
    let most = (recentlyOpen + unacknowledged).map(\.attempts).reduce(0, +)
    return fewest...most
  }

  /// Whether a write that's listed as lost is in fact in the current leader's store.
  fileprivate var leaderStillHasLostWrite: Bool {
    let stored = leaders.filter { !isReplaced($0) }.flatMap { field("store", of: $0).list }
    return rows("lost_acked").contains { write in
      stored.contains(.text("\(write["key"] ?? .none)=\(write["value"] ?? .none)"))
    }
  }

  fileprivate struct StoredEntry: Equatable {
    let term: Value?
    let command: Value?
  }

  /// The log on each server's disk.
  fileprivate var logs: [[StoredEntry]] {
    let entries = rows("entries")
    return nodes.map { node in
      entries.filter { $0["node"] == .text(world.roster.name(node)) }
        .map { StoredEntry(term: $0["term"], command: $0["command"]) }
    }
  }

  /// Whether no disk has been wiped and no guarantee broken, so that a majority has every committed entry.
  fileprivate var isIntact: Bool { world.violations.isEmpty && !hasWipeInFaultTable }

  /// The highest commit index that a server has now, had when it crashed, or last announced.
  private var knownCommitIndex: Int {
    var indices: [Int] = nodes.compactMap { field("committed", of: $0).int }
    let lastAppend = (0..<world.traceCount).last { world.traceEvent($0).message?.kind == "appendEntries" }
    if let lastAppend {
      let leaderCommit = world.traceView(lastAppend).payload?.parts.first { $0.label == "leaderCommit" }
      if let announced = leaderCommit?.value.int { indices.append(announced) }
    }
    return indices.max() ?? 0
  }

  /// For each server, how much of its log a majority has.
  private var replicatedCounts: [Int] {
    let logs = logs
    return logs.map { log in
      let sharedLengths: [Int] = logs.map { other in
        zip(log, other).prefix { ours, theirs in ours == theirs }.count
      }
      // With five servers, for example, a majority has the third longest of these prefixes.
      return sharedLengths.sorted(by: >)[majority - 1]
    }
  }

  private func couldBeCommitted(_ count: Int, replicated: Int) -> Bool {
    // Once a safety guarantee has broken, "committed" has no definite meaning.
    guard world.violations.isEmpty else { return true }
    // A wipe can leave a committed entry on fewer than a majority.
    if count > replicated { return hasWipeInFaultTable }
    return count >= min(knownCommitIndex, replicated)
  }

  fileprivate func couldBeCommitIndex(_ index: Int) -> Bool {
    couldBeCommitted(index, replicated: replicatedCounts.max() ?? 0)
  }

  fileprivate func couldHave(uncommitted count: Int, on node: NodeID) -> Bool {
    couldBeCommitted(field("log", of: node).list.count - count, replicated: replicatedCounts[node.index])
  }
}
