import Engine
import Figures

extension Shop {
  /// Where the users' traffic goes, and how much of the primary's log would survive losing its region.
  struct RegionDiagram {
    @Boxed private var run: Simulation<Shop>
    private let tiers: Tiers
    private let authorities: [Database]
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
          .seconds(downtime), "of downtime so far", state: downtime >= .milliseconds(100) ? .bad : .normal),
      ]
    }

    // MARK: Traffic

    private var flow: Flow {
      let roles: [Role] = [.users, .balancer, .web, .database]
      let nodes = roles.map(run.topology.nodes)
      let links =
        nodes.joined().flatMap(tiers.links).filter { run.topology.role(of: $0.to) != .database }
        + run.topology.nodes(.web).flatMap(databaseLinks)
      let traffic: [Flow.Link] = links.map {
        Flow.Link($0.from, $0.to, rate: $0.rate, state: $0.rate > 0 ? .normal : .muted)
      }
      return Flow(
        tiers: nodes.map { Flow.Tier($0.map(station), textWidth: 14) },
        links: traffic)
    }

    private func databaseLinks(from server: NodeID) -> [Flow.Link] {
      guard let host = run.latestProcess(at: server)?.component.host else { return [] }
      let used = run.topology.shards.indices.flatMap {
        [host.primary(ofShard: $0), host.reader(ofShard: $0)]
      }
      return run.topology.nodes(.database).filter(used.contains).map {
        Flow.Link(server, $0, rate: tiers.callRate(from: server, to: $0))
      }
    }

    private func station(_ node: NodeID) -> Flow.Station {
      var station = Flow.Station(Card(node))
      let regions = run.roster.groups.filter { $0.kind == .region }
      station.card.tag = run.topology.region(of: node).map { Caption(regions[$0].name, state: .muted) }
      if showsEpochs, let database = run.running(Database.self, at: node) {
        station.card.tag = Caption("epoch \(database.storage.epoch)")
      }
      guard let sample = tiers.sample(node) else { return station }
      if run.topology.role(of: node) == .database, let busy = sample.busyPercent {
        let state: State = busy >= 95 ? .bad : busy >= 80 ? .waiting : .normal
        station.card.lines = [
          Card.Line("load \(busy)%", state: state, gauge: .bar(Double(busy) / 100, state))
        ]
      } else if sample.errorCount > 0 {
        let (errors, total) = (sample.errorCount, sample.requestCount)
        station.card.lines = [Card.Line("\(errors) of \(total) failing", state: .bad)]
      } else {
        station.card.lines = [Card.Line("\(sample.requestCount) succeed/s")]
      }
      return station
    }

    // MARK: Logs

    private func logs(of shard: [NodeID]) -> ReplicaRows {
      let disks = run.replicas
      let copies = shard.map { disks[$0.index].disk == nil ? nil : run.latest(Database.self, at: $0) }
      let authority = authorities.first { shard.contains($0.host.id) }
      let history = authority?.storage.log.reigns ?? []
      let lengths: [Int] = copies.map { $0?.storage.log.length(within: history) ?? 0 }
      // An entry is safe once a second database has it.
      let safeLength = lengths.sorted(by: >)[1]
      let end = copies.map { $0?.storage.log.count ?? 0 }.max() ?? 0
      let window = ReplicaTable.window(ofLogLength: end, committed: safeLength)
      // Where the logs have diverged, two different orders at one position would look like copies.
      let fork = zip(copies, lengths).filter { $0?.storage.log.count ?? 0 > $1 }.map(\.1).min() ?? end
      let rows = shard.indices.map { index -> ReplicaTable.Row in
        guard let copy = copies[index] else { return ReplicaTable.Row(Card(shard[index]), cells: []) }
        let log = copy.storage.log
        let cells = window.filter { $0 < log.count }.map { offset -> ReplicaTable.Cell? in
          let state: State = offset >= lengths[index] ? .bad : offset < safeLength ? .good : .waiting
          let fate = offset < lengths[index] ? "new" : "lost"
          let text = offset < fork ? label(log[offset]) : fate
          return ReplicaTable.Cell(Caption(text, state: state), isSettled: state == .good)
        }
        let role = Card.Line(
          copy.isPrimary ? "primary" : "replica", state: copy.isPrimary ? .strong : .normal)
        let behindCount = (authority?.storage.log.count ?? 0) - lengths[index]
        return ReplicaTable.Row(
          Card(shard[index], [role]), cells: cells,
          remark: remark(strandedCount: log.count - lengths[index], behindCount: behindCount))
      }
      var table = ReplicaTable(
        "database log", columns: .log(unit: "write", first: window.lowerBound + 1), rows: rows)
      table.boundary = ReplicaTable.Boundary(
        before: safeLength + 1, Caption("replicated", state: .good),
        tailLabel: Caption("only one copy", or: "one copy", state: .waiting))
      table.links = .leader(authority?.host.id)
      return ReplicaRows([table])
    }

    private func label(_ change: Change) -> String {
      switch change {
      case .price(_, let dollars, _): "$\(dollars)"
      case .order(let order): order.status == .placed ? "buy" : order.status == .confirmed ? "ok" : "void"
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
