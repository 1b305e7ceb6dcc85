import Engine
import Stage
import TUI

/// Finds the keys that a status message tells the learner to press, so that they can be clicked.
enum KeyMentions {
  private static let conjunctions = ["or", "and", "then"]

  /// Returns the spans of each line of a message such as `Press Space to run, or z to undo.`
  static func spans(of lines: [String], style: Style) -> [[Span]] {
    let rows = lines.map { $0.split(separator: " ", omittingEmptySubsequences: false).map(String.init) }
    var keys = keys(in: rows.flatMap(\.self))[...]
    return rows.map { words in
      words.enumerated().flatMap { index, word -> [Span] in
        let gap = Span(index > 0 ? " " : "", style)
        guard let key = keys.removeFirst() else { return [gap, Span(word, style)] }
        let name = name(in: word)
        return [
          gap, Span(name, style.adding(.bold), key: key), Span(String(word.dropFirst(name.count)), style),
        ]
      }
    }
  }

  /// Returns the key that each word names, if any.
  private static func keys(in words: [String]) -> [Key?] {
    var isInstruction = false
    return words.indices.map { index in
      let previous = words[ifPresent: index - 1]?.lowercased() ?? ""
      if previous.count > 1, previous.hasSuffix(".") { isInstruction = false }
      if previous == "press" { isInstruction = true }
      // Two keys can share a purpose, as in "+ and - to change the speed".
      let isPaired = conjunctions.contains(words[ifPresent: index + 1] ?? "")
      let hasPurpose = ["to", "for"].contains(words[ifPresent: index + (isPaired ? 3 : 1)])
      let followsAnother = conjunctions.contains(previous) || previous.hasSuffix(",")
      let isAlternative = isInstruction && hasPurpose && followsAnother
      // "Press a number" doesn't mean the letter.
      guard isAlternative || previous == "press" && (words[index] != "a" || hasPurpose) else { return nil }
      return Key(name(in: words[index]))
    }
  }

  private static func name(in word: String) -> String {
    word.count > 1 && word.last?.isPunctuation == true ? String(word.dropLast()) : word
  }
}
