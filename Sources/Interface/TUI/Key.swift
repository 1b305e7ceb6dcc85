/// An input event: a key press, a paste, a mouse action, a window resize, or a termination signal.
package enum Key: Hashable, Sendable {
  case character(Unicode.Scalar)
  /// Ctrl plus a lowercase letter or a symbol. Tab, Enter and Backspace have their own cases, even though
  /// terminals send them as control characters.
  case control(Unicode.Scalar)
  /// Alt plus a key. A terminal sends Esc and then that key, so it takes a text field to read the two as one.
  case alt(WordKey)
  case up, down, left, right
  case home, end, pageUp, pageDown
  case enter, escape, tab, backTab, backspace, delete
  /// F1 to F12.
  case f(Int)
  case mouse(Mouse)
  /// Pasted text, which is never interpreted as key presses.
  case paste(String)
  case resize(Size)
  /// The process received this termination signal. Save any state, restore the terminal, and then re-raise
  /// the signal.
  case terminated(Int32)
}

/// The keys that edit by the word when they're pressed with Alt, as in readline.
package enum WordKey: CaseIterable, Sendable {
  case back, forward, deleteForward, deleteBack

  /// The key without Alt.
  package var key: Key {
    switch self {
    case .back: .character("b")
    case .forward: .character("f")
    case .deleteForward: .character("d")
    case .deleteBack: .backspace
    }
  }
}

extension Key {
  /// The numeric value of a digit key, or nil for any other key.
  package var digit: Int? {
    guard case .character(let scalar) = self, ("0"..."9").contains(scalar) else { return nil }
    return Int(scalar.value) - Int(UInt8(ascii: "0"))
  }

  /// Parses key names that are separated by spaces, such as `+ =` or `up down`. `1-3` is three digits.
  package static func list(_ names: String) -> [Key] {
    names.split(separator: " ").flatMap { name in
      let ends = name.split(separator: "-").compactMap { Int($0) }
      let names =
        ends.count == 2 && name.first?.isNumber == true
        ? stride(from: ends[0], through: ends[1], by: 1).map(String.init) : ["\(name)"]
      return names.compactMap { Key($0) }
    }
  }

  /// Creates the key for a scalar read from the terminal. A control character maps to the key that sends it.
  package init(typed scalar: Unicode.Scalar) {
    switch scalar.value {
    case 8, 127: self = .backspace
    case 9: self = .tab
    case 10, 13: self = .enter
    case 27: self = .escape
    case 0: self = .control("@")
    case 1...26: self = .control(Unicode.Scalar(UInt8(scalar.value) + 0x60))
    case 28...31: self = .control(Unicode.Scalar(UInt8(scalar.value) + 0x40))
    default: self = .character(scalar)
    }
  }
}

extension Key: CustomStringConvertible {
  /// The names of the special keys. `description` uses the first name, and `init(_:)` accepts any of them.
  private static let names: [(key: Key, names: [String])] = [
    (.character(" "), ["space"]), (.up, ["up"]), (.down, ["down"]), (.left, ["left"]), (.right, ["right"]),
    (.home, ["home"]), (.end, ["end"]), (.pageUp, ["pgup", "pageup"]), (.pageDown, ["pgdn", "pagedown"]),
    (.enter, ["enter", "return"]), (.escape, ["esc", "escape"]), (.tab, ["tab"]),
    (.backTab, ["shift-tab", "backtab"]), (.backspace, ["backspace"]), (.delete, ["del", "delete"]),
    (.alt(.back), ["alt-b"]), (.alt(.forward), ["alt-f"]), (.alt(.deleteForward), ["alt-d"]),
    (.alt(.deleteBack), ["alt-backspace"]),
  ]

  /// The text form, which `init(_:)` parses: `c`, `?`, `space`, `ctrl-r`, `pgdn`, `f1`, `click-10-5`,
  /// `paste-TEXT`, `resize-80x24`.
  package var description: String {
    if let entry = Key.names.first(where: { $0.key == self }) { return entry.names[0] }
    return switch self {
    case .character(let scalar): String(Character(scalar))
    case .control(let scalar): "ctrl-" + String(Character(scalar))
    case .f(let number): "f\(number)"
    case .mouse(let mouse): "\(mouse)"
    case .paste(let text): "paste-" + text
    case .resize(let size): "resize-\(size.width)x\(size.height)"
    case .terminated(let signal): "signal-\(signal)"
    default: "key"  // unreachable: every other case is in `names`, which a test verifies
    }
  }

  /// Parses a key's text form, or returns nil if it isn't valid. Names are case-insensitive, but single
  /// characters aren't.
  package init?(_ text: String) {
    let scalars = text.unicodeScalars
    if scalars.count == 1, let scalar = scalars.first {
      guard scalar.value > 0x20, scalar.value != 0x7F, !(0x80...0x9F).contains(scalar.value) else {
        return nil
      }
      self = .character(scalar)
      return
    }
    if text.hasPrefix("paste-") {
      self = .paste(String(text.dropFirst("paste-".count)))
      return
    }
    let name = text.lowercased()
    if let entry = Key.names.first(where: { $0.names.contains(name) }) {
      self = entry.key
    } else if let key = Key.control(named: name) ?? Key.parseNumbered(name) {
      self = key
    } else if let mouse = Mouse(name) {
      self = .mouse(mouse)
    } else {
      return nil
    }
  }

  private static func control(named name: String) -> Key? {
    guard name.hasPrefix("ctrl-") else { return nil }
    let scalars = name.dropFirst("ctrl-".count).unicodeScalars
    guard scalars.count == 1, let scalar = scalars.first else { return nil }
    // Ctrl-H, I, J, M and [ aren't valid, because they send the same bytes as Backspace, Tab, Enter and
    // Escape.
    let controlCharacter: Unicode.Scalar? =
      switch scalar.value {
      case 0x61...0x7A: Unicode.Scalar(scalar.value - 0x60)
      case 0x40, 0x5C...0x5F: Unicode.Scalar(scalar.value - 0x40)
      default: nil
      }
    guard let controlCharacter else { return nil }
    let key = Key(typed: controlCharacter)
    guard case .control = key else { return nil }
    return key
  }

  /// Parses the names that contain numbers: `f1`, `signal-15` and `resize-80x24`.
  private static func parseNumbered(_ name: String) -> Key? {
    if name.hasPrefix("f"), let number = Int(name.dropFirst()), (1...12).contains(number) {
      return .f(number)
    }
    if name.hasPrefix("signal-"), let number = Int32(name.dropFirst("signal-".count)), number > 0 {
      return .terminated(number)
    }
    guard name.hasPrefix("resize-") else { return nil }
    let dimensions = name.dropFirst("resize-".count).split(separator: "x", omittingEmptySubsequences: false)
    guard dimensions.count == 2, let width = Int(dimensions[0]), let height = Int(dimensions[1]),
      width >= 0, height >= 0
    else { return nil }
    return .resize(Size(width, height))
  }
}
