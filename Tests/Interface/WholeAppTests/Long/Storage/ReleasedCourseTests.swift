import Engine
import Foundation
import Panels
import Sampling
import Systems
import TestSupport
import Testing

@testable import App
@testable import Lessons
@testable import Sessions

/// What people did in a released course survives our edits to it. `Tests/Fixtures/ReleasedCourse/README.md`
/// says what to do when one of these fails.
@Suite(.long) struct ReleasedCourseTests {
  private static let fixtures = projectRoot.path + "/Tests/Fixtures/ReleasedCourse"
  private static let formerLessons = ProcessInfo.processInfo.environment["NETSPLIT_FORMER_LESSONS"]

  private let home = AppFlowTests.Home()
  private var library: LessonLibrary { home.app().library }

  /// A goal's attempt in one of the fixtures.
  private struct Win {
    let recorded: RecordedRun
    let step: StepReference

    var name: String { "\(step.lesson) \(step.step) \(recorded.attempt.page ?? 0)" }

    /// Returns the attempt as the player has it, but without the story, which takes most of the time.
    func replayed() throws -> ReplayedRun { try recorded.replayWithoutStory() }
  }

  private func wins(of release: String, in library: LessonLibrary) throws -> [Win] {
    let folder = "\(Self.fixtures)/\(release)"
    let names = try FileManager.default.contentsOfDirectory(atPath: folder).filter {
      $0.hasSuffix(".netsplit")
    }
    return try names.sorted().flatMap { name -> [Win] in
      let recording = try LoadedRecording(
        reading: "\(folder)/\(name)", files: home.files, library: library, drills: DrillCatalog())
      #expect(recording.damage == nil, "\(name)")
      return recording.attempts.compactMap { attempt in
        guard attempt.summary.result == .won, case .run(let run, let step?) = attempt.content else {
          return nil
        }
        return Win(recorded: RecordedRun(run, at: step, of: attempt, in: recording), step: step)
      }
    }
  }

  /// Returns each goal's name, and whether its replay had a debrief in its own release.
  private func goals(of release: String) throws -> [String: Bool] {
    let lines = try TextFile(reading: "\(Self.fixtures)/\(release)/goals.txt").text.split(separator: "\n")
    return Dictionary(
      uniqueKeysWithValues: lines.map { $0.split(separator: " ") }.map {
        ($0.prefix(3).joined(separator: " "), $0.count > 3)
      })
  }

  private static func isWhole(_ replayed: ReplayedRun, hadDebrief: Bool) -> Bool {
    replayed.goal != nil && replayed.verdict != nil && (replayed.debrief != nil || !hadDebrief)
  }

  @Test(arguments: ["1.6", "1.7"])
  func `every recorded goal keeps its label, its verdict and its debrief`(release: String) throws {
    let goals = try goals(of: release)
    let wins = try wins(of: release, in: library)
    #expect(Set(wins.map(\.name)) == Set(goals.keys) && goals.count > 100)
    // Replaying them all takes minutes. What needs watching is the latest release's steps that we've edited.
    let stride = Sample.depth(6, full: 1)
    for (index, win) in wins.enumerated() {
      let isEdited = if case .lesson = win.recorded.source { false } else { true }
      #expect(win.recorded.source.usesLesson || win.recorded.source.words != nil, "\(release): \(win.name)")
      guard index.isMultiple(of: stride) || isEdited && release == "1.7" else { continue }
      #expect(
        try Self.isWhole(win.replayed(), hadDebrief: goals[win.name] == true), "\(release): \(win.name)")
    }
  }

  @Test(arguments: ["1.7", "1.8"]) func `a perfect submission keeps its full score`(release: String) throws {
    let lines = try TextFile(reading: Self.fixtures + "/1.7/course.txt").text.split(separator: "\n")
    let assignment = try Assignment(parsing: lines.map(String.init), library: library, knownLabs: [])
    let graded = GradedSubmission(
      reading: Self.fixtures + "/\(release)/course-ada.submission", for: assignment)
    #expect(graded.rejections == [] && graded.scores.count > 70)
    for (lesson, score) in zip(assignment.lessons, graded.scores) {
      #expect(score.isSolved, "\(lesson.header.id): \(score.text)")
    }
  }

  @Test func `a lesson whose goals were all won stays done`() throws {
    let progress = try CourseProgress(parsing: TextFile(reading: Self.fixtures + "/1.7/progress.json").text)
    try #require(home.files.createFolders())
    try TextFile.create(home.files.progressPath, progress.text)
    let (current, library) = (home.app().autosaver.progress, library)
    for name in try goals(of: "1.7").keys.sorted() {
      let words = name.split(separator: " ").map(String.init)
      let id = library.currentID(of: words[0], step: words[1])
      #expect(try library.lesson(id).step(words[1]) != nil, "\(name)")
      #expect(current.state(of: id) == .done && !current.isOnlyRead(id), "\(name)")
    }
  }

  // MARK: Adding to the table of former steps

  /// With `NETSPLIT_FORMER_LESSONS` set to a release's `lessons` folder, this adds the words of any of its
  /// goals that aren't whole.
  @Test func `the table of former steps has valid entries`() throws {
    for key in FormerStepTable.text.split(separator: "\n\n").map({
      $0.prefix { $0 != "\n" }.split(separator: " ")
    }) {
      let fingerprint = StepReference.Fingerprint(
        scenario: 0, runs: 0, text: try #require(UInt64(key[2], radix: 16)))
      let step = StepReference(lesson: String(key[0]), step: String(key[1]), fingerprint: fingerprint)
      #expect(FormerSteps.words(of: step, page: try #require(Int(key[3])))?[.goal].isEmpty == false, "\(key)")
    }
    guard let folder = Self.formerLessons else { return }
    let former = LessonLibrary(
      LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: .netsplit,
      panels: PanelInfo.lessonNames)
    var entries: [String] = []
    for release in ["1.6", "1.7"] {
      for (old, new) in zip(try wins(of: release, in: former), try wins(of: release, in: library)) {
        guard case .lesson = old.recorded.source else { continue }
        let original = try old.replayed()
        if try !Self.isWhole(new.replayed(), hadDebrief: original.debrief != nil) {
          entries.append(try entry(for: old, original))
        }
      }
    }
    try append(Array(entries.uniqued()))
  }

  private func entry(for win: Win, _ replayed: ReplayedRun) throws -> String {
    let lesson = try #require(replayed.play.lesson)
    let session = replayed.judgedRun(with: win.recorded.bookmarks)
    var words = ShownWords()
    words[.goal] = try #require(lesson.goal).parts.map(\.label)
    words[.win] = [lesson.goal?.winSentence].compactMap(\.self)
    // A value in the premise can be about the learner's earlier run, which the fixture's isn't.
    let variable = lesson.page.prose.filter { !$0.liveValues.isEmpty }.map {
      $0.markup { _ in "\0" }.prefix { $0 != "\0" }
    }
    let paragraphs =
      replayed.page?.paragraphs.filter { text in !variable.contains(where: text.hasPrefix) } ?? []
    words[.premise] = [lesson.step.title] + paragraphs
    words[.debrief] = debrief(of: lesson, in: session)
    let key = FormerSteps.key(of: win.step, page: lesson.pageIndex)
    return ([key] + words.lines(replacing: nil)).joined(separator: "\n")
  }

  /// Returns the debrief with the values that depend on the learner's run left in braces.
  private func debrief(of lesson: LessonRun, in session: Session) -> [String] {
    guard let page = lesson.pages.dropFirst(lesson.pageIndex + 1).first else { return [] }
    let scene = page.scene.flatMap { lesson.lesson.run(of: $0, preferring: [session.run]) }
    return page.paragraphsAboutLastPage.compactMap { paragraph in
      if paragraph.role == .codeBlock { return paragraph.markup() }
      guard let scene, !paragraph.liveValues.isEmpty else {
        return withoutKeyAdvice(paragraph.markup { "{\($0.text)}" })
      }
      switch page.scene?.source {
      case .run(session.name, _): return withoutKeyAdvice(paragraph.markup { "{\($0.text)}" })
      case .script: return withoutKeyAdvice(lesson.markup(of: paragraph, in: Session(resuming: scene)))
      default: return nil
      }
    }
  }

  private func append(_ entries: [String]) throws {
    let path = projectRoot.path + "/Sources/Simulator/Sessions/Migrations/FormerStepTable.swift"
    let lines = entries.flatMap { $0.split(separator: "\n") + [""] }.map { line in
      line.isEmpty ? "" : "    " + wrapped(line).joined(separator: "\\#\n    ")
    }
    let ending = "    \"\"\"#"
    let source = try TextFile(reading: path).text.replacing(
      ending, with: lines.map { $0 + "\n" }.joined() + ending)
    try source.write(toFile: path, atomically: true, encoding: .utf8)
  }

  private func wrapped(_ line: Substring) -> [Substring] {
    guard line.count > 102, let space = line.prefix(102).lastIndex(of: " ") else { return [line] }
    return [line[...space]] + wrapped(line[space...].dropFirst())
  }
}
