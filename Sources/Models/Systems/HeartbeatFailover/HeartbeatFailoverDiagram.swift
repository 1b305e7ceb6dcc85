import Engine
import Figures

extension HeartbeatFailover: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Puts the log on each card's first line, which even a short stage shows.
    case logFirst = "log-first"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let servers = run.replicas.compactMap(\.process)
    let primaries = run.primaries
    let lostWrites = run.lostWrites
    let isCompact = options.contains(.logFirst)
    let members = run.replicas.map { replica in
      Cluster.Member(replica.process.map { card(for: $0, isCompact: isCompact, in: run) } ?? Card(replica.id))
    }
    let links = servers.compactMap { server in server.primary.map { Cluster.Link($0, server.id) } }
    var remarks = primaries.dropLast().map {
      Remark(
        Caption("Thinks it's still primary", or: "Stale primary", "Stale", state: .waiting), about: $0.id)
    }
    // The remark goes next to the client's card, which shows its latest request.
    if let write = lostWrites.last,
      run.latestOperations.last(where: { $0.client == write.client && $0.effect == .write }) == write
    {
      remarks.append(
        Remark(Caption("Its write is gone", or: "write lost", state: .bad), about: write.client))
    }
    return Diagram(
      headlines: [leadership(of: primaries, in: run), writes(in: run, primaries, lost: lostWrites)],
      Cluster(members, lineCount: isCompact ? 1 : 2, links: links, remarks: remarks, in: run),
      messages: MessageCaptions(caption: caption))
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .heartbeat, .ack: Caption(view.label, state: .muted)
    case .requestVote: Caption("vote request", state: .waiting)
    case .vote: Caption("vote", state: .good)
    case .syncLog: Caption("whole log", or: "log", state: .strong)
    case .replicate: Caption("replicate", state: .strong)
    case nil: nil
    }
  }

  private static func leadership(of primaries: [Server], in run: Simulation<Self>) -> Headline {
    guard let primary = primaries.last else {
      return Headline(count: 0, "primary", detail: "waiting for a failover", state: .bad)
    }
    guard primaries.count > 1 else {
      return Headline(
        count: 1, "primary", detail: "\(run.roster.name(primary.id)), in epoch \(primary.disk.epoch)")
    }
    guard run.system.rule == .majority else {
      let frozen = primaries.first { run.condition(of: $0.id) == .frozen }
      return Headline(
        count: primaries.count, "primary",
        detail: "split brain: "
          + (frozen.map { "\(run.roster.name($0.id)) is frozen" } ?? "each accepts writes"), state: .bad)
    }
    let count = primaries.count { hasMajority($0, in: run) }
    let detail =
      switch count {
      case 0: "none has a majority"
      case 1: "only one has a majority"
      default: "\(count) have a majority"
      }
    return Headline(count: primaries.count, "primary", detail: detail, state: count == 1 ? .waiting : .bad)
  }

  /// Returns whether a primary can talk to a majority of nodes that haven't moved on to a later epoch.
  private static func hasMajority(_ primary: Server, in run: Simulation<Self>) -> Bool {
    let supporters = run.replicas.compactMap(\.process).count {
      run.canSend("heartbeat", from: primary.id, to: $0.id, reply: "ack")
        && $0.disk.epoch <= primary.disk.epoch
    }
    return 2 * supporters > primary.nodes.count
  }

  private static func writes(in run: Simulation<Self>, _ primaries: [Server], lost: [Operation]) -> Headline {
    func headline(_ detail: String, _ state: State) -> Headline {
      Headline(count: lost.count, "acknowledged write", "lost", detail: detail, state: state)
    }
    if let write = lost.last {
      return headline("\(lost.count > 1 ? "last: " : "")\(write.key ?? "")=\(write.input ?? .none)", .bad)
    }
    let atRisk = writesAtRisk(on: primaries, in: run)
    if atRisk > 0 { return headline("\(atRisk) at risk: the logs have diverged", .waiting) }
    if let primary = primaries.last, hasLaggingBackup(primary, in: run) {
      return headline("some are at risk", .waiting)
    }
    let newest = run.replicas.compactMap(\.disk).max {
      ($0.logEpoch, $0.log.count) < ($1.logEpoch, $1.log.count)
    }
    return headline("\(counted(newest?.log.count ?? 0, "write")) stored", .normal)
  }

  /// Returns whether a backup could promote itself without an acknowledged write that's blocked or overdue.
  private static func hasLaggingBackup(_ primary: Server, in run: Simulation<Self>) -> Bool {
    guard run.system.rule == .alone else { return false }
    return run.replicas.compactMap(\.process).contains { backup in
      let isBlocked = !run.canSend("replicate", from: primary.id, to: backup.id)
      return primary.disk.log.dropFirst(backup.disk.log.count).contains { entry in
        guard let write = entry.callNumber.map(run.operation), write.isAcknowledged else { return false }
        return isBlocked || run.now - write.invoked > replicationAllowance
      }
    }
  }

  /// On a healthy network, a write reaches the backups well within this time.
  private static let replicationAllowance = Duration.milliseconds(300)

  /// Counts the acknowledged writes that the other primaries will discard once they hear from the last one.
  static func writesAtRisk(on primaries: [Server], in run: Simulation<Self>) -> Int {
    guard let winner = primaries.last, primaries.count > 1 else { return 0 }
    let numbers = Set(primaries.dropLast().flatMap { $0.disk.log.compactMap(\.callNumber) })
    return numbers.subtracting(winner.disk.log.compactMap(\.callNumber)).count {
      run.operation($0).isAcknowledged
    }
  }

  private static func card(for server: Server, isCompact: Bool, in run: Simulation<Self>) -> Card {
    let epoch = server.disk.epoch
    let tag = Caption("epoch \(epoch)", or: "E\(epoch)", state: .identity(epoch))
    let role: Caption =
      switch server.role {
      case .primary: Chip.leader("PRIMARY").caption
      case .candidate where isCompact: Caption("CANDIDATE", state: .waiting)
      case .candidate:
        Caption(candidate: ("CANDIDATE", "CAND"), tallies: [(server.votes.count, server.nodes.count)])
      case .backup: Caption("Backup")
      }
    let log = server.disk.log
    let lines = isCompact ? [Card.Line(role: role, log: log)] : [Card.Line(role), Card.Line(log: log)]
    let timeout = Countdown("failover timeout", timer: .promote, of: server.id, in: run)?
      .racing(onScale: run.system.promoteAfter * server.nodes.count)
    return Card(
      server.id, tag: tag, lines, state: role.state, countdown: server.role == .primary ? nil : timeout)
  }
}

extension Card.Line {
  /// Creates a line that shows a node's role and then its log.
  fileprivate init(role: Caption, log: CallLog<Entry>) {
    let values = log.count > 2 ? counted(log.count, "write") : log.map(\.value).joined(separator: ", ")
    let contents = "[\(log.isEmpty ? "empty" : values)]"
    let brief = "\(role.shortText) \(contents.replacing(", ", with: ","))"
    let caption = Caption("\(role.text) \(contents)", or: brief, role.shortText, state: role.state)
    self.init(caption.showing(role.chip))
  }

  /// Creates a line that shows the end of a log.
  fileprivate init(log: CallLog<Entry>) {
    guard let last = log.last else {
      self.init("log: empty", state: .muted)
      return
    }
    let values = log.count == 1 ? last.text : log.suffix(2).map(\.value).joined(separator: ", ")
    let full = log.count > 2 ? "\(log.count) writes, last: \(last.value)" : "log: \(values)"
    self.init(
      Caption(
        full, or: log.count > 1 ? "write \(log.count): \(last.value)" : "log: \(last.value)",
        "last: \(last.value)",
        counted(log.count, "write")))
  }
}
