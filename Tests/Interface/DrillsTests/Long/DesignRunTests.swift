import Engine
import Figures
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Drills
@testable import Interviews

/// Opens a candidate's design as a run, through the app.
@Suite(.long) struct DesignRunTests {
  private static let replicated = ["set replicas us-east 2", "set replication sync", "set failover on"]

  private let home = DrillHome()
  private var catalog: DrillCatalog { DrillCatalog([InterviewSeries(library: home.library())]) }

  private func open(_ lines: [String]) throws -> App {
    var app = home.app(catalog)
    let path = home.folder + "/notes.brief.md"
    try InterviewTests.text.write(toFile: path, atomically: true, encoding: .utf8)
    try app.open(.new(DrillRecord(.interview, subject: path, seed: 1)))
    for line in ["next", "next"] + lines { _ = app.updateScreen { $0.respond(to: line) } }
    return app
  }

  private func type(_ command: String, _ app: inout App) throws {
    for key in [Key.character(":"), .paste(command)] { _ = app.update(key) }
    try app.press("enter")
  }

  private func primaries(_ app: App) -> [String] {
    (app.play?.world.nodes ?? []).filter { $0.condition == .up && $0.inspection?["role"] == .text("primary") }
      .map(\.name)
  }

  private func writeShare(_ app: App) -> Double? { app.play?.world.declaredDiagram()?.headlines.last?.number }

  @Test func `a primary can be crashed, cut off and rewound, and the interview loses nothing`() throws {
    var app = try open(Self.replicated)
    let before = app.frame(Size(80, 24)).rows
    try app.press("t c")
    #expect(app.play != nil && primaries(app) == [] && writeShare(app) == 100)
    try type("seek +2s", &app)
    #expect(try #require(writeShare(app)) < 100)
    try type("seek +4s", &app)
    #expect(primaries(app).count == 1 && primaries(app) != ["db1a"] && writeShare(app) == 100)
    #expect(app.frame(Size(80, 24)).rows.contains { $0.contains("took over") })
    try type("seek -7s", &app)
    #expect(primaries(app) == ["db1a"])
    try app.press("z 1 p enter")
    try type("seek +3s", &app)
    #expect(primaries(app).count == 2)
    try type("save-run \(home.folder)/run.netsplit", &app)
    #expect(app.play?.lastOutcome?.isFailure == true)
    try app.press("q")
    #expect(app.frame(Size(80, 24)).rows == before)

    // The interview's recording goes on, and it's the only one, even after quitting in a run.
    try app.press("z")
    let record = app.drill?.record
    try app.press("t c")
    app.close()
    let paths = home.files.listRecordings().map(\.path)
    try #require(paths.count == 1)
    let replay = try LoadedRecording(
      reading: paths[0], files: home.files, library: app.library, drills: catalog)
    var replayed = try #require(try replay.simulate(attempt: 0) as? ReplayedDrill)
    replayed.seek(to: replayed.end)
    #expect(replay.attempts.count == 1 && replayed.record.lines == record?.lines)
  }

  @Test func `a failure opens the run that was judged, at its moment`() throws {
    var app = try open(["test"])
    let interview = try #require(app.drill as? InterviewDrill).interview
    try app.press("w")
    var session = try #require(app.play).session
    #expect(session.now - InterviewDrill.symptomDelay == interview.timedFailures.first?.moment)
    #expect(session.world.nodes.contains { $0.condition == .down })
    #expect(try #require(writeShare(app)) < 100)
    var test = TestRun(interview.design, round: interview.round, seed: interview.seed)
    _ = test.finish()
    session.advance(by: test.now - session.now)
    #expect(
      session.world.digest(of: .everything, stride: 1) == test.simulation.digest(of: .everything, stride: 1))
  }

  @Test func `plain mode goes to the run and back`() throws {
    var plain = PlainMode(try open(Self.replicated))
    _ = plain.start()
    let design = plain.respond(to: "design")
    for line in ["try", "crash db1a"] { _ = plain.respond(to: line) }
    #expect(plain.respond(to: "play").contains { $0.contains("took over") })
    _ = plain.respond(to: "q")
    #expect(!plain.isOver && plain.respond(to: "design") == design)
  }
}
