import Engine
import Figures

extension ReplicatedKV: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let replicas = run.replicas
    let leader = NodeID(0)
    let leaderLog = run.latestProcess(at: leader)?.disk.log ?? []
    let chips = WriteChips(run, holdings: replicas.map { holdings(in: $0.disk?.log ?? []) })
    let members = replicas.map { replica in
      Cluster.Member(replica.process.map { card(for: $0, chips: chips) } ?? Card(replica.id))
    }
    var remarks = replicas.compactMap(\.process).compactMap { server in
      staleness(of: server.disk.log, comparedTo: leaderLog).map { Remark($0, about: server.id) }
    }
    let isLeaderComplete = !leaderLog.isEmpty && run.lostWrites.isEmpty
    let copies = copies(differing: isLeaderComplete ? remarks.count : nil, in: run)
    if replicas[0].process == nil {
      // Until somebody tries a write, this would only give away what's going to happen to it.
      if run.latestOperations.contains(where: { $0.effect == .write && !$0.isAcknowledged }) {
        remarks.append(.init(Caption("Leader down: no writes", or: "No writes", state: .bad), about: leader))
      }
    } else if !isLeaderComplete {
      remarks.append(.init(Caption("The leader has lost data", or: "lost data", state: .bad), about: leader))
    }
    let links = replicas.dropFirst().map { replica in
      let isWorking = run.canSend("replicate", from: leader, to: replica.id)
      return Cluster.Link(leader, replica.id, state: isWorking ? .muted : .bad)
    }
    var cluster = Cluster(members, lineCount: 2, links: links, remarks: remarks, in: run)
    cluster.root = leader
    cluster.links = cluster.links.map { labeledWithRead($0, in: run) }
    markUnansweredRequests(in: &cluster, run: run)
    cluster.clients = cluster.clients.map { client in
      showingOvertakenRequest(Cluster.Member(chips.card(of: client.card.node)), in: run)
    }
    let captions = chips.adding(to: MessageCaptions(caption: caption), copy: copy)
    var diagram = Diagram(headlines: [copies, latency(in: run)], cluster, messages: captions)
    diagram.ignoresClocks = true
    return diagram
  }

  /// Returns the latest value of each key. Looking only at the end of the log keeps a frame's cost constant.
  private static func holdings(in log: CallLog<Entry>) -> [WriteChips.Copy] {
    var copies: [WriteChips.Copy] = []
    for entry in log.indices.suffix(8).reversed().map({ log[$0] })
    where !copies.contains(where: { $0.key == entry.key }) {
      copies.append(WriteChips.Copy(entry))
    }
    return copies
  }

  @Sendable private static func copy(in view: MessageSnapshot) -> WriteChips.Copy? {
    switch message(in: view) {
    case .replicate(_, let entry): WriteChips.Copy(entry)
    case .forward(.write(let key, let value), let call):
      WriteChips.Copy(key: key, value: value, write: call.number)
    case .forward(.read, _), .ack, .catchUp, nil: nil
    }
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .replicate: Caption("replicate", state: .strong)
    case .ack: Caption("ack", state: .good)
    case .forward(.read, _): Caption("forwarded read", or: "read")
    case .forward(.write, _): Caption("forwarded write", or: "write")
    case .catchUp: "catch up"
    case nil: nil
    }
  }

  /// Counts the replicas that are up or, if they all are, those that are up to date.
  ///
  /// - Parameter differingCount: How many differ from the leader, or nil if the leader has lost data, in
  ///   which case matching it proves nothing.
  private static func copies(differing differingCount: Int?, in run: Simulation<Self>) -> Headline {
    let count = run.roster.nodes.count
    let upCount = run.replicas.count { $0.process != nil }
    if upCount == count, let differingCount {
      return Headline(
        .part(upCount, of: count), "replicas up", detail: "\(count - differingCount) up to date",
        state: differingCount > 0 ? .waiting : .normal)
    }
    let isAvailable = differingCount != nil && run.roster.ids.contains { canRead($0, in: run) }
    let detail =
      if upCount == 0 { "a total outage" } else if isAvailable { "the data is still available" } else { "" }
    return Headline(.part(upCount, of: count), "replicas up", detail: detail, state: .bad)
  }

  /// Returns whether a client's read would be answered, by a replica that has every acknowledged write.
  private static func canRead(_ id: NodeID, in run: Simulation<Self>) -> Bool {
    guard let client = run.roster.client(id), let nearest = run.roster.id(named: client.nearestNode) else {
      return false
    }
    for attempt in 0..<client.maxAttempts {
      let target = NodeID((nearest.index + attempt) % run.roster.nodes.count)
      let server = run.system.reads == .leader ? NodeID(0) : target
      let hops = [("read", id, target), ("forward", target, server), ("reply", server, id)]
      if hops.allSatisfy({ run.canSend($0, from: $1, to: $2) }) {
        return hasAcknowledgedWrites(server, in: run)
      }
    }
    return false
  }

  private static func hasAcknowledgedWrites(_ id: NodeID, in run: Simulation<Self>) -> Bool {
    guard let log = run.latestProcess(at: id)?.disk.log, !log.isEmpty,
      let leaderLog = run.latestProcess(at: NodeID(0))?.disk.log, leaderLog.hasPrefix(log)
    else { return false }
    return !leaderLog.dropFirst(log.count).contains {
      $0.callNumber.map(run.operation)?.isAcknowledged == true
    }
  }

  /// Says where a client's latest request went, if it's a read. A write's value shows the way by itself.
  private static func labeledWithRead(_ link: Cluster.Link, in run: Simulation<Self>) -> Cluster.Link {
    guard run.roster.isClient(link.from),
      let operation = run.latestOperations.last(where: { $0.client == link.from }), operation.effect == .read
    else { return link }
    let destination = "to \(run.roster.name(link.to))"
    return Cluster.Link(link.from, link.to, label: Caption("read sent \(destination)", or: destination))
  }

  /// Adds any request that's still pending after a later one has ended, whose outcome would hide it.
  private static func showingOvertakenRequest(_ client: Cluster.Member, in run: Simulation<Self>)
    -> Cluster.Member
  {
    let operations = run.latestOperations.filter { $0.client == client.card.node }
    guard operations.last?.status != .pending, let stuck = operations.first(where: { $0.status == .pending })
    else { return client }
    var client = client
    let line = Card.Line("\(stuck.kind) pending", or: "waiting", state: .waiting)
    client.card.lines = client.card.lines.prefix(1) + [line]
    return client
  }

  /// Marks each client's link to a crashed replica that it's waiting for or has just given up on.
  private static func markUnansweredRequests(in cluster: inout Cluster, run: Simulation<Self>) {
    for client in cluster.clients.map(\.card.node) {
      guard let operation = run.latestOperations.last(where: { $0.client == client }),
        let nearest = run.roster.client(client).flatMap({ run.roster.id(named: $0.nearestNode) }),
        run.replicas[nearest.index].process == nil,
        operation.node == nearest ? !operation.isAcknowledged : operation.attempts > 1
      else { continue }
      let label =
        operation.node == nearest
        ? Caption("nearest replica: no reply", or: "no reply", state: .bad)
        : Caption("1st try timed out", or: "timed out", state: .bad)
      cluster.links.removeAll { $0.from == client && $0.to == nearest }
      cluster.links.append(Cluster.Link(client, nearest, state: .bad, label: label))
    }
  }

  private static func card(for server: Server, chips: WriteChips) -> Card {
    var role = Card.Line(server.isLeader ? Chip.leader("LEADER").caption : "Follower")
    role.isMinor = true
    let value = server.disk.log.last.map { Caption(key: $0.key, value: chips.chip(for: WriteChips.Copy($0))) }
    return Card(
      server.id, [role, Card.Line(value ?? Caption("no data", state: .bad))],
      state: server.isLeader ? .strong : .normal)
  }

  /// Says how a replica's log differs from the leader's, or returns nil if it doesn't.
  private static func staleness(of log: CallLog<Entry>, comparedTo leaderLog: CallLog<Entry>) -> Caption? {
    let missing = leaderLog.count - log.count
    // Comparing only the end of the log keeps a frame's cost constant.
    guard missing >= 0, log.indices.suffix(100).allSatisfy({ log[$0] == leaderLog[$0] }) else {
      return Caption("Differs from the leader", or: "differs", state: .bad)
    }
    guard missing > 0 else { return nil }
    return Caption("stale", state: .waiting).spoken(as: "Stale: \(counted(missing, "write")) behind")
  }

  /// Returns how long the oldest pending request has been waiting, or else how long the latest one took.
  private static func latency(in run: Simulation<Self>) -> Headline {
    let label = "latency"
    let operations = run.latestOperations
    guard let operation = operations.first(where: { $0.status == .pending }) ?? operations.last else {
      return Headline(nil, label).unsampled(since: nil)
    }
    let isRetry = operation.attempts > 1
    let isPending = operation.status == .pending
    let isFailing = operations.last { $0.status != .pending }?.status == .timeout
    let outcome =
      switch operation.status {
      case .pending: "so far"
      case .timeout: "the \(operation.kind) timed out"
      default: "last \(operation.kind)"
      }
    let end = isPending ? run.now : operation.returned
    let state: State = if isFailing { .bad } else if isRetry || isPending { .waiting } else { .normal }
    var headline = Headline(
      .duration((end ?? run.now) - operation.invoked), label,
      // A long detail may be left out, and a pending request's number is misleading without "so far".
      detail: outcome + (isRetry && !isPending ? ", retried on \(run.roster.name(operation.node))" : ""),
      state: state)
    headline.knownTo = operation.client
    return end == nil ? headline.unknown("the client crashed") : headline.sampled(at: end, now: run.now)
  }
}
