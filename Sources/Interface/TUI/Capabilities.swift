/// The colors and characters that the terminal can display, detected once at startup.
package struct Capabilities: Hashable, Sendable {
  /// How many colors the terminal can display.
  package enum ColorDepth: Int, Hashable, Comparable, CaseIterable, Sendable {
    case none, eight, palette256
    package static func < (lhs: ColorDepth, rhs: ColorDepth) -> Bool { lhs.rawValue < rhs.rawValue }
  }

  /// Choices from the command line or the settings file, which take precedence over the environment. `colors`
  /// is still capped at what terminfo reports.
  package struct Overrides: Hashable, Sendable {
    package var colors: ColorDepth?
    package var glyphs: GlyphLevel?

    package init(colors: ColorDepth? = nil, glyphs: GlyphLevel? = nil) {
      self.colors = colors
      self.glyphs = glyphs
    }
  }

  package var colors: ColorDepth
  package var glyphs: GlyphLevel

  package init(colors: ColorDepth = .palette256, glyphs: GlyphLevel = .braille) {
    self.colors = colors
    self.glyphs = glyphs
  }

  /// Detects the capabilities from the environment and terminfo. Honors `NO_COLOR`.
  ///
  /// - Parameters:
  ///   - terminfoColorCount: The number of colors that terminfo reports, or 0 for none.
  ///   - isLocaleUTF8: What the C library reports. A name such as `en_IN` doesn't say.
  package init(
    environment: [String: String], terminfoColorCount: Int, isLocaleUTF8: Bool,
    overrides: Overrides = Overrides()
  ) {
    let supportedDepth: ColorDepth =
      switch terminfoColorCount {
      case ..<8: .none
      case 256, 0x1000000: .palette256  // 24-bit color can display the whole palette
      default: .eight
      }
    let prefersNoColor = !environment["NO_COLOR", default: ""].isEmpty
    colors = min(supportedDepth, overrides.colors ?? (prefersNoColor ? .none : supportedDepth))
    let allowsUnicode = isLocaleUTF8 || Capabilities.localeAllowsUnicode(environment)
    let needsASCII = TerminalKind(environment: environment).isLegacy || !allowsUnicode
    glyphs = overrides.glyphs ?? (needsASCII ? .ascii : .braille)
  }

  /// Whether the locale is unset, or names UTF-8, so that we can try `C.UTF-8`. Over ssh, the client's locale
  /// often isn't installed, and then its name is all that we have.
  private static func localeAllowsUnicode(_ environment: [String: String]) -> Bool {
    let locales = ["LC_ALL", "LC_CTYPE", "LANG"].compactMap { environment[$0] }
    guard let locale = locales.first(where: { !$0.isEmpty })?.lowercased() else { return true }
    return locale.hasSuffix("utf-8") || locale.hasSuffix("utf8") || locale.contains("utf-8@")
  }
}
