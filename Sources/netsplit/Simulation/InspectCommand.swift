import ArgumentParser
import Console
import Engine
import Figures
import Lessons
import Sessions
import Systems
import TextLayout

/// `netsplit inspect`, which prints a system's schema.
struct InspectCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect",
    abstract: "Describe a system: its settings, requests, messages, guarantees and tables.")

  @Argument(help: "The system's name, as listed by `netsplit systems`.", completion: .system)
  var system: String

  func run() throws {
    let entry = try find(system: system, for: "inspect")
    let schema = entry.schema
    let description = schema.description
    printLine("\(description.name) version \(description.version): \(description.title)")
    printLine(description.summary)
    printLine("Not modeled: \(description.omissions).")
    for source in description.sources { printLine("Source: \(source)") }
    printLine("Nodes: \(description.nodes.joined(separator: " "))")
    printLine("A scenario can list \(schema.acceptedNodesText).")
    if let size = schema.sizeParameter { printLine("To choose the size: --set \(size.name)=N") }
    for client in description.clients {
      let retryPolicy = "timeout \(client.timeout.text) tries \(client.maxAttempts)"
      printLine(
        "Client: \(client.name) near \(client.nearestNode) \(retryPolicy)\(client.options.suffixText)")
    }
    printTable(
      "Examples (netsplit play ID)", LessonLibrary().examples(ofSystem: entry.name).map { ($0.id, $0.title) })
    printSettings(of: entry)
    printTable("Requests (op CLIENT ...)", schema.requests.map { ($0.text, $0.summary) })
    printPictures(of: entry)
    let kinds = schema.requests.isEmpty ? schema.messageKinds : schema.allMessageKinds
    printLine("\nMessages: " + kinds.uniqued().joined(separator: " "))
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
    // The built-in tables end with `faults`. They're much the same in every system, so they go last.
    let ownTables = schema.tables.drop { $0.name != "faults" }.dropFirst()
    for table in ownTables + schema.tables.dropLast(ownTables.count) {
      printTable(
        "Table \(table.name): \(table.summary)",
        table.fields.map { field in
          let remark = field.needsGlobalView ? " (no node can know this)" : ""
          return ("\(field.name): \(field.type.displayName)", field.summary + remark)
        })
    }
  }

  private func printSettings(of entry: SystemEntry) {
    let schema = entry.schema
    // A setting that counts nodes can't go past those that the run has.
    let usual = entry.makeWorld(Setup(seed: 1, roster: schema.roster())).parameters
    printTable(
      "Settings (set NAME VALUE)",
      schema.parameters.map { setting in
        var range = setting.rangeText
        if setting.name != schema.sizeParameter?.name,
          let narrower = usual.first(where: { $0.name == setting.name })?.rangeText, narrower != range
        {
          range = "\(narrower), or more if a scenario lists more nodes"
        }
        return ("\(setting.name) = \(setting.value)", "\(setting.summary) (\(range))")
      })
  }

  private func printPictures(of system: SystemEntry) {
    let scenario = Scenario(system: system, seed: 1, roster: system.schema.roster())
    let rows = scenario.pictures.entries.map { picture in
      let options = picture.options.isEmpty ? "" : " (options: \(picture.options.joined(separator: " ")))"
      return (picture.name, picture.title + options)
    }
    printTable("Pictures (picture NAME OPTION...)", rows)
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
