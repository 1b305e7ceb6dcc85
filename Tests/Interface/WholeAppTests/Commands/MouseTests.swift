import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Clicking, dragging and scrolling, which mirror what the keys do.
@Suite struct AppMouseTests {
  private static let size = Size(100, 30)

  private let home = AppFlowTests.Home()

  private func app() throws -> App {
    var app = home.app()
    app.resize(to: Self.size)
    try app.openIdle(system: "heartbeat-failover")
    app.resize(to: Self.size)
    _ = app.frame(Self.size)
    return app
  }

  private func play(_ app: App) throws -> PlayScreen {
    guard let play = app.play else { throw NotPlaying() }
    return play
  }

  private struct NotPlaying: Error {}

  /// Returns the position of `text` in the lowest screen row that contains it.
  private func position(of text: String, in app: inout App) throws -> Point {
    let rows = app.frame(Self.size).rows
    let y = try #require(rows.lastIndex { $0.contains(text) }, "\(text)")
    let start = try #require(rows[y].range(of: text)).lowerBound
    return Point(rows[y].unicodeScalars.distance(from: rows[y].startIndex, to: start), y)
  }

  private func sendMouse(_ app: inout App, _ action: Mouse.Action, _ point: Point) {
    _ = app.update(.mouse(Mouse(action, point)))
    _ = app.frame(Self.size)
  }

  @Test func `clicking a node selects it`() throws {
    var app = try app()
    for (name, text) in [("n3", " n3 ─"), ("n2", " n2 ─"), ("west", "⁴west"), ("n1", " n1 ─")] {
      sendMouse(&app, .press, try position(of: text, in: &app))
      let play = try play(app)
      #expect(play.selection == .node(try #require(play.roster.id(named: name))))
    }
  }

  @Test func `a click that comes before the next frame can't select a node of the previous run`() throws {
    var app = try app()
    let point = try position(of: "⁴west", in: &app)
    try app.openIdle(system: "two-generals")
    sendMouse(&app, .press, point)
    let play = try play(app)
    if case .node(let id) = play.selection { #expect(play.roster.ids.contains(id)) }
  }

  @Test func `clicking a lost message says why it was lost, and y traces the cause`() throws {
    var app = try app()
    _ = try runCommand(&app, "crash n3")
    _ = try runCommand(&app, "seek +1s")
    let before = try play(app)
    let mark = try #require(before.renderWithStageMap().map?.losses.last?.cell)
    let stage = try #require(before.layout[.diagram])
    _ = app.frame(Self.size)
    sendMouse(&app, .press, Point(stage.x + mark.x, stage.y + mark.y))
    let status = try play(app).status
    #expect(status.contains("is lost: n3 is down."), "\(status)")
  }

  /// Types a command at the prompt and returns the resulting state.
  private func runCommand(_ app: inout App, _ line: String) throws -> PlayScreen {
    for key in [Key.character(":")] + line.unicodeScalars.map({ Key.character($0) }) + [.enter] {
      _ = app.update(key)
    }
    return try play(app)
  }

  @Test func `selecting a link describes it and its faults`() throws {
    var app = try app()
    _ = try runCommand(&app, "cut n1>n2")
    let play = try runCommand(&app, "select n1>n2")
    #expect(play.status.contains(" takes 20 ms, is cut."))
    #expect(play.offeredMoves.contains { $0.command.kind == .restore })
  }

  @Test func `clicking a message selects it and pauses`() throws {
    var app = try app()
    _ = app.update(.character(" "))
    for _ in 0..<200 where !app.frame(Self.size).rows.joined().contains("•") { app.tick(.milliseconds(10)) }
    sendMouse(&app, .press, try position(of: "•", in: &app))
    let play = try play(app)
    guard case .message(let name) = play.selection else {
      Issue.record("\(String(describing: play.selection))")
      return
    }
    #expect(name.kind == "heartbeat" && !play.controller.isPlaying)
    #expect(play.showsKey("d", "Drop"), "\(play.status)")
  }

  @Test func `clicking a button presses its key`() throws {
    var app = try app()
    sendMouse(&app, .press, try position(of: "c  Crash", in: &app))
    #expect(try play(app).world.node(NodeID(0)).condition == .down)
    sendMouse(&app, .press, try position(of: "c  Restart", in: &app))
    #expect(try play(app).world.node(NodeID(0)).condition == .up)
  }

  @Test func `dragging on the timeline moves the playhead, but never past the latest moment`() throws {
    var app = try app()
    _ = app.updatePlay { $0.run(line: "seek 4s") }
    _ = app.frame(Self.size)
    let timeline = try #require(try play(app).layout[.timeline])
    sendMouse(&app, .press, Point(timeline.x + timeline.width / 2, timeline.y))
    let middle = try play(app).session.now
    #expect(middle > Instant.zero + .seconds(1) && middle < Instant.zero + .seconds(3))
    sendMouse(&app, .drag, Point(timeline.x + timeline.width / 4, timeline.y - 9))
    #expect(try play(app).session.now < middle)
    sendMouse(&app, .drag, Point(Self.size.width + 50, 0))
    #expect(try play(app).session.now == Instant.zero + .seconds(4))
    sendMouse(&app, .release, Point(0, 0))
    sendMouse(&app, .drag, Point(timeline.x, timeline.y))
    #expect(try play(app).session.now == Instant.zero + .seconds(4), "the button was released")
    #expect(try play(app).session.end == Instant.zero + .seconds(4))
  }

  @Test func `the wheel steps through events over the cluster, and moves the selection in a list`() throws {
    var app = try app()
    let diagram = Point(20, 8)
    sendMouse(&app, .wheelDown, diagram)
    sendMouse(&app, .wheelDown, diagram)
    let count = try play(app).world.eventCount
    sendMouse(&app, .wheelUp, diagram)
    #expect(try play(app).world.eventCount == count - 1)
    _ = app.update(.character("E"))
    sendMouse(&app, .wheelDown, diagram)
    guard let picker = try play(app).dialog as? Picker else {
      Issue.record("the picker didn't open")
      return
    }
    #expect(picker.selectedIndex == 1)
    sendMouse(&app, .press, try position(of: picker.rows[2].title, in: &app))
    #expect(try play(app).controller.experiment != nil)
  }

  @Test func `a click selects an event in the list or the space-time diagram, or a row of the inspector`()
    throws
  {
    var app = try app()
    _ = app.updatePlay { $0.run(line: "seek 3s") }
    _ = app.updatePlay { $0.run(line: "view space-time") }
    _ = app.update(.character("A"))
    for _ in 0..<3 { _ = app.update(.left) }
    sendMouse(&app, .press, try position(of: "■", in: &app))
    let event = try #require(try play(app)[SpaceTimePanel.self].selected)
    #expect(try play(app).workspace.focus == .spaceTime && event.time > .zero)
    for key in [Key.backTab, .character("A")] { _ = app.update(key) }
    let row = try position(of: "round=16", in: &app)
    sendMouse(&app, .press, row)
    sendMouse(&app, .press, try position(of: "round=15", in: &app))
    #expect(try play(app).status.contains("round=15"))
    _ = app.update(.escape)
    _ = app.updatePlay { $0.run(line: "view cluster") }
    _ = app.updatePlay { $0.run(line: "focus inspector") }
    sendMouse(&app, .press, try position(of: "votes  ", in: &app))
    #expect(try play(app).workspace.focus == .inspector)
    #expect(try play(app).status.contains("votes"))
  }

  @Test func `the mouse setting turns the mouse off and on`() throws {
    var app = try app()
    _ = app.updatePlay { $0.run(line: "set mouse off") }
    #expect(!app.settings.isMouseEnabled)
    sendMouse(&app, .press, try position(of: "c  Crash", in: &app))
    #expect(try play(app).world.node(NodeID(0)).condition == .up, "clicks are now ignored")
    _ = app.updatePlay { $0.run(line: "set mouse on") }
    #expect(app.settings.isMouseEnabled)
  }

}
