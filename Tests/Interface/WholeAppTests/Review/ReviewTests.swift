import Foundation
import Lessons
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Spaced review, on the screen and in plain mode.
@Suite struct ReviewTests {
  private let course: QuizCourse

  init() throws { course = try QuizCourse() }

  /// Takes lesson `a`, and returns the app on the next day, when its three questions are due.
  private func appWithDueQuestions() throws -> App {
    try course.take("a")
    try course.waitUntilTomorrow()
    return course.app()
  }

  /// Gives the first question of lesson `a` a picture in which n2 has crashed.
  private func addScene() throws {
    let scene = "```scene\nat 1s crash n2\nuntil 2s\n```\n```quiz q1\nWhy is n2 silent here?"
    try course.write(QuizCourse.lesson("a").replacing("```quiz q1", with: scene), to: "a.lesson.md")
  }

  @Test func `the menu offers due questions but keeps the next lesson selected`() throws {
    #expect(!course.app().menu.rows.contains { $0.item == .review })
    #expect(course.app().menu.keymap.footer.allSatisfy { $0.key != .character("v") })
    let app = try appWithDueQuestions()
    #expect(app.menu.rows[0].item == .review && app.menu.rows[0].view.title == "Review (3 due)")
    #expect(app.menu.selectedItem == .lesson(id: "b"))
    #expect(app.menu.keymap.footer.contains { $0.key == .character("v") })
  }

  @Test func `the menu doesn't press a review of today's lessons, but one can still be taken`() throws {
    for id in ["a", "b", "c"] { try course.take(id) }
    var app = course.app()
    #expect(!app.menu.rows.contains { $0.item == .review })
    try app.press(keys: "v")
    #expect(app.review != nil)
  }

  @Test func `every answer is saved, with its option's number in the lesson`() throws {
    var app = try appWithDueQuestions()
    try app.press(keys: "v")
    try app.answerQuestions(wrongCount: 1)
    #expect(app.review?.stage == .results && app.screenText.contains("2 of 3"))
    let answers = course.progress.answers.suffix(3)
    #expect(answers.allSatisfy { $0.occasion.kind == .review && $0.occasion.day == course.files.today })
    #expect(answers.map(\.isCorrect) == [false, true, true])
    #expect(answers.map { $0.option == 2 } == [false, true, true])
    try app.press(keys: "enter")
    #expect(!app.menu.rows.contains { $0.item == .review })
    try app.press(keys: "v")
    #expect(
      app.menu.status == "Nothing is due. The next question comes up tomorrow, or after 2 more lessons.")
  }

  @Test func `a quiz that needs its lesson is neither counted nor asked`() throws {
    let text = QuizCourse.lesson("a").replacing("```quiz q1", with: "```quiz q1\nreview: no")
      .replacing("question 2", with: "that run")
    try course.write(text, to: "a.lesson.md")
    var app = try appWithDueQuestions()
    #expect(app.menu.dueCount == 1)
    try app.press(keys: "v")
    #expect(try app.answerQuestions() == [["a", "q3"]])
  }

  @Test func `a quiz brings its page's scene along, on the screen and in plain mode`() throws {
    try addScene()
    var app = try appWithDueQuestions()
    let plainOutput = dialogue(["1", "", "1", "", "1"]).output
    #expect(plainOutput.count { $0.hasPrefix("n2") && $0.contains("down") } == 1, "\(plainOutput)")
    try app.press(keys: "v")
    for _ in 0..<3 {
      let hasScene = app.review?.question?.id == "q1"
      let screen = app.screenText
      #expect(screen.contains("crashed") == hasScene && screen.contains("Another wrong one."), "\(screen)")
      try app.press(keys: "1")
      for _ in 0..<5 where app.review?.isScored == true { try app.press(keys: "enter") }
    }
  }

  @Test func `the selected option stays visible on small screens`() throws {
    var app = try appWithDueQuestions()
    for size in [Size(40, 12), Size(40, 13), Size(60, 12)] {
      app.resize(to: size)
      try app.press(keys: "v")
      for key in ["down", "up", "up", "down", "down", "down"] {
        try app.press(keys: key)
        let option = try #require(app.review?.selectedOption)
        let rows = app.frame(size).rows
        #expect(rows.contains { $0.contains("►\(option)") }, "\(size), \(key): \(rows)")
      }
      try app.press(keys: "q")
    }
  }

  @Test func `the arrows select an option, and Esc clears it`() throws {
    var app = try appWithDueQuestions()
    try app.press(keys: "v enter")
    #expect(app.review?.status.hasPrefix("Pick an option first") == true)
    try app.press(keys: "9")
    #expect(app.review?.status == "There are 3 options here.")
    try app.press(keys: "down down up")
    #expect(app.review?.selectedOption == 1)
    try app.press(keys: "esc")
    #expect(app.review?.selectedOption == nil)
    try app.press(keys: "q")
    #expect(app.isInMenu && app.menu.dueCount == 3)
  }

  @Test func `answers and the lessons to revisit can be clicked`() throws {
    var app = try appWithDueQuestions()
    func click(_ text: String) throws {
      let y = try #require(app.frame(Size(80, 24)).rows.lastIndex { $0.contains(text) })
      _ = app.update(.mouse(Mouse(.press, Point(6, y))))
    }
    try app.press(keys: "v")
    for _ in 0..<3 {
      try click("Another wrong one.")
      try click("continue")
    }
    try click("Lesson a")
    #expect(app.play?.lesson?.lesson.header.id == "a")
  }

  @Test(.long)
  func `a review never crashes or draws out of bounds at any size`() throws {
    try addScene()
    for keys in ["", "down", "1", "1 end enter", "1 enter 1 enter 1 enter"] {
      var baseApp = try appWithDueQuestions()
      try baseApp.press(keys: "v")
      for size in ViewSweepTests.tinySizes + ViewSweepTests.boundarySizes {
        var app = baseApp
        app.resize(to: size)
        try app.press(keys: keys)
        let canvas = app.frame(size)
        #expect(canvas.size == size)
        if let cursor = canvas.cursor { #expect(Rect(size).contains(cursor), "\(keys) at \(size)") }
        guard let review = app.review else { continue }
        var paddedCanvas = Canvas(Size(size.width + 4, size.height + 4))
        let rect = Rect(x: 2, y: 2, width: size.width, height: size.height)
        ReviewPane(review, theme: Theme(.dark, glyphs: .ascii)).draw(on: &paddedCanvas, in: rect)
        #expect(paddedCanvas.isUntouched(outside: rect), "\(keys) at \(size)")
        #expect(paddedCanvas.cells.allSatisfy { $0.scalar.isASCII }, "\(keys) at \(size)")
      }
      _ = course.files.progressFile.reset()
    }
  }

  @Test(.long, arguments: 1...UInt64(Sample.count(1, full: 4)))
  func `random keys never crash a review or lose an answer`(_ seed: UInt64) throws {
    var app = try appWithDueQuestions()
    let savedText = course.progress.text
    var random = Splitmix(seed)
    var size = Size(80, 24)
    var answeredCount = 0
    let keys: [Key] = [
      .enter, .enter, .enter, .up, .down, .pageUp, .pageDown, .escape, .character("q"), .home,
      .character("z"), .tab,
      .character("é"), .control("l"), .character(":"), .character("1"), .character("2"), .character("3"),
      .character("3"), .character("9"), .mouse(Mouse(.wheelDown, Point(3, 3))),
      .mouse(Mouse(.press, Point(9, 9))),
    ]
    for index in 0..<600 {
      if app.isInMenu { _ = app.update(.character("v")) }
      // Nothing is due anymore, or a lesson is open, so start over with the original progress.
      if app.review == nil {
        try savedText.write(toFile: course.files.progressPath, atomically: false, encoding: .utf8)
        app = course.app()
        answeredCount = 0
        continue
      }
      if random.next(20) == 0 { size = Size(random.next(120), random.next(40)) }
      app.resize(to: size)
      let wasScored = app.review?.isScored == true
      _ = app.update(keys[random.next(keys.count)])
      #expect(app.frame(size).size == size)
      if !wasScored, app.review?.isScored == true { answeredCount += 1 }
      #expect(course.progress.answers.count == 3 + answeredCount, "seed \(seed), key \(index)")
    }
  }

  @Test(arguments: [Size(80, 24), Size(40, 12)]) func `a review matches its golden file`(_ size: Size) throws
  {
    try addScene()
    var app = try appWithDueQuestions()
    app.resize(to: size)
    var text = ""
    for keys in ["v", "down", "enter", "end enter", "1 end enter", "1 end enter"] {
      try app.press(keys: keys)
      text += "== \(keys)\n" + Golden.text(app.frame(size))
    }
    try Golden.check(text, "review-\(size.width)x\(size.height).txt")
  }

  // MARK: Plain mode

  private func dialogue(_ lines: [String]) -> (output: [String], isOver: Bool) {
    var review = PlainMode(course.app(), review: .due)
    var output = review.start(notice: nil)
    for line in lines where !review.isOver { output += ["> " + line] + review.respond(to: line) }
    review.close()
    return (output, review.isOver)
  }

  @Test func `a review works in plain mode`() throws {
    _ = try appWithDueQuestions()
    let (output, isOver) = dialogue(["9", "2", "", "answer 1", "next", "nonsense", "1", "", ""])
    let text = output.joined(separator: "\n")
    #expect(isOver && text.contains("Question 3 of 3") && text.contains("Review complete"))
    #expect(text.contains("Type an option's number"))
    #expect(output.allSatisfy { $0.count <= PlainText.comfortableWidth || $0.hasPrefix("> ") })
    let answers = course.progress.answers.suffix(3)
    #expect(answers.allSatisfy { $0.occasion.kind == .review })
  }

  @Test func `quitting partway keeps the answers given so far`() throws {
    #expect(dialogue([]).output.joined().hasPrefix("Nothing to review yet"))
    _ = try appWithDueQuestions()
    #expect(dialogue(["2", "", "quit"]).isOver)
    #expect(course.progress.answers.count == 4)
  }
}
