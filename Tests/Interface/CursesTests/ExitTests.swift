import Sampling
import TUI
import TestSupport
import Testing

/// However the program exits, it restores the main screen, the cursor and the terminal modes.
@Suite(.timeLimit(.minutes(10))) struct ExitTests {
  /// Runs `command` in a shell that outlives it, with `PROBE` replaced by the probe's path. Returns the shell
  /// and the terminal modes from before the probe started.
  func startInShell(_ command: String) throws -> (Pty, [UInt32]) {
    let program = BuiltProgram.path("terminal-probe")
    let commands = command.replacing("PROBE", with: program)
    let script = "set -m; echo before; read go; \(commands); echo ended $?; read go"
    let shell = try Pty(["/bin/sh", "-c", script], size: Size(120, 40))
    try shell.wait(forText: "before")
    let modes = shell.modes
    shell.send("\n")
    try shell.wait(forText: "ready")
    #expect(shell.screen.isOnAlternateScreen)
    #expect(shell.modes != modes)
    return (shell, modes)
  }

  func expectRestored(_ shell: Pty, _ modes: [UInt32]) {
    #expect(!shell.screen.isOnAlternateScreen && shell.screen.unrestoredState == [])
    #expect(shell.modes == modes)
    #expect(shell.screen.text.hasPrefix("before"))
    #expect(shell.screen.cells.allSatisfy { $0.style == .plain })
  }

  @Test func `quitting restores the terminal`() throws {
    let (shell, modes) = try startInShell("PROBE")
    shell.send("q")
    try shell.wait(forText: "ended 0")
    expectRestored(shell, modes)
    #expect(shell.screen.text.contains("bye"))
  }

  @Test func `standard error is hidden while the screen is open, and printed afterward`() throws {
    let (shell, modes) = try startInShell("PROBE")
    shell.send("e")
    try shell.wait(forText: "key e")
    #expect(!shell.screen.text.contains("stray"))
    shell.send("q")
    try shell.wait(forText: "ended 0")
    expectRestored(shell, modes)
    #expect(shell.screen.text.contains("a stray line\nbye"))
  }

  @Test func `standard error is appended to the log`() throws {
    let log = "/tmp/terminal-probe-\(getpid()).log"
    defer { unlink(log) }
    let (shell, _) = try startInShell("echo earlier > \(log); PROBE \(log)")
    shell.send("eq")
    try shell.wait(forText: "ended 0")
    #expect(!shell.screen.text.contains("earlier"))
    #expect(try ProcessRun(["/bin/cat", log]).output == "earlier\na stray line\n")
  }

  @Test(arguments: [("t", SIGILL), ("i", SIGILL), ("a", SIGABRT), ("s", SIGSEGV)])
  func `a crash restores the terminal and prints its message`(_ key: String, _ signal: Int32) throws {
    let (shell, modes) = try startInShell("PROBE")
    shell.send(key)
    try shell.wait(forText: "ended")
    expectRestored(shell, modes)
    let statuses = signal == SIGILL ? [SIGILL, SIGTRAP] : [signal]  // a trap is SIGTRAP on some processors
    #expect(statuses.contains { shell.screen.text.contains("ended \(128 + $0)") }, "\(shell.screenshot)")
    if key == "t" { #expect(shell.screen.text.contains("Fatal error: the probe was asked to trap")) }
    if key == "i" { #expect(shell.screen.text.contains("Fatal error: Index out of range")) }
  }

  @Test(arguments: [SIGTERM, SIGHUP, SIGINT])
  func `a signal lets the program clean up before it exits`(_ number: Int32) throws {
    let probe = try startProbe()
    probe.signal(number)
    #expect(try probe.exitStatus() == .killed(by: number))
    #expect(!probe.screen.isOnAlternateScreen && probe.screen.unrestoredState == [])
    #expect(probe.screen.text.contains("finished"))
  }

  @Test(arguments: ["exec PROBE", "trap '' HUP; exec PROBE"])
  func `closing the window terminates the program`(_ command: String) throws {
    let commands = command.replacing("PROBE", with: BuiltProgram.path("terminal-probe"))
    let probe = try Pty(["/bin/sh", "-c", commands])
    try probe.wait(forText: "ready")
    probe.hangUp()
    #expect(try probe.exitStatus() == .killed(by: SIGHUP))
  }

  @Test(.long) func `a second SIGTERM kills a hung program`() throws {
    let probe = try startProbe()
    let modes = probe.modes
    probe.send("H")
    try probe.settle()
    probe.signal(SIGTERM)
    try probe.settle(seconds: 3.1)
    #expect(probe.screen.isOnAlternateScreen)
    probe.signal(SIGTERM)
    #expect(try probe.exitStatus() == .killed(by: SIGTERM))
    #expect(!probe.screen.isOnAlternateScreen && probe.screen.unrestoredState == [])
    #expect(probe.modes != modes)
  }

  @Test func `SIGTERM works while the terminal is stalled`() throws {
    let probe = try startProbe(size: Size(200, 60))
    for _ in 0..<100 { probe.send("\u{C}") }  // redraw until the terminal's buffer overflows
    probe.signal(SIGTERM)
    #expect(try probe.exitStatus(reading: false) == .killed(by: SIGTERM))
  }

  @Test func `Ctrl-Z returns to the shell, and fg redraws the screen`() throws {
    let (shell, modes) = try startInShell("PROBE; echo stopped; read go; fg")
    shell.send("\u{1A}")
    try shell.wait(forText: "stopped")
    expectRestored(shell, modes)
    shell.resize(Size(90, 26))
    shell.send("\n")
    try shell.wait(forText: "key ctrl-z")
    #expect(shell.screen.isOnAlternateScreen)
    try shell.settle()
    var expected = ProbeScene.canvas(Size(90, 26), Capabilities())
    expected.cursor = nil
    #expect(shell.differences(from: expected, ignoring: []) == [])
    shell.send("q")
    try shell.wait(forText: "ended 0")
    expectRestored(shell, modes)
  }

  @Test func `the screen is restored after an uncatchable SIGSTOP`() throws {
    let (shell, modes) = try startInShell("PROBE; echo stopped; read go; fg")
    let probe = try shell.child()
    kill(probe, SIGSTOP)
    try shell.wait(forText: "stopped")
    shell.send("\n")
    try shell.wait(forText: "key resize-120x40")
    try shell.settle()
    #expect(shell.differences(from: ProbeScene.canvas(Size(120, 40), Capabilities()), ignoring: []) == [])
    shell.send("q")
    try shell.wait(forText: "ended 0")
    expectRestored(shell, modes)
  }

  @Test func `SIGTSTP behaves like Ctrl-Z`() throws {
    let (shell, modes) = try startInShell("PROBE; echo stopped; read go; fg")
    kill(try shell.child(), SIGTSTP)
    try shell.wait(forText: "stopped")
    expectRestored(shell, modes)
    shell.send("\n")
    try shell.wait(forText: "key ctrl-z")
    shell.send("q")
    try shell.wait(forText: "ended 0")
  }

  @Test func `killing a suspended program leaves the shell's terminal alone`() throws {
    let (shell, modes) = try startInShell("PROBE; echo stopped; kill %1; kill -CONT %1")
    shell.send("\u{1A}")
    try shell.wait(forText: "finished")
    expectRestored(shell, modes)
  }
}

/// Opening the screen on missing, unusable and unknown terminals.
@Suite(.timeLimit(.minutes(10))) struct OpeningTests {
  @Test func `without a terminal, opening fails and sends no escape sequences`() throws {
    let run = try ProcessRun([BuiltProgram.path("terminal-probe")], environment: ["TERM": "xterm-256color"])
    #expect(run.status == .exited(69))
    #expect(run.output == "no screen: standard input and output are not a terminal\n")
  }

  @Test(arguments: [
    ("dumb", "the terminal type 'dumb' (TERM) cannot move its cursor"),
    ("no-such-terminal", "the terminal type 'no-such-terminal' (TERM) is unknown on this machine"),
    ("", "TERM is not set, so the terminal type is unknown"),
  ])
  func `an unusable terminal type is reported`(_ terminal: String, _ reason: String) throws {
    let probe = try Pty(
      [BuiltProgram.path("terminal-probe")], environment: ["TERM": terminal], size: Size(120, 24))
    #expect(try probe.exitStatus() == .exited(69))
    #expect(probe.screen.text.contains("no screen: \(reason)"), "\(probe.screenshot)")
    #expect(!probe.received.contains(27))
  }

  @Test func `an unknown modern terminal falls back to xterm, with a notice`() throws {
    let probe = try startProbe(["TERM": "xterm-ghostty"], size: Size(120, 24))
    probe.send("q")
    #expect(try probe.exitStatus() == .exited(0))
    #expect(probe.screen.text.contains("'xterm-256color' was used instead"))
  }
}
