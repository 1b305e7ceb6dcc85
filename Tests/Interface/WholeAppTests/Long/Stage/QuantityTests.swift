import Engine
import Figures
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How the stage and the timeline show numbers: their past, their size and their changes.
@Suite struct QuantityTests {
  private func play(_ lines: [String], _ size: Size = Size(120, 35)) throws -> PlayScreen {
    var play = try PlayScreen.free("heartbeat-failover", size)
    for line in lines {
      _ = play.run(line: line)
      play.finishLongTask()
      while play.isLoadingPanels { play.refreshPanels() }
    }
    return play
  }

  /// Returns the history's samples up to the playhead.
  private func past(of play: PlayScreen) throws -> [[Headline]] {
    let history = try #require(play[DiagramPanel.self].history)
    return try stride(from: 0, to: play.session.now.microseconds, by: 50_000).map {
      try #require(history.headlines(at: Instant(microseconds: $0)))
    }
  }

  @Test func `a headline's history depends only on the run, and not on the way there`() throws {
    let quiet = try past(of: play(["seek 4s"]))
    let crashed = try past(of: play(["seek 1s", "crash n1", "seek 4s"]))
    #expect(quiet != crashed)
    #expect(try past(of: play(["seek 4s", "seek 1s", "crash n1", "seek 4s"])) == crashed)
    #expect(try past(of: play(["seek 1s", "crash n1", "seek 4s", "undo", "seek 4s"])) == quiet)
    #expect(try past(of: play(["seek 1s", "crash n1", "seek 2s", "seek 300ms", "seek 4s"])) == crashed)
  }

  @Test func `a history doesn't carry over to another session`() throws {
    let first = try play(["seek 1s", "crash n1", "seek 4s"])
    var swapped = try play(["seek 3s", "crash n2", "seek 4s"])
    try #require(first.session.generation == swapped.session.generation)
    #expect(try past(of: swapped) != past(of: first))
    swapped.controller.session = first.session
    repeat { swapped.refreshPanels() } while swapped.isLoadingPanels
    #expect(try past(of: swapped) == past(of: first))
  }

  @Test func `a sparkline shows nothing beyond the playhead`() throws {
    let rewound = try play(["seek 3s", "crash n1", "seek 5s", "seek 2s"])
    let calm = try play(["seek 5s", "seek 2s"])
    let rows = { (play: PlayScreen) in
      play.renderScreen().cropped(to: Rect(x: 0, y: 1, width: 120, height: 4))
    }
    #expect(rows(rewound).cells == rows(calm).cells)
    #expect(
      rows(calm).cells.contains {
        "▁▂▃▄▅▆▇█".unicodeScalars.contains($0.scalar) && $0.style == Theme().style(Role.faint)
      })
  }

  @Test func `a node's view has no history`() throws {
    #expect(try play(["seek 1s", "node-view n2"])[DiagramPanel.self].history == nil)
  }

  @Test func `a tall stage charts the headlines without getting in the figure's way`() throws {
    let (screen, map) = try play(["seek 2s"], Size(150, 60)).renderWithStageMap()
    #expect(screen.rows.contains { $0.contains("highest") } && map?.defects == [])
  }

  @Test func `a quantity is plotted as it's shown, and durations in one unit`() {
    let examples: [(value: Quantity, text: String, number: Double)] = [
      (.count(1_200), "1200", 1_200), (.part(2, of: 5), "2 of 5", 2), (.factor(14), "14 ×", 14),
      (.rate(40, unit: "req/s"), "40 req/s", 40), (.decimal(3), "3.0", 3),
      (.share(Percentage(7, of: 8)), "87%", 87), (.share(Percentage(1, of: 300)), "<1%", 0.1),
      (.duration(.microseconds(40)), "0.04 ms", 0.04), (.duration(.microseconds(-4_890)), "-4.8 ms", -4.8),
      (.duration(.milliseconds(2_040)), "2.0 s", 2_000), (.duration(.seconds(659)), "10 min", 600_000),
      (.duration(.seconds(9_001)), "2.5 h", 9_000_000), (.seconds(.milliseconds(990)), "0.9 s", 900),
    ]
    for example in examples {
      let headline = Headline(example.value, "measured")
      #expect(headline.valueText == example.text && headline.number == example.number)
    }
  }

  @Test func `a headline keeps its ID whatever its value, and doesn't share it with a similar label`() {
    let one = Headline(count: 1, "node has", plural: "nodes have", "replied")
    let two = Headline(count: 2, "node has", plural: "nodes have", "replied")
    let unknown = two.unknown("no samples")
    #expect(one.label != two.label && one.id == two.id)
    #expect(unknown.id == one.id && unknown.number == nil)
    #expect(Headline(count: 1, "reply").id != Headline(count: 2, "replica").id)
  }

  @Test(arguments: [1, 2])
  func `a queue keeps growing after it has filled its space`(_ pitch: Int) {
    let area = Rect(Size(16, 2))
    let weights = [0, 5, 16, 24, 50, 227, 1_000].map { length in
      let items = QueueStack(queue: Flow.Queue(length: length), area: area, pitch: pitch, portRow: 0).items
      #expect(Set(items.map { Point($0.distance, $0.row) }).count == items.count)
      #expect(items.allSatisfy { (1...area.width).contains($0.distance) })
      return items.count + items.count(where: \.isSolid)
    }
    #expect(weights.prefix(4) == [0, 5, 16, 24] && weights == Set(weights).sorted())
  }

  @Test func `the timeline says what a setting changed from`() throws {
    let play = try play(["set rule majority", "seek 1s", "set rule alone", "seek 2s", "seek 0s"])
    let labels = TimelinePane(play.session, lesson: nil, theme: Theme()).markers.map(\.label)
    #expect(labels == ["Failover rule majority → alone"])
  }
}
