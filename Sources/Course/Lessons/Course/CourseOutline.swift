import Documents
import Engine
import LessonTexts

/// A course's chapters, tracks and classic failures, from `outline.md`.
package struct CourseOutline: Equatable, Sendable {
  package struct Chapter: Equatable, Sendable {
    package let number: Int
    package let title: String
    /// The names of the systems that free play lists under this chapter.
    package var systems: [String] = []
    /// The ids of the chapter's labs, in order.
    package var labs: [String] = []

    /// The number and the title, such as "6 Consensus".
    package var heading: String { "\(number) \(title)" }
  }

  /// The lessons under one of a track's headings, if they end with a finish line of their own.
  package struct Part: Equatable, Sendable {
    package let heading: String
    package let lessons: [String]
    /// What to say to someone who has reached the line, and what they can do by then.
    package let advice: String
    package var skills: [String] = []
  }

  /// A path through the course: some of its lessons, in an order of their own.
  package struct Track: Equatable, Sendable {
    package static let wholeCourse = Track(name: "All")

    package let name: String
    /// The ids of the lessons, in order. A track that lists none has the whole course.
    package var lessons: [String] = []
    /// The heading that each lesson is under, by id.
    package var headings: [String: String] = [:]
    /// The ids of the lessons in the tracks that this one builds on.
    package var assumedLessons: [String] = []
    /// What to say to someone who has passed the track's test. A track without this has no test.
    package var closingAdvice: String?
    /// What they can do by then.
    package var skills: [String] = []
    package var parts: [Part] = []

    package var isWholeCourse: Bool { lessons.isEmpty }
    package var hasTest: Bool { closingAdvice != nil && !isWholeCourse }
    package var testTitle: String { "\(name) test" }
  }

  private enum Section {
    case chapters, classicFailures
    case track(heading: String?)
  }

  private static let chaptersHeading = "## Chapters"
  private static let classicsHeading = "## Classic failures"
  private static let trackPrefix = "## Track:"
  private static let basePrefix = "Builds on:"
  private static let advicePrefix = "After the test:"
  private static let finishPrefix: String = "Finish line:"
  private static let skillPrefix = "You can now:"
  package static let fileName = "outline.md"
  package static let builtIn = CourseOutline(parsing: LessonTexts.text(at: fileName) ?? "")

  package private(set) var chapters: [Chapter] = []
  /// The first is the default, and at least one has the whole course.
  package private(set) var tracks: [Track] = []
  package private(set) var classicFailures: [ClassicFailure] = []
  /// The mistakes in the file. The rest of it still applies.
  package private(set) var problems: [Diagnostic] = []

  /// Parses an outline. Everything before the first `##` heading is a comment.
  ///
  /// - Parameters:
  ///   - lessons: The ids that a track can list, or nil to accept any.
  ///   - labs: The ids that a chapter can list, or nil to accept any.
  ///   - systems: The names that a chapter can list, or nil to accept any.
  package init(
    parsing text: String, lessons: [String]? = nil, labs: [String]? = nil, systems: [String]? = nil
  ) {
    let written = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
    let lines = UncommentedLines(written).lines.map { line in line.listItem.map { "- \($0)" } ?? line.trimmed
    }
    var section: Section?
    for (number, line) in zip(1..., lines) where !line.isEmpty {
      switch section {
      case .track where line.hasPrefix("### "):
        let heading = line.dropFirst(4).trimmed
        if tracks.last?.headings.values.contains(heading) == true {
          report(number, "this track already has that heading; rename this one")
        }
        section = .track(heading: heading)
      case nil where line.hasPrefix("### "): break
      case _ where line.hasPrefix("##"): section = readHeading(line, at: number)
      case .chapters where line.hasPrefix("-") && !chapters.isEmpty:
        guard let id = readID(of: "lab", line, at: number, among: labs, after: chapters.flatMap(\.labs))
        else { continue }
        chapters[chapters.count - 1].labs.append(id)
      case .chapters: readChapter(line, at: number, systems: systems)
      case .track(let heading): readTrackLine(line, at: number, under: heading, lessons: lessons)
      case .classicFailures: readClassicFailure(line, at: number, lessons: lessons)
      case nil: break
      }
    }
    if chapters.isEmpty, problems.isEmpty {
      report(1, "list the chapters under \(Self.chaptersHeading)")
    }
    if !tracks.contains(where: \.isWholeCourse) { tracks.append(.wholeCourse) }
  }

  package var defaultTrack: Track { tracks[0] }

  /// Leaves only the track that has the whole course.
  mutating func removeShortTracks() { tracks.removeAll { !$0.isWholeCourse } }

  /// Returns the chapter with this number. One that isn't in the outline gets a generic title.
  package func chapter(_ number: Int) -> Chapter {
    chapters.first { $0.number == number } ?? Chapter(number: number, title: "More lessons")
  }

  private mutating func readHeading(_ text: String, at line: Int) -> Section? {
    if text.spells(Self.chaptersHeading) { return .chapters }
    if text.spells(Self.classicsHeading) { return .classicFailures }
    let name = text.dropFirst(Self.trackPrefix.count).trimmed
    if !text.lowercased().hasPrefix(Self.trackPrefix.lowercased()) || name.isEmpty {
      report(line, "expected \(Self.chaptersHeading), \(Self.classicsHeading) or \(Self.trackPrefix) Name")
    } else if tracks.contains(where: { $0.name == name }) {
      report(line, "there's already a track called \(quotedForMessage(name)); rename this one")
    } else {
      tracks.append(Track(name: name))
      return .track(heading: nil)
    }
    return nil
  }

  private mutating func readTrackLine(
    _ text: String, at line: Int, under heading: String?, lessons: [String]?
  ) {
    let last = tracks.count - 1
    let label = String(text.prefix { $0 != ":" })
    let value = text.dropFirst(label.count + 1).trimmed
    if text.lowercased().hasPrefix(Self.basePrefix.lowercased()) {
      guard let base = tracks[..<last].first(where: { $0.name == value && !$0.isWholeCourse }) else {
        return report(
          line, "can't build on \(quotedForMessage(value)); name an earlier track that lists lessons")
      }
      tracks[last].assumedLessons += base.assumedLessons + base.lessons
    } else if text.lowercased().hasPrefix(Self.advicePrefix.lowercased()) {
      tracks[last].closingAdvice = value
    } else if text.lowercased().hasPrefix(Self.finishPrefix.lowercased()) {
      let lessons: [String] = tracks[last].lessons.filter { tracks[last].headings[$0] == heading }
      guard let heading, !lessons.isEmpty, tracks[last].parts.last?.heading != heading else {
        return report(line, "put one finish line after the lessons of a ### heading")
      }
      tracks[last].parts.append(Part(heading: heading, lessons: lessons, advice: value))
    } else if text.lowercased().hasPrefix(Self.skillPrefix.lowercased()) {
      let part: Int = tracks[last].parts.count - 1
      guard part >= 0, tracks[last].parts[part].heading == heading, tracks[last].closingAdvice == nil else {
        return tracks[last].skills.append(value)
      }
      tracks[last].parts[part].skills.append(value)
    } else if let id = readID(of: "lesson", label, at: line, among: lessons, after: tracks[last].lessons) {
      tracks[last].lessons.append(id)
      tracks[last].headings[id] = heading
    }
  }

  private mutating func readChapter(_ text: String, at line: Int, systems: [String]?) {
    let digits = text.prefix(while: \.isNumber)
    let rest = text.dropFirst(digits.count)
    let title = rest.dropFirst().prefix { $0 != ":" }.trimmed
    guard let number = Int(digits), DocumentHeader.chapterNumbers.contains(number), rest.hasPrefix(". "),
      !title.isEmpty
    else { return report(line, "write a chapter as 1. Title: system, system") }
    if let previous = chapters.last?.number, number <= previous {
      return report(line, "this chapter follows chapter \(previous), so give it a higher number")
    }
    chapters.append(Chapter(number: number, title: title))
    for name in rest.drop(while: { $0 != ":" }).dropFirst().split(separator: ",") {
      let earlier = chapters.flatMap(\.systems)
      guard let id = readID(of: "system", "- \(name)", at: line, among: systems, after: earlier) else {
        continue
      }
      chapters[chapters.count - 1].systems.append(id)
    }
  }

  private mutating func readClassicFailure(_ text: String, at line: Int, lessons: [String]?) {
    guard let failure = ClassicFailure(parsing: text) else {
      return report(line, "write a classic failure as - lesson-id goal-id: Title")
    }
    guard readID(of: "lesson", "- \(failure.lesson)", at: line, among: lessons, after: []) != nil else {
      return
    }
    classicFailures.append(failure)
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
      report(line, "\(quotedForMessage(id)) is already listed; remove it here")
    } else {
      return id
    }
    return nil
  }

  private mutating func report(_ line: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: 1, message))
  }
}

extension DocumentHeader {
  /// What a search for the lesson matches besides its title.
  package var keywords: [String] { concepts + aliases + [id, subtitle] }
}
