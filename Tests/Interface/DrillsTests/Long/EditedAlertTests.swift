import App
import Drills
import Foundation
import Incidents
import Lessons
import Sampling
import Testing

/// Grades an incident after its alert has gained a cause, which changes what the student's seed picks.
@Suite(.long)
struct EditedAlertTests {
  private let home = DrillHome()
  private let id = DrillID(.onCall, "pager")

  private func library(causes: String) throws -> LessonLibrary {
    let path = try #require(home.library().documents(withSuffix: "errors.alert.md").first)
    let text = try LessonLibrary.text(at: path).replacing("id: errors", with: "id: pager")
      .replacing(#/causes: .*/#, with: "causes: \(causes)")
    try FileManager.default.createDirectory(
      atPath: home.folder + "/lessons", withIntermediateDirectories: true)
    try text.write(toFile: home.folder + "/lessons/pager.alert.md", atomically: true, encoding: .utf8)
    return home.library()
  }

  private func assignment(in library: LessonLibrary) throws -> Assignment {
    try Assignment(
      parsing: [Assignment.header, "name week", "on-call pager"], library: library, knownLabs: [],
      drillJudge: DrillCatalog([OnCallSeries(library: library)]))
  }

  /// Takes the incident with its best response and the right diagnosis.
  private func pass(seed: UInt64, in library: LessonLibrary) throws -> SavedDrill {
    let incident = try IncidentLibrary(library: library).incident(subject: id.subject, seed: seed)
    let moves = incident.best.moves.plainLines(from: 1)
    var app = home.app(DrillCatalog([OnCallSeries(library: library)]))
    try app.open(.new(DrillRecord(id.kind, subject: id.subject, seed: seed)))
    var plain = PlainMode(app)
    _ = plain.start()
    for line in moves + repeatElement("wait 30", count: 10) + incident.questions.map(\.truth) {
      _ = plain.respond(to: line)
    }
    return try #require(home.files.progressFile.peek().drills.attempts.first).drill
  }

  @Test(arguments: [true, false])
  func `a pass from before the total counted keeps its points`(wasPassed: Bool) throws {
    let library = home.library()
    let incidents = IncidentLibrary(library: library)
    let id = DrillID(.onCall, "timeouts")
    let assignment = try Assignment(
      parsing: [Assignment.header, "name week", "on-call timeouts"], library: library, knownLabs: [],
      drillJudge: DrillCatalog([OnCallSeries(library: library)]))
    let alert = try #require(incidents.alert(id.subject))
    let students = (0..<30).map { "s\($0)" }
    let student = try #require(
      students.first { alert.cause(seed: assignment.seed(of: $0, in: id)) == "retry-storm" })
    let seed = assignment.seed(of: student, in: id)
    let answers = try incidents.incident(subject: id.subject, seed: seed).questions.map {
      "answer \($0.truth)"
    }
    let lines = ["at 0 admit 5", "at 0 skip expired on", "at 80 admit 100", "reached 200"] + answers
    let record = DrillRecord(.onCall, subject: id.subject, seed: seed, lines: lines)
    var work = Submission(assignment: "week", student: student)
    work.record(SavedDrill(record, result: DrillResult(isPassed: wasPassed, summary: "")))
    let graded = GradedSubmission(work, path: student, for: assignment)
    #expect(graded.points == (wasPassed ? 10 : 0) && graded.rejections.isEmpty)
  }

  /// A student who adds or removes causes in their own copy hands in the same file, so it can't earn points.
  @Test func `a pass on another cause is flagged, and still counts on its own version`() throws {
    let edited = try library(causes: "bad-config stale-server-list")
    let alert = try #require(IncidentLibrary(library: edited).alert(id.subject))
    let new = try assignment(in: edited)
    let students = (0..<20).map { "s\($0)" }.filter {
      alert.cause(seed: new.seed(of: $0, in: id)) != "bad-config"
    }
    let student = try #require(students.first)
    let original = try library(causes: "bad-config")
    var work = Submission(assignment: "week", student: student)
    work.record(try pass(seed: new.seed(of: student, in: id), in: original))
    let graded = GradedSubmission(work, path: student, for: new)
    #expect(graded.points == 0 && graded.rejections.map(\.kind) == [.otherVersion])
    #expect(GradedSubmission(work, path: student, for: try assignment(in: original)).points == 10)
  }
}
