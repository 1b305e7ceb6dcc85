import Engine
import Lessons
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How a lesson shares a small window between its text and its picture.
@Suite struct ReadingAndWatchingTests {
  private static func press(_ keys: String, _ play: inout PlayScreen) {
    for key in keys.unicodeScalars { _ = play.update(.character(key)) }
  }

  @Test func `a run keeps its introduction through its pauses, and ends with its verdict`() throws {
    var play = try PlayScreen.reaching("see", of: .sample(.greeting))
    let introduction = try #require(play.lesson?.page.prose.first).markup()
    #expect(play.showsInLesson(introduction) && play.layout[.diagram]?.height == 13, play.report("opening"))
    Self.press(" ", &play)
    for watch in try #require(play.lesson).step.watches {
      _ = play.update(.enter)
      #expect(play.showsInLesson(watch.pause.message), play.report(watch.label))
      #expect(play.layout[.diagram]?.height == 13 && play.showsInLesson(introduction))
    }
    _ = play.update(.enter)
    let reason = try #require(play.lesson?.question("p1")?.options.first(where: { $0.isCorrect })).reason
    #expect(play.showsInLesson(reason) && play.showsPicture, play.report("verdict"))
    _ = play.update(.enter)
    #expect(play.lesson?.isQuestionOpen == true)
  }

  @Test(arguments: [("1s", 13), ("4s", 19)])
  func `the text makes way from the start for a history that will need its rows`(end: String, rows: Int)
    throws
  {
    let text = """
      ---
      id: stream
      title: A stream
      minutes: 1
      ---
      ## only · Requests
      Watch the requests.

      Then count the replies.
      ```scenario
      system rpc
      nodes server
      client user near server
      ```
      ```run stream
      every 500ms from 100ms until \(end) op user check o1
      until \(end)
      ```
      """
    var play = PlayScreen(try .parse(text))
    let title = play.layout[.title]
    Self.press(" ", &play)
    #expect(play.layout[.diagram]?.height == rows && play.layout[.title] == title, play.report("space"))
    #expect(play.session.now == .zero && play.showsKey("Tab", "text") == (rows == 19))

    _ = play.update(.tab)
    #expect(play.showsInLesson("Watch the requests."))
  }

  @Test func `a long page takes the screen, and Tab flips to the picture and back`() throws {
    var play = try PlayScreen.reaching("predict", of: .sample(.failover))
    play.size = Size(70, 22)
    let option = try #require(play.lesson?.question("p1")?.options.last).text
    #expect(!play.showsPicture && play.showsInLesson(option) && play.layout.tabs.current == .lesson)
    _ = play.update(.tab)
    #expect(play.showsPicture && !play.showsInLesson(option) && play.layout.tabs.current == .diagram)
    _ = play.update(.tab)
    #expect(play.showsInLesson(option))
  }

  @Test func `the goal stays in view through moves, refusals and hints`() throws {
    var play = try PlayScreen.reaching("break", of: .sample(.failover))
    let labels = try #require(play.lesson?.goal).parts.map(\.label)
    let hints = try #require(play.lesson?.page.hints.first).texts
    #expect(labels.allSatisfy { play.showsInLesson($0) }, play.report("opening"))
    _ = play.run(line: "partition n1 west | rest")
    let picture = play.layout[.diagram]
    #expect(picture != nil && play.showsInLesson(labels[0]))
    #expect(play.showsKey("h", "Heal"), play.report("acting"))
    _ = play.run(line: "seek +1s")
    #expect(play.showsInLesson(labels[1]), play.report("one part done"))
    Self.press("c", &play)
    #expect(
      play.lastOutcome?.isFailure == true && play.renderScreen().rows.contains { $0.contains(play.status) })
    for hint in hints.prefix(2) {
      Self.press("H", &play)
      #expect(play.showsInLesson(hint) && play.showsInLesson(labels[1]), play.report("hint"))
      #expect(play.layout[.diagram] == picture)
    }
  }

  @Test func `a hint that's too long for the notes brings back the text`() throws {
    let hint = String(repeating: "Think again. ", count: 15)
    var play = PlayScreen(
      try .parse(SampleLesson.numbers.text().replacing("1. Which message", with: "1. \(hint)Which message")),
      step: "act")
    Self.press(".H", &play)
    #expect(play.showsInLesson(hint), play.report("hint"))
  }

  @Test func `a setback is shown in full, with every part of the goal`() throws {
    var view = try TextScenes.page("parts")
    view.setback = String(repeating: "Too late. ", count: 10)
    let pane = LessonPane(view, theme: Theme())
    let sheet = try #require(pane.sheets(in: Rect(Size(80, pane.puzzleRows(width: 80)))).first)
    let text = sheet.flatMap(\.spans).map(\.text).joined()
    #expect(text.ranges(of: "late.").count == 10, "\(text)")
    for part in view.goalParts { #expect(text.contains(part.label.prefix(20)), "\(text)") }
  }

  @Test(arguments: [Size(80, 24), Size(120, 35)])
  func `a lost goal says why once, and offers to rewind`(_ size: Size) throws {
    let text = try SampleLesson.failover.text().replacing(
      "impossible under: set rule majority", with: "lost: now > 1s -> \"Too late.\"")
    var play = PlayScreen(try .parse(text), step: "break")
    play.size = size
    _ = play.run(line: "seek 2s")
    #expect(play.renderScreen().rows.count { $0.contains("Too late.") } == 1, play.report("lost"))
    #expect(play.showsKey("z", "undo") && play.showsPicture, play.report("lost"))
  }

  @Test func `a short page with a scene shows both`() throws {
    let scene = "```scene\nuntil 500ms\n```\n"
    func lesson(words: Int) throws -> Lesson {
      let prose = "Look" + String(repeating: " longer", count: words) + ".\n" + scene
      return try .parse(SampleLesson.numbers.text().replacing("We'll delay message 2.\n", with: prose))
    }
    #expect(try PlayScreen(lesson(words: 30), step: "predict").showsPicture)
    #expect(try PageBudget(lesson(words: 30)).warnings == [])
    #expect(try !PlayScreen(lesson(words: 50), step: "predict").showsPicture)
    #expect(try PageBudget(lesson(words: 50)).warnings.count == 1)
  }

  @Test(arguments: [Size(120, 35), Size(90, 40)])
  func `a large window doesn't flip`(_ size: Size) throws {
    var play = try PlayScreen.reaching("see", of: .sample(.greeting))
    play.size = size
    let picture = try #require(play.layout[.diagram])
    for key in Key.list("space tab tab") {
      _ = play.update(key)
      #expect(play.layout[.diagram] == picture && play.layout[.tabs] == nil)
    }
  }

  @Test func `an author is told which page or feedback is too long`() throws {
    let text = try SampleLesson.numbers.text()
    func lines(afterPadding phrase: String, words: Int) throws -> [Int] {
      let padded = text.replacing(phrase, with: phrase + String(repeating: " longer", count: words))
      return PageBudget(try .parse(padded)).warnings.map(\.line)
    }
    let lesson = try Lesson.parse(text)
    #expect(PageBudget(lesson).warnings == [])
    #expect(try lines(afterPadding: "delay message 2.", words: 120) == [lesson.step("predict")?.line])
    let reason = "puts them back in order."
    let option = try #require(
      PlayScreen(lesson).lesson?.question("p1")?.options.first { $0.reason.hasSuffix(reason) })
    let longReasons = text.replacing("as they arrive.", with: String(repeating: "longer ", count: 30))
      .replacing(reason, with: String(repeating: "longer ", count: 30))
    #expect(PageBudget(try .parse(longReasons)).warnings.map(\.line).contains(option.line))
  }
}
