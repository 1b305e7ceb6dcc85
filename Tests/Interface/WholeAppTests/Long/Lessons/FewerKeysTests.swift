import Engine
import Lessons
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// What it takes to get through a page, and what keeps a learner from going too fast.
@Suite struct FewerKeysTests {
  @Test func `a number answers a quiz, and one Enter moves on`() throws {
    var play = try PlayScreen.reaching("check", of: .sample(.greeting))
    let options = try #require(play.lesson?.question("q-pause")).options
    let index = try #require(options.firstIndex(where: { $0.isCorrect }))
    _ = play.update(try #require(Key("\(index + 1)")))
    #expect(play.showsInLesson(options[index].reason))
    #expect(!options.contains { !$0.isCorrect && play.showsInLesson($0.reason) })
    _ = play.update(.enter)
    #expect(play.lesson?.isFinished == true)
  }

  @Test func `an arrow that's held down stops at a puzzle`() throws {
    let lesson = try Lesson.sample(.failover)
    var page = try PlayScreen.reaching("predict", of: lesson) { $0.isQuestionOpen }
    page.size = Size(140, 40)
    let puzzle = try PlayScreen.reaching("break", of: lesson) { $0.goal != nil }
    var filter = DoublePressFilter()
    let start = ContinuousClock.now
    let presses = [(page, 0), (page, 30), (puzzle, 60), (puzzle, 90), (puzzle, 900), (puzzle, 930)]
    let allowed = presses.map { filter.allows(.right, in: $0.0, at: start + .milliseconds($0.1)) }
    #expect(allowed == [true, true, false, false, true, true])
  }

  @Test func `a number turns to a question that isn't on the screen yet`() throws {
    var play = try PlayScreen.reaching("predict", of: .sample(.failover))
    play.size = Size(44, 16)
    try #require(play.lessonSheets.count > 1)
    _ = play.update(.character("1"))
    #expect(play.lesson?.isQuestionOpen == true && play[LessonPanel.self].sheet == 1)
  }

  @Test(arguments: [true, false])
  func `the run after a prediction starts by itself unless there's text to read`(_ hasText: Bool) throws {
    let text = try SampleLesson.numbers.text()
    let lesson = try Lesson.parse(hasText ? text : text.replacing("Watch what n2 receives.", with: ""))
    var play = PlayScreen(lesson, step: "predict")
    _ = play.update(.character("1"))
    #expect(play.controller.isWatchingRun && play.controller.isPlaying != hasText)
  }

  @Test(arguments: [true, false])
  func `Enter at a run's last pause turns the page unless there's a verdict`(_ hasVerdict: Bool) throws {
    var play = PlayScreen(try .sample(.numbers), step: hasVerdict ? "predict" : "see")
    if hasVerdict { play.answerCorrectly() }
    for _ in 0..<3 where play.lesson?.pauseMessage(in: play.session) == nil { _ = play.update(.enter) }
    _ = play.update(.enter)
    #expect(play.lesson?.step.id == (hasVerdict ? "see" : "act"))
  }

  @Test func `a doubled key is dropped only while the text is new`() throws {
    var play = PlayScreen(try .sample(.numbers))
    var filter = DoublePressFilter()
    var now = ContinuousClock.now
    func press(_ key: Key, after milliseconds: Int) -> Bool {
      now += .milliseconds(milliseconds)
      guard filter.allows(key, in: play, at: now) else { return false }
      _ = play.update(key)
      filter.observe(play, at: now)
      return true
    }
    let allowed = [
      press(.enter, after: 0), press(.enter, after: 100), press(.enter, after: 200),
      press(.character("1"), after: 10), press(.character("1"), after: 100), press(.enter, after: 100),
      press(.character("1"), after: 300), press(.character("1"), after: 10),
    ]
    #expect(allowed == [true, false, false, true, false, false, true, true])
  }

  // MARK: Requests

  private static func exercise() throws -> PlayScreen {
    try PlayScreen.reaching("act", of: .sample(.greeting))
  }

  private static func type(_ text: String, _ play: inout PlayScreen) {
    for key in text.unicodeScalars { _ = play.update(key == "\n" ? .enter : .character(key)) }
  }

  private static func wait(_ play: inout PlayScreen) {
    for _ in 0..<2_000 where play.controller.isPlaying { play.tick(.milliseconds(50)) }
  }

  @Test(arguments: ["r", ":op user read greeting\n"], [true, false])
  func `a request runs the clock until it has a response`(_ keys: String, inLesson: Bool) throws {
    var play = inLesson ? try Self.exercise() : try PlayScreen.free("replicated-kv")
    Self.type(keys.replacing("user", with: play.roster.exampleSender), &play)
    #expect(play.controller.isPlaying, "\(play.status)")
    Self.wait(&play)
    let returned = try #require(play.world.history.last?.returned)
    #expect(!play.controller.isPlaying && play.session.now - returned < .milliseconds(100))
  }

  @Test func `a request that gets no response runs the clock until it times out`() throws {
    var play = try Self.exercise()
    for node in play.roster.nodes { _ = play.run(line: "crash \(node)") }
    Self.type("r", &play)
    Self.wait(&play)
    #expect(!play.controller.isPlaying && play.world.history.last?.status == .timeout)
  }

  @Test func `Space right after a request keeps the clock running, and later it pauses`() throws {
    var play = try PlayScreen.reaching("break", of: .sample(.failover))
    Self.type(":op west write cart book\n", &play)
    var later = play
    Self.type(" ", &play)
    #expect(play.controller.isPlaying)

    later.controller.speed.chosenSpeed = Speed("1/1000")
    later.tick(.milliseconds(600))
    try #require(later.controller.isPlaying)
    Self.type(" ", &later)
    #expect(!later.controller.isPlaying && later.world.history.map(\.status) == [.pending])
  }

  @Test func `a move that's typed ahead waits for the request's turn`() throws {
    var play = try Self.exercise()
    Self.type("rc", &play)
    #expect(play.world.history.map(\.status) == [.ok] && play.world.condition(of: NodeID(0)) == .down)
  }

  @Test func `a request that ends at once runs the clock until its message arrives`() throws {
    var play = try PlayScreen.free("lamport-clocks")
    Self.type(":op p tell q\n", &play)
    let message = try #require(play.world.inFlightMessages.last)
    #expect(play.controller.isPlaying)
    Self.wait(&play)
    #expect(!play.controller.isPlaying && play.session.now == message.due.map { $0 + .microseconds(1) })
  }

  @Test func `in plain mode, a request runs to its response unless it ends with an ampersand`() throws {
    let learner = try PlainLessonTests.learner(AppFlowTests.Home(), .greeting, step: "act")
    learner.type("op user read greeting")
    learner.type("op user read greeting &")
    let history = try #require(learner.play).world.history
    #expect(history.map(\.status) == [.ok, .pending])
    let response = try #require(history[0].returned)
    #expect(history[1].invoked == response + .microseconds(1), "the requests aren't concurrent")
  }
}
