import Engine
import Lessons
import Sessions
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// What a lesson page shows when it opens, and what its keys do before and after its run.
@Suite struct LessonPagesTests {
  private static func labelingExercise() throws -> PlayScreen {
    try PlayScreen.reaching("label", of: .sample("happens-before"))
  }

  @Test func `a skipped replay is one Backspace away, and playing it then scores the prediction`() throws {
    // Without text to read first, the replay would start by itself.
    let text = try SampleLesson.retry.text().replacing("```contrast", with: "Watch.\n\n```contrast")
    var play = try PlayScreen.reaching("name", of: .parse(text), replaying: false)
    #expect(play.status.contains("skipped") && play.lesson?.scoredPredictions == [])
    _ = play.run(line: "previous")
    _ = play.update(.character(" "))
    #expect(
      play.lesson?.isReplayPage == true && play.controller.isPlaying && play.session.name == "half_second")
    _ = play.run(line: "next")
    #expect(play.lesson?.scoredPredictions.count == 1)
    _ = play.run(line: "next")
    #expect(play.lesson?.step.id == "name", "a goal that's already met and has no prose gets no page")
  }

  @Test func `a goal that earlier runs already meet says so`() throws {
    let play = try PlayScreen.reaching("rule", of: .sample(.failover)) { $0.goal != nil }
    #expect(play.lesson?.goal?.id == "g2" && play.lesson?.taskState == .done)
    #expect(play.status == "Your earlier runs already meet this goal.")
    #expect(play.workspace.focus == .lesson)
  }

  @Test func `a prediction starts the replay that scores it`() throws {
    var play = try PlayScreen.reaching("expire", of: .sample(.retry)) { $0.isQuestionOpen }
    play.answerCorrectly()
    #expect(
      play.lesson?.isReplayPage == true && play.controller.isPlaying && play.session.name == "half_second")
  }

  @Test func `no key plays past the end of a lesson's run`() throws {
    var play = try Self.labelingExercise()
    let end = play.session.now
    for key in [Key.character(" "), .character(".")] {
      _ = play.update(key)
      #expect(play.session.now == end && !play.controller.isPlaying, "\(key) at \(play.session.now)")
    }
    #expect(play.run(line: "seek +1s").isEmpty && play.session.now == end)
    #expect(play.status == "This run ends here. Press Enter to continue, or 0 to start over.")
    _ = play.run(line: "seek -1s")
    _ = play.update(.character(" "))
    #expect(play.controller.isPlaying)
    play.tick(.seconds(600))
    #expect(
      play.session.now == end && !play.controller.isPlaying && play.status.hasPrefix("This run ends here"))
  }

  @Test func `0 clears the labels but keeps the run, and z restores them`() throws {
    var play = try Self.labelingExercise()
    let end = play.session.now
    func goalStates() -> [Bool] { play.lesson?.goalStatus(in: play.session).map(\.holds) ?? [] }
    _ = play.run(line: "label p 3 q 2 before")
    #expect(goalStates() == [true, false, false])
    _ = play.update(.character("0"))
    #expect(play.session.now == end && goalStates() == [false, false, false])
    #expect(Golden.text(play.renderScreen()).contains("now \(timestampText(end))"))
    _ = play.update(.character("z"))
    #expect(play.session.now == end && goalStates() == [true, false, false], "\(play.status)")
    _ = play.run(line: "label q 2 r 3 concurrent")
    _ = play.run(line: "label p 3 r 6 before")
    #expect(play.lesson?.taskState == .done)
  }

  @Test func `feedback mentions Lamport timestamps only when shown`() throws {
    var play = try Self.labelingExercise()
    _ = play.run(line: "label q 2 r 3 before")
    #expect(play.status.hasPrefix("No: A and B are concurrent") && !play.status.contains("Lamport"))
    _ = play.run(line: "set stamps lamport")
    _ = play.run(line: "label q 2 r 3 before")
    #expect(play.status.contains("in Lamport time"))
    _ = play.run(line: "label p 2 q 2 before")
    #expect(play.status.hasPrefix("Right: "), "\(play.status)")
  }

  @Test(arguments: [Size(80, 24), Size(100, 30)])
  func `the partition editor leaves the view open`(_ size: Size) throws {
    for (id, step) in [("happens-before", "act"), ("lamport-clocks", "act")] {
      var play = try PlayScreen.reaching(step, of: .sample(id))
      play.size = size
      _ = play.run(line: "view space-time")
      #expect(play.workspace.stage == .spaceTime)
      try SpaceTimeTests.press("p", &play)
      #expect(play.partitionEditor != nil)
      var afterEscape = play
      try SpaceTimeTests.press("escape", &afterEscape)
      #expect(afterEscape.workspace.stage == .spaceTime && afterEscape.workspace.focus == .spaceTime)
      try SpaceTimeTests.press("1 enter", &play)
      #expect(play.workspace.stage == .spaceTime && play.session.branches.commands.count == 1)
    }
  }

  @Test func `nothing plays before the first prediction`() throws {
    var play = try PlayScreen.reaching("predict", of: .sample(.failover))
    _ = play.update(.character(" "))
    #expect(!play.controller.isPlaying && play.session.now == .zero)
  }

  @Test func `the results quoted in the prose don't change when the learner seeks backward`() throws {
    var play = PlayScreen(try .sample(.greeting), step: "see")
    func prose() -> [String] {
      play.lesson.map { LessonView($0, session: play.session).prose } ?? []
    }
    _ = play.run(line: "next")
    _ = play.run(line: "seek 0s")
    _ = play.run(line: "next")
    try #require(play.lesson?.isQuestionOpen == true)
    let text = prose().joined(separator: " ")
    #expect(text.contains("540 ms") && !text.contains("nothing yet"), "\(text)")
    _ = play.run(line: "seek 1200ms")
    #expect(prose().joined(separator: " ") == text)
  }
}
