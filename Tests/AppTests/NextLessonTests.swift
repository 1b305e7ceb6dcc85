import Lessons
import TUI
import Testing

@testable import App

/// After a lesson comes the next.
@Suite struct NextLessonTests {
  @Test func `Enter after the last page opens the next lesson that is not done`() throws {
    let home = AppFlowTests.Home()
    var progress = Progress()
    progress.finish("misbehaving-network")
    _ = home.files.prepare()
    _ = home.files.progressFile.apply([.merge(progress)], known: Progress())
    var app = home.app()
    try app.open(lesson: "hello-nodes")
    for _ in 0..<60 where app.play?.lesson?.isFinished == false {
      _ = app.change { play in
        play.run(line: play.lesson?.isQuestionOpen == true ? "answer 1 sure 1" : "next")
      }
    }
    #expect(app.play?.status.contains("Enter opens the next, Four worlds, one silence") == true)
    let screen = app.frame(Size(80, 24)).rows
    #expect(screen.contains { $0.contains("NEXT") && $0.contains("Four worlds, one silence") })
    _ = app.update(.enter)
    #expect(app.play?.lesson?.lesson.header.id == "four-silences")
  }

  @Test func `when all later lessons are done Enter opens the first that is still open`() throws {
    var app = AppFlowTests.Home().app()
    // The lessons of new systems stand behind the one that ends the course.
    let ids = app.course.map(\.id), end = try #require(ids.firstIndex(of: FinalReview.lastLesson))
    for id in ids[end...] { app.keep([.finish(id)]) }
    try app.open(lesson: ids[end - 1])
    #expect(app.play?.following?.request == .openLesson("hello-nodes", step: nil))
  }

  @Test func `who writes a lesson is not led to another one at its end`() throws {
    var app = AppFlowTests.Home().app()
    let first = try #require(app.shelf.entries.first)
    try app.author(first.path)
    #expect(app.play?.lesson != nil && app.play?.following == nil)
  }
}
