import Diagrams
import Engine

extension TokenBank: Illustrated {
  static func diagram(of run: Simulation<Self>, topics: [String]) -> Diagram {
    let replicas = run.replicas
    let audit = replicas.compactMap { $0.disk?.audits.last }.max { $0.call.number < $1.call.number }
    let total = run.latestProcess(at: NodeID(0))?.totalCoins ?? 0
    let members = replicas.map { replica in
      Cluster.Member(replica.process.map { card(for: $0, replica.id, audit, run.roster) } ?? Card(replica.id))
    }
    let ids = replicas.map(\.id)
    let links = ids.flatMap { from in ids.filter { $0 > from }.map { Cluster.Link(from, $0) } }
    var diagram = Diagram(
      headlines: [money(in: run, expected: total), result(of: audit, expected: total)],
      Cluster(members, lineCount: 3, links: links, in: run))
    diagram.messages = MessageCaptions(areShownWhilePlaying: true) { message in
      switch message.name.kind {
      case "coins": Caption("\(amount(in: message)) coins", or: "\(amount(in: message))", state: .identity(7))
      case "marker": Caption("MARKER", state: .identity(3))
      case "request": "balance?"
      case "report": Caption("report \(message[field: "held"] ?? .none)", or: "report")
      default: nil
      }
    }
    return diagram
  }

  private static func amount(in message: MessageView) -> Int {
    if case .int(let coins)? = message.payload.parts.first?.value { coins } else { 0 }
  }

  private static func money(in run: Simulation<Self>, expected: Int) -> Headline {
    let held = run.replicas.reduce(0) { $0 + (($1.process?.disk ?? $1.disk)?.coins ?? 0) }
    let moving = run.inFlightMessages.filter { $0.name.kind == "coins" }.map(amount).reduce(0, +)
    return Headline(
      "\(held + moving)", "coins in the bank", detail: "\(moving) in transit",
      state: held + moving == expected ? .normal : .bad)
  }

  private static func result(of audit: Branch.Audit?, expected: Int) -> Headline {
    guard let audit else { return Headline("0", "audits so far") }
    let count = audit.totalBalance + audit.coinsInFlight
    let method = audit.rule == .markers ? "snapshot" : "audit"
    guard audit.isComplete else { return Headline("\(count)", "in the \(method) so far", state: .waiting) }
    let error = count - expected
    let label =
      error == 0 ? "in the \(method)" : "in the \(method): \(abs(error)) too \(error < 0 ? "few" : "many")"
    return Headline("\(count)", label, state: error == 0 ? .good : .bad)
  }

  private static func card(for branch: Branch, _ id: NodeID, _ audit: Branch.Audit?, _ roster: Roster) -> Card
  {
    let coins = branch.disk.coins
    let share = Gauge.bar(Double(coins) / Double(max(1, branch.totalCoins)), .identity(7))
    let balance = Card.Line("\(coins) coins", or: "\(coins)", state: .strong)
    let tag = Caption("branch", state: .muted)
    guard let snapshot = branch.snapshots.last, snapshot.auditNumber == audit?.call.number else {
      var lines = [balance, Card.Line("", gauge: share)]
      if let report = branch.lastReport, report.audit == audit?.call.number {
        lines.insert(
          Card.Line("reported \(report.balance)", or: "said \(report.balance)", state: .muted), at: 1)
      }
      return Card(id, tag: tag, lines)
    }
    let recorded = Card.Line(
      "recorded \(snapshot.balance)", or: "saved \(snapshot.balance)", state: .identity(3))
    let open = snapshot.awaitingMarkerFrom.map(roster.name)
    let inTransit = "+ \(snapshot.coinsInFlight)"
    let channels =
      open.isEmpty
      ? Caption("\(inTransit) in transit", or: inTransit, state: .identity(3))
      : Caption(
        "recording from \(open.joined(separator: ", "))", or: "recording channels", "recording",
        state: .waiting)
    return Card(
      id, tag: tag, [balance, recorded, Card.Line(channels)], state: open.isEmpty ? .normal : .waiting)
  }
}
