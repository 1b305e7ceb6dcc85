import Engine
import Figures

extension Kafka: MultiPicture {
  enum Picture: String, NamedPicture {
    case replication
    case consumerLag = "consumer-lag"

    var title: String {
      switch self {
      case .replication: "Replication"
      case .consumerLag: "Consumer lag"
      }
    }
  }

  enum PictureOption: String, CaseIterable {
    /// Leaves out the consumers' commits.
    case noCommits = "no-commits"
    /// Also leaves out the ISR and the high watermark.
    case recordsOnly = "records-only"
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    let detail: PartitionSummary.Detail =
      if options.contains(.recordsOnly) { .records } else if options.contains(.noCommits) {
        .replication
      } else { .full }
    let replicas = run.replicas
    let recent = RecentRequests(run)
    let lost = run.lostWrites
    let chips = chips(in: run)
    let partitions = (0..<partitionCount).map {
      PartitionSummary($0, in: run, lost: lost, detail: detail, chips: chips)
    }
    var figure = ReplicaRows(partitions.map(\.table), clients: recent.clients(lost: lost, chips: chips))
    for index in figure.clients.indices {
      let acks = Card.Line("acks=\(run.system.acks.settingText)", state: .muted)
      figure.clients[index].card.lines = figure.clients[index].card.lines.prefix(1) + [acks]
    }
    figure.readers = consumers.map { consumerParty(replicas[$0.index], in: run) }
    figure.sink = ReplicaRows.Party(bankCard(replicas[bank].ledger, partitions: partitions, chips: chips))
    figure.controller = ReplicaRows.Party(controllerCard(replicas.cluster, in: run))
    let troubles = partitions.compactMap(\.trouble)
    let duplicate = picture == .consumerLag ? ignoredDuplicate(in: run) : nil
    figure.remark = troubles.first { $0.state == .bad } ?? duplicate ?? troubles.first
    if figure.remark == nil, detail != .records {
      figure.remark = .unwritten(
        "Followers copy the leader's log, and consumers read up to the high watermark")
    }
    let health =
      picture == .consumerLag
      ? consumerLag(in: partitions) : replication(of: partitions, detail: detail, in: run)
    let headlines = [errors(in: partitions, lostCount: lost.count)] + (detail == .records ? [] : [health])
    let captions = MessageCaptions { caption(for: $0, detail: detail) }
    return Diagram(headlines: headlines, figure, messages: chips.adding(to: captions, copy: copy))
  }

  /// Gives hues to the last payments of each partition's latest key.
  private static func chips(in run: Simulation<Kafka>) -> WriteChips {
    let holdings = run.replicas.map { replica -> [WriteChips.Copy] in
      let records = replica.disk?.logs.flatMap { $0.records.suffix(Chip.hueCount) } ?? []
      let posted = replica.disk?.ledger.suffix(Chip.hueCount).map(\.record) ?? []
      return (records + posted).map(\.copy)
    }
    let recent = run.latestOperations.compactMap(\.key)
    let keys = (0..<partitionCount).map { number in recent.last { partition(of: $0) == number } ?? "" }
    return WriteChips(run, holdings: holdings, keys: keys) { Record.amount($1) }
  }

  /// Returns the payment in a message. A batch goes by its last one, though a consumer only takes its first.
  @Sendable private static func copy(in view: MessageSnapshot) -> WriteChips.Copy? {
    switch message(in: view) {
    case .records(let records, _, _, _, _):
      (consumers.contains(view.name.to) ? records.first : records.last)?.copy
    case .forward(let record, _): record.copy
    case .post(let entry): entry.record.copy
    default: nil
    }
  }

  /// Describes the latest payment that the bank received again and ignored, which its ledger can't show.
  private static func ignoredDuplicate(in run: Simulation<Kafka>) -> Caption? {
    let disk = run.replicas[bank]
    guard !disk.isWiped else { return nil }
    var received: Set<Int> = []
    for index in (0..<run.traceCount).suffix(2_000).reversed() where run.traceKind(index) == .receive {
      guard case .post(let entry)? = run.content(ofRecord: index)?.message,
        !received.insert(entry.record.call).inserted,
        disk.ledger.count(where: { $0.record.call == entry.record.call }) == 1
      else { continue }
      return Caption("\(entry.record.amount) reached the bank again, but was posted only once", state: .good)
    }
    return nil
  }

  private static func caption(for view: MessageSnapshot, detail: PartitionSummary.Detail) -> Caption? {
    switch message(in: view) {
    case .fetch, .metadata, .posted, .committed: Caption(view.label, state: .muted)
    case .records(let records, _, _, _, _) where records.isEmpty:
      detail == .records ? Caption.unlabeled : Caption("watermark", state: .muted)
    case .records, .post, .truncate: Caption(view.label)
    case .commit: Caption("commit offset", or: "commit")
    default: nil
    }
  }

  /// Counts the payments that didn't reach the bank exactly once, and never will.
  private static func errors(in partitions: [PartitionSummary], lostCount: Int) -> Headline {
    let counts = [
      (lostCount, "lost by the brokers"), (partitions.flatMap(\.duplicated).count, "posted again"),
      (partitions.flatMap(\.skipped).count, "skipped"),
    ].filter { $0.0 > 0 }
    if counts.isEmpty, partitions.contains(where: \.isAtRisk) {
      return Headline(count: 0, "payment", "lost or repeated", detail: "some are at risk", state: .waiting)
    }
    return Headline(
      count: counts.map(\.0).reduce(0, +), "payment", "lost or repeated",
      detail: counts.map { "\($0) \($1)" }.joined(separator: ", "), state: counts.isEmpty ? .normal : .bad)
  }

  private static func consumerLag(in partitions: [PartitionSummary]) -> Headline {
    let lag = partitions.map(\.lag).reduce(0, +)
    return Headline(count: lag, "record", "of consumer lag", state: lag > 1 ? .waiting : .normal)
  }

  /// Counts the in-sync replicas of the partition that has the fewest.
  private static func replication(
    of partitions: [PartitionSummary], detail: PartitionSummary.Detail, in run: Simulation<Kafka>
  ) -> Headline {
    let minInSync = run.system.minInSync
    let counts = partitions.map(\.inSyncCount)
    let inSync = counts.min() ?? 0
    let state: State =
      if inSync < minInSync { .bad } else if inSync < brokers.count { .waiting } else { .normal }
    var headline = Headline(
      .part(inSync, of: brokers.count), "replicas in sync",
      detail: detail == .full ? "min.insync.replicas is \(minInSync)" : "", state: state)
    let offlineCount = partitions.count { $0.activeLeader == nil }
    if offlineCount > 0 {
      headline.detail = "\(counted(offlineCount, "partition")) offline"
      headline.state = .bad
    } else if partitions.contains(where: { $0.uncommittedCount > 1 }) {
      headline.detail =
        "\(counted(partitions.map(\.uncommittedCount).reduce(0, +), "record")) not readable yet"
      if headline.state == .normal { headline.state = .waiting }
    } else if counts.max() != inSync {
      headline.detail = "in partition \(counts.firstIndex(of: inSync) ?? 0)"
    } else if case let lag = consumerLag(in: partitions), lag.state != .normal, inSync == brokers.count {
      headline.detail = "\(lag.valueText) \(lag.label)"
    }
    return headline
  }

  private static func consumerParty(_ replica: Replica<Server>, in run: Simulation<Kafka>)
    -> ReplicaRows.Party
  {
    let consumer = replica.process?.consumer
    let assigned = consumer?.assignedPartitions ?? []
    let numbers = assigned.map { "\($0)" }.joined(separator: ", ")
    // Bare numbers would look like offsets.
    let names = assigned.map { "P\($0)" }.joined(separator: ", ")
    let assignment = Card.Line(
      assigned.isEmpty
        ? Caption("unassigned", state: .muted)
        : Caption("reads partition \(numbers)", or: "partition \(numbers)", "has \(names)", state: .muted)
    )
    let activity: Card.Line? = consumer?.cursors.compactMap { $0 }.first { $0.step != .fetch }.map { cursor in
      let amount = cursor.record?.amount ?? ""
      return cursor.step == .post
        ? Card.Line("posting \(amount)", or: "posting")
        : Card.Line(Caption("committing past \(amount)", or: "commit \(amount)", "committing"))
    }
    let leaders = assigned.compactMap { run.replicas.state(of: $0).leader }
    let isCutOff = leaders.contains { run.link(from: $0, to: replica.id).blocks("records") }
    let isFetching = !assigned.isEmpty && run.condition(of: replica.id) == .up
    return ReplicaRows.Party(
      Card(replica.id, activity.map { [$0, assignment] } ?? [assignment, isFetching ? "fetching" : "idle"]),
      verdict: isCutOff ? Caption("can't fetch", or: "cut off", state: .bad) : nil)
  }

  private static func bankCard(
    _ ledger: CallLog<LedgerEntry>, partitions: [PartitionSummary], chips: WriteChips
  ) -> Card {
    guard !ledger.isEmpty else {
      return Card(bank, [Card.Line("nothing posted", or: "no payments", state: .muted)])
    }
    let count = "\(ledger.count) posted"
    let latest = ledger.suffix(3).map { chips.chip(for: $0.record.copy) }
    let amounts = Caption(shortening: latest.indices.map { Array(latest[$0...]) })
    var lines = [
      Card.Line(count), Card.Line(amounts.spoken(as: "the last was \(latest[latest.count - 1].word)")),
    ]
    if ledger.count == latest.count {
      let whole = Caption(chips: [latest])
      let caption = Caption(wordings: ["posted \(whole.text)"] + whole.wordings + [count]).showing(
        all: latest)
      lines = [Card.Line(caption.spoken(as: "posted \(latest.map(\.word).joined(separator: " "))"))]
    }
    lines[lines.count - 1].mayTouchBorders = true
    guard let partition = partitions.last(where: { !$0.duplicated.isEmpty }),
      let record = partition.duplicated.last
    else { return Card(bank, lines) }
    let frequency = partition.frequency(of: record)
    let warning = Caption(
      "\(record.amount) posted \(frequency)", or: "\(record.amount) \(frequency)", "duplicate", state: .bad)
    return Card(bank, [Card.Line(warning), lines[0]], state: .bad)
  }

  private static func controllerCard(_ cluster: ClusterMetadata, in run: Simulation<Kafka>) -> Card {
    let leaders = cluster.partitions.enumerated().map { number, partition in
      let name = partition.leader.map(run.roster.name) ?? "none"
      return Card.Line(
        Caption(
          "\(name) leads partition \(number)", or: "\(name) leads P\(number)", "P\(number): \(name)",
          state: partition.leader == nil ? .bad : .muted))
    }
    let role = Caption("elects the leaders", or: "elects leaders", "leaders:")
    guard let (node, left) = nextTimeout(in: run) else {
      return Card(controller, [Card.Line(role)] + leaders)
    }
    let name = run.roster.name(node)
    let silence = Caption("\(name) is silent", or: "\(name) silent", "waiting", state: .waiting)
    let label = Caption("session timeout", or: "timeout", "timer", state: .muted)
    return Card(
      controller, [Card.Line(silence)] + leaders,
      countdown: Countdown(label, timeLeft: left, of: run.system.timeout))
  }

  /// Returns the silent broker or consumer that the controller will give up on first.
  private static func nextTimeout(in run: Simulation<Kafka>) -> (node: NodeID, left: Duration)? {
    guard let times = run.latestProcess(at: controller)?.lastHeard, !times.isEmpty else { return nil }
    return (brokers + consumers).compactMap { node -> (node: NodeID, left: Duration)? in
      run.timeLeft(
        of: run.system.timeout, at: controller, lastHeard: times[node.index], interval: heartbeatInterval
      )
      .map { (node, $0) }
    }.min { $0.left < $1.left }
  }
}

extension Kafka.Acks {
  /// The value as a producer's configuration spells it.
  fileprivate var settingText: String {
    switch self {
    case .zero: "0"
    case .one: "1"
    case .all: "all"
    }
  }
}
