import Documents
import Engine
import LessonTexts

/// The terms that the course teaches, from `lessons/glossary.md`.
package enum Glossary {
  package struct Entry: Equatable, Sendable {
    package let term: String
    /// Synonyms and inflections, including abbreviations used on screen.
    package let alternateForms: [String]
    package let definition: String
    /// The id of the lesson that teaches the term.
    package let lesson: String

    /// Whether any word of the term or its alternate forms starts with `query`, ignoring case.
    package func matches(_ query: String) -> Bool {
      let needle = query.lowercased()
      return ([term] + alternateForms).contains { name in
        let name = name.lowercased()
        return name.hasPrefix(needle) || name.contains(" " + needle)
      }
    }
  }

  static let fileName = "glossary.md"

  /// Returns the entries that match `query`, with the user's own last. An empty query matches nothing.
  package static func entries(for query: String, adding ownTerms: [Entry] = []) -> [Entry] {
    query.isEmpty ? [] : (all + ownTerms).filter { $0.matches(query) }
  }

  package static func entry(of term: String) -> Entry? { all.first { $0.term == term } }

  /// The course's entries, in alphabetical order.
  package static let all = parse(LessonTexts.text(at: fileName) ?? "").entries
    .sorted { $0.term.lowercased() < $1.term.lowercased() }

  /// Parses lines such as `- **term** [other, forms]: Definition.`, grouped under `## lesson-id` headings.
  ///
  /// - Parameter lessons: The ids that a heading can have, or nil to accept any.
  static func parse(_ text: String, lessons: [String]? = nil) -> (entries: [Entry], problems: [Diagnostic]) {
    var entries: [Entry] = []
    var problems: [Diagnostic] = []
    var lesson = ""
    let lines = UncommentedLines(
      text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
    for (number, written) in zip(1..., lines.lines) {
      let line = written.listItem.map { "- \($0)" } ?? written.trimmed
      if line.hasPrefix("## ") { lesson = line.dropFirst(3).trimmed }
      guard line.hasPrefix("- ") else { continue }
      guard line.hasPrefix("- **"), let colon = line.firstIndex(of: ":") else {
        problems.append(Diagnostic(line: number, column: 1, "write an entry as - **term**: Definition."))
        continue
      }
      guard lessons?.contains(lesson) != false else {
        problems.append(Diagnostic(line: number, column: 1, "put this term under ## and its lesson's id"))
        continue
      }
      let names = line[..<colon].dropFirst(4)
      let forms = names.drop { $0 != "[" }.dropFirst().dropLast().split(separator: ",")
      entries.append(
        Entry(
          term: String(names.prefix { $0 != "*" }), alternateForms: forms.map(\.trimmed),
          definition: line[colon...].dropFirst().trimmed, lesson: lesson))
    }
    return (entries, problems)
  }
}
