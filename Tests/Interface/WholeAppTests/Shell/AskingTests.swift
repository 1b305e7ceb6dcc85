import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Asking the course a question, from the menu and from the palette.
@Suite struct AskingTests {
  private let course: QuizCourse

  init() throws {
    course = try QuizCourse()
    let steps = """
      ## stripes · Stripes
      A zebra has stripes.
      ## herds · Herds
      A gnu lives in a herd.
      ## recap · Recap
      An okapi hides in the forest.

      """
    try course.write(QuizCourse.lesson("a") + steps, to: "a.lesson.md")
  }

  @Test func `a page opens without touching progress, and q returns to the results`() throws {
    var app = course.app()
    app.ask("/why does a zebra have stripes?")
    #expect(app.screenText.contains("A zebra has stripes."))
    let results = app.menu.rows
    try app.press(keys: "enter")
    #expect(app.play?.lesson?.step.id == "stripes")
    try app.press(keys: "q")
    #expect(app.isInMenu && app.menu.rows == results && course.progress.isEmpty)
  }

  @Test(.long, arguments: [("?why does the okapi hide", "forest"), ("?what is a gnu", "herd")])
  func `the palette leads to a passage and back`(_ question: String, _ word: String) throws {
    var app = course.app()
    try app.open(lesson: "a", step: "stripes")
    app.ask(question)
    #expect(app.screenText.contains(word))
    try app.press(keys: "enter")
    #expect(!(app.play?.dialog is Prompt) && app.screenText.contains(word))
    try app.press(keys: "q")
    #expect(app.screenText.contains("zebra") && course.progress.currentStep(in: "a") == "stripes")
  }

  @Test func `an open question and a test have no passages`() throws {
    var app = course.app()
    try app.open(lesson: "a")
    app.ask("?where does the okapi hide")
    #expect(app.screenText.contains("okapi") && !app.screenText.contains("forest"))
    try app.press(keys: "enter")
    #expect(app.screenText.contains(PassageLookup.withheldNotice))
    try #require(app.openReview(.chapterTest(lesson: "a")) == nil)
    app.ask("?where does the okapi hide")
    #expect(app.screenText.contains("okapi") && !app.screenText.contains("forest"))
  }

  @Test(.long, arguments: ["why does the okapi hide", "clock okapi vs forest"])
  func `a pasted question isn't taken for a command`(_ question: String) throws {
    var app = course.app()
    try app.open(lesson: "a", step: "stripes")
    for key in [Key.character("?"), .paste(question)] { _ = app.update(key) }
    app.ask("")
    #expect(app.screenText.contains("An okapi hides"))
  }

  @Test func `Enter on a mistyped command points out the mistake`() throws {
    var app = course.app()
    try app.open(system: "heartbeat-failover")
    app.ask(":crahs n1")
    try app.press(keys: "enter")
    let prompt: Prompt? = if let prompt = app.play?.dialog as? Prompt { prompt } else { nil }
    #expect(prompt?.palette.error != nil)
  }

  @Test func `the results can be drawn at any size`() throws {
    var app = course.app()
    app.ask("/zebra gnu okapi")
    for size in [Size(1, 1), Size(5, 7), Size(40, 9)] { _ = app.frame(size) }
    #expect(["stripes", "herd", "forest"].allSatisfy { app.screenText.contains($0) })
  }
}

extension App {
  /// Types some text, and waits for what it finds.
  mutating func ask(_ text: String) {
    for scalar in text.unicodeScalars { _ = update(.character(scalar)) }
    while hasPendingWork { doPendingWork() }
  }
}
