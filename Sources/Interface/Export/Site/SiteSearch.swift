import Documents
import Lessons

/// The search page, which ranks the course's passages in the reader's browser.
enum SiteSearch {
  /// A result, as it's listed.
  struct Entry: Encodable {
    let title: String
    let context: String
    let text: String
    /// The link, relative to the site's folder. It's nil for what the site doesn't have, such as a lab.
    let path: String?
  }

  /// What the scripts need. It includes our tables and constants, so that those are only written once.
  private struct Index: Encodable {
    let pages: [Entry]
    // These five have an element for each passage.
    let passages: [Entry]
    let documents: [TextIndex.Document]
    let weights: [Double]
    let howToWeights: [Double]
    let isSummary: [Bool]

    let vocabulary: [String]
    let stopWords = Stemmer.stopWords.sorted()
    let rounds = Stemmer.rounds
    let minStemLength = Stemmer.minStemLength
    let tuning = TextIndex.tuning
    let fillers = CourseSearch.fillers
    let howToOpenings = CourseSearch.howToOpenings
    let productWords: [String] = CourseSearch.productWords
  }

  /// The index is in a script, because a page that's opened from a folder isn't allowed to fetch data.
  static let indexPath = "search-index.js"

  /// - Parameters:
  ///   - pages: What's found by its title alone.
  ///   - path: Returns the link to a passage.
  static func index(of search: CourseSearch?, pages: [Entry], path: (Passage) -> String?) -> String {
    let passages = search?.list.passages ?? []
    let entries = passages.map { passage in
      let link = path(passage)
      // The text is already in the passage's document.
      return Entry(
        title: passage.title, context: link == nil ? passage.command : passage.context, text: "", path: link)
    }
    let index = Index(
      pages: pages, passages: entries, documents: passages.map(\.document), weights: search?.weights ?? [],
      howToWeights: search?.howToWeights ?? [], isSummary: passages.map(\.isSummary),
      vocabulary: search?.index.vocabulary ?? [])
    return "const SEARCH_INDEX = \(compactJSON(index));\n"
  }

  static let html: HTML = """
    <header class="title"><h1>Search</h1></header>
    <form class="search" role="search">
    <input type="search" name="q" aria-label="Search the course" placeholder="A question, a topic or a term"
    maxlength="\(CourseSearch.maxQuestionLength)" autocomplete="off" autofocus>
    </form>
    <noscript><p>Turn on JavaScript to search, or browse the <a href="glossary.html">glossary</a>.</p>
    </noscript>
    <p class="facts" id="result-count" role="status"></p>
    <ol class="listing" id="results"></ol>
    <script defer src="\(indexPath)"></script>
    <script defer src="ranking.js"></script>
    <script defer src="search.js"></script>
    """
}
