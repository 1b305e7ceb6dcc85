import Engine
import Lessons
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// The matrix panel, which shows any of a system's tables.
@Suite struct MatrixPanelTests {
  @Test func `a table shares the stage with the diagram until Esc is pressed`() throws {
    var play = try Play.free("heartbeat-failover", Size(100, 30))
    _ = play.run(line: "op west write cart \"book\"")
    _ = play.run(line: "seek 2s")
    _ = play.run(line: "view matrix ops")
    #expect(play.workspace.focus == .matrix && play.status.hasPrefix("ops: "))
    let rect = try #require(play.layout[.matrix])
    #expect(try #require(play.layout[.diagram]).intersection(rect).isEmpty)
    let rows = play.renderScreen().rows[rect.y..<rect.maxY]
    #expect(rows.contains { $0.contains("Table ops") } && rows.contains { $0.contains("west") })
    _ = play.update(.right)
    #expect(!play.renderScreen().rows.contains { $0.contains("Table ops") }, "right goes to the next table")
    _ = play.update(.escape)
    #expect(play.workspace.focus == .diagram && play.layout[.diagram] != nil && play.layout[.matrix] == nil)
  }

  @Test func `a leader loses its role as soon as it crashes`() throws {
    var play = try Play.free("raft", Size(300, 40))
    func row(after lines: String...) throws -> String {
      for line in lines { _ = play.run(line: line) }
      let rows = play.renderScreen().cropped(to: try #require(play.layout[.matrix])).rows
      return try #require(rows.first { $0.contains("n1") })
    }
    #expect(
      try row(after: "seek 10ms", "fire n1 election", "seek 1s", "view matrix nodes").contains("leader"))
    #expect(try !row(after: "crash n1").contains("leader"))
  }

  @Test func `a misspelled table name gets a suggestion`() throws {
    var play = try Play.free("ping-stream")
    _ = play.run(line: "view matrix nodse")
    #expect(play.status == "No table \"nodse\"; did you mean \"nodes\"?")
  }

  @Test(arguments: PanelInfo.lessonNames) func `every panel name that a lesson can use exists`(
    _ name: String
  ) {
    #expect(PanelID(named: name) != nil)
  }
}
