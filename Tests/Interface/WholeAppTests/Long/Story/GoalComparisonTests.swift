import Engine
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons

/// A comparison in a lesson says how each run fares in the puzzle.
@Suite(.long) struct GoalComparisonTests {
  private static let library = AppFlowTests.Home().app().library
  private let home = AppFlowTests.Home()

  @Test(arguments: Sample.of(library.course.map(\.id), examples: ["cap-theorem", "timeouts"]))
  func `a run's outcome is the verdict that its player got`(_ id: String) throws {
    for puzzle in try Self.library.lesson(id).puzzles {
      var solved = HeadlessGame(puzzle)
      var idle = solved
      try solved.playSolution()
      idle.finish()
      for game in [solved, idle] {
        var run = game.session
        run.removeObserver()
        guard let outcome = PuzzleOutcome(of: run, in: puzzle) else { continue }
        #expect(outcome.isWon == (game.verdict == .won), "\(puzzle.goal.id)")
        #expect(outcome.time <= run.end, "\(puzzle.goal.id)")
      }
    }
  }

  @Test func `it leads with the goal's number, on the screen and in Markdown`() throws {
    var app = try replay("scaling-limits", step: "near", keys: "a right space")
    try press("end R 1 1 end", in: &app)
    let rows = app.frame(Size(80, 24)).rows
    #expect(rows[1].contains("within 10 ms"))
    #expect(rows[2].contains("wins") && rows[2].contains(" 2 ms"))
    #expect(rows[3].contains("lose") && rows[3].contains(" 80 ms"))
    let both = try #require((app.screen as? ReplayScreen)?.replayed)
    let text = try Writeup(progress: nil).markdown(of: .attempt(both, ReplayHeading(title: ""), .whole))
    #expect(["within 10 ms", "**wins**", "**2 ms**", "**80 ms**"].allSatisfy { text.contains($0) })
  }

  @Test func `the setting that was changed is offered first`() throws {
    var session = try #require(Self.library.lesson("scaling-limits").puzzles.first { $0.goal.id == "near" })
      .makeSession()
    let last = try #require(SettingPicker.settings(in: session).last?.moves.first).command
    try session.submit(last)
    #expect(SettingPicker.settings(in: session).first?.moves.first?.command.settingName == last.settingName)
  }

  @Test func `a partition can be found, and its comparison has the right times`() throws {
    var app = try replay("cap-theorem", step: "theft", keys: "p 3 6 enter")
    #expect(app.frame(Size(80, 24)).rows[23].contains("scrub"))
    let search = SittingSearch(for: "partition", in: try #require(app.screen as? ReplayScreen).recording)
    let matches = try #require(search.job.output(within: .seconds(60))).matches
    #expect(matches.contains { $0.text.hasPrefix("You cut") })
    try press("end R 1 1 end", in: &app)
    let text = app.frame(Size(80, 24)).rows.joined()
    #expect(text.contains("broke a guarantee at 3.01 s"))
    #expect(text.contains("n1 stores") && !text.contains("Only in"))
  }

  /// Plays a puzzle to its verdict, and opens the recording.
  private func replay(_ lesson: String, step: String, keys: String) throws -> App {
    var app = home.app()
    try app.open(lesson: lesson, step: step)
    try press(keys, in: &app)
    for _ in 0..<1_000 where app.isAnimating { app.tick(.milliseconds(250)) }
    app.close()
    try app.watch(try #require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    return app
  }

  private func press(_ keys: String, in app: inout App) throws {
    for key in keys.split(separator: " ") {
      try app.press(keys: String(key))
      while app.hasPendingWork { app.doPendingWork() }
    }
  }
}
