/// xterm's default 256-color palette.
enum XtermPalette {
  /// The color at `index` as 0xRRGGBB. Only valid for the color cube (16...231) and the grays (232...255).
  static func rgb(_ index: Int) -> Int {
    if index >= 232 { return (8 + (index - 232) * 10) * 0x010101 }
    let levels = [0, 0x5F, 0x87, 0xAF, 0xD7, 0xFF]
    let cubeIndex = index - 16
    return [cubeIndex / 36, cubeIndex / 6 % 6, cubeIndex % 6].reduce(0) { $0 << 8 | levels[$1] }
  }

  /// The index of a 0xRRGGBB color, or nil if it isn't in the palette.
  static func index(rgb: Int) -> Int? { (16...255).first { XtermPalette.rgb($0) == rgb } }
}

extension VirtualTerminal {
  /// Consumes the arguments of an extended SGR color, `38;5;INDEX` or `38;2;R;G;B`, and returns its palette
  /// index. Returns nil if the color is malformed or isn't in the palette.
  static func parseExtendedColor(_ format: Int, _ arguments: inout ArraySlice<Int>) -> Int16? {
    switch format {
    case 5: return arguments.popFirst().map { Int16($0) }
    case 2:
      guard let red = arguments.popFirst(), let green = arguments.popFirst(), let blue = arguments.popFirst()
      else {
        return nil
      }
      return XtermPalette.index(rgb: red << 16 | green << 8 | blue).map { Int16($0) }
    default: return nil
    }
  }
}
