import Lessons
import TUI
import TestSupport
import Testing

@testable import App

/// A track that has a test of its own.
@Suite struct TrackTestTests {
  private static let text =
    "---\ntrack: Short\n---\n" + section("a") + section("c") + "```challenge first\nlesson: b\n```\n"

  private let course: QuizCourse

  init() throws {
    course = try QuizCourse()
    try course.write(
      "## Chapters\n1. One\n## Track: Short\n- a\n- c\nAfter the test: On.\n", to: "outline.md")
    try course.addChallenge("first", lesson: "d")
    try course.write(Self.text, to: "short.test.md")
  }

  private static func section(_ lesson: String) -> String {
    let options = "- [x] Right.\n  why: Yes.\n- [ ] Wrong.\n  why: No.\n"
    let quizzes = [1, 2].map { "```quiz \(lesson)\($0)\nlesson: \(lesson)\nWhich?\n\(options)```\n" }
    return "## \(lesson) · Topic\n" + quizzes.joined()
  }

  private var hasPassed: Bool { course.progress.hasPassed(track: "Short") }

  private func openTest() throws -> App {
    var app = course.app()
    let track = app.library.outline.defaultTrack
    let refusal = app.openReview(.trackTest(track))
    try #require(refusal == nil)
    return app
  }

  private func play(_ lines: [String], in app: inout App) throws {
    try app.press(keys: "enter")
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
  }

  @Test func `a lost challenge keeps the answers, and winning it later passes`() throws {
    var app = try openTest()
    let asked = try app.answerQuestions()
    #expect(asked.map(\.first) == ["a", "c"])
    try play(["lessons"], in: &app)
    #expect(app.review?.score.lessonsToRevisit.map(\.id) == ["b"] && !hasPassed)
    app = try openTest()
    #expect(try app.answerQuestions().isEmpty)
    try play(["hint", "crash n2", "seek 1s", "lessons"], in: &app)
    #expect(app.review?.stage == .results && hasPassed)
    let retake = try #require(try openTest().review).items.map(\.question.id)
    #expect(Set(retake + asked.map { $0[1] }).count == 4)
  }

  @Test func `failed questions keep the win, and a retake asks others`() throws {
    var app = try openTest()
    let asked = try app.answerQuestions(wrongCount: 1)
    try play(["crash n2", "seek 1s", "lessons"], in: &app)
    #expect(app.review?.score.lessonsToRevisit.map(\.id) == ["a"] && !hasPassed)
    app = try openTest()
    #expect(Set(try app.answerQuestions() + asked).count == 4)
    #expect(app.review?.stage == .results && hasPassed)
  }

  @Test func `learners get different questions and keys, which reopening doesn't change`() throws {
    func questions(for course: QuizCourse) throws -> [Question] {
      var app = course.app()
      _ = app.openReview(.trackTest(app.library.outline.defaultTrack))
      return try #require(app.review).items.map(\.question)
    }
    #expect(try questions(for: course) == questions(for: course))
    // All 20 would agree by chance about once in 10^11 runs.
    let tests = try (0..<20).map { _ in try questions(for: Self().course) }
    #expect(Set(tests.map { $0.map(\.id) }).count > 1)
    #expect(Set(tests.map { $0.map { $0.options.firstIndex(where: \.isCorrect) } }).count > 1)
  }

  @Test func `quitting right after the last win doesn't cost the pass`() throws {
    var app = try openTest()
    try app.answerQuestions()
    try play(["crash n2", "seek 1s"], in: &app)
    app.close()
    app = try openTest()
    #expect(try app.answerQuestions().isEmpty)
    #expect(hasPassed)
  }

  @Test func `leaving partway keeps a wrong answer, which stays out of other reviews`() throws {
    var app = try openTest()
    try app.press(keys: "enter")
    let wrong = try #require(app.review?.question?.options.firstIndex { !$0.isCorrect })
    try app.press(keys: "\(wrong + 1) q")
    #expect(app.isInMenu && app.openReview(.chapterTest(lesson: "a")) == nil)
    app = try openTest()
    #expect(try app.answerQuestions().map(\.first) == ["c"])
    #expect(app.review?.score.correctCount == 1 && app.review?.score.hasEnoughAnswers == false)
    try course.waitUntilTomorrow()
    #expect(course.app().menu.dueCount == 0 && course.progress.lessonIDs.isEmpty)
  }

  @Test func `an earlier pass survives a failed retake`() throws {
    var app = course.app()
    _ = app.autosaver.tracker.apply([.pass(track: "Short")])
    app = try openTest()
    try app.answerQuestions(wrongCount: 2)
    try app.press(keys: "s")
    #expect(app.review?.stage == .results && hasPassed)
  }

  @Test(arguments: [
    (
      "track: Short", "track: Long", 2,
      "the outline.md beside this file needs a track \"Long\", with an After the test: line"
    ), ("lesson: a\n", "lesson: z\n", 6, "no lesson \"z\" in this course"),
    ("lesson: a\n", "", 5, "begin this fence with the lesson that it's about, as in lesson: timeouts"),
    ("quiz a2", "quiz a1", 13, "a1"), ("quiz a2", "predict a2", 13, "a test's fences are quiz and challenge"),
    ("challenge first", "challenge last", 38, "no challenge \"last\" in this course"),
    (section("a") + section("c"), "## a · Topic\n", 1, "a test needs at least one quiz"),
  ])
  func `a mistake is reported at its line`(
    _ original: String, _ replacement: String, _ line: Int, _ message: String
  ) throws {
    let library = course.app().library
    let path = try #require(library.testPath(of: library.outline.defaultTrack))
    try course.write(
      Self.text.replacing(original, with: replacement, maxReplacements: 1), to: "short.test.md")
    let error = #expect(throws: LessonFileError.self) { try TrackTest(at: path, in: library) }
    #expect(error?.lines.first?.hasPrefix("\(path):\(line):") == true)
    #expect(error?.lines.first?.contains(message) == true)
  }

  @Test func `no trick passes the introduction's test, and a retake has other questions`() throws {
    let library = AppFlowTests.Home().app().library
    let test = try #require(try library.test(of: library.outline.defaultTrack))
    #expect(test.warnings.isEmpty && test.sections.allSatisfy { $0.count >= 2 })
    let passMark = ReviewScore(questionCount: test.sections.count, challengeCount: 0).passMark
    for round in 0..<4 {
      let questions = test.sections.map { $0[round % $0.count].content }
      let byLength = questions.map { $0.options.sorted { $0.text.count < $1.text.count } }
      for rank in 0..<3 { #expect(byLength.count { $0[rank].isCorrect } < passMark - 2) }
    }
  }

  @Test func `a test can't set a design challenge`() throws {
    try course.write(SampleDesign.text, to: "design.challenge.md")
    try course.write(Self.text.replacing("challenge first", with: "challenge design-hw"), to: "short.test.md")
    let library = course.app().library
    let error = #expect(throws: LessonFileError.self) { try library.test(of: library.outline.defaultTrack) }
    let message = "a test can't set a design challenge, since trying every design would pass it"
    #expect(error?.lines.first?.hasSuffix(message) == true)
  }
}
