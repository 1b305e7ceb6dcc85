import App
import Conditions
import Console
import Documents
import Engine
import Lessons
import Maelstrom
import NodeRunner
import Panels
import Stage
import TUI

import enum TestSupport.CoreKeys

/// The parts of the manuals that come from the program's own tables.
///
/// Each goes between `<!-- generated: NAME -->` and `<!-- end -->` in a file in `lessons/manual`.
enum GeneratedSections {
  private typealias Rows = [[String]]

  /// Each section's Markdown, by name.
  static let all = [controls, tools, nodes, lessonFormat].reduce(into: [String: String]()) {
    $0.merge($1) { first, _ in first }
  }

  /// The page that GitHub shows for the folder. It isn't a topic, since `netsplit help` has its own index.
  static var index: String {
    let opening = """
      # The manual

      <!-- ManualFilesTests generates this file from the pages' summaries. -->

      These pages are also built in. `netsplit help topics` lists them, and `netsplit help keys` prints \
      [keys.md](keys.md).
      """
    let sections = Manual.sections.map { title, names in
      let rows: Rows = names.compactMap(Manual.named).map { ["[\($0.title)](\($0.name).md)", $0.summary] }
      return "## \(title)\n\n" + table(["Page", "What it covers"], rows)
    }
    return ([opening] + sections).joined(separator: "\n\n") + "\n"
  }

  /// Returns the names of the sections that a manual has markers for.
  static func names(in text: String) -> [String] { text.split(separator: "\n").compactMap(name) }

  /// Returns a manual with its sections brought up to date. One without an end marker is left alone.
  static func filled(_ text: String) -> String {
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)[...]
    var result: [String] = []
    while let line = lines.popFirst() {
      result.append(String(line))
      guard let section = name(in: line).flatMap({ all[$0] }),
        let end = lines.firstIndex(where: { $0.hasPrefix("<!--") }), lines[end] == endMarker
      else { continue }
      result += ["", section, ""]
      lines = lines[end...]
    }
    return result.joined(separator: "\n")
  }

  static let endMarker = "<!-- end -->"

  private static func name(in line: Substring) -> String? {
    let opening = "<!-- generated: "
    return line.hasPrefix(opening) ? String(line.dropFirst(opening.count).dropLast(" -->".count)) : nil
  }

  private static var controls: [String: String] {
    let keys: Rows = CoreKeys.table.map {
      [$0.keys.split(separator: " ").map(code).joined(separator: " "), $0.meaning]
    }
    let moves = examples(ofCommands: CommandText.commandNames) { !isSetting($0) }
    // The palette lists the views, and `keys.md` has whatever a key does by itself.
    let others: Rows = examples(ofCommands: CommandTable.names) { $0.first != "view" }.filter(needsTyping)
    let settings: Rows = Setting.names.map {
      [code($0), "\(Setting.purpose(of: $0)): \(Setting.values(of: $0).joined(separator: ", "))"]
    }
    return [
      "keys": table(["Key", "What it does"], keys),
      "moves": table(["Command", "What it does"], moves),
      "other commands": table(["Command", "What it does"], others),
      "markers": table(
        ["Marker", "Meaning"], TimelinePane.markerHelp.map { [code($0.symbol), $0.meaning] }),
      "settings": table(["Setting", "Purpose and values"], settings),
    ]
  }

  private static var tools: [String: String] {
    let statuses = [[code("0"), "success"]] + rows(\ExitStatus.summary)
    return [
      "saved files": table(["Name", "Contents"], rows(\UserFiles.StateItem.summary)),
      "exit statuses": table(["Status", "Meaning"], statuses),
    ]
  }

  private static var nodes: [String: String] {
    let errors = rows { (error: ErrorCode) in error.name + (error.isDefinite ? "" : " (indefinite)") }
    return [
      "error codes": table(["Code", "Name"], errors),
      "nemeses": table(["Fault", "What it does"], rows(\Nemesis.summary)),
      "schedules": table(["Schedule", "What it does"], rows(\Schedule.summary)),
    ]
  }

  private static var lessonFormat: [String: String] {
    let beliefs: Rows = Misconception.codes.map { [code($0), Misconception.text($0) ?? ""] }
    var sections = [
      "panels": PanelInfo.lessonNames.map(code).joined(separator: ", "),
      "conditions": ConditionKeyword.Group.allCases.map(conditions).joined(separator: "\n\n"),
      "misconceptions": table(["Code", "Belief"], beliefs),
    ]
    for fence in FenceKind.all {
      let example = "```\(fence.synopsis)\n\(fence.exampleLines.joined(separator: "\n"))\n```"
      sections["fence \(fence.name)"] = "### \(fence.name)\n\n````text\n\(example)\n````"
    }
    return sections
  }

  private static func conditions(in group: ConditionKeyword.Group) -> String {
    let rows: Rows = ConditionKeyword.all.filter { $0.group == group }.map { keyword in
      let forms = keyword.synopsis.split(separator: "   ").map(code).joined(separator: ", ")
      // Outside a code span, Markdown would swallow a backslash.
      let meaning = keyword.summary.split(separator: " ").map { $0.hasPrefix("\\") ? code($0) : String($0) }
      return [forms, meaning.joined(separator: " "), code(keyword.example)]
    }
    return "### \(group.rawValue)\n\n" + table(["Form", "Meaning", "Example"], rows)
  }

  /// Returns a row for each distinct example of these commands, with its description and shortcut key.
  private static func examples(ofCommands names: [String], where isIncluded: ([Substring]) -> Bool) -> Rows {
    var seen: Set<String> = []
    // A key often does less than its command, so prefer the description of the typed form.
    let bindings = CommandTable.bindings.sorted { $0.keys.isEmpty && !$1.keys.isEmpty }
    return names.flatMap { name in
      bindings.compactMap { binding -> [String]? in
        let words = binding.command.split(separator: " ")
        guard words.first == name[...], isIncluded(words), seen.insert(binding.command).inserted else {
          return nil
        }
        return [code(binding.command), binding.label + (binding.keys.first.map { " (`\($0)`)" } ?? "")]
      }
    }
  }

  /// Whether a row from `examples` has a command with arguments, or with no shortcut key.
  private static func needsTyping(_ row: [String]) -> Bool { row[0].contains(" ") || !row[1].hasSuffix("`)") }

  /// Whether the command changes one of netsplit's own settings, as opposed to a simulated system's.
  private static func isSetting(_ words: [Substring]) -> Bool {
    words.first == "set" && words.count > 1 && Setting.names.contains(String(words[1]))
  }

  // MARK: Markdown

  private static func rows<Item: CaseIterable & RawRepresentable>(_ describe: (Item) -> String) -> Rows {
    Item.allCases.map { [code("\($0.rawValue)"), describe($0)] }
  }

  private static func code(_ text: some StringProtocol) -> String { "`\(text)`" }

  private static func table(_ header: [String], _ rows: Rows) -> String {
    func line(_ cells: [String]) -> String {
      "| " + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ") + " |"
    }
    let rule = String(repeating: "|---", count: header.count) + "|"
    return ([line(header), rule] + rows.map(line)).joined(separator: "\n")
  }
}
