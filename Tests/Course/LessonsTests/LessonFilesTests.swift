import Conditions
import Engine
import Foundation
import Lessons
import Panels
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

/// The repository's `lessons` folder, located relative to this file.
let lessonFolder = projectRoot.appending(path: "lessons")

/// Reads a course lesson, given its path within `lessons` and without the extension.
func lessonText(_ path: String) throws -> String {
  try String(contentsOf: lessonFolder.appending(path: "\(path).lesson.md"), encoding: .utf8)
}

/// Parses a lesson with the built-in systems and panels.
func parseLesson(_ text: String) -> (lesson: Lesson?, problems: [Diagnostic]) {
  LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
}

extension SampleLesson {
  func lesson() throws -> Lesson {
    let (lesson, problems) = parseLesson(try text())
    return try #require(lesson, "\(problems)")
  }
}

/// The number of the first line that contains `part`, or 0 if no line does.
func lineNumber(containing part: String, in text: String) -> Int {
  let lines = text.components(separatedBy: "\n")
  guard let index = lines.firstIndex(where: { $0.contains(part) }) else { return 0 }
  return index + 1
}

/// The paths of all the course's lessons, in order.
let allLessonPaths: [String] = {
  let files = FileManager.default.subpaths(atPath: lessonFolder.path()) ?? []
  return files.filter { $0.hasSuffix(".lesson.md") }.map { String($0.dropLast(".lesson.md".count)) }.sorted()
}()

let courseLibrary = LessonLibrary(
  LessonSearchPaths(folder: lessonFolder.path(), environment: [:], workingFolder: "/"), systems: .netsplit,
  panels: PanelInfo.lessonNames)

/// The course's lessons, parsed once for all the tests. `LessonFilesTests` checks that none is missing.
let courseLessons = courseLibrary.entries.compactMap(\.header?.id).compactMap {
  try? courseLibrary.lesson($0)
}

func makeRun(_ name: String, _ lesson: Lesson, _ script: Script) -> Run {
  let end = script.until ?? Position(Instant.zero + .seconds(15))
  return Run(name: name, scenario: lesson.scenario, branches: Branches(commands: script.commands, end: end))
}

@Suite struct LessonFilesTests {
  @Test(.long) func `every lesson parses`() {
    #expect(courseLessons.count == allLessonPaths.count, "netsplit check lessons/*/*.lesson.md says why not")
  }

  /// The limit allows for the status line wrapping.
  @Test func `every watch message fits in the status line`() throws {
    let files = FileManager.default.subpaths(atPath: lessonFolder.path()) ?? []
    for file in files where file.hasSuffix(".md") {
      let text = try String(contentsOf: lessonFolder.appending(path: file), encoding: .utf8)
      for line in text.split(separator: "\n") {
        guard let start = line.range(of: "-> pause \"") else { continue }
        let message = line[start.upperBound...].dropLast().split(separator: "\" at ")[0]
        #expect(message.count <= 120, "\(file): \(message)")
      }
    }
  }

  /// `Tests/run` proves the course's own lessons with `netsplit prove`.
  @Test(.long, arguments: SampleLesson.allCases)
  func `the sample lessons prove, with findings for every goal and prediction`(_ sample: SampleLesson) throws
  {
    let lesson = try sample.lesson()
    let findings = Proof.findings(for: lesson, seeds: 0..<10)
    #expect(findings.filter { !$0.holds }.map(\.text) == [])
    let goals = lesson.steps.flatMap(\.blocks).compactMap { block -> String? in
      if case .goal(let goal) = block.content { return goal.id }
      return nil
    }
    for goal in goals { #expect(findings.contains { $0.subject == "goal \(goal)" && $0.label != nil }) }
    for block in lesson.steps.flatMap(\.blocks) {
      guard case .predict(let question) = block.content else { continue }
      #expect(findings.count { $0.subject == "predict \(question.id)" } == question.options.count)
    }
  }
}
