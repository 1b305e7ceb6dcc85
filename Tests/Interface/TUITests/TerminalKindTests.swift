import TUI
import Testing

@Suite struct TerminalKindTests {
  @Test(arguments: [
    ("xterm-256color", false), ("vt100", true), ("vt220", true), ("vte-256color", false), ("linux", true),
    ("linux-16color", true), ("tmux-256color", false), ("", false),
  ])
  func `legacy terminals are recognized by name`(_ name: String, _ isOld: Bool) {
    #expect(TerminalKind(environment: ["TERM": name]).isLegacy == isOld)
  }

  @Test(arguments: [
    ("xterm-256color", true), ("xterm-direct", true), ("xterm-kitty", true), ("rxvt-unicode", true),
    ("tmux-256color", true), ("screen", true), ("linux", false), ("vt100", false), ("dumb", false),
    ("cons25", false),
  ])
  func `xterm-like terminals are recognized by name`(_ name: String, _ isLikeXterm: Bool) {
    #expect(TerminalKind(environment: ["TERM": name]).isXtermLike == isLikeXterm)
  }

  @Test func `modes aren't queried on Apple Terminal, multiplexers or the Linux console`() {
    #expect(TerminalKind(environment: ["TERM": "xterm"]).supportsModeQueries)
    #expect(
      !TerminalKind(environment: ["TERM": "xterm", "TERM_PROGRAM": "Apple_Terminal"]).supportsModeQueries)
    #expect(TerminalKind(environment: ["TERM": "xterm", "TERM_PROGRAM": "Apple_Terminal"]).isXtermLike)
    for name in ["tmux-256color", "screen.xterm-256color", "linux"] {
      #expect(!TerminalKind(environment: ["TERM": name]).supportsModeQueries)
    }
  }

  @Test(arguments: [
    ("xterm-256color", true, true), ("xterm-mono", false, true), ("screen", false, true),
    ("alacritty", true, true), ("alacritty", false, false), ("linux", true, false), ("vt100", true, false),
    ("ansi", true, false),
  ])
  func `mouse support is detected from the name or terminfo`(
    _ name: String, _ inTerminfo: Bool, _ expected: Bool
  ) {
    #expect(TerminalKind(environment: ["TERM": name]).supportsMouse(inTerminfo: inTerminfo) == expected)
  }
}

@Suite struct BackgroundTests {
  @Test(arguments: [
    (0xFFFFFF, Background.light), (0, .dark), (0xFDF6E3, .light), (0x002B36, .dark), (0x1E1E2E, .dark),
    (0x0000FF, .dark), (0x00FF00, .light), (0x7F7F7F, .dark), (0x808080, .light),
  ])
  func `a background is light if its luma is above 50 percent`(_ rgb: Int, _ expected: Background) {
    #expect(Background(rgb: rgb) == expected)
  }

  @Test(
    arguments: [
      (nil, "", nil), (nil, "0;15", .light), (nil, "0;default;7", .light), (nil, "15;0", .dark),
      (nil, "nonsense", nil), (0xFFFFFF, "15;0", .light), (0, "0;15", .dark),
    ] as [(Int?, String, Background?)])
  func `the reported background takes precedence over COLORFGBG`(
    _ rgb: Int?, _ variable: String, _ expected: Background?
  ) {
    #expect(Background(reportedColor: rgb, environment: ["COLORFGBG": variable]) == expected)
    #expect(Background(reportedColor: rgb, environment: [:]) == (rgb == nil ? nil : expected))
  }
}
