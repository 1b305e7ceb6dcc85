import Sampling
import TUI
import TestSupport
import Testing

/// The queries sent to the terminal at startup, and the handling of its responses.
@Suite(.timeLimit(.minutes(10))) struct QueryTests {
  typealias Traits = VirtualTerminal.Traits

  func startProbe(_ environment: [String: String] = [:], _ traits: Traits) throws -> Pty {
    try Pty.respondingInTime {
      try Pty([BuiltProgram.path("terminal-probe")], environment: environment, traits: traits)
    }
  }

  @Test(
    arguments: [
      ("rgb:ffff/ffff/ffff", "ffffff"), ("rgb:1e1e/1e1e/2e2e", "1e1e2e"), ("rgb:ff/80/00", "ff8000"),
      ("rgb:f/8/0", "ff8800"), ("rgba:0000/2b2b/3636/ffff", "2b36"), ("#ffffff", "unknown"),
      ("rgb:ffff/ffff", "unknown"), (nil, "unknown"),
    ] as [(String?, String)])
  func `the reported background color is parsed`(_ response: String?, _ expected: String) throws {
    let probe = try startProbe([:], Traits(background: response))
    try probe.wait(forText: "ready")
    probe.send("b")
    try probe.wait(forText: "background \(expected) ")
    #expect(probe.screen.row(1).contains(" 1 keys"))
  }

  @Test(arguments: [
    ("xterm-256color", "", true, true), ("xterm-256color", "Apple_Terminal", true, false),
    ("tmux-256color", "", true, false), ("screen", "", true, false), ("linux", "", false, false),
    ("vt100", "", false, false),
  ])
  func `a terminal only gets the queries that it supports`(
    _ name: String, _ program: String, _ queriesColor: Bool, _ queriesModes: Bool
  ) throws {
    let probe = try startProbe(["TERM": name, "TERM_PROGRAM": program], Traits(supportsSync: true))
    try probe.wait(forText: "ready")
    try probe.settle()
    let output = String(decoding: probe.received, as: UTF8.self)
    #expect(output.contains("]11;?") == queriesColor && output.contains("[c") == queriesColor)
    #expect(output.contains("[?2026$p") == queriesModes)
    #expect((probe.screen.synchronizedUpdateCount > 0) == queriesModes)
  }

  @Test(arguments: [false, true])
  func `double-width box characters cause a fallback to ASCII`(_ isWide: Bool) throws {
    let probe = try startProbe([:], Traits(hasWideSymbols: isWide))
    try probe.wait(forText: "ready")
    #expect(probe.screen.text.contains("╭") != isWide)
    #expect(probe.screen.text.contains("+-") == isWide, "\(probe.screenshot)")
  }

  @Test func `each frame is one synchronized update if the terminal supports it`() throws {
    let probe = try startProbe([:], Traits(supportsSync: true))
    try probe.wait(forText: "ready")
    try probe.settle()
    let before = probe.screen.synchronizedUpdateCount
    probe.send("w")
    try probe.wait(forText: "turn 20")
    try probe.settle()
    #expect(probe.screen.synchronizedUpdateCount == before + 20 && !probe.screen.isInSynchronizedUpdate)
    probe.send("x")
    try probe.wait(forText: "20 frames 20 writes")
    probe.send("q")
    #expect(try probe.exitStatus() == .exited(0))
    #expect(probe.screen.unrestoredState == [])
  }

  @Test(arguments: [false, true])
  func `keys typed during startup aren't lost`(_ isSilent: Bool) throws {
    let probe = try startProbe([:], Traits(background: "rgb:0/0/0", isSilent: isSilent))
    // The terminal is in raw mode by the time the queries arrive.
    try probe.wait(for: "the startup queries") { $0.wasQueried }
    for input in ["x", "é", "\u{1B}[A", "\r", "\u{1B}[<0;5;5M", "→", "-"] { probe.send(input) }
    try probe.wait(for: "the last key") { $0.row(1).contains("key - ") && $0.row(1).contains(" 7 keys") }
  }

  @Test func `a long burst of typing during startup isn't lost`() throws {
    let probe = try startProbe([:], Traits(isSilent: true))
    try probe.wait(for: "the startup queries") { $0.wasQueried }
    probe.send(String(repeating: "x", count: 1000))
    try probe.wait(forText: "1000 keys")
  }

  @Test func `a silent terminal doesn't delay startup, and late responses are discarded`() throws {
    let probe = try startProbe([:], Traits(isSilent: true))
    // Time that the probe spends waiting for a CPU doesn't count.
    try probe.settle(seconds: 0.5)
    #expect(probe.screen.text.contains("ready"), "\(probe.screenshot)")
    probe.send("\u{1B}]11;rgb:acac/acac/acac\u{1B}\\\u{1B}[?2026;2$y\u{1B}[?62;22c-")
    try probe.wait(forText: "key - ")
    #expect(probe.screen.row(1).contains(" 1 keys"))
  }

  @Test func `a response that straddles the timeout is discarded entirely`() throws {
    let probe = try startProbe([:], Traits(isSilent: true))
    try probe.wait(for: "the startup queries") { $0.wasQueried }
    probe.send("\u{1B}]11;rgb:acac/acac")
    try probe.wait(forText: "ready")
    probe.send("/acac\u{1B}\\\u{1B}[?62;22c-")
    try probe.wait(forText: "key - ")
    #expect(probe.screen.row(1).contains(" 1 keys"), "\(probe.screenshot)")
  }

  @Test(.long) func `a late response that arrives byte by byte produces no key presses`() throws {
    let probe = try startProbe([:], Traits(isSilent: true))
    try probe.wait(forText: "ready")
    var lateCount = 0
    for byte in "\u{1B}]11;rgb:acac/acac/acac\u{1B}\\\u{1B}[12;40R\u{1B}[?2026;2$y\u{1B}[?62;22c".utf8 {
      let start = ContinuousClock.now
      probe.send([byte])
      // Long enough for each byte to look like a separate key.
      try probe.settle(seconds: 0.12)
      // If a busy machine holds up the next byte for 300 ms, an ESC rightly counts as a key.
      if byte == 0x1B, ContinuousClock.now - start > .milliseconds(250) { lateCount += 1 }
    }
    probe.send("-")
    try probe.wait(forText: "key - ")
    #expect(
      (1...1 + lateCount).contains { probe.screen.row(1).contains(" \($0) keys") }, "\(probe.screenshot)")
  }

  @Test func `Esc and other keys work while responses are outstanding`() throws {
    let probe = try startProbe([:], Traits(isSilent: true))
    try probe.wait(forText: "ready")
    probe.send("\u{1B}")
    try probe.wait(forText: "key esc ")
    probe.send("x")
    try probe.wait(forText: "key x ")
    probe.send("\u{1B}")
    try probe.settle(seconds: 0.05)
    probe.send("-")
    try probe.wait(forText: "key - ")
    #expect(probe.screen.row(1).contains(" 4 keys"), "\(probe.screenshot)")
  }
}
