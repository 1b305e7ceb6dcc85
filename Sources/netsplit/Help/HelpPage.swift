import Engine
import Lessons
import TextLayout

/// Lays out a manual as plain text, wrapped to 80 columns.
enum HelpPage {
  static let width = 80
  private static let maxNameWidth = 26

  static func text(of manual: Manual) -> String {
    ([manual.title.uppercased()] + manual.blocks.flatMap { [""] + lines(of: $0) }).joined(separator: "\n")
  }

  /// Every topic and its summary.
  static var index: String {
    let sections = Manual.sections.flatMap { title, names in
      ["", title.uppercased(), ""] + table(names.compactMap(Manual.named).map { ($0.name, $0.summary) })
    }
    return (["Read a topic with `netsplit help TOPIC`."] + sections).joined(separator: "\n")
  }

  /// Lays out names and their descriptions. A long name gets a line of its own.
  static func table(_ entries: [(name: String, summary: String)]) -> [String] {
    let nameWidth = entries.map(\.name.count).filter { $0 <= maxNameWidth }.max() ?? 2
    return entries.flatMap { name, summary in
      // In a subcommand's help, ArgumentParser would wrap a full line again.
      var rows = wrapped(summary, width: width - 1, indent: nameWidth + 4)
      // A command is never broken across lines, so a long one needs the room under the name.
      let fits: Bool = rows.allSatisfy { $0.columns <= width }
      if !fits { rows = wrapped(summary, width: width - 1, indent: 6) }
      guard fits, name.count <= nameWidth else { return wrapped(name, width: width - 1, indent: 2) + rows }
      rows[0] = "  " + name.padded(to: nameWidth + 2) + rows[0].dropFirst(nameWidth + 4)
      return rows
    }
  }

  private static func lines(of block: Manual.Block) -> [String] {
    switch block {
    case .heading(let title, level: 2): [title.uppercased()]
    case .heading(let title, _): [title, String(repeating: "-", count: title.columns)]
    case .paragraph(let text): wrapped(Manual.replacingLinks(in: text), width: width)
    case .list(let items): items.flatMap(listItem)
    case .code(let lines, _): lines.map { $0.isEmpty ? "" : "  " + $0 }
    case .picture(let description, _, _): wrapped("[Picture: \(description)]", width: width)
    case .table(_, let rows) where rows.allSatisfy { $0.count == 2 }:
      table(
        rows.map { (withoutBackticks(Manual.replacingLinks(in: $0[0])), Manual.replacingLinks(in: $0[1])) })
    case .table(_, let rows): Array(rows.map(stacked).joined(separator: [""]))
    }
  }

  private static func listItem(_ text: String) -> [String] {
    let lines = wrapped(Manual.replacingLinks(in: text), width: width, indent: 2)
    return ["-" + lines[0].dropFirst()] + lines.dropFirst()
  }

  /// Puts each of a row's cells below the last, since more than two don't fit side by side.
  private static func stacked(_ cells: [String]) -> [String] {
    cells.enumerated().flatMap { column, cell in
      wrapped(Manual.replacingLinks(in: withoutBackticks(cell)), width: width, indent: column == 0 ? 2 : 6)
    }
  }

  private static func withoutBackticks(_ text: String) -> String { text.filter { $0 != "`" } }
}
