import Engine
import TUI

/// Logs that stand beside each other: those of all nodes, or those of a table such as one of partitions.
///
/// In a table of entries, the first column names the log, and `index` is the place in it. `term`, or what the
/// system calls its epoch, is the number of an entry; `committed` says whether the node knows that it is
/// committed; the first other column is what the entry says. A table with the same first column, `mark` and
/// `index` puts marks behind entries. Without a table of entries, the list that the cards draw as a strip is
/// the log.
struct NodeLogs {
  struct Entry {
    let term: Int?
    let words: String
    let isCommitted: Bool

    /// `2:cart=book`, without the key where that has no room, and in a very narrow column the term alone.
    func text(width: Int) -> String {
      let head = term.map { "\($0):" } ?? ""
      let value = words.drop { $0 != "=" }.dropFirst()
      if (head + words).columns <= width { return head + words }
      if term != nil, width < 6 { return String(head.dropLast()) }
      return (head + (value.isEmpty ? words[...] : value)).fitted(to: width)
    }
  }
  /// Something that is true of a log up to an entry; 0 is the place before the first one.
  struct Mark { let name: String, index: Int }

  /// The names of the logs, in their order.
  private(set) var names: [String] = []
  private(set) var marks: [String: [Mark]] = [:]
  private var entries: [String: [Int: Entry]] = [:]
  /// The last index of the longest log.
  var count: Int { entries.values.compactMap { $0.keys.max() }.max() ?? 0 }
  func count(of name: String) -> Int { entries[name]?.keys.max() ?? 0 }
  /// The columns of the longest entry.
  var width: Int { entries.values.flatMap(\.values).map { $0.text(width: .max).columns }.max() ?? 0 }
  subscript(name: String, index: Int) -> Entry? { entries[name]?[index] }
  /// Whether two nodes have different entries there.
  func differ(at index: Int) -> Bool {
    Set(entries.values.compactMap { $0[index]?.text(width: .max) }).count > 1
  }

  /// The tables whose rows are entries of logs.
  static func tables(of schema: Schema) -> [TableSchema] {
    schema.tables.filter { $0.index(of: "index") ?? 0 > 0 && $0.index(of: "mark") == nil }
  }

  /// - Parameters:
  ///   - viewpoint: the node that sees no log but its own; nil for all logs.
  ///   - table: a table of entries; nil for the first one about nodes.
  init(_ world: any World, seenBy viewpoint: NodeID?, table: TableSchema? = nil) {
    let schema = world.schema
    let tables = Self.tables(of: schema)
    let table = table ?? tables.first { $0.fields[0].name == "node" }
    if table?.fields[0].type ?? .node == .node { names = world.nodes.filter { !$0.isClient }.map(\.name) }
    if let table { read(table, world, viewpoint) } else { readStrips(of: world) }
    if let viewpoint {
      let own = world.roster.name(viewpoint)
      names = names.filter { $0 == own }
      entries = entries.filter { $0.key == own }
    }
  }
  private mutating func read(_ table: TableSchema, _ world: any World, _ viewpoint: NodeID?) {
    let epoch = world.schema.description.epoch ?? "term"
    let owner = table.fields[0]
    let words = table.fields.first { ![owner.name, "index", epoch, "committed"].contains($0.name) }?.name
    /// What each row says of its log: `partition 2` where its name is a number.
    func rows(_ table: TableSchema) -> [(name: String, value: (String?) -> Value?)] {
      (world.rows(of: table.name) ?? []).map { row in
        let name = RunGrid.cell(row[0])
        let value = { (field: String?) -> Value? in
          table.fields.firstIndex { $0.name == field && !(viewpoint != nil && $0.needsGlobalView) }.map {
            row[$0]
          }
        }
        return (owner.type == .int ? "\(owner.name) \(name)" : name, value)
      }
    }
    for row in rows(table) {
      let name = row.name
      let value = row.value
      guard case .int(let index)? = value("index") else { continue }
      let said = value(words).map(RunGrid.cell) ?? ""
      let isCommitted = value("committed") == .bool(true)
      let term: Int? = if case .int(let number)? = value(epoch) { number } else { nil }
      if entries[name] == nil, !names.contains(name) { names.append(name) }
      entries[name, default: [:]][index] = Entry(term: term, words: said, isCommitted: isCommitted)
    }
    let marking = world.schema.tables.first {
      $0.fields.first?.name == owner.name && $0.index(of: "mark") != nil && $0.index(of: "index") != nil
    }
    for row in marking.map({ rows($0) }) ?? [] {
      guard case .int(let index)? = row.value("index"), let mark = row.value("mark") else { continue }
      marks[row.name, default: []].append(Mark(name: RunGrid.cell(mark), index: index))
    }
  }
  private mutating func readStrips(of world: any World) {
    let strip = world.schema.description.strip ?? "log"
    for node in world.nodes {
      guard case .list(let items)? = node.inspection?[strip] else { continue }
      let isKept = node.diskNews == nil && world.disk(of: node.id).contains { $0.name == strip }
      for (place, item) in items.enumerated() where isKept || node.condition != .down {
        let entry = Entry(term: nil, words: RunGrid.cell(item), isCommitted: false)
        entries[node.name, default: [:]][place + 1] = entry
      }
    }
  }
}
