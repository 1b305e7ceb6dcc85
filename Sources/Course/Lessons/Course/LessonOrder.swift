import Platform
import Documents
import Engine
import Sessions

/// The order of a course, for checking that no lesson depends on a later one.
package struct LessonOrder: Sendable {
  private var entries: [LessonLibrary.Entry]

  /// A passage with one of these words can use a term early, since it may be saying what's to come.
  private static let forwardPointers: Set<String> = ["later", "lesson", "lessons", "chapter", "chapters"]
  private static let asterisk = UInt8(ascii: "*")

  /// - Parameter folder: A folder of lessons. Unless the library has them all, they follow its lessons and
  ///   replace any that have the same ids, so they can be an addition to the course or a copy of it.
  package init(_ library: LessonLibrary, folder: String? = nil) {
    entries = library.entries
    guard let folder else { return }
    let paths = LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder)
    let added = LessonLibrary(paths, systems: library.systems, panels: library.panels).entries
    let files = Set(entries.map { Self.file(at: $0.path) })
    guard added.contains(where: { !files.contains(Self.file(at: $0.path)) }) else { return }
    let ids = Set(added.map(\.header?.id))
    entries = entries.filter { !ids.contains($0.header?.id) } + added
  }

  /// Returns the ways in which the lesson at `path` comes too early, or none if it isn't part of the course.
  package func problems(in lesson: Lesson, at path: String) -> [Diagnostic] {
    guard let index = entries.firstIndex(where: { $0.header?.id == lesson.header.id }),
      Self.file(at: entries[index].path) == Self.file(at: path)
    else { return [] }
    let lines = (try? LessonFile.text(of: path).lines) ?? []
    let line = (lines.firstIndex { $0.hasPrefix("needs:") } ?? 0) + 1
    let messages = lesson.header.prerequisites.compactMap { problem(needing: $0, at: index) }
    return messages.map { Diagnostic(line: line, column: 1, $0) } + earlyTerms(in: lesson, at: index)
  }

  private func problem(needing id: String, at index: Int) -> String? {
    guard let needed = entries.firstIndex(where: { $0.header?.id == id }) else {
      let suggestion = didYouMean(id, among: entries.compactMap(\.header?.id))
      return "this lesson needs \"\(id)\", but no lesson has that id\(suggestion)"
    }
    if needed == index { return "a lesson can't need itself; remove \"\(id)\" from needs" }
    guard needed > index else { return nil }
    return "this lesson needs \"\(id)\", which comes later, in \(printablePath(entries[needed].path)); "
      + "renumber the files, or remove it from needs"
  }

  /// Reports the first use of each term that only a later lesson introduces. The recap is free to look ahead.
  private func earlyTerms(in lesson: Lesson, at index: Int) -> [Diagnostic] {
    // What a user adds to the course can't make the course wrong.
    let later = entries[(index + 1)...].filter { $0.isUserLesson == entries[index].isUserLesson }
    let passages = lesson.steps.filter { $0.id != DocumentSource.recapID }.flatMap(\.blocks)
      .flatMap { block in block.content.visibleText.map { (line: block.line, text: Passage($0)) } }
      .filter { $0.text.vocabulary.isDisjoint(with: Self.forwardPointers) }
    var seen: Set<String> = []
    var problems: [Diagnostic] = []
    for header in later.compactMap(\.header) {
      for concept in header.concepts where seen.insert(concept).inserted {
        let term = Passage(concept)
        guard term.isUnmistakable, let use = passages.first(where: { $0.text.mentions(term) }),
          !entries[...index].contains(where: { Self.teaches(term, $0) })
        else { continue }
        let message =
          "\(quotedForMessage(concept)) isn't taught until \"\(header.id)\"; define it here in **bold**, "
          + "say that it comes later, or do without it"
        problems.append(Diagnostic(line: use.line, column: 1, message))
      }
    }
    return problems.sorted { $0.line < $1.line }
  }

  /// Whether a lesson has the term among its concepts, or defines it in bold.
  private static func teaches(_ term: Passage, _ entry: LessonLibrary.Entry) -> Bool {
    let lines = ((try? LessonFile.text(of: entry.path).lines) ?? []).filter { $0.utf8.contains(asterisk) }
    let pieces = lines.joined(separator: " ").split(separator: "**", omittingEmptySubsequences: false)
    let definitions = stride(from: 1, to: pieces.count, by: 2).map { String(pieces[$0]) }
    return ((entry.header?.concepts ?? []) + definitions).contains { Passage($0).mentions(term) }
  }

  private static func file(at path: String) -> String { FilePath(path).resolvingSymlinks().string }
}

/// The words of some text, for finding terms in it.
private struct Passage {
  /// A word can contain hyphens. Punctuation leaves an empty word behind, so no term spans two sentences.
  private let words: [String]
  /// The words in lowercase.
  let vocabulary: Set<String>

  init(_ text: String) {
    words = text.filter { $0 != "*" }
      .split(omittingEmptySubsequences: false) { !$0.isLetter && !$0.isNumber && $0 != "-" }.map(String.init)
    vocabulary = Set(words.map { $0.lowercased() })
  }

  /// Whether this is a phrase or a name. A single word such as "term" or "promise" has everyday meanings too.
  var isUnmistakable: Bool { words.count > 1 || words[0].contains(where: \.isUppercase) }

  /// Whether the term appears as written, at the start of a sentence, or in the plural.
  func mentions(_ term: Passage) -> Bool {
    guard term.vocabulary.allSatisfy({ vocabulary.contains($0) || vocabulary.contains($0 + "s") }) else {
      return false
    }
    return words.indices.contains { start in
      words[start...].starts(with: term.words) { word, expected in
        [expected, expected.capitalizedFirst].contains { word == $0 || word == $0 + "s" }
      }
    }
  }
}
