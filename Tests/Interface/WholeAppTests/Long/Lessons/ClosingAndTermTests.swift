import Lessons
import Stage
import TUI
import Testing

@testable import App
@testable import Panels

/// The page that closes a lesson, and looking up the terms on any page.
@Suite struct ClosingAndTermTests {
  private static let recap = "### In a minute\nThe gist.\n\n### How it works\nThe details."

  private let course: QuizCourse
  private let quorum: Glossary.Entry

  init() throws {
    course = try QuizCourse()
    quorum = try #require(Glossary.entry(of: "quorum"))
    try course.write(QuizCourse.lesson(quorum.lesson), to: "\(quorum.lesson).lesson.md")
  }

  /// Opens the lesson `a`, whose first question follows some prose.
  private func open(prose: String = "Quorums overlap.", recap: String = Self.recap, step: String? = nil)
    throws -> App
  {
    let text = QuizCourse.lesson("a").replacing("minutes: 1", with: "minutes: 1\ndeeper: [c, d]")
      .replacing("```quiz q1", with: "\(prose)\n\n```quiz q1")
    try course.write("\(text)## recap · Recap\n\(recap)\n", to: "a.lesson.md")
    var app = course.app()
    try app.open(lesson: "a", step: step)
    return app
  }

  private func click(_ text: String, in app: inout App) throws {
    let rows = app.frame(Size(80, 24)).rows
    let y = try #require(rows.lastIndex { $0.contains(text) }, "\(rows.joined(separator: "\n"))")
    let x = try #require(rows[y].split(separator: text, omittingEmptySubsequences: false).first).count
    _ = app.update(.mouse(Mouse(.press, Point(x, y))))
  }

  private func definedTerms(in app: App) -> [String] {
    if let prompt = app.play?.dialog as? Prompt { prompt.definedTerms.map(\.term) } else { [] }
  }

  private func lessonID(in app: App) -> String? { app.play?.lesson?.lesson.header.id }

  // MARK: The closing page

  @Test func `a lesson is done at its summary, and the rest of the recap is one key away`() throws {
    var app = try open()
    try app.press(keys: "1 enter 1 enter 1 enter")
    #expect(course.progress.state(of: "a") == .done)
    for (key, showsRest) in [("r", true), ("esc", false), ("r", true), ("r", false)] {
      try app.press(keys: key)
      let play = try #require(app.play)
      #expect(play.showsInLesson("The details") == showsRest && play.showsInLesson("The gist") != showsRest)
    }
    try app.press(keys: "enter")
    #expect(lessonID(in: app) == "b")
  }

  @Test func `a recap without a summary is shown whole`() throws {
    let play = try #require(try open(recap: "### One\nFirst.\n\n### Two\nSecond.", step: "recap").play)
    #expect(play.showsInLesson("One First. Two Second.") && play.keymap[.character("r")] == nil)
  }

  @Test func `a deeper lesson opens by key or by click, and leads back`() throws {
    var app = try open(step: "recap")
    try app.press(keys: "1")
    #expect(lessonID(in: app) == "c")
    try app.press(keys: "q")
    try click("Lesson d", in: &app)
    #expect(lessonID(in: app) == "d")
    try app.press(keys: "1 enter 1 enter 1 enter enter")
    #expect(lessonID(in: app) == "a" && app.play?.lesson?.isFinished == true)
    try app.press(keys: "q")
    #expect(app.isInMenu)
  }

  @Test func `plain mode prints the rest of the recap, and definitions, when asked`() throws {
    let learner = PlainLearner(try open(), width: 200)
    for line in ["define", "define quorum"] {
      #expect(learner.type(line).joined(separator: " ").contains(quorum.definition))
    }
    #expect(learner.completeLesson())
    #expect(learner.transcript.contains("The gist.") && !learner.transcript.contains("The details."))
    #expect(learner.type("recap").contains("The details."))
  }

  // MARK: Terms

  @Test func `a term's lesson can be visited from an open question, which is left as it was`() throws {
    var app = try open()
    try app.press(keys: "down")
    try click("Quorums", in: &app)
    #expect(definedTerms(in: app).first == quorum.term)
    try app.press(keys: "enter")
    #expect(lessonID(in: app) == quorum.lesson)
    try app.press(keys: "q D 2 esc")
    let lesson = try #require(app.play?.lesson)
    #expect(lesson.lesson.header.id == "a" && lesson.selectedOption == 1 && lesson.answers.isEmpty)
  }

  @Test func `a term that wraps can be clicked on either row, and other words can't`() throws {
    var app = try open(prose: String(repeating: "blah ", count: 14) + "Lamport clocks tick.")
    for word in ["Lamport", "clocks", "tick"] {
      try click(word, in: &app)
      #expect(definedTerms(in: app).first == (word == "tick" ? nil : "Lamport clock"))
      try app.press(keys: "esc")
    }
  }

  @Test func `the list has the page's terms, and then the picture's`() throws {
    var app = try open()
    try app.press(keys: "D")
    #expect(definedTerms(in: app).first == quorum.term && definedTerms(in: app).contains("primary"))
  }

  @Test(arguments: [
    ("Each leader says LEAD, and leads.", ["leader", "leader"]), ("A sloppy quorum.", ["sloppy quorum"]),
    ("The next step is open.", []), ("A misleader's quorumless day.", []),
  ])
  func `only whole terms are found, in their own sense`(text: String, terms: [String]) {
    #expect(TermFinder(Glossary.all, in: nil, of: []).matches(in: text).map(\.entry.term) == terms)
  }

  @Test func `a test defines nothing, even in its challenge`() throws {
    try course.addChallenge("down", lesson: "a")
    var app = course.app()
    #expect(app.openReview(.final) == nil)
    try app.press(keys: "enter ? q u o r u m")
    #expect(!app.frame(Size(80, 24)).rows.joined().contains(quorum.definition.prefix(30)))
    try app.press(keys: "esc")
    try app.answerQuestions()
    try app.press(keys: "enter")
    try #require(lessonID(in: app) == "down")
    try click("nodes", in: &app)
    try app.press(keys: "D")
    #expect(app.play?.dialog == nil)
  }
}
