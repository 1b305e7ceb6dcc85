import ArgumentParser
import Console
import Engine
import Systems

/// `netsplit inspect`, which prints a system's schema.
struct InspectCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect",
    abstract: "Describe a system: its settings, requests, messages, guarantees and tables.")

  @Argument(help: "The system's name, as listed by `netsplit systems`.", completion: .system)
  var system: String
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let schema = try find(system: system).schema
    if json {
      try printJSON(SchemaReport(schema))
      return
    }
    let description = schema.description
    printLine("\(description.name) version \(description.version): \(description.title)")
    printLine(description.summary)
    printLine("Not modeled: \(description.omissions).")
    for source in description.sources { printLine("Source: \(source)") }
    printLine("Nodes: \(description.nodes.joined(separator: " "))")
    for client in description.clients {
      let retryPolicy = "timeout \(client.timeout.text) tries \(client.maxAttempts)"
      printLine("Client: \(client.name) near \(client.nearestNode) \(retryPolicy)")
    }
    printTable(
      "Settings (set NAME VALUE)",
      schema.parameters.map {
        ("\($0.name) = \($0.value)", "\($0.summary) (\($0.rangeText))")
      })
    printTable("Requests (op CLIENT ...)", schema.requests.map { ($0.text, $0.summary) })
    let kinds = schema.requests.isEmpty ? schema.messageKinds : schema.allMessageKinds
    printLine("\nMessages: " + kinds.joined(separator: " "))
    printLine("Timers: " + schema.timers.joined(separator: " "))
    if !schema.extraFaults.isEmpty {
      printLine("Extra faults: " + schema.extraFaults.joined(separator: ", "))
    }
    let guarantees = schema.guarantees
    if guarantees.summaries.isEmpty { printLine("\nGuarantees: none") }
    for (scope, statements) in [
      ("at all times", guarantees.invariants + guarantees.historyGuarantees.map(\.summary)),
      ("once all faults heal", guarantees.eventualInvariants + guarantees.progressProperties.map(\.summary)),
    ] where !statements.isEmpty {
      printLine("\nGuarantees, \(scope)")
      for statement in statements { printLine("  \(statement)") }
    }
    printLine("Tolerates: " + guarantees.survives.map(\.rawValue).joined(separator: " "))
    printTable("Metrics", schema.globals.map { ("\($0.name): \($0.type.displayName)", $0.summary) })
    for table in schema.tables {
      printTable(
        "Table \(table.name): \(table.summary)",
        table.fields.map { field in
          let remark = field.needsGlobalView ? " (no node can know this)" : ""
          return ("\(field.name): \(field.type.displayName)", field.summary + remark)
        })
    }
  }

  /// Prints a title and a two-column table, or nothing if there are no rows.
  private func printTable(_ title: String, _ rows: [(String, String)]) {
    guard !rows.isEmpty else { return }
    printLine("\n\(title)")
    for line in TextTable(rows.map { [$0.0, $0.1] }).lines { printLine("  " + line) }
  }
}

extension Schema {
  /// The syntax of the optional faults that this system supports.
  fileprivate var extraFaults: [String] {
    (modelsCorruption ? ["corrupt MESSAGE"] : []) + (modelsTornWrites ? ["crash NODE torn"] : [])
  }
}

extension ValueType {
  /// The name of the type in the output of `inspect`.
  var displayName: String {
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
    case .list(let element): "list of \(element.displayName)"
    }
  }
}

/// The output of `netsplit inspect --json`. The top-level property names are the JSON keys.
private struct SchemaReport: Encodable {
  /// A setting, request, metric or table column.
  struct Item: Encodable {
    let name: String
    let type: String
    let summary: String

    private enum CodingKeys: String, CodingKey {
      case name, type
      case summary = "sentence"
    }
  }

  struct Table: Encodable {
    let name: String
    let summary: String
    let fields: [Item]

    private enum CodingKeys: String, CodingKey {
      case name, fields
      case summary = "sentence"
    }
  }

  let name: String
  let version: Int
  let title: String
  let summary: String
  /// What the model omits from the real system.
  let leftOut: String
  let sources: [String]
  let nodes: [String]
  let clients: [String]
  let parameters: [Item]
  let requests: [Item]
  let messages: [String]
  let timers: [String]
  /// The optional faults that the system supports.
  let faults: [String]
  /// The system's metrics.
  let globals: [Item]
  let tables: [Table]
  /// The system's guarantees.
  let promises: [String]
  /// The kinds of fault that the system claims to tolerate.
  let survives: [String]

  init(_ schema: Schema) {
    let description = schema.description
    name = description.name
    version = description.version
    title = description.title
    summary = description.summary
    leftOut = description.omissions
    sources = description.sources
    nodes = description.nodes
    clients = description.clients.map(\.name)
    parameters = schema.parameters.map { Item(name: $0.name, type: $0.rangeText, summary: $0.summary) }
    requests = schema.requests.map { Item(name: $0.kind, type: $0.text, summary: $0.summary) }
    messages = schema.messageKinds
    timers = schema.timers
    faults = schema.extraFaults
    promises = schema.guarantees.summaries
    survives = schema.guarantees.survives.map(\.rawValue)
    globals = schema.globals.map { Item(name: $0.name, type: $0.type.displayName, summary: $0.summary) }
    tables = schema.tables.map { table in
      Table(
        name: table.name, summary: table.summary,
        fields: table.fields.map { Item(name: $0.name, type: $0.type.displayName, summary: $0.summary) })
    }
  }
}
