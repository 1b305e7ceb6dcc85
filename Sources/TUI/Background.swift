/// Whether a terminal's background is dark or light, which decides the colours of text.
package enum Background: Hashable, Sendable {
  case dark, light

  /// Decides by the perceived brightness of a colour, given as 0xRRGGBB.
  package init(rgb: Int) {
    let red = rgb >> 16 & 0xFF
    let green = rgb >> 8 & 0xFF
    let blue = rgb & 0xFF
    self = 2 * (2126 * red + 7152 * green + 722 * blue) > 10_000 * 255 ? .light : .dark
  }

  /// Uses the colour that the terminal answered (0xRRGGBB), or else `COLORFGBG` (`0;15` is black on white).
  /// The default is dark.
  package init(answer: Int?, environment: [String: String]) {
    if let answer {
      self.init(rgb: answer)
      return
    }
    let index = environment["COLORFGBG"]?.split(separator: ";").last.flatMap { Int($0) }
    self = index == 7 || index == 15 ? .light : .dark
  }
}
