import TUI
import Testing

@Suite struct KeyboardTests {
  private static func translate(_ input: String) -> String {
    var keyboard = Keyboard()
    return input.unicodeScalars.map { keyboard.translate(.character($0)).map { "\($0)" } ?? "?" }.joined()
  }

  @Test(arguments: [
    ("йцукенгшщзфывапролдячсмить", "qwertyuiopasdfghjklzxcvbnm"), ("СЗЮБжЖ", "CP><;:"), ("іІ", "sS"),
    ("ςερτυθιοπασδφγηξκλζχψωβνμ", "wertyuiopasdfghjklzxcvbnm"), ("ΣΠ", "SP"), ("ｑＧ１．？", "qG1.?"),
  ])
  func `a non-Latin letter maps to the Latin letter on the same key`(_ input: String, _ expected: String) {
    #expect(Self.translate(input) == expected)
  }

  @Test func `a semicolon maps to q only after a Greek letter`() {
    #expect(Self.translate("σ;") == "sq" && Self.translate(";") == ";" && Self.translate("σs;") == "ss;")
  }

  @Test func `Latin input is unchanged, and letters from unsupported layouts are dropped`() {
    #expect(Self.translate("qé→ß?") == "qé→ß?")
    #expect(Self.translate("קقㅂ") == "???")
    var keyboard = Keyboard()
    for key in [Key.enter, .control("c"), .f(1), .mouse(Mouse(.press, Point(1, 1)))] {
      #expect(keyboard.translate(key) == key)
    }
  }
}
