import Engine
import Figures

/// Looks inside the tablet that the latest request was for: a row for its log, its memtable and each of its
/// SSTables, and a column for each cell.
struct TabletLayers {
  @Boxed private var run: Simulation<Bigtable>
  private let operation: Operation?
  private let index: Int
  private let stored: Bigtable.StoredTablet
  private let server: NodeID
  /// The tablet in its server's memory, or nil if it isn't being served.
  private let tablet: Bigtable.Tablet?
  /// Whether a headline counts the SSTables.
  private let featuresFiles: Bool

  init(_ run: Simulation<Bigtable>, featuresFiles: Bool) {
    let operation = run.lastOperations(1).first
    let index = Bigtable.tablet(of: operation.flatMap { Bigtable.Request(words: $0.words) }?.row ?? "")
    let server = run.latestProcess(at: Bigtable.master)?.disk.owners[index].server ?? NodeID(0)
    self.run = run
    self.operation = operation
    self.index = index
    self.server = server
    self.featuresFiles = featuresFiles
    stored = run.replicas.storedTablets[index]
    tablet = run.replicas[server.index].process?.serving.first { $0.index == index }
  }

  var headlines: [Headline] {
    let rows = "rows \(Bigtable.tablets[index])"
    let files = Headline(count: stored.files.sstables.count, "SSTable", "in this tablet", detail: rows)
    let log = Headline(count: stored.log.count, "write", "in its commit log")
    return featuresFiles ? [files, log] : [log]
  }

  var figure: ReplicaRows {
    let sstables = stored.files.sstables
    let memtable = tablet?.memtable ?? []
    let cells = Set((sstables + [stored.log, memtable]).joined().map(\.cell)).sorted()
    func row(_ node: NodeID, _ role: Caption, _ versions: [Bigtable.Version]) -> ReplicaTable.Row {
      let contents = cells.map { cell in content(of: versions.filter { $0.cell == cell }.sorted()) }
      return ReplicaTable.Row(Card(node, [Card.Line(role)]), cells: contents)
    }
    var rows = [
      row(Bigtable.gfs, Caption("commit log", or: "log"), stored.log),
      row(server, tablet == nil ? Caption("offline", state: .waiting) : "memtable", memtable),
    ]
    rows += sstables.indices.reversed().map {
      row(Bigtable.gfs, Caption("SSTable \($0 + 1)", or: "SSTable"), sstables[$0])
    }
    if sstables.isEmpty {
      rows.append(row(Bigtable.gfs, Caption("no SSTables", or: "no files"), []))
    }
    var table = ReplicaTable(
      Caption("Tablet \(Bigtable.tablets[index]), newest data first", or: Bigtable.tablets[index]),
      columns: .named(cells.map { Caption($0.description) }, focus: 0), rows: rows)
    table.subtitle = Caption("value@timestamp", state: .muted)
    table.links = .leader(nil)
    let clients = run.clientCards.filter { $0.node == operation?.client }
    return ReplicaRows([table], clients: clients.map { ReplicaRows.Party($0, target: server) })
  }

  /// Describes one layer's versions of a cell, given newest first. Those that no read can see are unsettled.
  private func content(of versions: [Bigtable.Version]) -> ReplicaTable.Cell? {
    guard let newest = versions.first else { return nil }
    let texts = versions.prefix(Bigtable.maxVersions).map { "\($0.value ?? "×")@\($0.timestamp)" }
    let brief = texts[0] + (versions.count > 1 ? " +\(versions.count - 1)" : "")
    let full = versions.count == texts.count ? texts.joined(separator: " ") : brief
    guard !newest.isTombstone else { return ReplicaTable.Cell(Caption(full, or: brief, state: .waiting)) }
    let visible = stored.files.visibleVersions(with: stored.log) { $0 == newest.cell }
    let state: State = visible.first == newest ? .good : .muted
    return ReplicaTable.Cell(Caption(full, or: brief, state: state), isSettled: visible.contains(newest))
  }
}
