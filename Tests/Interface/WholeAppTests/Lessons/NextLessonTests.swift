import Lessons
import TUI
import Testing

@testable import App

/// Where the learner goes after finishing or leaving a lesson.
@Suite struct NextLessonTests {
  @Test func `Enter on the last page opens the next unfinished lesson`() throws {
    let home = AppFlowTests.Home()
    var progress = CourseProgress()
    progress.finish("unreliable-networks")
    _ = home.files.createFolders()
    _ = home.files.progressFile.apply([.merge(progress)], fallingBackTo: CourseProgress())
    var app = home.sampleCourseApp()
    try app.open(lesson: "what-is-a-distributed-system")
    for _ in 0..<60 where app.play?.lesson?.isFinished == false {
      _ = app.updatePlay { play in
        play.moveOn()
      }
    }
    let title = try #require(app.library.title(of: "timeouts"))
    let screen = app.frame(Size(80, 24)).rows
    #expect(screen.contains { $0.contains("Up next") && $0.contains(title) })
    _ = app.update(.enter)
    #expect(app.play?.lesson?.lesson.header.id == "timeouts")
  }

  @Test func `if all later lessons are done, Enter opens the first unfinished one`() throws {
    var app = AppFlowTests.Home().app()
    // Lessons for newer systems come after the course's final lesson.
    let ids = app.library.course.map(\.id)
    let finalIndex = try #require(ids.firstIndex(of: FinalReview.lastLesson))
    for id in ids[finalIndex...] { _ = app.autosaver.tracker.apply([.finish(id)]) }
    try app.open(lesson: ids[finalIndex - 1])
    #expect(app.play?.course.nextLesson?.request == .openLesson("what-is-a-distributed-system", step: nil))
  }

  @Test func `quitting a lesson that wasn't opened from the menu selects it there`() throws {
    var app = AppFlowTests.Home().app()
    try app.open(lesson: "clock-skew")
    _ = app.update(.character("q"))
    #expect(app.isInMenu && app.menu.selectedItem == .lesson(id: "clock-skew"))
  }

  @Test func `an author's preview doesn't lead to another lesson`() throws {
    var app = AppFlowTests.Home().app()
    let first = try #require(app.library.entries.first)
    try app.preview(first.path)
    #expect(app.play?.lesson != nil && app.play?.course.nextLesson == nil)
  }
}
