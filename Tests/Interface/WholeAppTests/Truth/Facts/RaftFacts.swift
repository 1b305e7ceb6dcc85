import Engine

@testable import Systems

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
      Fact("{n} of {n} servers up|running") { $0.counts == [$1.running.count, $1.nodes.count] },
      Fact("servers up|running no majority") { $1.running.count < $1.majority },
      Fact("{n} leader|leaders", equals: { $0.leaders.count }),
      Fact("a timeout starts an election") { $1.running.count >= $1.majority },
      Fact("{node} in term {n}") {
        $1.leaders.contains($0.nodes[0]) && $1.term(of: $0.nodes[0]) == $0.counts[0]
      },
      Fact("{node} leads term {n}") { said, evidence in
        evidence.leaders == said.nodes && evidence.term(of: said.nodes[0]) == said.counts[0]
          && evidence.reach(of: said.nodes[0]).count >= evidence.majority
      },
      Fact("{n} of {n} votes for {node}") { said, evidence in
        said.counts == [evidence.field("votes", of: said.nodes[0]).list.count, evidence.nodes.count]
          && evidence.condition(of: said.nodes[0]) != .down
      },
      Fact("{node} reaches only {n} of {n}") {
        $0.counts == [$1.reach(of: $0.nodes[0]).count, $1.nodes.count]
      },
      Fact("{node} no majority can't commit") { $1.reach(of: $0.nodes[0]).count < $1.majority },
      Fact("{node} has since lost its majority") { $1.reach(of: $0.nodes[0]).count < $1.majority },
      Fact("{node} stale still thinks it leads") { $1.isReplaced($0.nodes[0]) },
      Fact("{node} leader a majority replied") { said, evidence in
        let repliers = evidence.repliers(to: said.nodes[0], inLastRounds: 3)
        return repliers.count + 1 >= evidence.majority
      },
      Fact("{node} leader a majority replied {time} ago") { said, evidence in
        // The age is rounded, and measured on the leader's own clock.
        let replies = evidence.messages(.receive, "appendReply", inLast: said.times[0] / 2)
        return Set(replies.filter { $0.node == said.nodes[0] }.map(\.peer)).count + 1 < evidence.majority
      },
      Fact("{node} leader nobody replied") {
        $1.repliers(to: $0.nodes[0], inLastRounds: 1).count + 1 < $1.majority
      },
      Fact("{node} leader only {node} replied") {
        $1.repliers(to: $0.nodes[0], inLastRounds: 3).contains($0.nodes[1])
      },
      Fact("that of {node} the newest leader") { !$1.isReplaced($0.nodes[0]) },
    ]
  }

  private static var readFacts: [Fact] {
    [
      Fact("{time} for the last read") { said, evidence in
        let reads = evidence.world.history.filter { $0.effect == .read && $0.isAcknowledged }
        guard let read = reads.last, let returned = read.returned else { return false }
        return said.times[0].isRounded(from: returned - read.invoked)
      },
      Fact("{node} {...} refuses to vote") { said, evidence in
        // The server times its wait on its own clock.
        let rate = 1_000_000 + min(0, Int(evidence.world.node(said.nodes[0]).driftPPM))
        let timeout = evidence.global("timeout").time ?? .zero
        let heartbeats = evidence.messages(.receive, "appendEntries", inLast: timeout * 1_000_000 / rate)
        return evidence.global("sticky") == .bool(true) && heartbeats.contains { $0.node == said.nodes[0] }
      },
      Fact("{node} replaced but trusts its lease") { $1.isReplaced($0.nodes[0]) },
      Fact("{node} clock runs {n} % slow") { $1.world.node($0.nodes[0]).driftPPM / 10_000 == -$0.counts[0] },
    ]
  }

  private static var logFacts: [Fact] {
    [
      Fact("{n} entry|entries committed") { $1.couldBeCommitIndex($0.counts[0]) },
      Fact("committed before index {n}") { $1.couldBeCommitIndex($0.counts[0] - 1) },
      Fact("{node} {...} commit index {n} {word} {word}") { said, evidence in
        let applied = evidence.field("store", of: said.nodes[0]).list.first?.unquotedText ?? "no data"
        return evidence.field("committed", of: said.nodes[0]).int == said.counts[0]
          && WordPattern.words(in: applied).map(\.text).starts(with: said.words)
      },
      Fact("{n} pending") { said, evidence in
        evidence.leaders.contains { evidence.couldHave(uncommitted: said.counts[0], on: $0) }
      },
      Fact("{n} stuck on {node}") { said, evidence in
        evidence.isReplaced(said.nodes[0])
          && evidence.couldHave(uncommitted: said.counts[0], on: said.nodes[0])
      },
      Fact("pending on {n} of {n}") { said, evidence in
        let logs = evidence.logs
        return evidence.leaders.contains { leader in
          logs.count { $0.starts(with: logs[leader.index]) } == said.counts[0]
        }
      },
      Fact("{n} pending first on {n} of {n}") { said, evidence in
        let logs = evidence.logs
        return evidence.leaders.contains { leader in
          let prefix = logs[leader.index].dropLast(said.counts[0] - 1)
          let copies = logs.count { $0.starts(with: prefix) }
          return !prefix.isEmpty && copies == said.counts[1] && logs.count == said.counts[2]
        }
      },
      Fact("backlog {n}") { said, evidence in
        evidence.leaders.contains { evidence.couldHave(uncommitted: said.counts[0], on: $0) }
      },
      Fact("{n} commits s") { said, evidence in
        // A commit can be a client's retry, and is followed by a reply unless the client has given up.
        let open = evidence.world.history.filter {
          evidence.now - ($0.returned ?? evidence.now) < .seconds(1)
        }
        let acknowledged = open.count { $0.isAcknowledged && evidence.now - $0.invoked < .seconds(1) }
        let unanswered = evidence.world.history.filter { !$0.isAcknowledged }
        return (acknowledged...(open + unanswered).map(\.attempts).reduce(0, +)).contains(said.counts[0])
      },
      Fact("{n} acknowledged write|writes lost") { _, evidence in
        let served = evidence.leaders.filter { !evidence.isReplaced($0) }.flatMap {
          evidence.field("store", of: $0).list
        }
        let isServed = evidence.rows("lost_acked").contains {
          served.contains(.text("\($0["key"] ?? .none)=\($0["value"] ?? .none)"))
        }
        return !isServed && !evidence.isIntact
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
      Fact("{node} in term {n}") {
        $1.leaders.contains($0.nodes[0]) && $1.term(of: $0.nodes[0]) == $0.counts[0]
      },
      Fact("{node} leads term {n}") { said, evidence in
        evidence.leaders == said.nodes && evidence.term(of: said.nodes[0]) == said.counts[0]
          && evidence.reachesItsVoters(said.nodes[0])
      },
      // A majority of the votes would have made it the leader.
      Fact("{n} of {n} votes for {node}") { said, _ in 2 * said.counts[0] <= said.counts[1] },
      Fact("{node} reaches only {n} of {n}") { said, evidence in
        !evidence.reachesItsVoters(said.nodes[0]) && said.counts[0] <= evidence.reach(of: said.nodes[0]).count
          && 2 * said.counts[0] <= said.counts[1] && said.counts[1] <= evidence.nodes.count
      },
      Fact("{node} no majority can't commit") { !$1.reachesItsVoters($0.nodes[0]) },
      Fact("{node} has since lost its majority") { !$1.reachesItsVoters($0.nodes[0]) },
      Fact("{n} voting server|servers") { said, evidence in
        let newestTerm = evidence.leaders.map(evidence.term).max()
        return evidence.leaders.contains { leader in
          let voters = evidence.field("voters", of: leader).list
          let leaving = evidence.field("old_voters", of: leader).list.count { !voters.contains($0) }
          return evidence.term(of: leader) == newestTerm && voters.count + leaving == said.counts[0]
        }
      },
      Fact("too few voters are running") { _, evidence in
        !evidence.running.contains(where: evidence.reachesItsVoters)
      },
      Fact("{node} not a member") { said, evidence in
        let name = Value.text(evidence.world.roster.name(said.nodes[0]))
        return ["voters", "old_voters", "nonvoters"].allSatisfy {
          !evidence.field($0, of: said.nodes[0]).list.contains(name)
        }
      },
      Fact("{n} entry|entries committed") { said, evidence in
        // A wipe can erase committed entries, and a crash can erase the only commit index that covers them.
        let known = evidence.liveNodes.compactMap { evidence.field("committed", of: $0).int }.max() ?? 0
        let stored = evidence.nodes.compactMap { evidence.field("last_index", of: $0).int }.max() ?? 0
        return said.counts[0] <= stored && (known <= said.counts[0] || !evidence.isIntact)
      },
    ]
  }
}

extension Evidence {
  /// Returns whether a server can talk to a majority of each set of voters that it knows of.
  fileprivate func reachesItsVoters(_ node: NodeID) -> Bool {
    let reached = reach(of: node).map { Value.text(world.roster.name($0)) }
    return ["voters", "old_voters"].map { field($0, of: node).list }.allSatisfy { voters in
      voters.isEmpty || 2 * voters.count(where: reached.contains) > voters.count
    }
  }

  fileprivate var leaders: [NodeID] { nodes(withRole: "leader") }

  fileprivate func term(of node: NodeID) -> Int { field("term", of: node).int ?? 0 }

  /// Returns whether another server has won a later term.
  fileprivate func isReplaced(_ leader: NodeID) -> Bool {
    let wins = notes(startingWith: "wins")
    return wins.last.flatMap { Int($0[5]) } ?? 0 > term(of: leader)
  }

  /// Returns the servers that have replied to a leader since a few heartbeats before its latest one.
  fileprivate func repliers(to leader: NodeID, inLastRounds rounds: Int) -> Set<NodeID> {
    let round = (global("heartbeat").time ?? .zero) + (global("sending").time ?? .zero) * nodes.count
    let lastRound = (0..<world.traceCount).last { index in
      guard world.traceEvent(index).node == leader else { return false }
      let record = world.traceView(index)
      return record.content == .timer("heartbeat") || record.noteWords.first == "wins"
    }
    let age = lastRound.map { now - world.traceEvent($0).time } ?? .zero
    let received = trace(.receive, inLast: round * rounds + age).filter { $0.node == leader }
    return Set(received.filter { $0.message?.kind.hasSuffix("Reply") == true }.compactMap(\.peer))
  }

  /// The term and command of each entry on each server's disk.
  fileprivate var logs: [[[Value?]]] {
    let entries = rows("entries")
    return nodes.map { node in
      entries.filter { $0["node"] == .text(world.roster.name(node)) }.map { [$0["term"], $0["command"]] }
    }
  }

  /// Whether no disk has been wiped and no guarantee broken, so that a majority has every committed entry.
  fileprivate var isIntact: Bool { world.violations.isEmpty && !hasWipeInFaultTable }

  /// The highest commit index that a server has now, had when it crashed, or last announced.
  private var knownCommitIndex: Int {
    let last = (0..<world.traceCount).last { world.traceEvent($0).message?.kind == "appendEntries" }
    let announced = last.flatMap { world.traceView($0).payload?.parts.first { $0.label == "leaderCommit" } }
    return (nodes.map { field("committed", of: $0) } + [announced?.value ?? .none]).compactMap(\.int).max()
      ?? 0
  }

  /// For each server, how much of its log a majority has.
  private var replicatedCounts: [Int] {
    let logs = logs
    return logs.map { log in
      logs.map { zip(log, $0).prefix { $0 == $1 }.count }.sorted(by: >)[majority - 1]
    }
  }

  private func couldBeCommitted(_ count: Int, replicated: Int) -> Bool {
    guard world.violations.isEmpty else { return true }
    return count >= min(knownCommitIndex, replicated) && (count <= replicated || !isIntact)
  }

  fileprivate func couldBeCommitIndex(_ index: Int) -> Bool {
    couldBeCommitted(index, replicated: replicatedCounts.max() ?? 0)
  }

  fileprivate func couldHave(uncommitted count: Int, on node: NodeID) -> Bool {
    couldBeCommitted(field("log", of: node).list.count - count, replicated: replicatedCounts[node.index])
  }
}
