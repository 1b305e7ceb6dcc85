import Engine
import Export
import TUI
import Testing

@Suite struct FilmTests {
  @Test func `a frame stores only what changed`() {
    var film = Film(title: "test", size: Size(10, 2))
    var screen = Canvas(film.size)
    screen.write("term 1", at: Point(0, 1))
    film.append(screen, showing: .zero, for: .seconds(1))
    screen.write("2", at: Point(5, 1))
    film.append(screen, showing: .zero, for: .seconds(1))
    #expect(film.frames[1].changes.map(\.text) == ["2"])
    #expect(film.frames[1].changes.map(\.origin) == [Point(5, 1)])
    #expect(film.duration == .seconds(2))
  }
}
