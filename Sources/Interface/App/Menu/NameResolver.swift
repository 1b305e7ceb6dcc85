import Documents
import Engine
import Lessons

/// Works out what someone means by a name, for the menu's search and the command line.
///
/// Case, punctuation, spaces, articles and plurals make no difference, so `Hash Rings` is `hash-ring`.
package struct NameResolver: Sendable {
  /// Something that can be named, such as a lesson or a system.
  package struct Candidate: Equatable, Sendable {
    package let id: String
    package let title: String
    var aliases: [String]
    /// The glossary's terms for it, in all of their forms.
    var terms: [String] = []
    var topics: [String] = []
    /// Text that describes it, but doesn't name it.
    var keywords: [String] = []

    package init(id: String, title: String, aliases: [String] = []) {
      self.id = id
      self.title = title
      self.aliases = aliases
    }

    init(_ lesson: DocumentHeader) {
      self.init(id: lesson.id, title: lesson.title, aliases: lesson.aliases)
      topics = lesson.concepts
      keywords = lesson.keywords
    }

    /// Its names, from the ones that identify it best to the ones that others may share.
    fileprivate var rankedNames: [[String]] { [[id], [title], aliases, terms, topics] }

    /// Whether each word of a query starts one of the words that describe it.
    func mentions(_ query: SearchQuery) -> Bool {
      query.isMentioned(in: ([id, title] + keywords).joined(separator: " "))
    }
  }

  private static let fillers: Set<Substring> = ["a", "an", "and", "the"]
  private static let fillerInitials = Set(fillers.map(\.first))
  /// How many of a phrase's words are worth looking up by themselves.
  private static let maxWords = 6

  private let candidates: [Candidate]

  /// - Parameter terms: Glossary entries, each of which is also a name for the lesson that teaches it.
  package init(_ candidates: [Candidate], terms: [Glossary.Entry] = []) {
    let taught = Dictionary(grouping: terms, by: \.lesson)
    self.candidates = candidates.map { original in
      var candidate = original
      candidate.terms = taught[original.id, default: []].flatMap { [$0.term] + $0.alternateForms }
      return candidate
    }
  }

  package init(lessonsOf library: LessonLibrary) {
    let lessons = library.entries.compactMap(\.header).map { Candidate($0) }
    self.init(lessons, terms: Glossary.all + library.ownTerms)
  }

  /// Returns the one candidate that a name stands for, or nil if choosing one would be a guess.
  package func resolve(_ name: String) -> Candidate? {
    let owners = owners(of: name)
    return owners.count == 1 ? owners[0] : nil
  }

  /// Returns the candidates that have a name, followed by the ones that mention it, titles first.
  package func matches(for name: String) -> [Candidate] {
    guard !Self.key(of: name).isEmpty else { return [] }
    let query = SearchQuery(name)
    let mentions = candidates.filter { $0.mentions(query) }
    return Self.distinct(owners(of: name) + mentions.filter { query.isMentioned(in: $0.title) } + mentions)
  }

  /// Returns what to offer for a name that doesn't resolve. Spelling only counts if nothing has its meaning.
  package func suggestions(for name: String) -> [Candidate] {
    let matches = matches(for: name)
    guard matches.isEmpty else { return matches }
    let words = name.split { $0 == " " || $0 == "-" }.prefix(Self.maxWords)
    let similar = respelling(of: name).map(owners(of:)) ?? []
    return Self.distinct(similar + words.compactMap { resolve(String($0)) })
  }

  /// Returns the name that's nearest in spelling, if any is near.
  func respelling(of name: String) -> String? {
    let names = candidates.map(\.id) + candidates.flatMap { $0.rankedNames.dropFirst().joined() }
    // Nearly any short word is one letter away from some abbreviation.
    return closestMatch(to: name, among: names.filter { $0.count > 3 })
  }

  /// Returns the candidates that have the strongest claim to a name.
  func owners(of name: String) -> [Candidate] {
    let key = Self.key(of: name)
    guard !key.isEmpty else { return [] }
    let ranks = candidates.map { candidate in
      candidate.rankedNames.firstIndex { names in names.contains { Self.isName($0, for: key) } }
    }
    guard let best = ranks.compactMap(\.self).min() else { return [] }
    return zip(candidates, ranks).filter { $0.1 == best }.map(\.0)
  }

  private static func isName(_ name: String, for key: String) -> Bool {
    // The initial rules out most names. Making a key for each took 60 ms per keystroke in a debug build.
    let initial = name.first.flatMap { $0.isLetter ? $0.lowercased().first : nil }
    let mayMatch = initial == nil || initial == key.first || fillerInitials.contains(initial)
    return mayMatch && Self.key(of: name) == key
  }

  private static func key(of name: String) -> String {
    let words = name.lowercased().split { !$0.isLetter && !$0.isNumber }
    return singular(words.filter { !fillers.contains($0) }.joined())
  }

  private static func singular(_ word: String) -> String {
    guard word.hasSuffix("s"), word.count > 3 else { return word }
    if word.hasSuffix("ies") { return word.dropLast(3) + "y" }
    return ["ss", "os", "us"].contains(where: word.hasSuffix) ? word : String(word.dropLast())
  }

  /// Keeps the first of each candidate that's listed more than once.
  package static func distinct(_ candidates: [Candidate]) -> [Candidate] {
    var seen = Set<String>()
    return candidates.filter { seen.insert($0.id).inserted }
  }
}
