/// The colours and characters that the terminal can show. They are chosen once, when the program starts.
package struct Capabilities: Hashable, Sendable {
  package enum Colours: Int, Hashable, Comparable, CaseIterable, Sendable {
    case none, eight, palette256
    package static func < (left: Colours, right: Colours) -> Bool { left.rawValue < right.rawValue }
  }
  /// Choices by option or configuration. They take precedence over the environment.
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

  /// Chooses by the environment and by terminfo.
  ///
  /// - Parameter terminalColours: the number of colours in terminfo; 0 when there are none.
  package init(environment: [String: String], terminalColours: Int, overrides: Overrides = Overrides()) {
    let possible: Colours =
      switch terminalColours {
      case ..<8: .none
      case 256, 0x1000000: .palette256  // 0x1000000 means RGB values, which include the palette
      default: .eight
      }
    let unwanted = environment["NO_COLOR"].map { !$0.isEmpty } ?? false
    colours = min(possible, overrides.colours ?? (unwanted ? .none : possible))
    let plainest = TerminalKind(environment: environment).isOld || !Capabilities.mayUseUnicode(environment)
    glyphs = overrides.glyphs ?? (plainest ? .ascii : .braille)
  }

  /// Whether UTF-8 is possible: the locale names it, or there is no locale and `C.UTF-8` can be tried.
  private static func mayUseUnicode(_ environment: [String: String]) -> Bool {
    let settings = ["LC_ALL", "LC_CTYPE", "LANG"].compactMap { environment[$0] }
    guard let locale = settings.first(where: { !$0.isEmpty })?.lowercased() else { return true }
    return locale.hasSuffix("utf-8") || locale.hasSuffix("utf8") || locale.contains("utf-8@")
  }
}
