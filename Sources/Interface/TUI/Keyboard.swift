/// Translates input from non-Latin keyboard layouts, so that shortcuts work without switching layouts.
///
/// A Russian, Ukrainian or Greek letter maps to the Latin letter on the same physical key, so Cyrillic `с`
/// becomes `c`. Full-width characters from East Asian input methods map to their ASCII equivalents.
package struct Keyboard: Hashable, Sendable {
  /// Whether the last letter typed was Greek. The Greek layout has `;` where a US keyboard has `q`.
  private var isGreekLayout = false

  package init() {}

  /// Returns the equivalent key on a US keyboard, or nil for a non-Latin letter from an unsupported layout.
  /// Any other key is returned unchanged.
  package mutating func translate(_ key: Key) -> Key? {
    guard case .character(let scalar) = key else { return key }
    if scalar == ";", isGreekLayout { return .character("q") }
    if scalar.isASCII {
      if scalar.properties.isAlphabetic { isGreekLayout = false }
      return key
    }
    if let latin = Self.latinEquivalents[scalar] {
      isGreekLayout = (0x370...0x3FF).contains(scalar.value)
      return .character(latin)
    }
    let isLatin = scalar.value < 0x250 || (0x1E00...0x1EFF).contains(scalar.value)
    return isLatin || !scalar.properties.isAlphabetic ? key : nil
  }

  private static let latinEquivalents: [Unicode.Scalar: Unicode.Scalar] = {
    var table: [Unicode.Scalar: Unicode.Scalar] = [:]
    for layout in layouts {
      for (typed, latin) in zip(layout.typed.unicodeScalars, layout.latin.unicodeScalars) {
        table[typed] = latin
      }
    }
    // The full-width forms are at a fixed offset from printable ASCII.
    for code in UInt32(0x21)...0x7E {
      table[Unicode.Scalar(0xFEE0 + code) ?? " "] = Unicode.Scalar(code)
    }
    return table
  }()

  /// Each layout's characters, paired with the US characters on the same keys.
  private static let layouts: [(typed: String, latin: String)] = [
    ("йцукенгшщзхъфывапролджэячсмитьбюё", "qwertyuiop[]asdfghjkl;'zxcvbnm,.`"),
    ("ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮЁ", "QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>~"),
    ("іїєґўІЇЄҐЎ", "s]'\\oS}\"|O"),
    ("ςερτυθιοπασδφγηξκλζχψωβνμ", "wertyuiopasdfghjklzxcvbnm"),
    ("ΕΡΤΥΘΙΟΠΑΣΔΦΓΗΞΚΛΖΧΨΩΒΝΜ", "ERTYUIOPASDFGHJKLZXCVBNM"),
    ("\u{3000}、。「」・ー", " ,.[]/-"),
  ]
}
