import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// Lessons without a screen: by `--plain`, through pipes, and on terminals that can only print.
@Suite(.timeLimit(.minutes(10))) struct PlainTests {
  /// The lines that take the first lesson to its end. Spare blank lines before a question do no harm.
  static let lines: [String] = [
    "seek 1s", "crash n2", "seek +2s",
    "", "", "", "", "", "1", "3", "", "", "", "", "", "answer 2 sure 3",
    "", "", "op user read greeting", "seek 1s", "op user write greeting \"good evening\"", "seek 1030ms",
    "step back", "node-view n3", "crash n2", "node-view off", "op user read greeting", "seek +2s",
    "", "", "", "",
    "answer 1", "", "", "", "", "", "", "answer 1", "", "", "", "",
  ]

  static func learn(
    _ home: Home, _ arguments: [String], _ lines: [String], _ changes: [String: String] = [:]
  ) throws -> ProcessRun {
    try ProcessRun(
      [Home.program, "learn"] + arguments, environment: home.environment.merging(changes) { $1 },
      input: lines.map { $0 + "\n" }.joined())
  }

  @Test(.long, arguments: [["what-is-a-distributed-system"], ["what-is-a-distributed-system", "--plain"]])
  func `a lesson is taken through a pipe, twice with the same words`(_ arguments: [String]) throws {
    let home = try Home()
    let other = try Home()
    let run = try Self.learn(home, arguments, Self.lines)
    #expect(run.status == .exited(0) && run.errors.isEmpty, "\(run.errors)")
    let title = try LessonWording(LessonWording.first).title
    #expect(run.output.contains("Lesson done: \(title)"), "\(run.output)")
    #expect(run.output.contains("> op user read greeting\nuser requests: read greeting.\n"))
    #expect(run.isPlain && run.outputLines.allSatisfy { $0.hasPrefix("> ") || $0.count <= 72 })
    #expect(try Self.learn(other, arguments, Self.lines).output == run.output)
    let progress = try String(contentsOfFile: "\(home.folder)/state/netsplit/progress", encoding: .utf8)
    #expect(progress.contains("done what-is-a-distributed-system"))
    let replay = try home.run(["replay", "--headless"] + home.recordings)
    #expect(replay.status == .exited(0), "\(replay.errors)")
  }

  @Test func `lines that end in the middle keep the place, wrong ones change nothing`() throws {
    let home = try Home()
    let lesson = try LessonWording(LessonWording.first)
    let lines = ["crsh", "crash n9", "answer 1 sure 3", "next"]
    let first = try Self.learn(home, ["what-is-a-distributed-system", "--step", "predict"], lines)
    #expect(first.status == .exited(0))
    #expect(first.output.contains("\"crsh\" isn't a command; did you mean \"crash\"?"), "\(first.output)")
    let place = lesson.place(ofStep: "see")
    let farewell = "Run netsplit learn what-is-a-distributed-system to resume at step \(place). "
    #expect(first.output.replacing("\n", with: " ").hasSuffix("Progress saved. \(farewell)"))
    let second = try Self.learn(home, ["what-is-a-distributed-system"], ["next"])
    let title = lesson.title(ofStep: "see")
    let earlier = lesson.place(ofStep: "predict")
    #expect(second.output.contains("Step \(place): \(title)") && !second.output.contains("Step \(earlier)"))
    #expect(second.output.replacing("\n", with: " ").contains("your answer)"), "\(second.output)")
    // The screen goes on where narration was left.
    let pty = try home.visit(["learn", "what-is-a-distributed-system"])
    try pty.wait(forText: title)
    pty.send("q")
    try pty.wait(forText: "lessons done")
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
  }

  @Test(arguments: ["dumb", "no-such-terminal"])
  func `a terminal that can only print tells the lesson`(_ name: String) throws {
    let home = try Home(["TERM": name])
    let pty = try home.visit(["learn", "split-brain"], size: Size(60, 100))
    try pty.wait(forText: "(No screen: the terminal type '\(name)'")
    try pty.wait(forText: "Press Enter to continue.")
    try pty.type("\n", until: "Type a number.")
    try pty.type("2\n", until: "Press Enter to submit")
    try pty.type("\n", until: "You said:")
    pty.send("\u{3}")
    #expect(try pty.exitStatus() == .exited(0))
    pty.expect("Progress saved")
    #expect(!pty.received.contains(27))
    #expect(pty.screen.rows.allSatisfy { $0.trimmed.count <= 60 })
  }

  @Test func `the end of input and quit leave with 0`() throws {
    for keys in ["\u{4}", "quit\n"] {
      let pty = try Home().visit(["learn", "split-brain", "--plain"])
      try pty.wait(forText: "Press Enter to continue.")
      pty.send(keys)
      #expect(try pty.exitStatus() == .exited(0))
      #expect(pty.screen.text.contains("Progress saved"), "\(pty.shown)")
      #expect(!pty.screen.isAlternate && !pty.received.contains(27))
    }
  }

  @Test func `a lesson that is not there is an error as on the screen`() throws {
    let home = try Home()
    #expect(try Self.learn(home, ["helo-nodes", "--plain"], []).status == .exited(64))
    let bad = try home.write(
      "01-bad.lesson.md", "---\nid: bad\ntitle: Bad\nchapter: 1\nminutes: 1\n---\n\n## a\n")
    let run = try Self.learn(home, ["bad", "--plain", "--lessons", home.folder], [])
    #expect(run.status == .exited(65) && run.errors.contains(bad), "\(run.errors)")
  }

  @Test func `without UTF-8 there is only ASCII`() throws {
    let lines = Self.lines.prefix(12) + ["é", "status n1>n2"]
    let run = try Self.learn(
      try Home(), ["what-is-a-distributed-system", "--plain"], Array(lines), ["LC_ALL": "C", "LANG": ""])
    #expect(run.status == .exited(0))
    #expect(run.output.utf8.allSatisfy { $0 == 10 || (32..<127).contains($0) })
    #expect(run.output.contains("n1 -> n2, link"), "\(run.output)")
  }

  @Test(.long) func `a script that is stopped by a signal ends by it, and what it did is kept`() throws {
    let home = try Home()
    let script =
      "(printf 'answer 2 sure 3\\nplay\\n'; sleep 4) | \(Home.program) "
      + "learn what-is-a-distributed-system --step predict --plain & "
    let shell = try Pty(
      ["/bin/sh", "-c", script + "sleep 2; kill -TERM $!; wait $!; echo ended $?"],
      environment: home.environment, size: Size(100, 60))
    try shell.wait(forText: "ended 143", seconds: 20)
    let progress = try String(contentsOfFile: "\(home.folder)/state/netsplit/progress", encoding: .utf8)
    #expect(progress.contains("at what-is-a-distributed-system see"))
  }

  @Test func `the other subcommands still need a screen`() throws {
    let run = try Self.learn(try Home(), ["--help"], [])
    #expect(run.status == .exited(0) && run.output.contains("--plain"))
    let course = try Home(["TERM": "dumb"]).visit(["course"], size: Size(200, 24))
    #expect(try course.exitStatus() == .exited(69))
  }
}
