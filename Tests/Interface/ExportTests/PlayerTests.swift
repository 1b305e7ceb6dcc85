import Engine
import TUI
import Testing

@testable import Export

/// `Tests/Scripts/Browser` checks what a browser makes of the page and the SVG.
@Suite struct PlayerTests {
  private static let hostileText = "</script><!--]]>\"'&\u{1B}[2J\u{9B}\u{202E}\u{FFFF}"

  /// Returns a film that shows each string in turn, for 100 ms.
  private func film(_ lines: [String], title: String = "test") -> Film {
    var film = Film(title: title, size: Size(40, 2))
    for line in lines {
      var screen = Canvas(film.size)
      screen.write(line, at: Point(0, 1))
      film.append(screen, showing: .zero, for: .milliseconds(100))
    }
    return film
  }

  @Test func `escaping covers markup and control characters`() {
    #expect("<a b=\"c\">&'".escapedForMarkup == "&lt;a b=&quot;c&quot;&gt;&amp;&#39;")
    #expect("é\t\n\u{0}\u{1B}\u{FFFF}".escapedForMarkup == "é\t\n\u{FFFD}\u{FFFD}\u{FFFD}")
    // The combining mark makes this a different `Character`, but a parser still sees the bracket.
    #expect(!"<\u{338}".escapedForMarkup.unicodeScalars.contains("<"))
  }

  @Test func `hostile text adds no markup or control characters`() {
    var hostile = film([Self.hostileText], title: Self.hostileText)
    hostile.markers = [Film.Marker(frameIndex: 0, kind: .pause, label: Self.hostileText)]
    let page = PlayerPage(hostile).html
    let image = SVGImage(hostile).text
    #expect(page.count { $0 == "<" } == PlayerPage(film(["a"])).html.count { $0 == "<" })
    #expect(!image.contains("</script") && !image.contains("]]>") && !image.contains("<!--"))
    #expect(!(page + image).unicodeScalars.contains { $0 != "\n" && isForbiddenInText($0) })
    #expect(!page.lowercased().contains("\\u001b"))
  }

  @Test func `the frames' weights cover a film's data`() {
    let film = film((0..<500).map { "term \($0 * 7919) ⣿ \($0)" })
    let estimate = film.frames.map(\.weight).reduce(0, +)
    #expect((estimate / 2...estimate).contains(WebPlayer(film).element.utf8.count))
  }

  @Test func `an empty film plays as a blank screen`() {
    #expect(PlayerData(film([])).changes == [""])
    #expect(!SVGImage(film([])).text.contains("<g"))
  }

  @Test func `an image draws what stays the same only once`() {
    let image = SVGImage(film(["leader 1", "leader 2", "leader 3"])).text
    #expect(image.ranges(of: ">leader<").count == 1)
    #expect(image.ranges(of: "visibility=\"hidden\"").count == 2)
  }

  @Test func `a still has no animation, and draws a line in one stroke`() {
    let image = SVGImage(film(["─────"])).text
    #expect(!image.contains("animation"))
    #expect(image.contains("d=\"m0 60h100\""))
  }

  @Test func `reverse video swaps the colors, and dim text fades`() {
    let colors = ColorScheme(isLight: true)
    let reversed = colors.appearance(of: Style(foreground: 81, background: 237, attributes: .reverse))
    #expect([reversed.foreground, reversed.background] == ["#3a3a3a", "#5fd7ff"])
    #expect(colors.appearance(of: Style(foreground: 16, attributes: .dim)).foreground == "#7f7f7f")
  }

  @Test func `lines reach exactly the edges that they should`() {
    let edges: [Point: Character] = [
      Point(0, 20): "W", Point(20, 20): "E", Point(10, 0): "N", Point(10, 40): "S",
    ]
    let expected = [
      "─━": "EW", "│┃": "NS", "┌┏╭": "ES", "┐┓╮": "SW", "└┗╰": "EN", "┘┛╯": "NW", "├┣": "ENS", "┤┫": "NSW",
      "┬": "ESW", "┴": "ENW", "┼┿": "ENSW", "╴": "W", "╶": "E",
    ]
    for (characters, sides) in expected {
      for scalar in characters.unicodeScalars {
        let points = CellShape.shapes(for: scalar).flatMap { $0.paths.joined() }
        #expect(Set(points.compactMap { edges[$0] }) == Set(sides), "\(scalar)")
      }
    }
  }

  @Test func `braille dots and bars are where Unicode puts them`() {
    #expect(CellShape.shapes(for: "⡈").first?.paths == [[Point(15, 5)], [Point(5, 35)]])
    let tops = Glyph.sparklineBars(for: .braille).map { CellShape.shapes(for: $0).first?.paths[0][0].y }
    #expect(tops == [35, 30, 25, 20, 15, 10, 5, 0])
  }
}
