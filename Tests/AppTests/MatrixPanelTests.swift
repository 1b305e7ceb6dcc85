import Engine
import Lessons
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// A panel that is nothing but a file and a line in the list of panels.
@Suite struct MatrixPanelTests {
  @Test func `any table of the system is shown in place of the cluster, and goes away with Esc`() throws {
    var play = try Play.free("heartbeat-failover", Size(100, 30))
    _ = play.run(line: "op west write cart \"book\"")
    _ = play.run(line: "seek 2s")
    _ = play.run(line: "view matrix ops")
    #expect(play.workspace.focus == .matrix && play.layout[.diagram] == nil && play.status.hasPrefix("ops: "))
    let rect = try #require(play.layout[.matrix])
    let rows = play.drawn().rows[rect.y..<rect.maxY]
    #expect(rows.contains { $0.contains("Table ops") } && rows.contains { $0.contains("west") })
    _ = play.update(.right)
    #expect(!play.drawn().rows.contains { $0.contains("Table ops") }, "right goes to the next table")
    _ = play.update(.escape)
    #expect(play.workspace.focus == .diagram && play.layout[.diagram] != nil && play.layout[.matrix] == nil)
  }

  @Test func `a table that is not there is named, with the nearest one`() throws {
    var play = try Play.free("ping-stream")
    _ = play.run(line: "view matrix nodse")
    #expect(play.status == "No table \"nodse\"; did you mean \"nodes\"?")
  }

  @Test(arguments: PanelInfo.lessonNames) func `every panel that a lesson may name is there`(
    _ name: String
  ) {
    #expect(PanelID(named: name) != nil)
  }
}
