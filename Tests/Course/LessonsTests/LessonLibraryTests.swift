import Foundation
import Lessons
import Panels
import Sampling
import Systems
import TestSupport
import Testing

/// Tests how lessons are found, listed and loaded.
@Suite struct LessonLibraryTests {
  private func header(_ id: String, chapter: Int = 1) -> String {
    "---\nid: \(id)\ntitle: On \(id)\nchapter: \(chapter)\nminutes: 5\n---\n\n## never · Read here\n"
  }

  private func searchPaths(
    _ folder: TemporaryFolder, _ environment: [String: String] = [:], named: String? = nil
  ) -> LessonSearchPaths {
    LessonSearchPaths(
      folder: named, environment: environment, workingFolder: "\(folder.path)/here")
  }

  @Test func `lessons are sorted by folder and numeric prefix`() throws {
    let folder = try TemporaryFolder()
    for name in ["10-ten/1-a", "2-two/10-c", "2-two/9-b", "02-early", "intro/x", "2-two/deep/y"] {
      let id = String(name.map { $0 == "/" ? "-" : $0 }.drop { !$0.isLetter })
      try folder.write("here/lessons/\(name).lesson.md", header(id))
    }
    try folder.write("here/lessons/2-two/9-b.draft.md", "a draft")
    try folder.write("here/lessons/README.md", "not a lesson")
    try folder.write("here/lessons/.hidden/a.lesson.md", header("hidden"))
    let shelf = LessonLibrary(searchPaths(folder), systems: .netsplit, panels: PanelInfo.lessonNames)
    #expect(
      shelf.entries.map { $0.path.dropFirst(folder.path.count + "/here/lessons/".count) } == [
        "02-early.lesson.md", "2-two/9-b.lesson.md", "2-two/10-c.lesson.md", "2-two/deep/y.lesson.md",
        "10-ten/1-a.lesson.md", "intro/x.lesson.md",
      ])
    #expect(shelf.problems == [])
    #expect(shelf.entries.allSatisfy { $0.header?.chapter == 1 && $0.isUserLesson })
    #expect(shelf.entries.allSatisfy { $0.problem == nil })
  }

  @Test func `a folder that is named replaces the course`() throws {
    let folder = try TemporaryFolder()
    let environment = ["NETSPLIT_LESSONS": "\(folder.path)/env", "XDG_DATA_HOME": "\(folder.path)/data"]

    func lessonIDs(named: String? = nil) -> [String] {
      LessonLibrary(
        searchPaths(folder, environment, named: named), systems: .netsplit,
        panels: PanelInfo.lessonNames
      )
      .entries
      .compactMap { $0.header?.id }
    }
    #expect(lessonIDs() == [])
    try folder.write("data/netsplit/lessons/own.lesson.md", header("own"))
    #expect(lessonIDs() == ["own"])
    try folder.write("env/a.lesson.md", header("env"))
    #expect(lessonIDs() == ["env", "own"])
    try folder.write("named/a.lesson.md", header("named"))
    #expect(lessonIDs(named: "\(folder.path)/named") == ["named", "own"])
    #expect(lessonIDs(named: "\(folder.path)/nowhere") == ["own"])
  }

  @Test func `an invalid file is listed with its first error`() throws {
    let folder = try TemporaryFolder()
    let texts = [
      "", "---\nid: a", "---\nid: a\n---\n", "---\n: : :\n---\n", "\u{1B}[2J", "---\nid: \u{7}\n---\n",
      "---\nid: x\ntitle: T\nchapter: 0\nminutes: 5\n---\n", "---\n- a\n---\n", "---\n---\n",
    ]
    for (index, text) in texts.enumerated() { try folder.write("here/lessons/\(index).lesson.md", text) }
    try Data([0xFF, 0xFE, 0x00, 0x41]).write(to: URL(filePath: "\(folder.path)/here/lessons/99.lesson.md"))
    let shelf = LessonLibrary(searchPaths(folder), systems: .netsplit, panels: PanelInfo.lessonNames)
    #expect(shelf.entries.count == texts.count + 1)
    for entry in shelf.entries {
      #expect(entry.header == nil)
      let problem = try #require(entry.problem)
      #expect(problem.hasPrefix("\(entry.path):"), "\(problem)")
      #expect(problem.dropFirst(entry.path.count + 1).first?.isNumber == true, "\(problem)")
      #expect(!problem.unicodeScalars.contains { $0.value < 32 }, "\(problem)")
    }
  }

  @Test func `when two lessons share an id, the first wins and the second is reported`() throws {
    let folder = try TemporaryFolder()
    let environment = ["XDG_DATA_HOME": "\(folder.path)/data"]
    let first = try folder.write("here/lessons/1.lesson.md", header("same"))
    let second = try folder.write("data/netsplit/lessons/1.lesson.md", header("same"))
    let shelf = LessonLibrary(
      searchPaths(folder, environment), systems: .netsplit, panels: PanelInfo.lessonNames)
    #expect(shelf.entries.map(\.path) == [first])
    #expect(shelf.problems == ["\(second):2:1: the id \"same\" is already used in \(first); choose another"])
  }

  @Test func `a glossary's bad lines are reported, and its other terms are added`() throws {
    let folder = try TemporaryFolder()
    try folder.write("here/lessons/1.lesson.md", header("mine"))
    let path = try folder.write(
      "here/lessons/glossary.md", "- **early**: A.\n\n## mine\n- plain: B.\n- **good**: C.\n")
    let shelf = LessonLibrary(searchPaths(folder), systems: .netsplit, panels: [])
    #expect(shelf.ownTerms.map(\.term) == ["good"])
    #expect(
      shelf.problems == [
        "\(path):1:1: put this term under ## and its lesson's id",
        "\(path):4:1: write an entry as - **term**: Definition.",
      ])
  }

  @Test func `listing reads only the front matter`() throws {
    let folder = try TemporaryFolder()
    try folder.write(
      "here/lessons/1.lesson.md", header("long", chapter: 6) + String(repeating: "### `\n", count: 100_000))
    let entry = try #require(
      LessonLibrary(searchPaths(folder), systems: .netsplit, panels: PanelInfo.lessonNames).entries.first)
    #expect(entry.header?.id == "long" && entry.header?.chapter == 6 && entry.problem == nil)
  }

  @Test func `a symbolic link cycle doesn't cause an endless search`() throws {
    let folder = try TemporaryFolder()
    try folder.write("here/lessons/a/1.lesson.md", header("one"))
    try FileManager.default.createSymbolicLink(
      atPath: "\(folder.path)/here/lessons/a/again", withDestinationPath: "\(folder.path)/here/lessons")
    #expect(
      LessonLibrary(searchPaths(folder), systems: .netsplit, panels: PanelInfo.lessonNames).entries.compactMap
      {
        $0.header?.id
      } == ["one"])
  }

  @Test func `a lesson is fully parsed when it's requested`() throws {
    let folder = try TemporaryFolder()
    try folder.write("here/lessons/1.lesson.md", try SampleLesson.failover.text())
    try folder.write("here/lessons/2.lesson.md", header("broken"))
    let shelf = LessonLibrary(searchPaths(folder), systems: .netsplit, panels: PanelInfo.lessonNames)
    let text = try SampleLesson.failover.text()
    let headings = text.split(separator: "\n").filter { $0.hasPrefix("## ") }
    #expect(try shelf.lesson("failover").steps.count == headings.count)
    #expect {
      try shelf.lesson("fialover")
    } throws: {
      ($0 as? LessonFileError)?.lines
        == ["no lesson \"fialover\"; did you mean \"failover\"?; `netsplit lessons` lists them"]
    }
    #expect {
      try shelf.lesson("broken")
    } throws: {
      ($0 as? LessonFileError)?.lines.first?.contains("2.lesson.md:1:1: a lesson needs a scenario") == true
    }
  }

  @Test(.long)
  func `the built-in lessons are used unless a folder is named, or this is a checkout`() throws {
    let folder = try TemporaryFolder()
    var places = searchPaths(folder, ["XDG_DATA_HOME": "\(folder.path)/data"])
    places.hasBuiltIn = true
    try folder.write("data/netsplit/lessons/own.lesson.md", header("own"))
    let shelf = LessonLibrary(
      places, systems: .netsplit, panels: PanelInfo.lessonNames)
    let paths = shelf.entries.map(\.path)
    #expect(
      paths == allLessonPaths.map { "built-in:\($0).lesson.md" } + [
        "\(folder.path)/data/netsplit/lessons/own.lesson.md"
      ])
    #expect(
      shelf.folder == nil && shelf.problems == []
        && shelf.entries.map(\.isUserLesson) == allLessonPaths.map { _ in false } + [true])
    for (path, entry) in zip(allLessonPaths, shelf.entries) {
      let id = try #require(entry.header?.id)
      var lesson = try #require(parseLesson(try lessonText(path)).lesson)
      #expect(try LessonFile.read(entry.path, systems: .netsplit, panels: PanelInfo.lessonNames) == lesson)
      lesson.header.chapter = try #require(Int(path.prefix(2)))
      #expect(try shelf.lesson(id) == lesson)
    }
    try folder.write("here/lessons/a.lesson.md", header("here"))
    try folder.write("here/Sources/Course/Embedding/LessonTexts/Texts.swift", "")
    #expect(
      LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames).entries.compactMap(
        \.header?.id)
        == ["here", "own"])
    places.folder = "\(folder.path)/nowhere"
    #expect(
      LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames).entries.compactMap(
        \.header?.id)
        == ["own"])
    #expect {
      try LessonFile.read("built-in:x.lesson.md", systems: .netsplit, panels: PanelInfo.lessonNames)
    } throws: {
      ($0 as? LessonFileError)?.lines == ["cannot open built-in:x.lesson.md: no such built-in file"]
    }
  }
}
