import App
import Drills
import Incidents
import Interviews
import Lessons
import Sampling
import Stage
import TUI
import Testing

/// Looks for a drill's answers in plain mode, in its report and on every page of its screen.
@Suite struct WithheldSolutionTests {
  private let home = DrillHome()

  private func library(isWithheld: Bool) throws -> LessonLibrary {
    let lines = [Assignment.header, "name week", "lab echo", isWithheld ? "withhold solutions" : ""]
    let assignment = try Assignment(parsing: lines, library: home.library(), knownLabs: ["echo"])
    return home.library(Coursework(assignment, student: "ada", seeds: [], handInPath: "", command: ""))
  }

  /// Returns whether each route shows the start of `secret`.
  private func leaks(of secret: String, from start: any Drill, after lines: [String]) -> Set<Bool> {
    var drill = start
    let replies = drill.introduce() + lines.flatMap { drill.respond(to: $0).lines }
    #expect(drill.result != nil)
    let prose = [replies, drill.introduce(), drill.report.lines]
    var screens = ""
    for _ in 0..<6 {
      var canvas = Canvas(Size(200, 60))
      drill.drawWithKeys(on: &canvas, theme: Theme())
      screens += canvas.rows.joined()
      _ = drill.update(.tab, on: canvas.size)
    }
    let texts = prose.map { ReferenceCard(title: "", lines: $0).paragraphs.joined() } + [screens]
    return Set(texts.map { $0.filter(\.isLetter).contains(secret.filter(\.isLetter).prefix(20)) })
  }

  @Test(.long, arguments: [false, true]) func `an incident's best response`(_ isWithheld: Bool) throws {
    let library = try library(isWithheld: isWithheld)
    let best = try IncidentLibrary(library: library).incident(subject: "errors", seed: 1).best
    let drill = try OnCallSeries(library: library).resume(DrillRecord(.onCall, subject: "errors", seed: 1))
    let lines = ["give up", "1", "1", "1", "postmortem"]
    #expect(leaks(of: best.explanation, from: drill, after: lines) == [!isWithheld])
  }

  @Test(.long, arguments: [false, true]) func `an interview's model answer`(_ isWithheld: Bool) throws {
    let library = try library(isWithheld: isWithheld)
    let brief = try Brief(file: try #require(library.documents(withSuffix: ".brief.md").first))
    let drill = try InterviewSeries(library: library).resume(
      DrillRecord(.interview, subject: brief.id, seed: 1))
    for secret in [brief.modelAnswer[0], "A model design"] {
      #expect(leaks(of: secret, from: drill, after: Array(repeating: "next", count: 8)) == [!isWithheld])
    }
  }
}
