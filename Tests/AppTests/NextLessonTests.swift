import Lessons
import TUI
import Testing

@testable import App

/// After a lesson comes the next.
@Suite struct NextLessonTests {
  @Test func `Enter after the last page opens the next lesson that is not done`() throws {
    let home = AppFlowTests.Home()
    var progress = Progress()
    progress.finish("unreliable-networks")
    _ = home.files.prepare()
    _ = home.files.progressFile.apply([.merge(progress)], known: Progress())
    var app = home.app()
    try app.open(lesson: "what-is-a-distributed-system")
    for _ in 0..<60 where app.play?.lesson?.isFinished == false {
      _ = app.updatePlay { play in
        play.run(line: play.lesson?.isQuestionOpen == true ? "answer 1 sure 1" : "next")
      }
    }
    let title = try #require(app.shelf.title(of: "timeouts"))
    #expect(app.play?.status.contains("Press Enter for \(title)") == true)
    let screen = app.frame(Size(80, 24)).rows
    #expect(screen.contains { $0.contains("NEXT") && $0.contains(title) })
    _ = app.update(.enter)
    #expect(app.play?.lesson?.lesson.header.id == "timeouts")
  }

  @Test func `when all later lessons are done Enter opens the first that is still open`() throws {
    var app = AppFlowTests.Home().app()
    // The lessons of new systems stand behind the one that ends the course.
    let ids = app.shelf.course.map(\.id)
    let end = try #require(ids.firstIndex(of: FinalReview.lastLesson))
    for id in ids[end...] { _ = app.tracker.apply([.finish(id)]) }
    try app.open(lesson: ids[end - 1])
    #expect(app.play?.following?.request == .openLesson("what-is-a-distributed-system", step: nil))
  }

  @Test func `quitting a lesson that wasn't opened from the menu selects it there`() throws {
    var app = AppFlowTests.Home().app()
    try app.open(lesson: "clock-skew")
    _ = app.update(.character("q"))
    #expect(app.isInMenu && app.menu.selectedItem == .lesson(id: "clock-skew"))
  }

  @Test func `who writes a lesson is not led to another one at its end`() throws {
    var app = AppFlowTests.Home().app()
    let first = try #require(app.shelf.entries.first)
    try app.author(first.path)
    #expect(app.play?.lesson != nil && app.play?.following == nil)
  }
}
