import Documents
import Engine
import Platform
import Sessions

/// The order of a course and of its tracks, for checking that each teaches an idea before using it.
package struct LessonOrder: Sendable {
  private var entries: [LessonLibrary.Entry]
  private var tracks: [CourseOutline.Track]
  /// The mistakes in the outline of the folder that's being checked, as `file:line:column: message`.
  package private(set) var outlineProblems: [String] = []

  /// A passage with one of these can use a term early, since it's saying where that's taught.
  private static let pointers = [
    "come later", "later lesson", "next lesson", "another lesson", "own lesson", "lesson on", "later chapter",
    "next chapter",
  ].map(Wording.init)
  /// Concepts that a reader understands, or takes in another sense, without the lesson that teaches them.
  private static let everydayWords: Set<String> = [
    "accuracy", "acknowledgment", "agreement", "alert", "backlog", "backup", "blocking", "burst", "cell",
    "channel", "chosen", "chunk", "conflict", "converge", "deadline", "draining", "duplicate", "event",
    "headroom", "history", "learner", "marker", "prepare", "privacy", "promise", "quota", "rack", "retry",
    "routing", "safety", "scope", "shuffle", "span", "stampede", "suspicion", "term", "timeline", "topic",
    "trade-off", "uncertainty",
  ]

  /// - Parameter folder: A folder of lessons. Unless the library has them all, they follow its lessons and
  ///   replace any that have the same ids, so they can be an addition to the course or a copy of it.
  package init(_ library: LessonLibrary, folder: String? = nil) {
    entries = library.entries
    tracks = library.outline.tracks
    guard let folder else { return }
    let paths = LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder)
    let other = LessonLibrary(paths, systems: library.systems, panels: library.panels)
    let added = other.entries
    let outlinePath = LessonSearchPaths.joined(folder, CourseOutline.fileName)
    outlineProblems = other.outline.problems.map { locatedMessage(outlinePath, $0) }
    let files = Set(entries.map { Self.file(at: $0.path) })
    guard added.contains(where: { !files.contains(Self.file(at: $0.path)) }) else { return }
    let ids = Set(added.map(\.header?.id))
    entries = entries.filter { !ids.contains($0.header?.id) } + added
    if !other.outline.tracks.allSatisfy(\.isWholeCourse) { tracks = other.outline.tracks }
  }

  /// Returns the ways in which the lesson at `path` comes too early, or none if it isn't part of the course.
  package func problems(in lesson: Lesson, at path: String) -> [Diagnostic] {
    guard let index = index(of: lesson, at: path) else { return [] }
    let lines = (try? LessonFile.text(of: path).lines) ?? []
    func diagnostics(_ messages: [String], at key: String) -> [Diagnostic] {
      let line = (lines.firstIndex { $0.hasKey(key) } ?? 0) + 1
      return messages.map { Diagnostic(line: line, column: 1, $0) }
    }
    let needs = lesson.header.prerequisites.compactMap { problem(needing: $0, at: index) }
    let deeper = lesson.header.deeperLessons.compactMap { problem(pointingTo: $0, at: index) }
    let taken = lesson.header.formerIDs
      .filter { id in id != lesson.header.id && entries.contains { $0.header?.id == id } }
      .map { "another lesson still has the id \"\($0)\"; rename that one too, or remove it from formerly" }
    return diagnostics(needs, at: "needs") + diagnostics(deeper, at: "deeper")
      + diagnostics(taken, at: "formerly")
  }

  /// Returns advice about the terms that a lesson uses before they've been taught.
  package func warnings(about lesson: Lesson, at path: String) -> [Diagnostic] {
    index(of: lesson, at: path).map { earlyTerms(in: lesson, at: $0) } ?? []
  }

  private func index(of lesson: Lesson, at path: String) -> Int? {
    let index = entries.firstIndex { $0.header?.id == lesson.header.id }
    return index.flatMap { Self.file(at: entries[$0].path) == Self.file(at: path) ? $0 : nil }
  }

  private func problem(pointingTo id: String, at index: Int) -> String? {
    if id == entries[index].header?.id {
      return "a lesson can't point to itself; remove \"\(id)\" from deeper"
    }
    let ids = entries.compactMap(\.header?.id)
    guard !ids.contains(id) else { return nil }
    return "this lesson points to \"\(id)\", but no lesson has that id\(didYouMean(id, among: ids))"
  }

  private func problem(needing id: String, at index: Int) -> String? {
    guard let needed = entries.firstIndex(where: { $0.header?.id == id }) else {
      let suggestion = didYouMean(id, among: entries.compactMap(\.header?.id))
      return "this lesson needs \"\(id)\", but no lesson has that id\(suggestion)"
    }
    if needed == index { return "a lesson can't need itself; remove \"\(id)\" from needs" }
    guard needed > index else {
      let own: String = entries[index].header?.id ?? ""
      let track = tracks.first {
        !$0.assumedLessons.contains(id) && $0.lessons.drop { $0 != own }.contains(id)
      }
      return track.map {
        "this lesson needs \"\(id)\", which comes later in the \($0.name) track; reorder the track, or "
          + "remove it from needs"
      }
    }
    return "this lesson needs \"\(id)\", which comes later, in \(printablePath(entries[needed].path)); "
      + "renumber the files, or remove it from needs"
  }

  /// Reports the first use of each term that a track hasn't taught yet. The recap is free to look ahead.
  private func earlyTerms(in lesson: Lesson, at index: Int) -> [Diagnostic] {
    let texts = lesson.steps.filter { !$0.isRecap }.flatMap(\.blocks)
      .flatMap { block in block.content.visibleText.map { (line: block.line, text: $0) } }
    let passages = texts.map { (line: $0.line, text: Wording($0.text)) }
      .filter { !Self.pointers.contains(where: $0.text.mentions) }
    var reported: Set<String> = []
    var problems: [Diagnostic] = []
    for track in [.wholeCourse] + tracks.filter({ $0.lessons.contains(lesson.header.id) }) {
      let earlier = lessons(before: index, on: track)
      // What a user adds to the course can't make the course wrong.
      let untaught = entries.filter {
        $0.isUserLesson == entries[index].isUserLesson && !earlier.contains($0)
      }
      for header in untaught.compactMap(\.header) {
        for concept in header.concepts where !reported.contains(concept) {
          let term = Wording(concept)
          // A short track skips most lessons, so single words of jargon count there too.
          guard track.isWholeCourse ? term.isUnmistakable : !Self.everydayWords.contains(concept),
            let use = passages.first(where: { $0.text.mentions(term) })
          else { continue }
          let textSoFar = texts.filter { $0.line <= use.line }.map(\.text)
          guard !Self.teaches(term, concepts: lesson.header.concepts, lines: textSoFar),
            !earlier.contains(where: { Self.teaches(term, $0) })
          else { continue }
          let fault =
            track.isWholeCourse
            ? "isn't taught until \"\(header.id)\""
            : "is from \"\(header.id)\", which the \(track.name) track hasn't covered"
          let advice = "define it here in **bold**, say that it comes later, or do without it"
          problems.append(
            Diagnostic(line: use.line, column: 1, "\(quotedForMessage(concept)) \(fault); \(advice)"))
          reported.insert(concept)
        }
      }
    }
    return problems.sorted { $0.line < $1.line }
  }

  /// Returns the other lessons that someone who follows a track has taken by the time they reach this one.
  private func lessons(before index: Int, on track: CourseOutline.Track) -> [LessonLibrary.Entry] {
    guard !track.isWholeCourse else { return Array(entries[..<index]) }
    let ids = (track.assumedLessons + track.lessons).prefix { $0 != entries[index].header?.id }
    return entries.filter { ids.contains($0.header?.id ?? "") }
  }

  private static func teaches(_ term: Wording, _ entry: LessonLibrary.Entry) -> Bool {
    let lines = (try? LessonFile.text(of: entry.path).lines) ?? []
    return teaches(term, concepts: entry.header?.concepts ?? [], lines: lines)
  }

  /// Whether a lesson has the term among its concepts, or defines it in bold.
  private static func teaches(_ term: Wording, concepts: [String], lines: [String]) -> Bool {
    let paragraphs = zip(1..., lines).map(DocumentSource.Line.init).split {
      $0.text.isEmpty || $0.text.hasPrefix("```")
    }
    let boldTerms = paragraphs.flatMap { ProseScanner.boldTerms(in: Array($0)) }
    return (concepts + boldTerms).contains { Wording($0).mentions(term) }
  }

  private static func file(at path: String) -> String { FilePath(path).resolvingSymlinks().string }
}

/// The words of some text, for finding terms in it.
private struct Wording {
  /// A word can contain hyphens. Punctuation leaves an empty word behind, so no term spans two sentences.
  private let words: [String]
  /// The words in lowercase.
  private let vocabulary: Set<String>

  init(_ text: String) {
    words = text.filter { $0 != "*" }
      .split(omittingEmptySubsequences: false) { !$0.isLetter && !$0.isNumber && $0 != "-" }.map(String.init)
    vocabulary = Set(words.map { $0.lowercased() })
  }

  /// Whether this is a phrase or a name. A single word such as "term" or "promise" has everyday meanings too.
  var isUnmistakable: Bool { words.count > 1 || words[0].contains(where: \.isUppercase) }

  /// Whether the term appears as written, at the start of a sentence, or in the plural.
  func mentions(_ term: Wording) -> Bool {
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
