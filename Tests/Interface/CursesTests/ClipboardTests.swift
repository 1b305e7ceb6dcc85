import Curses
import Testing

@Suite struct ClipboardTests {
  @Test(arguments: [
    ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foobar", "Zm9vYmFy"),
    ("\u{e9}\u{2192}", "w6nihpI="),
  ])
  func `text is encoded as Base64`(_ text: String, _ encoded: String) {
    #expect(Clipboard.escapeSequence(copying: text) == Array("\u{1B}]52;c;\(encoded)\u{7}".utf8))
  }

  @Test func `text that is too long for terminals is rejected`() {
    #expect(Clipboard.escapeSequence(copying: String(repeating: "x", count: 75_000))?.count == 100_008)
    #expect(Clipboard.escapeSequence(copying: String(repeating: "x", count: 75_001)) == nil)
  }
}
