import TUI
import Testing

@Suite struct CapabilitiesTests {
  /// The inputs to detection, and the expected result.
  struct Row: Sendable, CustomTestStringConvertible {
    let environment: [String: String]
    let colorCount: Int
    var overrides = Capabilities.Overrides()
    let colors: Capabilities.ColorDepth
    let glyphs: GlyphLevel
    var testDescription: String { "\(environment) \(colorCount) \(overrides)" }
  }

  typealias Overrides = Capabilities.Overrides
  static let utf8 = ["TERM": "xterm-256color", "LANG": "en_US.UTF-8"]

  static let table = [
    Row(environment: utf8, colorCount: 256, colors: .palette256, glyphs: .braille),
    Row(environment: utf8, colorCount: 16, colors: .eight, glyphs: .braille),
    Row(environment: utf8, colorCount: 8, colors: .eight, glyphs: .braille),
    Row(environment: utf8, colorCount: 88, colors: .eight, glyphs: .braille),
    Row(environment: utf8, colorCount: 0x10000, colors: .eight, glyphs: .braille),
    Row(environment: utf8, colorCount: 0, colors: .none, glyphs: .braille),
    Row(environment: utf8, colorCount: 0x1000000, colors: .palette256, glyphs: .braille),
    Row(environment: [:], colorCount: 256, colors: .palette256, glyphs: .braille),
    // Any nonempty NO_COLOR disables color, unless an override turns it back on.
    Row(environment: ["NO_COLOR": "1"], colorCount: 256, colors: .none, glyphs: .braille),
    Row(environment: ["NO_COLOR": "0"], colorCount: 256, colors: .none, glyphs: .braille),
    Row(environment: ["NO_COLOR": ""], colorCount: 256, colors: .palette256, glyphs: .braille),
    Row(
      environment: ["NO_COLOR": "1"], colorCount: 256, overrides: Overrides(colors: .palette256),
      colors: .palette256,
      glyphs: .braille),
    Row(
      environment: utf8, colorCount: 256, overrides: Overrides(colors: .eight), colors: .eight,
      glyphs: .braille),
    Row(
      environment: utf8, colorCount: 8, overrides: Overrides(colors: .palette256), colors: .eight,
      glyphs: .braille),
    Row(
      environment: utf8, colorCount: 0, overrides: Overrides(colors: .eight), colors: .none,
      glyphs: .braille),
    // LC_ALL takes precedence over LC_CTYPE, and then LANG. Empty values are skipped.
    Row(
      environment: ["LC_ALL": "C", "LANG": "C.UTF-8"], colorCount: 256, colors: .palette256, glyphs: .ascii),
    Row(environment: ["LC_ALL": "", "LANG": "C.UTF-8"], colorCount: 8, colors: .eight, glyphs: .braille),
    Row(
      environment: ["LC_CTYPE": "de_DE.utf8", "LANG": "C"], colorCount: 8, colors: .eight, glyphs: .braille),
    Row(environment: ["LANG": "POSIX"], colorCount: 8, colors: .eight, glyphs: .ascii),
    Row(environment: ["LANG": "de_DE.ISO-8859-1"], colorCount: 8, colors: .eight, glyphs: .ascii),
    Row(environment: ["LANG": "sr_RS.UTF-8@latin"], colorCount: 8, colors: .eight, glyphs: .braille),
    // Legacy terminals default to ASCII, unless overridden.
    Row(environment: ["TERM": "linux", "LANG": "C.UTF-8"], colorCount: 8, colors: .eight, glyphs: .ascii),
    Row(environment: ["TERM": "vt100", "LANG": "C.UTF-8"], colorCount: 0, colors: .none, glyphs: .ascii),
    Row(
      environment: ["TERM": "linux"], colorCount: 8, overrides: Overrides(glyphs: .plain), colors: .eight,
      glyphs: .plain),
    Row(
      environment: ["LC_ALL": "C"], colorCount: 8, overrides: Overrides(glyphs: .braille), colors: .eight,
      glyphs: .braille),
    Row(
      environment: utf8, colorCount: 256, overrides: Overrides(glyphs: .ascii), colors: .palette256,
      glyphs: .ascii),
  ]

  @Test(arguments: table) func `colors and glyphs depend on the overrides, the environment and terminfo`(
    _ row: Row
  ) {
    let detected = Capabilities(
      environment: row.environment, terminfoColorCount: row.colorCount, isLocaleUTF8: false,
      overrides: row.overrides)
    #expect(detected == Capabilities(colors: row.colors, glyphs: row.glyphs))
  }
}
