import TUI

/// The colors that a terminal would supply: a default foreground and background, and a 256-color palette.
struct ColorScheme {
  /// A style with its colors looked up, and with `reverse` and `dim` applied. Colors are `#rrggbb`.
  struct Appearance: Encodable {
    let foreground: String
    let background: String
    let isBold: Bool
    let isUnderlined: Bool
  }

  /// Red, green and blue, each from 0 to 255.
  private typealias Color = [Int]

  private let foreground: Color
  private let background: Color

  init(isLight: Bool) {
    foreground = isLight ? [31, 35, 40] : [220, 220, 220]
    background = isLight ? [255, 255, 255] : [16, 18, 24]
  }

  func appearance(of style: Style) -> Appearance {
    var ink = Self.color(at: Int(style.foreground)) ?? foreground
    var paper = Self.color(at: Int(style.background)) ?? background
    if style.attributes.contains(.reverse) { swap(&ink, &paper) }
    if style.attributes.contains(.dim) { ink = zip(ink, paper).map { ($0 + $1) / 2 } }
    return Appearance(
      foreground: Self.hex(ink), background: Self.hex(paper), isBold: style.attributes.contains(.bold),
      isUnderlined: style.attributes.contains(.underline))
  }

  /// The first 16 colors of the palette, which every terminal chooses for itself.
  private static let ansiColors = [
    0x000000, 0xCD3131, 0x0DBC79, 0xE5E510, 0x2472C8, 0xBC3FBC, 0x11A8CD, 0xE5E5E5,
    0x666666, 0xF14C4C, 0x23D18B, 0xF5F543, 0x3B8EEA, 0xD670D6, 0x29B8DB, 0xFFFFFF,
  ]

  /// Looks up xterm's palette: the ANSI colors, a 6×6×6 cube, and 24 grays. Returns nil for the default.
  private static func color(at index: Int) -> Color? {
    switch index {
    case 0..<16: [16, 8, 0].map { ansiColors[index] >> $0 & 0xFF }
    case 16..<232: [36, 6, 1].map { cubeLevels[(index - 16) / $0 % 6] }
    case 232..<256: Color(repeating: 8 + 10 * (index - 232), count: 3)
    default: nil
    }
  }

  private static let cubeLevels = [0, 95, 135, 175, 215, 255]

  private static func hex(_ color: Color) -> String {
    "#" + color.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }
}
