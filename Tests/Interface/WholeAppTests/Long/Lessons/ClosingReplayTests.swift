import Lessons
import Sessions
import TUI
import TestSupport
import Testing

@testable import App

/// The replay that a lesson's last page offers, and the one that's suggested on exit.
@Suite struct ClosingReplayTests {
  private let course: QuizCourse

  init() throws {
    course = try QuizCourse()
    let puzzle = PlugLesson.text.split(separator: "## after")[0]
    try course.write("\(puzzle)## recap · Recap\nThat's all.\n", to: "plug.lesson.md")
  }

  /// Opens the lesson, and lets any run that a key starts play out.
  private func play(_ keys: String) throws -> App {
    var app = course.app()
    try app.open(lesson: "plug", step: "pull")
    for key in Key.list(keys) {
      _ = app.update(key)
      for _ in 0..<500 where app.play?.isAnimating == true { app.tick(.milliseconds(500)) }
    }
    return app
  }

  private func shownResult(in app: App) -> AttemptSummary.Result? {
    (app.screen as? ReplayScreen).map { $0.recording.attempts[$0.attemptIndex].summary.result }
  }

  @Test func `it opens at the win, and leads back to the page and its recording`() throws {
    var app = try play("1 c space 0 2 c space enter")
    for _ in 0..<2 {
      try app.press(keys: "R")
      #expect(shownResult(in: app) == .won)
      try app.press(keys: "q")
      #expect(app.play?.lesson?.isFinished == true)
    }
    #expect(course.files.listRecordings().count == 1 && course.progress.state(of: "plug") == .done)
  }

  @Test func `it starts with the first move, instead of the page that was just read`() throws {
    var app = try play("2 c space enter R")
    while app.hasPendingWork { app.doPendingWork() }
    for _ in 0..<10 { app.tick(.milliseconds(100)) }
    let player = try #require(app.screen as? ReplayScreen)
    #expect(player.autoplay?.card == nil && player.shownRun?.session.movesSoFar.count == 1)
  }

  @Test func `taking it over leads back to the page too`() throws {
    var app = try play("2 c space enter R")
    while app.hasPendingWork { app.doPendingWork() }
    try app.press(keys: "enter")
    #expect(app.play?.lesson?.step.id == "pull")
    try app.press(keys: "q")
    #expect(app.play?.lesson?.isFinished == true)
  }

  @Test func `a win in an earlier sitting comes before a later loss`() throws {
    _ = try play("2 c space enter q")
    #expect(shownResult(in: try play("1 c space G R")) == .won)
  }

  @Test func `without a win, it plays the last attempt`() throws {
    #expect(shownResult(in: try play("1 c space G R")) == .lost)
  }

  @Test func `without an attempt, it says so, and nothing is suggested on exit`() throws {
    var app = try play("G R")
    #expect(app.play?.status == LessonSittings.noAttemptsNotice)
    app.close()
    #expect(app.replayCommand == nil)
  }

  @Test(arguments: [("G", false), ("2 c space enter", true)])
  func `it's offered only if there's something to replay`(keys: String, hasReplay: Bool) throws {
    var app = try play(keys)
    #expect(app.frame(Size(80, 24)).buttons.contains { $0.key == .character("R") } == hasReplay)
    let learner = PlainLearner(app)
    #expect(learner.transcript.contains(PlainReplay.offer) == hasReplay)
    #expect(learner.type("R").contains { $0.contains("crashed n2") } == hasReplay && learner.isFinished)
  }

  @Test func `the command on exit names the recording that has the moves`() throws {
    var app = try play("2 c space")
    app.close()
    #expect(app.replayCommand == "netsplit replay last")
    let path = try #require(course.files.listRecordings().first).path
    _ = try play("3 c q")
    #expect(app.replayCommand?.contains(path) == true)
  }
}
