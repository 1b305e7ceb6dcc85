import Engine
import Stage
import TUI

extension StatusText {
  /// Returns the spans of each of its wrapped lines, with the keys that it advises in bold and clickable.
  func spans(of lines: [String], style: Style) -> [[Span]] {
    // Wrapping drops markup and spaces, so a key is found by how many of the same word come before it.
    // One that doesn't begin a word, as in "(z to undo)", would be mistaken for a later word.
    var places = keys.filter { $0.after.isEmpty || $0.after.last == " " }.map { key in
      (name: key.name, skips: key.after.split(separator: " ").count { Self.name(in: $0) == key.name })
    }
    guard !places.isEmpty else { return lines.map { [Span($0, style)] } }
    return lines.map { line in
      line.split(separator: " ", omittingEmptySubsequences: false).enumerated().flatMap { index, word in
        let gap = index > 0 ? " " : ""
        let name = Self.name(in: word)
        let isKey = places.contains { $0.name == name && $0.skips == 0 }
        for place in places.indices where places[place].name == name { places[place].skips -= 1 }
        guard isKey else { return [Span(gap + word, style)] }
        return [
          Span(gap, style), Span(name, style.adding(.bold), key: Key(name)),
          Span(String(word.dropFirst(name.count)), style),
        ]
      }
    }
  }

  private static func name(in word: Substring) -> String {
    String(word.count > 1 && word.last?.isPunctuation == true ? word.dropLast() : word)
  }
}
