import Engine
import Lessons
import Sampling
import Sessions
import Stage
import TUI
import Testing

@testable import App
@testable import Drills

@Suite(.long) struct DrillReplayTests {
  @Test func `an interview left during a test has a digest that its replay passes through`() throws {
    let series = InterviewSeries(library: DrillHome().library())
    var interview = Interview(try series.brief(#require(series.subjects.first).id), seed: 1)
    for move in [Interview.Move.next, .next, .test] { try interview.make(move) }
    let untested = interview.digest
    while interview.progress < 0.5 { interview.doPendingWork() }
    // A test isn't in the digest until it finishes, since the candidate can't see it before then.
    #expect(interview.isBehind && interview.digest == untested)
    while interview.isBehind { interview.doPendingWork() }
    #expect(untested != interview.digest && interview.digestsSoFar == [untested, interview.digest])
    for move in [Interview.Move.set(choice: "shards", option: "2"), .test] { try interview.make(move) }
    #expect(!interview.digestsSoFar.contains(untested))
  }

  @Test(arguments: DrillRecord.Kind.allCases)
  func `a sitting replays each attempt, unless it would play out differently`(kind: DrillRecord.Kind) throws {
    let home = DrillHome()
    let catalog = DrillCatalog([
      OnCallSeries(library: home.library()), InterviewSeries(library: home.library()),
    ])
    let start = DrillRecord(
      kind, subject: try #require(catalog.ids.first { $0.kind == kind }).subject, seed: 1)
    let attempts =
      kind == .onCall ? [["restart web1", "wait 3"], ["wait 1"]] : [["next", "next", "test"], ["1"]]
    var app = home.app(catalog)
    var records: [DrillRecord?] = []
    for lines in attempts {
      try app.open(.new(start))
      for line in lines { _ = app.updateScreen { $0.respond(to: line) } }
      records.append(app.drill?.record)
    }
    let file = try TextFile(reading: #require(home.files.listRecordings().first).path)
    func read(_ text: String) throws -> LoadedRecording {
      try LoadedRecording(
        Array(text.utf8), from: file.path, files: home.files, library: app.library, drills: catalog)
    }
    let replay = try read(file.text)
    try #require(replay.attempts.count == 2)
    for (index, record) in records.enumerated() {
      var replayed = try #require(try replay.simulate(attempt: index) as? ReplayedDrill)
      replayed.seek(to: replayed.end)
      #expect(replayed.record.lines == record?.lines && !replayed.narration.isEmpty)
    }
    let edited = file.text.replacing("restart web1", with: "restart lb1")
      .replacing("\"test\"", with: "\"next\"")
    let changed = try read(edited)
    #expect(throws: ReplayError.self) { try changed.simulate(attempt: 0) }
    let newer = try read(edited.replacing(#/model=\d+/#, with: "model=99"))
    let error = #expect(throws: ReplayError.self) { try newer.simulate(attempt: 0) }
    #expect(error?.description.contains("version 99") == true)
    type(":set mouse off", in: &app)
    app.watch(replay)
    while app.hasPendingWork { app.doPendingWork() }
    type(":seek 2s", in: &app)
    #expect(!app.settings.isMouseEnabled)
    #expect((app.screen as? ReplayScreen)?.replayed?.now == .zero + .seconds(2))
    for key in Key.list("tab . ,") { _ = app.update(key) }
    #expect(app.frame(Size(80, 24)).rows.contains { $0.contains(kind == .onCall ? "[Map]" : "[Notes]") })
  }

  private func type(_ line: String, in app: inout App) {
    for key in line.unicodeScalars.map(Key.init(typed:)) + [.enter] { _ = app.update(key) }
  }
}
