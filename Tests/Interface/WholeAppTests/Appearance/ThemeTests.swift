import Foundation
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The colors of epochs and nodes are legible and distinct, including for color-blind users.
@Suite struct ThemeTests {
  /// A color in linear RGB, with components from 0 to 1.
  typealias LinearRGB = [Double]

  /// Converts an index in xterm's 6x6x6 color cube (16 to 231), or among its grays, to linear RGB.
  static func linearRGB(_ index: Int16) -> LinearRGB {
    let levels = [0.0, 95, 135, 175, 215, 255]
    let offset = Int(index) - 16
    let gray = Double(8 + 10 * (index - 232))
    return [offset / 36, offset / 6 % 6, offset % 6].map { step in
      let level = (index >= 232 ? gray : levels[step]) / 255
      return level <= 0.04045 ? level / 12.92 : pow((level + 0.055) / 1.055, 2.4)
    }
  }

  static func multiply(_ matrix: [[Double]], _ color: LinearRGB) -> [Double] {
    matrix.map { row in zip(row, color).map { $0 * $1 }.reduce(0, +) }
  }

  static func luminance(_ color: LinearRGB) -> Double { multiply([[0.2126, 0.7152, 0.0722]], color)[0] }

  /// Returns the WCAG 2 contrast ratio, from 1 to 21.
  static func contrast(_ a: LinearRGB, _ b: LinearRGB) -> Double {
    let dark = min(luminance(a), luminance(b))
    let bright = max(luminance(a), luminance(b))
    return (bright + 0.05) / (dark + 0.05)
  }

  /// Converts a color to CIE L*a*b*, using the sRGB white point (D65).
  static func lab(_ color: LinearRGB) -> [Double] {
    let toXYZ = [
      [0.4124564, 0.3575761, 0.1804375], [0.2126729, 0.7151522, 0.0721750],
      [0.0193339, 0.1191920, 0.9503041],
    ]
    let f = zip(multiply(toXYZ, color), [0.95047, 1, 1.08883]).map { value, white in
      let ratio = value / white
      return ratio > 0.008856 ? cbrt(ratio) : 7.787 * ratio + 16.0 / 116
    }
    return [116 * f[1] - 16, 500 * (f[0] - f[1]), 200 * (f[1] - f[2])]
  }

  /// Returns the CIE76 color difference.
  static func distance(_ a: LinearRGB, _ b: LinearRGB) -> Double {
    sqrt(zip(lab(a), lab(b)).map { ($0 - $1) * ($0 - $1) }.reduce(0, +))
  }

  /// Linear RGB matrices that simulate color blindness at severity 1.0, from Machado, Oliveira and Fernandes
  /// (2009).
  static let visionTypes: [(name: String, matrix: [[Double]])] = [
    ("normal", [[1, 0, 0], [0, 1, 0], [0, 0, 1]]),
    (
      "protanopia",
      [[0.152286, 1.052583, -0.204868], [0.114503, 0.786281, 0.099216], [-0.003882, -0.048116, 1.051998]]
    ),
    (
      "deuteranopia",
      [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.011820, 0.042940, 0.968881]]
    ),
  ]

  @Test func `the color math matches known reference values`() {
    #expect(abs(Self.contrast([0, 0, 0], [1, 1, 1]) - 21) < 0.001)
    let white = Self.lab([1, 1, 1])
    #expect(abs(white[0] - 100) < 0.01 && abs(white[1]) < 0.01 && abs(white[2]) < 0.01)
    // sRGB red is L* 53.24, a* 80.09, b* 67.20.
    #expect(zip(Self.lab([1, 0, 0]), [53.24, 80.09, 67.20]).allSatisfy { abs($0 - $1) < 0.05 })
    for vision in Self.visionTypes {
      #expect(
        Self.multiply(vision.matrix, [1, 1, 1]).allSatisfy { abs($0 - 1) < 0.0001 },
        "\(vision.name) preserves white")
    }
  }

  /// Green, amber and red mean states, which leaves too few hues for all six to differ without full color
  /// vision. What matters most is that consecutive terms do.
  @Test(arguments: [
    (Palette.Variant.dark, 0.0, 6.1, 35.0), (.light, 1.0, 4.5, 26.0),
  ])
  func `identity colors are legible, and neighbors differ with every kind of color vision`(
    _ column: Palette.Variant, _ background: Double, _ minContrast: Double, _ minDistance: Double
  ) {
    let indexes = (0..<6).map { Palette(column).identityColor($0).foreground }
    #expect(Set(indexes).count == 6)
    for index in indexes {
      let contrast = Self.contrast(Self.linearRGB(index), Array(repeating: background, count: 3))
      #expect(contrast >= minContrast, "color \(index) has a contrast of \(contrast)")
    }
    for vision in Self.visionTypes {
      let perceivedColors = indexes.map { index in
        Self.multiply(vision.matrix, Self.linearRGB(index)).map { min(1, max(0, $0)) }
      }
      for a in 0..<6 {
        for b in a + 1..<6 {
          let distance = Self.distance(perceivedColors[a], perceivedColors[b])
          let required = b == a + 1 || b - a == 5 ? minDistance : vision.name == "normal" ? 26 : 10
          #expect(distance >= required, "\(indexes[a]) and \(indexes[b]) for \(vision.name): \(distance)")
        }
      }
    }
  }

  @Test(arguments: [Palette.Variant.dark, .light])
  func `the writes' hues are legible, mean no state, and differ with every kind of color vision`(
    _ variant: Palette.Variant
  ) {
    let palette = Palette(variant)
    let hues = (0..<3).compactMap(palette.writeColor)
    let states = [Role.good, .waiting, .bad, .selection, .muted].map(palette.style)
    func distance(_ first: Style, _ second: Style, vision: Int) -> Double {
      let colors = [first, second].map { style in
        Self.multiply(Self.visionTypes[vision].matrix, Self.linearRGB(style.foreground)).map {
          min(1, max(0, $0))
        }
      }
      return Self.distance(colors[0], colors[1])
    }
    #expect(hues.count == 3)
    for (index, hue) in hues.enumerated() {
      #expect(Self.contrast(of: hue, in: variant) >= 4.5, "\(hue)")
      for state in states { #expect(distance(hue, state, vision: 0) >= 30, "\(hue) and \(state)") }
      for other in hues[..<index] {
        for vision in Self.visionTypes.indices {
          #expect(distance(hue, other, vision: vision) >= 40, "\(hue) and \(other)")
        }
      }
    }
  }

  /// Returns the contrast of a style, in a terminal with typical default colors.
  static func contrast(of style: Style, in variant: Palette.Variant) -> Double {
    let (ink, paper): (Int16, Int16) = variant == .dark ? (252, 234) : (235, 231)
    return contrast(
      linearRGB(style.foreground < 0 ? ink : style.foreground),
      linearRGB(style.background < 0 ? paper : style.background))
  }

  @Test(arguments: [Palette.Variant.dark, .light])
  func `text is legible on every tint and tile`(_ variant: Palette.Variant) {
    let palette = Palette(variant)
    let inks = Role.allCases.map(palette.style) + (0..<6).map(palette.identityColor)
    let backgrounds = (0..<3).compactMap(palette.tint) + [palette.neutralFill.background]
    var styles = backgrounds.flatMap { background in inks.map { palette.text($0, on: background) } }
    styles += [palette.keyCap, palette.barKey, palette.neutralFill, palette.grayed(palette.neutralFill)]
    styles +=
      [Role.muted, .good, .waiting, .bad, .selection].map(palette.style) + inks.map(palette.quietFill)
    for style in styles { #expect(Self.contrast(of: style, in: variant) >= 4.5, "\(style)") }
  }

  @Test func `no identity color can be mistaken for the playhead or an error`() {
    for column in [Palette.Variant.dark, .light, .eightColor, .eightColorLight] {
      let palette = Palette(column)
      let colors = Set((0..<6).map { palette.identityColor($0).foreground })
      for role in [Role.accent, .bad, .waiting] {
        #expect(!colors.contains(palette.style(role).foreground), "\(column) \(role)")
      }
      guard column == .dark || column == .light else { continue }
      let errorColor = Self.linearRGB(palette.style(.bad).foreground)
      for color in colors {
        #expect(
          Self.distance(Self.linearRGB(color), errorColor) >= 55,
          "\(column): \(color) is too close to the error color")
      }
    }
  }

  /// In xterm's eight colors, white and yellow on white have a contrast below 1.3, and cyan has 1.9.
  @Test func `the eight-color light theme never uses yellow or white text`() {
    let palette = Palette(.eightColorLight)
    for role in Role.allCases {
      #expect(![3, 7].contains(palette.style(role).foreground), "\(role)")
    }
    #expect(!(0..<6).contains { [3, 7].contains(palette.identityColor($0).foreground) })
    let capabilities = Capabilities(colors: .eight)
    #expect(Theme(capabilities, isLight: true).palette.variant == .eightColorLight)
    #expect(Theme(capabilities, isLight: false).palette.variant == .eightColor)
    var settings = Settings()
    for (name, column) in [
      (Palette.Name.light, Palette.Variant.eightColorLight), (.dark, .eightColor), (.mono, .mono),
    ] {
      settings.theme = name
      #expect(Theme(capabilities, isLight: false).applying(settings).palette.variant == column)
    }
    #expect(Theme(.mono).applying(settings).palette.variant == .mono)
  }

  @Test(arguments: [Palette.Variant.dark, .light], 0..<3)
  func `a partition's tint has a hue, unlike a name's background`(_ variant: Palette.Variant, _ side: Int)
    throws
  {
    let tint = try #require(Palette(variant).tint(ofSide: side))
    #expect((16...231).contains(tint) && Set(Self.linearRGB(tint)).count > 1)
  }
}
