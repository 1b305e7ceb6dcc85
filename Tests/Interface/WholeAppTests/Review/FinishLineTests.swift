import Lessons
import TUI
import TestSupport
import Testing

@testable import App

/// A track whose first part has an ending of its own.
@Suite struct FinishLineTests {
  private let course: QuizCourse

  init() throws {
    course = try QuizCourse()
    let outline = """
      ## Chapters
      1. One
      ## Track: Short
      ### First
      - a
      - b
      Finish line: Onward.
      You can now: Count to two.
      ### Second
      - c
      - d
      After the test: Done.
      You can now: Count to four.

      """
    try course.write(outline, to: "outline.md")
  }

  private func app(after lesson: String) throws -> App {
    var app = course.app()
    try app.open(lesson: lesson)
    for _ in 0..<20 where app.play?.lesson?.isFinished == false {
      _ = app.updatePlay { $0.moveOn() }
    }
    try app.press(keys: "enter")
    return app
  }

  @Test func `the menu counts toward the line, whose page says what was learned and leads on`() throws {
    try course.take("a")
    #expect(course.app().screenText.contains("First: 1 of 2"))
    var app = try app(after: "b")
    for text in ["Onward.", "Count to two.", "Lesson c", "replay"] { #expect(app.screenText.contains(text)) }
    #expect(!app.screenText.contains("Count to four."))
    try app.press(keys: "enter")
    #expect(app.play?.lesson?.lesson.header.id == "c")
    #expect(!course.app().screenText.contains("First: "))
  }

  @Test func `someone who skipped some of the part is led back to it, and then to its line`() throws {
    try course.take("b")
    #expect(try app(after: "c").play?.lesson?.lesson.header.id == "a")
    let ending = try app(after: "a").screenText
    #expect(ending.contains("Onward.") && ending.contains("Lesson d"))
  }

  @Test func `the line isn't reached with a lesson left`() throws {
    #expect(try app(after: "b").review == nil)
  }
}
