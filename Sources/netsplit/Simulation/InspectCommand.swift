import ArgumentParser
import Console
import Engine
import Systems

/// `netsplit inspect`, which prints a system's schema.
struct InspectCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect",
    abstract: "Describe a system: its settings, requests, messages, guarantees and tables.")

  @Argument(help: "The system's name, as listed by `netsplit systems`.") var system: String
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let schema = try find(system: system).schema
    if json {
      try printJSON(SchemaReport(schema))
      return
    }
    let description = schema.description
    say("\(description.name) version \(description.version): \(description.title)")
    say(description.summary)
    say("Not modeled: \(description.leftOut).")
    for source in description.sources { say("Source: \(source)") }
    say("Nodes: \(description.nodes.joined(separator: " "))")
    for client in description.clients {
      say("Client: \(client.name) near \(client.near) timeout \(client.timeout.text) tries \(client.tries)")
    }
    list(
      "Settings (set NAME VALUE)",
      schema.parameters.map {
        ("\($0.name) = \($0.value)", "\($0.sentence) (\($0.range))")
      })
    list("Requests (op CLIENT ...)", schema.requests.map { ($0.text, $0.sentence) })
    let kinds = schema.requests.isEmpty ? schema.messageKinds : schema.allMessageKinds
    say("\nMessages: " + kinds.joined(separator: " "))
    say("Timers: " + schema.timers.joined(separator: " "))
    if !schema.ownFaults.isEmpty { say("Extra faults: " + schema.ownFaults.joined(separator: ", ")) }
    let guarantees = schema.guarantees
    if guarantees.sentences.isEmpty { say("\nGuarantees: none") }
    for (scope, statements) in [
      ("at all times", guarantees.invariants + guarantees.historyGuarantees.map(\.promise)),
      ("once all faults heal", guarantees.eventualInvariants + guarantees.progressProperties.map(\.promise)),
    ] where !statements.isEmpty {
      say("\nGuarantees, \(scope)")
      for statement in statements { say("  \(statement)") }
    }
    say("Tolerates: " + guarantees.survives.map(\.rawValue).joined(separator: " "))
    list("Metrics", schema.globals.map { ("\($0.name): \($0.type.word)", $0.sentence) })
    list("Charts", schema.series.map { ("\($0.name) in \($0.chart)", $0.sentence) })
    for table in schema.tables {
      list(
        "Table \(table.name): \(table.sentence)",
        table.fields.map { field in
          let remark = field.needsGlobalView ? " (no node can know this)" : ""
          return ("\(field.name): \(field.type.word)", field.sentence + remark)
        })
    }
  }

  /// Prints a title and a two-column table, or nothing if there are no rows.
  private func list(_ title: String, _ rows: [(String, String)]) {
    guard !rows.isEmpty else { return }
    say("\n\(title)")
    let width = rows.map(\.0.count).max() ?? 0
    for (name, summary) in rows { say("  " + name.padded(to: width + 2) + summary) }
  }
}

/// Looks up a system in the catalog.
///
/// - Throws: A usage error that suggests the closest name.
func find(system name: String) throws -> SystemEntry {
  do {
    return try Catalog.netsplit.entry(named: name)
  } catch { throw ExitStatus.usage.error(error.description) }
}

extension Schema {
  /// The syntax of the optional faults that this system supports.
  fileprivate var ownFaults: [String] {
    (hasDamage ? ["corrupt MESSAGE"] : []) + (hasTornWrite ? ["crash NODE torn"] : [])
  }
}

extension ValueType {
  /// The name of the type in the output of `inspect`.
  var word: String {
    switch self {
    case .bool: "yes or no"
    case .int: "integer"
    case .time: "time"
    case .percent: "percentage"
    case .number: "number"
    case .text: "text"
    case .node: "node"
    case .clock: "clock"
    case .any: "any value"
    case .symbol(let symbols): symbols.isEmpty ? "none in this system" : symbols.joined(separator: " | ")
    case .list(let element): "list of \(element.word)"
    }
  }
}

/// The output of `netsplit inspect --json`. The property names are the JSON keys.
private struct SchemaReport: Encodable {
  struct Item: Encodable {
    let name: String
    let type: String
    let sentence: String
  }

  struct Table: Encodable {
    let name: String
    let sentence: String
    let fields: [Item]
  }

  let name: String
  let version: Int
  let title: String
  let summary: String
  let leftOut: String
  let sources: [String]
  let nodes: [String]
  let clients: [String]
  let parameters: [Item]
  let requests: [Item]
  let messages: [String]
  let timers: [String]
  let faults: [String]
  let globals: [Item]
  let series: [Item]
  let tables: [Table]
  let promises: [String]
  let survives: [String]

  init(_ schema: Schema) {
    let description = schema.description
    name = description.name
    version = description.version
    title = description.title
    summary = description.summary
    leftOut = description.leftOut
    sources = description.sources
    nodes = description.nodes
    clients = description.clients.map(\.name)
    parameters = schema.parameters.map { Item(name: $0.name, type: $0.range, sentence: $0.sentence) }
    requests = schema.requests.map { Item(name: $0.kind, type: $0.text, sentence: $0.sentence) }
    messages = schema.messageKinds
    timers = schema.timers
    faults = schema.ownFaults
    promises = schema.guarantees.sentences
    survives = schema.guarantees.survives.map(\.rawValue)
    globals = schema.globals.map { Item(name: $0.name, type: $0.type.word, sentence: $0.sentence) }
    series = schema.series.map { Item(name: $0.name, type: $0.chart, sentence: $0.sentence) }
    tables = schema.tables.map { table in
      Table(
        name: table.name, sentence: table.sentence,
        fields: table.fields.map { Item(name: $0.name, type: $0.type.word, sentence: $0.sentence) })
    }
  }
}
