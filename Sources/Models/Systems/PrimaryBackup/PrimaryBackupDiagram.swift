import Engine
import Figures

extension PrimaryBackup: MultiPicture {
  enum PictureOption: String, CaseIterable {
    case noEpochs = "no-epochs"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let logs = LogComparison(run)
    let recent = RecentRequests(run)
    let lost = run.lostWrites
    let isSynchronous = run.system.mode == .sync
    let rows = run.replicas.map { logs.row(of: $0, showsEpoch: !options.contains(.noEpochs)) }
    var table = ReplicaTable(
      isSynchronous
        ? Caption("Synchronous replication", or: "Sync") : Caption("Asynchronous replication", or: "Async"),
      columns: .log(unit: "write", first: logs.window.lowerBound + 1), rows: rows)
    table.links = .leader(logs.primary)
    table.namesLinks = run.replicas.contains { $0.process == nil }
    table.boundary = ReplicaTable.Boundary(
      before: logs.sharedCount + 1, Caption("on both servers", or: "on both", state: .good),
      tailLabel: logs.tailLabel(lost: lost))
    table.remark = logs.remark(lost: lost)
    var lag = Headline(
      count: logs.lag, "write", "of replication lag",
      state: logs.lag > 0 ? .waiting : .normal)
    if logs.primary == nil { lag = lag.unknown("no primary") }
    let loss = recent.lostWritesHeadline(lost)
    var clients = recent.clients(lost: lost, chips: logs.chips)
    for index in clients.indices {
      // A promotion takes effect before its reply arrives.
      guard let request = recent.operations.last(where: { $0.client == clients[index].card.node }),
        case .promote = Request(words: request.words), request.status == .pending,
        request.node == logs.primary,
        run.epochChangeCount > 0, run.epochChange(run.epochChangeCount - 1).instant > request.invoked
      else { continue }
      clients[index].verdict = Caption("done")
    }
    let captions = MessageCaptions { view in
      // The sender's row already shows the entries, and an empty log would read "log []".
      if case .log = message(in: view) { return Caption("log") }
      return nil
    }
    return Diagram(
      headlines: [loss, lag], ReplicaRows([table], clients: clients),
      messages: logs.chips.adding(to: captions, copy: copy))
  }

  /// Returns the value in a message. A batch or a whole log goes by its last one.
  @Sendable private static func copy(in view: MessageSnapshot) -> WriteChips.Copy? {
    switch message(in: view) {
    case .replicate(let entries, _, _): entries.last?.copy
    case .log(let entries, _, _): entries.last?.copy
    default: nil
    }
  }

  /// Remembers the writes that a replaced primary gave up for its successor's log.
  struct ErasureWitness: Witness {
    private(set) var logs = LogErasures<Entry>()

    mutating func observe(_ step: Step<Server>) {
      logs.observe(step.process.disk.log, after: step) { $0.copy }
    }
  }

  /// Compares each log with the one that the system continues from.
  private struct LogComparison {
    let disks: [Server.Disk]
    let window: Range<Int>
    let primary: NodeID?
    let chips: WriteChips

    /// The number of entries at the start of the log that every node has.
    let sharedCount: Int

    private let authority: Server.Disk
    @Boxed private var run: Simulation<PrimaryBackup>

    init(_ run: Simulation<PrimaryBackup>) {
      self.run = run
      let disks = run.replicas.map { $0.process?.disk ?? $0.disk ?? Server.Disk() }
      let authority = PrimaryBackup.authority(among: disks) ?? Server.Disk()
      primary = disks.firstIndex { $0.role == .primary && $0.epoch == authority.epoch }.map(NodeID.init)
      var count = disks.map(\.log.count).min() ?? 0
      while count > 0, disks.contains(where: { $0.log[count - 1] != authority.log[count - 1] }) { count -= 1 }
      self.disks = disks
      chips = WriteChips(run, holdings: disks.map { $0.log.suffix(Chip.hueCount).map(\.copy) })
      self.authority = authority
      sharedCount = count
      let length: Int = disks.map(\.log.count).max() ?? 0
      // A backlog is this system's subject, so the window always reaches its newest write.
      window = ReplicaTable.window(ofLogLength: length, committed: count).lowerBound..<length
    }

    var lag: Int { authority.log.count - sharedCount }

    /// Names the entries that aren't on both servers.
    func tailLabel(lost: [Operation]) -> Caption? {
      if lag > 0 {
        return primary == nil
          ? Caption("only one copy", or: "1 copy", state: .waiting)
          : Caption("not replicated", or: "lag", state: .waiting)
      }
      let tail = disks.flatMap { $0.log.dropFirst(sharedCount).prefix(1) }
      let isLost = tail.contains { entry in lost.contains { $0.number == entry.callNumber } }
      return isLost ? Caption("acknowledged, then lost", or: "lost", state: .bad) : nil
    }

    func remark(lost: [Operation]) -> Caption? {
      if run.replicas.count(where: { $0.disk?.role == .primary && run.condition(of: $0.id) == .up }) > 1 {
        return Caption("Split brain: both act as the primary", or: "Two primaries", state: .bad)
      }
      let latest = lost.suffix(8)
      guard !latest.isEmpty else {
        return primary == nil ? Caption("Neither server is the primary", or: "No primary", state: .bad) : nil
      }
      let values = latest.compactMap { $0.input?.unquotedText }.joined(separator: ", ")
      guard primary != nil, authority.epoch == run.epoch, latest.allSatisfy({ $0.node != primary }) else {
        return Caption(
          "Acknowledged, then lost: \(values)", or: "Lost: \(values)", "Writes lost", state: .bad)
      }
      return Caption(
        "The new primary lacks \(values), which the old one acknowledged",
        or: "The new primary lacks \(values)", "Lost: \(values)", "Writes lost", state: .bad)
    }

    func row(of replica: Replica<Server>, showsEpoch: Bool) -> ReplicaTable.Row {
      let disk = disks[replica.id.index]
      let isPrimary = disk.role == .primary
      var lines = [Card.Line(isPrimary ? Chip.leader("PRIMARY").caption : Caption(disk.role.rawValue))]
      if let count = replica.process?.pending.count, count > 0 {
        lines.append(Card.Line("\(count) waiting", or: "\(count) wait", state: .waiting))
      } else if showsEpoch {
        lines.append(Card.Line("epoch \(disk.epoch)", or: "", state: .muted))
      }
      let erasures = run.witness(ErasureWitness.self).logs.erasures
      let cells =
        window.filter(disk.log.indices.contains).map { cell(for: disk.log[$0], at: $0) }
        + erasures.cells(after: disk.log.count, on: replica.id, in: window, chips: chips)
      // Until its slot is refilled, the slot shows it.
      let victim = erasures.recent(on: replica.id, in: run) { $0.write.map(disk.log.contains(call:)) == true }
      let erased = victim.flatMap { $0.offset ?? 0 < disk.log.count ? chips.chip(for: $0.copy) : nil }
      let behind = Caption("\(counted(lag, "write")) behind", or: "\(lag) behind", state: .waiting)
      let confirmed = isPrimary ? replica.process?.ackedCount : nil
      var row = ReplicaTable.Row(
        Card(replica.id, lines, state: isPrimary ? .strong : .normal), cells: cells,
        remark: erased.map { Caption(erased: $0) }
          ?? (disk.log.count < authority.log.count && lag > 1 ? behind : nil),
        knownBoundary: confirmed.map {
          ReplicaTable.Boundary(before: $0 + 1, Caption("confirmed", state: .good))
        })
      row.leader = isPrimary ? nil : primary
      return row
    }

    private func cell(for entry: Entry, at offset: Int) -> ReplicaTable.Cell {
      let isShared = offset < sharedCount
      let chip = chips.chip(for: entry.copy).with(isShared ? .settled : .pending)
      let isAcknowledged = run.operation(entry.callNumber).isAcknowledged
      // A table that's short of room skips every cell's first wording.
      return ReplicaTable.Cell(
        Caption(shortening: [[chip]]).preferring(chip.text).spoken(as: entry.value),
        note: isAcknowledged ? "ack" : "", isSettled: isShared)
    }
  }
}

extension PrimaryBackup.Entry {
  fileprivate var copy: WriteChips.Copy { WriteChips.Copy(key: "log", value: value, write: callNumber) }
}
