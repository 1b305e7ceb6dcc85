import Documents
import Engine

/// A track's own closing test, from a file named `ID.test.md`. Each sitting asks one question from each of
/// the file's sections, and then sets its challenges.
package struct TrackTest: Sendable {
  /// A question or a challenge, and the lesson to revisit after missing it.
  package struct Item<Content: Sendable>: Sendable {
    package let content: Content
    package let lesson: DocumentHeader
  }

  /// One go at the questions, which can be spread over several visits.
  package struct Sitting: Sendable {
    package fileprivate(set) var results: [(lesson: DocumentHeader, isCorrect: Bool)] = []
    /// The questions that are still to come, with their options shuffled.
    package fileprivate(set) var remaining: [Item<Question>] = []
  }

  /// What answers are saved under, in place of a lesson's id. It has a space, which no id does.
  package let progressKey: String
  package let sections: [[Item<Question>]]
  package let challenges: [Item<Challenge>]
  /// Picks among the questions that have been asked least, and orders their options.
  package var seed: UInt64 = 0

  /// Problems that `netsplit check` reports, but that don't stop the test from running.
  package var warnings: [Diagnostic] { sections.joined().compactMap(\.content.guessabilityWarning) }

  /// Returns a sitting with nothing answered yet, made of the questions that have been asked least.
  package func newSitting(after progress: CourseProgress) -> Sitting {
    Sitting(remaining: sections.compactMap { nextQuestion(from: $0, after: progress) })
  }

  /// Returns the latest sitting, finished or not. A second answer from any section marks the start of one.
  package func latestSitting(in progress: CourseProgress) -> Sitting {
    var results: [Int: (lesson: DocumentHeader, isCorrect: Bool)] = [:]
    for answer in progress.answers where answer.lesson == progressKey {
      for (index, section) in sections.enumerated() {
        guard let item = section.first(where: { $0.content.id == answer.question }) else { continue }
        if results[index] != nil { results = [:] }
        results[index] = (item.lesson, answer.isCorrect)
      }
    }
    let unanswered = sections.indices.filter { results[$0] == nil }
    return Sitting(
      results: sections.indices.compactMap { results[$0] },
      remaining: unanswered.compactMap { nextQuestion(from: sections[$0], after: progress) })
  }

  private func nextQuestion(from section: [Item<Question>], after progress: CourseProgress) -> Item<Question>?
  {
    let counts = section.map { progress.answers(to: $0.content, in: progressKey).count }
    guard let round = counts.min() else { return nil }
    var random = Random(seed: seed, stream: "\(progressKey) \(section[0].content.id)")
    let item = random.element(of: zip(section, counts).filter { $1 == round }.map(\.0))
    return Item(content: item.content.variant(round: round, in: progressKey, seed: seed), lesson: item.lesson)
  }
}

extension TrackTest {
  /// Reads and validates a test, whose track, lessons and challenges have to be in `library`.
  package init(at path: String, in library: LessonLibrary) throws(LessonFileError) {
    let source = DocumentSource(try LessonLibrary.text(at: path))
    guard !source.steps.isEmpty else { throw .invalidLesson(path, source.problems) }
    var reader = LessonReader(source, systems: library.systems, panelNames: [])
    reader.collectNames()
    let track = reader.testedTrack(in: source, among: library.outline.tracks)
    var sections: [[Item<Question>]] = []
    var challenges: [Item<Challenge>] = []
    for step in source.steps {
      var questions: [Item<Question>] = []
      for case .fence(var fence) in step.parts {
        guard fence.kind == "quiz" || fence.kind == "challenge" else {
          reader.report(fence.line, 1, "a test's fences are quiz and challenge")
          continue
        }
        let lesson = reader.takeLesson(from: &fence, in: library)
        if fence.kind == "quiz" {
          guard let question = reader.question(fence), let lesson else { continue }
          questions.append(Item(content: question, lesson: lesson))
        } else if let challenge = reader.namedChallenge(fence, in: library), let lesson {
          challenges.append(Item(content: challenge, lesson: lesson))
        }
      }
      if !questions.isEmpty { sections.append(questions) }
    }
    if sections.isEmpty, reader.problems.isEmpty { reader.report(1, 1, "a test needs at least one quiz") }
    guard reader.problems.isEmpty, let track else { throw .invalidLesson(path, reader.sortedProblems) }
    self.init(progressKey: track.testTitle, sections: sections, challenges: challenges)
  }
}

extension LessonReader {
  fileprivate mutating func testedTrack(in source: DocumentSource, among tracks: [CourseOutline.Track])
    -> CourseOutline.Track?
  {
    var frontMatter = FrontMatter(source.frontMatter, keys: ["track"])
    frontMatter.require(["track"])
    report(frontMatter.problems)
    guard let (_, name, location) = frontMatter.scalars.first else { return nil }
    if let track = tracks.first(where: { $0.name == name && $0.hasTest }) { return track }
    report(
      location,
      "the \(CourseOutline.fileName) beside this file needs a track \(quotedForMessage(name)), "
        + "with an After the test: line")
    return nil
  }

  /// Removes a fence's first line, which is `lesson: ID`, and returns that lesson.
  fileprivate mutating func takeLesson(from fence: inout DocumentSource.Fence, in library: LessonLibrary)
    -> DocumentHeader?
  {
    guard let first = statements(fence).first, let line = splitAtColon(first.text, at: first.location),
      line.key == "lesson"
    else {
      report(fence.line, 1, "begin this fence with the lesson that it's about, as in lesson: timeouts")
      return nil
    }
    fence.lines.removeAll { $0.number == first.location.line }
    let lessons = library.entries.compactMap(\.header)
    if let lesson = lessons.first(where: { $0.id == line.rest }) { return lesson }
    let suggestion = didYouMean(line.rest, among: lessons.map(\.id))
    report(line.location, "no lesson \(quotedForMessage(line.rest)) in this course\(suggestion)")
    return nil
  }

  fileprivate mutating func namedChallenge(_ fence: DocumentSource.Fence, in library: LessonLibrary)
    -> Challenge?
  {
    let id = fence.id ?? ""
    if library.challenge(id)?.isDesign == true {
      report(fence.line, 1, "a test can't set a design challenge, since trying every design would pass it")
      return nil
    }
    if let challenge = library.challenge(id) { return challenge }
    let suggestion = didYouMean(id, among: library.challenges.map(\.id))
    report(fence.line, 1, "no challenge \(quotedForMessage(id)) in this course\(suggestion)")
    return nil
  }
}

extension LessonLibrary {
  /// Returns the file of a track's own test, or nil if it has none.
  package func testPath(of track: CourseOutline.Track) -> String? {
    // An assignment leaves out most of the lessons and challenges that a test names.
    guard track.hasTest, coursework == nil else { return nil }
    return documents(withSuffix: DocumentKind.test.suffix).first { path in
      guard !ownDocuments.contains(path), let lines = try? LessonFile.firstLines(of: path) else {
        return false
      }
      let frontMatter = FrontMatter(DocumentSource(headerOf: lines).frontMatter, keys: ["track"])
      return frontMatter.scalars.first?.text == track.name
    }
  }

  /// Reads and validates a track's own test, or returns nil if it has none.
  package func test(of track: CourseOutline.Track) throws(LessonFileError) -> TrackTest? {
    guard let path = testPath(of: track) else { return nil }
    return try TrackTest(at: path, in: self)
  }
}
