import Engine
import Figures

extension Shop {
  /// Where the users' traffic goes, and how much of the primary's log would survive losing its region.
  ///
  /// There are two figures: the traffic through the tiers, and a table of the first shard's logs.
  ///
  ///     users ──► balancers ──► web servers ──► databases
  ///
  ///                replicated │ only one copy
  ///     primary   buy  ok  $9 │ buy  ok
  ///     replica   buy  ok  $9 │            lacks 2 writes
  ///
  /// A shard's *authority* is the database whose log the others will end up with. After a failover, another
  /// log may end in writes that the authority never got. Those are *stranded*, and the rest are *valid*.
  struct RegionDiagram {
    private static let noticeableDowntime = Duration.milliseconds(100)
    private static let cardTextWidth = 14
    private static let busyPercent = 80
    private static let overloadedPercent = 95

    @Boxed private var run: Simulation<Shop>
    private let tiers: Tiers
    private let authorities: [Database]
    /// Whether to tag a running database with its epoch, which rises with each new primary, instead of its
    /// region.
    private let showsEpochs: Bool

    static func diagram(of run: Simulation<Shop>, showsEpochs: Bool) -> Diagram {
      let shard = run.topology.shards[0]
      let picture = RegionDiagram(
        run: run, tiers: Tiers(run), authorities: run.authorities, showsEpochs: showsEpochs)
      return Diagram(
        headlines: picture.headlines, picture.flow, picture.logs(of: shard), messages: .unlabeled)
    }

    private var headlines: [Headline] {
      let lostCount = run.lostWriteCount
      let downtime = run.ledger.recovery.downtime
      return [
        Headline(count: lostCount, "customer write", "lost", state: lostCount > 0 ? .bad : .normal),
        Headline(
          .seconds(downtime), "of downtime so far",
          state: downtime >= Self.noticeableDowntime ? .bad : .normal),
      ]
    }

    // MARK: Traffic

    private var flow: Flow {
      let roles: [Role] = [.users, .balancer, .web, .database]
      let nodesByTier = roles.map(run.topology.nodes)
      let nonDatabaseLinks = nodesByTier.joined().flatMap(tiers.links).filter { link in
        run.topology.role(of: link.to) != .database
      }
      let links: [Flow.Link] = nonDatabaseLinks + run.topology.nodes(.web).flatMap(databaseLinks)
      let traffic: [Flow.Link] = links.map { link in
        Flow.Link(link.from, link.to, rate: link.rate, state: link.rate > 0 ? .normal : .muted)
      }
      return Flow(
        tiers: nodesByTier.map { Flow.Tier($0.map(station), textWidth: Self.cardTextWidth) }, links: traffic)
    }

    /// Returns links to only those databases that a web server currently writes to or reads from.
    private func databaseLinks(from server: NodeID) -> [Flow.Link] {
      guard let host = run.latestProcess(at: server)?.component.host else { return [] }
      let used = run.topology.shards.indices.flatMap { shard in
        [host.primary(ofShard: shard), host.reader(ofShard: shard)]
      }
      return run.topology.nodes(.database).filter(used.contains).map {
        Flow.Link(server, $0, rate: tiers.callRate(from: server, to: $0))
      }
    }

    private func station(_ node: NodeID) -> Flow.Station {
      var station = Flow.Station(Card(node))
      station.card.tag = tag(of: node)
      if let line = activityLine(of: node) { station.card.lines = [line] }
      return station
    }

    private func tag(of node: NodeID) -> Caption? {
      if showsEpochs, let database = run.running(Database.self, at: node) {
        return Caption("epoch \(database.storage.epoch)")
      }
      guard let regionIndex = run.topology.region(of: node) else { return nil }
      let regions = run.roster.groups.filter { $0.kind == .region }
      return Caption(regions[regionIndex].name, state: .muted)
    }

    private func activityLine(of node: NodeID) -> Card.Line? {
      guard let sample = tiers.sample(node) else { return nil }
      if run.topology.role(of: node) == .database, let percent = sample.busyPercent {
        let state: State =
          if percent >= Self.overloadedPercent {
            .bad
          } else if percent >= Self.busyPercent {
            .waiting
          } else {
            .normal
          }
        return Card.Line("load \(percent)%", state: state, gauge: .bar(Double(percent) / 100, state))
      }
      if sample.errorCount > 0 {
        return Card.Line(
          "\(sample.errorCount) of \(sample.requestCount) failing",
          or: "\(sample.errorCount)/\(sample.requestCount) failing", state: .bad)
      }
      return Card.Line("\(sample.requestCount) succeed/s")
    }

    // MARK: Logs

    /// One database's copy of the log. Lengths are numbers of entries.
    private struct LogCopy {
      let node: NodeID
      /// Nil if the node has lost its disk.
      let database: Database?
      let validLength: Int

      var length: Int { database?.storage.log.count ?? 0 }
      var strandedCount: Int { length - validLength }
    }

    /// What each row needs to know about the shard's logs as a whole.
    private struct LogComparison {
      /// How many valid entries are on at least two databases.
      let replicatedLength: Int
      /// The first offset at which any log has a stranded entry, or else the end of the longest log.
      let forkOffset: Int
      let visibleOffsets: Range<Int>

      init(_ copies: [LogCopy]) {
        let longest = copies.map(\.length).max() ?? 0
        // The valid parts are all prefixes of the authority's log, so the second longest is on two databases.
        // With valid lengths of 5, 3 and 2, the first 3 entries are replicated.
        replicatedLength = copies.map(\.validLength).sorted(by: >)[1]
        forkOffset = copies.filter { $0.strandedCount > 0 }.map(\.validLength).min() ?? longest
        visibleOffsets = ReplicaTable.window(ofLogLength: longest, committed: replicatedLength)
      }
    }

    private func logs(of shard: [NodeID]) -> ReplicaRows {
      let authority = authorities.first { shard.contains($0.host.id) }
      let copies = logCopies(of: shard, authority: authority)
      let comparison = LogComparison(copies)
      let rows = copies.map { row(for: $0, in: comparison, authority: authority) }
      // Offsets count from 0, but the table numbers its columns from 1.
      var table = ReplicaTable(
        "database log", columns: .log(unit: "write", first: comparison.visibleOffsets.lowerBound + 1),
        rows: rows)
      table.boundary = ReplicaTable.Boundary(
        before: comparison.replicatedLength + 1, Caption("replicated", state: .good),
        tailLabel: Caption("only one copy", or: "one copy", state: .waiting))
      table.links = .leader(authority?.host.id)
      return ReplicaRows([table])
    }

    private func logCopies(of shard: [NodeID], authority: Database?) -> [LogCopy] {
      let replicas = run.replicas
      // A log's `reigns` list the offset at which each primary took over. Comparing two such lists shows
      // where the logs diverge.
      let validHistory = authority?.storage.log.reigns ?? []
      return shard.map { node in
        let hasDisk = replicas[node.index].disk != nil
        let database = hasDisk ? run.latest(Database.self, at: node) : nil
        let validLength = database?.storage.log.length(within: validHistory) ?? 0
        return LogCopy(node: node, database: database, validLength: validLength)
      }
    }

    private func row(for copy: LogCopy, in comparison: LogComparison, authority: Database?)
      -> ReplicaTable.Row
    {
      guard let database = copy.database else { return ReplicaTable.Row(Card(copy.node), cells: []) }
      let log = database.storage.log
      let offsets = comparison.visibleOffsets.filter { $0 < log.count }
      let cells = offsets.map { offset -> ReplicaTable.Cell? in
        let isStranded = offset >= copy.validLength
        if isStranded { return ReplicaTable.Cell(caption(ofStranded: log[offset]), isSettled: false) }
        // Past the fork, the logs hold different writes, so the labels just contrast "new" with "lost".
        let text = offset < comparison.forkOffset ? label(log[offset]) : "new"
        let isReplicated = offset < comparison.replicatedLength
        return ReplicaTable.Cell(
          Caption(text, state: isReplicated ? .good : .waiting), isSettled: isReplicated)
      }
      let role =
        database.isPrimary ? Card.Line("primary", state: .strong) : Card.Line("replica", state: .normal)
      let authorityLength = authority?.storage.log.count ?? 0
      return ReplicaTable.Row(
        Card(copy.node, [role]), cells: cells,
        remark: remark(strandedCount: copy.strandedCount, behindCount: authorityLength - copy.validLength))
    }

    /// Calls a write lost only if a customer was told that it had succeeded, as the headline does.
    private func caption(ofStranded change: Change) -> Caption {
      let confirmed = run.ledger.recovery.confirmedWrites
      let isLost: Bool =
        switch change {
        case .price(_, _, let id): confirmed.contains(id)
        case .order(let order): confirmed.contains(order.id)
        case .handover: true
        }
      return isLost ? Caption("lost", state: .bad) : Caption(label(change), state: .waiting)
    }

    private func label(_ change: Change) -> String {
      switch change {
      case .price(_, let dollars, _): "$\(dollars)"
      case .order(let order):
        switch order.status {
        case .placed: "buy"
        case .confirmed: "ok"
        case .canceled: "void"
        }
      case .handover: "move"
      }
    }

    private func remark(strandedCount: Int, behindCount: Int) -> Caption? {
      if strandedCount > 0 {
        return Caption(
          "\(counted(strandedCount, "write")) stranded", or: "\(strandedCount) stranded", state: .bad)
      }
      guard behindCount > 0 else { return nil }
      return Caption("lacks \(counted(behindCount, "write"))", or: "lacks \(behindCount)", state: .waiting)
    }
  }
}
