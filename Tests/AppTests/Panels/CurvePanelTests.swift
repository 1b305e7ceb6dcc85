import Engine
import Lessons
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// The curve panel, which plots a metric against a setting with one point per run.
@Suite struct CurvePanelTests {
  private static func panelRows(_ play: Play) throws -> [String] {
    play.renderScreen().cropped(to: try #require(play.layout[.curve])).rows
  }

  /// Three runs of an online shop, with one, two and four web servers.
  private static func shopRuns(_ size: Size = Size(80, 24)) throws -> Play {
    var play = try Play.free("web-tiers", seed: 26, size)
    for line in [
      "set rate 160", "set web 1", "set databases 1", "seek 3s", "bookmark one",
      "replay one as two with set web 2", "replay one as four with set web 4", "view curve web pages",
    ] {
      _ = play.run(line: line)
    }
    return play
  }

  @Test(.long)
  func `each run is a labeled point, and larger values are plotted higher`() throws {
    let play = try Self.shopRuns()
    let rows = try Self.panelRows(play)
    let points = rows.enumerated().flatMap { y, row in
      row.enumerated().filter { $0.element == "●" }.map { Point($0.offset, y) }
    }.sorted { $0.x < $1.x }
    #expect(rows[0].contains("pages vs. web") && rows[0].contains("3 runs"), "\(rows)")
    try #require(points.count == 3, "\(rows)")
    #expect(points[2].y < points[1].y && points[1].y < points[0].y, "\(rows)")
    for (name, point) in zip(["one", "two", "four"], points) {
      let row = try #require(rows.firstIndex { $0.contains("\(name) ") }, "\(rows)")
      let label = try #require(rows[row].firstRange(of: "\(name) "))
      let column = rows[row][..<label.lowerBound].count
      #expect(abs(row - point.y) <= 1 && abs(column - point.x) <= 10, "\(name): \(rows)")
    }
    #expect(rows.dropLast().last.map { $0.contains("1") && $0.contains("4") } == true, "\(rows)")
    #expect(play[CurvePanel.self].describe(in: play.context).first?.hasPrefix("pages vs. web: ") == true)
  }

  @Test(.long, arguments: [Size(40, 12), Size(100, 30), Size(200, 60)])
  func `all points are visible at every screen size`(_ size: Size) throws {
    let rows = try Self.panelRows(Self.shopRuns(size))
    #expect(rows.joined().count { $0 == "●" } == 3, "\(rows)")
  }

  @Test(.long) func `the down arrow switches metrics, and a misspelled metric gets a suggestion`() throws {
    var play = try Self.shopRuns()
    _ = play.update(.down)
    #expect(play.status.hasPrefix("latency_p50 vs. web"), "\(play.status)")
    _ = play.run(line: "view curve web pagse")
    #expect(play.status == "No setting or metric \"pagse\"; did you mean \"pages\"?")
  }

  @Test func `a replay with more servers keeps the same clients and requests`() throws {
    var play = try Play.free("raft", seed: 21)
    for line in ["seek 1s", "op east write cart book", "seek 2s", "bookmark five"] {
      _ = play.run(line: line)
    }
    _ = play.run(line: "replay five as nine with set servers 9")
    let write = try #require(play.world.history.first)
    #expect(play.roster.nodes.count == 9 && play.roster.name(write.client) == "east")
    #expect(write.isAcknowledged, "\(write)")
  }
}
