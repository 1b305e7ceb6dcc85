import Documents
import LessonTexts

/// A Markdown file in `lessons/manual`, which is both a topic of `netsplit help` and a page of the website.
///
/// It starts with `# Title` and `<!-- summary: A sentence. -->`. Other comments are left out.
package struct Manual: Sendable {
  /// A part of a manual. Except in `code`, text keeps its markup: code spans, bold and links.
  ///
  /// A link's target is relative to `lessons/manual`, as in `[Hosting](hosting.md)`.
  package enum Block: Equatable, Sendable {
    /// The level is 2 for a section, and 3 for a subsection.
    case heading(String, level: Int)
    case paragraph(String)
    case list([String])
    case table(header: [String], rows: [[String]])
    case code([String], language: String)
    /// An SVG file in the `pictures` folder. Its description stands in wherever it can't be shown.
    case picture(description: String, path: String, svg: String?)
  }

  /// The manuals' folder within the lessons folder.
  package static let folder = "manual"

  /// The sections of the index, with the names of their manuals in reading order.
  package static let sections: [(title: String, names: [String])] = [
    (
      "Learning",
      [
        "learning", "playing", "keys", "commands", "stories", "replay", "presenting", "export", "on-call",
        "interviews",
      ]
    ),
    ("Experimenting", ["hunting", "sweeping", "scenarios", "testing", "histories"]),
    ("Writing your own nodes", ["labs", "nodes", "raft-nodes", "isolation"]),
    ("Teaching", ["teaching", "defending", "grading-labs", "hosting", "lesson"]),
    ("Setting up", ["installing", "troubleshooting", "files", "terminals", "plain", "limits"]),
  ]

  package static let names: [String] = sections.flatMap(\.names)

  /// The page that took in each former topic, since handouts and older messages still name those.
  private static let successors: [String: String] = [
    "subcommands": "limits", "typing": "scenarios", "upgrading": "installing",
  ]

  package static let all = names.compactMap(named)

  /// The topic, which is also the file's name without `.md`.
  package let name: String
  package private(set) var title = ""
  /// A sentence of plain text, for a list of the manuals.
  package private(set) var summary = ""
  /// Everything below the title.
  package private(set) var blocks: [Block] = []

  /// Returns a built-in manual by its name or a former one, or nil if there's none.
  package static func named(_ topic: String) -> Manual? {
    let name: String = successors[topic] ?? topic
    return LessonTexts.text(at: "\(folder)/\(name).md").map { text in
      Manual(name: name, parsing: text) { LessonTexts.text(at: "\(folder)/\($0)") }
    }
  }

  /// Parses a manual. Markdown that `Block` has no case for becomes a paragraph.
  ///
  /// - Parameter readPicture: Returns the file at a path that's relative to the manual, if there is one.
  package init(name: String, parsing text: String, readPicture: (String) -> String? = { _ in nil }) {
    self.name = name
    var lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)[...]
    while let line = lines.popFirst() {
      if line.hasPrefix("# ") {
        title = line.dropFirst().trimmed
      } else if line.hasPrefix("<!-- summary:") {
        summary = line.trimmingPrefix("<!-- summary:").dropLast("-->".count).trimmed
      } else if line.hasPrefix("!["),
        let picture = line.wholeMatch(of: #/!\[(.+)\]\((pictures/[a-z0-9-]+\.svg)\)/#)
      {
        let path = String(picture.2)
        blocks.append(.picture(description: String(picture.1), path: path, svg: readPicture(path)))
      } else if !line.isEmpty, !line.hasPrefix("<!--") {
        blocks.append(Self.block(startingWith: line, consuming: &lines))
      }
    }
  }

  /// Replaces each link with its text and where it leads, which for a manual is the command that prints it.
  package static func replacingLinks(in text: String) -> String {
    guard text.contains("](") else { return text }
    return text.replacing(#/\[([^\[\]]+)\]\(([^)#]*)[^)]*\)/#) { link -> String in
      let target = link.2
      if let name = names.first(where: { $0 + ".md" == target }) {
        let command = "`netsplit help \(name)`"
        return link.1 == command ? command : "\(link.1) (\(command))"
      }
      if target.hasPrefix("../") {
        let path = target.hasPrefix("../../") ? String(target.dropFirst(6)) : "lessons/\(target.dropFirst(3))"
        return "\(link.1) (\(path) in netsplit's source)"
      }
      return target.isEmpty ? String(link.1) : "\(link.1) (\(target))"
    }
  }

  private static func block(startingWith first: Substring, consuming lines: inout ArraySlice<Substring>)
    -> Block
  {
    if first.hasPrefix("##") {
      let level = first.prefix { $0 == "#" }.count
      return .heading(first.dropFirst(level).trimmed, level: level)
    }
    if first.hasPrefix("```") {
      let fence = first.prefix { $0 == "`" }
      let body = lines.prefix { $0 != fence }
      lines = lines.dropFirst(body.count + 1)
      return .code(body.map(String.init), language: first.dropFirst(fence.count).trimmed)
    }
    let rest = lines.prefix { !$0.isEmpty }
    lines = lines.dropFirst(rest.count)
    if first.hasPrefix("|") { return .table(header: cells(of: first), rows: rest.dropFirst().map(cells)) }
    let text = ([first] + rest).map(\.trimmed).joined(separator: "\n")
    guard first.hasPrefix("- ") else { return .paragraph(text.replacing("\n", with: " ")) }
    return .list(
      String(text.dropFirst(2)).split(separator: "\n- ").map { $0.replacing("\n", with: " ").trimmed })
  }

  /// Splits a table's row at every bar that isn't escaped.
  private static func cells(of row: Substring) -> [String] {
    // Replace escaped pipes with newlines while splitting, since a row never contains a newline.
    row.replacing("\\|", with: "\n").split(separator: "|").map { $0.replacing("\n", with: "|").trimmed }
  }
}
