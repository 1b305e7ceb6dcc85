import TUI
import TestSupport
import Testing

/// Bracketed paste, in which the terminal marks where pasted text starts and ends.
@Suite(.timeLimit(.minutes(10))) struct PasteTests {
  static let pasteStart = "\u{1B}[200~"
  static let pasteEnd = "\u{1B}[201~"

  func startProbeWithBracketedPaste() throws -> Pty {
    let probe = try startProbe()
    try probe.wait(forText: "ready")
    #expect(probe.screen.enabledModes.contains("2004"))
    return probe
  }

  @Test(arguments: [
    ("question", "question"), ("é → ü", "é → ü"), ("\u{1B}[Ax", "[Ax"), ("\u{1B}[201x", "[201x"),
    ("\u{1B}OAq", "q"),
  ])
  func `bracketed text arrives as one paste, not as key presses`(_ input: String, _ text: String) throws {
    let probe = try startProbeWithBracketedPaste()
    probe.send(Self.pasteStart + input + Self.pasteEnd)
    try probe.wait(forText: "key paste-\(text)")
    #expect(probe.screen.row(1).contains(" 1 keys"), "\(probe.screenshot)")
    probe.send("-")
    try probe.wait(forText: "key - ")
    #expect(probe.screen.row(1).contains(" 2 keys"), "\(probe.screenshot)")
  }

  @Test func `a slow paste with a split terminator is still one paste`() throws {
    let probe = try startProbeWithBracketedPaste()
    for chunk in [Self.pasteStart + "one", "q", " two\u{1B}", "[201", "~"] {
      probe.send(chunk)
      try probe.settle(seconds: 0.3)
    }
    try probe.wait(forText: "key paste-oneq two")
    #expect(probe.screen.row(1).contains(" 1 keys"), "\(probe.screenshot)")
  }

  @Test func `a long paste arrives as a single event`() throws {
    let probe = try startProbeWithBracketedPaste()
    let text = String(repeating: "quit\r", count: 20_000)
    probe.send(Self.pasteStart + text + Self.pasteEnd + "-")
    try probe.wait(for: "the key after the paste") {
      $0.row(1).contains("key - ") && $0.row(1).contains(" 2 keys")
    }
  }

  @Test func `Ctrl-C recovers from a paste whose terminator was lost`() throws {
    let probe = try startProbeWithBracketedPaste()
    probe.send(Self.pasteStart + "half")
    try probe.settle(seconds: 0.3)
    probe.send("\u{3}")
    try probe.wait(forText: "key ctrl-c")
    probe.send("-")
    try probe.wait(forText: "key - ")
  }

  @Test(arguments: ["linux", "vt100"])
  func `bracketed paste isn't enabled on legacy terminals`(_ name: String) throws {
    let probe = try startProbe(["TERM": name])
    try probe.wait(forText: "ready")
    #expect(!String(decoding: probe.received, as: UTF8.self).contains("2004"))
  }
}
