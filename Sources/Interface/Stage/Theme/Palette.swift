import TUI

/// The semantic role of a piece of the screen. The palette maps each role to a style.
package enum Role: CaseIterable, Sendable {
  /// Body text, always in the terminal's default foreground color.
  case text
  /// Secondary text, such as field names, times and hints.
  case muted
  /// Whatever should recede: empty slots and rules.
  case faint
  /// Headings, the current time and the playhead.
  case accent
  case frame, focusedFrame
  /// `wire` is an idle link, and `activeWire` is one that's carrying a message.
  case wire, activeWire
  case good, waiting, bad
  /// What the next command would act on.
  case selection
}

/// Maps roles to styles, with a hand-picked set of colors for each kind of terminal.
package struct Palette: Equatable, Sendable {
  /// The color depth and background that a palette is designed for. Even eight-color terminals need a
  /// separate variant for light backgrounds.
  package enum Variant: CaseIterable, Sendable { case dark, light, eightColor, eightColorLight, mono }

  private static let navy: Int16 = 17

  package let variant: Variant
  package init(_ variant: Variant) { self.variant = variant }

  package func style(_ role: Role) -> Style {
    switch variant {
    case .dark: Self.dark(role)
    case .light: Self.light(role)
    case .eightColor: Self.eightColor(role)
    case .eightColorLight: Self.eightColorLight(role)
    case .mono: Self.mono(role)
    }
  }

  /// Returns the color that identifies an epoch or a node. Colors repeat, so always show the number or name
  /// as well.
  package func identityColor(_ index: Int) -> Style {
    let colors: [Int16] =
      switch variant {
      // Green, amber, red and the accent all mean something else.
      case .dark: [110, 69, 116, 177, 225, 144]
      // No reds, because red means `bad`.
      case .light: [20, 26, 29, 126, 18, 58]
      // Red means `bad`, and yellow is the accent.
      case .eightColor: [2, 6, 5, 4]
      // Magenta means `waiting` here, because yellow is unreadable on a light background.
      case .eightColorLight: [4, 6, 2]
      case .mono: [-1]
      }
    let count = colors.count
    return Style(foreground: colors[((index % count) + count) % count])
  }

  /// Returns the color of a write, or nil if the terminal has none to spare.
  ///
  /// None of them means a state, and they differ along the blue-yellow axis, so that they stay apart for
  /// someone who's red-green colorblind.
  func writeColor(_ hue: Int) -> Style? {
    switch variant {
    case .dark: Style(foreground: [69, 218, 186][hue])
    case .light: Style(foreground: [57, 126, 58][hue])
    case .eightColor, .eightColorLight, .mono: nil
    }
  }

  /// The style of a chip or a key cap that has no color of its own.
  package var neutralFill: Style {
    switch variant {
    case .dark: Style(foreground: 253, background: 237)
    case .light: Style(foreground: 235, background: 254)
    case .eightColor, .eightColorLight, .mono: Style(attributes: .bold)
    }
  }

  /// Returns the background color of a side that's cut off, or nil if the terminal has no subtle colors.
  func tint(ofSide side: Int) -> Int16? {
    switch variant {
    case .dark: [Self.navy, 53, 52][side % 3]
    case .light: [195, 230, 194][side % 3]
    case .eightColor, .eightColorLight, .mono: nil
    }
  }

  /// Whether color alone can make a key or a name stand out. If not, it takes a fill.
  var hasSubtleColors: Bool { variant == .dark || variant == .light }

  /// Returns the style of text on a tint or a tile, in a shade that keeps its contrast at 4.5 or more.
  func text(_ style: Style, on background: Int16) -> Style {
    let shade: Int16 =
      switch (variant, style.foreground) {
      case (.dark, 240...246): background == Self.navy ? 246 : 248
      case (.dark, 203) where background != Self.navy: 210
      case (.dark, 69) where background != Self.navy: 75
      case (.light, 242...249): 241
      case (.light, 28): 22
      case (.light, 29): 23
      case (.light, 130): 94
      case (.light, 160): 124
      default: style.foreground
      }
    return Style(foreground: shade, background: background, attributes: style.attributes)
  }

  /// The style of a key's name in a bar, where its place already says that it's a key.
  package var barKey: Style { hasSubtleColors ? style(.accent).adding(.bold) : keyCap }

  /// The style of a key's name in prose, or among a puzzle's moves.
  package var keyCap: Style {
    switch variant {
    case .dark, .light:
      Style(foreground: style(.accent).foreground, background: neutralFill.background, attributes: .bold)
    case .eightColor, .eightColorLight, .mono: Style(attributes: .reverse)
    }
  }

  /// The style of everything behind a dialog.
  package var dimmed: Style {
    switch variant {
    case .dark: Style(foreground: 239)
    case .light: Style(foreground: 250)
    case .eightColor, .eightColorLight, .mono: Style(attributes: .dim)
    }
  }

  /// Returns the style of a cell that's healthy, which has its color in the text instead of the background.
  func quietFill(_ color: Style) -> Style {
    let background = neutralFill.background
    return background < 0 ? color.adding(.reverse) : text(color, on: background)
  }

  /// Returns a style without its color, for whatever a lesson's pause isn't about. It's still readable.
  func grayed(_ original: Style) -> Style {
    let fill = neutralFill.background
    guard fill >= 0 else { return Style(attributes: original.attributes.intersection(.reverse).union(.dim)) }
    if original.background >= 0 || original.attributes.contains(.reverse) {
      return text(style(.muted), on: fill)
    }
    return original.foreground == fill || original == style(.faint) ? original : style(.frame)
  }

  /// Returns a stronger form of a style, for what a callout points at.
  ///
  /// - Parameter canFill: Whether a quiet fill may turn into a bright one.
  func emphasized(_ original: Style, canFill: Bool) -> Style {
    if [.muted, .faint, .wire, .frame].map(style).contains(original) { return Style(attributes: .bold) }
    guard canFill, original.background >= 0 else { return original.adding(.bold) }
    return Style(foreground: original.foreground, attributes: [.reverse, .bold])
  }

  private static func dark(_ role: Role) -> Style {
    switch role {
    case .text: .plain
    case .muted: Style(foreground: 246)
    case .faint: Style(foreground: 240)
    case .accent: Style(foreground: 81)
    case .frame: Style(foreground: 242)
    case .focusedFrame: Style(foreground: 81)
    case .wire: Style(foreground: 240)
    case .activeWire: Style(foreground: 250)
    case .good: Style(foreground: 78)
    case .waiting: Style(foreground: 214)
    case .bad: Style(foreground: 203)
    case .selection: Style(foreground: 81, attributes: [.reverse, .bold])
    }
  }

  private static func light(_ role: Role) -> Style {
    switch role {
    case .text: .plain
    case .muted: Style(foreground: 241)
    case .faint: Style(foreground: 249)
    case .accent: Style(foreground: 25, attributes: .bold)
    case .frame: Style(foreground: 246)
    case .focusedFrame: Style(foreground: 25, attributes: .bold)
    case .wire: Style(foreground: 247)
    case .activeWire: Style(foreground: 240)
    case .good: Style(foreground: 28)
    case .waiting: Style(foreground: 130)
    case .bad: Style(foreground: 160)
    case .selection: Style(foreground: 25, attributes: [.reverse, .bold])
    }
  }

  private static func eightColor(_ role: Role) -> Style {
    switch role {
    case .text, .activeWire: .plain
    case .muted, .faint, .frame, .wire: Style(attributes: .dim)
    case .accent: Style(foreground: 3, attributes: .bold)
    case .focusedFrame: Style(foreground: 6, attributes: .bold)
    case .good: Style(foreground: 2)
    case .waiting: Style(foreground: 3)
    case .bad: Style(foreground: 1, attributes: .bold)
    case .selection: Style(attributes: [.reverse, .bold])
    }
  }

  private static func eightColorLight(_ role: Role) -> Style {
    switch role {
    case .accent: Style(attributes: .bold)
    case .focusedFrame: Style(foreground: 4, attributes: .bold)
    case .waiting: Style(foreground: 5)
    default: eightColor(role)
    }
  }

  private static func mono(_ role: Role) -> Style {
    switch role {
    case .text, .good, .waiting, .activeWire: .plain
    case .muted, .faint, .frame, .wire: Style(attributes: .dim)
    case .accent, .focusedFrame, .bad: Style(attributes: .bold)
    case .selection: Style(attributes: .reverse)
    }
  }
}

extension Style {
  /// Returns this style with additional attributes.
  package func adding(_ attributes: Attributes) -> Style {
    Style(foreground: foreground, background: background, attributes: self.attributes.union(attributes))
  }
}
