import Engine
import Lessons
import Sampling
import Sessions
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The keys that the screen offers never strand the learner or act on the wrong target.
@Suite struct LessonKeysTests {
  private static func play(
    _ sample: SampleLesson, _ step: String, _ size: Size = Size(80, 24), where isTarget: (LessonRun) -> Bool
  ) throws -> PlayScreen {
    var play = try PlayScreen.reaching(step, of: .sample(sample), where: isTarget)
    play.size = size
    return play
  }

  private static func press(_ keys: String, _ play: inout PlayScreen) {
    for key in keys.unicodeScalars { _ = play.update(.character(key)) }
  }

  // MARK: Questions

  @Test(.long, arguments: [Size(80, 24), Size(100, 30), Size(140, 40), Size(60, 20)])
  func `after Tab, a pending question stays visible or is pointed to, and a digit still answers it`(
    _ size: Size
  ) throws {
    var play = try Self.play(.retry, "predict", size) { $0.isQuestionOpen }
    for _ in 0..<8 {
      _ = play.update(.tab)
      let screen = Golden.text(play.renderScreen())
      #expect(play.layout[.lesson] != nil || play.layout.tabs.panels.contains(.lesson), "\(screen)")
      var afterAnswer = play
      Self.press("2", &afterAnswer)
      let answer = try #require(afterAnswer.lesson?.answer(to: "p1"), "\(screen)")
      #expect(
        afterAnswer.lesson?.question("p1")?.displayNumber(of: answer) == 2,
        "\(play.workspace.focus)\n\(screen)")
      var afterEscape = play
      _ = afterEscape.update(.escape)
      // A tiny window has room for only the question or the picture.
      let isOnlyText = size.height < 24 && play.workspace.focus == .lesson
      #expect(
        [.lesson, afterEscape.context.homePanel].contains(afterEscape.workspace.focus)
          && afterEscape.layout[isOnlyText ? .lesson : afterEscape.context.homePanel] != nil,
        "Esc stays on the question, or returns to the main view")
    }
  }

  @Test func `a run can't be changed until the learner has made a prediction`() throws {
    var play = try Self.play(.greeting, "predict") { $0.isQuestionOpen }
    _ = play.run(line: "crash n2")
    #expect(play.world.condition(of: NodeID(1)) == .up)
    let isAwaitingPrediction = if case .move(.awaitingPrediction) = play.lastRefusal { true } else { false }
    #expect(isAwaitingPrediction, "\(play.status)")
  }

  @Test
  func `the learner can experiment after watching a run, and the next page restores it`()
    throws
  {
    var play = try Self.play(.greeting, "see") { $0.runEnd != nil }
    _ = play.run(line: "next")
    let end = play.session.now
    _ = play.run(line: "crash n3")
    _ = play.run(line: "seek +1s")
    #expect(play.session.now == end + .seconds(1) && play.world.condition(of: NodeID(2)) == .down)
    _ = play.run(line: "next")
    #expect(play.session.now == end && play.world.condition(of: NodeID(2)) == .up)
  }

  @Test func `Space after a prediction plays the run that scores it`() throws {
    var play = try Self.play(.failover, "predict") { $0.isQuestionOpen }
    Self.press(" ", &play)
    #expect(!play.controller.isPlaying && play.lesson?.isQuestionOpen == true && !play.status.isEmpty)
    Self.press("3", &play)
    #expect(play.showsKey("Space", "run"), "the page with the run opens automatically")
    Self.press(" ", &play)
    #expect(play.controller.isPlaying, "\(play.status)")
    #expect(play.lesson?.step.id == "see" && play.session.name == "alone")
  }

  @Test func `the prediction is shown on the page that tests it, if there's room`() throws {
    var play = try Self.play(.retry, "predict") { $0.isQuestionOpen }
    Self.press("2", &play)
    #expect(play.lesson?.goal != nil, "the learner's own run follows")
    play.size = Size(140, 40)
    #expect(play.lessonSheets.joined().contains { $0.spans.first?.text.hasPrefix("You predicted") == true })
  }

  // MARK: Selection

  @Test func `dropping the selected message reselects the previous node`() throws {
    var play = try Self.play(.retry, "naive") { $0.goal != nil }
    let server = try #require(play.selection)
    for _ in 0..<4 where !play.world.inFlightMessages.contains(where: { $0.name.from.index == 0 }) {
      _ = play.run(line: "seek 200ms")
    }
    Self.press("m", &play)
    guard case .message = play.selection else {
      Issue.record("no message is selected: \(play.status)")
      return
    }
    Self.press("d", &play)
    #expect(play.selection == server, "\(play.status)")
    Self.press("0", &play)
    #expect(play.selection == server)
  }

  @Test func `a new page never starts with a client selected`() throws {
    var play = try Self.play(.retry, "naive") { $0.goal != nil }
    Self.press("2", &play)
    #expect(play.selection == .node(NodeID(1)) && play.roster.isClient(NodeID(1)))
    _ = play.run(line: "skip")
    #expect(play.selection == .node(NodeID(0)))
  }

  @Test func `the partition editor shows which side a client's number moves it to`() throws {
    var play = try Self.play(.failover, "break") { $0.goal != nil }
    Self.press("p1", &play)
    #expect(play.showsKey("4", "■ west"), "\(play.status)")
    Self.press("4", &play)
    #expect(play.partitionEditor?.sides[NodeID(3)] == 1)
    #expect(play.renderScreen().rows.contains { $0.contains("4 ►■ west") })
    Self.press("4", &play)
    let (screen, map) = play.renderWithStageMap()
    #expect(play.partitionEditor?.sides[NodeID(3)] == 0)
    #expect(map?.defects == [], "\(Golden.text(screen))")
  }

  // MARK: Time

  @Test func `playback reaches the next event of interest within ten seconds`() throws {
    var play = try Self.play(.retry, "naive") { $0.goal != nil }
    /// Plays until the next pause, and returns the real time that took in seconds.
    func playUntilPaused() -> Int {
      Self.press(" ", &play)
      var frames = 0
      while play.controller.isPlaying, frames < 30 * 60 {
        play.tick(.milliseconds(33))
        frames += 1
      }
      return frames / 30
    }
    for _ in 0..<6 where play.world.inFlightMessages.first?.name.from.index != 0 { _ = playUntilPaused() }
    Self.press("md", &play)
    let watches = try #require(play.lesson).step.watches
    let retry = try #require(watches.first { $0.label == "again" })
    #expect(playUntilPaused() <= 10 && play.status.hasPrefix(retry.pause.message), "\(play.status)")
  }
}
