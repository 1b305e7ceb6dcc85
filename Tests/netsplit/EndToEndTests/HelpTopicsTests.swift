import App
import Checkers
import Export
import Foundation
import Lessons
import Sampling
import Sessions
import TUI
import TestSupport
import Testing

/// Checks the topics of `netsplit help` against the tables that the program itself uses.
@Suite struct HelpTopicsTests {
  static let topics = Manual.names

  /// Returns a topic's text with its whitespace collapsed, so that searches aren't affected by line breaks.
  private func help(_ topic: String) throws -> String {
    let result = try Program().run("help", topic)
    #expect(result.exitCode == 0 && result.errors == "", "\(result.errors)")
    return collapsingWhitespace(result.output)
  }

  private func collapsingWhitespace(_ text: String) -> String {
    text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test(arguments: topics) func `every topic fits in 80 columns, and has no links or comments`(
    _ topic: String
  ) throws {
    let result = try Program().run("help", topic)
    #expect(result.exitCode == 0 && result.errors == "" && result.outputLines.count > 10)
    for line in result.outputLines where line.count > 80 { Issue.record("help \(topic): \(line)") }
    #expect(!result.output.contains("](") && !result.output.contains("<!--"))
  }

  /// Released messages and handouts name these topics, so each has to keep its subject.
  @Test(arguments: [
    ("keys", "undo"), ("commands", "freeze n2"), ("terminals", "NO_COLOR"), ("files", "XDG_STATE_HOME"),
    ("export", "netsplit export"), ("scenarios", "expect at"), ("testing", "netsplit chaos"),
    ("histories", "cas-register"), ("nodes", "init_ok"), ("teaching", "netsplit grade"),
    ("hosting", "netsplit host"), ("lesson", "front matter"), ("replay", "take over"),
    ("hunting", "netsplit hunt"), ("sweeping", "netsplit sweep"), ("limits", "16 MiB"),
    ("continue", "netsplit continue"), ("typing", "letter case"), ("upgrading", "git pull"),
    ("subcommands", "netsplit help --all"),
  ])
  func `a topic that people know keeps working`(_ topic: String, _ subject: String) throws {
    #expect(try help(topic).contains(subject))
  }

  @Test func `the index has every topic, and fits in 80 columns`() throws {
    let index = try help("topics")
    #expect(Manual.all.map(\.name) == Self.topics)
    for manual in Manual.all { #expect(index.contains(" \(manual.name) \(manual.summary)")) }
    #expect(try Program().run("help", "topics").outputLines.allSatisfy { $0.count <= 80 })
  }

  @Test func `a link keeps its words, and a picture gives its description`() throws {
    #expect(
      Manual.replacingLinks(in: "[Keys](keys.md#moves), [`netsplit help files`](files.md), [a](../../a.md)")
        == "Keys (`netsplit help keys`), `netsplit help files`, a (a.md in netsplit's source)")
    #expect(try help("on-call").contains("[Picture: The on-call console"))
  }

  @Test func `help points to the index and still explains subcommands`() throws {
    #expect(collapsingWhitespace(try Program().run("help").output).contains("`netsplit help topics`"))
    #expect(try Program().run("help", "--all").output.contains("netsplit continue"))
    #expect(try Program().run("--help").output == Program().run("help").output)
    #expect(try Program().run("help", "run").output.contains("USAGE: netsplit run"))
    #expect(try help("export").contains("`netsplit export --help`"))
    #expect(try Program().run("export", "--help").output.contains("USAGE: netsplit export"))
    #expect(try Program().run("help", "history", "check").output.contains("USAGE: netsplit history check"))
  }

  @Test func `the overview fits on one screen, and the full list has every command`() throws {
    let overview = try Program().run("--help")
    #expect(overview.output.count { $0 == "\n" } <= 23 && overview.outputLines.allSatisfy { $0.count <= 80 })
    #expect(overview.output.contains("netsplit help --all"))
    let names = try Program().run("help", "--all").output.matches(of: #/(?m)^  (?!netsplit)([a-z][a-z-]+) /#)
    #expect(names.count == 31)
  }

  @Test(arguments: ["key", "nonsense", "\u{1B}[2J"])
  func `the error for an unknown topic lists the valid ones`(_ word: String) throws {
    let result = try Program().run("help", word)
    #expect(result.exitCode == 64 && result.output == "" && result.isTerminalSafe)
    #expect(result.errors.contains(Self.topics.joined(separator: ", ")), "\(result.errors)")
  }

  @Test func `the keys topic has the core keys`() throws {
    let keys = try help("keys")
    #expect(keys.contains("`netsplit help commands`"))
    for row in CoreKeys.table { #expect(keys.contains("\(row.keys) \(row.meaning)")) }
  }

  @Test func `the subcommands topic lists every exit status`() throws {
    let exitStatuses = try #require(help("subcommands").split(separator: "EXIT STATUS").last)
    for status in ["0", "1", "2", "64", "65", "66", "69", "70"] {
      #expect(exitStatuses.contains(" \(status) "))
    }
  }

  /// The manual sends its readers to `--help` for these.
  @Test func `a subcommand's help lists every export format and consistency level`() throws {
    let export: String = try Program().run("export", "--help").output
    for format in ExportFormat.allCases { #expect(export.contains("  \(format.rawValue): ")) }
    let history: String = try Program().run("history", "check", "--help").output
    let levels: [String] = Consistency.allCases.map(\.rawValue) + IsolationLevel.allCases.map(\.rawValue)
    for level in levels { #expect(history.contains(level), "\(level)") }
  }

  @Test func `the files topic lists every saved file and setting`() throws {
    let files = try help("files")
    for name in ["progress", "recordings", "log", "config", "NETSPLIT_LESSONS"] {
      #expect(files.contains(name))
    }
    for folder in [XDGDirectory.state, .data, .configuration] {
      #expect(files.contains("~/\(folder.defaultParent)/netsplit") && files.contains(folder.variable))
    }
    for name in ["speed", "glyphs", "theme", "motion", "mouse", "stamps"] {
      #expect(files.contains(" \(name) "), "\(name)")
    }
  }

  @Test func `the lesson topic covers fences and conditions`() throws {
    let lesson = try Program().run("help", "lesson").output
    for phrase in [
      "```predict ID", "held(c, 2s)", "concurrent(a, b)", "netsplit help limits",
      "M4   a timeout detects a crash",
    ] {
      #expect(lesson.contains(phrase))
    }
  }

  @Test(.long) func `the example lesson in the authoring guide passes check and prove`() throws {
    let program = try Program()
    let readme = try String(contentsOfFile: "\(Program.lessonsFolder)/README.md", encoding: .utf8)
    let example = try #require(readme.components(separatedBy: "````markdown\n").dropFirst().first)
    let lesson = try #require(example.components(separatedBy: "````").first)
    let path = try program.write("first.lesson.md", lesson)
    let checkResult = try program.run("check", "--strict", path)
    let proveResult = try program.run("prove", path, "--seeds", "0...4")
    #expect(
      checkResult.exitCode == 0 && proveResult.exitCode == 0, "\(checkResult.errors)\(proveResult.errors)")
  }
}
