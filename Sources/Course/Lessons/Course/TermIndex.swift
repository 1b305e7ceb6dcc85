import Documents
import Engine
import Sessions

/// The terms that each lesson has in bold, for searching. Like `RecapIndex`, it only skims the files.
package struct TermIndex: Sendable {
  private var termsByLesson: [String: [String]] = [:]

  /// Reads each lesson. Unreadable files are left out.
  package init(_ library: LessonLibrary) {
    for entry in library.entries {
      guard let id = entry.header?.id, let lines = LessonFile.linesToSearch(in: entry.path) else { continue }
      termsByLesson[id] = Self.boldTerms(in: lines)
    }
  }

  /// Returns the ids of the lessons with a term that mentions `query`.
  package func lessons(matching query: SearchQuery) -> Set<String> {
    Set(termsByLesson.filter { $0.value.contains(where: query.isMentioned(in:)) }.keys)
  }

  /// Returns the text between each pair of `**`, which can span the lines of a paragraph.
  static func boldTerms(in lines: [String]) -> [String] {
    let asterisk = UInt8(ascii: "*")
    let paragraphs = lines.split { $0.isEmpty || $0.hasPrefix("```") }
      .filter { $0.contains { $0.utf8.contains(asterisk) } }
    return paragraphs.flatMap { paragraph -> [String] in
      var terms: [String] = []
      var start: Int?
      var isInCode = false
      let bytes = Array(paragraph.joined(separator: " ").utf8)
      for index in bytes.indices.dropLast() where index >= start ?? 0 {
        if start == nil, bytes[index] == UInt8(ascii: "`") { isInCode.toggle() }
        guard !isInCode, bytes[index] == asterisk, bytes[index + 1] == asterisk else { continue }
        if let start { terms.append(String(decoding: bytes[start..<index], as: UTF8.self)) }
        start = start == nil ? index + 2 : nil
      }
      return terms
    }
  }
}
