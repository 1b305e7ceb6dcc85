import Foundation
import Lessons
import Sampling
import TUI
import TestSupport
import Testing

/// Lessons in plain mode: with `--plain`, through pipes, and on terminals without cursor addressing.
@Suite(.timeLimit(.minutes(10))) struct PlainTests {
  /// The input that completes a sample lesson. Extra blank lines before a question are harmless.
  static let sampleInput: [String] = [
    "seek 1s", "crash n2", "seek +2s", "", "answer 1", "", "", "", "", "", "2", "",
    "op user read greeting", "op user write greeting \"good evening\"", "node-view n3", "crash n2",
    "node-view off", "op user read greeting", "", "", "1", "", "", "",
  ]
  static let sample = [SampleLesson.greeting.id, "--lessons", SampleLesson.folder]

  /// Runs `netsplit learn` with `lines` as standard input.
  static func learn(
    _ home: Home, _ arguments: [String], _ lines: [String], _ overrides: [String: String] = [:]
  ) throws -> ProcessRun {
    try ProcessRun(
      [Home.executable, "learn"] + arguments, environment: home.environment.merging(overrides) { $1 },
      input: lines.map { $0 + "\n" }.joined())
  }

  @Test(.long, arguments: [sample, sample + ["--plain"]])
  func `a lesson can be completed through a pipe, with reproducible output`(_ arguments: [String]) throws {
    let home = try Home()
    let otherHome = try Home()
    let run = try Self.learn(home, arguments, Self.sampleInput)
    #expect(run.status == .exited(0) && run.errors.isEmpty, "\(run.errors)")
    #expect(run.output.contains("Lesson done: ") && run.output.contains("2 of 2 goals"), "\(run.output)")
    #expect(run.output.contains("> op user read greeting\nuser requests: read greeting.\n"))
    // The closing command has the lessons' path, and couldn't be pasted if it were wrapped.
    let prose = run.outputLines.filter { !$0.hasPrefix("> ") && !$0.contains("netsplit replay last") }
    #expect(run.isTerminalSafe && prose.allSatisfy { $0.count <= 72 })
    #expect(try Self.learn(otherHome, arguments, Self.sampleInput).output == run.output)
    let progress = try String(contentsOfFile: "\(home.folder)/state/netsplit/progress", encoding: .utf8)
    #expect(try CourseProgress(parsing: progress).state(of: "greeting") == .done)
    let replay = try home.run(["replay", "--headless"] + home.recordings)
    #expect(replay.status == .exited(0), "\(replay.errors)")
  }

  @Test func `progress is saved when input ends, and invalid commands change nothing`() throws {
    let home = try Home()
    let lesson = try LessonWording(LessonWording.first)
    let lines = ["crsh", "crash n9", "answer 1", "next"]
    let firstRun = try Self.learn(home, ["what-is-a-distributed-system", "--step", "predict"], lines)
    #expect(firstRun.status == .exited(0))
    #expect(
      firstRun.output.contains("\"crsh\" isn't a command; did you mean \"crash\"?"), "\(firstRun.output)")
    let resumePosition = lesson.position(ofStep: "see")
    let farewell = "step \(resumePosition):\n  netsplit learn what-is-a-distributed-system --plain\n"
    #expect(firstRun.output.hasSuffix(farewell))
    let secondRun = try Self.learn(home, ["what-is-a-distributed-system"], ["next"])
    let title = lesson.title(ofStep: "see")
    let startPosition = lesson.position(ofStep: "predict")
    #expect(
      secondRun.output.contains("Step \(resumePosition): \(title)")
        && !secondRun.output.contains("Step \(startPosition)"))
    #expect(secondRun.output.replacing("\n", with: " ").contains("your answer)"), "\(secondRun.output)")
    // Full-screen mode resumes where plain mode left off.
    let pty = try home.launch(["learn", "what-is-a-distributed-system"])
    try pty.wait(forText: title)
    #expect(try pty.quitFromRun() == .exited(0))
  }

  @Test(arguments: ["dumb", "no-such-terminal"])
  func `a dumb or unknown terminal falls back to plain mode`(_ name: String) throws {
    let home = try Home(["TERM": name])
    let pty = try home.launch(["learn", "failover", "--lessons", SampleLesson.folder], size: Size(60, 100))
    try pty.wait(forText: "(No screen: the terminal type '\(name)'")
    try pty.wait(forText: "Press Enter to continue.")
    try pty.type("\n", until: "Type an option's number")
    try pty.type("2\n", until: "You said:")
    pty.send("\u{3}")
    #expect(try pty.exitStatus() == .exited(0))
    pty.expect("Progress saved")
    #expect(!pty.received.contains(0x1B))
    #expect(pty.screen.rows.allSatisfy { $0.trimmed.count <= 60 })
  }

  @Test func `end of input and quit both exit with 0`() throws {
    for keys in ["\u{4}", "quit\n"] {
      let pty = try Home().launch(["learn", "split-brain", "--plain"])
      try pty.wait(forText: "Press Enter to continue.")
      pty.send(keys)
      #expect(try pty.exitStatus() == .exited(0))
      #expect(pty.screen.text.contains("Progress saved"), "\(pty.screenshot)")
      #expect(!pty.screen.isOnAlternateScreen && !pty.received.contains(0x1B))
    }
  }

  @Test func `a missing or invalid lesson fails as it does in full-screen mode`() throws {
    let home = try Home()
    #expect(try Self.learn(home, ["helo-nodes", "--plain"], []).status == .exited(64))
    let invalidFile = try home.write(
      "01-bad.lesson.md", "---\nid: bad\ntitle: Bad\nchapter: 1\nminutes: 1\n---\n\n## a\n")
    let run = try Self.learn(home, ["bad", "--plain", "--lessons", home.folder], [])
    #expect(run.status == .exited(65) && run.errors.contains(invalidFile), "\(run.errors)")
  }

  @Test func `the output is ASCII in a locale without UTF-8`() throws {
    let lines = Self.sampleInput.prefix(12) + ["é", "status n1>n2"]
    let run = try Self.learn(
      try Home(), Self.sample + ["--plain"], Array(lines), ["LC_ALL": "C", "LANG": ""])
    #expect(run.status == .exited(0))
    #expect(run.output.utf8.allSatisfy { $0 == UInt8(ascii: "\n") || (32..<127).contains($0) })
    #expect(run.output.contains("n1 -> n2, link"), "\(run.output)")
  }

  @Test(.long) func `a signal ends a scripted lesson after its progress is saved`() throws {
    let home = try Home()
    // The pipe stays open, so netsplit waits for more input.
    let script =
      "cd; mkfifo input; exec 3<>input; printf 'answer 2\\nplay\\n' >&3; "
      + "exec \(Home.executable) learn what-is-a-distributed-system --step predict --plain <&3"
    let pty = try Pty(["/bin/sh", "-c", script], environment: home.environment, size: Size(100, 200))
    try pty.wait(forText: "> play")
    try pty.waitUntilIdle()
    pty.signal(SIGTERM)
    #expect(try pty.exitStatus() == .killed(by: SIGTERM))
    let progress = try String(contentsOfFile: "\(home.folder)/state/netsplit/progress", encoding: .utf8)
    #expect(try CourseProgress(parsing: progress).currentStep(in: "what-is-a-distributed-system") == "see")
  }

  @Test func `the course menu still needs a capable terminal`() throws {
    let run = try Self.learn(try Home(), ["--help"], [])
    #expect(run.status == .exited(0) && run.output.contains("--plain"))
    let course = try Home(["TERM": "dumb"]).launch(["course"], size: Size(200, 24))
    #expect(try course.exitStatus() == .exited(69))
  }
}
