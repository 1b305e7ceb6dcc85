import Engine
import Lessons
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// The panels that draw a system's tables as logs and as bar charts.
@Suite struct TapePanelTests {
  private static func panel(_ play: Play, _ id: PanelID) throws -> [String] {
    play.renderScreen().cropped(to: try #require(play.layout[id])).rows
  }

  /// Returns a Raft run in the log view, after west has written the values 1 to `count`, 300 ms apart.
  private static func raftRun(_ count: Int, _ size: Size = Size(80, 24)) throws -> Play {
    var play = try Play.free("raft", seed: 21, size)
    _ = play.run(line: "seek 1s")
    for number in 1...count {
      for line in ["op west write cart \(number)", "seek +300ms"] { _ = play.run(line: line) }
    }
    _ = play.run(line: "view tape")
    return play
  }

  @Test func `each log is a row, with a marker at its commit index`() throws {
    let rows = try Self.panel(Self.raftRun(2), .tape)
    for node in ["n1", "n2", "n3", "n4", "n5"] {
      let index = try #require(rows.firstIndex { $0.contains(" \(node) ") }, "\(rows)")
      #expect(rows[index].contains("1:cart=1") && rows[index].contains("1:cart=2"), "\(rows)")
      #expect(rows[index + 1].contains("committed"), "\(rows)")
    }
  }

  @Test(.long, arguments: [Size(80, 24), Size(100, 30), Size(200, 60), Size(44, 12)])
  func `a long log shows its end and an overflow arrow, and scrolls left to its start`(
    _ size: Size
  ) throws {
    var play = try Self.raftRun(40, size)
    let end = try Self.panel(play, .tape)
    #expect(
      end.contains { $0.contains("cart=40") || $0.contains("1:40") } && end[0].contains("of 41"), "\(end)")
    #expect(end.contains { $0.contains("◄") } && !end.contains { $0.contains("►1") }, "\(end)")
    for _ in 0..<45 { _ = play.update(.left) }
    let start = try Self.panel(play, .tape)
    #expect(start[0].contains("1 to ") && start.contains { $0.contains("►") }, "\(start)")
    #expect(start.contains { $0.contains("│1:-") }, "\(start)")
  }

  @Test func `markers at the same offset are stacked if they don't fit in one row`() throws {
    var play = try Play.free("kafka", seed: 35)
    for line in ["op producer send ana 20", "op producer send ana 30", "seek 250ms", "view tape records"] {
      _ = play.run(line: line)
    }
    let rows = try Self.panel(play, .tape)
    let text = rows.joined(separator: "\n")
    #expect(text.contains("HW") && text.contains("offset") && !text.contains("…"), "\(rows)")
  }

  @Test func `the longest bar fills the width, and each bar shows its value`() throws {
    var play = try Play.free("two-phase-commit")
    _ = play.run(line: "view bars nodes money")
    let rows = try Self.panel(play, .barChart)
    let lyon = try #require(rows.first { $0.contains("lyon") })
    let milan = try #require(rows.first { $0.contains("milan") })
    func length(_ row: String) -> Int { row.count { $0 == "█" } }
    #expect(lyon.contains("█ 600 ") && milan.contains("█ 400 "), "\(rows)")
    #expect(length(lyon) > 50 && abs(length(milan) * 3 - length(lyon) * 2) <= 3, "\(rows)")
    #expect(rows.contains { $0.contains("paris") && !$0.contains("█") }, "\(rows)")
  }

  @Test func `v switches from logs to bars, and an unknown table gets a suggestion`() throws {
    var play = try Self.raftRun(1)
    _ = play.update(.character("v"))
    #expect(play.workspace.stage == .barChart)
    _ = play.run(line: "view bars nodse")
    #expect(play.status == "No table with numbers \"nodse\"; did you mean \"nodes\"?")
    _ = play.run(line: "view tape nodes")
    #expect(play.status.hasPrefix("No table of entries \"nodes\""))
  }

  @Test func `a lesson's panel line chooses both the table and its view`() throws {
    func play(_ line: String) throws -> Play {
      let text = """
        ---
        id: tables
        title: Tables
        chapter: 1
        needs: []
        minutes: 5
        breaks: [M16]
        ---

        ## act · Now you
        Look at it.

        ```scenario
        system raft
        seed 21
        nodes n1 n2 n3 n4 n5
        client west near n1
        at 1s op west write cart book
        ```
        ```show
        \(line)
        ```
        ```do
        reset: mine
        ```

        """
      let (lesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
      let parsed = try #require(lesson, "\(problems.map(\.message))")
      var play = Play(LessonRun(parsed), LessonRun.makeSession(for: parsed), step: nil)
      play.size = Size(100, 30)
      _ = play.run(line: "seek 2s")
      return play
    }
    #expect(try Self.panel(play("panel: tape entries"), .tape).contains { $0.contains("cart=book") })
    let votes = try Self.panel(play("panel: bars electable votes"), .barChart)
    #expect(votes[0].contains("electable: votes") && votes.contains { $0.contains("█ 5 ") }, "\(votes)")
    #expect(try Self.panel(play("panel: matrix writes"), .matrix)[0].contains("Table writes"))
  }
}
