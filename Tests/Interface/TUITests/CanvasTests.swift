import TUI
import TestSupport
import Testing

@Suite struct CanvasTests {
  @Test func `control characters never reach the canvas`() {
    var canvas = Canvas(Size(40, 3))
    let maliciousText = "a\u{1B}[2J\u{7}\u{8}\r\n\t\u{0}\u{7F}\u{9B}\u{85}z"
    let end = canvas.write(maliciousText, at: Point(0, 0))
    canvas[Point(0, 1)] = Cell("\u{1B}")
    canvas.fill(Rect(x: 1, y: 1, width: 5, height: 1), with: Cell("\u{9B}"))
    #expect(end == maliciousText.unicodeScalars.count)
    #expect(canvas.rows[0].hasPrefix("a?[2J?????????z"))
    #expect(canvas.rows[1].hasPrefix("??????  "))
  }

  @Test(
    arguments: [
      "\u{0}", "\u{1B}", "\u{7F}", "\u{80}", "\u{9F}", "\u{AD}", "\u{300}", "\u{200B}", "\u{200D}",
      "\u{202E}", "\u{2028}", "\u{FE0F}", "\u{FEFF}", "\u{FFFF}", "\u{1F3FD}",
    ] as [Unicode.Scalar])
  func `a cell can't hold a control, an invisible scalar or a lone mark`(_ scalar: Unicode.Scalar) {
    #expect(Cell(scalar) == Cell("?"))
  }

  @Test(arguments: [("éλЖ→─⠿", 6), ("漢ハ한😀", 8), ("Vie\u{323}\u{302}t", 4), ("ที่นี่", 2), ("か\u{3099}", 2)])
  func `text in any script is drawn whole, in the columns that it measures`(_ text: String, _ width: Int) {
    var canvas = Canvas(Size(width, 1))
    let end = canvas.write(text, at: Point(0, 0))
    #expect(end == width)
    #expect(text.columns == width)
    #expect(canvas.rows == [text])
  }

  @Test(arguments: ["a\u{200C}b", "a\u{200D}b", "\u{200D}ab"])
  func `a joiner takes no room and never reaches the terminal`(_ text: String) {
    #expect(text.columns == 2)
    #expect(Cell.row(text) == Cell.row("ab"))
  }

  @Test func `half of a double-width character is shown as a blank`() {
    var canvas = Canvas(Size(6, 3))
    for y in 0..<2 { canvas.write("日本語", at: Point(0, y)) }
    canvas.write("││", at: Point(1, 0))
    canvas.write("中", at: Point(3, 1))
    canvas.write("日本語版", at: Point(-1, 2))
    #expect(canvas.rows == [" ││ 語", "日 中 ", " 本語 "])
    #expect(canvas.visibleCells(inRow: 0, width: 5).last == .blank)
  }

  @Test(arguments: 2...12) func `wrapped and truncated text fits in any script`(_ width: Int) {
    let text = "a日本語のログ ที่นี่ 한국어 e\u{301}nd"
    for lines in [
      TextFlow(text, width: width).lines.map(\.text), wrapped(text, width: width, splitsWords: true),
    ] {
      #expect(lines.allSatisfy { $0.columns <= width })
      #expect(lines.joined().filter { $0 != " " } == text.filter { $0 != " " })
    }
    #expect((width - 1...width).contains(text.truncated(to: width).columns))
  }

  @Test func `drawing is clipped to the canvas and to the clip rectangle`() {
    var canvas = Canvas(Size(6, 3))
    canvas.write("abcdefgh", at: Point(-2, 0))
    canvas.write("hidden", at: Point(0, -1))
    canvas.write("hidden", at: Point(0, 3))
    canvas.withClip(to: Rect(x: 1, y: 1, width: 2, height: 5)) { canvas in
      canvas.write("wxyz", at: Point(0, 1))
      canvas.withClip(to: Rect(x: 2, y: 0, width: 9, height: 9)) { $0.fill(Rect($0.size), with: Cell("#")) }
    }
    canvas.write("!", at: Point(0, 1))
    #expect(canvas.rows == ["cdefgh", "!x#   ", "  #   "])
  }

  @Test func `a rectangle with negative dimensions is empty`() {
    let rect = Rect(x: 3, y: 3, width: 2, height: 2).inset(by: 4)
    #expect(rect.isEmpty && rect.width == 0 && rect.height == 0)
    #expect(Rect(Size(-1, 5)).isEmpty)
    #expect(Rect(Size(4, 4)).intersection(Rect(x: 9, y: 9, width: 1, height: 1)).isEmpty)
    let (top, remainder) = Rect(Size(4, 4)).split(top: 9)
    #expect(top == Rect(Size(4, 4)) && remainder.isEmpty)
  }

  @Test func `drawing never traps at tiny sizes or off-canvas positions`() {
    for width in 0...6 {
      for height in 0...5 {
        for level in GlyphLevel.allCases {
          var canvas = Canvas(Size(width, height))
          for x in -3...7 {
            for size in 0...8 {
              let rect = Rect(x: x, y: x - 1, width: size, height: size - x)
              let interior = Frame("title", right: "right", note: "note", rightNote: "9").draw(
                on: &canvas, in: rect, glyphs: level)
              #expect(interior.width <= max(0, rect.width - 2) && interior.height <= max(0, rect.height - 2))
              var dots = DotCanvas(rect, glyphs: level)
              dots.addLine(from: Point(-50, x), to: Point(50, size * 3))
              dots.addLine(from: Point(x, x), to: Point(x, x))
              dots.draw(on: &canvas, style: .plain)
            }
          }
          for line in TextFlow("one **two** three", width: width).lines {
            line.draw(on: &canvas, at: Point(-1, height - 1)) { _ in .plain }
          }
          #expect(canvas.rows.count == height)
        }
      }
    }
  }
}

@Suite struct MemoryTerminalTests {
  @Test func `scripted keys are returned in order, followed by a timeout or a hangup`() {
    var terminal = MemoryTerminal(Size(10, 2), input: [.up, nil, .resize(Size(20, 5))])
    terminal.feed(.enter)
    let timeouts: [Duration?] = [nil, .seconds(1), nil, nil, .zero, nil]
    var keys: [Key?] = []
    var sizes: [Size] = []
    for timeout in timeouts {
      keys.append(terminal.nextKey(within: timeout))
      sizes.append(terminal.size)
    }
    #expect(keys == [.up, nil, .resize(Size(20, 5)), .enter, nil, .terminated(1)])
    #expect(sizes.map(\.width) == [10, 10, 20, 20, 20, 20])
    #expect(terminal.timeouts == timeouts)
  }

  @Test func `frames are recorded unless the terminal is stalled`() {
    var terminal = MemoryTerminal(Size(3, 1))
    var canvas = Canvas(Size(3, 1))
    let firstWasShown = terminal.show(canvas)
    terminal.isWritable = false
    canvas.write("abc", at: Point(0, 0))
    let secondWasShown = terminal.show(canvas)
    #expect(firstWasShown && !secondWasShown)
    #expect(terminal.frames.map(\.rows) == [["   "]])
  }
}
