import Engine
import Foundation
import Lessons
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App

@Suite struct SweepScreenTests {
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

  private func type(_ line: String, in app: inout App) {
    _ = app.updatePlay { $0.run(line: line) }
    while app.hasPendingWork { app.doPendingWork() }
  }

  private func screen(of app: inout App) -> String { app.frame(Size(80, 24)).rows.joined(separator: "\n") }

  @Test func `Enter plays the selected run, which is recorded, and q comes back to an untouched one`() throws
  {
    var app = try open("rpc")
    let own = try #require(app.play).session.run
    let ownPath = app.autosaver.recorder.path
    press("E 2 enter", in: &app)
    #expect(screen(of: &app).contains("by network loss"))
    press("end right enter", in: &app)
    let watched = try #require(app.play).session.scenario
    #expect(NetworkState(of: watched.initialWorld)[.loss] == .percent(ppm: 600_000))
    #expect(app.autosaver.recorder.path != nil && app.autosaver.recorder.path != ownPath)
    press("q", in: &app)
    #expect(screen(of: &app).contains("Seed \(watched.seed):"))
    press("q", in: &app)
    #expect(app.play?.dialog == nil && app.play?.session.run == own)
  }

  @Test func `S sweeps the selected setting, and a mistake in its values can be corrected`() throws {
    var app = try open("rpc")
    press("a up up S e", in: &app)
    _ = app.update(.control("u"))
    press("x enter", in: &app)
    #expect(
      screen(of: &app).contains("Values: x")
        && app.play?.dialogs.latest(SweepDialog.self)?.sweep.points.count == 8)
    press("backspace 5 % enter", in: &app)
    #expect(app.play?.dialogs.latest(SweepDialog.self)?.sweep.points.map(\.label) == ["5%"])
  }

  @Test func `X saves a chart and a table, and never over an earlier one`() throws {
    var app = try open("rpc")
    type("sweep seed 1,2", in: &app)
    press("X 1 X 2 X 2", in: &app)
    let texts = try ["rpc-by-seed.svg", "rpc-by-seed.csv", "rpc-by-seed-2.csv"].map {
      try String(contentsOfFile: app.files.path(typed: $0), encoding: .utf8)
    }
    #expect(texts[0].hasPrefix("<svg") && texts[1].hasPrefix("seed,throughput,") && texts[2] == texts[1])
    #expect(screen(of: &app).contains("Saved to"))
  }

  @Test func `a flat curve's key leads to the hunt, or to more load`() throws {
    var app = try open("rpc")
    type("sweep key_ttl 1h, 1d", in: &app)
    #expect(screen(of: &app).contains("Press S"))
    press("L", in: &app)
    #expect(app.play?.dialogs.latest(SweepDialog.self)?.sweep.raisedLoad == nil)
    _ = app.update(.character("S"))
    #expect((app.play?.dialog as? HuntDialog)?.table.headings.count == 3)
    press("q", in: &app)
    type("sweep service 10ms, 20ms", in: &app)
    type("sweep measure throughput", in: &app)
    let before = try #require(app.play?.dialogs.latest(SweepDialog.self)?.sweep.offeredLoad)
    press("L e enter", in: &app)
    #expect(try #require(app.play?.dialogs.latest(SweepDialog.self)?.sweep.offeredLoad) > 3 * before)
  }

  @Test func `a command that's typed over a sweep doesn't stop it`() throws {
    var app = try open("rpc")
    for key in Key.list("E 2 enter") { _ = app.update(key) }
    type("sweep measure worst latency", in: &app)
    while app.hasPendingWork { app.doPendingWork() }
    #expect(app.play?.dialogs.latest(SweepDialog.self)?.sweep.wasStopped == false)
  }

  @Test func `Esc stops the sweep, and then closes it`() throws {
    var app = try open("raft")
    for key in Key.list("E 2 enter esc") { _ = app.update(key) }
    #expect(app.play?.dialogs.latest(SweepDialog.self)?.sweep.wasStopped == true && app.play?.dialog != nil)
    _ = app.update(.escape)
    #expect(app.play?.dialog == nil)
  }

  @Test(arguments: ["rpc", "replicated-kv"])
  func `the network's settings outlast healing and starting over, unlike link all`(system: String) throws {
    func loss(in app: App) -> Value? { app.play.map { NetworkState(of: $0.world)[.loss] } }
    var app = try open(system)
    type("seek 1s", in: &app)
    type("link all loss 9%", in: &app)
    type("heal", in: &app)
    #expect(loss(in: app) == .percent(ppm: 0))
    press("a up up right right esc", in: &app)
    let moves = try #require(app.play).session.run.commands
    type("heal", in: &app)
    #expect(loss(in: app) == .percent(ppm: 20_000))
    press("z", in: &app)
    #expect(app.play?.session.run.commands == moves)
    press("0", in: &app)
    #expect(loss(in: app) == .percent(ppm: 20_000))
  }

  @Test func `plain mode reads the curve, opens a run, and comes back`() throws {
    let learner = PlainLearner(try open("rpc"), width: 10_000)
    #expect(learner.type("sweep watch 1").contains("There's no curve yet. Type sweep to draw one."))
    #expect(learner.type("sweep loss 0, 50%").contains { $0.hasPrefix("2. At 50%: ") })
    #expect(
      learner.type("sweep measure worst latency").contains { $0.contains("worst latency, by network loss") })
    #expect(learner.type("sweep seed 1, 2").contains { $0.contains("Type hunt to have") })
    #expect(learner.type("sweep watch 2").contains("Type q to go back to your own run."))
    _ = learner.type("q")
    #expect(
      learner.play?.controller.scenarioFile == nil && learner.play?.dialogs.latest(SweepDialog.self) != nil)
  }

  @Test func `there's no sweep in a lesson, or where solutions are withheld`() throws {
    var lesson = PlayScreen(try .parse(SampleLesson.greeting.text()))
    var withheld = try PlayScreen.free("rpc")
    withheld.course.withholdsExperiments = true
    _ = lesson.run(line: "sweep seed")
    _ = withheld.run(line: "sweep seed")
    #expect(
      lesson.dialogs.latest(SweepDialog.self) == nil && withheld.dialogs.latest(SweepDialog.self) == nil)
  }

  @Test func `a recap offers its curve, whose runs lead back to it`() throws {
    var app = home.app()
    try app.open(lesson: "quorums", step: "recap")
    #expect(screen(of: &app).contains("Draw a curve: stale reads"))
    press("S enter", in: &app)
    #expect(app.play?.lesson == nil && app.play?.world.global("w") == .int(1))
    press("q q", in: &app)
    #expect(app.play?.lesson?.isFinished == true && app.play?.dialog == nil)
  }

  @Test func `a lesson's curve is checked`() throws {
    var lesson = try home.app().library.lesson("quorums")
    #expect(lesson.curveProblems.isEmpty)
    lesson.header.curve[2] = "ww"
    #expect(
      lesson.curveProblems.first?.message.contains("the curve can't be drawn: quorum-kv has nothing") == true)
  }

  @Test func `a sweep that another command has replaced stops`() throws {
    var app = try open("raft")
    _ = app.updatePlay { $0.run(line: "sweep seed 1...200") }
    for key in Key.list(": s e e k space 2 s enter") { _ = app.update(key) }
    while app.hasPendingWork { app.doPendingWork() }
    #expect(app.play?.dialog == nil && app.play?.dialogs.latest(SweepDialog.self)?.sweep.wasStopped == true)
  }
}
