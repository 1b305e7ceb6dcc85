/// Scores how well a query matches a text. The query's letters must appear in order, but can have gaps.
enum FuzzyMatch {
  private static let wordStartBonus = 10
  private static let adjacencyBonus = 12

  /// Returns a score, where higher is better, or nil if the text doesn't match.
  ///
  /// Letters score more at the start of a word and in consecutive runs. The shorter text wins a tie.
  static func score(_ query: String, in text: String) -> Int? {
    let letters = Array(query.lowercased().unicodeScalars.filter { $0 != " " })
    guard !letters.isEmpty else { return 0 }
    let scalars = Array(text.lowercased().unicodeScalars)
    // `scores[i]` is the best score for the query's letters so far, with the last one matched at position
    // `i`.
    var scores = [Int?](repeating: nil, count: scalars.count)
    for (letterIndex, letter) in letters.enumerated() {
      var nextScores = [Int?](repeating: nil, count: scalars.count)
      var bestEarlier: Int?
      for position in scalars.indices {
        defer { if let score = scores[position] { bestEarlier = max(bestEarlier ?? score, score) } }
        guard scalars[position] == letter else { continue }
        let startsWord = position == 0 || !scalars[position - 1].properties.isAlphabetic
        let points = startsWord ? wordStartBonus : 1
        if letterIndex == 0 {
          nextScores[position] = points
        } else {
          let adjacent = position > 0 ? scores[position - 1].map { $0 + adjacencyBonus } : nil
          nextScores[position] = [adjacent, bestEarlier].compactMap { $0 }.max().map { $0 + points }
        }
      }
      scores = nextScores
    }
    return scores.compactMap { $0 }.max().map { $0 * 100 - scalars.count }
  }
}
