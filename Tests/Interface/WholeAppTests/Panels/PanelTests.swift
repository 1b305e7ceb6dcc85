import Engine
import Sampling
import Sessions
import Stories
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The history and events panels, and the dialogs that cover them.
@Suite struct PanelTests {
  /// Returns a run with a stale read, followed 100 ms later by a harmless write from the same client.
  private static func staleReadRun(_ size: Size) throws -> PlayScreen {
    var play = try PlayScreen.free("heartbeat-failover", seed: 4, size)
    for line in [
      "seek 1s", "op west write cart 1", "seek 2s", "partition n1 west | n2 n3 east", "seek 4300ms",
      "op west write cart book", "seek 4600ms", "op east read cart", "seek 4700ms", "op east write cart lamp",
      "seek 4800ms", "op west read cart", "seek 4900ms", "focus history",
    ] { _ = play.run(line: line) }
    return play
  }

  private static func history(_ play: PlayScreen) throws -> (canvas: Canvas, rect: Rect, rows: [String]) {
    let canvas = play.renderScreen()
    let rect = try #require(play.layout[.history])
    let rows = canvas.rows[rect.y..<rect.maxY].map { row in
      String(String.UnicodeScalarView(row.unicodeScalars.dropFirst(rect.x).prefix(rect.width)))
    }
    return (canvas, rect, rows)
  }

  @Test(.long, arguments: [Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60)])
  func `a linearizability violation is listed first, and its bar and the verdict are red`(_ size: Size) throws
  {
    let (canvas, rect, rows) = try Self.history(Self.staleReadRun(size))
    let operationRows = rows.filter { $0.contains("→") || $0.contains("ok ") }
    #expect(operationRows.first?.contains("!! east  read cart=1") == true, "\(rows)")
    let errorStyle = Theme().style(.bad)
    let title = canvas.rows[rect.y].unicodeScalars.map { $0 }
    let verdictColumn = try #require((rect.x..<rect.maxX).last { title[$0] == "z" })
    #expect(canvas[Point(verdictColumn, rect.y)].style.foreground == errorStyle.foreground)
    let cells = (rect.y..<rect.maxY).flatMap { y in
      (rect.x..<rect.maxX).map { canvas[Point($0, y)] }
    }
    #expect(cells.contains { $0.scalar == "├" && $0.style.foreground == errorStyle.foreground })
    #expect(rows.contains { $0.contains("not linearizable") })
  }

  @Test func `the history's hint says that Enter follows the request`() throws {
    var play = try Self.staleReadRun(Size(100, 30))
    _ = play.update(.down)
    #expect(try Self.history(play).rows.joined().contains("Enter  follow the request"))
  }

  @Test func `arrow keys step through the operations, starting at the violation`() throws {
    var play = try Self.staleReadRun(Size(100, 30))
    let selection = play.selection
    _ = play.update(.down)
    #expect(play.status.hasPrefix("Read cart -> [1] by east started after write cart book"), "\(play.status)")
    var visitedOperations: [String] = []
    for _ in 0..<4 {
      _ = play.update(.down)
      visitedOperations.append(
        play[HistoryPanel.self].operationUnderCursor(in: play.context)?.requestSummary() ?? "")
      let rows = try Self.history(play).rows
      #expect(
        rows.contains { $0.contains("►") && $0.contains((visitedOperations.last ?? "?").prefix(9)) },
        "\(rows)")
    }
    #expect(visitedOperations == ["write cart 1", "write cart book", "write cart lamp", "read cart=1 book"])
    _ = play.update(.down)
    #expect(play.status.hasPrefix("Last: "))
    #expect(play.selection == selection, "the cluster's selection is unchanged")
  }

  @Test func `the cursor describes an operation, and Enter follows it`() throws {
    var play = try Self.staleReadRun(Size(100, 30))
    for key in [Key.down, .down] { _ = play.update(key) }
    #expect(play.status.hasPrefix("west: write cart 1, sent at 1.000 s, ok from n1 at 1.002 s."))
    _ = play.update(.enter)
    #expect(play.workspace.stage == .spaceTime)
    #expect(play.context.followedRequest == .operation(0))
  }

  @Test func `a client's overlapping operations get separate rows`() {
    let roster = Roster(
      nodes: ["n1"], clients: [Client(name: "c", near: "n1"), Client(name: "d", near: "n1")])
    func operation(_ number: Int, _ client: Int, _ from: Int64, _ to: Int64?) -> Operation {
      Scenes.operation(number, client: client, node: 0, ["write", "x", "\(number)"], from: from, to: to, .ok)
    }
    let operations = [operation(0, 1, 0, 4000), operation(1, 2, 500, 900), operation(2, 1, 1000, 3000)]
    var canvas = Canvas(Size(60, 12))
    HistoryPane(operations, roster: roster, now: Scenes.at(6000), theme: Theme()).draw(
      on: &canvas, in: Rect(canvas.size))
    let bars = canvas.rows.dropFirst().prefix(3)
    #expect(bars.allSatisfy { $0.contains("├") } && !canvas.rows[4].contains("├"), "\(canvas.rows)")
    #expect(canvas.rows[1].contains("write x 0") && canvas.rows[2].contains("write x 2"))
  }

  // MARK: Overlays

  @Test func `a dialog dims the background and takes over the footer`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(140, 40))
    _ = play.run(line: "seek 1s")
    _ = play.update(.character("E"))
    let canvas = play.renderScreen()
    let theme = Theme()
    let timeline = try #require(play.layout[.timeline])
    for x in timeline.x..<timeline.maxX {
      #expect(canvas[Point(x, timeline.y)].style == theme.palette.dimmed)
    }
    let footer = try #require(canvas.rows.last)
    #expect(footer.contains("Esc") && !footer.contains("crash"), "\(footer)")
  }

  @Test func `a prompt error is shown with the line that caused it`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(100, 30))
    for scalar in ":crash n9\r".unicodeScalars { _ = play.update(Key(typed: scalar)) }
    let screen = Golden.text(play.renderScreen())
    #expect(screen.contains("crash n9") && screen.contains("did you mean"), "\(screen)")
  }

  // MARK: Events, runs, chaos

  @Test(arguments: [Size(80, 34), Size(100, 30), Size(200, 60)])
  func `a message's sender and receiver are both visible, however long their names`(_ size: Size) throws {
    let names = ["amsterdam_replica", "frankfurt_primary", "singapore_archive"]
    var play = PlayScreen(
      Session(
        Scenario(
          system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1,
          roster: Roster(nodes: names))))
    play.size = size
    for line in ["seek 1s", "focus events"] { _ = play.run(line: line) }
    let rect = try #require(play.layout[.events])
    let rows = play.renderScreen().rows[rect.y..<rect.maxY]
    let arrows = rows.filter { $0.contains("→") }
    #expect(!arrows.isEmpty)
    for row in arrows {
      let ends = row.split(separator: "→")
      #expect(ends.count == 2 && names.contains { ends[1].hasPrefix($0.prefix(4)) }, "\(row)")
      #expect(names.contains { ends[0].contains($0.prefix(4)) }, "\(row)")
    }
  }

  @Test func `jumping to a marker that only one run has names the run and the time`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(100, 30))
    for line in [
      "seek 2s", "bookmark short", "seek 5s", "crash n1", "seek 6s", "bookmark long", "compare short long",
      "seek end", "mark next",
    ] { _ = play.run(line: line) }
    #expect(play.status.hasSuffix("Only long has one, at 5.000 s."), "\(play.status)")
  }
}
