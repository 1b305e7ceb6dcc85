/// Reduces English text to the stems of its meaningful words, so that "elections" matches "elected".
///
/// The website's search gets the same tables, and applies them in `ranking.js`.
package struct Stemmer {
  /// The words that say nothing about a question's topic.
  package static let stopWords = Set(
    words(
      in: """
        a about achieve actually also am an and any are aren arise as at avoid be become becoming been being
        between both but by can common could d deal define definition did didn differ difference differences
        different directly do does doesn doing don each else ensure even ever example examples explain for
        from get gets had handle has have he her his how i if important in instead into is isn it its just
        like ll m main me mean meaning means meant might my need needed needs not of on or our please
        prevent problematic re really s same say she should so solve some someone something such t tell than
        that the their them then there these they this those to us use used uses using ve versus vs was
        we were what when where whether which while who why will with won work works would you your
        """))

  /// Rounds of `[suffix, replacement]`. In each round, the first suffix that fits is replaced. A rule that
  /// changes nothing shields its suffix from later rules, so that "loss" keeps its last "s".
  package static let rounds = [
    [["ies", "y"], ["ss", "ss"], ["us", "us"], ["is", "is"], ["s", ""], ["db", "database"]],
    [
      ["bility", "ble"], ["ization", "ize"], ["ation", "ate"], ["ction", "ct"], ["ency", "ent"],
      ["ence", "ent"], ["rance", "rant"], ["icity", "ic"], ["lure", "l"], ["ally", "al"], ["ied", "y"],
      ["eed", "eed"], ["ing", ""], ["ed", ""],
    ],
    [["e", ""], ["gg", "g"], ["nn", "n"], ["pp", "p"], ["tt", "t"]],
  ]

  /// No rule may leave fewer letters than this, or "ring" would become "r".
  package static let minStemLength = 3

  /// The stem of each word seen so far, or nil for a stop word.
  private(set) var stemsByWord: [String: String?] = [:]

  /// Splits text into runs of letters and digits.
  static func words(in text: String) -> [String] {
    text.unicodeScalars.split { scalar in
      switch scalar {
      case "a"..."z", "A"..."Z", "0"..."9": false
      default: scalar.isASCII || !scalar.properties.isAlphabetic
      }
    }.map { String(Substring($0)) }
  }

  /// Returns a word's stem, in lowercase, or nil if it's a stop word.
  static func stem(of word: String) -> String? {
    var stem = word.lowercased()
    guard !stopWords.contains(stem) else { return nil }
    for rules in rounds {
      guard let rule = rules.first(where: { stem.hasSuffix($0[0]) }) else { continue }
      let shorter = String(stem.dropLast(rule[0].count)) + rule[1]
      if shorter.count >= minStemLength { stem = shorter }
    }
    return stem
  }

  mutating func stems(in text: String) -> [String] {
    Self.words(in: text).compactMap { word in
      if let known = stemsByWord[word] { return known }
      let stem = Self.stem(of: word)
      stemsByWord.updateValue(stem, forKey: word)
      return stem
    }
  }
}
