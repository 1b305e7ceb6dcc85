/// Whether the terminal's background is dark or light, which determines the text colors.
package enum Background: Hashable, Sendable {
  case dark, light

  /// Classifies a 0xRRGGBB color by its luma, using the Rec. 709 coefficients.
  package init(rgb: Int) {
    let red = rgb >> 16 & 0xFF
    let green = rgb >> 8 & 0xFF
    let blue = rgb & 0xFF
    let luma = 2126 * red + 7152 * green + 722 * blue
    let maxLuma = 10_000 * 255
    self = 2 * luma > maxLuma ? .light : .dark
  }

  /// Uses the 0xRRGGBB color that the terminal reported, if any, and otherwise `COLORFGBG` (where `0;15`
  /// means black on white). Fails if neither says, as through mosh.
  package init?(reportedColor: Int?, environment: [String: String]) {
    if let reportedColor {
      self.init(rgb: reportedColor)
      return
    }
    let paletteIndex = environment["COLORFGBG"]?.split(separator: ";").last.flatMap { Int($0) }
    guard let paletteIndex else { return nil }
    self = paletteIndex == 7 || paletteIndex == 15 ? .light : .dark
  }
}
