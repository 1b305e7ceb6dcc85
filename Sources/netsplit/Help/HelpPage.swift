/// A text of `netsplit help`: sections with sentences, tables and examples, in lines of at most 80 columns.
struct HelpPage {
  static let width = 80
  private(set) var lines: [String]

  init(_ title: String) { lines = [title.uppercased()] }

  var text: String { lines.joined(separator: "\n") + "\n" }

  mutating func section(_ title: String) { lines += ["", title.uppercased()] }

  /// Adds a paragraph. No line break separates words between back quotes.
  mutating func say(_ paragraph: String) { lines += [""] + HelpPage.set(paragraph, indent: 0) }

  /// Adds a table of names and their explanations. A name that is too long has a line of its own.
  mutating func list(_ entries: [(name: String, sentence: String)], column: Int = 26) {
    let widest = entries.map(\.name.count).filter { $0 <= column }.max() ?? column
    lines.append("")
    for (name, sentence) in entries {
      var rows = HelpPage.set(sentence, indent: widest + 4)
      if name.count <= widest {
        rows[0] = "  " + name.padded(to: widest + 2) + rows[0].dropFirst(widest + 4)
      } else {
        rows.insert("  " + name, at: 0)
      }
      lines += rows
    }
  }

  /// Adds examples, each on its own line.
  mutating func show(_ example: String...) { lines += [""] + example.map { "  " + $0 } }

  private static func set(_ paragraph: String, indent: Int) -> [String] {
    let edge = String(repeating: " ", count: indent)
    var rows = [edge]
    for word in words(of: paragraph) {
      let last = rows.count - 1
      if rows[last].count == indent {
        rows[last] += word
      } else if rows[last].count + 1 + word.count <= width {
        rows[last] += " " + word
      } else {
        rows.append(edge + word)
      }
    }
    return rows
  }

  /// Splits a paragraph at spaces. Text between back quotes is one word.
  private static func words(of paragraph: String) -> [String] {
    var words: [String] = []
    var isQuoted = false
    for part in paragraph.split(separator: " ") {
      if isQuoted { words[words.count - 1] += " " + part } else { words.append(String(part)) }
      if part.count(where: { $0 == "`" }) % 2 == 1 { isQuoted.toggle() }
    }
    return words
  }
}
