import Engine

/// Ranks short texts by how well they match a question.
///
/// The score is BM25 (Robertson and Zaragoza, "The Probabilistic Relevance Framework", 2009): a word counts
/// for more if it's rare, each repetition adds less than the last, and long texts are discounted. Pairs of
/// adjacent words count too, so "vector clock" beats a text that has both words far apart. A text that
/// covers more of the question beats one that repeats part of it. A word that's part of a name, such as a
/// glossary term, outweighs everyday ones. If the question is just a name, the text with that name comes
/// first, and "X vs Y" starts with the texts for both names.
///
/// The website does the same in `ranking.js`, and `SiteSearchTests` checks that the two agree.
package struct TextIndex: Sendable {
  package struct Document: Encodable, Sendable {
    let text: String
    let labels: String
    let names: [String]

    /// - Parameters:
    ///   - labels: Words that say what the text is about, such as its headings.
    ///   - names: What the text defines: the standard name, and then any aliases.
    package init(text: String, labels: String, names: [String]) {
      self.text = text
      self.labels = labels
      self.names = names
    }
  }

  /// The constants of the score, which were tuned on questions that people have asked.
  package struct Tuning: Encodable, Sendable {
    /// BM25's k1: how long repeating a word keeps adding to the score.
    let saturation = 1.2
    /// BM25's b: how much a long text is discounted, from 0 to 1.
    let lengthPenalty = 0.25
    /// What a pair of words is worth, relative to a word.
    let pairWeight = 0.4
    /// What a standard name's words are worth, when the question has only an alias.
    let aliasWeight = 0.5
    /// What a word is worth as part of a standard name. A course repeats its terms, so they're seldom rare.
    let nameWeight = 2.0
    /// The same for a name that's one capitalized word, such as "Raft", which says what a question is about.
    let properNameWeight = 3.0
  }

  package static let tuning = Tuning()

  /// For each stem and each pair of stems, the documents that have it, in order.
  private var postings: [String: [(document: Int, count: Double)]] = [:]
  /// Each document's length, relative to the average.
  private var lengths: [Double] = []
  /// The documents that go by each name, as stems joined by spaces.
  private var documentsByName: [String: [Int]] = [:]
  private var aliases: [(alias: [String], standard: [String])] = []
  /// The stems of each standard name, and what each is worth in a question that has them all.
  private var topics: [(stems: [String], weight: Double)] = []
  /// Every word in the documents and the other texts, in lowercase and in alphabetical order.
  package let vocabulary: [String]
  private let knownStems: Set<String>

  /// - Parameter otherTexts: Texts that only add to the vocabulary, and are never results.
  package init(_ documents: [Document], otherTexts: [String] = []) {
    var stemmer = Stemmer()
    for (index, document) in documents.enumerated() {
      let stems = stemmer.stems(in: document.labels + " " + document.text)
      for term in stems + Self.pairs(in: stems) { Self.count(index, in: &postings[term, default: []]) }
      lengths.append(Double(stems.count))
      let names = document.names.map { stemmer.stems(in: $0) }.filter { !$0.isEmpty }.uniqued()
      for name in names { documentsByName[name.joined(separator: " "), default: []].append(index) }
      aliases += names.dropFirst().map { ($0, names[0]) }
      if let name = document.names.first {
        topics.append((stemmer.stems(in: name), Self.weight(ofName: name)))
      }
    }
    let average = lengths.reduce(0, +) / Double(lengths.count)
    lengths = lengths.map { $0 / average }
    for text in otherTexts { _ = stemmer.stems(in: text) }
    vocabulary = Set(stemmer.stemsByWord.keys.map { $0.lowercased() }).sorted()
    knownStems = Set(stemmer.stemsByWord.values.compactMap(\.self))
  }

  /// Returns whether a question has any words to search for.
  package static func hasTopic(_ question: String) -> Bool {
    Stemmer.words(in: question).contains { Stemmer.stem(of: $0) != nil }
  }

  /// Returns the words of a question that no text has in any form, even as the start of a longer word.
  package func unknownWords(in question: String) -> [String] {
    Stemmer.words(in: question).uniqued().filter { word in
      guard let stem = Stemmer.stem(of: word) else { return false }
      return !knownStems.contains(stem) && completions(of: word).isEmpty
    }
  }

  /// Returns the most common word that an unknown one could be a typo for, or nil if there's none to look up.
  package func misspelling(of word: String) -> Misspelling? {
    let respellings = Set(Misspelling.respellings(of: word))
    // A typo for a stop word isn't worth searching for.
    guard respellings.isDisjoint(with: Stemmer.stopWords) else { return nil }
    func frequency(of word: String) -> Int { Stemmer.stem(of: word).flatMap { postings[$0]?.count } ?? 0 }
    return vocabulary.filter { respellings.contains($0) && frequency(of: $0) > 0 }
      .max { frequency(of: $0) < frequency(of: $1) }.map { Misspelling(typed: word, meant: $0) }
  }

  /// Returns what a question is searched for, once its words have been completed and corrected.
  package func soughtWords(in question: String) -> SoughtWords {
    SoughtWords(stems: Set(Stemmer.words(in: question).compactMap(stem(ofTyped:))))
  }

  /// Returns the words on each side of "X vs Y" or "the difference between X and Y", or nil for other text.
  package static func comparedSides(of question: String) -> (left: [String], right: [String])? {
    let words = Stemmer.words(in: question.lowercased())
    let asksForDifference = words.contains { $0.hasPrefix("differ") }
    let sides = words.split { $0 == "vs" || $0 == "versus" || ($0 == "and" && asksForDifference) }
    return sides.count == 2 ? (Array(sides[0]), Array(sides[1])) : nil
  }

  /// Returns the indices of the documents that match any of a question, best first.
  ///
  /// - Parameter weights: What to multiply each document's score by.
  package func ranking(for question: String, weights: [Double]) -> [Int] {
    let stems = Stemmer.words(in: question).compactMap(stem(ofTyped:))
    let tuning = Self.tuning
    var scores = [Double](repeating: 0, count: lengths.count)
    var coverage = scores
    for (term, weight) in weightedTerms(of: stems) {
      let matches = postings[term, default: []]
      let rarity = Numerics.ln(Double(lengths.count + 1) / (Double(matches.count) + 0.5))
      let isPair = term.contains(" ")
      for (document, count) in matches {
        let length = 1 - tuning.lengthPenalty + tuning.lengthPenalty * lengths[document]
        scores[document] += weight * rarity * count / (count + tuning.saturation * length)
        if !isPair { coverage[document] += weight * rarity }
      }
    }
    let matches = scores.indices.filter { scores[$0] > 0 }
    for index in matches { scores[index] *= weights[index] * coverage[index].squareRoot() }
    let named = documentsByName[stems.joined(separator: " "), default: []]
    let bestFirst = matches.sorted { scores[$0] == scores[$1] ? $0 < $1 : scores[$0] > scores[$1] }
    return (definitions(comparedIn: question) + named + bestFirst).uniqued()
  }

  /// Returns the document that's named by each side of a comparison.
  private func definitions(comparedIn question: String) -> [Int] {
    guard let sides = Self.comparedSides(of: question) else { return [] }
    let left = sides.left.compactMap(stem(ofTyped:))
    let right = sides.right.compactMap(stem(ofTyped:))
    guard !left.isEmpty, !right.isEmpty else { return [] }
    // The sides may share words, as in "strong vs eventual consistency" and "clock skew vs drift".
    let leftNames: [[String]] = (1...right.count).map { left + right.dropFirst($0) }
    let rightNames: [[String]] = (1...left.count).map { left.dropLast($0) + right }
    return [leftNames, rightNames].compactMap { names in
      names.compactMap { documentsByName[$0.joined(separator: " ")]?.first }.first
    }
  }

  /// Returns the terms to look up: the stems, their adjacent pairs, and the standard name for any alias.
  private func weightedTerms(of stems: [String]) -> [(term: String, weight: Double)] {
    let implied = aliases.filter { stems.contains($0.alias) }.flatMap(\.standard).filter {
      !stems.contains($0)
    }
    let mentioned = topics.filter { stems.contains($0.stems) }
    var terms = stems.uniqued().map { stem -> (term: String, weight: Double) in
      let weights = mentioned.filter { $0.stems.contains(stem) }.map { $0.weight }
      return (stem, weights.max() ?? 1)
    }
    terms += Self.pairs(in: stems).uniqued().map { ($0, Self.tuning.pairWeight) }
    terms += implied.uniqued().map { ($0, Self.tuning.aliasWeight) }
    return terms
  }

  /// An unknown word may be half typed, so this uses the stem of its most common completion. If it has
  /// none, it may be a typo.
  private func stem(ofTyped word: String) -> String? {
    guard let stem = Stemmer.stem(of: word) else { return nil }
    if knownStems.contains(stem) { return stem }
    let completions = completions(of: word)
    if completions.isEmpty, let typo = misspelling(of: word) { return Stemmer.stem(of: typo.meant) }
    let candidates = completions.compactMap(Stemmer.stem(of:))
    return candidates.max { postings[$0, default: []].count < postings[$1, default: []].count } ?? stem
  }

  private func completions(of word: String) -> [String] {
    let prefix = word.lowercased()
    return vocabulary.filter { $0.hasPrefix(prefix) }
  }

  private static func weight(ofName name: String) -> Double {
    let isProper = Stemmer.words(in: name).count == 1 && name.first?.isUppercase == true
    return isProper ? tuning.properNameWeight : tuning.nameWeight
  }

  private static func pairs(in stems: [String]) -> [String] {
    zip(stems, stems.dropFirst()).map { $0 + " " + $1 }
  }

  private static func count(_ document: Int, in postings: inout [(document: Int, count: Double)]) {
    if postings.last?.document != document { postings.append((document, 0)) }
    postings[postings.count - 1].count += 1
  }
}
