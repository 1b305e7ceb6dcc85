import TUI
import Testing

@Suite struct TextFlowTests {
  func wrap(_ text: String, _ width: Int) -> [String] { TextFlow(text, width: width).lines.map(\.text) }

  @Test func `a line never breaks between a number and its unit`() {
    #expect(wrap("gaps of 5.7 s are long", 11) == ["gaps of", "5.7 s are", "long"])
    #expect(wrap("it took 61 ms.", 11) == ["it took", "61 ms."])
    #expect(wrap("the x s are", 5) == ["the x", "s are"])
  }

  @Test func `text wraps at spaces, and extra spaces are dropped`() {
    #expect(wrap("n2 heard nothing for 300 ms.", 12) == ["n2 heard", "nothing for", "300 ms."])
    #expect(wrap("exactly ten", 11) == ["exactly ten"])
    #expect(wrap("exactly ten", 10) == ["exactly", "ten"])
    #expect(wrap("two  blanks  become one", 40) == ["two blanks become one"])
    #expect(wrap("", 5) == [""])
    #expect(wrap("a\n\nb", 5) == ["a", "", "b"])
    #expect(wrap("a", 0) == [])
  }

  @Test func `list items get a hanging indent`() {
    #expect(wrap("- one two three", 9) == ["- one two", "  three"])
    #expect(wrap("12. one two", 8) == ["12. one", "    two"])
    #expect(wrap("  indented text", 10) == ["  indented", "  text"])
    #expect(wrap("2 nodes are up", 9) == ["2 nodes", "are up"])
  }

  @Test func `a word longer than the line is broken`() {
    #expect(wrap("abcdefgh ij", 3) == ["abc", "def", "gh", "ij"])
    #expect(wrap("- abcdefgh", 4) == ["-", "  ab", "  cd", "  ef", "  gh"])
    #expect(wrap("      deep", 4) == ["   d", "eep"])
    #expect(wrap("abc", 1) == ["a", "b", "c"])
  }

  @Test func `lines never exceed the width, and no text is lost`() {
    let text = "- **Paxos** needs `3 of 5` votes;\n  a *minority* can/not-decide.\n\n10. **unclosed and `odd"
    let visibleCharacters = TextFlow(text, width: 1000).lines.map(\.text).joined().filter { $0 != " " }
    for width in 1...60 {
      let flow = TextFlow(text, width: width)
      #expect(flow.lines.allSatisfy { $0.columns <= width })
      #expect(flow.lines.map(\.text).joined().filter { $0 != " " } == visibleCharacters)
    }
  }

  @Test func `code that's longer than a line breaks at its spaces`() {
    #expect(wrap("`if done then skip`", 15) == ["if done then", "skip"])
  }

  @Test func `markup becomes styled runs, even across line breaks`() {
    let lines = TextFlow("say **two words** or `a b`", width: 9).lines
    #expect(lines[0].runs == [.init("say "), .init("two", .strong)])
    #expect(lines[1].runs == [.init("words", .strong), .init(" or")])
    #expect(lines[2].runs == [.init("a b", .code)])
    #expect(wrap("2**3 and a ` b", 40) == ["2**3 and a ` b"])
    #expect(wrap("`**`", 40) == ["**"])
  }

  @Test func `each run is drawn in its own style`() {
    var canvas = Canvas(Size(9, 1))
    let strong = Style(attributes: .bold)
    let end = TextFlow("a **b** c", width: 9).lines[0].draw(on: &canvas, at: Point(1, 0)) {
      $0 == .strong ? strong : .plain
    }
    #expect(canvas.rows == [" a b c   "] && end == 6)
    #expect(canvas[Point(3, 0)].style == strong && canvas[Point(1, 0)].style == .plain)
  }

  @Test func `truncation and padding count columns`() {
    #expect("election".truncated(to: 8) == "election")
    #expect("election".truncated(to: 5) == "elec…")
    #expect("election".truncated(to: 5, ellipsis: "~") == "elec~")
    #expect("election".truncated(to: 0) == "")
    #expect("n1".padded(to: 4) == "n1  " && "n1".padded(to: 1) == "n1")
  }
}
