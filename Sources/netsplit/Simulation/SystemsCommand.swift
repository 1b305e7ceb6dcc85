import ArgumentParser
import Console
import Engine
import Systems

/// `netsplit systems`, which lists the systems in the catalog.
struct SystemsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "systems", abstract: "List the systems you can play with.")

  @Flag(help: "Print JSON.") var json = false

  /// One system in the list. The property names are the JSON keys.
  struct Row: Encodable {
    let name: String
    let version: Int
    let title: String
    let summary: String
  }

  func run() throws {
    let rows = Catalog.netsplit.all.map(\.schema.description).map {
      Row(name: $0.name, version: $0.version, title: $0.title, summary: $0.summary)
    }
    if json {
      try printJSON(rows)
      return
    }
    for line in TextTable(rows.map { [$0.name, $0.summary] }).lines { printLine(line) }
  }
}
