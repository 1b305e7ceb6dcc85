import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// On every common terminal type, netsplit draws, responds to keys and resizes, and restores the terminal
/// however it exits.
@Suite(.long, .timeLimit(.minutes(10))) struct TerminalsTests {
  /// A terminal type and locale, and the features we expect it to have.
  struct Kind: CustomTestStringConvertible, Sendable {
    let name: String
    var locale = "C.UTF-8"
    /// Whether it has an alternate screen. Without one, the shell continues below netsplit's last frame.
    var hasAlternateScreen = true
    var hasMouse = true
    var isASCII = false
    var testDescription: String { "\(name) \(locale)" }

    func makeHome() throws -> Home {
      let directColorVariables =
        name == DirectColorTerminfo.name ? try DirectColorTerminfo.environment() : [:]
      return try Home(["TERM": name, "LC_ALL": locale].merging(directColorVariables) { $1 })
    }
  }

  static let kinds = [
    Kind(name: "xterm-256color"), Kind(name: "xterm-direct"), Kind(name: "xterm"),
    Kind(name: "screen"), Kind(name: "screen-256color"), Kind(name: "tmux-256color"),
    Kind(name: "linux", hasAlternateScreen: false, hasMouse: false, isASCII: true),
    Kind(name: "vt100", hasAlternateScreen: false, hasMouse: false, isASCII: true),
    Kind(name: "xterm-256color", locale: "C", isASCII: true),
  ].filter { isLinux || $0.name != DirectColorTerminfo.name }  // RGB colors need ncurses 6.1.
  static let traits = VirtualTerminal.Traits(background: "rgb:0000/0000/0000", supportsSync: true)

  @Test(arguments: kinds)
  func `drawing, keys and resizing work`(_ kind: Kind) throws {
    let pty = try kind.makeHome().launch(["play", "udp-and-tcp", "--idle"], traits: Self.traits)
    try pty.wait(forText: "Press Space to play")
    #expect(pty.screen.reportsMouse == kind.hasMouse)
    #expect(pty.screen.isOnAlternateScreen == kind.hasAlternateScreen)
    try pty.type(":", until: "What you can do")
    try pty.type("speed 1\r", until: "Speed x1:")
    try pty.type(" ", until: "Playing")
    pty.resize(Size(90, 26))
    try pty.wait(for: "a frame at 90x26") { screen in
      screen.row(0).contains("Playing") && screen.row(25).contains("help")
    }
    try pty.type(" ", until: "Paused  ")
    #expect(pty.screen.unknownSequences == [])
    if kind.isASCII { #expect(pty.received.allSatisfy { $0 < 128 }) }
    pty.send("\u{3}")
    #expect(try pty.exitStatus() == .exited(0))
    #expect(pty.screen.unrestoredState == [] && !pty.screen.isOnAlternateScreen)
  }

  /// A way to exit. `suspend` presses Ctrl-Z, resumes with `fg`, and then presses Ctrl-C.
  enum ExitMethod: CaseIterable, CustomTestStringConvertible {
    case leave, controlC, suspend
    case terminate, hangup, interrupt, segfault, abort

    var signal: Int32? {
      switch self {
      case .leave, .controlC, .suspend: nil
      case .terminate: SIGTERM
      case .hangup: SIGHUP
      case .interrupt: SIGINT
      case .segfault: SIGSEGV
      case .abort: SIGABRT
      }
    }

    var testDescription: String { "\(self)" }
  }

  @Test(arguments: Sample.of(kinds, every: 3), ExitMethod.allCases)
  func `every way of exiting restores the terminal`(_ kind: Kind, _ method: ExitMethod) throws {
    let (shell, modes) = try kind.makeHome().launchFromShell(
      "play udp-and-tcp --idle", then: method == .suspend ? "; echo stopped; read go; fg" : "",
      traits: Self.traits)
    try shell.wait(forText: "Press Space to play")
    try shell.settle()
    let enabledModes = shell.screen.enabledModes
    func expectRestored() {
      #expect(shell.screen.unrestoredState == [], "\(shell.screenshot)")
      #expect(shell.modes == modes, "the terminal modes weren't restored")
      if kind.hasAlternateScreen { shell.expectRestored(modes) }
    }
    switch method {
    case .leave:
      try shell.leaveRun()
      try shell.wait(forText: "ended 0")
    case .controlC: try shell.type("\u{3}", until: "ended 0")
    case .suspend:
      try shell.type("\u{1A}", until: "stopped")
      expectRestored()
      shell.resize(Size(90, 26))
      shell.send("\n")
      try shell.wait(for: "a frame after resuming") {
        $0.row(25).contains("help") && !$0.text.contains("stopped")
      }
      try shell.settle()
      #expect(shell.screen.enabledModes == enabledModes)
      try shell.type("\u{3}", until: "ended 0")
    default:
      let signal = try #require(method.signal)
      kill(try shell.child(), signal)
      try shell.wait(forText: "ended \(128 + signal)")
    }
    expectRestored()
    let lastLine = try #require(shell.screen.rows.last { $0.hasPrefix("ended") })
    #expect(lastLine.trimmed.count <= 9, "leftover text follows the last line\n\(shell.screenshot)")
  }

  @Test func `turning off the mouse during a resize takes effect`() throws {
    let pty = try Home().launch(["play", "udp-and-tcp", "--idle"])
    try pty.wait(forText: "Press Space to play")
    #expect(pty.screen.reportsMouse)
    try pty.type(":", until: "What you can do")
    try pty.type("set mouse off", until: ":set mouse off")
    pty.signal(SIGSTOP)
    pty.resize(Size(90, 26))
    pty.send("\r")
    pty.signal(SIGCONT)
    try pty.wait(for: "a redrawn frame") {
      $0.row(25).contains("help") && !$0.text.contains(":set mouse off")
    }
    try pty.settle()
    #expect(!pty.screen.reportsMouse)
  }

  /// The four inputs that can determine the theme, and the expected result.
  struct ThemeCase: CustomTestStringConvertible, Sendable {
    var flag: String?
    var configuration: String?
    /// The background color that the terminal reports.
    var background: String?
    /// The value of `COLORFGBG`.
    var environment: String?
    let isLight: Bool

    var testDescription: String {
      let settings = "flag \(flag ?? "-"), config \(configuration ?? "-")"
      return "\(settings), terminal \(background ?? "-"), \(environment ?? "-")"
    }
  }

  static let themes = [
    ThemeCase(isLight: false), ThemeCase(environment: "0;15", isLight: true),
    ThemeCase(background: "rgb:ffff/ffff/ffff", isLight: true),
    ThemeCase(background: "rgb:1e1e/1e1e/2e2e", environment: "0;15", isLight: false),
    ThemeCase(configuration: "dark", background: "rgb:ffff/ffff/ffff", isLight: false),
    ThemeCase(configuration: "light", background: "rgb:0000/0000/0000", environment: "15;0", isLight: true),
    ThemeCase(flag: "dark", configuration: "light", background: "rgb:ffff/ffff/ffff", isLight: false),
    ThemeCase(flag: "light", configuration: "dark", background: "rgb:0000/0000/0000", isLight: true),
  ]

  @Test(arguments: themes)
  func `the theme comes from the option, the config, the terminal or COLORFGBG, in that order`(
    _ theme: ThemeCase
  ) throws {
    let home = try Home(theme.environment.map { ["COLORFGBG": $0] } ?? [:])
    if let name = theme.configuration {
      let folder = "\(home.folder)/config/netsplit"
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      _ = try home.write("config/netsplit/config", "theme \(name)\n")
    }
    let arguments = ["play", "udp-and-tcp", "--idle"] + (theme.flag.map { ["--theme", $0] } ?? [])
    let pty = try Pty.respondingInTime {
      try home.launch(arguments, traits: VirtualTerminal.Traits(background: theme.background))
    }
    try pty.wait(forText: "Press Space to play")
    // The accent is color 25 in the light theme and 81 in the dark one.
    let colors = Set(pty.screen.cells.map(\.style.foreground))
    #expect(colors.contains(25) == theme.isLight && colors.contains(81) == !theme.isLight)
    // With nothing to go on, no text may depend on the terminal's own colors.
    let isGuess = [theme.flag, theme.configuration, theme.background, theme.environment].allSatisfy {
      $0 == nil
    }
    let text = pty.screen.cells.filter { $0.scalar != " " }
    #expect(text.allSatisfy { $0.style.foreground >= 0 && $0.style.background >= 0 } == isGuess)
  }

  /// A deterministic random source for a worst-case stream of mouse events and window resizes.
  struct Flood {
    private var state: UInt64 = 20_261_125

    /// Returns a number in `0..<count` from a linear congruential generator.
    mutating func next(below count: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % count
    }

    /// Returns a random SGR mouse report. It avoids the footer, where a click could quit the program.
    mutating func mouseReport(in size: Size) -> String {
      let button = [0, 0, 32, 32, 32, 32, 32, 64, 65, 1, 2, 35, 66][next(below: 13)]
      let coordinates = "\(next(below: size.width + 20) + 1);\(next(below: size.height - 1) + 1)"
      return "\u{1B}[<\(button);\(coordinates)\(next(below: 4) == 0 ? "m" : "M")"
    }
  }

  @Test
  func `a flood of mouse and resize events draws few frames and leaves no artifacts`() throws {
    let home = try Home()
    let (shell, modes) = try home.launchFromShell("play heartbeat-failover --idle", traits: Self.traits)
    try shell.wait(forText: "Press Space to play")
    let initialFrameCount = shell.screen.synchronizedUpdateCount
    var flood = Flood()
    var size = Size(100, 30)
    var eventCount = 0
    for _ in 0..<400 {
      if flood.next(below: 8) == 0 {
        size = Size(1 + flood.next(below: 160), 2 + flood.next(below: 50))
        // Drain the input first, or a click meant for the old size could land on the new footer.
        try shell.waitUntilInputIsRead()
        shell.resize(size)
        eventCount += 1
      }
      let count = 1 + flood.next(below: 20)
      shell.send((0..<count).map { _ in flood.mouseReport(in: size) }.joined())
      eventCount += count
      try shell.readAvailableOutput()
    }
    #expect(eventCount > 4000)
    try shell.waitUntilInputIsRead()
    shell.resize(Size(100, 30))
    // One at a time, because Esc cancels a key that's slow.
    for _ in 0..<2 {
      try shell.settle()
      shell.send(Pty.escape)
    }
    try shell.settle()
    try shell.wait(for: "a redrawn frame") { $0.row(29).contains("help") }
    try shell.type(":the last keys", until: "the last keys")
    #expect(
      shell.screen.synchronizedUpdateCount - initialFrameCount < eventCount / 4,
      "\(shell.screen.synchronizedUpdateCount) frames for \(eventCount) events")
    let cellsBefore = shell.screen.cells
    let clearCount = shell.screen.clearCount
    let screenshotBefore = shell.screenshot
    shell.send("\u{C}")
    try shell.wait(for: "a repaint") { $0.clearCount > clearCount && $0.text.contains("the last keys") }
    try shell.settle()
    let cellsAfter = shell.screen.cells
    let isUnchanged = zip(cellsBefore, cellsAfter).allSatisfy { $0.scalar == $1.scalar || $1.scalar == " " }
    #expect(isUnchanged, "before:\n\(screenshotBefore)\nafter:\n\(shell.screenshot)")
    try shell.type("\u{3}", until: "ended 0")
    #expect(shell.screen.unrestoredState == [] && !shell.screen.isOnAlternateScreen && shell.modes == modes)
  }

  @Test
  func `a stalled terminal blocks neither the run nor input`() throws {
    let home = try Home()
    let pty = try home.launch(["play", "heartbeat-failover", "--idle"], size: Size(200, 60))
    try pty.type(":speed 1\r", until: "Speed x1:")
    try pty.type(" ", until: "Playing")
    for _ in 0..<50 { pty.send("\u{C}") }
    usleep(1_500_000)
    pty.send("2c")
    for _ in 0..<6000 where !(try home.recording().contains(" crash n2\n")) { usleep(10_000) }
    #expect(try home.recording().contains(" crash n2\n"))
    try pty.wait(for: "the newest frame") {
      $0.text.contains("crashed") && ($0.displayedMilliseconds ?? 0) >= 1500
    }
    try pty.type(" ", until: "Paused  ")
    #expect(pty.screen.unknownSequences == [])
  }
}
