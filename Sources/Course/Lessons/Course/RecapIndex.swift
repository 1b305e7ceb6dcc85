import Documents
import Engine
import Sessions

/// The text of every lesson's recap, for searching.
///
/// It only skims the files, because parsing the whole course takes half a second.
package struct RecapIndex: Sendable {
  private struct Passage {
    let lesson: String
    let text: String
    let lowercasedText: String
  }

  private var passages: [Passage] = []

  /// Reads each lesson. Unreadable files are left out.
  package init(_ library: LessonLibrary) {
    for entry in library.entries {
      guard let id = entry.header?.id, let lines = LessonFile.linesToSearch(in: entry.path) else { continue }
      for text in Self.recapParagraphs(in: lines) {
        passages.append(Passage(lesson: id, text: text, lowercasedText: text.lowercased()))
      }
    }
  }

  /// Returns the lessons whose recaps mention `query`, in course order, each with the sentence that does.
  package func matches(for query: SearchQuery) -> [(lesson: String, sentence: String)] {
    var matches: [(lesson: String, sentence: String)] = []
    for passage in passages where passage.lesson != matches.last?.lesson {
      guard query.isMentioned(inLowercased: passage.lowercasedText) else { continue }
      let sentences = passage.text.replacing(". ", with: ".\n").split(separator: "\n").map(String.init)
      if let sentence = sentences.first(where: query.isMentioned(in:)) {
        matches.append((passage.lesson, sentence))
      }
    }
    return matches
  }

  /// Returns the recap's paragraphs, list items and lines of code. Headings and solutions are left out.
  private static func recapParagraphs(in lines: [String]) -> [String] {
    var paragraphs = [""]
    var openFence: String?
    for line in lines.drop(while: { !$0.hasPrefix("## \(DocumentSource.recapID) ") }).dropFirst() {
      if line.hasPrefix("```") {
        openFence = openFence == nil ? line : nil
      } else if let openFence {
        if openFence == "```text" { paragraphs += [line.trimmed, ""] }
      } else if line.isEmpty || line.hasPrefix("#") {
        paragraphs.append("")
      } else if line.hasPrefix("- ") {
        paragraphs.append(String(line.dropFirst(2)))
      } else {
        let last = paragraphs.count - 1
        paragraphs[last] += (paragraphs[last].isEmpty ? "" : " ") + line.trimmed
      }
    }
    return paragraphs.filter { !$0.isEmpty }
  }
}

/// What a learner searches for. A text mentions it if each of its words starts a word there, ignoring case.
package struct SearchQuery: Sendable {
  private let words: [String]

  package init(_ text: String) {
    words = text.lowercased().split { $0 == " " || $0 == "-" }.map(String.init)
  }

  package func isMentioned(in text: String) -> Bool { isMentioned(inLowercased: text.lowercased()) }

  fileprivate func isMentioned(inLowercased text: String) -> Bool {
    words.allSatisfy { word in
      text.ranges(of: word).contains { text[..<$0.lowerBound].last?.isLetter != true }
    }
  }
}
