import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The panes that show text: the menu, lesson pages, help, the prompt and the bars.
@Suite struct TextPaneTests {
  private func checkGolden(
    _ name: String, sizes: [Size] = [Size(80, 24)], _ make: (Theme) -> any Pane
  ) throws {
    try Golden.checkScene(named: name, sizes: sizes) { size, theme in
      var canvas = Canvas(size)
      make(theme).draw(on: &canvas, in: Rect(size))
      return canvas
    }
  }

  @Test func `the menu matches its golden files`() throws {
    try checkGolden("menu", sizes: [Size(80, 24), Size(200, 60), Size(40, 12)]) {
      MenuPane(TextScenes.menu(selected: 8), theme: $0)
    }
    try checkGolden("menu-first") { MenuPane(TextScenes.firstLaunchMenu, theme: $0) }
  }

  @Test func `every kind of lesson page matches its golden file`() throws {
    for page in try TextScenes.pages() {
      try checkGolden("lesson-\(page.name)", sizes: [Size(80, 7), Size(37, 19), Size(100, 26)]) {
        LessonPane(page.view, theme: $0)
      }
    }
  }

  @Test func `the picker matches its golden file`() throws {
    try checkGolden("prompt-choice") { TextScenes.choice($0) }
  }

  // MARK: Sweeps

  private static func panes(_ theme: Theme) throws -> [any Pane] {
    let lessons = try TextScenes.pages().flatMap { page in
      [0, 7].map { LessonPane(page.view, sheet: $0, theme: theme) as any Pane }
    }
    let others: [any Pane] = [
      MenuPane(TextScenes.menu(), theme: theme), MenuPane(TextScenes.firstLaunchMenu, theme: theme),
      MenuPane(MenuView([], selectedIndex: 3), theme: theme), TextScenes.palette(theme),
      TextScenes.palette(theme, text: "quorum"),
      TextScenes.palette(theme, text: "crash n9", error: "no such node"),
      TextScenes.palette(theme, text: String(repeating: "x", count: 300)),
      TextScenes.choice(theme), PickerPane("Nothing", [], theme: theme),
    ]
    return lessons + others + TextScenes.bars(theme)
  }

  @Test(.long)
  func `no text pane crashes or draws out of bounds at any size`() throws {
    for pane in try Self.panes(Theme()) {
      for width in [0, 1, 2, 3, 4, 5, 6, 8, 13, 24, 37, 60, 76] {
        for height in [0, 1, 2, 3, 4, 5, 6, 7, 9, 13, 20] {
          var canvas = Canvas(Size(80, 24))
          let rect = Rect(x: 2, y: 2, width: width, height: height)
          pane.draw(on: &canvas, in: rect)
          #expect(canvas.isUntouched(outside: rect), "\(type(of: pane)) at \(width)x\(height)")
          if let cursor = canvas.cursor {
            #expect(rect.contains(cursor), "\(type(of: pane)) at \(width)x\(height)")
          }
        }
      }
    }
  }

  @Test(.long)
  func `text panes use only ASCII and no colors in the ASCII monochrome theme`() throws {
    for pane in try Self.panes(Theme(.mono, glyphs: .ascii)) {
      for size in [Size(20, 4), Size(80, 24), Size(200, 60)] {
        var canvas = Canvas(size)
        pane.draw(on: &canvas, in: Rect(size))
        #expect(canvas.cells.allSatisfy { $0.scalar.isASCII && $0.style.foreground == -1 })
        // A glyph without an ASCII fallback would show up as a question mark.
        let text = canvas.rows.joined().replacing("?  help", with: "").replacing("? help", with: "")
          .replacing("? f1", with: "")
        #expect(!text.contains(" ?"), "\(type(of: pane)): \(canvas.rows.filter { $0.contains(" ?") })")
      }
    }
  }

  // MARK: Visibility

  private func rows(_ pane: any Pane, _ size: Size) -> [String] {
    var canvas = Canvas(size)
    pane.draw(on: &canvas, in: Rect(size))
    return canvas.rows
  }

  @Test(.long) func `the selected option stays visible at every lesson panel size`() throws {
    for size in [Size(80, 5), Size(80, 7), Size(96, 30)] {
      let text = rows(LessonPane(try TextScenes.page("picked"), theme: Theme()), size).joined()
      #expect(text.contains("►2"), "at \(size)")
    }
  }

  @Test func `a page's sheets have all of its text, and stop at the last`() throws {
    let size = Size(80, 5)
    var pane = LessonPane(try TextScenes.page("predict"), theme: Theme())
    func words(in size: Size) -> [Substring] {
      pane.sheets(in: Rect(size)).joined().flatMap { $0.spans.map(\.text).joined().split(separator: " ") }
    }
    let sheets = pane.sheets(in: Rect(size))
    #expect(sheets.count > 1 && sheets.allSatisfy { $0.count < size.height })
    #expect(words(in: size) == words(in: Size(80, 60)))
    #expect(pane.hasMore(in: Rect(size)))
    pane.sheet = sheets.count - 1
    let lastRows = rows(pane, size)
    let option = try #require(pane.view.quiz?.options.last?.text)
    #expect(lastRows.joined().contains(option.prefix(12)) && !pane.hasMore(in: Rect(size)))
    pane.sheet = 1000
    #expect(rows(pane, size) == lastRows)
  }

  @Test func `the selected menu row is visible at every size`() throws {
    for index in TextScenes.menu().rows.indices {
      for size in [Size(40, 12), Size(80, 24), Size(100, 16)] {
        let pane = MenuPane(TextScenes.menu(selected: index), theme: Theme())
        let selectedRows = rows(pane, size).filter { $0.contains("►") }
        #expect(selectedRows.count == 1, "row \(index) at \(size)")
      }
    }
  }

  @Test func `a truncated footer keeps the help and quit keys`() {
    let footer = TextScenes.bars(Theme())[2]
    let row = rows(footer, Size(60, 1))[0]
    #expect(row.hasSuffix(" ?  help   q  quit ") && !row.contains("command"))
    #expect(rows(footer, Size(200, 1))[0].contains("command"))
  }

  @Test func `the title bar always shows the clock`() {
    for width in 40...120 {
      let row = rows(TextScenes.bars(Theme())[0], Size(width, 1))[0]
      #expect(row.contains("Paused   4.182 s"), "\(width): \(row)")
      #expect(row.contains("Two captains"), "\(width): \(row)")
    }
  }

  @Test func `the palette points at a mistake`() throws {
    let lines = rows(TextScenes.palette(Theme(), text: "crash n9", error: "no such node"), Size(80, 10)).map(
      Array.init)
    let column = try #require(lines[2].firstIndex(of: "▲"))
    #expect(lines[1][column] == "n")
  }
}
