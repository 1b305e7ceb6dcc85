import Engine
import Figures

extension Elections: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let members = run.replicas.map { replica in
      Cluster.Member(replica.process.map { card(of: $0, in: run) } ?? Card(replica.id, ["crashed"]))
    }
    var cluster = Cluster(
      members, lineCount: 1, links: run.replicas.flatMap { links(from: $0, in: run) }, in: run)
    let isRing = run.system.algorithm == .ring
    // The bully has no ring, but two rows leave more room for its messages than a circle does.
    cluster.shape = .loop
    let leaders = leaders(in: run)
    let circling = orphanedOwner(in: run).map { "ID \(run.system.ids[$0]) is still circling" }
    let tally = run.witness(ElectionTally.self)
    let uncounted = run.system.hasHeartbeats ? "not counting heartbeats" : ""
    let leaderState: State =
      if leaders.isEmpty { .waiting } else if leaders.count == 1 { .normal } else { .bad }
    let headlines = [
      Headline(
        count: leaders.count, "leader", detail: leaders.isEmpty ? circling ?? "" : run.names(leaders),
        state: leaderState),
      Headline(count: tally.total, "message", detail: tally.total == 0 ? uncounted : tally.breakdown),
    ]
    return Diagram(
      headlines: headlines, cluster, messages: MessageCaptions { caption(for: $0, isRing: isRing) })
  }

  /// Returns the processes that take themselves for the leader, including any that are frozen.
  static func leaders(in run: Simulation<Self>) -> [NodeID] {
    run.replicas.filter { $0.process?.isLeader == true }.map(\.id)
  }

  /// Returns a crashed process whose ID is being passed around the ring, with nobody left to stop it.
  static func orphanedOwner(in run: Simulation<Self>) -> NodeID? {
    let rings = run.replicas.compactMap { $0.process?.election as? RingElection }
    let messages = rings.filter { run.condition(of: $0.me) == .up }.flatMap(\.hops).map(\.message)
    return run.system.nodes.first { node in
      let id = run.system.ids[node]
      return rings.allSatisfy { $0.id < id }
        && messages.contains { $0 == .election(id) || $0 == .elected(id) }
    }
  }

  private static func card(of process: Elector, in run: Simulation<Self>) -> Card {
    let election = process.election
    let me = election.me
    if process.isLeader {
      return Card(me, [Card.Line(Chip.leader("LEADER").caption)], state: .strong)
    }
    if let leader = election.leader.map(run.name) {
      // The timer only matters once a heartbeat is overdue.
      let timer = Countdown("timeout", timer: .suspect, of: me, in: run)?
        .racing(onScale: Elector.heartbeatInterval * 3 + .milliseconds(Elector.spreadMilliseconds))
      let line = Card.Line(Caption("follows \(leader)", or: "under \(leader)", "follower"))
      return Card(me, [line], countdown: timer.flatMap { $0.fraction < 0.55 ? $0 : nil })
    }
    if let proposal = (election as? RingElection)?.proposal {
      let verb = proposal == election.id ? "proposed" : "passed on"
      return Card(
        me, [Card.Line("\(verb) \(proposal)", or: "sent \(proposal)", state: .waiting)], state: .waiting)
    }
    switch (election as? BullyElection)?.phase {
    case .asking:
      return Card(
        me, [Card.Line("no OK yet", state: .waiting)], state: .waiting,
        countdown: Countdown(leadIn: "wins in", timer: .answer, of: me, in: run))
    case .outranked(let node):
      return Card(
        me, [Card.Line("OK from \(run.name(node))", or: "got an OK")],
        countdown: Countdown(leadIn: "retries in", timer: .announcement, of: me, in: run))
    case .idle, nil: return Card(me, [Card.Line("no leader", state: .muted)])
    }
  }

  /// Returns the arrows to the processes that a bully is waiting for, or to the next one on the ring.
  private static func links(from replica: Replica<Elector>, in run: Simulation<Self>) -> [Cluster.Link] {
    if case .asking(let asked)? = (replica.process?.election as? BullyElection)?.phase {
      // An OK that's on its way back would seem to travel with the arrow.
      let answers = run.inFlightMessages.filter { $0.name.to == replica.id && message(in: $0) == .ok }
      let silent = asked.filter { node in !answers.contains { $0.name.from == node } }
      return silent.map { Cluster.Link(replica.id, $0, state: .waiting) }
    }
    guard let ring = replica.process?.election as? RingElection else { return [] }
    let next = run.system.successor(of: ring.me)
    let isRepaired = ring.hops.isEmpty && run.canTalk(ring.me, next)
    return [Cluster.Link(ring.me, isRepaired ? next : ring.lastTarget ?? next)]
  }

  private static func caption(for view: MessageSnapshot, isRing: Bool) -> Caption? {
    switch message(in: view) {
    case .election(let id) where isRing: Caption("election \(id)", or: "\(id)", state: .waiting)
    case .election: Caption("election", state: .waiting)
    case .ok: Caption("OK")
    case .coordinator: Caption("coordinator", state: .good)
    case .elected(let id): Caption("elected \(id)", state: .good)
    case .ack: Caption("ack", state: .muted)
    case .heartbeat: Caption("heartbeat", state: .muted)
    case nil: nil
    }
  }
}
