import Foundation
import Lessons
import Sampling
import TestSupport
import Testing

/// `netsplit on-call` and `netsplit interview`, with the project's own alerts and briefs.
@Suite(.long, .timeLimit(.minutes(10)))
struct DrillCommandTests {
  private let home: Home

  init() throws { home = try Home(["NETSPLIT_LESSONS": Program.lessonsFolder]) }

  /// Runs netsplit in the home folder with `lines` as standard input, and returns what it prints.
  @discardableResult
  private func run(_ arguments: String, _ lines: [String] = []) throws -> String {
    let result = try ProcessRun(
      ["/bin/sh", "-c", "cd '\(home.folder)' && exec '\(Home.executable)' \(arguments)"],
      environment: home.environment, input: lines.map { $0 + "\n" }.joined(), seconds: 300)
    #expect(result.exitCode == 0 && result.isTerminalSafe, "netsplit \(arguments): \(result.errors)")
    return result.output
  }

  @Test func `an incident resumes, and nothing names its cause before the diagnosis`() throws {
    let folder = "state/netsplit/recordings"
    let file = "$(ls -t \(folder)/*.netsplit | head -1)"
    var earlier = try run("on-call timeouts --seed 1 --plain", ["wait 2", "services", "changes", "quit"])
    earlier += try run("on-call --list") + run("export \(file) --to cast -o -")
    earlier += try run("on-call --plain", ["give up", "1", "quit"])
    earlier += try run("replay \(file) --headless")
    for name in try FileManager.default.contentsOfDirectory(atPath: "\(home.folder)/\(folder)") {
      earlier += try String(contentsOfFile: "\(home.folder)/\(folder)/\(name)", encoding: .utf8)
    }
    let debrief = try run("on-call --plain", ["1", "1"])

    let title = "A slow primary that stays up"
    #expect(debrief.contains(title))
    #expect(!earlier.split(whereSeparator: \.isWhitespace).joined(separator: " ").contains(title))
    #expect(try run("on-call --list").contains("not passed"))
  }

  private func attempts() throws -> [DrillHistory.Attempt] {
    try CourseProgress(parsing: run("progress export")).drills.attempts
  }

  @Test func `incidents and interviews move to another machine with the rest of the progress`() throws {
    try run("on-call timeouts --seed 1 --plain", ["wait 1"])
    try run("interview url-shortener --plain", Array(repeating: "next", count: 8))
    try run("progress export mine")
    let other = try DrillCommandTests()
    try other.run("progress import \(home.folder)/mine")
    #expect(try other.run("on-call --list").contains("under way"))
    #expect(try other.run("interview --list").contains("not passed"))
    #expect(try Set(other.attempts()) == Set(attempts()))
  }

  @Test(
    arguments: [
      ("on-call", "on-call/retry-storm.incident.md", "wait 1"),
      ("interview", "interviews/url-shortener.brief.md", "1"),
    ])
  func `an attempt whose file was renamed or broken is kept, and doesn't block a new one`(
    _ kind: String, _ source: String, _ move: String
  ) throws {
    let name = "own" + source.drop { $0 != "." }
    let path = "\(home.folder)/\(name)"
    try FileManager.default.copyItem(atPath: "\(Program.lessonsFolder)/\(source)", toPath: path)
    try run("\(kind) \(name) --plain", [move])
    let attempt = try #require(try attempts().first)
    try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
    #expect(try run("\(kind) --plain").contains("can't be resumed"))
    _ = try home.write(name, "nonsense\n")
    #expect(try run("\(kind) --plain", [move]).contains("can't be resumed"))
    #expect(try attempts().dropFirst() == [attempt])
  }

  @Test(arguments: [("on-call", "wait 1"), ("interview", "1")])
  func `a home that can't be written to is explained in words`(_ kind: String, _ move: String) throws {
    // Permissions wouldn't stop root.
    _ = try home.write("state", "in the way")
    let result = try ProcessRun(
      [Home.executable, kind, "--seed", "1", "--plain"], environment: home.environment, input: move + "\n",
      seconds: 300)
    #expect(result.exitCode == 66 && result.errors.contains("isn't writable"), "\(result.errors)")
    #expect(!(result.output + result.errors).contains("Cocoa"))
  }

  @Test func `an assigned interview is graded by replaying it`() throws {
    _ = try home.write("week.txt", "netsplit assignment 1\nname week\ninterview url-shortener\n")
    let command = "assignment week.txt url-shortener --id ada --plain"
    #expect(try run(command, ["1", "quit"]).contains("unfinished"))
    try run(command, Array(repeating: "next", count: 8))
    // The rows of a CSV file end with a carriage return.
    let rows = try run("grade week.txt week-ada.submission | tr -d '\\r'").split(whereSeparator: \.isNewline)
    #expect(rows.count == 2 && rows.last?.contains(",ada,ok,") == true, "\(rows)")
    #expect(rows.last?.contains("not passed") == true, "\(rows)")
  }
}
