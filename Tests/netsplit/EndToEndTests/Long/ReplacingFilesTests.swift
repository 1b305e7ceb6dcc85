import Foundation
import Sampling
import TestSupport
import Testing

/// A subcommand only replaces its own kind of output, unless it's given `--force`.
@Suite(.long) struct ReplacingFilesTests {
  /// The subcommands that write a file. Each one's `OUT` stands for the path.
  private static let writers = [
    "run replicated-kv --script in.script --until 1s --history OUT",
    "progress export OUT",
    "test echo --node-count 1 --seeds 0 --no-shrink --save OUT -- /bin/sh in.sh",
  ]
  /// Files that netsplit didn't write, most of which start out like one that it did.
  private static let foreignTexts = [
    "print('hello')\n", "netsplit recording 2\nimport os\n", "netsplit recording 2\n# to do\n",
    ProgressCommandTests.sampleProgress + "import os\n", "0s n1 start\nDear diary\n", "0s set timer 5\n",
    "{:process 0, :type :invoke, :f :read, :value nil}\n", "no newline",
    "netsplit recording 2\nrun main\nsystem raft\n1s crash n1\n2s reached\n",
  ]

  private let program: Program

  init() throws {
    program = try ProgressCommandTests.makeProgram()
    _ = try program.write("in.script", "100ms op user write x 1\n")
    _ = try program.write("in.sh", "printf '%02000d\\n' 0\n")
  }

  private func shell(_ line: String) throws -> ProcessRun { try OutputTests.shell(line, in: program) }

  private func run(_ writer: String, to path: String) throws -> ProcessRun {
    try shell("netsplit " + writer.replacing("OUT", with: path))
  }

  private func read(_ name: String) throws -> String {
    try String(contentsOfFile: "\(program.folder)/\(name)", encoding: .utf8)
  }

  @Test(arguments: writers) func `replacing someone else's file requires --force`(_ writer: String)
    throws
  {
    _ = try shell("ln -s mine link")
    for (index, text) in Self.foreignTexts.enumerated() {
      _ = try program.write("mine", text)
      let result = try run(writer, to: index.isMultiple(of: 2) ? "mine" : "link")
      #expect(result.exitCode == 66 && result.errors.contains("--force"), "\(text)")
      #expect(try read("mine") == text && result.output == "", "refuses before it starts")
    }
    _ = try run(writer, to: "fresh")
    #expect(try run(writer, to: "link --force").errors == "" && read("mine") == read("fresh"))
    #expect(try shell("test -L link").exitCode == 0)
  }

  @Test(arguments: writers) func `an empty file or the same kind of output is replaced`(
    _ writer: String
  ) throws {
    _ = try shell("touch out; chmod 660 out")
    for _ in 0..<2 { #expect(try run(writer, to: "out").errors == "" && read("out") != "") }
    #expect(try shell("ls -l out").output.hasPrefix("-rw-rw----"))
    for other in Self.writers where other != writer { #expect(try run(other, to: "out").exitCode == 66) }
  }

  @Test func `a model check replaces its earlier counterexample`() throws {
    for _ in 0..<2 {
      let result = try shell("netsplit model-check replicated-register --set write_back=off")
      #expect(result.exitCode == 1 && result.output.contains("To watch it"), "\(result.errors)")
    }
  }

  @Test(arguments: writers, ["folder", "broken", "missing/out", "out/", "''"])
  func `a path that can't be a file is refused, even with --force`(_ writer: String, path: String) throws {
    let before = try shell("mkdir folder; ln -s nowhere broken; ls -AR").output
    let result = try run(writer, to: "\(path) --force")
    #expect(try result.exitCode == 66 && result.output == "" && shell("ls -AR").output == before)
  }

  @Test(arguments: zip(writers, ["in.script", "state/netsplit/progress", "in.sh"]))
  func `the command's own input is never replaced`(_ writer: String, input: String) throws {
    let text = try read(input)
    _ = try shell("ln -s \(input) soft; ln \(input) hard")
    for path in [input, "soft", "hard"] {
      #expect(try run(writer, to: "\(path) --force").exitCode == 66 && read(path) == text)
    }
  }

  @Test func `an export never replaces the recording that it reads`() throws {
    let text = "netsplit recording 2\nrun main\nsystem raft\n10ms reached\n"
    _ = try program.write("in.netsplit", text)
    for input in ["in.netsplit", "- <in.netsplit"] {
      #expect(try shell("netsplit export --to cast -o in.netsplit --force \(input)").exitCode == 66)
    }
    #expect(try read("in.netsplit") == text)
  }

  @Test(arguments: writers) func `a failed write keeps the old file`(_ writer: String) throws {
    _ = try program.write("out", "precious")
    let before = try shell("ls -A").output
    // A node needs room for its copy of the folder, but its recording takes more than a block.
    let limit = writer.hasPrefix("test") ? 1 : 0
    if limit > 0 { _ = try shell("rm state/netsplit/progress") }
    let result = try shell("ulimit -f \(limit); netsplit " + writer.replacing("OUT", with: "out --force"))
    #expect(result.errors.contains("File too large"), "\(result.errors)")
    #expect(try read("out") == "precious" && shell("ls -A").output == before)
  }

  @Test(.enabled(if: isLinux, "needs /dev/stdout to lead to the file"))
  func `standard output is appended to, wherever the shell has sent it`() throws {
    _ = try shell("echo before >log; (netsplit progress export /dev/stdout; echo after) >>log")
    #expect(try read("log") == "before\n\(ProgressCommandTests.sampleProgress)after\n")
  }
}
