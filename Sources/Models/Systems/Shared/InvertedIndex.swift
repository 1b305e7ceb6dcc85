import Engine

/// Maps each word to the pages that contain it.
struct InvertedIndex: Sendable {
  /// How many times a word occurs on one page.
  struct Posting: Sendable {
    /// An index into `SamplePages.all`.
    let page: Int
    let count: Int
  }

  private var postings: [String: [Posting]] = [:]

  /// Indexes the given pages of `SamplePages.all`.
  init(of pages: some Sequence<Int>) {
    for page in pages {
      for word in Self.pageWords[page] {
        if let last = postings[word]?.last, last.page == page {
          postings[word]?.removeLast()
          postings[word]?.append(Posting(page: page, count: last.count + 1))
        } else {
          postings[word, default: []].append(Posting(page: page, count: 1))
        }
      }
    }
  }

  subscript(word: String) -> [Posting] { postings[word] ?? [] }

  /// Splits text into lowercase words, dropping punctuation.
  static func words(in text: String) -> [String] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
  }

  /// The words on each page, including its title.
  private static let pageWords = SamplePages.all.map { words(in: "\($0.title) \($0.text)") }

  // MARK: Ranking

  private static let corpusIndex = InvertedIndex(of: pageWords.indices)
  private static let meanLength = Double(pageWords.map(\.count).reduce(0, +)) / Double(pageWords.count)

  /// Returns the Okapi BM25 score of a page on which `word` occurs `count` times. For a query with several
  /// words, add up the page's score for each word.
  ///
  /// Rare words weigh more than common ones. `k` limits how much repetition can add, and `b` penalizes long
  /// pages. As in Lucene, the 1 inside the logarithm keeps scores positive.
  /// Source: Robertson & Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond", 2009, §3.5.
  static func score(of word: String, count: Int, on page: Int) -> Double {
    let k = 1.2
    let b = 0.75
    let pageCount = Double(pageWords.count)
    let documentFrequency = Double(corpusIndex[word].count)
    let idf = Numerics.ln(1 + (pageCount - documentFrequency + 0.5) / (documentFrequency + 0.5))
    let relativeLength = Double(pageWords[page].count) / meanLength
    let count = Double(count)
    return idf * count * (k + 1) / (count + k * (1 - b + b * relativeLength))
  }
}
