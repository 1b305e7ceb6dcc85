import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// Pieces of work as bars: who did what, and when.
@Suite struct GanttPanelTests {
  /// w3 is slow, so others do copies of m3. w5 has finished four tasks when it crashes.
  private static func play(_ size: Size = Size(80, 24), until end: String = "15s") throws -> Play {
    var play = try Play.free("mapreduce", seed: 33, size)
    for line in ["slow w3 10", "seek 9s", "crash w5", "seek \(end)", "view gantt"] {
      _ = play.run(line: line)
    }
    return play
  }
  private static func rows(_ play: Play) throws -> [String] {
    play.drawn().part(try #require(play.layout[.gantt])).rows
  }
  private static func row(of worker: String, in rows: [String]) throws -> String {
    try #require(rows.first { $0.hasPrefix("│ \(worker)") }, "\(rows.joined(separator: "\n"))")
  }

  @Test func `each worker has a row, each piece a bar with its name, and the signs say what became of it`()
    throws
  {
    let rows = try Self.rows(Self.play())
    let first = try Self.row(of: "w1", in: rows)
    let slow = try Self.row(of: "w3", in: rows)
    #expect(first.contains("m1███") && first.contains("m7███"), "\(first)")
    #expect(slow.contains("m3░░░░░░░░░░░░░░░░"), "\(slow)")
    #expect(try Self.row(of: "w5×", in: rows).contains("m5×××"), "\(rows)")
    #expect(rows.contains { $0.contains("m3▒▒▒") }, "\(rows)")
    for word in ["█ done", "░ runs", "▒ copy", "× lost"] { #expect(rows[0].contains(word), "\(rows[0])") }
    #expect(rows.last?.contains("┴10 s") == true, "\(rows)")
  }

  @Test(.long, arguments: [Size(40, 12), Size(80, 24), Size(200, 60)])
  func `names stay readable on every screen`(
    _ size: Size
  ) throws {
    var play = try Self.play(size, until: "30s")
    let end = try Self.rows(play)
    #expect(end.contains { $0.contains("r6") }, "\(end)")
    for _ in 0..<80 { _ = play.update(.left) }
    let start = try Self.rows(play)
    #expect(start.contains { $0.contains("m1█") } && start.contains { $0.contains("m2█") }, "\(start)")
  }

  @Test func `a table without begin and end is refused, and a system without one says so`() throws {
    var play = try Self.play()
    _ = play.run(line: "view gantt task")
    #expect(play.status == "No table with begin and end \"task\"; did you mean \"tasks\"?")
    var other = try Play.free("ping-stream")
    _ = other.run(line: "view gantt")
    #expect(other.status == "This system has no table with begin and end.")
  }
}
