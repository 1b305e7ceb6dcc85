import Lessons
import Sampling
import TUI
import TestSupport
import Testing

@testable import App

/// A chapter's test, and the final review: the two reviews that have a pass mark.
@Suite struct ChapterTestTests {
  private let course: QuizCourse

  init() throws { course = try QuizCourse() }

  private func startTest() throws -> App {
    var app = course.app()
    try app.press(keys: "home o")
    return app
  }

  private var doneLessons: [String] { QuizCourse.ids.filter { course.progress.state(of: $0) == .done } }

  @Test(arguments: [(0, true), (1, true), (2, false), (8, false)])
  func `seven right answers out of eight complete the chapter`(_ wrongCount: Int, _ passes: Bool) throws {
    var app = try startTest()
    #expect(app.screenText.contains("7 of 8"))
    let asked = try app.answerQuestions(wrongCount: wrongCount)
    #expect(asked.count == 8 && Set(asked.map(\.first)).count == 4)
    #expect(app.review?.stage == .results && app.review?.score.isPassing == passes)
    #expect(doneLessons == (passes ? QuizCourse.ids : []))
    #expect(course.progress.isOnlyTestedOut("a") == passes)
  }

  @Test func `a test shows no answers, and its questions don't come up for review`() throws {
    var app = try startTest()
    try app.press(keys: "enter down")
    #expect(course.progress.answers.isEmpty)
    try app.press(keys: "enter")
    #expect(app.review?.stage == .question(1) && !app.screenText.contains("This is"))
    try course.waitUntilTomorrow()
    #expect(course.app().menu.dueCount == 0)
  }

  @Test(arguments: ["1", "click-5-6"]) func `a doubled key or click answers only one question`(_ name: String)
    throws
  {
    var app = try startTest()
    try app.press(keys: "enter")
    let (key, now) = (try #require(Key(name)), ContinuousClock.now)
    var filter = DoublePressFilter()
    let isFirstAllowed = filter.allows(key, in: app.screen, at: now)
    try app.press(keys: "1")
    _ = filter.allows(.mouse(Mouse(.release, Point(5, 6))), in: app.screen, at: now)
    let later = [now, now + .seconds(1)].map { filter.allows(key, in: app.screen, at: $0) }
    #expect(isFirstAllowed && later == [false, true])
  }

  @Test func `one answer uses up the day's attempt, and the next starts with unseen questions`() throws {
    var app = try startTest()
    try app.press(keys: "enter q enter o enter 1 esc")
    #expect(app.review?.stage == .question(1), "looking is free, and Esc doesn't give up")
    let seenQuestion = try #require(course.progress.answers.first)
    try app.press(keys: "q enter o")
    #expect(app.isInMenu && course.app().menu.view.progressSummary.hasPrefix("0 of"))
    #expect(try startTest().review == nil)

    try course.waitUntilTomorrow()
    app = try startTest()
    let second = try app.answerQuestions(wrongCount: 8)
    #expect(!second.contains([seenQuestion.lesson, seenQuestion.question]))
    try course.waitUntilTomorrow()
    app = try startTest()
    #expect(try app.answerQuestions().prefix(3).allSatisfy { !second.contains($0) })
  }

  @Test func `the results list the lessons to revisit, and a number opens one`() throws {
    var app = try startTest()
    try app.answerQuestions(wrongCount: 2)
    #expect(app.review?.score.lessonsToRevisit.map(\.id) == ["a", "b"])
    #expect(app.screenText.contains("Lesson b") && !app.screenText.contains("Lesson c"))
    try app.press(keys: "3 2")
    #expect(app.play?.lesson?.lesson.header.id == "b")
  }

  @Test(
    .long,
    arguments: [
      (["crash n2", "seek 1s"], true), (["crash n2", "seek 1s", "reset step"], true),
      (["crash n2", "seek 1s", "hint"], true), (["crash n1", "seek 1s"], false),
      (["hint", "crash n2", "seek 1s"], false), (["hint", "hint", "hint", "next"], false),
    ])
  func `passing takes winning the challenge without help`(_ lines: [String], _ passes: Bool) throws {
    try course.addChallenge("first", lesson: "c")
    var app = try startTest()
    try app.answerQuestions()
    #expect(app.review?.challenge?.id == "first" && doneLessons.isEmpty)
    try app.press(keys: "enter")
    for line in lines + ["lessons"] { _ = app.updatePlay { $0.run(line: line) } }
    #expect(app.review?.stage == .results && doneLessons == (passes ? QuizCourse.ids : []))
    #expect(app.review?.score.lessonsToRevisit.map(\.id) == (passes ? [] : ["c"]))
  }

  @Test func `an earlier win doesn't pass a test, and a new attempt gets another challenge`() throws {
    for id in ["first", "second"] { try course.addChallenge(id, lesson: "c") }
    var app = course.app()
    for id in ["first", "second"] {
      try app.open(lesson: id)
      for line in ["crash n2", "seek 1s"] { _ = app.updatePlay { $0.run(line: line) } }
    }
    for (id, keys) in [("first", "s enter"), ("second", "enter q")] {
      app = try startTest()
      try app.answerQuestions()
      #expect(app.review?.challenge?.id == id && course.progress.win(of: id) != nil)
      try app.press(keys: keys)
      #expect(app.review?.stage == .results && doneLessons.isEmpty)
      try course.waitUntilTomorrow()
    }
  }

  @Test func `a test never sets a design challenge`() throws {
    try course.write(SampleDesign.text.replacing("failover", with: "c"), to: "design.challenge.md")
    try course.addChallenge("first", lesson: "c")
    #expect(course.app().library.challenges(ofLesson: "c").map(\.id) == [SampleDesign.id, "first"])
    #expect(try startTest().review?.challenges.map(\.challenge.id) == ["first"])
  }

  @Test func `a test that the questions have already failed skips its challenge`() throws {
    try course.addChallenge("first", lesson: "c")
    var app = try startTest()
    try app.answerQuestions(wrongCount: 2)
    #expect(app.review?.stage == .results && app.review?.score.isPassing == false)
  }

  @Test func `a review's challenge can be won in plain mode`() throws {
    try course.addChallenge("first", lesson: "a")
    try course.take("a")
    try course.waitUntilTomorrow()
    var review = PlainMode(course.app(), review: .due)
    _ = review.start(notice: nil)
    for line in ["1", "", "1", "", "1", "", "", "crash n2", "seek 1s", ""] { _ = review.respond(to: line) }
    let results = review.respond(to: "").joined(separator: " ")
    #expect(results.contains("1 of 1 challenge") && !review.isOver, "\(results)")
  }

  @Test func `a chapter with few questions has no test, and neither does a system`() throws {
    for id in ["a", "b", "c"] {
      try course.write(
        QuizCourse.lesson(id).replacing("- [x]", with: "review: no\n- [x]"), to: "\(id).lesson.md")
    }
    var app = try startTest()
    #expect(app.isInMenu && app.menu.status.contains("too few"))
    try app.press(keys: "tab tab o")
    #expect(app.isInMenu && app.menu.status.hasPrefix("Select a lesson"))
  }

  @Test(.long, arguments: [(8, 4, false), (3, 4, false), (2, 3, false), (2, 4, true)])
  func `the course ends only when every lesson is done and the final review is passed`(
    _ wrongCount: Int, _ doneCount: Int, _ isEnd: Bool
  ) throws {
    var app = course.app()
    _ = app.autosaver.tracker.apply(QuizCourse.ids.prefix(doneCount).map { .finish($0) })
    #expect(app.openReview(.final) == nil)
    var started = try #require(app.review)
    _ = started.advance()
    #expect(started.keymap[.character("q")]?.warning != nil)
    #expect(try app.answerQuestions(wrongCount: wrongCount).count == 12)
    #expect(app.review?.score.isPassing == (wrongCount <= 2))
    #expect(app.screenText.contains("\(12 - wrongCount) of 12") && app.screenText.contains("pass mark is 10"))
    #expect(app.screenText.contains("end of the course") == isEnd)
  }

  @Test(arguments: [false, true]) func `plain mode asks before it forfeits a test`(isInChallenge: Bool) throws
  {
    try course.addChallenge("first", lesson: "c")
    var app = try startTest()
    if isInChallenge { try app.answerQuestions() }
    try app.press(keys: "enter")
    var test = PlainMode(app)
    _ = test.start()
    #expect(test.respond(to: ":q").joined(separator: " ").contains("tomorrow") && !test.isOver)
    _ = test.respond(to: "cancel")
    #expect(!test.isOver && test.app.screens.isInTest && (test.app.play != nil) == isInChallenge)
    _ = test.respond(to: "quit")
    #expect(!test.isOver)
    _ = test.respond(to: "quit")
    #expect(test.isOver)
  }

  @Test func `a test works in plain mode, and leads to a lesson`() throws {
    var test = PlainMode(course.app(), review: .chapterTest(lesson: "a"))
    _ = test.start(notice: nil)
    var output = test.respond(to: "")
    for _ in 0..<8 {
      let option = try #require(output.first { $0.hasSuffix("A wrong one.") }?.first)
      output = test.respond(to: String(option))
    }
    #expect(output.contains("Not passed yet") && output.contains { $0.hasSuffix("Lesson d") }, "\(output)")
    #expect(test.respond(to: "4").first == "Lesson d" && !test.isOver)
    _ = test.respond(to: "quit")
    #expect(test.isOver && doneLessons.isEmpty)
  }
}
