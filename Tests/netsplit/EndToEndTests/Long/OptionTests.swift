import Foundation
import Sampling
import TestSupport
import Testing

/// Options are never silently ignored, and input quoted in an error message can't control the terminal.
@Suite(.long) struct OptionTests {
  /// Text that would set the window title and clear the screen.
  private static let maliciousText = "x\u{1B}]0;title\u{7}\u{9B}2J"

  /// Returns the ID and title of each step of the split-brain lesson.
  private static func steps() throws -> [(id: Substring, title: Substring)] {
    try SampleCourse.text("split-brain").matches(of: #/\n## (\S+) · (.+)/#)
      .map { ($0.output.1, $0.output.2) }
  }

  @Test func `a step opens by its number or its id`() throws {
    let step = try Self.steps()[3]
    for name in ["4", String(step.id)] {
      let run = try Home().run(["learn", "split-brain", "--plain", "--step", name])
      #expect(run.exitCode == 0 && run.output.contains(step.title), "\(run.output)\(run.errors)")
    }
  }

  @Test(arguments: ["nonsense", "0", "99", ""])
  func `the error for an unknown step lists the valid ones`(_ name: String) throws {
    let run = try Home().run(["learn", "split-brain", "--step", name])
    #expect(run.exitCode == 64 && run.output.isEmpty)
    for step in try Self.steps() { #expect(run.errors.contains(step.id), "\(run.errors)") }
  }

  @Test(arguments: [
    "learn split-brain --plain --theme=dark", "review --plain --theme=dark", "play raft --plain --theme=dark",
    "replay some.netsplit --headless --glyphs=ascii", "replay some.netsplit --headless --theme=light",
    "chaos udp-and-tcp --digests --linearizable", "play udp-and-tcp --until=1s/3",
  ])
  func `an option that would be ignored is an error that names it`(_ line: String) throws {
    let arguments = line.split(separator: " ").map(String.init)
    let run = try Program().run(arguments)
    let option = try #require(arguments.last?.prefix { $0 != "=" })
    #expect(run.exitCode == 64 && run.errorLines.first?.contains(option) == true, "\(line): \(run.errors)")
  }

  @Test(arguments: [["course"], ["play", "udp-and-tcp"], ["review", "--plain"], ["lessons"]])
  func `a missing lessons folder is an error`(_ arguments: [String]) throws {
    let run = try Program().run(arguments + ["--lessons", Self.maliciousText])
    #expect(run.exitCode == 66 && run.isTerminalSafe && run.errors.contains("--lessons"), "\(run.errors)")
  }

  @Test(arguments: [["play", "udp-and-tcp"], ["learn", "what-is-a-distributed-system"]])
  func `TERM is quoted without its control characters`(_ arguments: [String]) throws {
    let terminal = try Home().launch(arguments, ["TERM": Self.maliciousText])
    try terminal.wait(forText: "0;title")
    #expect(!terminal.received.contains(0x1B) && !terminal.received.contains(0x07))
  }

  @Test(arguments: ["XDG_STATE_HOME", "NETSPLIT_LESSONS"])
  func `other variables are quoted without their control characters`(_ variable: String) throws {
    let commands = [
      ["learn", "what-is-a-distributed-system"], ["lessons"], ["progress", "export"],
    ]
    for arguments in commands {
      let run = try Program().run(arguments, environment: [variable: "/dev/null/\(Self.maliciousText)"])
      #expect(run.isTerminalSafe, "\(arguments): \((run.output + run.errors).debugDescription)")
    }
  }
}
