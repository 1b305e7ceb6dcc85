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
    let width = rows.map(\.name.count).max() ?? 0
    for row in rows { printLine(row.name.padded(to: width + 2) + row.summary) }
  }
}

extension String {
  /// Pads the string to `width` with trailing spaces. It always adds at least one, to keep columns apart.
  func padded(to width: Int) -> String { self + String(repeating: " ", count: max(1, width - count)) }
}
