import Lessons
import TUI
import Testing

@testable import App

/// The ways off a page are easy to find, and the costly ones ask first.
@Suite struct WaysOutTests {
  @Test(arguments: ["bank", "theft"]) func `J is in a wide footer, and on the first screen of help`(
    step: String
  ) throws {
    let home = AppFlowTests.Home()
    defer { withExtendedLifetime(home) {} }
    var app = home.app()
    try app.open(lesson: "cap-theorem", step: step)
    var wide = app
    wide.resize(to: Size(160, 40))
    #expect(wide.frame(Size(160, 40)).rows.last?.contains("jump") == true)
    try app.press(keys: "?")
    #expect(app.screenText.contains(":contents"))
  }

  @Test func `quitting from a test's challenge asks first`() throws {
    let course = try QuizCourse()
    defer { withExtendedLifetime(course) {} }
    try course.addChallenge("first", lesson: "c")
    var app = course.app()
    _ = app.perform([.review(.chapterTest(lesson: "a"))])
    try app.answerQuestions()
    try app.press(keys: "enter")
    try #require(app.play != nil)
    for answer in [Key.escape, .enter] {
      try app.press(keys: ": q")
      #expect(app.update(.enter) == .proceed && app.screenText.contains("tomorrow"))
      #expect(app.update(answer) == (answer == .enter ? .quit : .proceed))
    }
  }
}
