import ArgumentParser
import Console
import Engine
import Systems
import TextLayout

/// `netsplit systems`, which lists the systems in the catalog.
struct SystemsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "systems", abstract: "List the systems you can play with.")

  func run() throws {
    let rows = Catalog.netsplit.all.map(\.schema.description)
    for line in TextTable(rows.map { [$0.name, $0.summary] }).lines { printLine(line) }
  }
}
