import Engine
import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// A learner who already knows a chapter can test out of it.
@Suite struct TestOutTests {
  typealias Home = AppFlowTests.Home

  /// Starts the first chapter's test-out by pressing `o` on its first lesson.
  private static func startTestOut(_ home: Home) throws -> App {
    var app = home.app()
    app.resize(to: Size(100, 30))
    for key in [Key.home, .character("o")] { _ = app.update(key) }
    let play = try #require(run(app), "\(app.menu.status)")
    #expect(play.lesson?.isTestingOut == true)
    return app
  }

  private static func run(_ app: App) -> Play? {
    app.play
  }

  private static func type(_ lines: [String], _ app: inout App) {
    for line in lines {
      for key in (":" + line).unicodeScalars.map(Key.init(typed:)) + [.enter] { _ = app.update(key) }
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  /// Commands that reach the chapter's final stretch goal, with enough messengers for a thousand nights.
  private static let enoughMessengers = [
    "link g1-g2 1s loss 30%", "set k 0", "set nights 1000", "set dawn 2s", "set copies 4", "seek 3010s",
  ]

  private static let chapter = [
    "what-is-a-distributed-system", "unreliable-networks", "timeouts", "failure-detectors", "idempotency",
    "retry-storms",
    "two-generals",
  ]

  @Test(.long) func `reaching the last lesson's stretch goal without a hint completes the chapter`() throws {
    let home = Home()
    var app = try Self.startTestOut(home)
    #expect(try #require(Self.run(app)).status.hasPrefix("Test-out: solve this without a hint"))
    Self.type(Self.enoughMessengers, &app)
    let play = try #require(Self.run(app))
    #expect(
      play.lesson?.taskState == .done && play.lesson?.hasReachedStretchGoalUnaided == true, "\(play.status)")
    let progress = home.files.progressFile.read().progress
    for id in Self.chapter {
      #expect(progress.state(of: id) == .done && progress.isOnlyTestedOut(id), "\(id)")
      #expect(progress.currentStep(in: id) == nil, "a test-out doesn't save a position in the lesson")
    }
    #expect(progress.state(of: "split-brain") == .notStarted)
    _ = app.update(.escape)
    Self.type(["next"], &app)
    #expect(Self.run(app) == nil)
    let row = try #require(app.menu.rows.first { $0.item == .lesson(id: "what-is-a-distributed-system") })
    #expect(row.view.marker == .done && row.view.details.contains { $0.hasPrefix("Tested out.") })
    #expect(CourseProgress.lessonsDone(app.menu) == Self.chapter.count)
  }

  @Test func `leaving a test-out without reaching the goal saves no progress`() throws {
    let home = Home()
    var app = try Self.startTestOut(home)
    Self.type(["set scheduling automatic", "seek 2s"], &app)
    #expect(Self.run(app)?.lesson?.taskState == .open)
    Self.type(["next", "next"], &app)
    #expect(Self.run(app) == nil)
    #expect(home.files.progressFile.read().progress.lessonIDs.isEmpty)
  }

  @Test func `a system has no test-out`() {
    var menu = Home().app().menu
    _ = menu.update(.end)
    #expect(menu.update(.character("o")) == [])
    #expect(menu.status.hasPrefix("Select a lesson to test out"))
  }
}

extension CourseProgress {
  /// Returns the number of lessons that the menu marks as done.
  fileprivate static func lessonsDone(_ menu: Menu) -> Int { menu.rows.count { $0.view.marker == .done } }
}
