import Foundation
import Sampling
import TestSupport
import Testing

/// Runs the shell commands that the course's lessons and challenges recommend.
@Suite(.long) struct RecommendedCommandTests {
  /// The exit code that the text around each command leads you to expect.
  private static let exitCodes: [String: Int32] = [
    "chaos paxos --set persists=accepted": 0,
    "model-check paxos --set persists=accepted": 1,
    "model-check paxos": 0,
    "model-check replicated-register --set write_back=off": 1,
  ]

  /// Every command with arguments, whether it's in backticks or on a line of its own.
  private func recommendedCommands() throws -> Set<String> {
    let paths = try FileManager.default.subpathsOfDirectory(atPath: Program.lessonsFolder)
    var commands: Set<String> = []
    for path in paths where path.hasSuffix(".lesson.md") || path.hasSuffix(".challenge.md") {
      let text = try String(contentsOfFile: "\(Program.lessonsFolder)/\(path)", encoding: .utf8)
      commands.formUnion(text.matches(of: #/[`\n]netsplit ([a-z-]+ [^`\n]+)/#).map { String($0.1) })
    }
    // This is only the name of a subcommand.
    return commands.subtracting(["history check"])
  }

  private func run(_ command: String) throws -> ProcessRun {
    let program = try Program()
    var arguments = command.components(separatedBy: " ")
    if arguments[0] == "model-check" { arguments += ["--output", "\(program.folder)/found.netsplit"] }
    // `run` takes the same systems as `play`, and needs no terminal.
    if arguments[0] == "play" { arguments[0] = "run" }
    return try program.run(arguments)
  }

  @Test
  func `every recommended command ends the way its lesson says`() throws {
    let commands = try recommendedCommands()
    #expect(commands == Set(Self.exitCodes.keys))
    for command in commands.sorted() {
      let result = try run(command)
      #expect(result.exitCode == Self.exitCodes[command], "\(command): \(result.output)\(result.errors)")
    }
  }

  @Test
  func `the search that passes Paxos fails each broken version of it`() throws {
    let searches = try recommendedCommands().filter {
      $0.hasPrefix("model-check paxos") && !$0.contains("--set")
    }
    try #require(!searches.isEmpty)
    for search in searches.sorted() {
      for bug in ["adopt=off", "persists=accepted", "persists=nothing"] {
        #expect(try run("\(search) --set \(bug)").exitCode == 1, "\(search) --set \(bug)")
      }
    }
  }

  @Test func `a search that's too short is inconclusive, and names the option to raise`() throws {
    let result = try run("model-check paxos --steps 5")
    #expect(result.exitCode == 2 && result.errors.contains("--steps"), "\(result.output)\(result.errors)")
  }
}
