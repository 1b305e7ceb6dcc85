import Engine
import Figures

extension GFS: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Follows the latest append from the app to each replica.
    case latestAppend = "latest-append"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let append = options.contains(.latestAppend) ? AppendProgress(run) : nil
    let health = chunkHealth(in: run)
    let initialSettings = run.latestProcess(at: master)?.initialSettings ?? run.system
    let transfer = transfer(in: run)
    let racks = stride(from: 0, to: servers.count, by: 2).map { first in
      let members = Array(servers[first..<first + 2])
      let rows = members.map { server in
        var row = PlacementGrid.Row(
          Card(server), copies: health.map { copy(of: $0, on: server, initialSettings: initialSettings) })
        row.note = append?.note(on: server)
        if run.isWiped(server) { row.note = Caption("disk dead", state: .bad) }
        return row
      }
      return PlacementGrid.Rack("rack \(rack(of: members[0]))", rows: rows)
    }
    var grid = PlacementGrid(
      of: "chunk", columns: health.map { Caption("\($0.chunk)", state: state(of: $0)) }, racks: racks,
      clients: run.clientCards.map { Card($0.node, Array($0.lines.prefix(1))) }, gateway: appCard,
      master: masterCard(in: run))
    grid.remark = remark(transfer: transfer, health: health, in: run)
    // A fault matters more than an append.
    if grid.remark?.state == .muted, let progress = append?.remark { grid.remark = progress }
    grid.copyCounts = health.map { Caption("\($0.readableCount)", state: state(of: $0)) }
    grid.transfer = transfer
    let degradedCount = health.count { $0.status != .healthy }
    let lostCount = health.count { $0.status == .lost }
    let offlineCount = health.count { $0.status == .offline }
    let headlines = [
      Headline(
        count: degradedCount, "chunk", "under-replicated",
        detail: offlineCount > 0 ? "" : "each should have 3 replicas",
        state: degradedCount > 0 ? .waiting : .normal),
      Headline(
        count: lostCount, "chunk", "lost", detail: offlineCount > 0 ? "\(offlineCount) unreachable" : "",
        state: lostCount + offlineCount > 0 ? .bad : .normal),
    ]
    return Diagram(headlines: headlines, grid, messages: MessageCaptions(caption: caption))
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    // The heartbeats' wire already has a label, and a lease is only the reply to one.
    case .heartbeat, .lease: .unlabeled
    case .lead(let location) where location.joining != nil:
      Caption("copy chunk \(location.chunk)", or: "copy")
    default: nil
    }
  }

  private static func state(of chunk: ChunkHealth) -> State {
    switch chunk.status {
    case .healthy: .muted
    case .degraded: chunk.readableCount == 1 ? .bad : .waiting
    case .offline, .lost: .bad
    }
  }

  private static func copy(
    of chunk: ChunkHealth, on server: NodeID, initialSettings: GFS
  ) -> StoredCopy? {
    let isOriginal = initialSettings.initialReplicas(of: chunk.chunk).contains(server)
    switch chunk.replicaStates[server.index] {
    case .readable where chunk.readableCount == 1: return .lastCopy
    case .readable:
      if !isOriginal { return .repaired }
      return chunk.status == .healthy ? .intact : .atRisk
    case .unreachable: return .unreachable
    case .corrupt: return .corrupt
    case .copying: return .arriving
    case .outdated: return .outdated
    case .absent:
      // Keep marking a lost replica until it's been replaced.
      return isOriginal && chunk.status != .healthy ? .destroyed : nil
    }
  }

  /// The re-replication that's in progress, if any.
  private static func transfer(in run: Simulation<GFS>) -> PlacementGrid.Transfer? {
    for server in servers {
      guard let location = run.latestProcess(at: server)?.transfers.first?.location,
        let source = location.holders.last(where: { $0 != server }),
        run.canSend("store", from: source, to: server),
        let timer = run.timer(.copy, of: server)
      else { continue }
      let progress = (run.now - timer.setAt) / max(.microseconds(1), timer.due - timer.setAt)
      return PlacementGrid.Transfer(column: location.chunk - 1, from: source, to: server, progress: progress)
    }
    return nil
  }

  private static func remark(
    transfer: PlacementGrid.Transfer?, health: [ChunkHealth], in run: Simulation<GFS>
  ) -> Caption {
    let name = run.roster.name
    let down = servers.filter { run.condition(of: $0) == .down }
    let failures = down.map { run.isWiped($0) ? "\(name($0))'s disk is dead" : "\(name($0)) is down" }
    let corruptCount = health.flatMap(\.replicaStates).count { $0 == .corrupt }
    let corruptions =
      corruptCount > 0 ? ["silent corruption has hit \(counted(corruptCount, "replica"))"] : []
    let cutOff = servers.filter { !down.contains($0) && !isReachable($0, in: run) }
    let problems =
      [master, app].filter { run.condition(of: $0) != .up }.map {
        "\(name($0)) is \(run.condition(of: $0).rawValue)"
      }
      + (down.count > 1 ? ["\(down.count) of \(servers.count) chunkservers are down"] : failures)
      + (cutOff.count > 1
        ? ["\(cutOff.count) chunkservers are unreachable"] : cutOff.map { "\(name($0)) is unreachable" })
      + corruptions
    let summary = problems.joined(separator: " and ")
    if let transfer {
      let brief =
        "chunk \(transfer.column + 1) from \(name(transfer.source)) to \(name(transfer.destination))"
      let text = problems.isEmpty ? "Re-replicating \(brief)" : "\(summary): re-replicating \(brief)"
      return Caption(text, or: "Re-replicating \(brief)", "Copying \(brief)", state: .waiting)
    }
    guard let first = problems.first else {
      return Caption("The master only says where chunks are. Data never passes through it", state: .muted)
    }
    let lastCopyCount = health.count { $0.readableCount == 1 }
    guard lastCopyCount > 1 else { return Caption(summary, or: first, state: .bad) }
    return Caption(
      "\(summary), and \(lastCopyCount) chunks have one usable copy", or: summary, first, state: .bad)
  }

  private static var appCard: Card {
    Card(app, [Card.Line("client library", or: "library", state: .muted)])
  }

  private static func masterCard(in run: Simulation<GFS>) -> Card {
    let process = run.replicas[master.index].process
    let isRepairing = (process?.disk.locations ?? []).contains { location in
      location.joining.map { run.canSend("store", from: location.holders[0], to: $0) } == true
    }
    // A copy can still be under way after the chunk's first holder has died.
    let isCopying = process != nil && transfer(in: run) != nil
    let dead = (process?.deadServers ?? []).map(run.roster.name)
    let job =
      if isRepairing || isCopying {
        Card.Line("re-replicating", or: "repairing", state: .waiting)
      } else {
        Card.Line("tracks chunk locations", or: "tracks chunks", state: .muted)
      }
    let verdict = Card.Line(
      Caption("declared dead: \(dead.joined(separator: " "))", or: "\(dead.count) declared dead", state: .bad)
    )
    return Card(master, dead.isEmpty ? [job] : [job, verdict])
  }
}

/// How far the latest append has gotten.
private struct AppendProgress {
  @Boxed private var run: Simulation<GFS>
  private let call: Int
  private let chunk: Int

  init?(_ run: Simulation<GFS>) {
    let operations = run.lastOperations(RecentRequests.capacity)
    let append = operations.last { if case .append = GFS.Request(words: $0.words) { true } else { false } }
    guard let append, let key = append.key else { return nil }
    self.run = run
    call = append.number
    chunk = GFS.chunk(of: key)
  }

  private func hasRecord(_ server: NodeID) -> Bool {
    run.replicas.disk(of: server)?[chunk]?.records.contains(call: call) == true
  }

  func note(on server: NodeID) -> Caption? {
    run.condition(of: server) == .up && hasRecord(server) ? Caption("appended", state: .good) : nil
  }

  /// Describes the hop that's under way, or else where the record is.
  var remark: Caption? {
    for view in run.inFlightMessages {
      let sender = run.roster.name(view.name.from)
      let receiver = run.roster.name(view.name.to)
      switch GFS.message(in: view) {
      case .find(_, call, _), .found(_, _, call):
        return Caption("The app asks the master for chunk \(chunk)'s primary")
      case .add(let record, _) where record.callNumber == call:
        return Caption("The app sends the record straight to \(receiver), the primary")
      case .store(_, _, let number) where number == call:
        return Caption("\(sender) passes the record on to \(receiver)")
      default: continue
      }
    }
    guard let location = run.replicas.locations.first(where: { $0.chunk == chunk }),
      location.holders.count > 1, location.holders.allSatisfy(hasRecord)
    else { return nil }
    let names = location.holders.map(run.roster.name)
    return Caption(
      "The record is on \(names[0]), chunk \(chunk)'s primary, and on \(listed(Array(names.dropFirst())))")
  }
}
