import Engine

/// For each word of some pages, the pages on which it stands, and how often.
struct InvertedIndex: Sendable {
  /// The number of a page in `CoursePages.all`, and how often a word stands there.
  struct Posting: Sendable { let page: Int, count: Int }
  private var postings: [String: [Posting]] = [:]

  init(of pages: some Sequence<Int>) {
    for page in pages {
      for word in Self.texts[page] {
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

  /// The words of a text in small letters, without anything else.
  static func words(in text: String) -> [String] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
  }
  /// The words of each page. Those of its title count as well.
  private static let texts = CoursePages.all.map { words(in: "\($0.title) \($0.text)") }

  // MARK: Ranking

  private static let whole = InvertedIndex(of: texts.indices)
  private static let meanLength = Double(texts.map(\.count).reduce(0, +)) / Double(texts.count)

  /// How well a page fits a search for one word that stands there `count` times: Okapi BM25. The score of
  /// several words is the sum.
  ///
  /// Words on few pages count more than words on many. `k` = 1.2 bounds what repetition can add, and `b` =
  /// 0.75 lowers the score of long pages.
  /// Source: Robertson & Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond", 2009, section
  /// 3.5. The 1 in the logarithm keeps the scores positive, as in Lucene.
  static func score(of word: String, count: Int, on page: Int) -> Double {
    let k = 1.2
    let b = 0.75
    let pages = Double(texts.count)
    let holders = Double(whole[word].count)
    let rarity = Numerics.ln(1 + (pages - holders + 0.5) / (holders + 0.5))
    let length = Double(texts[page].count) / meanLength
    let count = Double(count)
    return rarity * count * (k + 1) / (count + k * (1 - b + b * length))
  }
}
