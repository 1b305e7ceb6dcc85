import App
import ArgumentParser
import Console

struct KeysCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keys", abstract: "List the keys, what they do, and the command behind each.",
    discussion: "Generated from the same table as the key bindings, the footer and the help.")
  @Flag(help: "Print JSON.") var json = false

  struct Row: Encodable { let keys: [String], title: String, command: String, panel: String? }

  func run() throws {
    let rows = CommandTable.rows.map {
      Row(
        keys: $0.keys.map(\.description), title: $0.title, command: $0.command, panel: $0.panel?.rawValue)
    }
    if json { return try printJSON(rows) }
    let keyWidth = rows.map { $0.keys.joined(separator: " ").count }.max() ?? 0
    let titleWidth = rows.map(\.title.count).max() ?? 0
    for row in rows {
      let command = row.command.isEmpty ? "" : ":\(row.command)"
      let place = row.panel.map { " (in the \($0) panel)" } ?? ""
      let line =
        row.keys.joined(separator: " ").padded(to: keyWidth + 2)
        + (command.isEmpty && place.isEmpty ? row.title : row.title.padded(to: titleWidth + 2)) + command
        + place
      say(line)
    }
  }
}
