import Engine
import Stage
import TUI

/// A preference, from a command such as `:set theme light` or a line of the configuration file.
package enum Setting: Hashable, Sendable {
  /// A constant speed, or nil for the automatic one.
  case speed(Speed?)
  case glyphs(GlyphLevel)
  case theme(Palette.Name)
  case motion(Bool)
  case mouse(Bool)
  /// The logical timestamps shown next to events in the space-time diagram.
  case stamps(TimestampKind)

  /// The names of all settings. No system may use one of them for a parameter.
  package static let names = ["speed", "glyphs", "theme", "motion", "mouse", "stamps"]

  package var name: String {
    switch self {
    case .speed: "speed"
    case .glyphs: "glyphs"
    case .theme: "theme"
    case .motion: "motion"
    case .mouse: "mouse"
    case .stamps: "stamps"
    }
  }

  /// The setting as a line of the configuration file, such as `theme light`.
  package var text: String {
    switch self {
    case .speed(let speed): "speed \(speed?.text ?? Speed.automaticText)"
    case .glyphs(let level): "glyphs \(level.rawValue)"
    case .theme(let theme): "theme \(theme.rawValue)"
    case .motion(let isOn): "motion \(isOn ? "on" : "off")"
    case .mouse(let isOn): "mouse \(isOn ? "on" : "off")"
    case .stamps(let kind): "stamps \(kind.rawValue)"
    }
  }

  /// Returns the keywords that the named setting accepts, for the help pages.
  package static func values(of name: String) -> [String] {
    CommandParser.continuations(after: "set \(name) ").compactMap { continuation in
      if case .word(let word) = continuation { word } else { nil }
    }
  }

  /// Returns a short description of the named setting, for `netsplit help files`.
  package static func purpose(of name: String) -> String {
    switch name {
    case "speed": "playback speed; auto slows down for events"
    case "glyphs": "the characters used to draw diagrams"
    case "theme": "the color theme"
    case "motion": "whether messages and nodes glide or jump"
    case "mouse": "whether the mouse is enabled"
    default: "the timestamps in the space-time diagram"
    }
  }

  /// Parses the value of the named setting. `name` must be one of `names`.
  init(_ name: String, _ reader: inout TokenReader) throws(Diagnostic) {
    switch name {
    case "speed": self = .speed(try Speed.parse(&reader))
    case "glyphs": self = .glyphs(try reader.choice(of: GlyphLevel.self))
    case "theme": self = .theme(try reader.choice(of: Palette.Name.self))
    case "stamps": self = .stamps(try reader.choice(of: TimestampKind.self))
    case "motion": self = .motion(try Self.isOn(&reader))
    default: self = .mouse(try Self.isOn(&reader))
    }
  }

  private static func isOn(_ reader: inout TokenReader) throws(Diagnostic) -> Bool {
    guard let word = reader.peek(anyOf: ["true", "yes", "false", "no"]) else {
      return try reader.choice(of: ["on", "off"]) == "on"
    }
    _ = reader.take()
    return word == "true" || word == "yes"
  }

  /// The message that the status line shows after the setting is applied.
  var confirmation: String {
    switch self {
    case .speed(let speed): speed.map { "Speed x\($0.text)." } ?? "Automatic speed."
    case .glyphs(let level): "Drawing with \(level.rawValue) glyphs."
    case .theme(let theme): "The theme is \(theme.rawValue)."
    case .motion(true): "Messages move smoothly."
    case .motion(false): "Messages jump from the sender to the midpoint to the receiver."
    case .mouse(true): "Mouse on. Shift-drag to select text."
    case .mouse(false): "Mouse off, so you can select and copy text. To undo that, type :set mouse on."
    case .stamps(.none): "The space-time diagram shows no timestamps."
    case .stamps(.lamport): "The space-time diagram shows each event's Lamport timestamp."
    case .stamps(.vector): "The space-time diagram shows each event's vector clock, in node order."
    }
  }
}

/// The user's preferences: the configuration file, overridden by command-line flags and `:set`.
///
/// The file is `$XDG_CONFIG_HOME/netsplit/config`. Each line has the form `name value`, and `#` starts a
/// comment.
package struct Settings: Equatable, Sendable {
  package var speed: Speed?
  package var glyphs: GlyphLevel?
  package var theme: Palette.Name?
  /// Whether messages and nodes glide instead of jumping.
  package var isMotionSmooth = true
  package var isMouseEnabled = true
  package var timestampKind: TimestampKind?

  package init() {}

  package mutating func apply(_ setting: Setting) {
    switch setting {
    case .speed(let speed): self.speed = speed
    case .glyphs(let level): glyphs = level
    case .theme(let theme): self.theme = theme
    case .motion(let isOn): isMotionSmooth = isOn
    case .mouse(let isOn): isMouseEnabled = isOn
    case .stamps(let kind): timestampKind = kind
    }
  }

  /// Parses a configuration file, skipping invalid lines and reporting them in `problems`.
  package static func parse(_ text: String) -> (settings: Settings, problems: [Diagnostic]) {
    var settings = Settings()
    var problems: [Diagnostic] = []
    for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
      do throws(Diagnostic) {
        // No value needs its quotes.
        var reader = try TokenReader(String(line.map { $0.isQuote ? " " : $0 }))
        reader.separate(at: "=")
        if reader.isAtEnd { continue }
        _ = reader.take(anyOf: ["set", ":set"])
        guard let name = reader.take(anyOf: Setting.names) else {
          throw reader.unexpected(
            "a setting (\(Setting.names.joined(separator: ", ")))", suggesting: Setting.names)
        }
        let setting = try Setting(name, &reader)
        try reader.expectEnd()
        settings.apply(setting)
      } catch {
        problems.append(Diagnostic(line: index + 1, column: error.column, error.message))
      }
    }
    return (settings, problems)
  }
}

extension Palette {
  /// A palette as named in `:set theme`. Choosing a palette never enables colors that the terminal lacks.
  package enum Name: String, CaseIterable, Sendable { case dark, light, mono }
}

extension Theme {
  /// Returns the terminal's theme with the user's preferences applied.
  package func applying(_ settings: Settings) -> Theme {
    let isEightColor = palette.variant == .eightColor || palette.variant == .eightColorLight
    let variant: Palette.Variant =
      switch settings.theme {
      case .mono: .mono
      case .dark where palette.variant != .mono: isEightColor ? .eightColor : .dark
      case .light where palette.variant != .mono: isEightColor ? .eightColorLight : .light
      default: palette.variant
      }
    return Theme(
      variant, glyphs: settings.glyphs ?? glyphs, motion: settings.isMotionSmooth ? .smooth : .stepped)
  }
}
