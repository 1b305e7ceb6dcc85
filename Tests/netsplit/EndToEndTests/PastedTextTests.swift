import Foundation
import TUI
import TestSupport
import Testing

/// Pasted text must never be treated as key presses.
@Suite(.timeLimit(.minutes(10))) struct PastedTextTests {
  static let text = "question of the day\recho pasted into the shell\r"

  /// Wraps text in the escape sequences for bracketed paste.
  static func bracketed(_ text: String) -> String { "\u{1B}[200~\(text)\u{1B}[201~" }

  @Test func `pasting into the course menu does nothing`() throws {
    let pty = try Home().launch()
    try pty.wait(forText: "Practice  Free play")
    try pty.type(Self.bracketed(Self.text), until: "You can't paste here.")
    pty.expect("Practice  Free play")
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
  }

  @Test func `pasted lines appear in the prompt one at a time and wait for Enter`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    pty.send(Self.bracketed("# a failure\r\n:seek 2s\r\ncrash n2\r\n\r\nrestart n2"))
    try pty.wait(forText: ":seek 2s")
    #expect(pty.displayedMilliseconds == 0)
    pty.expect("Nothing has run yet.")
    pty.expect("then crash n2")
    pty.expect("Esc discards all 3")
    try pty.type("\r", until: ":crash n2")
    #expect(pty.displayedMilliseconds == 2000 && !pty.screen.text.contains("crashed"), "\(pty.screenshot)")
    try pty.type("\r", until: "crashed")
    pty.expect(":restart n2")
    try pty.type("\u{1B}", until: "help")
    pty.expect("crashed")
  }

  @Test func `an invalid pasted command stays in the prompt for editing`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    try pty.type(Self.bracketed(Self.text), until: ":question of the day")
    try pty.type("\r", until: "Expected a command")
    pty.expect(":question of the day")
    try pty.type("\u{1B}", until: "help")
    #expect(pty.displayedMilliseconds == 0)
  }

  @Test func `pasting into an open prompt adds to the line`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.wait(forText: "Press Space to play")
    try pty.type(":seek ", until: ":seek")
    try pty.type(Self.bracketed("3s"), until: ":seek 3s")
    try pty.type("\r", until: "Paused   3.000 s")
  }

  /// The Linux console has no bracketed paste, so the leading q quits and the rest has to be discarded.
  @Test func `pasted text after a quit key never reaches the shell`() throws {
    let home = try Home(["TERM": "linux"])
    let (shell, _) = try home.launchFromShell("", then: "; stty -icanon min 0 time 3; echo \"got:$(cat):\"")
    try shell.wait(forText: "Practice  Free play")
    shell.send("question of the day\recho pasted into the shell\r")
    try shell.wait(forText: "got:")
    shell.expect("got::")
  }
}
