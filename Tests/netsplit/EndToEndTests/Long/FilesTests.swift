import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// Playing recordings on screen, and coping with unwritable folders and malicious lesson files.
@Suite(.timeLimit(.minutes(10))) struct FilesTests {
  static let sampleRecording = """
    netsplit recording 2
    run main
    system heartbeat-failover
    nodes n1 n2 n3
    client west near n1
    client east near n2
    1s crash n1
    3s reached

    """

  @Test(.long) func `a recording can be played and navigated but not changed`() throws {
    let home = try Home()
    let path = try home.write("seen.netsplit", Self.sampleRecording)
    let pty = try home.launch(["replay", path])
    try pty.wait(for: "the end") { $0.displayedMilliseconds == 3000 }
    pty.expect("Someone crashed n1")
    try pty.type("0", until: "0.000 s")
    #expect(
      !pty.screen.rows.filter { !$0.hasPrefix(" 0 ") }.dropLast(2).joined().contains("crashed"),
      "only the timeline knows yet")
    try pty.type("]", until: "Paused   1.000 s")
    for key in ["c", "p", "z"] { try pty.type(key, until: "\(key) doesn't work in a replay") }
    #expect(try pty.quitFromRun() == .exited(0))
    #expect(try String(contentsOfFile: path, encoding: .utf8) == Self.sampleRecording)
    #expect(home.recordings == [])
  }

  @Test func `a piped recording plays, and takes its keys from the terminal`() throws {
    let home = try Home()
    let path = try home.write("piped.netsplit", Self.sampleRecording)
    let (shell, _) = try home.launchFromShell("replay - < \(path)")
    try shell.wait(forText: "Space")
    try shell.type("q", until: "ended 0")
  }

  @Test func `a recording without a run is rejected`() throws {
    let home = try Home()
    let pty = try home.launch(
      ["replay", try home.write("empty.netsplit", "netsplit recording 2\n")], size: Size(200, 24))
    #expect(try pty.exitStatus() == .exited(65))
    #expect(pty.screen.text.contains("contains no run"), "\(pty.screenshot)")
  }

  @Test(
    .long, arguments: [[], ["learn", "what-is-a-distributed-system"], ["play", "udp-and-tcp", "--idle"]])
  func `an unwritable state folder is reported, and netsplit still works`(_ arguments: [String]) throws {
    let home = try Home()
    let file = try home.write("file", "in the way")
    let pty = try home.launch(arguments, ["XDG_STATE_HOME": file])
    try pty.wait(forText: "Nothing from this session")
    if arguments.isEmpty { pty.send("\r") }
    try pty.wait(for: "a run") { $0.displayedMilliseconds != nil }
    // The first lesson starts with its clock running.
    if arguments.first == "play" {
      try pty.type(":seek +1s\r", until: "At 00:01.000.")
    } else {
      try pty.wait(forText: "Playing")
    }
    try pty.type("1c", until: "crashed")
    #expect(try (arguments.isEmpty ? pty.quitThroughMenu() : pty.quitFromRun()) == .exited(66))
    pty.expect("netsplit: Nothing from this session will be saved: ")
  }

  /// An edit that puts a control character into `minimalLesson`.
  struct Injection: Sendable, CustomTestStringConvertible {
    let name: String
    let old: String
    let new: String
    var testDescription: String { name }
  }

  static let injections = [
    Injection(name: "a color code in the prose", old: "It is one.", new: "It is \u{1B}[31mone."),
    Injection(
      name: "a window title sequence in the title", old: "title: A name", new: "title: \u{1B}]0;x\u{7}"),
    Injection(name: "a bell in a step", old: "hook · Hello", new: "hook · Hel\u{7}lo"),
    Injection(name: "a C1 control", old: "It is one.", new: "It is \u{9B}2J one."),
  ]

  static let minimalLesson = """
    ---
    id: tiny
    title: A name
    chapter: 1
    needs: []
    minutes: 1
    breaks: []
    ---

    ## hook · Hello
    It is one.

    ```scenario
    system udp-and-tcp
    nodes n1 n2
    ```

    """

  @Test func `a lesson opens from a custom folder`() throws {
    let home = try Home()
    _ = try home.write("1.lesson.md", Self.minimalLesson)
    let pty = try home.launch(["learn", "tiny", "--lessons", home.folder])
    try pty.wait(forText: "It is one.")
    try pty.type(":lessons\r", until: "1 lessons done")
  }

  @Test(.long, arguments: injections)
  func `a lesson with control characters is rejected without printing them`(
    _ example: Injection
  ) throws {
    let home = try Home()
    let text = Self.minimalLesson.replacing(example.old, with: example.new)
    try #require(text != Self.minimalLesson)
    let path = try home.write("1.lesson.md", text)
    let pty = try home.launch(["learn", "tiny", "--lessons", home.folder], size: Size(250, 24))
    #expect(try pty.exitStatus() == .exited(65), "\(pty.screenshot)")
    #expect(pty.screen.text.contains(#/1\.lesson\.md:\d+:\d+: /#), "\(pty.screenshot)")
    #expect(pty.screen.text.contains("found the character U+"), "\(pty.screenshot)")
    let output = String(decoding: pty.received, as: UTF8.self).unicodeScalars
    #expect(
      output.allSatisfy {
        "\r\n".unicodeScalars.contains($0) || $0.value >= 32 && !(0x7F...0x9F).contains($0.value)
      })
    #expect(try home.run(["check", path]).status == .exited(65))
  }

  @Test func `the menu lists a lesson that failed to load, with the reason`() throws {
    let home = try Home()
    _ = try home.write("1.lesson.md", Self.minimalLesson)
    _ = try home.write("2.lesson.md", "---\nid: \u{1B}[31m\n---\n")
    let pty = try home.launch(["--lessons", home.folder], size: Size(200, 30))
    try pty.wait(forText: "Problems in your files")
    pty.send(.down)
    pty.send("\r")
    try pty.wait(for: "the reason in the status line") { $0.row(28).contains("2.lesson.md:2:") }
    #expect(!String(decoding: pty.received, as: UTF8.self).contains("\u{1B}[31m1"))
  }
}
