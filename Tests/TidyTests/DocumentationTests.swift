import Foundation
import Testing

/// What the project says of itself in READMEs and in `netsplit help`.
@Suite struct DocumentationTests {
  static let readmes = [
    "README.md", "lessons/README.md", "Sources/README.md", "Sources/netsplit-bench/README.md",
    ".github/CONTRIBUTING.md",
  ]

  @Test func theReadmeIsShortEnoughToBeRead() throws {
    let lines = try SourceTree.text("README.md").split(separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count <= 150)
  }

  /// Paths are seen from the root of the project or from the folder of the README.
  @Test(arguments: readmes) func everyPathThatAReadmeNamesExists(_ readme: String) throws {
    let folder = SourceTree.root.appending(path: readme).deletingLastPathComponent()
    let paths = try Self.paths(in: SourceTree.text(readme))
    #expect(paths.count >= 2)
    for path in paths {
      let places = [SourceTree.root, folder].map { $0.appending(path: path).path() }
      #expect(places.contains(where: FileManager.default.fileExists), "\(readme) names \(path)")
    }
  }

  /// What stands between back quotes and looks like a path: with a slash, or with the ending of our texts.
  private static func paths(in text: String) -> [String] {
    let isPath = #/[A-Za-z0-9_][A-Za-z0-9_.-]*(/[A-Za-z0-9_.-]+)+|[A-Za-z0-9_-]+\.(md|swift)/#
    let parts = text.split(separator: "\n").flatMap { line -> [Substring] in
      if line.hasPrefix("```") { return [] }
      return line.split(separator: "`", omittingEmptySubsequences: false).enumerated()
        .filter { $0.offset % 2 == 1 }.map(\.element)
    }
    return parts.filter { $0.wholeMatch(of: isPath) != nil }.map(String.init)
  }

  /// `netsplit help commands` prints every registered subcommand with its abstract.
  @Test func everySubcommandIsExplainedInTheReadmeOrInHelp() throws {
    let files = try SourceTree.files(in: "Sources/netsplit")
    let text = files.flatMap(\.lines).joined(separator: "\n")
    let listed = Set(
      text.matches(of: #/subcommands: \[([^\]]*)\]/#).flatMap { list in
        list.output.1.matches(of: #/(\w+)\.self/#).map { String($0.output.1) }
      })
    let readme = try SourceTree.text("README.md").split(separator: "\n").filter { $0.contains("netsplit") }
    let subcommands = text.matches(
      of: #/struct (\w+): ParsableCommand \{\s*static let configuration = CommandConfiguration\(([^{}]*)/#)
    #expect(subcommands.count >= 20)
    for subcommand in subcommands where subcommand.output.1 != "Netsplit" {
      let name = try #require(subcommand.output.2.firstMatch(of: #/commandName: "([a-z-]+)"/#)?.output.1)
      let isHelped =
        listed.contains(String(subcommand.output.1)) && subcommand.output.2.contains("abstract: \"")
      let isNamed = readme.contains { $0.split { !$0.isLetter && $0 != "-" }.contains(name) }
      #expect(isHelped || isNamed, "neither README nor `netsplit help commands` explains \(name)")
    }
  }

  @Test func everyVariableOfTheEnvironmentIsExplainedInHelp() throws {
    let help =
      try SourceTree.files(in: "Sources/netsplit/Help").flatMap(\.lines)
      + SourceTree.text("Sources/Lessons/Course/LessonShelf.swift").split(separator: "\n").map(String.init)
      .filter { $0.hasPrefix("    \"") }
    let read = try SourceTree.files(in: "Sources").flatMap { file in
      file.lines.filter { $0.contains("environment[") }.flatMap {
        $0.matches(of: #/environment\["([A-Z_]+)"\]/#).map { String($0.output.1) }
      }
    }
    #expect(read.count >= 8)
    for name in Set(read).subtracting(["HOME", "PWD"]) {
      #expect(help.contains { $0.contains(name) }, "no topic of `netsplit help` explains \(name)")
    }
  }
}
