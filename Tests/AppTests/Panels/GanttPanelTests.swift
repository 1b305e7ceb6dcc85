import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// The Gantt chart, which shows which worker ran each task and when.
@Suite struct GanttPanelTests {
  /// A MapReduce job in which w3 is slow, so m3 gets a backup task, and w5 crashes after finishing four
  /// tasks.
  private static func play(_ size: Size = Size(80, 24), until end: String = "15s") throws -> Play {
    var play = try Play.free("mapreduce", seed: 33, size)
    for line in ["slow w3 10", "seek 9s", "crash w5", "seek \(end)", "view gantt"] {
      _ = play.run(line: line)
    }
    return play
  }

  private static func rows(_ play: Play) throws -> [String] {
    play.renderScreen().cropped(to: try #require(play.layout[.gantt])).rows
  }

  private static func row(of worker: String, in rows: [String]) throws -> String {
    try #require(rows.first { $0.hasPrefix("│ \(worker)") }, "\(rows.joined(separator: "\n"))")
  }

  @Test func `each worker has a row, and each task has a labeled bar that shows its state`()
    throws
  {
    let rows = try Self.rows(Self.play())
    let normalRow = try Self.row(of: "w1", in: rows)
    let slowRow = try Self.row(of: "w3", in: rows)
    #expect(normalRow.contains("m1███") && normalRow.contains("m7███"), "\(normalRow)")
    #expect(slowRow.contains("m3░░░░░░░░░░░░░░░░"), "\(slowRow)")
    #expect(try Self.row(of: "w5×", in: rows).contains("m5×××"), "\(rows)")
    #expect(rows.contains { $0.contains("m3▒▒▒") }, "\(rows)")
    for legendEntry in ["█ done", "░ runs", "▒ copy", "× lost"] {
      #expect(rows[0].contains(legendEntry), "\(rows[0])")
    }
    #expect(rows.last?.contains("┴10 s") == true, "\(rows)")
  }

  @Test(.long, arguments: [Size(40, 12), Size(80, 24), Size(200, 60)])
  func `task names stay readable at every screen size`(
    _ size: Size
  ) throws {
    var play = try Self.play(size, until: "30s")
    let rowsAtEnd = try Self.rows(play)
    #expect(rowsAtEnd.contains { $0.contains("r6") }, "\(rowsAtEnd)")
    for _ in 0..<80 { _ = play.update(.left) }
    let rowsAtStart = try Self.rows(play)
    #expect(
      rowsAtStart.contains { $0.contains("m1█") } && rowsAtStart.contains { $0.contains("m2█") },
      "\(rowsAtStart)")
  }

  @Test func `an unknown table is rejected, as is a system with no table of intervals`() throws {
    var play = try Self.play()
    _ = play.run(line: "view gantt task")
    #expect(play.status == "No table with begin and end \"task\"; did you mean \"tasks\"?")
    var playWithoutTable = try Play.free("ping-stream")
    _ = playWithoutTable.run(line: "view gantt")
    #expect(playWithoutTable.status == "This system has no table with begin and end.")
  }
}
