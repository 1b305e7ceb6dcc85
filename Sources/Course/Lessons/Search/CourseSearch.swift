import Documents
import Engine

/// Answers a question by quoting the course.
///
/// A score can't tell whether a passage answers the question, so results are only labeled as the closest.
package struct CourseSearch: Sendable {
  package struct Answer: Sendable {
    /// The closest passages, best first.
    package var passages: [Passage] = []
    /// What's wrong with the question, or missing from the course. There's always one if nothing was found.
    package var notice: String?
    /// The words to highlight.
    package var words = SoughtWords()
    /// Whether a typo was corrected. If so, the notice says how, and has to be shown with the passages.
    package var isCorrected = false
  }

  package static let heading = "Closest passages"
  package static let invitation = "Type a topic or a question, such as \"why does Raft need a majority\"."
  /// The longest question, in characters.
  package static let maxQuestionLength = 300
  /// How a question starts if it may be about using netsplit.
  package static let howToOpenings = ["how do i ", "how can i ", "how to ", "which key ", "what key "]
  /// What gives away such a question wherever it comes. Don't add more, since no list catches most of them.
  package static let productWords: [String] = [
    "netsplit", "recordings", "a recording", "my recording", "off recording", "my progress", "rebind",
  ]
  /// What people add to a question, but doesn't narrow it down.
  package static let fillers = [" in a distributed system", " in distributed systems", "what happens "]
  private static let passageCount = 3

  package let list: PassageList
  package let index: TextIndex
  /// Each passage's weight for most questions, and for those that ask how to do something.
  package let weights: [Double]
  package let howToWeights: [Double]

  /// Indexes the course, which takes a few hundred milliseconds.
  package init(_ library: LessonLibrary, withholding withheld: Set<String> = []) {
    list = PassageList(library, withholding: withheld)
    index = TextIndex(list.passages.map(\.document), otherTexts: list.wholeTexts)
    weights = list.passages.map { $0.weight(isHowTo: false) }
    howToWeights = list.passages.map { $0.weight(isHowTo: true) }
  }

  /// Returns why a question can't be looked up, or nil if it can.
  package static func problem(with question: String) -> String? {
    if question.count > maxQuestionLength {
      return "That's too long. Ask in one sentence, with the key terms."
    }
    return TextIndex.hasTopic(question) ? nil : invitation
  }

  package func answer(_ question: String) -> Answer {
    if let problem = Self.problem(with: question) { return Answer(notice: problem) }
    let topic = Self.fillers.reduce(question.trimmed.lowercased()) { $0.replacing($1, with: " ") }
    let isHowTo =
      Self.howToOpenings.contains(where: topic.hasPrefix) || Self.productWords.contains { topic.contains($0) }
    let ranking = index.ranking(for: topic, weights: isHowTo ? howToWeights : weights)
    // A summary mentions a bit of everything, so several would crowd out the paragraph that explains.
    let bestSummary = ranking.first { list.passages[$0].isSummary }
    let best = ranking.filter { $0 == bestSummary || !list.passages[$0].isSummary }.prefix(Self.passageCount)
    let unknownWords = index.unknownWords(in: question)
    let typos = unknownWords.compactMap(index.misspelling(of:))
    let notice = Self.notice(about: unknownWords, correcting: typos)
    return Answer(
      passages: best.map { list.passages[$0] },
      notice: notice ?? (best.isEmpty ? "No passage matches. Try other words." : nil),
      words: index.soughtWords(in: topic), isCorrected: !typos.isEmpty)
  }

  private static func notice(about unknownWords: [String], correcting typos: [Misspelling]) -> String? {
    var sentences: [String] = []
    if !typos.isEmpty {
      let meant = listed(typos.map { quotedForMessage($0.meant) })
      let typed = listed(typos.map { quotedForMessage($0.typed) })
      sentences.append("Searched for \(meant) instead of \(typed).")
    }
    let missing = unknownWords.filter { !typos.map(\.typed).contains($0) }.prefix(3)
    if !missing.isEmpty {
      sentences.append("No page mentions \(alternatives(missing.map { quotedForMessage($0) })).")
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }
}
