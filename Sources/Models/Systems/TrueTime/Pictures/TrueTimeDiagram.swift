import Engine
import Figures

extension TrueTime: MultiPicture {
  enum Picture: String, NamedPicture {
    case clockUncertainty = "clock-uncertainty"
    case regions

    var title: String {
      switch self {
      case .clockUncertainty: "Clock uncertainty"
      case .regions: "Regions"
      }
    }
  }

  enum PictureOption: String, CaseIterable {
    /// Avoids TrueTime's own terms.
    case plainWords = "plain-words"
    case noClocks = "no-clocks"
    case noSafeTime = "no-safe-time"
    /// Shows each row's latest versions.
    case versions
  }

  static func options(of picture: Picture) -> [PictureOption] {
    switch picture {
    case .clockUncertainty: [.plainWords]
    case .regions: [.noClocks, .noSafeTime, .versions]
    }
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    guard picture == .clockUncertainty else {
      let regions = RegionsPicture(run: run, options: options)
      return Diagram(
        headlines: regions.headlines, regions.figure, messages: MessageCaptions(caption: caption))
    }
    var clocks = TrueTimeRuler(run)
    clocks.usesPlainWords = options.contains(.plainWords)
    var ruler = clocks.ruler
    for node in run.nodes { ruler.ownRulers[node.id] = TrueTimeRuler(run, seenBy: node.id).ruler }
    // Replication would bury the clocks.
    let captions = MessageCaptions { view in
      [view.name.from, view.name.to].contains(app) ? caption(for: view) : .unlabeled
    }
    return Diagram(headlines: clocks.headlines, ruler, messages: captions)
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .txn(let transaction): Caption("run \(transaction)", or: "\(transaction)")
    case .done(let transaction, _): Caption("ack \(transaction)", or: "\(transaction)")
    case .prepared(let transaction, _): Caption("\(transaction) prepared", or: "prepared")
    case .committed(let transaction, _): Caption("commit \(transaction)", or: "commit")
    case .read: Caption("read")
    case .snapshot(_, _, let x, let y): Caption(dollars(x + y))
    case .nextBallot(let shard, _, _): Caption("ballot for \(shard)", or: "ballot")
    case .promise: Caption("promise")
    case .accept(_, _, _, let records, _) where records.contains { $0.transaction != nil }: Caption("accept")
    case .accept, .accepted, .rejected, .advance, .findLeader, .leader: .unlabeled
    case nil: nil
    }
  }

  /// Says how the timestamps of two transactions contradict their order.
  static func caption(for violation: App.OrderViolation) -> Caption {
    let (first, second) = (violation.first.transaction, violation.second.transaction)
    let isTie = violation.first.stamp == violation.second.stamp
    return Caption(
      "\(second) ran after \(first), but its timestamp is \(isTie ? "the same" : "lower")",
      or: "\(second) ran later, but \(isTie ? "ties" : "sorts first")", "out of order", state: .bad)
  }

  /// The regions side by side, each with its replicas of both shards, and the app below them.
  private struct RegionsPicture {
    @Boxed var run: Simulation<TrueTime>
    let options: [PictureOption]

    private var showsClocks: Bool { !options.contains(.noClocks) }
    private var showsSafeTime: Bool { !options.contains(.noSafeTime) }
    private var showsVersions: Bool { options.contains(.versions) }

    /// How many versions of each row fit in a region's card.
    private static let versionCount = 2

    /// The shards that have no leader that can reach a majority.
    private var stalledShards: [Shard] {
      let regions = run.regions
      return Shard.allCases.filter { shard in
        !regions.contains { id, region in
          region.leads(shard)
            && 2 * regions.count { run.canSend("accept", from: id, to: $0.id, reply: "accepted") }
              > regions.count
        }
      }
    }

    var headlines: [Headline] {
      let count = Shard.allCases.count - stalledShards.count
      let available = Headline(
        .part(count, of: Shard.allCases.count), "shards can commit",
        state: count < Shard.allCases.count ? .bad : .normal)
      let anomalies = run.witness(Anomalies.self)
      let lostCount = run.lostCommitCount
      let details = [
        (anomalies.unbalancedCount, "in audits"), (anomalies.misorderedCount, "in commit order"),
        (lostCount, inflected("lost commit", for: lostCount)),
      ].filter { $0.0 > 0 }
      let wrong = Headline(
        count: details.map(\.0).reduce(0, +), "anomaly",
        detail: details.map { "\($0) \($1)" }.joined(separator: ", "),
        state: details.isEmpty ? .normal : .bad,
        knownTo: lostCount == 0 ? app : nil)
      return [available, wrong]
    }

    private var columnNames: [Caption] {
      var names = Shard.allCases.map { Caption("\($0)") }
      if showsVersions { return names.flatMap { Array(repeating: $0, count: Self.versionCount) } }
      if showsSafeTime { names.append(Caption("safe time", or: "safe")) }
      if showsClocks { names.append(Caption("clock ± ε", or: "clock")) }
      return names
    }

    var figure: ReplicaRows {
      var table = ReplicaTable("Regions", columns: .named(columnNames, focus: 0), rows: run.regions.map(row))
      table.remark = remark
      return ReplicaRows(
        [table], clients: [ReplicaRows.Party(appCard, target: appRegion)], prefersBoxes: true)
    }

    /// The region that the app is wired to. For an idle app, it's on its own side of a partition.
    private var appRegion: NodeID? {
      guard let state = run.app, let last = state.lastRegion else { return nil }
      guard state.isIdle, !run.canTalk(app, last) else { return last }
      return run.regions.map(\.id).first { run.canTalk(app, $0) } ?? last
    }

    private func row(_ id: NodeID, _ region: Region) -> ReplicaTable.Row {
      let balances = Shard.allCases.map { shard in
        let text = dollars(region.tablets[shard.rawValue].balance(of: shard.account))
        // The cells all shorten together, so repeating a wording keeps the balance on screen for longer.
        return region.lockedKeys(of: shard).contains(shard.account)
          ? Caption("\(text) locked", or: "\(text) locked", "locked", state: .waiting)
          : Caption(text, state: region.leads(shard) ? .strong : .muted)
      }
      let milliseconds = region.safeTime.microseconds / 1_000
      let safeTime = Caption("\(milliseconds) ms", state: region.reads.isEmpty ? .muted : .waiting)
      let clock = run.node(id).clock
      let epsilon = abbreviated(region.epsilon(at: clock))
      let interval = "\(clock.microseconds / 1_000) ms ± \(epsilon)"
      let clocks = showsClocks ? [Caption(interval, or: "±\(epsilon)")] : []
      let led = Shard.allCases.filter(region.leads).map(\.description)
      let role =
        led.isEmpty ? Caption("follows") : Caption("leads \(listed(led))", or: "leads \(led.joined())")
      let latest: [Caption] = balances + (showsSafeTime ? [safeTime] : []) + clocks
      return ReplicaTable.Row(
        Card(id, run.condition(of: id) == .down ? [] : [Card.Line(role)]),
        cells: showsVersions ? region.tablets.flatMap(versionCells) : latest.map { ReplicaTable.Cell($0) })
    }

    private func versionCells(of tablet: Tablet) -> [ReplicaTable.Cell?] {
      let versions = tablet.lastVersions(Self.versionCount, of: tablet.shard.account)
      return (0..<Self.versionCount).map { index -> ReplicaTable.Cell? in
        guard let version = versions.dropFirst(index).first else { return nil }
        let text = "\(dollars(version.balance)) at \(version.stamp.microseconds / 1_000)"
        let state: State = index == versions.count - 1 ? .strong : .muted
        return ReplicaTable.Cell(Caption("\(text) ms", or: text, state: state))
      }
    }

    private var appCard: Card {
      guard let app = run.app else { return Card(TrueTime.app) }
      var lines: [Card.Line] = []
      if let snapshot = app.snapshots.last {
        let total = dollars(snapshot.total)
        let result = "\(total) at \(snapshot.stamp.microseconds / 1_000)"
        let caption = Caption(
          "audit: \(result) ms", or: "read \(result)", "audit: \(total)",
          state: snapshot.isBalanced ? .good : .bad)
        lines.append(Card.Line(caption))
      }
      if !app.audits.isEmpty { lines = [Card.Line("audit waits", state: .waiting)] }
      if let transaction = app.pending.first?.transaction {
        lines.append(Card.Line("awaits \(transaction)", state: .waiting))
      } else if let transaction = app.receipts.last?.transaction {
        lines.append(Card.Line("\(transaction) acknowledged", or: "\(transaction) acked", state: .good))
      }
      return Card(TrueTime.app, lines.isEmpty ? [Card.Line("idle", state: .muted)] : lines)
    }

    private var remark: Caption {
      if let snapshot = run.app?.snapshots.last, !snapshot.isBalanced {
        return Caption("The last audit saw only half of a transfer", or: "Half a transfer", state: .bad)
      }
      if let violation = run.app?.violations.last,
        run.app?.receipts.suffix(2).contains(where: { $0.transaction == violation.second.transaction })
          == true
      {
        return caption(for: violation)
      }
      let stalled = stalledShards.map(\.description)
      guard stalled.isEmpty else {
        return Caption(
          "No leader of \(stalled.joined(separator: " or ")) can reach a majority", or: "No majority",
          state: .bad)
      }
      return staleLeaderRemark
        ?? Caption("A record commits once a majority of the regions has it", or: "", state: .muted)
    }

    /// Names a leader that hasn't heard that another region has won a higher ballot.
    private var staleLeaderRemark: Caption? {
      let regions = run.regions
      for (id, region) in regions where run.condition(of: id) != .down {
        let lost = region.groups.filter { group in
          group.role == .leader
            && regions.contains { $0.region.groups[group.shard.rawValue].disk.accepted > group.disk.promised }
        }
        guard !lost.isEmpty else { continue }
        let news = "\(run.roster.name(id)) is stale"
        let shards = listed(lost.map(\.shard.description))
        return Caption("\(news): it still thinks it leads \(shards)", or: news, state: .waiting)
      }
      return nil
    }
  }
}
