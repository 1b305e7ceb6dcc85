import Documents
import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

@testable import Lessons

/// Respelling a file changes nothing, and damaging one gives a result or an error with its line.
@Suite struct TypedFilePropertyTests {
  private static let scenario = """
    title "A long weekend"
    system raft
    seed 7
    nodes n1 n2 n3
    client ann near n1 timeout 2s tries 3 sticky
    region west n1 n2
    link n1>n2 20ms jitter 5ms loss 1%
    at 200ms op ann write x Book,o'clock
    at 300ms op ann write y "two Words"
    every 250ms from 500ms until 1s op ann read x
    at 600ms partition n1 n2 | rest
    at 700ms clock n3 -400ms drift 50ppm
    at 800ms cut n1-n2
    at 900ms freeze n2 for 100ms
    at 1s heal
    at 1.5s crash n3 wipe
    expect at 2s count(nodes where up) == 2 and not n3.up
    expect any(ops where value == "two Words") or now > 1s
    caption at 1s -> pause "All is well." at n1 "here"
    until 2s
    """

  private let folder: TemporaryFolder

  init() throws { folder = try TemporaryFolder() }

  private func read(_ bytes: [UInt8]) throws -> TextFile {
    let path = folder.path + "/typed"
    try Data(bytes).write(to: URL(filePath: path))
    return try TextFile(reading: path)
  }

  private func expectSameRun(of text: String, seeds: Range<UInt64>) throws {
    let clean = try ScenarioFile.read(text, systems: .netsplit)
    for seed in seeds {
      var respelling = Respelling(seed: seed)
      let lines = text.split(separator: "\n").map { respelling.statement(String($0)) }
      let comment = Comment(rawValue: lines.joined(separator: "\n"))
      #expect(throws: Never.self, comment) {
        let typed = try ScenarioFile.read(
          read(respelling.saving(["", "# Mine"] + lines)).text, systems: .netsplit)
        #expect(typed.run == clean.run && typed.title == clean.title, comment)
        #expect(typed.captions.map(\.pause) == clean.captions.map(\.pause), comment)
        #expect(typed.captions.map(\.timing) == clean.captions.map(\.timing), comment)
        #expect(
          typed.expectations.map { $0.text.lowercased() } == clean.expectations.map { $0.text.lowercased() })
        let stored = try ScenarioFile.read(
          typed.lines.joined(separator: "\n"), systems: .netsplit, isRecorded: true)
        #expect(stored.run == clean.run, comment)
      }
    }
  }

  @Test func `a respelled scenario gives the same run`() throws {
    try expectSameRun(of: Self.scenario, seeds: 0..<Sample.count(15, full: 1_000))
  }

  @Test(.long) func `so does every respelled example`() throws {
    let examples = projectRoot.appending(path: "lessons/examples").path
    let names = try FileManager.default.contentsOfDirectory(atPath: examples).filter {
      $0.hasSuffix(".scenario")
    }
    #expect(!names.isEmpty)
    for name in names.sorted() {
      try expectSameRun(
        of: try TextFile(reading: "\(examples)/\(name)").text, seeds: 0..<Sample.count(2, full: 30))
    }
  }

  /// What a lesson shows and plays, without the lines that it's on.
  private func contents(of lesson: Lesson) -> [String] {
    let blocks = lesson.steps.flatMap(\.blocks).flatMap { block -> [String] in
      switch block.content {
      case .run(let run): ["\(run.name) \(run.script.commands) \(run.script.until?.text ?? "")"]
      case .solution(let solution): ["\(solution.script.commands) \(solution.end) \(solution.viewCommands)"]
      case .activity(let activity):
        ["\(activity.permissions) \(activity.settings) \(activity.newRunName ?? "")"]
      case .goal(let goal): block.content.visibleText + goal.parts.map { $0.condition.text.lowercased() }
      case .quiz(let question), .predict(let question):
        block.content.visibleText + question.options.map { "\($0.isCorrect) \($0.truth?.text ?? "")" }
      default: block.content.visibleText
      }
    }
    return lesson.steps.map { "\($0.id) \($0.title)" } + blocks
  }

  @Test(arguments: SampleLesson.allCases) func `a respelled lesson is the same lesson`(sample: SampleLesson)
    throws
  {
    let clean = try #require(parseLesson(try sample.text()).lesson)
    for seed in 0..<Sample.count(UInt64(3), full: 200) {
      var respelling = Respelling(seed: seed)
      let lines = respelling.lesson(try sample.text())
      let file = try read(respelling.saving(lines))
      let (lesson, problems) = parseLesson(file.text)
      let typed = try #require(
        lesson, "seed \(seed): \(problems.map { "\($0) in \(file.lines[$0.line - 1])" })")
      #expect(typed.header == clean.header && typed.scenarios == clean.scenarios, "seed \(seed)")
      #expect(contents(of: typed) == contents(of: clean), "seed \(seed)")
      #expect(try LessonFile.header(of: file.path) == clean.header, "seed \(seed)")
    }
  }

  enum Format: CaseIterable { case scenario, lesson, assignment, roster, recording }

  private func sample(of format: Format) throws -> [String] {
    var respelling = Respelling(seed: 1)
    switch format {
    case .scenario: return Self.scenario.split(separator: "\n").map { respelling.statement(String($0)) }
    case .lesson: return respelling.lesson(try SampleLesson.allCases[0].text())
    case .assignment:
      return ["Netsplit Assignment 1", "Name: “week-1”", "withhold solutions", "Lab Echo, 20 points"]
    case .roster:
      return ["Name;ID;E-mail", "\"Lovelace; Ada\";1;ada@example.edu", "Tip;2;o’neil+ds@example.edu"]
    case .recording:
      let run = try ScenarioFile.read(Self.scenario, systems: .netsplit).run
      return ["", RecordingText.header] + RecordingText.lines(of: run)
    }
  }

  private func problems(in file: TextFile, as format: Format) -> [Diagnostic] {
    do {
      switch format {
      case .scenario: _ = try ScenarioFile.read(file.text, systems: .netsplit)
      case .lesson: return parseLesson(file.text).problems
      case .assignment:
        let paths = LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: false)
        let library = LessonLibrary(paths, systems: .netsplit, panels: [])
        _ = try Assignment(parsing: file.lines, library: library, knownLabs: ["echo"])
      case .roster: _ = try ClassList(parsing: file.lines)
      case .recording: _ = try RecordingText.read(file.text, systems: .netsplit)
      }
      return []
    } catch { return [error as? Diagnostic ?? Diagnostic(line: 0, column: 0, "\(error)")] }
  }

  @Test(arguments: Format.allCases)
  func `a damaged file gives a result, or an error with its line`(format: Format) throws {
    let original = Array((try sample(of: format).joined(separator: "\n") + "\n").utf8)
    #expect(problems(in: try read(original), as: format) == [])
    let marks = ["'", "‘", "”", "\u{A0}", "–", ",", ":", ";", "#", "<!--", "~~~", "\u{301}", " s", "=", "→"]
    var errorCount = 0
    for seed in 0..<Sample.count(UInt64(format == .lesson ? 14 : 42), full: 4_000) {
      var random = Random(seed: seed, stream: "marks")
      var bytes = Damage(seed: seed).applied(to: original)
      for _ in 0..<random.integer(below: 3) {
        bytes.insert(contentsOf: random.element(of: marks).utf8, at: random.integer(in: 0...bytes.count))
      }
      do {
        let file = try read(bytes)
        let problems = problems(in: file, as: format)
        errorCount += problems.count
        let lines = 1...file.lines.count + 1
        #expect(
          problems.allSatisfy { lines.contains($0.line) && !$0.message.isEmpty }, "seed \(seed): \(problems)")
      } catch let error as TextFileError {
        #expect(error.description.contains(/typed:\d+:\d+:/), "seed \(seed)")
      }
    }
    #expect(errorCount > 0)
  }
}
