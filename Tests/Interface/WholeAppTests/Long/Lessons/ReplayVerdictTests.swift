import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// A replay's verdict appears only after the learner has watched the replay or skipped to its end.
@Suite(.long) struct ReplayVerdictTests {
  private static func startReplay() throws -> PlayScreen {
    try PlayScreen.reaching("rule", of: .sample(.failover)) { $0.isReplayPage }
  }

  private static func isVisible(_ text: String, in play: PlayScreen) -> Bool {
    play.renderScreen().rows.contains { $0.contains(text) }
  }

  @Test func `the verdict appears only once the replay has played to the end`() throws {
    var play = try Self.startReplay()
    let end = try #require(play.lesson?.runEnd)
    #expect(play.controller.isPlaying && play.session.now == .zero && end > .zero)
    for _ in 0..<2_000 where play.session.now < end {
      #expect(
        play.lesson?.taskState == .open && play.lesson?.scoredPredictions == []
          && !Self.isVisible("Correct.", in: play))
      if !play.controller.isPlaying { _ = play.update(.character(" ")) }
      play.tick(.milliseconds(200))
    }
    #expect(play.session.now == end && !play.controller.isPlaying, "\(play.status)")
    #expect(play.lesson?.taskState == .done && Self.isVisible("Correct.", in: play))
    #expect(play.status.hasPrefix("The run is over. Press Enter to continue"))
  }

  @Test func `Enter skips from pause to pause of the replay, then continues to the goal about both runs`()
    throws
  {
    var play = try Self.startReplay()
    let end = play.lesson?.runEnd
    let pageIndex = play.lesson?.pageIndex
    play.tick(.milliseconds(200))
    #expect(play.showsKey("Enter", "skip ahead"))
    for watch in try #require(play.lesson).step.watches {
      _ = play.update(.enter)
      #expect(!play.controller.isPlaying && play.showsInLesson(watch.pause.message), play.report(watch.label))
    }
    _ = play.update(.enter)
    #expect(play.session.now == end && play.lesson?.taskState == .done && !play.controller.isPlaying)
    #expect(play.lesson?.pageIndex == pageIndex && Self.isVisible("Correct.", in: play))
    _ = play.update(.enter)
    #expect(play.lesson?.goal?.id == "g2" && play.lesson?.taskState == .done)
  }

  @Test func `in plain mode, the verdict follows the replay's events`() throws {
    let learner = try PlainLessonTests.learner(AppFlowTests.Home(), .failover)
    for _ in 0..<80 where learner.run?.isReplayPage != true { #expect(learner.completePage()) }
    var output = learner.type("play")
    for _ in 0..<9 where learner.run?.taskState == .open {
      #expect(!output.contains("Correct."), "\(output)")
      output = learner.type("play")
    }
    let endIndex = try #require(output.firstIndex { $0.hasPrefix("That was the replay") })
    let verdictIndex = try #require(output.firstIndex { $0.hasPrefix("Correct.") })
    #expect(endIndex < verdictIndex && output.firstIndex { $0.contains("heal") } ?? 0 < endIndex, "\(output)")
  }
}
