import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The review and the summary that follow the final lesson.
@Suite struct CourseEndTests {
  private let home = AppFlowTests.Home()

  private func press(_ keys: String, _ app: inout App) {
    for key in keys.split(separator: " ").compactMap({ Key(String($0)) }) { _ = app.update(key) }
  }

  private func run(_ line: String, _ app: inout App) {
    if line == "next" { turnToLastSheet(&app) }
    _ = app.updatePlay { $0.run(line: line) }
    while app.hasPendingWork { app.doPendingWork() }
  }

  /// Reads to the end of the page, so that the tests don't depend on how many sheets it takes.
  private func turnToLastSheet(_ app: inout App) {
    _ = app.updatePlay { play in
      for _ in play.lessonSheets.dropFirst() { play.send(.advance, to: .lesson) }
      return []
    }
  }

  @Test(.long) func `the final lesson leads to the final review`() throws {
    var app = home.app()
    try app.open(lesson: FinalReview.lastLesson)
    try #require(try skipToEnd(&app).isLessonFinished)
    turnToLastSheet(&app)
    press("enter", &app)
    #expect(app.review?.items.count == 12)
  }

  /// Skips to the last page and returns its view.
  private func skipToEnd(_ app: inout App) throws -> LessonView {
    for _ in 0..<200 where app.play?.lesson?.isFinished == false {
      run(try #require(app.play).lineToMoveOn, &app)
    }
    let play = try #require(app.play)
    return LessonView(try #require(play.lesson), session: play.session)
  }
}
