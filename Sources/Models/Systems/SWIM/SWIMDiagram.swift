import Engine
import Figures

extension SWIM: Illustrated {
  static func diagram(of run: Simulation<SWIM>) -> Diagram {
    let overview = MembershipOverview(run)
    let captions = MessageCaptions { view in
      if case .pingReq = message(in: view) { return Caption("ping-req", state: .strong) }
      // The links show the rumor's hops, and most messages only repeat it to members that know.
      return Caption(view.label, state: .muted)
    }
    return Diagram(headlines: [overview.spread, overview.load], overview.cluster, messages: captions)
  }
}

/// Who suspects whom in a SWIM group, and how far the news has spread.
private struct MembershipOverview {
  /// How many live members suspect one member, and how many have declared it dead.
  private struct Tally {
    let subject: NodeID
    var suspecting = 0
    var dead = 0

    var total: Int { suspecting + dead }
  }

  /// How long the link that carried a rumor stays lit.
  private static let hopDisplayTime = Duration.milliseconds(1000)

  /// How long a member shows that it has heard a refutation.
  private static let refutationDisplayTime = Duration.seconds(3)

  @Boxed private var run: Simulation<SWIM>

  /// The members that aren't down.
  private let members: [SWIM.Member]

  /// The members that there are rumors about, the best known first.
  private let tallies: [Tally]

  init(_ run: Simulation<SWIM>) {
    self.run = run
    members = run.replicas.compactMap(\.process)
    var tallies = run.roster.nodes.indices.map { Tally(subject: NodeID($0)) }
    for member in members {
      for id in member.suspects { tallies[id.index].suspecting += 1 }
      for id in member.deadMembers { tallies[id.index].dead += 1 }
    }
    self.tallies = tallies.filter { $0.total > 0 }.sorted { ($0.total, $1.subject) > ($1.total, $0.subject) }
  }

  private func name(_ id: NodeID) -> String { run.roster.name(id) }
  private func isUp(_ id: NodeID) -> Bool { run.condition(of: id) != .down }

  // MARK: Headlines

  var spread: Headline {
    // The count includes mere suspicions, so it mustn't sound like a verdict. The detail counts verdicts.
    let label = "members suspect a failure"
    guard let tally = tallies.first else {
      let isHealthy = members.count == run.roster.nodes.count
      let detail: String =
        if isHealthy {
          "nobody is suspected"
        } else if members.isEmpty {
          ""
        } else {
          "none of them has noticed"
        }
      return Headline(
        .part(0, of: members.count), label, detail: detail,
        state: isHealthy ? .normal : .waiting)
    }
    let subject = name(tally.subject)
    let isAlive = isUp(tally.subject)
    var headline = Headline(
      .part(tally.total, of: members.count), label,
      detail: "they suspect \(subject), \(isAlive ? "but it's alive" : "which has crashed")", state: .waiting)
    let wronglyDead = tallies.count { $0.dead > 0 && isUp($0.subject) }
    if wronglyDead > 1 {
      headline.detail = "\(wronglyDead) live members declared dead"
      headline.state = .bad
    } else if tally.dead > 0 {
      let hasCrashed = run.crashes.contains { $0.node == tally.subject }
      let truth =
        if !isAlive { "and it is" } else if hasCrashed { "but it has restarted" } else { "a false positive" }
      let verb = inflected("says", plural: "say", for: tally.dead)
      headline.detail = "\(tally.dead) \(verb) \(subject) is dead, \(truth)"
      headline.state = isAlive ? .bad : .normal
    }
    return headline
  }

  var load: Headline {
    if run.now < .zero + .seconds(1) {
      let probes = run.system.detector == .swim ? "pings" : "heartbeats"
      return Headline(nil, "messages/s per member").unknown("\(abbreviated(SWIM.period)) between \(probes)")
    }
    let total = members.map(messagesInLastSecond).reduce(0, +)
    let rate = (total + members.count / 2) / max(1, members.count)
    let headline = Headline(.rate(rate), "messages/s per member", state: rate > 20 ? .waiting : .normal)
    return members.isEmpty ? headline.unknown("none is up") : headline
  }

  /// Returns how many messages a member sent in the last whole second on its own clock, which may drift.
  private func messagesInLastSecond(of member: SWIM.Member) -> Int {
    let counts = member.sentMessages.values
    let clock = MonotonicClock(of: member.id, in: run)
    let completedCount = (0..<counts.count + 1).partitioningIndex {
      clock.trueTime(of: .zero + .seconds($0 + 1)) > run.now
    }
    return counts.indices.contains(completedCount - 1) ? counts[completedCount - 1] : 0
  }

  // MARK: The cluster

  var cluster: Cluster {
    let nodes = run.replicas.map { $0.process.map(member) ?? Cluster.Member(Card($0.id)) }
    var cluster = Cluster(nodes, lineCount: 2, links: links, remarks: remarks, in: run)
    let subject = tallies.count == 1 ? name(tallies[0].subject) : "a peer"
    cluster.legend = [
      ("", Caption("suspects nobody", or: "no suspects", state: .muted)),
      ("?", Caption("suspects \(subject)", or: "suspects", state: .waiting)),
      ("!", Caption("says \(subject) is dead", or: "says dead", state: .identity(2))),
    ]
    if nodes.contains(where: { $0.card.state == .good }) {
      cluster.legend.append(("+", Caption("heard a refutation", or: "refuted", state: .good)))
    }
    return cluster
  }

  private func member(_ member: SWIM.Member) -> Cluster.Member {
    let beliefs =
      member.suspects.map { Remark(Caption("suspected", or: "?", state: .waiting), about: $0) }
      + member.deadMembers.map { Remark(Caption("dead", or: "!", state: .bad), about: $0) }
    var reports = [suspicion(of: member.suspects), verdict(of: member)].compactMap(\.self)
    var mark = if !member.suspects.isEmpty { "?" } else if reports.isEmpty { "" } else { "!" }
    // A small card has one line, which would otherwise seem to name the failure that the headline counts.
    if let subject = tallies.first?.subject, member.deadMembers.contains(subject) {
      reports.reverse()
      mark = "!"
    }
    if reports.isEmpty, let cleared = recentRefutation(heardBy: member).map(name) {
      reports = [Caption("heard \(cleared) is OK", or: "\(cleared) is OK", state: .good)]
      mark = "+"
    }
    let routine =
      member.probeTarget.map { Caption("pinging \(name($0))", or: "pinging") }
      ?? Caption("no suspects", or: "alive", state: .muted)
    let aliveCount = member.membership.count - 1 - member.suspects.count - member.deadMembers.count
    let seem = inflected("seems", plural: "seem", for: aliveCount)
    let others = Caption(
      "\(counted(aliveCount, "peer")) \(seem) alive", or: "\(aliveCount) \(seem) alive",
      "\(aliveCount) \(seem) up", state: .muted)
    let lines = ((reports.isEmpty ? [routine] : reports) + [others]).prefix(2).map { Card.Line($0) }
    let incarnation = member.membership[member.id.index].incarnation
    let card = Card(
      member.id, tag: incarnation == 0 ? nil : Caption("incarnation \(incarnation)", or: "#\(incarnation)"),
      lines, state: reports.first?.state ?? .normal, countdown: countdown(of: member))
    return Cluster.Member(card, mark: mark, beliefs: beliefs)
  }

  private func suspicion(of suspects: [NodeID]) -> Caption? {
    guard let first = suspects.first else { return nil }
    if suspects.count == 1 { return Caption("suspects \(name(first))", or: "suspects", state: .waiting) }
    if suspects.count == 2 {
      let names = suspects.sorted().map(name)
      return Caption(
        "suspects both \(listed(names))", or: "suspects \(names.joined(separator: ", "))", "2 suspects",
        "suspects", state: .waiting)
    }
    return Caption(
      "suspects \(suspects.count) peers", or: "\(suspects.count) suspects", "suspects", state: .waiting)
  }

  /// Names the one member that another has declared dead. For several, it has a square for each belief.
  private func verdict(of member: SWIM.Member) -> Caption? {
    let dead = member.deadMembers
    guard let first = dead.first.map(name) else { return nil }
    guard dead.count > 1 else {
      return Caption("says \(first) is dead", or: "says \(first) dead", "\(first) dead", state: .identity(2))
    }
    let suspects = member.suspects
    let squares = member.nodes.map { dead.contains($0) ? "×" : suspects.contains($0) ? "?" : "■" }.joined()
    let count = "\(dead.count) dead"
    let subject = dead.count <= 3 ? listed(dead.sorted().map(name)) : "\(dead.count)"
    return Caption("\(squares) \(count)", or: squares, count, state: .identity(2))
      .spoken(as: "says \(subject) are dead")
  }

  /// The time that's left before a member declares its oldest suspect dead.
  private func countdown(of member: SWIM.Member) -> Countdown? {
    let timers = member.suspects.compactMap { run.timer(.verdict($0), of: member.id) }
    guard let timer = timers.min(by: { $0.due < $1.due }) else { return nil }
    let label = Caption("suspicion times out in", or: "times out in", "ends in", state: .muted)
    return Countdown(leadIn: label, timeLeft: timer.due - run.now, of: timer.due - timer.setAt)
  }

  /// Returns how long ago a member last changed its entry for another.
  private func age(ofEntry subject: NodeID, at member: SWIM.Member) -> Duration {
    run.now - MonotonicClock(of: member.id, in: run).trueTime(of: member.membership[subject.index].since)
  }

  /// Returns a peer whose higher incarnation number a member has just learned.
  private func recentRefutation(heardBy member: SWIM.Member) -> NodeID? {
    member.nodes.first { peer in
      peer != member.id && member.membership[peer.index].incarnation > 0
        && age(ofEntry: peer, at: member) < Self.refutationDisplayTime
    }
  }

  // MARK: Links

  /// The pings that await an ack, or else the ping that started the main rumor and its latest hops.
  private var links: [Cluster.Link] {
    guard let subject = tallies.first?.subject else {
      let probe = indirectProbe
      let pings = members.compactMap { member in
        member.probeTarget.map { Cluster.Link(member.id, $0, label: Caption("ping", state: .muted)) }
      }
      return probe.isEmpty ? Array(pings.prefix(8)) : probe
    }
    return failedPing(to: subject) + hops(about: subject)
  }

  /// One unanswered ping, and the paths by which other members are repeating it.
  private var indirectProbe: [Cluster.Link] {
    var requests: [(prober: NodeID, relay: NodeID, target: NodeID)] = []
    var relayed: [(prober: NodeID, relay: NodeID)] = []
    for index in (0..<run.traceCount).suffix(600).reversed() where run.traceKind(index) == .send {
      let event = run.traceEvent(index)
      guard run.now - event.time < SWIM.period - SWIM.ackTimeout, let name = event.message else { break }
      switch run.content(ofRecord: index)?.message {
      case .pingReq(let target, _, _): requests.append((name.from, name.to, target))
      case .ping(let prober, _, _) where prober != name.from: relayed.append((prober, name.from))
      default: break
      }
    }
    guard
      let probe = requests.last(where: { run.replicas[$0.prober.index].process?.probeTarget == $0.target })
    else { return [] }
    let silence = Caption("no ack yet", or: "no ack", state: .waiting)
    var links = [Cluster.Link(probe.prober, probe.target, state: .waiting, label: silence)]
    for request in requests where request.prober == probe.prober {
      links.append(Cluster.Link(probe.prober, request.relay, state: .normal))
      guard relayed.contains(where: { $0 == (probe.prober, request.relay) }) else { continue }
      let label = links.count == 2 ? Caption("indirect ping", state: .strong) : nil
      links.append(Cluster.Link(request.relay, probe.target, state: .strong, label: label))
    }
    return links
  }

  /// The ping that started a suspicion, for as long as another one would fail too.
  private func failedPing(to subject: NodeID) -> [Cluster.Link] {
    // The first member to suspect it had no source but its own unanswered ping.
    let accusers = members.filter {
      $0.suspects.contains(subject) && $0.membership[subject.index].source == nil
    }
    guard let accuser = accusers.max(by: { age(ofEntry: subject, at: $0) < age(ofEntry: subject, at: $1) }),
      !run.canSend("ping", from: accuser.id, to: subject, reply: "ack")
    else { return [] }
    let pingKinds = run.system.indirect > 0 ? "direct and indirect pings" : "ping"
    let failure = Caption("\(pingKinds) got no ack", or: "ping got no ack", "no ack", state: .bad)
    return [Cluster.Link(accuser.id, subject, state: .bad, label: failure)]
  }

  /// The links that most recently carried news of a member, in the color of that news.
  private func hops(about subject: NodeID) -> [Cluster.Link] {
    let informed = members.map { (member: $0, age: age(ofEntry: subject, at: $0)) }
      .filter { $0.age < Self.hopDisplayTime }.sorted { $0.age < $1.age }
    return informed.prefix(12).compactMap { member, _ -> Cluster.Link? in
      let status = member.membership[subject.index]
      guard let source = status.source else { return nil }
      let label =
        switch status.state {
        case .alive: Caption("gossip: \(name(subject)) is alive", or: "gossip", state: .good)
        case .suspected: Caption("gossip: suspect \(name(subject))", or: "gossip", state: .waiting)
        case .dead: Caption("gossip: \(name(subject)) is dead", or: "gossip", state: .identity(2))
        }
      return Cluster.Link(source, member.id, state: label.state, label: label, isOptional: true)
    }
  }

  private var remarks: [Remark] {
    tallies.prefix(tallies.count <= 3 ? 3 : 0).map { tally in
      let subject = name(tally.subject)
      let caption =
        switch (tally.dead > 0, isUp(tally.subject)) {
        case (true, true): Caption("\(subject) is alive, but declared dead", or: "declared dead", state: .bad)
        case (true, false): Caption("\(subject) is declared dead", or: "declared dead", "dead", state: .bad)
        case (false, true): Caption("\(subject) is alive, but suspected", or: "suspected", state: .bad)
        case (false, false): Caption("\(subject) is suspected", or: "suspected", state: .bad)
        }
      return Remark(caption, about: tally.subject)
    }
  }
}
