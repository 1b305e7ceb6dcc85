import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// Keyboard interaction during a run, at several sizes and on several terminal types.
@Suite(.timeLimit(.minutes(10))) struct ScreenTests {
  @Test func `crashing a node is recorded immediately and can be undone and redone`() throws {
    let home = try Home()
    let pty = try home.launch(["play", "heartbeat-failover", "--idle"])
    try pty.type(":seek +1s\r", until: "At 00:01.000.")
    try pty.type("2c", until: "Restart")
    #expect(try home.recording().contains(" crash n2\n"))
    pty.send("z")
    try pty.wait(untilGone: "Restart")
    try pty.type(":redo\r", until: "Restart")
    let edits = try home.recording().split(separator: "\n").drop { !$0.hasSuffix(" crash n2") }
    #expect(edits.filter { ["undo", "redo"].contains($0) } == ["undo", "redo"])
  }

  @Test func `a crash and a partition can be watched again`() throws {
    let home = try Home()
    let pty = try home.launch(["play", "heartbeat-failover", "--idle"])
    try pty.type("2c", until: "Restart")
    try pty.type("p1\r", until: "Heal")
    try pty.type(":seek +100ms\r", until: "At 00:00.100.")
    #expect(try pty.quitFromRun() == .exited(0))
    let player = try home.launch(["replay"] + home.recordings)
    for text in ["Take over", "crashed", "cut off"] { try player.wait(forText: text) }
  }

  @Test func `free play opens running, and an experiment's recording replays`() throws {
    let home = try Home()
    let pty = try home.launch(["play", "raft"])
    try pty.wait(for: "time to pass") { ($0.displayedMilliseconds ?? 0) > 0 }
    try pty.type("E3", until: "What to expect")
    #expect(try pty.quitFromRun() == .exited(0))
    #expect(try home.run(["replay", "--headless"] + home.recordings).status == .exited(0))
  }

  @Test func `acting in the past starts a branch, and z restores the old one`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    for second in 1...3 { try pty.type(":seek +1s\r", until: "At 00:0\(second).000.") }
    try pty.type("1c", until: "crashed")
    try pty.type(":seek +1s\r", until: "Paused   4.000 s")
    try pty.type(":seek -1s\r", until: "Paused   3.000 s")
    try pty.type(":seek -1s\r", until: "Paused   2.000 s")
    pty.expect("n1 crashed")
    try pty.type("3c", until: "New branch (z to undo). n3 is down")
    try pty.wait(forText: "n3 crashed")
    pty.send("z")
    try pty.wait(untilGone: "n3 crashed")
    try pty.type(":seek end\r", until: "Paused   4.000 s")
    pty.expect("crashed")
    #expect(pty.displayedMilliseconds == 4000)
  }

  @Test func `an invalid command stays in the prompt with the error marked`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.type(":", until: "What you can do")
    try pty.type("crash n9", until: ":crash n9")
    try pty.type("\r", until: "n9")
    try pty.wait(for: "a marker under the invalid word") { screen in
      screen.rows.contains { $0.prefix(10).hasSuffix("▲") }
    }
    pty.expect(":crash n9")
    try pty.type("\u{7F}2\r", until: "crashed")
  }

  @Test func `the palette can be opened, filtered, used to run a command, and closed`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.type("?", until: "What you can do")
    try pty.type("wipe", until: ":crash n2 wipe")
    try pty.type("\r", until: "crashed")
    try pty.type("?", until: "What you can do")
    pty.send("\u{1B}")
    try pty.wait(untilGone: "What you can do")
  }

  @Test func `esc closes the topmost layer, and only q leaves the run`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    try pty.type("1v", until: "n1's view")
    try pty.type("p", until: "Cut off")
    try pty.type("\u{1B}", until: "Partition canceled.")
    try pty.type("\u{1B}", until: "Showing everything again.")
    try pty.type("?", until: "What you can do")
    pty.send("\u{1B}")
    try pty.wait(untilGone: "What you can do")
    pty.send("\u{1B}")
    try pty.waitUntilAtRest()
    try pty.type("m", until: "arrives in")
    try pty.press("\u{1B}")
    try pty.type("\u{1B}", until: "Nothing to close.")
    #expect(try pty.quitFromRun() == .exited(0))
  }

  @Test(.long, arguments: ["&", "\u{1B}[15~", "\u{1B}[3~", "é"])
  func `an unbound key says that it does nothing`(_ key: String) throws {
    let pty = try Home().launch(["play", "udp-and-tcp", "--idle"])
    try pty.wait(forText: "Press Space to play")
    try pty.type(key, until: "does nothing here.")
  }

  @Test func `resizing redraws immediately, with a message if the window is too small`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(for: "a footer") { $0.row(29).contains("help") }
    pty.resize(Size(60, 20))
    try pty.wait(for: "a smaller frame") { $0.row(19).contains("help") }
    pty.resize(Size(39, 11))
    try pty.wait(for: "only the size warning") {
      $0.text.trimmed == "39x11 is too small: at least 40x12"
    }
    pty.resize(Size(38, 11))
    try pty.wait(forText: "38x11 is too small")
    pty.resize(Size(100, 30))
    try pty.wait(for: "a full frame") { $0.row(29).contains("help") }
  }

  @Test func `ctrl-l repaints the screen, even while the prompt is open`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    var clearCount = pty.screen.clearCount
    pty.send("\u{C}")
    try pty.wait(for: "a repaint") { $0.clearCount > clearCount && $0.text.contains("Press Space to play") }
    try pty.type(":", until: "What you can do")
    clearCount = pty.screen.clearCount
    pty.send("\u{C}")
    try pty.wait(for: "a repaint") { $0.clearCount > clearCount && $0.text.contains("What you can do") }
  }

  @Test func `stray combining characters do not break the prompt`() throws {
    let pty = try Home().launch(["play", "udp-and-tcp", "--idle"])
    try pty.type(":", until: "What you can do")
    pty.send("e\u{301}\u{301}xyz\u{1F1E9}\u{1F1EA}\u{7F}\u{7F}\u{200D}x")
    // The emulator gives each accent a cell, so it shows the line correctly only after a full repaint.
    try pty.waitUntilIdle()
    try pty.type("\u{C}", until: "xyx")
    try pty.type("\u{15}seek 1s\r", until: "At 00:01.000.")
  }

  // MARK: Terminals

  /// Environments that rule out Unicode. `GLYPHS` stands in for the `--glyphs` option.
  static let asciiEnvironments: [[String: String]] = [
    ["LC_ALL": "C"], ["TERM": "linux"], ["TERM": "vt100"], ["GLYPHS": "ascii"],
  ]

  @Test(.long, arguments: asciiEnvironments)
  func `a terminal without Unicode receives only ASCII`(_ environment: [String: String]) throws {
    let glyphs = environment["GLYPHS"].map { ["--glyphs", $0] } ?? []
    let pty = try Home(environment).launch(["play", "heartbeat-failover", "--idle"] + glyphs)
    try pty.type(":seek +1s\r", until: "At 00:01.000.")
    try pty.type("1c", until: "crashed")
    #expect(pty.received.allSatisfy { $0 < 128 })
    #expect(pty.screen.unknownSequences == [])
    #expect(try pty.quitFromRun() == .exited(0))
  }

  @Test func `plain glyphs have box drawing but no braille, and the default has both`() throws {
    func screenText(_ arguments: [String]) throws -> String {
      let pty = try Home().launch(["play", "dynamo", "--idle"] + arguments)
      try pty.type(":seek +1s\r", until: "At 00:01.000.")
      return pty.screen.text
    }
    func hasBraille(_ text: String) -> Bool {
      text.unicodeScalars.contains { (0x2801...0x28FF).contains($0.value) }
    }
    let plainScreen = try screenText(["--glyphs", "plain"])
    let defaultScreen = try screenText([])
    #expect(plainScreen.contains("┌") && !hasBraille(plainScreen), "\(plainScreen)")
    #expect(defaultScreen.contains("╭") && hasBraille(defaultScreen), "\(defaultScreen)")
  }

  @Test(.long, arguments: [["NO_COLOR": "1"], ["TERM": "vt100"]])
  func `no color is sent with NO_COLOR or on a monochrome terminal`(_ environment: [String: String]) throws {
    let pty = try Home(environment).launch(["play", "heartbeat-failover", "--idle"])
    try pty.type(":seek +1s\r", until: "At 00:01.000.")
    try pty.type("1c", until: "crashed")
    try pty.settle()
    #expect(pty.screen.cells.allSatisfy { $0.style.foreground == -1 && $0.style.background == -1 })
    let text = String(decoding: pty.received, as: UTF8.self)
    #expect(!text.contains(#/\u{1B}\[([0-9]+;)*(3[0-8]|4[0-8]|9[0-7])(;[0-9]+)*m/#))
  }

  @Test(arguments: [("dumb", "cannot move its cursor"), ("no-such-terminal", "is unknown on this machine")])
  func `an unusable terminal type exits with a one-line error`(
    _ name: String, _ reason: String
  ) throws {
    let pty = try Home(["TERM": name]).launch(size: Size(200, 24))
    #expect(try pty.exitStatus() == .exited(69))
    #expect(pty.screen.text.trimmed.hasPrefix("netsplit: the terminal type '\(name)' (TERM) \(reason)"))
    #expect(!pty.received.contains(0x1B))
  }

  @Test(
    .long,
    arguments: [("no-such-terminal", "xterm-256color"), ("", "xterm-256color"), ("screen.odd", "screen")])
  func `the error for an unknown terminal type suggests one that works`(
    _ name: String, _ expectedPrefix: String
  ) throws {
    let pty = try Home(["TERM": name]).launch(size: Size(200, 24))
    #expect(try pty.exitStatus() == .exited(69))
    let text = pty.screen.text
    let match = try #require(text.firstMatch(of: #/try TERM=(\S+) instead/#), "\(pty.screenshot)")
    #expect(match.1.hasPrefix(expectedPrefix))
    let retry = try Home(["TERM": String(match.1)]).launch()
    try retry.wait(forText: "Practice  Free play")
  }

  @Test func `a terminal with double-width box characters falls back to ASCII`() throws {
    let pty = try Pty.respondingInTime {
      try Home().launch(
        ["play", "heartbeat-failover", "--idle"], traits: VirtualTerminal.Traits(hasWideSymbols: true))
    }
    try pty.wait(forText: "Press Space to play")
    #expect(pty.screen.cells.allSatisfy { $0.scalar.isASCII }, "\(pty.screenshot)")
    // An explicit option overrides the detection.
    let explicitGlyphs = try Home().launch(
      ["play", "heartbeat-failover", "--idle", "--glyphs", "plain"],
      traits: VirtualTerminal.Traits(hasWideSymbols: true))
    try explicitGlyphs.wait(for: "boxes") { $0.text.contains("┌") }
  }

  @Test func `non-Latin letters act as the Latin letter on the same key`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    try pty.type("2с", until: "crashed")  // This is the Cyrillic letter on the C key.
    try pty.type("ק", until: " isn't a shortcut. Switch the keyboard to Latin letters (English).")
    try pty.type("p", until: "Cut off")
    try pty.type("й", until: "Partition canceled.")
    pty.send("ｑ")
    #expect(try pty.exitStatus() == .exited(0))
  }

  @Test(arguments: [[], ["course"], ["replay"]])
  func `without a terminal, the only output is a one-line error`(_ arguments: [String]) throws {
    let run = try Home(["TERM": "xterm-256color"]).run(arguments)
    #expect(run.status == .exited(69))
    #expect(run.output == "")
    #expect(run.errors.hasPrefix("netsplit: standard input and output are not a terminal; "))
    #expect(run.errorLines.count == 1)
  }
}

extension String {
  var trimmed: String { trimmingCharacters(in: .whitespacesAndNewlines) }
}
