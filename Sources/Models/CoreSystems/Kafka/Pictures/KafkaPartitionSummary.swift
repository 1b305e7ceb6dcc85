import Engine
import Figures

extension Kafka {
  /// The recent records of one partition and what became of them, for the diagram.
  struct PartitionSummary {
    /// How much of Kafka's bookkeeping to show, so that a lesson can introduce it a piece at a time.
    enum Detail {
      /// Only who has which records.
      case records
      /// Also the ISR and the high watermark.
      case replication
      /// Also the consumers' committed offsets and lag.
      case full
    }

    let state: PartitionState
    private let detail: Detail
    private let chips: WriteChips

    /// The recent acknowledged writes that consumers will never see.
    private let lostWrites: [Operation]

    /// How many acknowledged writes are lost in all, in any partition.
    private let lostCount: Int

    @Boxed private var run: Simulation<Kafka>
    private let number: Int
    private let replicas: [Replica<Server>]
    private var roster: Roster { run.roster }
    private let window: Range<Int>

    /// The log that consumers will see.
    private let records: CallLog<Record>
    private let watermark: Int
    private let committedOffset: Int

    /// How many times the bank has posted each record, by call number.
    private let postings: [Int: Int]

    /// The records that the consumers have moved past, and that the bank lacks.
    let skipped: [Record]

    init(_ number: Int, in run: Simulation<Kafka>, lost: [Operation], detail: Detail, chips: WriteChips) {
      let replicas = run.replicas
      let records = replicas.records(of: number)
      self.number = number
      self.replicas = replicas
      self.records = records
      self.run = run
      self.detail = detail
      self.chips = chips
      state = replicas.state(of: number)

      watermark = max(
        min(replicas.watermark(of: number), records.count),
        run.witness(CommitWitness.self).watermark(of: number, in: records))
      let length = brokers.map { replicas[$0].logs[number].records.count }.max() ?? 0
      window = ReplicaTable.window(ofLogLength: length, committed: watermark)
      committedOffset = replicas.committedOffset(in: number, mode: run.system.commit)
      let entries = replicas[bank].ledger.filter { $0.partition == number }
      postings = Dictionary(entries.map { ($0.record.call, 1) }, uniquingKeysWith: +)
      skipped = run.skippedPayments.map(\.entry).filter { $0.partition == number }.map(\.record)
      lostCount = lost.count
      lostWrites = lost.suffix(RecentRequests.capacity).filter {
        $0.key.map(Kafka.partition) == number && $0.number >= run.operationCount - RecentRequests.capacity
      }
    }

    /// The leader, if there is one and it's running.
    var activeLeader: NodeID? { state.leader.flatMap { run.condition(of: $0) == .up ? $0 : nil } }

    /// The ISR members that can keep up. The ISR itself takes a timeout to shrink.
    private var reachableMembers: [NodeID] {
      state.inSync.filter { run.canSend("fetch", from: $0, to: activeLeader ?? $0, reply: "records") }
    }

    var inSyncCount: Int { reachableMembers.count }

    /// Says how often a duplicated record has been posted.
    func frequency(of record: Record) -> String {
      postings[record.call] == 2 ? "twice" : "\(postings[record.call, default: 0]) times"
    }

    /// The number of committed records that the consumer group hasn't gotten past.
    var lag: Int { max(0, watermark - committedOffset) }

    var duplicated: [Record] { records.filter { postings[$0.call, default: 0] > 1 } }

    /// The number of records that the leader has, but consumers can't read yet.
    var uncommittedCount: Int { records.count - watermark }

    /// Whether a fault has left an acknowledged record where a failover or a restart could erase it.
    var isAtRisk: Bool {
      if !run.system.usesBrokerEpochs, !records.isEmpty,
        (state.inSync + state.eligible).contains(where: run.isWiped)
      {
        return true
      }
      guard activeLeader == nil || inSyncCount < state.inSync.count else { return false }
      return records.dropFirst(watermark).contains { run.operation($0.call).isAcknowledged }
    }

    /// The followers that the high watermark is waiting for.
    private var laggards: [NodeID] {
      state.inSync.filter { replicas[$0].logs[number].records.count < records.count }
    }

    /// A sentence about the worst thing that has happened to the partition, or nil if it's healthy.
    var trouble: Caption? {
      if !lostWrites.isEmpty {
        let values = lostWrites.suffix(3).compactMap { $0.input?.unquotedText }
        // A partial list would contradict the headline.
        let amounts =
          lostCount > values.count
          ? counted(lostCount, "payment") : values.map(Record.amount).joined(separator: ", ")
        let brief = "Acknowledged, then lost: \(amounts)"
        guard state.epoch > 1, let leader = state.leader, activeLeader != nil, run.system.acks != .zero,
          lostCount == lostWrites.count
        else {
          return Caption(brief, state: .bad)
        }
        // A broker that's elected again isn't a new leader.
        let ownCount = lostWrites.count { $0.node == leader }
        let isBackEmpty = ownCount == lostCount
        guard ownCount == 0 || isBackEmpty else { return Caption(brief, state: .bad) }
        let holder = isBackEmpty ? "\(run.roster.name(leader)) came back with" : "the new leader has"
        return Caption(
          "The producer got an ack for \(amounts), but \(holder) no copy", or: brief, state: .bad)
      }
      let visible = records.suffix(window.count)
      if let record = duplicated.last, visible.contains(record) {
        return Caption(
          "\(record.amount) was posted \(frequency(of: record)): the bank didn't recognize the duplicate",
          state: .bad)
      }
      if let record = skipped.last, visible.contains(record), !replicas[bank].isWiped, !run.isWiped(bank) {
        return Caption("\(record.amount) was never posted: the committed offset moved past it", state: .bad)
      }
      guard let leader = state.leader else {
        return Caption("Partition \(number) is offline: no in-sync replica can lead it", state: .bad)
      }
      if activeLeader == nil {
        return Caption(
          "Partition \(number) is down until the controller replaces its leader, \(roster.name(leader))",
          state: .bad)
      }
      if detail != .records, uncommittedCount > 1, !laggards.isEmpty {
        let names = listed(laggards.map(roster.name))
        return Caption(
          "Partition \(number)'s high watermark is waiting for \(names), still in its ISR",
          state: .waiting)
      }
      guard lag > 2 else { return nil }
      return Caption("The consumer of partition \(number) is \(lag) records behind", state: .waiting)
    }

    var table: ReplicaTable {
      var table = ReplicaTable(
        "Partition \(number)", columns: .log(unit: "offset", first: window.lowerBound), rows: brokers.map(row)
      )
      table.links = .leader(state.leader)
      if detail != .records {
        table.subtitle = membership
        table.boundary = Self.boundary(at: watermark)
      }
      if uncommittedCount > 0 {
        table.boundary?.tailLabel = Caption("not readable yet", or: "not readable", state: .waiting)
      }
      let cluster = replicas.cluster
      table.cursor = ReplicaTable.Cursor(
        reader: consumers.first { cluster.partitions(of: $0).contains(number) }, position: committedOffset,
        Caption(
          "committed offset \(committedOffset)", or: "committed: \(committedOffset)",
          "offset \(committedOffset)"),
        lag: lag > 0 ? Caption("lag \(lag)", state: lag > 1 ? .waiting : .normal) : nil)
      if detail != .full {
        table.cursor?.label = Caption("consumer's place", or: "consumer")
        table.cursor?.lag = nil
      }
      return table
    }

    /// Lists the ISR, setting apart the members that the headline no longer counts.
    private var membership: Caption {
      guard state.leader != nil else { return Caption("offline: no leader", or: "offline", state: .bad) }
      let members = reachableMembers.map(roster.name).joined(separator: ", ")
      let brief = "ISR \(members.filter { $0 != "," })"
      let missingCount = state.inSync.count - inSyncCount
      guard missingCount > 0 else {
        return Caption("ISR: \(members)", or: brief, state: inSyncCount < brokers.count ? .waiting : .muted)
      }
      guard inSyncCount > 0 else { return Caption("ISR: all down", or: "ISR down", state: .bad) }
      return Caption(
        "ISR: \(members) + \(missingCount) unreachable", or: "\(brief) +\(missingCount) gone", state: .waiting
      )
    }

    private static func boundary(at watermark: Int) -> ReplicaTable.Boundary {
      ReplicaTable.Boundary(
        before: watermark, Caption("high watermark \(watermark)", or: "high watermark", state: .good))
    }

    private var erasures: Erasures { run.witness(CommitWitness.self).logs.erasures }

    private func believesItLeads(_ broker: NodeID) -> Bool {
      replicas[broker.index].process?.ledPartitions.contains(number) ?? false
    }

    /// Returns whether the controller has replaced a leader that doesn't know it yet.
    private func isStaleLeader(_ broker: NodeID) -> Bool { believesItLeads(broker) && broker != state.leader }

    /// A long log leaves no room for a remark, so a stale leader's title has to agree with the controller.
    private func leaderTitle(of broker: NodeID) -> Caption {
      let chip: Chip = .leader("LEADER")
      guard isStaleLeader(broker) else { return chip.caption }
      return Caption("old \(chip.word)", or: "ex-\(chip.word)", state: .waiting).showing(chip)
        .spoken(as: chip.word)
    }

    private func row(of broker: NodeID) -> ReplicaTable.Row {
      let log = replicas[broker].logs[number]
      let card =
        believesItLeads(broker)
        ? Card(broker, [Card.Line(leaderTitle(of: broker))], state: .strong) : Card(broker, ["follower"])
      let cells =
        window.filter(log.records.indices.contains).map {
          cell(for: log.records[$0], at: $0, onLeader: broker == state.leader)
        } + erasures.cells(after: log.records.count, on: broker, log: number, in: window, chips: chips)
      var row = ReplicaTable.Row(
        card, cells: cells, remark: remark(about: broker, log: log),
        knownBoundary: detail == .records ? nil : Self.boundary(at: log.watermark))
      row.leader = broker == state.leader ? nil : state.leader
      return row
    }

    private func cell(for record: Record, at offset: Int, onLeader: Bool) -> ReplicaTable.Cell {
      let survives = offset < records.count && records[offset] == record
      let isCommitted = survives && offset < watermark
      let times = postings[record.call, default: 0]
      let isMisposted = times > 1 || skipped.contains(record)
      let outcome =
        switch times {
        case 3...: "×\(times)"
        case 2: "twice"
        case 1: "posted"
        default: isMisposted ? "skipped" : ""
        }
      let note = if !survives { "lost" } else if onLeader { outcome } else { "" }
      let isSettled = isCommitted || detail == .records
      let words = "\(record.key) \(record.amount)"
      let chip = chips.chip(for: record.copy).with(isSettled ? .settled : .pending)
      // A fault outranks a hue.
      let caption =
        isMisposted
        ? Caption(words, or: record.amount, "", state: .bad)
        : Caption(shortening: [[chip]], state: .muted).preferring("\(record.key) \(chip.text)")
      return ReplicaTable.Cell(caption.spoken(as: words), note: note, isSettled: isSettled)
    }

    private func remark(about broker: NodeID, log: Log) -> Caption? {
      if isStaleLeader(broker) { return Caption("◄ stale leader", or: "◄ stale", state: .waiting) }
      if state.epoch > 1, lostWrites.contains(where: { $0.number == log.records.last?.call }) {
        return Caption("◄ lost in the failover", or: "◄ lost", state: .bad)
      }
      let victim = erasures.recent(on: broker, log: number, in: run) {
        $0.write.map(log.records.contains(call:)) == true
      }
      // Until its slot is refilled, the slot shows it.
      if let victim, victim.offset ?? 0 < log.records.count {
        return Caption(erased: chips.chip(for: victim.copy))
      }
      guard detail != .records else { return nil }
      guard state.inSync.contains(broker) || state.leader == nil && state.eligible.contains(broker) else {
        return .unwritten("out of the ISR")
      }
      guard broker == state.leader else {
        if activeLeader != nil, !reachableMembers.contains(broker) {
          return .unwritten("unreachable, but still in the ISR")
        }
        let count = records.count - log.records.count
        return count > 1 ? Caption("\(count) behind", state: .waiting) : nil
      }
      guard uncommittedCount > 0 else { return nil }
      guard state.inSync.count >= run.system.minInSync else {
        return Caption("◄ the ISR is too small", or: "◄ small ISR", state: .bad)
      }
      // The leader learns what a follower has from its next fetch.
      let names = laggards.map(roster.name).joined(separator: ", ")
      return laggards.isEmpty
        ? Caption("◄ waits for the next fetch", or: "◄ awaits a fetch", state: .waiting)
        : Caption("◄ waits for \(names)", state: .waiting)
    }
  }
}

extension Kafka.Record {
  /// The value as a sum of money if it's a number, so that it can't be mistaken for an offset.
  var amount: String { Self.amount(value) }

  var copy: WriteChips.Copy { WriteChips.Copy(key: key, value: amount, write: call) }

  static func amount(_ value: String) -> String { Int(value) == nil ? value : "$\(value)" }
}
