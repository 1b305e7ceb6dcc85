import Sampling
import TUI
import TestSupport
import Testing

/// Starts `terminal-probe` on a pseudo-terminal and waits for its first frame.
func startProbe(
  _ environment: [String: String] = [:], size: Size = Size(80, 24), arguments: [String] = []
) throws -> Pty {
  let probe = try Pty([BuiltProgram.path("terminal-probe")] + arguments, environment: environment, size: size)
  try probe.wait(forText: "ready")
  return probe
}

/// Drawing frames on a range of terminal types.
@Suite(.timeLimit(.minutes(10))) struct ScreenTests {
  /// An environment, and the capabilities that should be detected in it.
  struct Case: CustomTestStringConvertible, Sendable {
    let environment: [String: String]
    let capabilities: Capabilities
    var unsupportedAttributes: Style.Attributes = []
    var testDescription: String { "\(environment)" }
  }

  static let cases = [
    Case(environment: ["TERM": "xterm-256color"], capabilities: Capabilities()),
    Case(environment: ["TERM": "screen-256color"], capabilities: Capabilities()),
    Case(environment: ["TERM": "tmux-256color"], capabilities: Capabilities()),
    Case(environment: ["TERM": "xterm"], capabilities: Capabilities(colors: .eight)),
    Case(
      environment: ["TERM": "linux"], capabilities: Capabilities(colors: .eight, glyphs: .ascii)),
    Case(
      environment: ["TERM": "vt100"], capabilities: Capabilities(colors: .none, glyphs: .ascii),
      unsupportedAttributes: .dim),
    Case(environment: ["LC_ALL": "C"], capabilities: Capabilities(glyphs: .ascii)),
    Case(environment: ["LANG": ""], capabilities: Capabilities()),
    Case(environment: ["LANG": "xx_YY.UTF-8"], capabilities: Capabilities()),
    Case(environment: ["NO_COLOR": "1"], capabilities: Capabilities(colors: .none)),
    Case(environment: ["LINES": "10", "COLUMNS": "20"], capabilities: Capabilities()),
  ]

  @Test(arguments: cases) func `the terminal displays exactly what was drawn`(_ example: Case) throws {
    let probe = try startProbe(example.environment)
    probe.send("w")
    try probe.wait(forText: "turn 20")
    try probe.settle()
    #expect(
      probe.differences(
        from: ProbeScene.canvas(Size(80, 24), example.capabilities, frame: 20),
        ignoring: example.unsupportedAttributes) == [])
    #expect(probe.screen.unknownSequences == [])
    #expect(probe.screen.cursor == Point(2, 1) && probe.screen.showsCursor)
  }

  @Test(.enabled(if: isLinux, "needs ncurses 6.1"))
  func `a direct-color terminal shows the same colors as the palette`() throws {
    let environment = try DirectColorTerminfo.environment()
    let probe = try startProbe(environment)
    try probe.settle()
    #expect(probe.differences(from: ProbeScene.canvas(Size(80, 24), Capabilities()), ignoring: []) == [])
    #expect(String(decoding: probe.received, as: UTF8.self).contains("38:2::255:95:0"))
    #expect(probe.screen.unknownSequences == [])
  }

  @Test(.long, .enabled(if: isLinux, "needs localedef"), arguments: ["UTF-8", "ISO-8859-1"])
  func `a locale whose name has no suffix is drawn in its own character set`(characterSet: String) throws {
    let folder = try TemporaryFolder()
    let build = try ProcessRun([
      "/usr/bin/localedef", "-i", "en_NZ", "-f", characterSet, "\(folder.path)/en_NZ",
    ])
    try #require(build.status == .exited(0), "\(build.errors)")
    let probe = try startProbe(["LOCPATH": folder.path, "LANG": "en_NZ"])
    try probe.settle()
    let expected = Capabilities(glyphs: characterSet == "UTF-8" ? .braille : .ascii)
    #expect(probe.differences(from: ProbeScene.canvas(Size(80, 24), expected), ignoring: []) == [])
    withExtendedLifetime(folder) {}
  }

  @Test func `NO_COLOR disables all color`() throws {
    let probe = try startProbe(["NO_COLOR": "1"])
    #expect(probe.screen.cells.allSatisfy { $0.style.foreground == -1 && $0.style.background == -1 })
  }

  @Test func `each frame is a single write, and nothing else is written`() throws {
    let probe = try startProbe()
    try probe.settle()
    let initialByteCount = probe.received.count
    probe.send("w")
    try probe.wait(forText: "turn 20")
    try probe.settle()
    let byteCount = probe.received.count - initialByteCount
    probe.send("x")
    try probe.wait(forText: "20 frames 20 writes \(byteCount) bytes")
    #expect(byteCount < 20 * 900)
  }

  @Test func `an unchanged frame sends nothing`() throws {
    let probe = try startProbe()
    probe.send("x")
    try probe.wait(forText: "key x")
    try probe.settle()
    let initialByteCount = probe.received.count
    probe.send("u")
    try probe.settle()
    #expect(probe.received.count == initialByteCount)
  }

  @Test(arguments: [Size(100, 30), Size(40, 12), Size(200, 60), Size(1, 1), Size(2, 3)])
  func `resizing redraws immediately`(_ size: Size) throws {
    let probe = try startProbe()
    probe.resize(size)
    probe.resize(Size(90, 25))
    try probe.wait(forText: "key resize-90x25")
    probe.resize(size)
    let corner = size.width > 1 ? "╯" : " "
    try probe.wait(for: "the corner of the box at \(size)") { screen in
      screen.size == size && (corner == " " || screen[size.width - 1, size.height - 1].scalar == "╯")
    }
    probe.resize(Size(80, 24))
    try probe.wait(forText: "key resize-80x24")
    probe.send("q")
    #expect(try probe.exitStatus() == .exited(0))
  }

  @Test func `a repaint clears the screen`() throws {
    let probe = try startProbe()
    let initialClearCount = probe.screen.clearCount
    probe.send("\u{C}")
    try probe.wait(forText: "key ctrl-l")
    #expect(probe.screen.clearCount > initialClearCount)
  }

  @Test func `no keys are lost while the terminal is stalled`() throws {
    let probe = try startProbe(size: Size(200, 60))
    for _ in 0..<40 { probe.send("\u{C}") }  // redraw until the terminal's buffer overflows
    probe.send("q")
    try probe.wait(for: "the program to exit") { !$0.isOnAlternateScreen }
    #expect(try probe.exitStatus() == .exited(0))
  }
}

extension Pty {
  /// Describes each cell that differs from `canvas`, ignoring the probe's status line (row 1) and the
  /// foreground color of blanks.
  func differences(from canvas: Canvas, ignoring unsupportedAttributes: Style.Attributes) -> [String] {
    var result: [String] = []
    for y in 0..<canvas.size.height where y != 1 {
      for x in 0..<canvas.size.width {
        var expected = canvas[Point(x, y)]
        var actual = screen[x, y]
        expected.style.attributes.subtract(unsupportedAttributes)
        if expected.scalar == " " { expected.style.foreground = -1 }
        if actual.scalar == " " { actual.style.foreground = -1 }
        if expected != actual { result.append("(\(x), \(y)): \(actual) instead of \(expected)") }
      }
    }
    return result
  }
}
