import App
import ArgumentParser
import Console

/// `netsplit keys`, which lists the key bindings and the command behind each one.
struct KeysCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keys", abstract: "List the keys, what they do, and the command behind each.",
    discussion: "Generated from the same table as the key bindings, the footer and the help.")

  @Flag(help: "Print JSON.") var json = false

  /// One key binding. The property names are the JSON keys.
  struct Row: Encodable {
    let keys: [String]
    let title: String
    let command: String
    let panel: String?
  }

  func run() throws {
    let rows = CommandTable.bindings.map {
      Row(
        keys: $0.keys.map(\.description), title: $0.help, command: $0.example, panel: $0.panel?.rawValue)
    }
    if json {
      try printJSON(rows)
      return
    }
    let keyWidth = rows.map { $0.keys.joined(separator: " ").count }.max() ?? 0
    let titleWidth = rows.map(\.title.count).max() ?? 0
    for row in rows {
      let command = row.command.isEmpty ? "" : ":\(row.command)"
      let scope = row.panel.map { " (in the \($0) panel)" } ?? ""
      let details = command + scope
      let keys = row.keys.joined(separator: " ").padded(to: keyWidth + 2)
      let title = details.isEmpty ? row.title : row.title.padded(to: titleWidth + 2)
      printLine(keys + title + details)
    }
  }
}
