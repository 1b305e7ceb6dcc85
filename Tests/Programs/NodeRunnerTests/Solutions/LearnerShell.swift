import Foundation
import NodeRunner
import TestSupport
import Testing

/// A temporary folder in which tests run shell commands as a learner would, with `netsplit` on the path.
final class LearnerShell {
  /// The parts of `netsplit test --json` that the tests check.
  struct Report: Decodable {
    struct Failure: Decodable {
      let kind: String
      let explanation: String
      let faults: [String]
      let faultCountBeforeShrinking: Int
      let recording: String?
    }

    let verdict: String
    let repeatable: Bool?
    let warnings: [String]
    let failure: Failure?
  }

  /// The folder with the reference solutions and the mistakes.
  static let nodes = projectRoot.appending(path: "Tests/Fixtures/Nodes")
    .standardized.path(percentEncoded: false)

  let folder = URL.temporaryDirectory.appending(path: "netsplit-nodes-\(UUID().uuidString)")

  init() throws { try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: folder) }

  /// Returns the shell command that starts a program in `Tests/Fixtures/Nodes`.
  static func python(_ file: String) -> String { "python3 -B '\(nodes)/\(file)'" }

  /// Returns the shell command that starts one of the classes in `mistakes.py`.
  static func mistake(_ name: String) -> String { "\(python("mistakes.py")) \(name)" }

  /// Runs a shell command in the folder. The timeout only catches hangs.
  func run(_ command: String) throws -> ProcessRun {
    // The system's own interpreters come first, because version managers wrap theirs in slow scripts.
    let inheritedPath = ProcessInfo.processInfo.environment["PATH"] ?? ""
    let environment = [
      "PATH": "\(BuiltProgram.path(".")):/usr/bin:/bin:\(inheritedPath)",
      "HOME": folder.path(percentEncoded: false),
      "GOCACHE": BuiltProgram.path("go-cache"),
    ]
    return try ProcessRun(["/bin/sh", "-c", "cd && \(command)"], environment: environment, seconds: 3_600)
  }

  /// Runs a command that has to succeed, and returns its output.
  @discardableResult
  func require(_ command: String) throws -> String {
    let result = try run(command)
    try #require(result.status == .exited(0), "\(command)\n\(result.output)\(result.errors)")
    return result.output
  }

  /// Checks that a headless replay gets to the end of a recording, and reports that its test failed.
  func expectFailedTest(from command: String) throws {
    let result = try run(command)
    #expect(
      result.status == .exited(1) && result.output.contains("The test failed"),
      "\(command)\n\(result.output)\(result.errors)")
  }

  /// Returns a program in `Tests/Fixtures/Nodes`, for a test that runs it without going through the command
  /// line.
  func program(_ file: String) throws -> NodeProgram {
    let path = "\(Self.nodes)/\(file)"
    let command: [String]
    if file.hasSuffix(".go") {
      try require("go build -o node '\(path)'")
      command = ["./node"]
    } else if file.hasSuffix(".js") {
      command = [try executable("node"), path]
    } else {
      command = [try executable("python3"), "-B", path]
    }
    return NodeProgram(
      command: command, workingDirectory: folder.path(percentEncoded: false),
      supervisorPath: BuiltProgram.path("netsplit"), isolation: .off)
  }

  private func executable(_ name: String) throws -> String {
    try require("command -v \(name)").trimmingCharacters(in: .newlines)
  }

  /// Expects a node to pass every seed, repeatably and without warnings if there's virtual time.
  func expectPass(_ options: String, node: String) throws {
    let (report, comment) = try test(options, node: node)
    #expect(report.verdict == "passed", comment)
    #expect(report.repeatable == hasVirtualTime, comment)
    let warnings = report.warnings.filter { hasVirtualTime || !$0.contains("runs in real time") }
    #expect(warnings == [], comment)
  }

  /// Expects a node to fail for a particular reason, and returns the failure.
  @discardableResult
  func expectFailure(_ kind: String, _ options: String, node: String) throws -> Report.Failure {
    let (report, comment) = try test(options, node: node)
    let failure = try #require(report.failure, comment)
    #expect(failure.kind == kind, comment)
    return failure
  }

  /// Runs `netsplit test`. Returns its report, and a comment with the command that reproduces it.
  private func test(_ options: String, node: String) throws -> (Report, Comment) {
    let result = try run("netsplit test \(options) --json -- \(node)")
    let comment: Comment = "netsplit test \(options) -- \(node)\n\(result.output)\(result.errors)"
    let report = try #require(try? JSONDecoder().decode(Report.self, from: Data(result.output.utf8)), comment)
    #expect((result.status == .exited(0)) == (report.verdict == "passed"), comment)
    return (report, comment)
  }
}
