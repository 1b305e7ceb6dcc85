import Documents
import Engine
import LessonTexts

/// A course's chapters and its fast track, from `outline.md`.
package struct CourseOutline: Equatable, Sendable {
  package struct Chapter: Equatable, Sendable {
    package let number: Int
    package let title: String
    /// The best-known topics, short enough for the menu's status line. May be empty.
    package var topics = ""
    /// The ids of the chapter's labs, in order.
    package var labs: [String] = []

    /// The number and the title, such as "6 Consensus".
    package var heading: String { "\(number) \(title)" }
  }

  private enum Section: String, CaseIterable {
    case chapters = "## Chapters"
    case fastTrack = "## Fast track"
  }

  package static let fileName = "outline.md"
  package static let builtIn = CourseOutline(parsing: LessonTexts.text(at: fileName) ?? "")

  package private(set) var chapters: [Chapter] = []
  /// The ids of the lessons that matter most in a system design interview.
  package private(set) var fastTrack: [String] = []
  /// The mistakes in the file. The rest of it still applies.
  package private(set) var problems: [Diagnostic] = []

  /// Parses an outline. Everything before the first `##` heading is a comment.
  ///
  /// - Parameters:
  ///   - lessons: The ids that the fast track can list, or nil to accept any.
  ///   - labs: The ids that a chapter can list, or nil to accept any.
  package init(parsing text: String, lessons: [String]? = nil, labs: [String]? = nil) {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(\.trimmed)
    var section: Section?
    for (number, line) in zip(1..., lines) where !line.isEmpty {
      if line.hasPrefix("##") {
        section = Section(rawValue: line)
        if section == nil { report(number, "expected \(alternatives(Section.allCases.map(\.rawValue)))") }
        continue
      }
      switch section {
      case .chapters where line.hasPrefix("-") && !chapters.isEmpty:
        guard let id = readID(of: "lab", line, at: number, among: labs, after: chapters.flatMap(\.labs))
        else { continue }
        chapters[chapters.count - 1].labs.append(id)
      case .chapters: readChapter(line, at: number)
      case .fastTrack:
        guard let id = readID(of: "lesson", line, at: number, among: lessons, after: fastTrack)
        else { continue }
        fastTrack.append(id)
      case nil: break
      }
    }
    if chapters.isEmpty, problems.isEmpty {
      report(1, "list the chapters under \(Section.chapters.rawValue)")
    }
  }

  /// Returns the chapter with this number. One that isn't in the outline gets a generic title.
  package func chapter(_ number: Int) -> Chapter {
    chapters.first { $0.number == number } ?? Chapter(number: number, title: "More lessons")
  }

  private mutating func readChapter(_ text: String, at line: Int) {
    let digits = text.prefix(while: \.isNumber)
    let rest = text.dropFirst(digits.count)
    let title = rest.dropFirst().prefix { $0 != ":" }.trimmed
    guard let number = Int(digits), DocumentHeader.chapterNumbers.contains(number), rest.hasPrefix(". "),
      !title.isEmpty
    else { return report(line, "write a chapter as 1. Title: topics") }
    if let previous = chapters.last?.number, number <= previous {
      return report(line, "this chapter follows chapter \(previous), so give it a higher number")
    }
    chapters.append(
      Chapter(number: number, title: title, topics: rest.drop { $0 != ":" }.dropFirst().trimmed))
  }

  /// Returns the id in a list item, or reports what's wrong with it and returns nil.
  private mutating func readID(
    of kind: String, _ text: String, at line: Int, among known: [String]?, after earlier: [String]
  ) -> String? {
    let id = text.dropFirst().trimmed
    if !text.hasPrefix("- ") {
      report(line, "write a \(kind) as - \(kind)-id")
    } else if let known, !known.contains(id) {
      report(line, "no \(kind) \(quotedForMessage(id)) in this course\(didYouMean(id, among: known))")
    } else if earlier.contains(id) {
      report(line, "\(quotedForMessage(id)) is already listed; remove this line")
    } else {
      return id
    }
    return nil
  }

  private mutating func report(_ line: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: 1, message))
  }
}
