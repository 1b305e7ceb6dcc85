import Engine

/// A word and its number of occurrences.
struct WordCount: Equatable, Sendable {
  let word: String
  private(set) var count: Int

  /// Counts the words in `text`, and returns them in alphabetical order.
  static func counts(in text: String) -> [WordCount] {
    sum(InvertedIndex.words(in: text).map { WordCount(word: $0, count: 1) })
  }

  /// Merges the counts for each word, and returns them in alphabetical order.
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
