/// The colors and characters that the terminal can display, detected once at startup.
package struct Capabilities: Hashable, Sendable {
  /// How many colors the terminal can display.
  package enum Colours: Int, Hashable, Comparable, CaseIterable, Sendable {
    case none, eight, palette256
    package static func < (lhs: Colours, rhs: Colours) -> Bool { lhs.rawValue < rhs.rawValue }
  }

  /// Choices from the command line or the settings file, which take precedence over the environment.
  package struct Overrides: Hashable, Sendable {
    package var colours: Colours?
    package var glyphs: GlyphLevel?

    package init(colours: Colours? = nil, glyphs: GlyphLevel? = nil) {
      self.colours = colours
      self.glyphs = glyphs
    }
  }

  package var colours: Colours
  package var glyphs: GlyphLevel

  package init(colours: Colours = .palette256, glyphs: GlyphLevel = .braille) {
    self.colours = colours
    self.glyphs = glyphs
  }

  /// Detects the capabilities from the environment and terminfo. Honors `NO_COLOR`.
  ///
  /// - Parameter terminfoColorCount: The number of colors that terminfo reports, or 0 for none.
  package init(
    environment: [String: String], terminalColours colorCount: Int, overrides: Overrides = Overrides()
  ) {
    let supported: Colours =
      switch colorCount {
      case ..<8: .none
      case 256, 0x1000000: .palette256  // 24-bit color can display the whole palette
      default: .eight
      }
    let prefersNoColor = !environment["NO_COLOR", default: ""].isEmpty
    colours = min(supported, overrides.colours ?? (prefersNoColor ? .none : supported))
    let needsASCII = TerminalKind(environment: environment).isOld || !Capabilities.mayUseUnicode(environment)
    glyphs = overrides.glyphs ?? (needsASCII ? .ascii : .braille)
  }

  /// Whether the locale is UTF-8, or is unset, in which case we can try `C.UTF-8`.
  private static func mayUseUnicode(_ environment: [String: String]) -> Bool {
    let locales = ["LC_ALL", "LC_CTYPE", "LANG"].compactMap { environment[$0] }
    guard let locale = locales.first(where: { !$0.isEmpty })?.lowercased() else { return true }
    return locale.hasSuffix("utf-8") || locale.hasSuffix("utf8") || locale.contains("utf-8@")
  }
}
