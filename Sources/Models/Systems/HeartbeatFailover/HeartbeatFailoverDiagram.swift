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
    let holdings = run.replicas.map { $0.disk?.log.suffix(maxShownWrites).map(WriteChips.Copy.init) ?? [] }
    let chips = WriteChips(run, holdings: holdings)
    let members = run.replicas.map { replica in
      guard let server = replica.process else { return Cluster.Member(Card(replica.id)) }
      return Cluster.Member(card(for: server, chips: chips, isCompact: isCompact, in: run))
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
    var cluster = Cluster(members, lineCount: isCompact ? 1 : 2, links: links, remarks: remarks, in: run)
    cluster.clients = cluster.clients.map { Cluster.Member(chips.card(of: $0.card.node)) }
    return Diagram(
      headlines: [leadership(of: primaries, in: run), writes(in: run, primaries, lost: lostWrites)], cluster,
      messages: chips.adding(to: MessageCaptions(caption: caption), copy: copy))
  }

  /// How many of a log's last writes a card shows, if it has the room.
  private static let maxShownWrites: Int = 3

  /// Returns the value in a message. A whole log goes by its last one.
  @Sendable private static func copy(in view: MessageSnapshot) -> WriteChips.Copy? {
    switch message(in: view) {
    case .replicate(_, _, let entry): WriteChips.Copy(entry)
    case .syncLog(_, let entries): entries.last.map(WriteChips.Copy.init)
    default: nil
    }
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

  private static func card(for server: Server, chips: WriteChips, isCompact: Bool, in run: Simulation<Self>)
    -> Card
  {
    let epoch = server.disk.epoch
    let tallies = [(votes: server.votes.count, voters: server.nodes.count)]
    let role: Caption =
      switch server.role {
      case .primary where server.hasJustWon && !isCompact:
        Caption(winner: .leader("PRIMARY"), tallies: tallies)
      case .primary: Chip.leader("PRIMARY").caption
      case .candidate where isCompact: Caption("CANDIDATE", state: .waiting)
      case .candidate: Caption(candidate: ("CANDIDATE", "CAND"), tallies: tallies)
      case .backup: Caption("Backup")
      }
    var title = Card.Line(role)
    title.isMinor = server.role == .backup
    let shown = log(of: server, chips: chips, in: run) { isCommitted($0, in: run) }
    // A backup is never told what's committed.
    let known = log(of: server, chips: chips, in: run) { _ in true }
    var contents = Card.Line(isCompact ? role.followed(by: shown) : shown)
    contents.ownCaption = isCompact ? role.followed(by: known) : known
    contents.mayTouchBorders = true
    let timeout = Countdown("failover timeout", timer: .promote, of: server.id, in: run)?
      .racing(onScale: run.system.promoteAfter * server.nodes.count)
    return Card(
      server.id, tag: Caption("epoch \(epoch)", or: "E\(epoch)"), isCompact ? [contents] : [title, contents],
      state: role.state, countdown: server.role == .primary ? nil : timeout)
  }

  /// Returns whether a write has as many copies as the rule asks for.
  private static func isCommitted(_ entry: Entry, in run: Simulation<Self>) -> Bool {
    guard run.system.rule == .majority, let number = entry.callNumber, !run.operation(number).isAcknowledged
    else { return true }
    let replicas = run.replicas
    return 2 * replicas.count { $0.disk?.log.contains(call: number) == true } > replicas.count
  }

  /// Returns the end of a log, followed by any write that the server has just erased.
  private static func log(
    of server: Server, chips: WriteChips, in run: Simulation<Self>, isCommitted: (Entry) -> Bool
  ) -> Caption {
    let log = server.disk.log
    let held = log.suffix(maxShownWrites).map {
      chips.chip(for: WriteChips.Copy($0)).with(isCommitted($0) ? .settled : .pending)
    }
    let victim = run.witness(ErasureWitness.self).logs.erasures.recent(on: server.id, in: run) {
      $0.write.map(log.contains(call:)) == true
    }
    let erased = victim.map { [chips.chip(for: $0.copy).with(.erased)] } ?? []
    if held.isEmpty, erased.isEmpty { return Caption("empty", state: .muted).spoken(as: "log: empty") }
    let rows = held.isEmpty ? [erased] : held.indices.map { held[$0...] + erased }
    let caption = Caption(shortening: rows, or: erased)
    let count = log.count > held.count ? "\(log.count) writes, ending with" : "log:"
    let key = log.count == 1 ? "\(log[0].key)=" : ""
    return caption.spoken(as: "\(count) \(key)\(caption.spokenText)")
  }

  /// Remembers the writes that a node gave up for its primary's log.
  struct ErasureWitness: Witness {
    private(set) var logs = LogErasures<Entry>()

    mutating func observe(_ step: Step<Server>) {
      logs.observe(step.process.disk.log, after: step, copy: WriteChips.Copy.init)
    }
  }
}

extension Caption {
  /// Returns a role and a log as one line, which gives up the log before the role.
  fileprivate func followed(by log: Caption) -> Caption {
    let both = ["\(text) \(log.text)"] + log.wordings.map { "\(shortText) \($0)" }
    return Caption(wordings: both + [shortText], state: state).showing(all: chips + log.chips)
      .spoken(as: "\(spokenText), \(log.spokenText)")
  }
}
