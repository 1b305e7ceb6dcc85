import Engine
import Figures

extension BankBroadcast: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let disks = run.replicas.compactMap { $0.process?.disk ?? $0.disk }
    let liveDisks = run.replicas.compactMap(\.process?.disk)
    let window = ReplicaTable.window(
      ofLogLength: disks.map { $0.log.count + $0.heldBack.count }.max() ?? 0,
      committed: liveDisks.map(\.log.count).min() ?? 0)
    var table = ReplicaTable(
      run.system.guarantee.title(sequencer: run.roster.name(sequencer)),
      columns: .log(unit: "update", first: window.lowerBound + 1),
      rows: run.replicas.map { row(of: $0, window: window, in: run) })
    let isReordered = disks.contains { first in disks.contains { isReordering(first, of: $0) } }
    if run.system.guarantee == .total, run.condition(of: sequencer) == .down {
      let name = run.roster.name(sequencer)
      table.remark = Caption(
        "\(name) is down, so nobody numbers new updates", or: "No sequencer", state: .bad)
    } else if isReordered {
      table.remark = Caption("The same updates in a different order", or: "Different orders", state: .bad)
    }
    // Nobody expects a crashed replica to keep up.
    let balances = Set(liveDisks.map(\.balance)).sorted()
    let heldCount = disks.map(\.heldBack.count).reduce(0, +)
    let balanceState: State =
      if balances.count == 1 { .normal } else if isReordered { .bad } else { .waiting }
    let headlines = [
      Headline(
        count: balances.count, "balance", "on live replicas",
        detail: balances.map(dollars).joined(separator: " or "), state: balanceState),
      Headline(count: heldCount, "update", "held back", state: heldCount > 0 ? .waiting : .normal),
    ]
    return Diagram(
      headlines: headlines, ReplicaRows([table], clients: run.clientCards.map { ReplicaRows.Party($0) }),
      messages: MessageCaptions { [roster = run.roster] in caption(for: $0, in: roster) })
  }

  /// Returns whether two replicas have delivered the same updates, and still have different balances.
  private static func isReordering(_ first: Branch.Disk, of second: Branch.Disk) -> Bool {
    first.balance != second.balance && Set(first.log.map(\.id)) == Set(second.log.map(\.id))
  }

  /// The replicas share one wire, so only an update's label can say where it's going.
  private static func caption(for view: MessageSnapshot, in roster: Roster) -> Caption? {
    switch message(in: view) {
    case .update(let update), .order(let update):
      let amount = update.caption
      return Caption("\(amount.text) to \(roster.name(view.name.to))", or: amount.text, state: amount.state)
    case .ack: return Caption("ack", state: .muted)
    case nil: return nil
    }
  }

  private static func row(
    of replica: Replica<Branch>, window: Range<Int>, in run: Simulation<Self>
  ) -> ReplicaTable.Row {
    guard let disk = replica.process?.disk ?? replica.disk else {
      return ReplicaTable.Row(Card(replica.id, ["no data"]), cells: [])
    }
    let isSequencer = run.system.guarantee == .total && replica.id == sequencer
    let lines = [
      Card.Line(dollars(disk.balance), state: .strong),
      Card.Line(isSequencer ? "sequencer" : "replica", or: "", state: .muted),
    ]
    let cells = window.prefix { $0 < disk.log.count + disk.heldBack.count }.map { index in
      let isDelivered = index < disk.log.count
      let update = isDelivered ? disk.log[index] : disk.heldBack[index - disk.log.count]
      return ReplicaTable.Cell(
        isDelivered ? update.caption : update.caption.with(.waiting),
        note: "by \(run.roster.name(update.origin))", isSettled: isDelivered)
    }
    return ReplicaTable.Row(
      Card(replica.id, lines), cells: cells, remark: remark(on: disk, under: run.system.guarantee),
      knownBoundary: ReplicaTable.Boundary(before: disk.log.count + 1, Caption("delivered", state: .good)))
  }

  /// Says what a replica is holding back and, under causal broadcast, the vector that decides it.
  private static func remark(on disk: Branch.Disk, under guarantee: Guarantee) -> Caption? {
    let held = "\(disk.heldBack.count) held back"
    guard guarantee == .causal else {
      return disk.heldBack.isEmpty ? nil : Caption(held, or: "held", state: .waiting)
    }
    let vector = Value.clock(disk.deliveredCounts).description
    return disk.heldBack.isEmpty
      ? Caption("vector \(vector)", or: vector, state: .muted)
      : Caption("vector \(vector), \(held)", or: "\(vector), \(held)", held, "held", state: .waiting)
  }

  /// Returns an amount such as `$1,111`.
  static func dollars(_ amount: Int) -> String { "$" + groupedText(amount) }
}

extension BankBroadcast.Update {
  fileprivate var caption: Caption {
    request == .deposit ? Caption("+$100", state: .identity(0)) : Caption("+1%", state: .identity(4))
  }
}

extension BankBroadcast.Guarantee {
  fileprivate func title(sequencer: String) -> Caption {
    switch self {
    case .bestEffort: Caption("Best-effort broadcast", or: "Best effort")
    case .reliable: Caption("Reliable broadcast", or: "Reliable")
    case .fifo: Caption("FIFO broadcast", or: "FIFO")
    case .causal: Caption("Causal broadcast", or: "Causal")
    case .total:
      Caption(
        "Total order broadcast, with \(sequencer) as the sequencer", or: "Sequencer: \(sequencer)")
    }
  }
}
