import Engine
import TUI

/// A film as a terminal recording for asciinema: a line of JSON for the header, and one for each event.
///
/// It's version 2 of the format, which every player reads:
/// https://docs.asciinema.org/manual/asciicast/v2/
package struct Asciicast {
  private struct Header: Encodable {
    let version = 2
    let width: Int
    let height: Int
    let duration: Double
    let title: String
    let env = ["TERM": "xterm-256color"]
    let theme: Colors?
  }

  /// A theme for light backgrounds. Players are dark unless the header says otherwise.
  private struct Colors: Encodable {
    let fg = "#1c1c1c"
    let bg = "#ffffff"
    let palette = "#000000:#af0000:#008700:#875f00:#005faf:#870087:#008787:#bcbcbc"
  }

  private struct Event: Encodable {
    enum Code: String, Encodable {
      case output = "o"
      case marker = "m"
    }

    let time: Duration
    let code: Code
    let data: String

    func encode(to encoder: any Encoder) throws {
      var container = encoder.unkeyedContainer()
      try container.encode(Asciicast.seconds(time))
      try container.encode(code)
      try container.encode(data)
    }
  }

  private static let hideCursorAndClear = "\u{1B}[?25l\u{1B}[0m\u{1B}[2J"
  private static let showCursor = "\u{1B}[?25h"

  private let film: Film

  package init(_ film: Film) { self.film = film }

  package var text: String {
    let header = Header(
      width: film.size.width, height: film.size.height, duration: Self.seconds(film.duration),
      title: Self.printable(film.title), theme: film.isLight ? Colors() : nil)
    return Self.line(header) + events.map(Self.line).joined()
  }

  private var events: [Event] {
    let markers = Dictionary(grouping: film.markers, by: \.frameIndex)
    var events = [Event(time: .zero, code: .output, data: Self.hideCursorAndClear)]
    for (index, frame) in film.frames.enumerated() {
      if !frame.changes.isEmpty {
        events.append(Event(time: frame.start, code: .output, data: Self.output(for: frame.changes)))
      }
      for marker in markers[index] ?? [] {
        events.append(Event(time: frame.start, code: .marker, data: Self.printable(marker.label)))
      }
    }
    // This puts the shell's prompt below the picture. A newline would scroll a screen that just fits.
    let ending = Self.move(to: Point(0, film.size.height)) + Self.showCursor
    return events + [Event(time: film.duration, code: .output, data: ending)]
  }

  /// Returns the terminal output that draws a frame's changes. It starts and ends in the plain style.
  private static func output(for changes: [CellRun]) -> String {
    var output = ""
    var cursor: Point?
    var style = Style.plain
    for run in changes {
      if run.origin != cursor { output += move(to: run.origin) }
      if run.style != style { output += select(run.style) }
      output += run.text
      cursor = Point(run.origin.x + run.text.columns, run.origin.y)
      style = run.style
    }
    return style == .plain ? output : output + select(.plain)
  }

  private static func move(to point: Point) -> String { "\u{1B}[\(point.y + 1);\(point.x + 1)H" }

  private static func select(_ style: Style) -> String {
    let codes: [(Style.Attributes, Int)] = [(.bold, 1), (.dim, 2), (.underline, 4), (.reverse, 7)]
    var sequence = "\u{1B}[0"
    for (attribute, code) in codes where style.attributes.contains(attribute) { sequence += ";\(code)" }
    if style.foreground >= 0 { sequence += ";38;5;\(style.foreground)" }
    if style.background >= 0 { sequence += ";48;5;\(style.background)" }
    return sequence + "m"
  }

  /// Replaces control characters. Escaping them isn't enough, since a player decodes a label to print it.
  private static func printable(_ text: String) -> String {
    String(String.UnicodeScalarView(text.unicodeScalars.map { isForbiddenInText($0) ? "?" : $0 }))
  }

  private static func seconds(_ time: Duration) -> Double { Double(time.inMicroseconds / 1_000) / 1_000 }

  private static func line(_ value: some Encodable) -> String { compactJSON(value) + "\n" }
}
