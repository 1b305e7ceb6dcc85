import Engine
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons

/// The keys that a learner would naturally press never leave the built-in lessons and systems stuck.
@Suite(.long) struct DeadEndTests {
  private func open(_ lesson: String, step: String) throws -> PlayScreen {
    try ScreenPlayer(lesson, step: step, page: 0, using: .keys).play
  }

  /// Presses each key, and waits for the clock to stop.
  private func press(_ keys: String, in play: inout PlayScreen) throws {
    for name in keys.split(separator: " ") {
      _ = play.update(try #require(Key(String(name))))
      for _ in 0..<1000 where play.isAnimating { play.tick(.seconds(1)) }
    }
  }

  @Test(arguments: [
    ("scaling-limits", "resize", "left left enter", true), ("scaling-limits", "resize", "left enter", false),
    ("chaos-engineering", "hook", "5 c", true), ("timeouts", "hook", "c", false),
    ("timeouts", "ask", "space", false),
  ])
  func `the last decision runs to a verdict`(lesson: String, step: String, keys: String, wins: Bool) throws {
    var play = try open(lesson, step: step)
    try press(keys, in: &play)
    let report = play.report("netsplit learn \(lesson) --step \(step), then press \(keys)")
    let verdict = try #require(play.lesson?.puzzle?.verdict(in: play.session), report)
    #expect((verdict == .won) == wins, report)
  }

  @Test func `with no move to make, the action bar has a key that runs to the next one`() throws {
    let player = try ScreenPlayer("unreliable-networks", step: "act", page: 0, using: .keys)
    try player.press("Run the clock")
    var play = try player.play
    for _ in 0..<1000 where play.isAnimating { play.tick(.seconds(1)) }
    let hasMove = play.controller.undecidedPuzzle != nil && !play.offeredMoves.isEmpty
    #expect(hasMove, play.report("netsplit learn unreliable-networks --step act, then press space"))
  }

  @Test func `playback doesn't stall after a seek to just before an event`() throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    try app.open(system: "kafka")
    app.resize(to: Size(80, 24))
    var play = try #require(app.play)
    let space = try #require(Key("space"))
    for key in [space, .character(":"), .paste("seek 300.9ms"), .enter, space] { _ = play.update(key) }
    let start = play.session.now
    try #require(start == .zero + .microseconds(300_900))
    for _ in 0..<200 { play.tick(.milliseconds(50)) }
    let played = play.session.now - start
    #expect(played > .milliseconds(100), play.report("netsplit play kafka, then space :seek 300.9ms space"))
  }
}
