import Engine
import TUI
import Testing

@testable import Export

/// Double-width characters and combining marks keep their columns in a film.
@Suite struct WideTextTests {
  private var film = Film(title: "", size: Size(8, 1))

  init() {
    var screen = Canvas(film.size)
    screen.write("日本e\u{301}", at: Point(0, 0))
    film.append(screen, showing: .zero, for: .seconds(1))
    screen.write("x", at: Point(1, 0))
    film.append(screen, showing: .zero, for: .seconds(1))
  }

  @Test func `covering half of a character erases the other half`() {
    #expect(film.frames.map { $0.changes.map(\.text) } == [["日本e\u{301}"], [" x"]])
  }

  @Test func `the player gets a glyph for every column`() {
    #expect(PlayerData(film).glyphs.map(\.text) == [" ", "日", "", "本", "", "e\u{301}", "x"])
  }

  @Test func `an image starts each character in its own column`() {
    let phrases = SVGImage(film).text.matches(of: #/<text x="(\d+)"[^>]*>([^<]+)/#)
    let placed = phrases.map { "\((Int($0.1) ?? 0) / CellMetrics.standard.width) \($0.2)" }
    #expect(placed.sorted() == ["0 日", "1 x", "2 本", "4 e\u{301}"])
  }
}
