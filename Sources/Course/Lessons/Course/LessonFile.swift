import Documents
import Engine
import LessonTexts
import Sessions

/// Reads lesson files, either in full or just their front matter.
package enum LessonFile {
  /// Reads and validates the lesson or challenge at `path`.
  ///
  /// - Throws: `.file` if it can't be read, or `.invalidLesson` if it has errors.
  package static func read(_ path: String, systems: Catalog, panels: [String]) throws(LessonFileError)
    -> Lesson
  {
    let text = try text(of: path).text
    let (lesson, problems) =
      DocumentKind(path: path) == .challenge
      ? LessonText.parseChallenge(text, systems: systems, panels: panels)
      : LessonText.parse(text, systems: systems, panels: panels)
    guard let lesson else { throw .invalidLesson(path, problems) }
    return lesson
  }

  /// Reads the front matter of a lesson and ignores the rest of the file.
  package static func header(of path: String) throws(LessonFileError) -> DocumentHeader {
    let source = DocumentSource(headerOf: try firstLines(of: path))
    guard source.problems.isEmpty else { throw .invalidLesson(path, source.problems) }
    var frontMatter = FrontMatter(source.frontMatter)
    let header = frontMatter.header()
    guard let header, frontMatter.problems.isEmpty else { throw .invalidLesson(path, frontMatter.problems) }
    return header
  }

  /// Reads a challenge's front matter and the name of its system, and ignores the rest of the file.
  static func challenge(at path: String) throws(LessonFileError) -> Challenge {
    let lines = try text(of: path, firstBytes: 65_536).lines
    let source = DocumentSource(headerOf: lines)
    guard source.problems.isEmpty else { throw .invalidLesson(path, source.problems) }
    var frontMatter = FrontMatter(source.frontMatter, isChallenge: true)
    // Only one without a par can be a design challenge, which saves reading the others to their end.
    let isDesign: Bool =
      source.field("par") == nil
      && DocumentSource(lines.joined(separator: "\n"), isChallenge: true).isDesignChallenge
    guard var challenge = Challenge(&frontMatter, isDesign: isDesign) else {
      throw .invalidLesson(path, frontMatter.problems)
    }
    let systemLine = lines.drop { !$0.trimmed.drop(while: "`~ ".contains).trimmed.spells("scenario") }
      .first { $0.firstKeyword == "system" }
    challenge.system = systemLine?.words.dropFirst().first?.text.lowercased() ?? ""
    return challenge
  }

  /// The path prefix of built-in lessons, as in `built-in:01-networks-and-messages/...`.
  static let builtInPrefix = "built-in:"

  /// Returns a file's first lines, which include its front matter.
  static func firstLines(of path: String) throws(LessonFileError) -> [String] {
    // The menu reads every header at startup, and nearly all of them fit in 1 KB.
    let lines = try text(of: path, firstBytes: 1_024).lines
    return lines.first == "---" && lines.dropFirst().dropLast().contains("---")
      ? lines : try text(of: path, firstBytes: 65_536).lines
  }

  /// Returns a file's text, or nil if it can't be read. It trusts a built-in file to be printable, because
  /// checking the whole course would take most of a search's time.
  static func textToSearch(in path: String) -> String? {
    guard path.hasPrefix(builtInPrefix) else { return try? text(of: path).text }
    return LessonTexts.text(at: String(path.dropFirst(builtInPrefix.count)))
  }

  /// Reads a file from disk or from the built-in lessons, or only its start if `firstBytes` is given.
  static func text(of path: String, firstBytes: Int? = nil) throws(LessonFileError) -> TextFile {
    do throws(TextFileError) {
      guard path.hasPrefix(builtInPrefix) else {
        guard let firstBytes else { return try TextFile(reading: path) }
        return try TextFile(readingHeadOf: path, maxBytes: firstBytes)
      }
      let name = String(path.dropFirst(builtInPrefix.count))
      guard let bytes = LessonTexts.text(at: name)?.utf8 else {
        throw .cannotOpen(path, reason: "no such built-in file")
      }
      guard let firstBytes else { return try TextFile(Array(bytes), path: path) }
      return try TextFile(Array(bytes.prefix(firstBytes)), path: path, allowsPartialLastLine: true)
    } catch {
      throw .file(error)
    }
  }
}

/// An error loading a lesson or finding one of its steps.
package enum LessonFileError: Error, Equatable, Sendable {
  case file(TextFileError)
  /// The file's path, and its errors in line order.
  case invalidLesson(String, [Diagnostic])
  /// No lesson in the library has this id.
  case unknownLesson(String, known: [String])
  /// The lesson has no step with this id or number.
  case unknownStep(String, known: [LessonStep])

  /// Returns an error on the line of a file's front matter that has `key`.
  package static func invalidField(_ key: String, at path: String, _ message: String) -> Self {
    let index = (try? LessonFile.text(of: path))?.lines.firstIndex { $0.hasKey(key) }
    return .invalidLesson(path, [Diagnostic(line: (index ?? 0) + 1, column: 1, message)])
  }

  /// Returns the error for a file that has the same id as an earlier one.
  package static func duplicate(_ id: String, at path: String, of earlier: String) -> Self {
    let message = "the id \"\(id)\" is already used in \(printablePath(earlier)); choose another"
    return invalidField("id", at: path, message)
  }

  /// The error message, one line per element.
  package var lines: [String] {
    switch self {
    case .file(let error): return [error.description]
    case .invalidLesson(let path, let problems): return problems.map { locatedMessage(path, $0) }
    case .unknownLesson(let id, let ids):
      let hint = ids.isEmpty ? "there are none" : "`netsplit lessons` lists them"
      return ["no lesson \(quotedForMessage(id))\(didYouMean(id, among: ids)); \(hint)"]
    case .unknownStep(let name, let steps):
      let rows = steps.enumerated().map { index, step in "  \(index + 1). \(step.id) (\(step.title))" }
      return ["no step \(quotedForMessage(name)) in this lesson; use one of these numbers or ids:"] + rows
    }
  }

  /// Whether the file couldn't be opened.
  package var isOpenFailure: Bool {
    if case .file(.cannotOpen) = self { true } else { false }
  }
}
