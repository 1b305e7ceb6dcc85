import Diagrams
import Engine

extension HeartbeatFailover: Illustrated {
  static func diagram(of run: Simulation<Self>, topics: [String]) -> Diagram {
    let servers = run.replicas.compactMap(\.process)
    let primaries = servers.filter { $0.role == .primary }.sorted { $0.disk.epoch < $1.disk.epoch }
    let lostWrites = lostWrites(in: run, primaries: primaries)
    let members = run.replicas.map { replica in
      Cluster.Member(replica.process.map { card(for: $0, in: run) } ?? Card(replica.id))
    }
    let links = servers.compactMap { server in server.primary.map { Cluster.Link($0, server.id) } }
    var remarks = primaries.dropLast().map {
      Cluster.Remark(
        Caption("Thinks it's still primary", or: "Stale primary", "Stale", state: .waiting), about: $0.id)
    }
    remarks += lostWrites.suffix(1).map {
      Cluster.Remark(Caption("Its write is gone", or: "write lost", state: .bad), about: $0.client)
    }
    var diagram = Diagram(
      headlines: [leadership(of: primaries, in: run), writes(in: run, primaries, lost: lostWrites)],
      Cluster(members, lineCount: 3, links: links, remarks: remarks, in: run))
    diagram.messages = MessageCaptions { message in
      switch message.name.kind {
      case "heartbeat", "ack": Caption(message.name.kind, state: .muted)
      case "requestVote": Caption("vote request", state: .waiting)
      case "vote": Caption("vote", state: .good)
      case "syncLog": Caption("whole log", or: "log", state: .strong)
      case "replicate": Caption("replicate", state: .strong)
      default: nil
      }
    }
    return diagram
  }

  private static func leadership(of primaries: [Server], in run: Simulation<Self>) -> Headline {
    guard let primary = primaries.last else {
      return Headline("0", "primaries", detail: "waiting for a failover", state: .bad)
    }
    guard primaries.count > 1 else {
      return Headline(
        "1", "primary", detail: "\(run.roster.name(primary.id)), in epoch \(primary.disk.epoch)")
    }
    let isSafe = run.system.rule == .majority
    return Headline(
      "\(primaries.count)", isSafe ? "primaries at once" : "primaries: split brain",
      detail: isSafe ? "only one has a majority" : "each accepts writes", state: isSafe ? .waiting : .bad)
  }

  private static func writes(in run: Simulation<Self>, _ primaries: [Server], lost: [Operation]) -> Headline {
    if let write = lost.last {
      return Headline(
        "\(lost.count)", "acknowledged \(lost.count == 1 ? "write" : "writes") lost",
        detail: "\(write.key ?? "")=\(write.input ?? .none)", state: .bad)
    }
    let atRisk = lostWrites(in: run, primaries: primaries.suffix(1)).count
    if atRisk > 0, primaries.count > 1 {
      return Headline(
        "\(atRisk)", "acknowledged \(atRisk == 1 ? "write" : "writes") at risk",
        detail: "the logs have diverged", state: .waiting)
    }
    let count = run.replicas.compactMap(\.disk).max { $0.logEpoch < $1.logEpoch }?.log.count ?? 0
    return Headline("\(count)", "\(count == 1 ? "write" : "writes") stored")
  }

  /// Returns the latest acknowledged writes that neither the given primaries nor the newest logs hold.
  private static func lostWrites(in run: Simulation<Self>, primaries: [Server]) -> [Operation] {
    let disks = run.replicas.compactMap(\.disk)
    let newestEpoch = disks.map(\.logEpoch).max()
    let logs = (primaries.map(\.disk) + disks.filter { $0.logEpoch == newestEpoch }).map(\.log)
    let stored = Set(logs.flatMap { $0.suffix(100).compactMap(\.callNumber) })
    return run.latestOperations.filter {
      $0.effect == .write && $0.isAcknowledged && !stored.contains($0.number)
    }
  }

  private static func card(for server: Server, in run: Simulation<Self>) -> Card {
    let epoch = server.disk.epoch
    let tag = Caption("epoch \(epoch)", or: "E\(epoch)", state: .identity(epoch))
    let log = Card.Line(log: server.disk.log)
    let timeout = [Card.Line("failover timeout", timer: "promote", of: server.id, in: run)].compactMap(\.self)
    return switch server.role {
    case .primary:
      Card(
        server.id, tag: tag,
        [Card.Line("PRIMARY", state: .strong), log, Card.Line("sends heartbeats", or: "", state: .muted)],
        state: .strong)
    case .candidate:
      Card(server.id, tag: tag, [Card.Line("CANDIDATE", state: .waiting), log] + timeout, state: .waiting)
    case .backup: Card(server.id, tag: tag, ["Backup", log] + timeout)
    }
  }
}

extension Card.Line {
  /// Creates a line that shows the end of a log.
  fileprivate init(log: [Entry]) {
    guard let last = log.last else {
      self.init("log: empty", state: .muted)
      return
    }
    let values = log.suffix(2).map(\.value).joined(separator: ", ")
    let earlier = log.count > 2 ? "\(log.count - 2) older, " : ""
    let full = log.count == 1 ? last.text : earlier + values
    self.init(
      Caption("log: \(full)", or: "log: \(earlier)\(values)", "last: \(last.value)", "\(log.count) writes"))
  }
}
