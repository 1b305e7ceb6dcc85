import Engine
import Figures
import Lessons
import ManyRuns
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App

@Suite struct HuntScreenTests {
  private let home = AppFlowTests.Home()

  private func open(_ system: String) throws -> App {
    var app = home.app()
    try app.open(system: system)
    return app
  }

  private func press(_ keys: String, in app: inout App) {
    for key in Key.list(keys) {
      _ = app.update(key)
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  private func screen(of app: inout App) -> String { app.frame(Size(80, 24)).rows.joined(separator: "\n") }

  @Test func `three keys play a break, which is recorded, and q comes back to an untouched run`() throws {
    var app = try open("heartbeat-failover")
    let own = try #require(app.play).session.run
    let ownPath = app.autosaver.recorder.path
    press("E enter", in: &app)
    #expect(screen(of: &app).contains("! a partition"))
    press("enter", in: &app)
    let watched = try #require(app.play)
    #expect(watched.isAnimating && watched.session.scenario.script.contains { $0.content.kind == .isolate })
    #expect(app.autosaver.recorder.path != nil && app.autosaver.recorder.path != ownPath)
    press("q", in: &app)
    #expect(screen(of: &app).contains("! a partition"))
    press("q", in: &app)
    #expect(app.play?.dialog == nil && app.play?.session.run == own)
  }

  @Test(.long) func `it uses the settings on the screen, and the safeguard changes only the hunt's`() throws {
    var app = try open("primary-backup")
    _ = app.updatePlay { $0.run(line: "seek 1s") + $0.run(line: "set mode async") }
    press("E enter", in: &app)
    #expect(app.play?.dialogs.latest(HuntDialog.self)?.selectedBreak?.promise != nil)
    press("s", in: &app)
    let hunt = try #require(app.play?.dialogs.latest(HuntDialog.self)?.search as? Hunt)
    #expect(hunt.isFinished && hunt.brokenPromise(inPass: 0) == nil)
    #expect(app.play?.world.global("mode") == .text("async"))
  }

  @Test(arguments: ["n1-n2", "all"]) func `it says when it leaves out a change to a link`(link: String) throws
  {
    var app = try open("primary-backup")
    _ = app.updatePlay { $0.run(line: "link \(link) loss 5%") }
    for key in Key.list("E enter esc") { _ = app.update(key) }
    #expect(screen(of: &app).contains("Left out:") == (link != "all"))
  }

  @Test(.long) func `W opens the break's explanation`() throws {
    var app = try open("heartbeat-failover")
    press("E enter W", in: &app)
    #expect(app.play?.storyController.state.explanation?.breach != nil)
  }

  @Test(.long) func `W explains the selected harm, though the system never promised against it`() throws {
    var app = try open("rpc")
    press("E enter W", in: &app)
    #expect(
      app.play?.storyController.state.explanation?.breach?.problem.concern.kind == .harm(.own("untold")))
    #expect(!screen(of: &app).contains("guarantee") && !screen(of: &app).contains("q to go back"))
  }

  @Test(.long) func `s hunts without the setting that protects a row`() throws {
    var app = try open("token-ring")
    press("E enter up", in: &app)
    #expect(screen(of: &app).contains("It's guarded by"))
    press("s", in: &app)
    let hunt = try #require(app.play?.dialogs.latest(HuntDialog.self)?.search as? Hunt)
    #expect(hunt.brokenPromise(inPass: 0)?.harm == .own("two_tokens"))
    #expect(app.play?.world.global("check") == .bool(true))
  }

  @Test(arguments: [("shared-pool", false), ("two-generals", true)])
  func `it's only offered where there's a harm to hunt for`(system: String, isOffered: Bool) throws {
    #expect(FindBreakCommand.isOffered(in: try PlayScreen.free(system)) == isOffered)
  }

  @Test(.long) func `S compares the values of a setting`() throws {
    var app = try open("primary-backup")
    press("E enter S enter", in: &app)
    let table = try #require(app.play?.dialogs.latest(HuntDialog.self)?.table)
    let isLost = Dictionary(
      uniqueKeysWithValues: zip(table.headings.dropFirst(), table.rows[0].cells.map { $0.tone == .broken }))
    #expect(isLost["async"] == true && isLost["sync"] == false)
    #expect(screen(of: &app).contains("A write takes"))
  }

  @Test(.long) func `it takes the network as it's set, and says what it leaves out`() throws {
    let learner = PlainLearner(try open("rpc"), width: 10_000)
    _ = learner.type("set scheduling manual")
    #expect(learner.type("hunt").contains("Left out: delivering messages by hand."))
    _ = learner.type("network loss 100%")
    #expect(learner.type("hunt").contains { $0.contains("no request succeeds") })
  }

  @Test(.long) func `in plain mode, a comparison keeps the safeguard, until the run's settings change`()
    throws
  {
    let learner = PlainLearner(try open("rpc"), width: 10_000)
    for line in ["set dedupe off", "hunt", "hunt safeguard", "hunt compare loss 0%"] {
      _ = learner.type(line)
    }
    func dedupe() -> Value? {
      learner.play?.dialogs.latest(HuntDialog.self)?.scenario.initialWorld.global("dedupe")
    }
    #expect(dedupe() == .text("atomic"))
    for line in ["set dedupe separate", "hunt compare loss 0%"] { _ = learner.type(line) }
    #expect(dedupe() == .text("separate"))
  }

  @Test func `Esc stops the search, and then closes it`() throws {
    var app = try open("raft")
    for key in Key.list("E enter esc") { _ = app.update(key) }
    #expect(app.play?.dialogs.latest(HuntDialog.self)?.isWorking == false && app.play?.dialog != nil)
    _ = app.update(.escape)
    #expect(app.play?.dialog == nil)
  }

  @Test(.long) func `plain mode reads the result, opens the break, and comes back`() throws {
    let learner = PlainLearner(try open("heartbeat-failover"), width: 10_000)
    #expect(learner.type("hunt watch").contains("There's no break yet. Type hunt to look for one."))
    #expect(learner.type("hunt").contains { $0.contains("a partition, which breaks a promise (run 2)") })
    #expect(learner.type("hunt watch").contains("Type q to go back to your own run."))
    _ = learner.type("q")
    #expect(
      learner.play?.controller.scenarioFile == nil && learner.play?.dialogs.latest(HuntDialog.self) != nil)
  }

  @Test func `there's no hunt in a lesson, or where solutions are withheld`() throws {
    var lesson = PlayScreen(try .parse(SampleLesson.greeting.text()))
    var withheld = try PlayScreen.free("heartbeat-failover")
    withheld.course.withholdsExperiments = true
    _ = lesson.run(line: "hunt")
    _ = withheld.run(line: "hunt")
    #expect(lesson.dialogs.latest(HuntDialog.self) == nil && withheld.dialogs.latest(HuntDialog.self) == nil)
  }
}
