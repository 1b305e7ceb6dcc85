import Foundation
import Sampling
import TestSupport
import Testing

/// Checks the topics of `netsplit help` against the tables that the program itself uses.
@Suite struct HelpTopicsTests {
  static let topics = ["keys", "commands", "histories", "files", "terminals", "lesson"]

  /// The text of a topic with single blanks in place of its breaks, so that a sentence is found as it is.
  private func help(_ topic: String) throws -> String {
    let result = try Program().run("help", topic)
    #expect(result.code == 0 && result.errors == "", "\(result.errors)")
    return result.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }
  private func flowed(_ text: String) -> String {
    text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test(arguments: topics) func everyTopicFitsInto80Columns(_ topic: String) throws {
    let result = try Program().run("help", topic)
    #expect(result.code == 0 && result.errors == "" && result.outputLines.count > 20)
    for line in result.outputLines where line.count > 80 { Issue.record("help \(topic): \(line)") }
  }

  @Test func helpNamesTheTopicsAndStillExplainsSubcommands() throws {
    let overview = flowed(try Program().run("help").output)
    #expect(overview.contains("`netsplit help TOPIC`"))
    #expect(overview.contains(Self.topics.joined(separator: ", ")))
    #expect(try Program().run("--help").output == Program().run("help").output)
    #expect(try Program().run("help", "run").output.contains("USAGE: netsplit run"))
    #expect(try Program().run("help", "history", "check").output.contains("USAGE: netsplit history check"))
  }

  @Test(arguments: ["key", "nonsense", "\u{1B}[2J"]) func anUnknownTopicNamesTheKnownOnes(
    _ word: String
  ) throws {
    let result = try Program().run("help", word)
    #expect(result.code == 64 && result.output == "" && result.isPlain)
    #expect(result.errors.contains(Self.topics.joined(separator: ", ")), "\(result.errors)")
  }

  @Test func keysAndCommandsTellTheWholeTable() throws {
    let keys = try help("keys")
    let commands = try help("commands")
    let json = try Program().run("keys", "--json").output
    let rows = try #require(try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [[String: Any]])
    #expect(rows.count > 80)
    for row in rows {
      let names = try #require(row["keys"] as? [String])
      let title = try #require(row["title"] as? String)
      let command = try #require(row["command"] as? String)
      if !names.isEmpty { #expect(keys.contains("\(names.joined(separator: " ")) \(title)")) }
      // A line that several keys give is told once.
      if !command.isEmpty { #expect(commands.contains(" \(command) "), "\(command)") }
    }
  }

  @Test func commandsTopicListsEverySubcommandAndExitStatus() throws {
    let commands = try help("commands")
    let overview = try Program().run("help").outputLines.drop { $0 != "SUBCOMMANDS:" }.dropFirst()
    let subcommands = overview.compactMap { $0.firstMatch(of: #/^  ([a-z]+) /#)?.output.1 }
    #expect(subcommands.count > 15)
    for subcommand in subcommands { #expect(commands.contains(" \(subcommand) "), "\(subcommand)") }
    for name in ["history check", "new lesson", "progress export"] { #expect(commands.contains(name)) }
    let endings = try #require(commands.split(separator: "EXIT STATUS").last)
    for status in ["0", "1", "2", "64", "65", "66", "69", "70"] { #expect(endings.contains(" \(status) ")) }
  }

  @Test func historiesTellEveryModelAndEveryConsistency() throws {
    let histories = try help("histories")
    func known(_ arguments: String...) throws -> [Substring] {
      let errors = try Program().run(["history", "check", "x"] + arguments).errors
      let list = try #require(errors.firstMatch(of: #/expected one of ([a-z, -]+)/#)?.output.1)
      return list.split(separator: ", ").map { $0.prefix { $0 != "\n" } }
    }
    let names =
      try known("--model", "?") + known("--model", "register", "--consistency", "?")
      + known("--model", "list-append", "--consistency", "?")
    #expect(names.count > 25)
    for name in names { #expect(histories.contains(name), "\(name)") }
  }

  @Test func filesTellWhatIsKeptAndEverySetting() throws {
    let files = try help("files")
    for name in ["progress", "recordings", "log", "copied", "config", "NETSPLIT_LESSONS"] {
      #expect(files.contains(name))
    }
    for name in ["speed", "glyphs", "theme", "motion", "mouse", "lang", "stamps"] {
      #expect(files.contains(" \(name) "), "\(name)")
    }
  }

  @Test func terminalsTellEveryThemeAndHowItIsWithoutAScreen() throws {
    let terminals = try help("terminals")
    for words in ["dark, light, mono", "braille, plain, ascii", "NO_COLOR", "--plain", "OSC 52", "f12"] {
      #expect(terminals.contains(words), "\(words)")
    }
  }

  @Test func lessonTellsFencesAndConditions() throws {
    let lesson = try Program().run("help", "lesson").output
    for words in [
      "```predict ID", "held(c, 2s)", "concurrent(a, b)", "500000 events", "M4: a timeout detects a crash",
    ] {
      #expect(lesson.contains(words))
    }
  }

  @Test(.long) func theLessonInTheReadmeForAuthorsProves() throws {
    let program = try Program()
    let readme = try String(contentsOfFile: "\(Program.lessons)/README.md", encoding: .utf8)
    let example = try #require(readme.components(separatedBy: "````markdown\n").dropFirst().first)
    let lesson = try #require(example.components(separatedBy: "````").first)
    let path = try program.write("first.lesson.md", lesson)
    let checked = try program.run("check", path)
    let proved = try program.run("prove", path)
    #expect(checked.code == 0 && proved.code == 0, "\(checked.errors)\(proved.errors)")
  }
}
