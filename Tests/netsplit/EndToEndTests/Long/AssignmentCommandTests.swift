import Foundation
import Sampling
import TestSupport
import Testing

/// `netsplit assignment`, for a student who changes computers, closes terminals and pastes commands.
@Suite(.long, .timeLimit(.minutes(10))) struct AssignmentCommandTests {
  private let home: Home
  private let command = "netsplit assignment 'week 1.txt' --id ada --lessons course"
  private let win = ["crash n1", "crash n2"]

  init() throws {
    home = try Home([
      "PATH": URL(filePath: Home.executable).deletingLastPathComponent().path + ":/usr/bin:/bin"
    ])
    try SampleChallenge.install(in: home.folder + "/course")
    _ = try home.write("week 1.txt", "netsplit assignment 1\nname week\nchallenge two-down\n")
  }

  private func shell(_ script: String) -> [String] { ["/bin/sh", "-c", "cd '\(home.folder)' && \(script)"] }

  @discardableResult
  private func run(_ script: String, _ lines: [String] = []) throws -> ProcessRun {
    let result = try ProcessRun(
      shell(script), environment: home.environment, input: lines.map { $0 + "\n" }.joined(), seconds: 300)
    #expect(result.exitCode == 0, "\(script): \(result.errors)")
    return result
  }

  @Test func `on another computer, a blank line is harmless, and a damaged file is kept`() throws {
    try run("\(command) two-down --plain", win)
    #expect(
      try run("rm -r state; echo >> week-ada.submission; \(command) --status").output.contains("2 moves"))
    try run("rm -r state; echo oops >> week-ada.submission; cp week-ada.submission damaged")
    #expect(try run("\(command) --status").errors.contains("week-ada.submission.kept"))
    try run("cmp damaged week-ada.submission.kept")
  }

  @Test(arguments: [SIGKILL, SIGXCPU])
  func `a hosted student returns to an assignment until they quit it`(signal: Int32) throws {
    let hosted = ["NETSPLIT_HOSTED": "", "NETSPLIT_LESSONS": home.folder + "/course"]
    func open(_ command: String, until text: String) throws -> Pty {
      let pty = try Pty(shell("exec \(command)"), environment: home.environment.merging(hosted) { $1 })
      try pty.wait(forText: text)
      return pty
    }
    let first = try open(command, until: "Assignment week")
    first.signal(signal)
    _ = try first.exitStatus()
    if signal == SIGXCPU { first.expect("CPU time") }
    let second = try open("netsplit", until: "Assignment week")
    try second.type("q", until: "Your points so far")
    _ = try open("netsplit", until: "Free play")
  }

  @Test func `seeds are found once, with progress, and again if their file is edited`() throws {
    func showsProgress() throws -> Bool {
      let pty = try Pty(shell("exec \(command) --status"), environment: home.environment)
      try pty.wait(forText: "Your points so far")
      _ = try pty.exitStatus()
      return String(decoding: pty.received, as: UTF8.self).contains("Preparing your version")
    }
    #expect(try showsProgress())
    #expect(try !showsProgress())
    let seeds = "state/netsplit/assignments/week/ada/seeds"
    try run("cp \(seeds) original; echo 1 > \(seeds)")
    #expect(try showsProgress())
    try run("cmp \(seeds) original")
  }

  @Test func `a better win from another computer is kept`() throws {
    try run("\(command) two-down --plain; mv week-ada.submission better; rm -r state", win)
    #expect(try run("\(command) two-down --plain", ["freeze n3"] + win).output.contains("solved in 3 moves"))
    #expect(
      try run("mv better week-ada.submission; \(command) --status").output.contains("solved in 2 moves"))
  }

  private func editChallenge(_ script: String) throws {
    try run("f=$(grep -rl '^id: two-down' course); sed '\(script)' $f > edited && mv edited $f")
  }

  @Test func `every output flags work that an edit has cost points`() throws {
    try run("\(command) two-down --plain; cp -r course old", win)
    try editChallenge("s/>= 2/>= 2 and n3.down/; s/crash n2/crash n3/")
    let grade = "netsplit grade 'week 1.txt' week-ada.submission --lessons"
    for format in ["csv", "json", "gradescope --id ada"] {
      let result = try run("\(grade) course --format \(format)")
      #expect(result.output.contains("other version") && !result.output.contains("invalid"))
      #expect(result.errors.contains("--lessons"))
    }
    let status = try run("\(command) --status")
    #expect(status.output.contains("another version") && status.errors.contains("teacher"))
    #expect(try run("\(grade) old").output.contains(",ok,10,"))
  }

  @Test func `a renamed challenge keeps its points and its best result`() throws {
    try run("\(command) two-down --plain", win)
    try run("netsplit challenges two-down --lessons course --plain", win)
    try editChallenge("s/^id: two-down/id: pair\\\nformerly: [two-down]/")
    #expect(try run("\(command) two-down --plain").output.contains("solved in 2 moves"))
    try run("netsplit challenges --lessons course && netsplit progress export | grep pair")
  }

  @Test(arguments: Sample.of([SIGKILL, SIGHUP], every: 2))
  func `a finished incident is handed in even if netsplit is killed`(_ signal: Int32) throws {
    _ = try home.write("pager.txt", "netsplit assignment 1\nname week\non-call timeouts\n")
    let assignment = "pager.txt --lessons '\(Program.lessonsFolder)'"
    let pty = try Pty(
      shell("exec netsplit assignment \(assignment) timeouts --id ada --plain"), environment: home.environment
    )
    pty.send("give up\n1\n1\n1\nexport\n")
    try pty.wait(forText: ".html", seconds: 300)
    pty.signal(signal)
    _ = try pty.exitStatus()
    #expect(try run("netsplit grade \(assignment) week-ada.submission").output.contains("not passed"))
  }

  @Test
  func `the suggested commands stay in the assignment`() throws {
    try run("echo lesson failover >> 'week 1.txt'")
    let output = try run("\(command) failover --plain", ["quit"]).outputLines
    let resume = String(try #require(output.last { $0.hasPrefix("  netsplit ") }))
    let ending = try run(resume, Array(repeatElement(["answer 1", "skip", "next"], count: 30).joined()))
      .output
    let words = ending.split(whereSeparator: \.isWhitespace)
    #expect(
      Set(zip(words, words.dropFirst()).filter { $0.0.hasSuffix("netsplit") }.map(\.1)) == ["assignment"])
    #expect(try run("\(command) --status").output.contains("only read"))
  }
}
