import Engine
import Figures

extension Bigtable: MultiPicture {
  enum Picture: String, NamedPicture {
    case tabletServers = "tablet-servers"
    case sstables

    var title: String {
      switch self {
      case .tabletServers: "Tablet servers"
      case .sstables: "SSTables"
      }
    }
  }

  enum PictureOption: String, CaseIterable {
    /// Features the server's memory instead of its files.
    case memtable
  }

  static func options(of picture: Picture) -> [PictureOption] { picture == .sstables ? [.memtable] : [] }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    let captions = MessageCaptions { view in
      switch message(in: view) {
      // The cards show what the periodic messages carry.
      case .renew, .renewed, .locks, .serve: .unlabeled
      case .forwarded(_, let isAccepted): isAccepted ? .unlabeled : Caption("not here")
      case .find: Caption("find tablets", or: "find")
      case .found: Caption("locations")
      default: nil
      }
    }
    if picture == .sstables {
      let layers = TabletLayers(run, featuresFiles: !options.contains(.memtable))
      return Diagram(headlines: layers.headlines, layers.figure, messages: .routine)
    }
    let assignments = TabletAssignments(run)
    return Diagram(headlines: assignments.headlines, assignments.figure, messages: captions)
  }
}

/// Who serves each tablet, compared with who's supposed to.
struct TabletAssignments {
  @Boxed private var run: Simulation<Bigtable>
  private let replicas: [Replica<Bigtable.Server>]
  let owners: [Bigtable.Owner]
  private let operations: [Operation]

  init(_ run: Simulation<Bigtable>) {
    self.run = run
    replicas = run.replicas
    // The assignments stay in force even if the master's disk is destroyed.
    owners = run.latestProcess(at: Bigtable.master)?.disk.owners ?? []
    operations = run.latestOperations
  }

  private func tablets(on server: NodeID) -> [Bigtable.Tablet] {
    replicas[server.index].process?.serving ?? []
  }

  /// Returns whether a server's tablet has since been given to another server.
  private func hasMoved(_ tablet: Bigtable.Tablet, from server: NodeID) -> Bool {
    let owner = owners[tablet.index]
    let logToken = replicas.storedTablets[tablet.index].token
    // A master that has lost its disk can be behind the log.
    return owner.token < logToken
      ? tablet.token < logToken : tablet.token < owner.token && owner.server != server
  }

  /// The tablets that their owners aren't serving, by index.
  var offline: [Int] { unserved(by: Bigtable.tabletServers.filter { run.condition(of: $0) == .up }) }

  /// The tablets that are offline, or whose servers can't get to the log.
  var unwritable: [Int] {
    unserved(
      by: Bigtable.tabletServers.filter { run.canSend("log", from: $0, to: Bigtable.gfs, reply: "logged") })
  }

  /// The tablets that are offline, or whose servers no client can get to.
  var unreachable: [Int] {
    let servers = Bigtable.tabletServers
    return unserved(by: servers.filter { !run.isCutOffFromClients($0, evenThrough: servers) })
  }

  private func unserved(by servers: [NodeID]) -> [Int] {
    let served = servers.flatMap { server in
      tablets(on: server).filter { !hasMoved($0, from: server) }.map(\.index)
    }
    return owners.indices.filter { !served.contains($0) }
  }

  var staleOwners: [NodeID] {
    Bigtable.tabletServers.filter { server in tablets(on: server).contains { hasMoved($0, from: server) } }
  }

  private func isReplaying(_ index: Int, on server: NodeID) -> Bool {
    run.canSend("open", from: server, to: Bigtable.gfs, reply: "opened")
      && replicas[server.index].process?.isLoading(index) == true
  }

  var headlines: [Headline] {
    let count = staleOwners.count
    let stuckCount = unwritable.count - offline.count
    let served = Headline(
      .part(owners.count - offline.count, of: owners.count), "tablets served by owners",
      detail: stuckCount > 0 ? "but \(stuckCount) can't take writes" : "",
      state: offline.isEmpty && stuckCount == 0 ? .normal : .bad)
    return [served, Headline(count: count, "stale owner", state: count > 0 ? .bad : .normal)]
  }

  var figure: ServerPool {
    var pool = ServerPool(
      "tablet servers", clients: run.clientCards.map(clientCard),
      servers: Bigtable.tabletServers.map(serverCard), storage: storageCard, master: masterCard,
      lockService: chubbyCard)
    pool.shards = owners.indices.map(shard)
    pool.dataTitle = "One table, sorted by row key and split into tablets"
    pool.remark = staleness ?? outage ?? storageOutage ?? strandedClient
    return pool
  }

  private func shard(_ index: Int) -> ServerPool.Shard {
    let rows = Bigtable.tablets[index]
    let stored = replicas.storedTablets[index]
    var entries = stored.log.suffix(20).map { version in
      Caption(
        version.description, or: version.value ?? "delete", state: version == stored.log.last ? .good : .muted
      )
    }
    if !stored.files.sstables.isEmpty {
      entries.insert(Caption("+ \(stored.files)", or: "\(stored.files)", ""), at: 0)
    }
    let title =
      stored.token > 1
      ? Caption(
        "\(rows) log, token \(stored.token)", or: "\(rows) token \(stored.token)", "\(rows) log", rows)
      : Caption("\(rows) log", or: rows)
    return ServerPool.Shard(status: status(of: index), logTitle: title, log: entries)
  }

  /// Says who's serving a tablet, which may be nobody or more than one server.
  private func status(of index: Int) -> Caption {
    let rows = Bigtable.tablets[index]
    let holders = Bigtable.tabletServers.filter { tablets(on: $0).contains { $0.index == index } }
    if offline.contains(index) {
      return isReplaying(index, on: owners[index].server)
        ? Caption("rows \(rows): replaying", or: "\(rows) replay", rows, state: .waiting)
        : Caption("rows \(rows): offline", or: "\(rows) offline", "\(rows) down", rows, state: .bad)
    }
    let names = holders.map(run.roster.name)
    return Caption(
      "rows \(rows) on \(names.joined(separator: " and "))", or: "\(rows) on \(names.joined(separator: "+"))",
      "\(rows) \(names.joined(separator: "+"))", rows, state: holders.count > 1 ? .bad : .normal)
  }

  // MARK: Cards

  private func clientCard(_ card: Card) -> Card {
    guard let operation = operations.last(where: { $0.client == card.node }) else { return card }
    // A deletion has no value to show.
    guard operation.isAcknowledged, let key = operation.key, operation.input != Bigtable.nothing else {
      return card
    }
    let isRead = operation.effect == .read
    let output = operation.output.map { "\($0)" }
    let value = (isRead ? output : operation.words.last?.text) ?? ""
    let verb = isRead ? "read" : "wrote"
    let result = Caption(
      "\(verb) row \(key)=\(value)", or: "\(verb) \(key)=\(value)", "\(verb) \(value)", verb,
      state: isStale(operation) ? .bad : .good)
    guard isStale(operation) else { return Card(card.node, [Card.Line(result)]) }
    let cell = Bigtable.Cell(key)
    let stored = replicas.storedTablets[Bigtable.tablet(of: cell.row)]
    let latest = stored.files.visibleVersions(with: stored.log) { $0 == cell }.first?.value
    // A deleted value that has come back is the latest one again.
    let correction = latest.flatMap { $0 == output ? nil : "stale: the row is \($0)" }
    let verdict = Card.Line(correction ?? "stale", or: "", state: .bad)
    return Card(card.node, [Card.Line(result), verdict], state: .bad)
  }

  private func isStale(_ read: Operation) -> Bool {
    run.staleReadNumbers.suffix(operations.count).contains(read.number)
  }

  private func serverCard(_ server: NodeID) -> Card {
    let serving = tablets(on: server)
    let offline = offline
    let lines = owners.indices.compactMap { index -> Card.Line? in
      let rows = Bigtable.tablets[index]
      let isOwner = owners[index].server == server
      guard let tablet = serving.first(where: { $0.index == index }) else {
        guard isOwner, offline.contains(index) else { return nil }
        let replaying = Caption(
          "\(rows): replaying log", or: "\(rows) replaying", "\(rows) +", state: .waiting)
        let outage = Caption("tablet \(rows) offline", or: "\(rows) offline", rows, state: .bad)
        return isReplaying(index, on: server) ? Card.Line(replaying) : Card.Line(outage).asHindsight
      }
      let state: State = hasMoved(tablet, from: server) ? .bad : .normal
      guard let entry = tablet.memtable.last?.description else {
        return Card.Line("tablet \(rows)", or: rows, state: state)
      }
      let text = "\(rows): \(entry)"
      let writes = Array(
        repeating: Mark(state == .bad ? .bad : .muted), count: min(24, tablet.memtable.count))
      return Card.Line(
        Caption("tablet \(text)", or: text, entry, state: state), gauge: .marks(writes, text: ""))
    }
    if staleOwners.contains(server) {
      return Card(server, tag: Caption("a stale owner", or: "stale", state: .bad), lines, state: .bad)
    }
    return Card(server, tag: serving.isEmpty ? nil : Caption("memtables", state: .muted), lines)
  }

  private var storageCard: Card {
    let logs = zip(Bigtable.tablets, replicas.storedTablets).filter {
      !$1.log.isEmpty || !$1.files.sstables.isEmpty
    }
    func summary(entryCount: Int) -> String {
      logs.map { rows, stored in
        let files = stored.files.sstables.isEmpty ? [] : [stored.files.description]
        return "\(rows): "
          + (files + stored.log.suffix(entryCount).map(\.description)).joined(separator: ", ")
      }.joined(separator: "   ")
    }
    let content = Caption(
      summary(entryCount: 3), or: summary(entryCount: 2), summary(entryCount: 1), counted(logs.count, "log"),
      state: .good)
    return Card(
      Bigtable.gfs, tag: Caption("shared file system: commit logs", or: "commit logs", state: .muted),
      [logs.isEmpty ? Card.Line("no data", state: .muted) : Card.Line(content)])
  }

  private var masterCard: Card {
    let moves = owners.indices.filter { owners[$0].token > 1 }.map { index in
      let rows = Bigtable.tablets[index]
      let name = run.roster.name(owners[index].server)
      return Card.Line("moved \(rows) to \(name)", or: "\(rows) → \(name)")
    }
    return Card(
      Bigtable.master, moves.isEmpty ? [Card.Line("assigns tablets", or: "idle", state: .muted)] : moves)
  }

  private var chubbyCard: Card {
    let tag = Caption("lock service", or: "locks", state: .muted)
    return Card(Bigtable.chubby, tag: tag, Bigtable.tabletServers.map(lease))
  }

  /// Shows how much of a server's lease is left.
  private func lease(of server: NodeID) -> Card.Line {
    let name = run.roster.name(server)
    guard run.condition(of: Bigtable.chubby) == .up else {
      return Card.Line("\(name): can't renew", or: "\(name) ?", state: .bad)
    }
    let lock = replicas.disk(of: Bigtable.chubby).locks[server.index]
    guard lock.isHeld else { return Card.Line("\(name): lock expired", or: "\(name) lost", state: .bad) }
    let now = run.monotonicTime(at: Bigtable.chubby)
    let silence = replicas[Bigtable.chubby.index].process?.timeSinceRenewal(by: server, at: now) ?? .zero
    let left = max(.zero, run.system.lease - silence)
    let time = abbreviated(left)
    // A healthy server renews more often than this.
    let caption =
      if silence > .milliseconds(400) {
        Caption("\(name): expires in \(time)", or: "\(name) \(time)", "\(name) late", state: .waiting)
      } else if lock.number > 1 {
        Caption("\(name): has a new lock", or: "\(name) new", state: .waiting)
      } else {
        Caption("\(name): lock held", or: "\(name) held")
      }
    return Card.Line(caption, gauge: .bar(left / run.system.lease, caption.state)).withDecorativeGauge
  }

  // MARK: Remarks

  private var staleness: Caption? {
    guard let server = staleOwners.first else { return nil }
    let name = run.roster.name(server)
    let cause = "\(name) still holds tablets that moved when it lost its lock"
    if let read = operations.last, read.node == server, isStale(read) {
      return Caption("Stale read: \(cause)", or: "Stale read from \(name)", state: .bad)
    }
    return Caption(cause, or: "\(name) is a stale owner", state: .bad)
  }

  private var outage: Caption? {
    let offline = offline
    guard let owner = offline.first.map({ owners[$0].server }) else { return nil }
    let name = run.roster.name(owner)
    let rows = offline.map { Bigtable.tablets[$0] }.joined(separator: ", ")
    let subject = inflected("Tablet \(rows) is", plural: "Tablets \(rows) are", for: offline.count)
    let brief = (offline.count == owners.count ? "Every tablet is" : subject) + " offline"
    let hasOneOwner = offline.allSatisfy { owners[$0].server == owner }
    if offline.allSatisfy({ isReplaying($0, on: owners[$0].server) }) {
      let end =
        hasOneOwner ? "\(name) has replayed the commit log" : "their new servers have replayed the logs"
      return Caption("\(brief) until \(end)", or: brief, state: .waiting)
    }
    guard run.condition(of: Bigtable.chubby) == .up else {
      return Caption("\(brief), and nobody can get a lock without Chubby", or: brief, state: .bad)
    }
    let isLocked = replicas.disk(of: Bigtable.chubby).locks[owner.index].isHeld
    guard hasOneOwner, isLocked, !run.canSend(from: owner, to: Bigtable.chubby) else {
      return Caption(brief, state: .bad)
    }
    return Caption("\(brief), and can't move until \(name)'s lock expires", or: brief, state: .bad)
  }

  /// Explains a request that went to a dead server, which would otherwise have served or forwarded it.
  private var strandedClient: Caption? {
    guard let operation = operations.last, !operation.isAcknowledged,
      Bigtable.tabletServers.contains(operation.node), run.condition(of: operation.node) == .down
    else { return nil }
    let name = run.roster.name(operation.node)
    return Caption("The last request went to \(name), which is down", or: "\(name) is down", state: .bad)
  }

  private var storageOutage: Caption? {
    let server = Bigtable.tabletServers.first {
      !tablets(on: $0).isEmpty && !run.canSend("log", from: $0, to: Bigtable.gfs, reply: "logged")
    }
    return server.map(run.roster.name).map {
      Caption(
        "\($0) can't reach the commit log, so its writes are stuck", or: "\($0) can't write", state: .bad)
    }
  }
}
