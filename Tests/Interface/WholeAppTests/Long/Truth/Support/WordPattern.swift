import Engine
import Figures

/// A pattern of words, such as `{n} of {n} server|servers up`. Case and punctuation don't matter.
///
/// `{n}` stands for a number, `{time}` for a number followed by its unit, `{node}` for the name of a
/// node or client, and `{word}` for any word. `{...}` skips one or more words, up to the literal word that
/// follows it. Regular expressions would be too slow for the whole catalog.
struct WordPattern {
  /// The values that matched the placeholders, in order.
  struct Match: Hashable {
    var numbers: [Double] = []
    var times: [Duration] = []
    var nodes: [NodeID] = []
    var words: [String] = []

    /// The numbers, rounded to integers.
    var counts: [Int] { numbers.map { Int($0.rounded()) } }

    // For a pattern that has only one placeholder of the kind.
    var count: Int { counts[0] }
    var time: Duration { times[0] }
    var node: NodeID { nodes[0] }

    /// A copy of the match for each number and time, in which that one is far too large.
    var overstatements: [Match] {
      var copies = Array(repeating: self, count: numbers.count + times.count)
      for index in numbers.indices { copies[index].numbers[index] += 10_000 }
      for index in times.indices { copies[numbers.count + index].times[index] += .seconds(10_000) }
      return copies
    }
  }

  /// A word, with its value if it's a number.
  struct Word {
    let text: String
    var number: Double?
    /// The duration that it makes with the next word, if that's a unit of time.
    var time: Duration?
  }

  let pattern: String
  private let parts: [[String]]

  init(_ pattern: String) {
    self.pattern = pattern
    parts = Self.split(pattern).map { $0.split(separator: "|").map { $0.lowercased() } }
  }

  /// Returns the words of free text, such as a caption, whose numbers have to be parsed.
  static func words(in text: String) -> [Word] {
    let pieces = split(text)
    return pieces.enumerated().map { index, piece in
      guard let number = Self.number(piece) else { return Word(text: piece) }
      let unit = pieces[ifPresent: index + 1].flatMap { RoundedDuration.Unit(rawValue: $0) }
      let time = unit.map { Duration.microseconds(Int64((number * Double($0.microseconds)).rounded())) }
      return Word(text: piece, number: number, time: time)
    }
  }

  /// Returns the words of a headline without its detail. The leading numbers come from its typed value.
  static func words(of headline: Headline) -> [Word] {
    var unit = words(in: headline.unit)
    let label = words(in: headline.label)
    guard let value = headline.value else { return unit + label }
    var first = Word(text: headline.numeral)
    switch value {
    case .duration, .seconds: first.time = .microseconds(Int64((value.number * 1_000).rounded()))
    default: first.number = value.number
    }
    if case .part = value { unit[1].number = value.whole }
    return [first] + unit + label
  }

  /// Splits text into words. A percent sign is a word of its own, and other symbols separate words.
  /// `<1%` counts as a number that rounds to zero.
  private static func split(_ text: String) -> [String] {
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
  func matches(in words: [Word], roster: Roster) -> [Match] {
    words.indices.compactMap { match(words[$0...], roster: roster) }
  }

  /// Returns the match if `words` start with the pattern.
  func match(_ words: ArraySlice<Word>, roster: Roster) -> Match? {
    var rest = words
    var match = Match()
    for (index, part) in parts.enumerated() {
      guard let word = rest.popFirst() else { return nil }
      switch part[0] {
      case "{n}":
        guard let number = word.number else { return nil }
        match.numbers.append(number)
      case "{time}":
        guard let time = word.time, rest.popFirst() != nil else { return nil }
        match.times.append(time)
      case "{node}":
        guard let node = roster.id(named: word.text) else { return nil }
        match.nodes.append(node)
      case "{word}": match.words.append(word.text)
      case "{...}": rest = rest.drop { !parts[index + 1].contains($0.text.lowercased()) }
      default: guard part.contains(word.text.lowercased()) else { return nil }
      }
    }
    return match
  }

  private static func number(_ word: String) -> Double? {
    word.last?.isNumber == true ? Double(word.filter { $0 != "," }) : nil
  }
}
