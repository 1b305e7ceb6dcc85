import Testing

@testable import App

/// Whatever someone typed has to stay text when GitHub renders an export.
@Suite struct MarkdownEscapingTests {
  @Test(arguments: [
    ("see https://a.test/`<img src=x>`", #"see https\://a.test/\`\<img src=x>\`"#),
    ("www.a.test and me@a.test", #"www\.a.test and me<!---->@a.test"#),
    ("*b* _c_ last_write ~d~ $e$ &lt;", #"\*b\* \_c\_ last_write \~d\~ \$e\$ \&lt;"#),
    ("# one #", "\\# one \\#"), ("1. one", #"1\. one"#), ("> one", #"\> one"#), ("1.5 s, v@2", "1.5 s, v@2"),
    ("<\u{301}b>", "\\<\u{301}b>"),
  ])
  func `a value or a name is shown as it is`(text: String, markdown: String) {
    #expect(text.asLiteralMarkdown == markdown)
  }

  @Test(arguments: [
    ("**bold** and `<code>`", "**bold** and `<code>`"),
    ("https://a.test/`<img src=x>`", #"https\://a.test/`<img src=x>`"#),
    ("`a``<b>[c](d)", #"\`a\`\`\<b>\[c](d)"#),
    ("@a.test <img src=x>", #"@a.test \<img src=x>"#), (">@a.test <b>", #">@a.test \<b>"#),
  ])
  func `prose keeps its emphasis and code, but gets no links or HTML`(text: String, markdown: String) {
    #expect(text.asSafeMarkdown == markdown)
  }
}
