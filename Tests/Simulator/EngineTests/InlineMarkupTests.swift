import Engine
import Testing

@Suite struct InlineMarkupTests {
  private func spans(_ text: String, as dialect: InlineMarkup.Dialect) -> [String] {
    InlineMarkup(text[...], as: dialect).map { "\($0.kind):\($0.text)" }
  }

  @Test func `each dialect has only its own markup`() {
    let text = "<kbd>z</kbd>{x}[a](b)"
    #expect(spans(text, as: .screen) == ["key:z", "plain:{x}[a](b)"])
    #expect(spans(text, as: .lesson) == ["key:z", "live:x", "plain:[a](b)"])
    #expect(spans(text, as: .manual) == ["plain:<kbd>z</kbd>{x}", "link(target: \"b\"):a"])
  }

  @Test func `code hides other markers, and an unclosed marker is reported`() {
    #expect(spans("`**`é **b", as: .screen) == ["code:**", "plain:é ", "unclosed:**", "plain:b"])
    #expect(spans("``a`b``\\`", as: .manual) == ["code:a`b", "plain:`"])
  }
}
