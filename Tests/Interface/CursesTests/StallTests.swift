import Sampling
import TUI
import TestSupport
import Testing

/// A terminal that stops reading for a while, such as tmux in scrollback mode or a hung connection.
@Suite(.timeLimit(.minutes(10))) struct StallTests {
  @Test(arguments: [Size(80, 24), Size(200, 60), Size(300, 100)])
  func `keys work during a stall, and the latest frame is drawn afterward`(_ size: Size) throws {
    let log = "/tmp/terminal-probe-stall-\(getpid())-\(size.width).log"
    defer { unlink(log) }
    let probe = try startProbe(size: size, arguments: [log])
    try probe.settle()
    let initialByteCount = probe.received.count
    for _ in 0..<200 { probe.send("\u{C}") }
    probe.send("e")
    // The last key writes to the log, so once that line appears, the probe has handled every key.
    var logText = ""
    for _ in 0..<6000 where logText.isEmpty {
      usleep(10_000)
      logText = (try? ProcessRun(["/bin/cat", log]).output) ?? ""
    }
    #expect(logText == "a stray line\n", "the program is blocked")
    probe.send("-")
    try probe.wait(for: "the latest frame") { $0.row(1).contains("key - ") && $0.row(1).contains("202 keys") }
    try probe.settle()
    #expect(probe.differences(from: ProbeScene.canvas(size, Capabilities()), ignoring: []) == [])
    #expect(probe.screen.unknownSequences == [])
    // Most frames were skipped.
    #expect(
      probe.received.count - initialByteCount < 120_000, "\(probe.received.count - initialByteCount) bytes")
  }

  @Test func `rows changed during a stall are drawn afterward`() throws {
    let probe = try startProbe(size: Size(300, 100))
    try probe.settle()
    let initialByteCount = probe.received.count
    // Each key press draws a different row, and together they overflow the terminal's buffer.
    for _ in 0..<90 { probe.send("k") }
    usleep(300_000)
    try probe.wait(for: "the latest frame") { $0.row(1).contains("90 keys") }
    try probe.settle()
    for index in 0..<90 {
      #expect(probe.screen.row(6 + index).contains("mark \(index) "), "row \(6 + index)")
    }
    #expect(probe.received.count - initialByteCount > 65_536, "the output never filled the terminal's buffer")
  }

  @Test(.long, arguments: ["q", "\u{1A}"])
  func `the user can quit while the terminal is stalled`(_ key: String) throws {
    let probe = try Pty([BuiltProgram.path("terminal-probe")], size: Size(200, 60))
    try probe.wait(forText: "ready")
    for _ in 0..<100 { probe.send("\u{C}") }
    probe.send(key + "q")
    #expect(try probe.exitStatus(reading: false) == .exited(0))
  }

  @Test func `a partly sent frame is finished before the terminal is restored`() throws {
    let probe = try startProbe(size: Size(300, 100))
    try probe.settle()
    for _ in 0..<50 { probe.send("\u{C}") }
    probe.send("q")
    #expect(try probe.exitStatus() == .exited(0))
    #expect(
      probe.screen.unrestoredState == [] && !probe.screen.isOnAlternateScreen
        && probe.screen.unknownSequences == [])
  }
}
