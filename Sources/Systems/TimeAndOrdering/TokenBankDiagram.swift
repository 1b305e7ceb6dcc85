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
    let links = ids.flatMap { from in ids.filter { $0 != from }.map { Cluster.Link(from, $0) } }
    var cluster = Cluster(members, lineCount: 3, links: links, in: run)
    let requester = run.latestOperations.last { $0.number == audit?.call.number }?.client
    if let audit, audit.isComplete,
      let index = cluster.clients.firstIndex(where: { $0.card.node == requester })
    {
      cluster.clients[index].card.lines = verdict(on: audit, expected: total)
    }
    var diagram = Diagram(
      headlines: [money(in: run, expected: total), result(of: audit, in: run, expected: total)], cluster)
    let roster = run.roster
    diagram.messages = MessageCaptions(areShownWhilePlaying: true) { message in
      let receiver = roster.name(message.name.to)
      let coins = amount(in: message)
      return switch message.name.kind {
      case "coins": Caption("\(coins) to \(receiver)", or: "\(coins) coins", state: .identity(7))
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
      "\(held + moving)", "coins in the bank", state: held + moving == expected ? .normal : .bad)
  }

  private static func result(of audit: Branch.Audit?, in run: Simulation<Self>, expected: Int) -> Headline {
    guard let audit else { return Headline("0", "audits so far") }
    guard audit.isComplete else {
      let count = run.replicas.compactMap(\.process).count {
        $0.snapshots.last?.auditNumber == audit.call.number || $0.lastReport?.audit == audit.call.number
      }
      return Headline(
        "\(count)", unit: "of \(run.roster.nodes.count)",
        audit.rule == .markers ? "branches in the snapshot" : "branches asked", state: .waiting)
    }
    let count = audit.totalBalance + audit.coinsInFlight
    guard count != expected else {
      return Headline("\(count)", "in the \(audit.rule == .markers ? "snapshot" : "audit")", state: .good)
    }
    return Headline(
      "\(abs(count - expected))", count < expected ? "coins missed by the audit" : "coins counted twice",
      detail: "they moved while it ran", state: .bad)
  }

  /// Returns the lines of the card of the client that asked for a finished audit.
  private static func verdict(on audit: Branch.Audit, expected: Int) -> [Card.Line] {
    let count = audit.totalBalance + audit.coinsInFlight
    let state: State = count == expected ? .good : .bad
    let judgment = count == expected ? "correct" : "should be \(expected)"
    return [Card.Line("counted \(count)", or: "\(count)", state: state), Card.Line(judgment, state: state)]
  }

  private static func card(for branch: Branch, _ id: NodeID, _ audit: Branch.Audit?, _ roster: Roster) -> Card
  {
    let coins = branch.disk.coins
    let balance = Card.Line(Caption("holds \(coins) coins", or: "\(coins) coins", "\(coins)", state: .strong))
    let tag = Caption("branch", state: .muted)
    guard let snapshot = branch.snapshots.last, snapshot.auditNumber == audit?.call.number else {
      var lines = [balance]
      if let report = branch.lastReport, report.audit == audit?.call.number {
        let caption = Caption(
          "held \(report.balance) when asked", or: "reported \(report.balance)", "", state: .identity(3))
        lines.append(Card.Line(caption))
      } else if audit?.isComplete == false, audit?.rule == .markers {
        lines.append(Card.Line("no marker yet", or: "", state: .muted))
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
