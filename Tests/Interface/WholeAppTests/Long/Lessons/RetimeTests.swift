import Engine
import Lessons
import Sessions
import TUI
import Testing

@testable import App

/// One key moves the fault that broke a page to before its action, or to the moment that it was showing.
@Suite struct RetimeTests {
  private let home = AppFlowTests.Home()

  private func app(at step: String, of id: String) throws -> App {
    var app = home.app()
    try app.open(lesson: id, step: step)
    return app
  }

  private func type(_ lines: String..., in app: inout App) {
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
  }

  @Test(arguments: [("unreliable-networks", "normal"), ("idempotency", "keys")])
  func `a fault goes back and forth between the two moments`(id: String, step: String) throws {
    var app = try app(at: step, of: id)
    let page = try #require(app.play)
    var moves: [Timed<Command>] = []
    for key in ["c", "B", "B"] {
      try app.press(keys: key)
      moves += try #require(app.play).session.movesSoFar
      app.tick(.milliseconds(100))
    }
    let times = moves.map(\.position.instant)
    try #require(moves.map(\.content) == Array(repeating: moves[0].content, count: 3))
    #expect(times[0] == times[2] && times.max() == page.session.now)
    #expect(times.contains { $0 < .zero + .milliseconds(100) })
    try app.press(keys: "esc")
    #expect(app.play?.lesson?.page == page.lesson?.page)
  }

  @Test func `the learner's own run can be broken before its request, and then resumed`() throws {
    var app = try app(at: "hook", of: "idempotency")
    type("seek 190ms", "drop bank>shop reply#1", "seek 600ms", "next", in: &app)
    try app.press(keys: "c")
    #expect(app.play?.world.history.last?.status == .ok)
    try app.press(keys: "B")
    type("seek 2s", in: &app)
    #expect(app.play?.world.history.last?.status == .timeout)
    let path = try #require(app.autosaver.recorder.path)
    app.close()
    var later = home.app()
    try later.resume(path)
    #expect(later.play?.world.digest == app.play?.world.digest && later.play?.resumeNotice == nil)
  }

  @Test func `it never discards a second move`() throws {
    var app = try app(at: "keys", of: "idempotency")
    try app.press(keys: "c c")
    let run = app.play?.session.run
    try app.press(keys: "B")
    #expect(run?.commands.count == 2 && app.play?.session.run == run)
  }

  @Test func `it works in plain mode`() throws {
    var plain = PlainRun(try app(at: "keys", of: "idempotency"))
    _ = plain.start()
    let shown = plain.app.play?.session.now
    for line in ["crash bank", "B"] { _ = plain.respond(to: line) }
    #expect(plain.app.play?.session.movesSoFar.first?.position.instant == shown)
  }
}
