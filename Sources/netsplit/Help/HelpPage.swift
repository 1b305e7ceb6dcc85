import Engine

/// Builds the text of a help topic from sections, paragraphs, tables and examples, wrapped to 80 columns.
struct HelpPage {
  static let width = 80
  private(set) var lines: [String]

  init(_ title: String) { lines = [title.uppercased()] }

  var text: String { lines.joined(separator: "\n") + "\n" }

  mutating func addSection(_ title: String) { lines += ["", title.uppercased()] }

  /// Adds a paragraph. Text in backticks is never split across lines.
  mutating func addParagraph(_ paragraph: String) { lines += [""] + wrapped(paragraph, width: Self.width) }

  mutating func addTable(_ entries: [(name: String, summary: String)], maxNameWidth: Int = 26) {
    lines += [""] + Self.table(entries, maxNameWidth: maxNameWidth)
  }

  /// Lays out names and their descriptions. A name longer than `maxNameWidth` gets a line of its own.
  static func table(_ entries: [(name: String, summary: String)], maxNameWidth: Int = 26) -> [String] {
    let nameWidth = entries.map(\.name.count).filter { $0 <= maxNameWidth }.max() ?? maxNameWidth
    return entries.flatMap { name, summary in
      // In a subcommand's help, ArgumentParser would wrap a full line again.
      var rows = wrapped(summary, width: width - 1, indent: nameWidth + 4)
      guard name.count <= nameWidth else { return ["  " + name] + rows }
      rows[0] = "  " + name.padded(to: nameWidth + 2) + rows[0].dropFirst(nameWidth + 4)
      return rows
    }
  }

  /// Adds examples, each on its own line.
  mutating func addExamples(_ examples: String...) { lines += [""] + examples.map { "  " + $0 } }
}
