import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Views

/// The logs panel, which shows each node's log as a column.
@Suite struct LogsPanelTests {
  /// A Raft lesson in which the leader, n1, is partitioned off with n2. The write from west reaches only
  /// those two logs, and the write from east reaches the other three.
  private static func lesson() throws -> Lesson {
    let text = """
      ---
      id: logs
      title: Logs
      chapter: 1
      needs: []
      minutes: 5
      breaks: [M16]
      ---

      ## act · Now you
      Cut the network.

      ```scenario
      system raft
      seed 21
      nodes n1 n2 n3 n4 n5
      client west near n1
      client east near n4
      link all 10ms
      at 1s partition n1 n2 west | n3 n4 n5 east
      at 1100ms op west write cart book
      at 1600ms op east write cart lamp
      ```
      ```show
      panel: logs
      ```
      ```do
      reset: mine
      ```

      """
    let (lesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    return try #require(lesson, "\(problems.map(\.message))")
  }

  private static func partitionedPlay(_ size: Size, at time: String = "2s") throws -> Play {
    let lesson = try lesson()
    var play = Play(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: nil)
    play.size = size
    _ = play.run(line: "seek \(time)")
    return play
  }

  /// Returns the part of the screen that the logs panel occupies.
  private static func panel(_ play: Play) throws -> Canvas {
    play.renderScreen().cropped(to: try #require(play.layout[.logs]))
  }

  @Test func `five logs fit side by side at 80x24, with each entry's term and contents`() throws {
    let rows = try Self.panel(Self.partitionedPlay(Size(80, 24))).rows
    for node in ["n1 LEAD T1", "n2 FOLL T1", "n3 FOLL T2", "n4 LEAD T2", "n5 FOLL T2"] {
      #expect(rows[1].contains(node), "\(rows)")
    }
    let second = try #require(rows.first { $0.contains("≠2") }, "the logs diverge at index 2")
    #expect(second.count(of: "1:cart=book") == 2 && second.count(of: "2:-") == 3, "\(rows)")
    let third = try #require(rows.first { $0.contains(" 3 ") })
    #expect(third.count(of: "2:cart=lamp") == 3, "\(rows)")
    #expect(rows.last?.contains("west waits · east ok") == true, "\(rows)")
  }

  @Test func `committed entries are marked, and the partition is drawn between the columns`() throws {
    let rows = try Self.panel(Self.partitionedPlay(Size(80, 24))).rows
    let first = try #require(rows.first { $0.contains(" 1 ") })
    let second = try #require(rows.first { $0.contains("≠2") })
    #expect(first.count(of: "┃1:-") == 5, "\(rows)")
    #expect(second.contains(" 1:cart=book") && !second.contains("┃1:cart=book"), "\(rows)")
    #expect(second.count(of: "┃2:-") == 3, "\(rows)")
    #expect(rows[1...].dropLast().allSatisfy { $0.count(of: "╳") == 1 }, "\(rows)")
  }

  @Test func `an entry has the color of its term`() throws {
    let canvas = try Self.panel(Self.partitionedPlay(Size(80, 24)))
    let theme = Theme()
    let row = try #require(canvas.rows.firstIndex { $0.contains("≠2") })
    let text = canvas.rows[row].unicodeScalars.map(String.init)
    for term in [1, 2] {
      let column = try #require(text.indices.dropLast().first { text[$0] + text[$0 + 1] == "\(term):" })
      #expect(canvas[Point(column, row)].style == theme.palette.identityColor(term))
    }
  }

  @Test(arguments: [Size(60, 20), Size(52, 16), Size(44, 12)])
  func `terms remain visible on a small screen`(_ size: Size) throws {
    var play = try Self.partitionedPlay(size)
    _ = play.run(line: "view logs")
    let rows = try Self.panel(play).rows
    let second = try #require(rows.first { $0.contains("≠2") })
    #expect(second.filter(\.isNumber) == "211222", "\(rows)")
  }

  @Test(arguments: ["heartbeat-failover", "replicated-kv"])
  func `a system without a table of entries shows each node's list instead`(_ system: String) throws {
    var play = try Play.free(system)
    let client = play.world.schema.description.clients.first?.name ?? "n1"
    for line in ["seek 1s", "op \(client) write cart book", "seek 2s", "view logs"] {
      _ = play.run(line: line)
    }
    let rows = try Self.panel(play).rows
    #expect(rows.contains { $0.count(of: "cart=book") == 3 }, "\(rows)")
  }

  @Test func `a node's view shows only its own log`() throws {
    var play = try Self.partitionedPlay(Size(80, 24))
    _ = play.run(line: "node-view n1")
    let rows = try Self.panel(play).rows
    #expect(rows.contains { $0.count(of: "cart=book") == 1 } && !rows.contains { $0.contains("lamp") })
    #expect(!rows.contains { $0.contains("≠2") || $0.contains("╳") }, "\(rows)")
  }

  @Test func `logs replace the cluster at 80x24, and appear below it on a larger screen`() throws {
    var play = try Self.partitionedPlay(Size(80, 24))
    #expect(play.layout[.diagram] == nil && play.layout[.logs] != nil)
    play.size = Size(100, 30)
    let cluster = try #require(play.layout[.diagram])
    let logs = try #require(play.layout[.logs])
    #expect(logs.y == cluster.maxY && logs.width == cluster.width)
    play.size = Size(80, 24)
    #expect(play.layout[.diagram] == nil && play.workspace.focus == .logs)
    _ = play.update(.escape)
    #expect(play.layout[.diagram] != nil && play.layout[.logs] == nil, "Esc shows the cluster")
    _ = play.update(.character("v"))
    #expect(play.layout[.diagram] == nil && play.layout[.logs] != nil, "v returns to the logs")
  }

  @Test func `the partition editor temporarily replaces the logs with the cluster`() throws {
    var play = try Self.partitionedPlay(Size(80, 24), at: "500ms")
    _ = play.update(.character("p"))
    #expect(play.layout[.diagram] != nil && play.layout[.logs] == nil)
    for key in [Key.character("1"), .enter] { _ = play.update(key) }
    #expect(!play.world.partitionSides.isEmpty && play.layout[.logs] != nil && play.layout[.diagram] == nil)
  }

  @Test(.long) func `the newest entries are shown first, and the up arrow scrolls to older ones`() throws {
    var play = try Play.free("raft", seed: 21)
    for number in 1...20 {
      for line in ["seek \(number)s", "op west write cart \(number)"] { _ = play.run(line: line) }
    }
    for line in ["seek 22s", "view logs"] { _ = play.run(line: line) }
    #expect(try Self.panel(play).rows.contains { $0.contains("cart=20") })
    for _ in 0..<30 { _ = play.update(.up) }
    #expect(try Self.panel(play).rows.contains { $0.contains("cart=1 ") })
    _ = play.update(.down)
    #expect(
      try !Self.panel(play).rows.contains { $0.contains(" 1 ") }, "scrolling stopped at the first entry")
  }
}

extension String {
  /// Returns the number of occurrences of `text`.
  fileprivate func count(of text: String) -> Int { ranges(of: text).count }
}
