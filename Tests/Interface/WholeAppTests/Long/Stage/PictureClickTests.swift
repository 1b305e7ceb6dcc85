import Engine
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Clicks on the things in a picture, other than its cards.
@Suite struct PictureClickTests {
  private let home = AppFlowTests.Home()

  /// Opens a step, and clicks the first place where its picture has a text.
  private func click(_ text: String, in lesson: String, step: String) throws -> PlayScreen {
    let size = Size(80, 24)
    var app = home.app()
    try app.open(lesson: lesson, step: step)
    app.resize(to: size)
    let rows = app.frame(size).rows
    let y = try #require(rows.indices.dropFirst().first { rows[$0].contains(text) }, "\(rows)")
    let start = try #require(rows[y].firstRange(of: text)).lowerBound
    _ = app.update(.mouse(Mouse(.press, Point(rows[y][..<start].count, y))))
    return try #require(app.play)
  }

  @Test func `clicking a bit flips it`() throws {
    let play = try click("0   1   1", in: "secure-channels", step: "2")
    #expect(play.session.movesSoFar.map { play.commandText.print($0.content) } == ["op eve flip 128"])
  }

  @Test func `clicking a node chooses it for the setting that a puzzle is about`() throws {
    let play = try click("edge1", in: "chaos-engineering", step: "hunt")
    #expect(play.world.parameters.first { $0.name == "target" }?.value == .text("edge1"))
  }

  @Test func `clicking a node that no move applies to describes it`() throws {
    #expect(try click("viewers", in: "chaos-engineering", step: "hunt").status.contains("viewers"))
  }

  @Test func `clicking a node's state selects the node`() throws {
    let play = try click("2:tom ╌", in: "paxos", step: "ballots")
    #expect(play.selection?.node == play.roster.id(named: "a3"))
  }

  @Test func `the keys in a frame's note can be clicked`() throws {
    var canvas = Canvas(Size(60, 4))
    Theme().frame("Title", note: "3 down · up down · Esc closes")
      .draw(on: &canvas, in: Rect(canvas.size), glyphs: Theme().glyphs)
    let row = canvas.rows[3]
    let keys = try ["3 down", "up", "down · Esc", "closes"].map { text in
      let start = try #require(row.firstRange(of: text)).lowerBound
      return canvas.key(at: Point(row[..<start].count, 3))
    }
    #expect(keys == [nil, .up, .down, .escape])
  }

  @Test func `a name in a sentence stands for its node`() {
    let text = PlacedText(text: "n1→n10's log", area: Rect(x: 5, y: 0, width: 12, height: 1), owner: nil)
    let nodes = [6, 7, 8, 14].map { text.node(namedAt: $0, in: Roster(nodes: ["n1", "n10"])) }
    #expect(nodes == [NodeID(0), nil, NodeID(1), nil])
  }
}
