import Documents
import Engine
import Foundation
import Lessons
import Panels
import Sampling
import Stage
import Systems
import TUI
import Testing

@testable import App

/// A drill that records each digit, and is over after three. It passes if they're all the same.
private struct Digits: Drill {
  var record: DrillRecord
  var statusText: StatusText = ""
  var dialogs = DialogStack()
  var length = 3

  var result: DrillResult? {
    record.lines.count < length
      ? nil : DrillResult(isPassed: Set(record.lines).count == 1, summary: "3 digits")
  }
  var attempt: DrillAttempt { DrillAttempt(record, result: result, digest: nil, modelVersion: 1) }
  var report: ReferenceCard { ReferenceCard(title: "Digits", lines: record.lines.map { .item($0) }) }

  var keymap: Keymap<Int> {
    Keymap(footer: standardBindings, others: (1...9).map { Binding("\($0)", "type", $0) })
  }

  mutating func perform(_ digit: Int, on size: Size) -> [Request] {
    if result == nil { record.lines.append("\(digit)") }
    return []
  }

  func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {}
}

private struct DigitsSeries: DrillSeries {
  let kind = DrillRecord.Kind.onCall
  let problems: [String] = []
  let subjects = [DrillSubject(id: "digits", title: "Digits", summary: "Type three.")]
  var digits = 1...9
  var length = 3

  func resume(_ record: DrillRecord) throws(DrillError) -> any Drill {
    guard record.lines.allSatisfy({ digits.contains(Int($0) ?? 0) }) else {
      throw DrillError("That isn't a digit.")
    }
    return Digits(record: record, length: length)
  }

  func play(_ record: DrillRecord, into replayed: inout ReplayedDrill) -> [UInt64] { [] }
}

/// A learner's empty home folder.
final class DrillHome {
  let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
  var environment: [String: String] { ["HOME": folder] }
  var files: UserFiles { UserFiles(environment: environment, workingFolder: folder) }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  func library(_ coursework: Coursework? = nil) -> LessonLibrary {
    LessonLibrary(
      LessonSearchPaths(environment: environment, workingFolder: folder, hasBuiltIn: true),
      systems: .netsplit,
      panels: PanelInfo.lessonNames, coursework: coursework)
  }

  func app(_ catalog: DrillCatalog, coursework: Coursework? = nil) -> App {
    App(
      files: UserFiles(environment: environment, workingFolder: folder, coursework: coursework),
      library: library(coursework),
      theme: Theme(), drills: catalog)
  }
}

/// Saving, resuming, exporting and assigning, which are the same for every kind of drill.
@Suite struct ShellTests {
  private let home = DrillHome()
  private let catalog = DrillCatalog([DigitsSeries()])
  private let id = DrillID(.onCall, "digits")

  private func makeAssignment(judge: DrillCatalog? = nil) throws -> Assignment {
    try Assignment(
      parsing: [Assignment.header, "name week", "on-call digits"], library: home.library(), knownLabs: [],
      drillJudge: judge ?? catalog)
  }

  private func assign() throws -> Coursework {
    Coursework(
      try makeAssignment(), student: "ada", seeds: [], handInPath: home.folder + "/ada.submission",
      command: "")
  }

  @discardableResult
  private func type(_ keys: String, coursework: Coursework? = nil, in other: DrillCatalog? = nil) throws
    -> App
  {
    var app = home.app(other ?? catalog, coursework: coursework)
    try app.open(.latest(id))
    for scalar in keys.unicodeScalars { _ = app.update(Key(typed: scalar)) }
    return app
  }

  @Test(.long) func `an unfinished drill resumes, and a finished one starts afresh`() throws {
    try type("11")
    #expect(try type("1").drill?.result?.isPassed == true)
    #expect(try type("").drill?.record.lines == [])
    #expect(
      home.app(catalog).menu.sections.flatMap(\.rows).first { $0.item == .drill(id) }?.view.marker == .done)
    _ = home.files.progressFile.reset()
    #expect(
      home.app(catalog).menu.sections.flatMap(\.rows).first { $0.item == .drill(id) }?.view.marker
        == .notStarted)
  }

  @Test(.long, arguments: [true, false])
  func `a pass stays in the submission when an edit makes the student carry on`(startsOver: Bool) throws {
    let edited = DrillCatalog([startsOver ? DigitsSeries(digits: 2...9) : DigitsSeries(length: 6)])
    let coursework = try assign()
    func grade(by judge: DrillCatalog) throws -> GradedSubmission {
      GradedSubmission(reading: coursework.handInPath, for: try makeAssignment(judge: judge))
    }
    try type("111", coursework: coursework)
    let staleCopy = try String(contentsOfFile: coursework.handInPath, encoding: .utf8)
    let key = startsOver ? "2" : "1"
    try type(key, coursework: coursework, in: edited)
    #expect(try grade(by: catalog).points == 10 && grade(by: catalog).rejections == [])
    #expect(try grade(by: edited).points == 0 && grade(by: edited).needsOtherVersion)

    try staleCopy.write(toFile: coursework.handInPath, atomically: true, encoding: .utf8)
    try type(key + key, coursework: coursework, in: edited)
    #expect(try grade(by: edited).points == 10 && grade(by: edited).rejections == [])
    #expect(try Submission(reading: coursework.handInPath).drills.count == 2)
  }

  @Test func `an outdated attempt earns nothing by claiming a pass`() throws {
    let assignment = try makeAssignment()
    var record = DrillRecord(id.kind, subject: id.subject, seed: assignment.seed(of: "ada", in: id))
    let current = SavedDrill(record)
    record.lines = ["1", "2", "3"]
    let forged = SavedDrill(record, result: DrillResult(isPassed: true, summary: ""))
    var work = Submission(assignment: "week", student: "ada")
    for drill in [forged, current] { work.record(drill, keeping: forged) }
    #expect(work.drills.count == 2 && GradedSubmission(work, path: "ada", for: assignment).points == 0)
  }

  @Test func `a file that's damaged during a drill is kept, and so is the drill`() throws {
    var app = try type("1")
    let path = home.files.progressPath
    try "damaged\n".write(toFile: path, atomically: true, encoding: .utf8)
    _ = app.update(.character("2"))
    #expect(try String(contentsOfFile: path + ".kept", encoding: .utf8) == "damaged\n")
    #expect(try home.files.progressFile.peek().drills.attempts.map(\.drill.record.lines) == [["1", "2"]])
    #expect(app.drill?.status.contains(path + ".kept") == true)
  }

  @Test func `two apps that continue the same attempt both keep their work`() throws {
    var app = try type("1")
    try type("11")
    _ = app.update(.character("2"))
    let attempts = try home.files.progressFile.peek().drills.attempts
    #expect(attempts.map(\.drill.record.lines) == [["1", "2"], ["1", "1", "1"]])
  }

  @Test(.long) func `practice, edits and copies don't count`() throws {
    let coursework = try assign()
    let assignment = try makeAssignment()
    try type("12", coursework: coursework)
    try type("30\n111", coursework: coursework)
    let honest = try Submission(reading: coursework.handInPath)
    let own = GradedSubmission(honest, path: "ada", for: assignment)
    #expect(own.scores.map(\.text) == ["not passed: 3 digits"] && own.rejections.isEmpty)

    let edited = try Submission(parsing: honest.text.replacing(#/"[23]"/#, with: "\"1\""))
    #expect(GradedSubmission(edited, path: "ada", for: assignment).rejections.map(\.kind) == [.edited])

    var copied = honest
    copied.student = "bob"
    let copy = GradedSubmission(copied, path: "bob", for: assignment)
    #expect(copy.rejections.map(\.kind) == [.otherID])
    #expect(Gradebook([own, copy], for: assignment).rows.map(\.source.matches) == [["bob"], ["ada"]])

    var forged = Submission(assignment: "week", student: "ada")
    forged.record(SavedDrill(honest.drills[0].record, result: DrillResult(isPassed: true, summary: "all")))
    #expect(GradedSubmission(forged, path: "ada", for: assignment).scores == own.scores)
  }

  @Test(
    .long,
    arguments: [
      ("digits", ["1", "renamed"]), ("digits", ["1", "2", "3"]), ("digits", ["1"]), ("old", []),
    ])
  func `a drill that no longer passes is flagged`(_ subject: String, _ lines: [String]) throws {
    let assignment = try makeAssignment()
    let record = DrillRecord(
      .onCall, subject: subject, seed: assignment.seed(of: "ada", in: id), lines: lines)
    var work = Submission(assignment: "week", student: "ada")
    work.record(SavedDrill(record, result: DrillResult(isPassed: true, summary: "")))
    let graded = GradedSubmission(work, path: "ada", for: assignment)
    #expect(graded.points == 0 && graded.rejections.map(\.kind) == [.otherVersion])
  }

  @Test(.long) func `there's no practice before the attempt that counts is over`() throws {
    var app = try type("12", coursework: assign())
    let record = try #require(app.drill?.record)
    for choice in [DrillChoice.new(record.start), .practice(record.start)] {
      try app.open(choice)
      #expect(app.drill?.record == record)
    }
  }

  @Test(.long, arguments: [nil, DrillResult(isPassed: true, summary: "")])
  func `an assigned drill that no longer resumes is kept, and starts again`(_ result: DrillResult?) throws {
    let coursework = try assign()
    var record = try #require(try type("1", coursework: coursework).drill?.record)
    record.lines.append("renamed")
    var old = Submission(assignment: "week", student: "ada")
    old.record(SavedDrill(record, result: result))
    try old.text.write(toFile: coursework.handInPath, atomically: true, encoding: .utf8)
    #expect(try type("", coursework: coursework).drill?.status.contains("isn't a digit") == true)
    try type("12", coursework: coursework)
    #expect(try type("", coursework: coursework).drill?.record.lines == ["1", "2"])
    #expect(try Submission(reading: coursework.handInPath).drills.dropLast() == old.drills[...])
  }

  @Test func `the best result needn't be the latest`() {
    let record = DrillRecord(.onCall, subject: "digits", seed: 1)
    let results = [1, 3, 2].map { DrillResult(isPassed: true, summary: "\($0)", score: [$0]) }
    let standing = DrillStanding(
      id: id, subject: DigitsSeries().subjects[0], attempts: results.map { SavedDrill(record, result: $0) },
      isShareable: true)
    #expect(standing.summary == results[1].text)
  }

  @Test func `a suggested command quotes a path`() {
    #expect(SuggestedCommands().drill(DrillID(.onCall, "my $1.md")) == "netsplit on-call 'my $1.md' --plain")
  }
}
