import Drills
import Foundation
import Lessons
import Sampling
import TUI
import Synchronization
import Testing

@testable import App

/// The user's files add to the course, and never hide any of it.
@Suite(.long) struct OwnContentTests {
  private static let suffixes = [".lesson.md", ".challenge.md", ".alert.md", ".incident.md", ".brief.md"]
  private let home = DrillHome()

  private var catalog: DrillCatalog {
    let library = home.library()
    return DrillCatalog([OnCallSeries(library: library), InterviewSeries(library: library)])
  }

  private var ids: Set<String> {
    let library = home.library()
    return Set(library.course.map(\.id) + library.challenges.map(\.id) + catalog.ids.map(\.subject))
  }

  /// The file and line of each problem in the menu.
  private var problems: [String] {
    home.app(catalog).menu.sections.flatMap(\.rows).compactMap { row in
      guard case .brokenFile(let problem) = row.item else { return nil }
      return problem.replacing("\(home.folder)/lessons/", with: "").split(separator: ":").prefix(2)
        .joined(separator: ":")
    }
  }

  private func write(_ name: String, _ text: String) throws {
    try FileManager.default.createDirectory(
      atPath: "\(home.folder)/lessons", withIntermediateDirectories: true)
    try text.write(toFile: "\(home.folder)/lessons/\(name)", atomically: false, encoding: .utf8)
  }

  /// Copies one of the course's files to `own` plus its suffix, replacing fields of its front matter.
  private func copy(_ suffix: String, _ fields: String...) throws {
    let library = home.library()
    let paths =
      library.entries.map(\.path) + library.documents(withSuffix: suffix)
      + ["built-in:challenges/lose-a-write.challenge.md"]
    let path = try #require(paths.first { $0.hasSuffix(suffix) })
    let lines = try LessonLibrary.text(at: path).components(separatedBy: "\n").map { line in
      fields.first { $0.split(separator: ":").first == line.split(separator: ":").first } ?? line
    }
    try write("own" + suffix, lines.joined(separator: "\n"))
  }

  @Test func `every kind of file adds to the course`() throws {
    let course = ids
    try copy(".lesson.md", "id: my-lesson")
    try copy(".challenge.md", "id: my-challenge")
    try copy(".alert.md", "id: my-alert", "causes: my-incident")
    try copy(".incident.md", "id: my-incident", "alert: my-alert")
    try copy(".brief.md", "id: my-brief")
    #expect(ids == course.union(["my-lesson", "my-challenge", "my-alert", "my-brief"]))
    #expect(problems == [])
  }

  @Test(arguments: suffixes) func `a broken file or a taken id is reported with its line`(suffix: String)
    throws
  {
    let course = ids
    try copy(suffix)
    #expect(ids == course && problems == ["own\(suffix):2"])
    try write("own" + suffix, "Just some notes.")
    #expect(ids == course && problems == ["own\(suffix):1"])
  }

  @Test func `the drills aren't read until Practice opens`() throws {
    let reads = Mutex(0)
    let counting = DrillCatalog {
      reads.withLock { $0 += 1 }
      return []
    }
    var menu = home.app(counting).menu
    #expect(menu.view.tabs.titles.contains("Practice"))
    let before = reads.withLock { $0 }
    _ = menu.perform(.switchTab(by: 1), on: Size(80, 24))
    let after = reads.withLock { $0 }
    #expect(before == 0 && after == 1 && !menu.rows.isEmpty)
  }

  @Test func `a lesson can't take a challenge's place`() throws {
    try copy(".lesson.md", "id: lose-a-write")
    #expect(try home.library().lesson("lose-a-write").challenge != nil)
    #expect(problems == ["own.lesson.md:2"])
  }

  @Test func `nobody is paged for an alert whose cause is broken`() throws {
    try copy(".alert.md", "id: my-alert", "causes: my-incident")
    try copy(".incident.md", "id: my-incident", "alert: my-alert", "trigger: gremlins")
    #expect(!ids.contains("my-alert"))
    #expect(problems.count == 2 && problems.last == "own.alert.md:4")
  }

  @Test(arguments: ["quorum", "majority", "quokka"])
  func `the help finds the course's terms and the user's, whatever they start with`(term: String) throws {
    try write("glossary.md", "## broadcast\n- **quokka**: A small marsupial.\n")
    var app = home.app(DrillCatalog())
    try app.open(lesson: "broadcast")
    var play = try #require(app.play)
    for scalar in "?\(term)".unicodeScalars { _ = play.update(.character(scalar)) }
    let prompt: Prompt? = if let prompt = play.dialog as? Prompt { prompt } else { nil }
    #expect(prompt?.text == term)
    #expect(prompt?.palette.rows.contains { !$0.definition.isEmpty } == true)
  }

  @Test(arguments: [true, false])
  func `saving a previewed incident returns to it from a lesson or another incident`(opensLesson: Bool) throws
  {
    let path = "\(home.folder)/lessons/own.incident.md"
    try copy(".incident.md", "id: my-incident")
    var app = home.app(catalog)
    try app.preview(path)
    if opensLesson {
      try app.open(lesson: "broadcast")
    } else {
      let alert = try #require(catalog.ids.first { $0.kind == .onCall })
      try app.open(.new(DrillRecord(.onCall, subject: alert.subject, seed: 2)))
    }
    #expect(app.drill?.record.subject != path)
    try copy(".incident.md", "id: my-edited-incident")
    let hasChanged = app.reloadAuthoredFile()
    #expect(hasChanged && app.drill?.record.subject == path)
  }
}
