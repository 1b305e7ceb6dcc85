import Engine
import Panels
import Sampling
import Sessions
import Stage
import TUI
import TestSupport
import Testing

@testable import App

/// A field keeps its editing keys, and the palette can be reached from any dialog.
@Suite struct TextEntryTests {
  private let home = AppFlowTests.Home()

  private func openRun() throws -> App {
    var app = home.app()
    try app.openIdle(system: "heartbeat-failover")
    return app
  }

  @Test(arguments: [
    ("alt-backspace", "cut n1>|"), ("alt-b alt-b alt-d", "cut |>n2"), ("home alt-f alt-f", "cut n1|>n2"),
    ("home alt-b alt-backspace ctrl-d", "|ut n1>n2"), ("alt-f alt-d ctrl-b ctrl-k", "cut n1>n|"),
  ])
  func `a field has readline's keys`(_ keys: String, _ expected: String) {
    var field = TextField("cut n1>n2")
    for key in Key.list(keys) { field.handle(key) }
    #expect("\(field.text.prefix(field.cursor))|\(field.text.dropFirst(field.cursor))" == expected)
  }

  @Test(arguments: [("? c esc f esc backspace", 0), ("? c esc c", 1), ("? esc f", 1), ("esc f", 1)])
  func `Esc and a key are one only if they edit a field's text`(_ keys: String, _ moveCount: Int) throws {
    var app = try openRun()
    var terminal = MemoryTerminal(Size(80, 24), input: Key.list(keys) + [.terminated(1)])
    _ = EventLoop.run(&app, on: &terminal, maxWait: .seconds(60))
    #expect(app.play?.session.branches.commands.count == moveCount)
    #expect(app.screen.isEditingText == (moveCount == 0))
  }

  @Test func `a pair that was typed ahead is split if no field takes it`() throws {
    var app = try openRun()
    app.jobs.queuedKeys = Key.list("? c alt-backspace alt-f")
    var terminal = MemoryTerminal(Size(80, 24), input: [.terminated(1)])
    _ = EventLoop.run(&app, on: &terminal, maxWait: .seconds(60))
    #expect(app.play?.session.branches.commands.map(\.content.kind) == [.freeze])
  }

  @Test(.long) func `the palette opens over the export dialog, which Esc brings back`() throws {
    var app = try openRun()
    try app.press(keys: ". c . X right")
    try #require(app.screens.hasDialog)
    let rows = app.frame(Size(80, 24)).rows
    try app.press(keys: "f1 c esc")
    #expect(app.frame(Size(80, 24)).rows == rows)
    try app.press(keys: ": q")
    #expect(app.update(.enter) == .quit)
  }

  @Test func `exit ends plain mode`() throws {
    var plain = PlainMode(try openRun())
    _ = plain.start()
    _ = plain.respond(to: ":exit")
    #expect(plain.isOver)
  }

  @Test func `each key in a status can be clicked`() {
    var canvas = Canvas(Size(80, 1))
    let (faster, slower) = (Advice.key("+"), Advice.key("-"))
    StatusBar(
      text:
        "\(press: .play) to pause, or \(key: faster) and \(key: slower) to go on, "
        + "then \(key: .key("g")) to stop.",
      theme: Theme()
    )
    .draw(on: &canvas, in: Rect(canvas.size))
    #expect(Set((0..<80).compactMap { canvas.key(at: Point($0, 0)) }) == Set(Key.list("space + - g")))
  }
}
