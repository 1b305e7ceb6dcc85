import Engine
import Lessons
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Free play shows its clocks, says little, and holds still.
@Suite struct FreePlayLayoutTests {
  private func opened(_ name: String, _ lines: String...) throws -> PlayScreen {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func press(_ keys: String, _ play: inout PlayScreen) {
    for key in Key.list(keys) { _ = play.update(key) }
  }

  private func places(in play: PlayScreen) -> NodePlaces? {
    var canvas = Canvas(play.size)
    let cache = DiagramCache()
    PlayView(play, theme: Theme(), cache: cache).draw(on: &canvas)
    return cache.stage.map(NodePlaces.init)
  }

  /// Returns the words between the row of clocks and the moves.
  private func text(in play: PlayScreen) throws -> String {
    let rows = play.renderScreen().cropped(to: try #require(play.layout.storyArea).inset(top: 1)).rows
    return rows.joined().split(separator: " ").joined(separator: " ")
  }

  @Test(arguments: Catalog.netsplit.names)
  func `every system opens at 80x24 with its clocks in view`(_ name: String) throws {
    var play = try opened(name)
    for moment in ["as it opens", "a moment later"] {
      let row = try #require(play.clockRow, play.report(moment))
      let hasReading = play.roster.names.contains { row.contains("  \($0) ") } || row.contains("all read")
      #expect(play.size == Size(80, 24) && hasReading && play.layout[.tabs] == nil, play.report(moment))
      play.tick(.milliseconds(50))
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `no node moves when you go through the tabs and come back`(_ name: String) throws {
    var play = try opened(name, "pause", "seek 200ms")
    for size in [Size(80, 24), Size(100, 30), Size(120, 35), Size(200, 60)] {
      play.size = size
      let (start, before) = (play.layout, try #require(places(in: play)))
      for tab in start.tabs.panels.dropFirst() + [.diagram] {
        press("tab", &play)
        let layout = play.layout
        #expect(layout[tab] != nil && layout[.actions] == start[.actions], play.report(tab.rawValue))
        #expect([nil, start[.diagram]].contains(layout[.diagram]), play.report(tab.rawValue))
        #expect(places(in: play)?.restlessNodes(since: before) ?? [] == [], play.report(tab.rawValue))
      }
    }
  }

  @Test func `the timeline takes the clocks' row after a rewind, or once they're off`() throws {
    var play = try opened("raft", "pause", "seek 500ms")
    let row = try #require(play.layout[.clocks])
    _ = play.run(line: "seek 300ms")
    #expect(play.layout[.clocks] == nil && play.layout[.timeline]?.y == row.y)
    var asked = play
    press("L", &asked)
    #expect(asked.layout[.clocks] == row && asked.layout[.timeline] != nil)
    _ = play.run(line: "seek end")
    #expect(play.layout[.clocks] == row && play.layout[.timeline] == nil)
    _ = play.run(line: "clocks off")
    #expect(play.layout[.clocks] == nil && play.layout[.timeline]?.y == row.y)
  }

  @Test func `a crash gets its reply, and then its cost, with the news or else the reason`() throws {
    var play = try opened("raft", "pause", "seek 1s", "crash n2")
    #expect(try text(in: play) == play.status)
    _ = play.run(line: "seek 1250ms")
    let harm = try #require(play.context.episodes.last?.impact.harms.first)
    let newest = try #require(play.controller.visibleRun.storyLines?.newest)
    #expect(try text(in: play) == "\(harm) \(newest.text)")
    _ = play.run(line: "seek 2500ms")
    #expect(try text(in: play).contains("n2 was down"), play.report("once the news is old"))
    play.size = Size(120, 35)
    #expect(try text(in: play).contains("1.00 s ◆ You crashed n2"))
  }

  @Test func `a reply gives way as the run plays, and an experiment's caption doesn't`() throws {
    for (line, stays) in [("select n3", false), ("experiment 1", true)] {
      var play = try opened("raft", "speed 1/1000", line)
      play.tick(.seconds(1))
      #expect(play.layout[.status] != nil, play.report(line))
      play.tick(.seconds(20))
      #expect((play.layout[.status] != nil) == stays, play.report(line))
    }
  }

  @Test func `the keys that have left the bars lead the help`() throws {
    var play = try opened("raft", "pause", "seek 1s", "crash n2", "seek 1500ms")
    #expect(play.footer.map(\.key) == ["space", "z", "tab", "E", "q", "?"])
    _ = play.run(line: "select n1")
    let entries = PaletteContents(play: play).entries
    let leading = entries.filter(\.isSuggested).sorted { $0.rank < $1.rank }.prefix(10).map(\.key)
    #expect(["n", "F", ".", ","].allSatisfy(leading.contains), "\(leading)")
  }

  @Test func `the footer keeps the views and the experiments beside a presenter's way back`() throws {
    let play = try opened("raft", "pause", "seek 500ms", "note Watch n2.", "seek 200ms", "crash n3")
    try #require(MainLineCommand.hint(in: play) != nil)
    #expect(play.showsKey("Tab", "views") && play.showsKey("E", "experiments"), play.report("a what-if"))
  }

  @Test func `no menu takes a fault's letter`() throws {
    let faults = MoveKey.faults.map { Key($0) }
    for keys in ["w", "x", "x a", "k"] {
      var play = try PlayScreen.free("raft", Size(160, 40))
      press(keys, &play)
      let buttons = try #require(play.dialog?.actionBar(in: play, theme: Theme())).groups[0].buttons
      #expect(buttons.count > 2 && !buttons.compactMap(\.key).contains(where: faults.contains), "\(keys)")
    }
  }

  @Test(arguments: ["shop", "raft", "kafka"], ["crash", "freeze"])
  func `a node's number never fuses with its name`(_ name: String, _ fault: String) throws {
    var play = try opened(name, "pause")
    let node = play.roster.name(try #require(play.nodeNumbers.first { $0.value == 2 }).key)
    for line in ["\(fault) \(node)", "select \(play.roster.nodes[0])"] { _ = play.run(line: line) }
    let text = play.renderScreen().cropped(to: try #require(play.layout[.diagram])).rows.joined()
    #expect(text.contains(node) && !text.contains(/\d[×*][a-z]/), play.report(fault))
  }

  @Test func `a unit stays with its figure`() {
    let text = "It was unavailable for 1.8 s and then 40 ms, for 3 servers."
    for width in 12...text.count {
      let rows = TextRows.Row.wrapping(text, .plain, after: [], width: width)
      let lines = rows.map { $0.spans.map(\.text).joined() }
      #expect(lines.joined(separator: " ") == text)
      #expect(lines.contains { $0.contains("1.8 s") } && lines.contains { $0.contains("40 ms") })
    }
  }
}
