import Diagrams
import Engine

extension Bigtable: Illustrated {
  static func diagram(of run: Simulation<Bigtable>, topics: [String]) -> Diagram {
    let replicas = run.replicas
    let owners = replicas.disk(of: master).owners
    let rows = tabletServers.map { server in
      let copies = tablets.indices.map { memtable(of: $0, on: replicas[server.index], owner: owners[$0]) }
      return PlacementGrid.Row(Card(server), copies: copies)
    }
    let logs = replicas.logs.map { StoredCopy(.intact, label: label($0.entries, ifEmpty: "empty")) }
    let unserved = tablets.indices.filter { index in
      let owner = owners[index].server
      return run.condition(of: owner) != .up || rows[owner.index].copies[index]?.condition == .arriving
    }
    let staleServers = rows.filter { $0.copies.contains { $0?.condition == .corrupt } }.map(\.card.node)
    let grid = PlacementGrid(
      of: "tablet",
      columns: tablets.indices.map {
        Caption("rows \(tablets[$0])", or: tablets[$0], state: unserved.contains($0) ? .bad : .normal)
      },
      racks: [
        PlacementGrid.Rack(
          "tablet servers: memtables", rows: rows, remark: remark(stale: staleServers, in: run)),
        PlacementGrid.Rack("shared file system: commit logs", rows: [.init(Card(gfs), copies: logs)]),
      ],
      others: run.clientCards + [masterCard(owners), chubbyCard(in: run)])
    let headlines = [
      Headline(
        "\(tablets.count - unserved.count)", unit: "of \(tablets.count)", "tablets being served",
        state: unserved.isEmpty ? .normal : .bad),
      Headline(
        "\(staleServers.count)", staleServers.count == 1 ? "stale owner" : "stale owners",
        state: staleServers.isEmpty ? .normal : .bad),
    ]
    return Diagram(headlines: headlines, grid)
  }

  /// Returns what a server has of a tablet in its memory.
  private static func memtable(of index: Int, on server: Replica<Server>, owner: Owner) -> StoredCopy? {
    let isOwner = owner.server == server.id
    guard let process = server.process else {
      return isOwner ? StoredCopy(.destroyed, label: Caption("memory lost", or: "offline", "×")) : nil
    }
    guard let tablet = process.serving.first(where: { $0.index == index }) else {
      return isOwner ? StoredCopy(.arriving, label: Caption("replaying log", or: "replaying", "+")) : nil
    }
    let content = label(tablet.memtable, ifEmpty: "serving")
    if isOwner { return StoredCopy(.intact, label: content) }
    guard let last = tablet.memtable.last else { return StoredCopy(.corrupt, label: "stale") }
    return StoredCopy(.corrupt, label: Caption("stale: \(last.text)", or: last.text))
  }

  /// Returns the last two entries, or only the last.
  private static func label(_ entries: [Entry], ifEmpty placeholder: String) -> Caption {
    guard let last = entries.last else { return Caption(placeholder) }
    return Caption(entries.suffix(2).map(\.text).joined(separator: " "), or: last.text, state: .good)
  }

  private static func remark(stale: [NodeID], in run: Simulation<Bigtable>) -> Caption? {
    if let name = stale.first.map(run.roster.name) {
      return Caption(
        "\(name) still thinks it owns reassigned tablets", or: "\(name) doesn't know it was replaced",
        "\(name) is stale", state: .bad)
    }
    guard let server = tabletServers.first(where: { run.condition(of: $0) != .up }) else { return nil }
    let name = run.roster.name(server)
    if run.condition(of: server) == .frozen { return Caption("\(name) is paused", state: .waiting) }
    return Caption("\(name) crashed, but its logs are safe", or: "\(name) crashed", state: .bad)
  }

  private static func masterCard(_ owners: [Owner]) -> Card {
    let moves = owners.reduce(0) { $0 + $1.token - 1 }
    let job = Card.Line("assigns tablets", or: "", state: .muted)
    return Card(
      master,
      moves == 0 ? [job] : [Card.Line(Caption("moved \(moves) tablets", or: "\(moves) moved", "")), job])
  }

  private static func chubbyCard(in run: Simulation<Bigtable>) -> Card {
    let locks = run.replicas.disk(of: chubby).locks
    let expired = tabletServers.filter { !locks[$0.index].isHeld }.map(run.roster.name)
    let job = Card.Line("lock service", or: "locks", state: .muted)
    guard let first = expired.first else { return Card(chubby, [job]) }
    let subject = expired.count == 1 ? "\(first)'s lock" : "\(expired.count) locks"
    return Card(chubby, [Card.Line(Caption("\(subject) expired", or: "lock expired", "", state: .bad)), job])
  }
}
