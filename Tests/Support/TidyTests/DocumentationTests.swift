import Foundation
import TestSupport
import Testing

/// Keeps the documentation and `netsplit help` in sync with the code.
@Suite struct DocumentationTests {
  /// Each document, and the folder that its paths are relative to if they don't start at the project root.
  static let documents = [
    ("README.md", "."),
    ("lessons/README.md", "lessons"),
    ("Sources/README.md", "Sources"),
    ("Sources/Models/README.md", "Sources"),
    ("Sources/Simulator/README.md", "Sources"),
    ("Sources/Course/README.md", "Sources"),
    ("Sources/Interface/README.md", "Sources"),
    ("Tests/README.md", "Sources"),
    ("Tests/Benchmarks/README.md", "Tests/Benchmarks"),
    (".github/CONTRIBUTING.md", "Sources"),
  ]

  @Test(arguments: documents)
  func `every path that a document mentions exists`(_ document: String, base: String) throws {
    let folder = projectRoot.appending(path: base)
    let paths = try Self.paths(in: SourceTree.text(document))
    #expect(paths.count >= 2)
    for path in paths {
      let candidates = [projectRoot, folder].map { $0.appending(path: path).path() }
      #expect(candidates.contains(where: FileManager.default.fileExists), "\(document) mentions \(path)")
    }
  }

  /// Returns the inline code spans that look like paths: those with a slash, or ending in `.md` or `.swift`.
  private static func paths(in text: String) -> [String] {
    let pathPattern = #/[A-Za-z0-9_.][A-Za-z0-9_.-]*(/[A-Za-z0-9_.-]+)+|[A-Za-z0-9_-]+\.(md|swift)/#
    let codeSpans = text.split(separator: "\n").flatMap { line -> [Substring] in
      if line.hasPrefix("```") { return [] }
      return line.split(separator: "`", omittingEmptySubsequences: false).enumerated()
        .filter { $0.offset % 2 == 1 }.map(\.element)
    }
    return codeSpans.filter { $0.wholeMatch(of: pathPattern) != nil }.map(String.init)
  }

  /// `netsplit help` prints every registered subcommand with its abstract.
  @Test func `every subcommand is explained in the README or the help`() throws {
    let files = try SourceTree.files(in: "Sources/netsplit")
    let text = files.flatMap(\.lines).joined(separator: "\n")
    let registeredTypes = Set(
      text.matches(of: #/subcommands: \[([^\]]*)\]/#).flatMap { list in
        list.output.1.matches(of: #/(\w+)\.self/#).map { String($0.output.1) }
      })
    let readme = try SourceTree.text("README.md").split(separator: "\n").filter { $0.contains("netsplit") }
    let subcommands = text.matches(
      of: #/struct (\w+): ParsableCommand \{\s*static let configuration = CommandConfiguration\(([^{}]*)/#)
    #expect(subcommands.count >= 20)
    for subcommand in subcommands where subcommand.output.1 != "Netsplit" {
      let name = try #require(subcommand.output.2.firstMatch(of: #/commandName: "([a-z-]+)"/#)?.output.1)
      let isInHelp =
        registeredTypes.contains(String(subcommand.output.1)) && subcommand.output.2.contains("abstract: \"")
      let isInReadme = readme.contains { $0.split { !$0.isLetter && $0 != "-" }.contains(name) }
      #expect(isInHelp || isInReadme, "neither README nor `netsplit help` explains \(name)")
    }
  }

  @Test func `every environment variable is explained in the help`() throws {
    let help = try SourceTree.files(in: "lessons/manual", suffix: ".md").flatMap(\.lines)
    let variables = try SourceTree.files(in: "Sources").flatMap { file in
      file.lines.filter { $0.contains("environment[") }.flatMap {
        $0.matches(of: #/environment\["([A-Z_]+)"\]/#).map { String($0.output.1) }
      }
    }
    #expect(variables.count >= 8)
    let selfExplanatory: Set = ["HOME"]
    #expect(selfExplanatory.subtracting(variables) == [], "These no longer need an exemption.")
    for name in Set(variables).subtracting(selfExplanatory) {
      #expect(help.contains { $0.contains(name) }, "no topic of `netsplit help` explains \(name)")
    }
  }
}
