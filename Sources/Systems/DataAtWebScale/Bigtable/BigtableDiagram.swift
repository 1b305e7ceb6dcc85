import Diagrams
import Engine

extension Bigtable: Illustrated {
  static func diagram(of run: Simulation<Bigtable>, topics: [String]) -> Diagram {
    let assignments = TabletAssignments(run)
    var diagram = Diagram(headlines: assignments.headlines, assignments.figure)
    diagram.messages = MessageCaptions { message in
      // The periodic messages need no labels, because the cards show what they carry.
      ["renew", "renewed", "locks", "serve"].contains(message.name.kind) ? Caption("", state: .muted) : nil
    }
    return diagram
  }
}

/// Who serves each tablet, compared with who's supposed to.
private struct TabletAssignments {
  private let run: Simulation<Bigtable>
  private let replicas: [Replica<Bigtable.Server>]
  private let owners: [Bigtable.Owner]
  private let operations: [Operation]

  init(_ run: Simulation<Bigtable>) {
    self.run = run
    replicas = run.replicas
    owners = replicas.disk(of: Bigtable.master).owners
    operations = run.latestOperations
  }

  private func tablets(on server: NodeID) -> [Bigtable.Tablet] {
    replicas[server.index].process?.serving ?? []
  }

  /// The tablets that their owners aren't serving, by index.
  private var offline: [Int] {
    owners.indices.filter { index in
      let owner = owners[index].server
      return run.condition(of: owner) != .up || !tablets(on: owner).contains { $0.index == index }
    }
  }

  private var staleOwners: [NodeID] {
    Bigtable.tabletServers.filter { server in
      tablets(on: server).contains { owners[$0.index].server != server }
    }
  }

  var headlines: [Headline] {
    let served = Headline(
      "\(owners.count - offline.count)", unit: "of \(owners.count)", "tablets being served",
      state: offline.isEmpty ? .normal : .bad)
    let count = staleOwners.count
    return count == 0
      ? [served] : [Headline("\(count)", count == 1 ? "stale owner" : "stale owners", state: .bad), served]
  }

  var figure: ServerPool {
    var pool = ServerPool(
      "tablet servers", clients: run.clientCards.map(clientCard),
      servers: Bigtable.tabletServers.map(serverCard), storage: storageCard, master: masterCard,
      lockService: chubbyCard)
    pool.remark = staleness ?? outage
    return pool
  }

  // MARK: Cards

  private func clientCard(_ card: Card) -> Card {
    guard let operation = operations.last(where: { $0.client == card.node }) else { return card }
    let tag = Caption("client", state: .muted)
    guard let newer = valueMissed(by: operation) else { return Card(card.node, tag: tag, card.lines) }
    let value = operation.output.map { "\($0)" } ?? "nothing"
    let result = Caption("read \(value), not \(newer)", or: "stale: \(value)", "got \(value)", state: .bad)
    return Card(card.node, tag: tag, [Card.Line(result)] + card.lines.dropFirst(), state: .bad)
  }

  /// Returns the value that a read should have returned, if the read was stale.
  private func valueMissed(by read: Operation) -> String? {
    guard read.effect == .read, read.isAcknowledged, let key = read.key else { return nil }
    let entries = replicas.logs[Bigtable.tablet(of: key)].entries.filter { $0.key == key }
    let required = entries.lastIndex { entry in
      guard let number = entry.callNumber, number < run.operationCount else { return false }
      let write = run.operation(number)
      return write.isAcknowledged && write.returned.map { $0 < read.invoked } == true
    }
    guard let required, !entries[required...].contains(where: { read.output == .text($0.value) }) else {
      return nil
    }
    return entries[required].value
  }

  private func serverCard(_ server: NodeID) -> Card {
    let serving = tablets(on: server)
    let lines = owners.indices.compactMap { index -> Card.Line? in
      let rows = Bigtable.tablets[index]
      let isOwner = owners[index].server == server
      guard let tablet = serving.first(where: { $0.index == index }) else {
        let caption = Caption("\(rows): replaying log", or: "\(rows) replaying", "\(rows) +", state: .waiting)
        return isOwner ? Card.Line(caption) : nil
      }
      guard let entry = tablet.memtable.last?.text else {
        return Card.Line(
          isOwner
            ? Caption("tablet \(rows)", or: rows)
            : Caption("tablet \(rows), stale", or: "\(rows) stale", rows, state: .bad))
      }
      let text = "\(rows): \(entry)"
      return Card.Line(
        isOwner
          ? Caption("tablet \(text)", or: text, entry)
          : Caption("\(text), stale", or: "\(entry) stale", entry, state: .bad))
    }
    let isStale = staleOwners.contains(server)
    return Card(
      server, tag: isStale ? Caption("stale owner", or: "stale", state: .bad) : nil, lines,
      state: isStale ? .bad : .normal)
  }

  private var storageCard: Card {
    let logs = zip(Bigtable.tablets, replicas.logs).filter { !$1.entries.isEmpty }
    func summary(entryCount: Int) -> String {
      logs.map { "\($0): \($1.entries.suffix(entryCount).map(\.text).joined(separator: ", "))" }.joined(
        separator: "   ")
    }
    let content = Caption(
      summary(entryCount: 3), or: summary(entryCount: 2), summary(entryCount: 1), "\(logs.count) logs",
      state: .good)
    return Card(
      Bigtable.gfs, tag: Caption("shared file system: commit logs", or: "commit logs", state: .muted),
      [logs.isEmpty ? Card.Line("no writes yet", state: .muted) : Card.Line(content)])
  }

  private var masterCard: Card {
    let moves = owners.indices.filter { owners[$0].token > 1 }.map { index in
      let rows = Bigtable.tablets[index]
      let name = run.roster.name(owners[index].server)
      return Card.Line("moved \(rows) to \(name)", or: "\(rows) → \(name)")
    }
    return Card(
      Bigtable.master, moves.isEmpty ? [Card.Line("assigns tablets", or: "assigns", state: .muted)] : moves)
  }

  private var chubbyCard: Card {
    let locks = replicas.disk(of: Bigtable.chubby).locks
    func names(isHeld: Bool) -> String {
      Bigtable.tabletServers.filter { locks[$0.index].isHeld == isHeld }.map(run.roster.name).joined(
        separator: " ")
    }
    let held = names(isHeld: true)
    let expired = names(isHeld: false)
    var lines = held.isEmpty ? [] : [Card.Line("locks: \(held)", or: held)]
    if !expired.isEmpty { lines.append(Card.Line("expired: \(expired)", or: "expired", state: .bad)) }
    return Card(Bigtable.chubby, tag: Caption("lock service", state: .muted), lines)
  }

  // MARK: Remarks

  private var staleness: Caption? {
    guard let name = staleOwners.first.map(run.roster.name) else { return nil }
    let cause = "\(name) doesn't know that its tablets were reassigned"
    if let read = operations.last, valueMissed(by: read) != nil {
      return Caption("Stale read: \(cause)", or: "Stale read from \(name)", state: .bad)
    }
    return Caption(cause, or: "\(name) is a stale owner", state: .bad)
  }

  private var outage: Caption? {
    guard let owner = offline.first.map({ owners[$0].server }) else { return nil }
    let name = run.roster.name(owner)
    let rows = offline.filter { owners[$0].server == owner }.map { Bigtable.tablets[$0] }.joined(
      separator: ", ")
    let brief = "Rows \(rows) are offline"
    if run.condition(of: owner) == .up {
      return Caption("\(brief) until \(name) has replayed the commit log", or: brief, state: .waiting)
    }
    return Caption("\(brief) until \(name)'s lock expires and the master moves them", or: brief, state: .bad)
  }
}
