import Engine

/// A word, and how often it occurs.
struct WordCount: Equatable, Sendable {
  let word: String
  private(set) var count: Int

  /// Counts the words of a text.
  static func counts(in text: String) -> [WordCount] {
    sum(InvertedIndex.words(in: text).map { WordCount(word: $0, count: 1) })
  }
  /// Adds up the counts of equal words. The result is in the order of the alphabet.
  static func sum(_ counts: [WordCount]) -> [WordCount] {
    counts.sorted { $0.word < $1.word }.reduce(into: []) { sums, next in
      if sums.last?.word == next.word {
        sums[sums.count - 1].count += next.count
      } else {
        sums.append(next)
      }
    }
  }
}
