import Engine
import TUI

/// A set of logs to display together, such as one per node or one per partition.
///
/// The entries come from one of the system's tables, with these columns:
/// - The first column names the log, and `index` is the entry's 1-based position in it.
/// - `term`, or whatever the system calls its epoch, is the entry's term.
/// - `committed` is whether the node knows that the entry is committed.
/// - The first column not listed above holds the entry's content.
///
/// A second table can add markers between entries. It has the same first column, along with `mark` and
/// `index` columns. If the system has no table of entries, each node's log is the list shown in its box in
/// the cluster diagram (the system's `stripField`).
struct NodeLogs {
  /// One entry in a log.
  struct Entry {
    let term: Int?
    let content: String
    let isCommitted: Bool

    /// Formats the entry as `2:cart=book`. If that doesn't fit, it drops the key (`2:book`), and in a very
    /// narrow column it shows only the term.
    func text(width: Int) -> String {
      let prefix = term.map { "\($0):" } ?? ""
      let value = content.drop { $0 != "=" }.dropFirst()
      if (prefix + content).columns <= width { return prefix + content }
      if term != nil, width < 6 { return String(prefix.dropLast()) }
      return (prefix + (value.isEmpty ? content[...] : value)).truncated(to: width)
    }
  }

  /// A named position in a log, such as the commit index. It comes after the entry at `index`, so 0 is the
  /// start of the log.
  struct Marker {
    let name: String
    let index: Int
  }

  /// The names of the logs, in display order.
  private(set) var names: [String] = []
  private(set) var markers: [String: [Marker]] = [:]
  private var entries: [String: [Int: Entry]] = [:]

  /// The length of the longest log, which is its last index.
  var maxLength: Int { entries.values.compactMap { $0.keys.max() }.max() ?? 0 }

  func length(of name: String) -> Int { entries[name]?.keys.max() ?? 0 }

  /// The width of the longest entry, in columns.
  var maxEntryWidth: Int { entries.values.flatMap(\.values).map { $0.text(width: .max).columns }.max() ?? 0 }

  /// Returns the entry at a 1-based index in a log, or nil if there is none.
  subscript(name: String, index: Int) -> Entry? { entries[name]?[index] }

  /// Returns whether any two logs have different entries at an index.
  func hasConflict(at index: Int) -> Bool {
    let candidates = entries.values.compactMap { $0[index] }
    guard let first = candidates.first else { return false }
    return candidates.contains { $0.term != first.term || $0.content != first.content }
  }

  /// Returns the tables whose rows are log entries.
  static func tables(of schema: Schema) -> [TableSchema] {
    schema.tables.filter { $0.index(of: "index") ?? 0 > 0 && $0.index(of: "mark") == nil }
  }

  /// - Parameters:
  ///   - viewpoint: The only node whose log is included, or nil for all logs.
  ///   - table: The table of entries, or nil for the first one that's keyed by node.
  init(_ world: any World, seenBy viewpoint: NodeID?, table: TableSchema? = nil) {
    let schema = world.schema
    let tables = Self.tables(of: schema)
    let table = table ?? tables.first { $0.fields[0].name == "node" }
    if table?.fields[0].type ?? .node == .node { names = world.nodes.filter { !$0.isClient }.map(\.name) }
    if let table {
      read(table, world, viewpoint)
    } else {
      readLogFields(of: world)
    }
    if let viewpoint {
      let viewpointName = world.roster.name(viewpoint)
      names = names.filter { $0 == viewpointName }
      entries = entries.filter { $0.key == viewpointName }
    }
  }

  private mutating func read(_ table: TableSchema, _ world: any World, _ viewpoint: NodeID?) {
    let epochField = world.schema.description.epochField ?? "term"
    let nameColumn = table.fields[0]
    let reservedNames = [nameColumn.name, "index", epochField, "committed"]
    let contentField = table.fields.first { !reservedNames.contains($0.name) }?.name
    /// Returns each row's log name and a function that looks up its columns. A numeric name gets a prefix, as
    /// in `partition 2`.
    func rows(_ table: TableSchema) -> [(name: String, value: (String?) -> Value?)] {
      (world.rows(of: table.name) ?? []).map { row in
        let name = RunGrid.cellText(row[0])
        let value = { (field: String?) -> Value? in
          table.fields.firstIndex { $0.name == field && !(viewpoint != nil && $0.needsGlobalView) }.map {
            row[$0]
          }
        }
        return (nameColumn.type == .int ? "\(nameColumn.name) \(name)" : name, value)
      }
    }
    for row in rows(table) {
      let name = row.name
      let value = row.value
      guard case .int(let index)? = value("index") else { continue }
      let content = value(contentField).map(RunGrid.cellText) ?? ""
      let isCommitted = value("committed") == .bool(true)
      let term: Int? = if case .int(let number)? = value(epochField) { number } else { nil }
      if entries[name] == nil, !names.contains(name) { names.append(name) }
      entries[name, default: [:]][index] = Entry(term: term, content: content, isCommitted: isCommitted)
    }
    let markerTable = world.schema.tables.first {
      $0.fields.first?.name == nameColumn.name && $0.index(of: "mark") != nil && $0.index(of: "index") != nil
    }
    for row in markerTable.map({ rows($0) }) ?? [] {
      guard case .int(let index)? = row.value("index"), let marker = row.value("mark") else { continue }
      markers[row.name, default: []].append(Marker(name: RunGrid.cellText(marker), index: index))
    }
  }

  /// Reads each node's log from a list in its memory. A crashed node's log is included only if it's safely on
  /// disk.
  private mutating func readLogFields(of world: any World) {
    let stripField = world.schema.description.stripField ?? "log"
    for node in world.nodes {
      guard case .list(let items)? = node.inspection?[stripField] else { continue }
      let isDurable = node.diskDamageText == nil && world.disk(of: node.id).contains { $0.name == stripField }
      for (offset, item) in items.enumerated() where isDurable || node.condition != .down {
        let entry = Entry(term: nil, content: RunGrid.cellText(item), isCommitted: false)
        entries[node.name, default: [:]][offset + 1] = entry
      }
    }
  }
}
