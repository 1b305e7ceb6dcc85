import Engine

/// A pattern of words, such as `{n} of {n} server|servers up`. Case and punctuation don't matter.
///
/// `{n}` stands for a number, `{time}` for a number followed by its unit, `{node}` for the name of a
/// node or client, and `{word}` for any word. Regular expressions would be too slow for the whole catalog.
struct WordPattern {
  /// The values that matched the placeholders, in order.
  struct Match: Hashable {
    var numbers: [Double] = []
    var times: [Duration] = []
    var nodes: [NodeID] = []
    var words: [String] = []

    /// The numbers, rounded to integers.
    var counts: [Int] { numbers.map { Int($0.rounded()) } }
  }

  /// The number of microseconds in each unit.
  private static let timeUnits = ["ms": 1e3, "s": 1e6, "min": 6e7, "h": 3.6e9]

  let pattern: String
  private let parts: [[String]]

  init(_ pattern: String) {
    self.pattern = pattern
    parts = Self.words(in: pattern).map { $0.split(separator: "|").map { $0.lowercased() } }
  }

  /// Splits text into words. A percent sign is a word of its own, and other symbols separate words.
  /// `<1%` counts as a number that rounds to zero.
  static func words(in text: String) -> [String] {
    let pieces = text.replacing("<1%", with: "0.1%").replacing("%", with: " % ").split {
      !$0.isLetter && !$0.isNumber && !"%-_.,'|{}".contains($0)
    }
    return pieces.map { $0.last == "." || $0.last == "," ? String($0.dropLast()) : String($0) }
      .filter { !$0.isEmpty }
  }

  /// The keyword of a pattern that has only placeholders.
  static let anyKeyword = ""

  /// Lowercase words, one of which is in every match: the alternatives of the longest literal part.
  var keywords: [String] {
    parts.filter { !$0[0].hasPrefix("{") }.max { $0[0].count < $1[0].count } ?? [Self.anyKeyword]
  }

  /// Returns a match for each place where the pattern occurs in `words`.
  func matches(in words: [String], roster: Roster) -> [Match] {
    words.indices.compactMap { match(words[$0...], roster: roster) }
  }

  /// Returns the match if `words` start with the pattern.
  func match(_ words: ArraySlice<String>, roster: Roster) -> Match? {
    var rest = words
    var match = Match()
    for part in parts {
      guard let word = rest.popFirst() else { return nil }
      switch part[0] {
      case "{n}":
        guard let number = Self.number(word) else { return nil }
        match.numbers.append(number)
      case "{time}":
        guard let number = Self.number(word), let unit = rest.popFirst().flatMap({ Self.timeUnits[$0] })
        else {
          return nil
        }
        match.times.append(.microseconds(Int64((number * unit).rounded())))
      case "{node}":
        guard let node = roster.id(named: word) else { return nil }
        match.nodes.append(node)
      case "{word}": match.words.append(word)
      default: guard part.contains(word.lowercased()) else { return nil }
      }
    }
    return match
  }

  private static func number(_ word: String) -> Double? {
    word.last?.isNumber == true ? Double(word.filter { $0 != "," }) : nil
  }
}
